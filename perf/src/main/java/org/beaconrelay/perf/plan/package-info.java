/// The capacity report, `beacon plan`: a deployment for a load, and its ceilings.
///
/// A [Workload] and the [Costs] give each [Usage] of relays, bridges and recovery. [CapacityPlan]
/// multiplies the load until a usage no longer fits: that is its [Ceiling]. A [PlanReport] has all
/// that is printed.
@NullMarked
package org.beaconrelay.perf.plan;

import org.jspecify.annotations.NullMarked;
