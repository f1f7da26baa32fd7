package org.beaconrelay.identity;

import static java.util.Objects.requireNonNullElse;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.base.threads.Spans;
import org.jspecify.annotations.Nullable;

/// The state of an identity that a bridge or broker keeps itself.
///
/// @param list null at a broker
/// @param invitations the reusable ones that are in use, the most urgent first
/// @param caEnd when the bridge CA expires; null at a broker
/// @param renewalProblem why the latest renewal of the certificate has failed; empty if it has not
public record IdentityStatus(
    @Nullable BrokerList list,
    List<InvitationEnd> invitations,
    @Nullable Instant caEnd,
    String renewalProblem) {
  /// The status of an endpoint with certificate files.
  public static final IdentityStatus NONE = new IdentityStatus(null, List.of(), null);

  /// Time enough to invite each broker again. The alert BeaconBridgeCaExpires has the same.
  private static final Duration CA_NOTICE = Duration.ofDays(90);

  /// @param age the time since it was read
  /// @param maxAge from which no broker is served; zero for no limit
  /// @param problem why revocations do not arrive in time; empty if they do
  /// @param isTooOld whether no broker is served for that reason
  public record BrokerList(Duration age, Duration maxAge, String problem, boolean isTooOld) {}

  /// @param broker its name; empty at a broker, which does not know it
  /// @param lifetime from its creation to its end
  public record InvitationEnd(String broker, Instant end, Duration lifetime) {
    private static final Duration NOTICE = Duration.ofDays(7);
    private static final int SHARE = 5;

    /// The lifetime to assume if it is unknown, which gives the full notice.
    public static final Duration LONG = Spans.times(NOTICE, SHARE);

    /// Whether less than a week is left, and less than a fifth of its lifetime. The alert
    /// BeaconInvitationEnds has the same rule.
    public boolean isNear(Instant now) {
      return now.isAfter(nearFrom());
    }

    public Instant nearFrom() {
      return end.minus(Collections.min(List.of(NOTICE, Spans.dividedBy(lifetime, SHARE))));
    }

    /// The consequence, and the remedy.
    public String warning() {
      return broker.isEmpty()
          ? "the invitation of this broker ends at %s, and its access too. At the bridge, run `beacon invite NAME --again --valid 365d`, and put the output into the file of --invite"
              .formatted(end)
          : "the invitation of broker %s ends at %s, and its access too. Run `beacon invite %1$s --again --valid 365d`, and give the output to its brokers"
              .formatted(broker, end);
    }
  }

  public IdentityStatus(
      @Nullable BrokerList list, List<InvitationEnd> invitations, @Nullable Instant caEnd) {
    this(list, invitations, caEnd, "");
  }

  public IdentityStatus withRenewalProblem(String problem) {
    return new IdentityStatus(list, invitations, caEnd, problem);
  }

  /// @return null unless the bridge CA expires soon
  public @Nullable String caWarning(Instant now) {
    return caEnd == null || now.plus(CA_NOTICE).isBefore(caEnd)
        ? null
        : "the bridge CA expires at %s. All brokers lose their access then. See \"Replace the bridge CA\" in the manual's procedures"
            .formatted(caEnd);
  }

  /// Why revocations do not arrive in time; empty if they do.
  public String listProblem() {
    return list == null ? "" : list.problem();
  }

  /// A sentence for each thing that needs attention.
  public List<String> problems(Instant now) {
    return Stream.concat(
            Stream.of(listProblem(), renewalProblem, requireNonNullElse(caWarning(now), "")),
            invitations.stream().filter(each -> each.isNear(now)).map(InvitationEnd::warning))
        .filter(problem -> !problem.isEmpty())
        .toList();
  }
}
