package org.beaconrelay.server.link;

import java.net.InetSocketAddress;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.jspecify.annotations.Nullable;

/// Everything that the relay knows about a link (relay/CLAIMS.md, rules 3 and 6). It is discarded
/// when the link closes unless a [LinkObserver] keeps it.
///
/// Times are in milliseconds since 1970.
///
/// @param role null if the link has not announced, or was rejected before it waited or was paired
/// @param infoHash null likewise
/// @param source address of the endpoint
/// @param destination address of the relay that the endpoint dialled
/// @param openedMs time of the accept
/// @param pairedMs time of PAIRED, 0 if the link was never paired
/// @param closedMs time of the close, 0 while the link is open
/// @param pairId id in the PAIRED frame, 0 if the link was never paired
/// @param bytesFrom bytes from this link delivered to its counterpart
/// @param bytesTo bytes from the counterpart delivered to this link
/// @param reason why the link was closed, null while it is open
/// @param tag of a bridge process, while an open link waits with it or for it; otherwise 0
public record LinkRecord(
    @Nullable Role role,
    @Nullable InfoHash infoHash,
    InetSocketAddress source,
    InetSocketAddress destination,
    long openedMs,
    long pairedMs,
    long closedMs,
    long pairId,
    long bytesFrom,
    long bytesTo,
    @Nullable CloseReason reason,
    int tag) {}
