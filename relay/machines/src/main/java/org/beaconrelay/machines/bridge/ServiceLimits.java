package org.beaconrelay.machines.bridge;

import java.util.Map;

/// A bridge's `--max-connections`.
///
/// @param common the limit of all services together
/// @param ofServices the limits of single services, by the names that brokers see
public record ServiceLimits(int common, Map<String, Integer> ofServices) {}
