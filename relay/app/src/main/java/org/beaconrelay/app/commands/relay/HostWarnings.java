package org.beaconrelay.app.commands.relay;

import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.app.commands.doctor.Finding;
import org.beaconrelay.app.commands.doctor.KernelLimits;
import org.beaconrelay.app.commands.doctor.LimitFindings;
import org.beaconrelay.app.commands.doctor.LimitFindings.LoadBalancer;
import org.beaconrelay.app.commands.doctor.ScaleFindings;
import org.beaconrelay.server.HostLimits;
import org.beaconrelay.server.settings.RelaySettings;

/// Warnings about the host when a relay starts: the findings of `beacon doctor` for its settings,
/// except those that the configuration check has reported already.
final class HostWarnings {
  private HostWarnings() {}

  /// Does not suggest more links or pipes to an operator who has set a number.
  static List<String> of(CheckedRelay checked, KernelLimits kernel) {
    RelaySettings settings = checked.settings();
    HostLimits limits = checked.host().limits();
    long heapBytes = checked.host().heapBytes();
    LimitFindings checks = new LimitFindings(limits);
    List<Finding> findings = new ArrayList<>();
    ScaleFindings scale =
        new ScaleFindings(kernel, limits.memoryBytes(), settings.limits().maxLinks());
    if (checked.config().atRestart().maxLinks() != null) {
      // Not for the default, which exceeds the memory of every small relay.
      findings.add(scale.linkMemory());
    } else {
      findings.add(
          checks.descriptors(settings.engine().eventLoops(), checked.host().roomForLinks()));
    }
    findings.addAll(scale.sysctls(settings.engine().transport()));
    long budgetBytes = settings.engine().pipeBudgetBytes();
    if (checked.config().atRestart().engine().pipeBudgetBytes() == null) {
      findings.add(checks.pipePages(limits.wantedPipeBudgetBytes()));
    } else if (budgetBytes > limits.maxPipeBytes()) {
      findings.add(checks.pipePages(budgetBytes));
    }
    if (kernel.acceptQueue() != null) {
      findings.add(LimitFindings.acceptQueue(kernel.acceptQueue()));
    }
    for (LoadBalancer loadBalancer : LoadBalancer.values()) {
      findings.add(LimitFindings.keepalive(settings.timeouts().keepalive(), loadBalancer));
    }
    findings.add(checks.memory(heapBytes));
    return findings.stream()
        .filter(finding -> finding.status() != Finding.Status.OK)
        .map(HostWarnings::text)
        .toList();
  }

  private static String text(Finding finding) {
    return "host: %s is %s: %s".formatted(finding.what(), finding.value(), finding.advice());
  }
}
