package org.beaconrelay.server;

/// The share of one event loop in the relay's work.
///
/// @param links open links
/// @param pairs open pairs
/// @param movedBytes bytes delivered on this loop since the start
/// @param cpuNs processor time of its thread since the start, in user space and in the kernel
public record LoopStatus(int links, int pairs, long movedBytes, long cpuNs) {}
