package org.beaconrelay.cluster;

/// A member that the settings name, but to which there is no connection.
///
/// @param place its address, or its name if that has none
public record AbsentMember(String place, String problem) {}
