package org.beaconrelay.identity;

import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.beaconrelay.base.pki.PkiException;
import org.beaconrelay.base.text.Enums;
import org.beaconrelay.identity.invitation.Login;
import org.beaconrelay.identity.invitation.OptionsReport;
import org.beaconrelay.machines.tunnel.DenyReason;
import org.jspecify.annotations.Nullable;

/// A bridge's record of a broker that it has invited.
///
/// @param id the common name in its certificates: random hexadecimal digits
/// @param name as the operator has chosen it
/// @param services the words of its [ServiceList]
/// @param reusable whether several brokers can use the invitation
/// @param invited when it was invited; null if its record does not say
/// @param invitedUntil when the invitation ends; for a reusable one, its copy that lasts longest
/// @param key SHA-256 of the latest public key that got a certificate; empty if none did, or if the
///   invitation is reusable
/// @param certifiedUntil when its latest certificate expires; null if it has none, or has a login
/// @param seen when it was last connected, to the minute; null if never
/// @param denied why it is locked out; null if it is not
/// @param login that the token of each of its brokers has to pass; null if it needs no token
/// @param optionsReport the [OptionsReport] of its latest request for a certificate
/// @param laterFields lines that a later version has added. They are written back as they are.
public record InvitedBroker(
    String id,
    String name,
    SortedSet<String> services,
    boolean reusable,
    @Nullable Instant invited,
    Instant invitedUntil,
    String key,
    @Nullable Instant certifiedUntil,
    @Nullable Instant seen,
    @Nullable DenyReason denied,
    @Nullable Login login,
    String optionsReport,
    String laterFields) {
  /// How long after its certificate has expired a broker can still get a new one.
  static final Duration MAX_ABSENCE = Duration.ofDays(90);

  /// How often [#seen] is written for a broker that stays connected. A store audits each write.
  private static final Duration SEEN_INTERVAL = Duration.ofHours(1);

  /// The [#SEEN_INTERVAL], and a margin: a store gets the time up to half an hour later.
  private static final Duration SEEN_LATELY = Duration.ofHours(2);

  /// Begins the line with the options report. The stored format has it as a comment.
  private static final String REPORT = "#relay=";

  private static final int VERSION_AT = 12;
  private static final char AWAITING = '8';

  private static final Set<String> FIELDS =
      Set.of(
          "name",
          "services",
          "reusable",
          "invited",
          "invited-until",
          "key",
          "certified-until",
          "seen",
          "denied",
          "login");

  public InvitedBroker {
    // The end of one broker's certificate must not keep the connections of another open.
    certifiedUntil = login == null ? certifiedUntil : null;
  }

  public ServiceList serviceList() {
    return new ServiceList(services);
  }

  InvitedBroker withServices(ServiceList list) {
    return with(
        list.words(), invited, invitedUntil, key, certifiedUntil, seen, denied, optionsReport);
  }

  /// Whether it was invited before any bridge had recorded its services, and still has no list.
  public boolean awaitsServices() {
    return services.isEmpty() && id.length() > VERSION_AT && id.charAt(VERSION_AT) == AWAITING;
  }

  /// An id is a random UUID, which has version 4. One of version 8 marks a broker that
  /// [#awaitsServices].
  static String newId(boolean awaitsServices) {
    StringBuilder id = new StringBuilder(UUID.randomUUID().toString().replace("-", ""));
    if (awaitsServices) {
      id.setCharAt(VERSION_AT, AWAITING);
    }
    return id.toString();
  }

  public InvitedBroker withCertificate(String newKey, Instant until) {
    return with(services, invited, invitedUntil, newKey, until, seen, denied, optionsReport);
  }

  InvitedBroker withInvitedUntil(Instant until) {
    return with(services, invited, until, key, certifiedUntil, seen, denied, optionsReport);
  }

  /// A copy whose time of invitation is later than that of the others with its name, even if clocks
  /// differ. [Revocations] tells by that time which record has replaced which.
  public InvitedBroker after(Collection<InvitedBroker> others) {
    Instant time = invited;
    for (InvitedBroker other : others) {
      if (other.name.equals(name)
          && !other.id.equals(id)
          && other.invited != null
          && (time == null || !time.isAfter(other.invited))) {
        time = other.invited.plusMillis(1);
      }
    }
    return with(services, time, invitedUntil, key, certifiedUntil, seen, denied, optionsReport);
  }

  /// Whether [#seen] is old enough to be written again.
  public boolean isSeenDue(Instant now) {
    return seen == null || !now.isBefore(seen.plus(SEEN_INTERVAL));
  }

  public InvitedBroker withSeen(Instant now) {
    return with(services, invited, invitedUntil, key, certifiedUntil, now, denied, optionsReport);
  }

  public InvitedBroker withDenied(DenyReason reason) {
    return with(services, invited, invitedUntil, key, certifiedUntil, seen, reason, optionsReport);
  }

  /// A copy with all that can change in the life of a record.
  private InvitedBroker with(
      SortedSet<String> services,
      @Nullable Instant invited,
      Instant invitedUntil,
      String key,
      @Nullable Instant certifiedUntil,
      @Nullable Instant seen,
      @Nullable DenyReason denied,
      String optionsReport) {
    return new InvitedBroker(
        id,
        name,
        services,
        reusable,
        invited,
        invitedUntil,
        key,
        certifiedUntil,
        seen,
        denied,
        login,
        optionsReport,
        laterFields);
  }

  InvitedBroker withOptionsReport(String report) {
    return with(services, invited, invitedUntil, key, certifiedUntil, seen, denied, report);
  }

  /// Whether it uses the relay options that bridges hand out: `current`, `old`, `own` or `unknown`.
  ///
  /// @param current the [OptionsReport] of those options; null if they are in doubt
  public String relayState(@Nullable String current, Instant now) {
    if (current == null
        || reusable
        || optionsReport.equals(OptionsReport.NONE)
        || !state(now).equals("enrolled")) {
      return "unknown";
    }
    if (optionsReport.equals(current)) {
      return "current";
    }
    return optionsReport.equals(OptionsReport.OWN) ? OptionsReport.OWN : OptionsReport.OLD;
  }

  /// Whether it can use the bridge: now, after enrolment, or when it is back.
  public boolean isActive(Instant now) {
    Instant end =
        certifiedUntil == null || reusable ? invitedUntil : certifiedUntil.plus(MAX_ABSENCE);
    return denied == null && now.isBefore(end);
  }

  /// In a word or two: `invited`, `enrolled`, `offline`, `expired`, or why it is locked out.
  public String state(Instant now) {
    if (denied != null) {
      return Enums.word(denied).replace('_', ' ');
    }
    if (!isActive(now)) {
      return "expired";
    }
    Instant until = login == null || seen == null ? certifiedUntil : seen.plus(SEEN_LATELY);
    if (until == null) {
      return "invited";
    }
    return now.isBefore(until) ? "enrolled" : "offline";
  }

  // ---- the form on disk

  /// Lines of `key=value`. No value needs an escape.
  public String toText() {
    return """
    name=%s
    services=%s
    reusable=%s
    invited=%s
    invited-until=%s
    key=%s
    certified-until=%s
    seen=%s
    denied=%s
    """
            .formatted(
                name,
                String.join(",", services),
                reusable,
                orEmpty(invited),
                invitedUntil,
                key,
                orEmpty(certifiedUntil),
                orEmpty(seen),
                orEmpty(denied))
        + (login == null ? "" : "login=%s\n".formatted(login))
        + (optionsReport.equals(OptionsReport.NONE) ? "" : REPORT + optionsReport + "\n")
        + laterFields;
  }

  private static String orEmpty(@Nullable Object value) {
    return value == null ? "" : value.toString();
  }

  /// @throws IOException if it is damaged
  public static InvitedBroker parse(String id, String text) throws IOException {
    Properties values = new Properties();
    values.load(new StringReader(text));
    try {
      SortedSet<String> services = new TreeSet<>();
      if (!values.getProperty("services").isEmpty()) {
        services.addAll(List.of(values.getProperty("services").split(",")));
      }
      String denied = values.getProperty("denied");
      String login = values.getProperty("login");
      return new InvitedBroker(
          id,
          values.getProperty("name"),
          services,
          Boolean.parseBoolean(values.getProperty("reusable")),
          instant(values.getProperty("invited", "")),
          Instant.parse(values.getProperty("invited-until")),
          values.getProperty("key"),
          instant(values.getProperty("certified-until")),
          instant(values.getProperty("seen")),
          denied.isEmpty() ? null : DenyReason.valueOf(denied),
          login == null ? null : Login.parse(login),
          optionsReportOf(text),
          FIELDS.containsAll(values.keySet()) ? "" : laterFieldsOf(text));
    } catch (PkiException | RuntimeException e) { // a value is missing or has another form
      throw new IOException(
          "brokers/%s is damaged. Restore it from a backup, or delete it and invite again"
              .formatted(id),
          e);
    }
  }

  private static String optionsReportOf(String text) {
    return text.lines()
        .filter(line -> line.startsWith(REPORT))
        .map(line -> line.substring(REPORT.length()))
        .findFirst()
        .orElse(OptionsReport.NONE);
  }

  private static String laterFieldsOf(String text) {
    return text.lines()
        .filter(line -> line.matches("[\\w.-]+=.*") && !FIELDS.contains(line.split("=", 2)[0]))
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  private static @Nullable Instant instant(String text) {
    return text.isEmpty() ? null : Instant.parse(text);
  }
}
