package org.beaconrelay.endpoint.tunnel;

import org.beaconrelay.endpoint.session.LocalSocket;

/// A caller of the broker, and what it wants.
public record Call(LocalSocket socket, OpenRequest request) {}
