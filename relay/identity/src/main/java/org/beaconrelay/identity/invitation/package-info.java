/// Invitations, requests for certificates and their answers, and what a broker keeps of them.
@NullMarked
package org.beaconrelay.identity.invitation;

import org.jspecify.annotations.NullMarked;
