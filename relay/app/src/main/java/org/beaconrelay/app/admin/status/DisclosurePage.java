package org.beaconrelay.app.admin.status;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.beaconrelay.base.text.JsonText.object;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.ToLongFunction;
import org.beaconrelay.app.admin.http.Response;
import org.beaconrelay.app.log.LinkLines;
import org.beaconrelay.base.text.JsonText;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.server.Relay;
import org.beaconrelay.server.link.CaPseudonyms;
import org.beaconrelay.server.link.LinkRecord;

/// `/disclose`: everything that this process knows about its links (relay/CLAIMS.md, rule 6), as
/// JSON with one link per line, and the number of connection log records that are not written yet.
///
/// `/disclose?all`: the same, and behind it a list for each kind of [HeldData]. It is a request of
/// its own, because the status page asks for the links often.
///
/// `/pseudonyms`: a line with pseudonym and info_hash for each bridge CA of these links.
///
/// Each response is streamed while the shards report their links.
///
/// **Thread:** any.
public final class DisclosurePage {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// Further clients wait, so that many requests do not keep event loops busy.
  static final int MAX_CLIENTS = 2;

  private static final String JSON = "application/json";
  private static final String RETRY_AFTER_S = "5";

  private final Links links;
  private final IntSupplier unwritten;
  private final Duration timeout;
  private final Semaphore slots = new Semaphore(MAX_CLIENTS);

  /// The source of the links.
  @FunctionalInterface
  public interface Links {
    /// See [Relay#forEachLink].
    void forEach(Duration atMost, Consumer<LinkRecord> consumer)
        throws TimeoutException, InterruptedException;
  }

  /// The source of all else that the relay holds.
  @FunctionalInterface
  public interface Held {
    /// Passes on the fields of each row, without a copy of a long list.
    void forEach(HeldData data, Duration atMost, Consumer<Map<String, ?>> consumer)
        throws TimeoutException, InterruptedException;
  }

  /// Asks the event loops while it writes.
  private interface Body {
    void write(OutputStream out) throws TimeoutException, InterruptedException;
  }

  /// @param unwritten number of log records that are not written yet
  public DisclosurePage(Links links, IntSupplier unwritten) {
    this(links, unwritten, TIMEOUT);
  }

  /// @param timeout how long to wait for a free slot, and for an event loop
  DisclosurePage(Links links, IntSupplier unwritten, Duration timeout) {
    this.links = links;
    this.unwritten = unwritten;
    this.timeout = timeout;
  }

  public Response answer() throws InterruptedException {
    return stream(
        JSON,
        out -> {
          writeLinks(out);
          write(out, "}\n");
        });
  }

  public Response all(Held held) throws InterruptedException {
    return stream(
        JSON,
        out -> {
          writeLinks(out);
          for (HeldData data : HeldData.PRINTED) {
            held.forEach(data, timeout, beginList(out, data.key()));
            write(out, "]");
          }
          HeldData.NOT_PRINTED.stream()
              .map(data -> object("data", data.text(), "kept", data.kept()))
              .forEach(beginList(out, "not_printed"));
          write(out, "]}\n");
        });
  }

  public Response pseudonyms(ToLongFunction<InfoHash> pseudonyms) throws InterruptedException {
    Set<InfoHash> seen = new HashSet<>();
    return stream(
        Response.TEXT,
        out ->
            links.forEach(
                timeout,
                link -> {
                  InfoHash ca = link.infoHash();
                  if (ca != null && seen.add(ca)) {
                    write(
                        out,
                        CaPseudonyms.format(pseudonyms.applyAsLong(ca)) + " " + ca.toHex() + "\n");
                  }
                }));
  }

  /// Answers 503 if no slot becomes free in time, not a response that is cut off later.
  private Response stream(String type, Body body) throws InterruptedException {
    return slots.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)
        ? Response.stream(type, out -> send(body, out), slots::release)
        : Response.text(503, "too many requests for this page: try again later")
            .with("Retry-After", RETRY_AFTER_S);
  }

  private void writeLinks(OutputStream out) throws TimeoutException, InterruptedException {
    write(
        out,
        "{\"at\":\"%s\",\"links\":[\n".formatted(Instant.now().truncatedTo(ChronoUnit.MILLIS)));
    LinkLines lines = LinkLines.inFull();
    StringBuilder line = new StringBuilder();
    links.forEach(
        timeout,
        link -> {
          lines.append(line, link);
          writeRow(out, line);
        });
    // Read after the links: a link that closes meanwhile may be counted twice, but never missed.
    write(out, "],\"unwritten_records\":" + unwritten.getAsInt());
  }

  /// @return the writer of the rows. End the list with `]`
  private static Consumer<Map<String, ?>> beginList(OutputStream out, String key) {
    write(out, ",\"%s\":[\n".formatted(key));
    StringBuilder line = new StringBuilder();
    return row -> writeRow(out, line.append(JsonText.line(row)));
  }

  private static void send(Body body, OutputStream out) throws IOException {
    try {
      body.write(out);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (TimeoutException e) {
      throw new IOException("an event loop does not respond", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the relay is stopping", e);
    }
  }

  /// Leaves in `line` the comma that comes before each further row.
  private static void writeRow(OutputStream out, StringBuilder line) {
    write(out, line);
    line.setLength(0);
    line.append(',');
  }

  private static void write(OutputStream out, CharSequence line) {
    try {
      out.write(line.toString().getBytes(US_ASCII));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
