package org.beaconrelay.identity.list;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import org.beaconrelay.endpoint.tunnel.DenyReason;
import org.beaconrelay.identity.InvitedBroker;

/// The entry `brokers`, which bridges read every few seconds. In the first format, it has all
/// brokers. In the second, it has a stamp for each [ListPage], and only the brokers that are on
/// their way to a page. A record here counts instead of its copy there.
///
/// A program that knows only the first format can still read and rewrite this entry. It drops the
/// fields that it does not know, but keeps records. So one revoked record marks the format too.
///
/// @param stamps for each page, its [ListPage#digestOf] and a random number; empty in the first
///   format
/// @param revocations counts them, lockouts and changes of services in the second format. Bridges
///   confirm each change.
/// @param isStripped whether an earlier program has dropped the fields of the second format
/// @param unchecked the ids of the brokers that an earlier program has invited in the second
///   format. It cannot see whether a page has their names.
record ListHead(
    BrokerList list,
    List<String> stamps,
    long revocations,
    boolean isStripped,
    Set<String> unchecked) {
  /// The store has a format that this program does not know.
  static final class LaterFormatException extends IOException {
    private static final long serialVersionUID = 1L;

    LaterFormatException() {
      super("the list of brokers has a later format than this program knows. Upgrade Beacon");
    }
  }

  private static final String FORMAT = "format";
  private static final String STAMPS = "pages";
  private static final String REVOCATIONS = "revocations";
  private static final String SPOILT = "spoilt";

  /// An earlier `beacon brokers` shows this name. No invitation can have it, nor this id.
  private static final InvitedBroker MARK =
      new InvitedBroker(
          "f".repeat(32),
          "(format 2: upgrade Beacon to see the brokers)",
          new TreeSet<>(),
          false,
          null,
          Instant.EPOCH,
          "",
          null,
          null,
          DenyReason.REVOKED);

  /// Turns the relay options into comments. Without any, an earlier `beacon invite` refuses.
  ///
  /// An earlier bridge writes its own options, though. So this also begins the name in a record, or
  /// an invitation of that name would remove a revocation.
  private static final String HIDDEN = "#2 ";

  ListHead {
    stamps = List.copyOf(stamps);
    unchecked = Set.copyOf(unchecked);
  }

  /// In the first format.
  ListHead(BrokerList list) {
    this(list, List.of(), 0, false, Set.of());
  }

  /// @throws IOException if it is damaged, or has a later format
  static ListHead parse(VersionedEntries.Entry entry) throws IOException {
    Map<String, String> fields = new HashMap<>(entry.fields());
    String format = fields.remove(FORMAT);
    if (format != null && !format.equals("2")) {
      throw new LaterFormatException();
    }
    if (fields.remove(MARK.id()) == null && format == null) {
      return new ListHead(BrokerList.parse(fields));
    }
    String stampText = fields.remove(STAMPS);
    String count = fields.remove(REVOCATIONS);
    List<String> stamps = stampText == null ? List.of() : List.of(stampText.split(" "));
    boolean isStripped = stamps.size() != ListPage.COUNT;
    BrokerList shown = BrokerList.parse(fields);
    BrokerList list = shown.map(broker -> broker.withName(broker.name().replace(HIDDEN, "")));
    return new ListHead(
        list.withRelay(list.relay().replaceAll("(?m)^" + HIDDEN, "")),
        isStripped ? Collections.nCopies(ListPage.COUNT, "lost-" + entry.version()) : stamps,
        count != null && count.matches("\\d{1,18}") ? Long.parseLong(count) : entry.version(),
        isStripped,
        shown
            .without(broker -> broker.denied() != null || broker.name().startsWith(HIDDEN))
            .brokers()
            .keySet());
  }

  Map<String, String> toFields() {
    if (!hasPages()) {
      return list.toFields();
    }
    Map<String, String> fields =
        list.map(broker -> isUnchecked(broker) ? broker : broker.withName(HIDDEN + broker.name()))
            .with(MARK)
            .withRelay(list.relay().replaceAll("(?m)^(?=.)", HIDDEN))
            .toFields();
    fields.put(FORMAT, "2");
    fields.put(STAMPS, String.join(" ", stamps));
    fields.put(REVOCATIONS, Long.toString(revocations));
    return fields;
  }

  boolean hasPages() {
    return !stamps.isEmpty();
  }

  boolean isUnchecked(InvitedBroker broker) {
    return broker.denied() == null && unchecked.contains(broker.id());
  }

  ListHead with(BrokerList next) {
    return new ListHead(next, stamps, revocations, false, unchecked);
  }

  ListHead withRevocation() {
    return new ListHead(list, stamps, revocations + 1, false, unchecked);
  }

  /// In the second format.
  ///
  /// @param pages all of them, as the store has them
  ListHead withPages(List<BrokerList> pages) {
    return new ListHead(
        list,
        pages.stream().map(page -> newStamp(ListPage.digestOf(page))).toList(),
        0,
        false,
        Set.of());
  }

  /// Makes every bridge read a page again.
  ListHead withStamp(int page, String digest) {
    List<String> next = new ArrayList<>(stamps);
    next.set(page, newStamp(digest));
    return new ListHead(list, next, revocations, false, unchecked);
  }

  /// Means the same, but differs from each earlier head.
  ListHead marked() {
    return hasPages() ? withStamp(0, stamps.getFirst().split("-", 2)[0]) : this;
  }

  /// With a stamp that fits no content. Each bridge then writes the page, so it either reads a
  /// change that is under way, or makes its check-and-set fail.
  ListHead withSpoiltStamp(int page) {
    return withStamp(page, SPOILT);
  }

  boolean isSpoilt(int page) {
    return describes(page, SPOILT);
  }

  /// Whether the stamp was made for another content. Then the page may have been rolled back.
  boolean contradicts(int page, String digest) {
    return hasPages() && !isSpoilt(page) && !describes(page, digest);
  }

  boolean describes(int page, String digest) {
    return stamps.get(page).startsWith(digest + "-");
  }

  /// Two writers can stamp a page in the wrong order. Without the random number, a bridge that has
  /// the earlier content would not notice the later one.
  private static String newStamp(String digest) {
    return digest + "-" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
  }
}
