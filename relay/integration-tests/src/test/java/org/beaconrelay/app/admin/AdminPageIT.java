package org.beaconrelay.app.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.beaconrelay.app.fixtures.Browser;
import org.beaconrelay.app.fixtures.RelayJar;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.protocol.Role;
import org.beaconrelay.server.Addresses;
import org.beaconrelay.testing.InfoHashes;
import org.beaconrelay.testing.Needs;
import org.beaconrelay.testing.TestLink;
import org.beaconrelay.testing.TestPair;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The status page in a browser.
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Needs("chromium")
@Tag("system")
final class AdminPageIT {
  private static final String POLLED_TWICE = "document.documentElement?.dataset.polls >= 2";

  @TempDir private Path folder;

  private static HttpResponse<String> get(RelayJar relay, String path) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(
          HttpRequest.newBuilder(relay.admin().resolve(path)).build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }

  private Browser show(RelayJar relay, String... options) throws Exception {
    Browser browser = new Browser(folder, relay.admin().resolve("/"), options);
    browser.await(POLLED_TWICE);
    return browser;
  }

  private static String text(Browser browser, String id) {
    return browser.evaluate("document.getElementById('" + id + "').innerText");
  }

  private static String text(TestLink link) throws IOException {
    return Addresses.format(link.source());
  }

  @Test
  void showsTheStateOfTheRelay() throws Exception {
    try (RelayJar relay = RelayJar.readyWithAdmin(folder);
        TestPair pair = TestPair.open(relay.address());
        TestLink waiting = TestLink.announce(relay.address(), Role.BRIDGE, InfoHashes.random());
        TestLink malformed = TestLink.connect(relay.address())) {
      waiting.awaitWaiting();
      malformed.send(new byte[48]);
      malformed.awaitRejected();
      malformed.close();
      pair.exchange();

      try (Browser browser = show(relay)) {
        assertThat(text(browser, "state")).isEqualTo("ready");
        assertThat(text(browser, "tiles"))
            .contains("Pairs\n1\n", "Waiting links\n1\n", "Links open\n3\n", "Copied\n0 B\n");
        assertThat(text(browser, "ends")).contains("malformed\trefused");
        assertThat(text(browser, "limits")).contains("descriptors");
        assertThat(text(browser, "times")).contains("Pairing: second announce to PAIRED");
        assertThat(text(browser, "seen"))
            .contains("info_hash (SHA-256 of the bridge CA certificate)");
        assertThat(text(browser, "logged")).startsWith("Links are not logged");
        assertThat(browser.evaluate("document.querySelectorAll('canvas').length")).isEqualTo("8");
        assertThat(browser.console()).isEmpty();
      }
    }
  }

  @Test
  void groupsPairsAndWaitingLinks() throws Exception {
    InfoHash infoHash = InfoHashes.random();
    try (RelayJar relay = RelayJar.readyWithAdmin(folder);
        TestPair pair = TestPair.open(relay.address());
        TestLink waiting = TestLink.announce(relay.address(), Role.BROKER, infoHash)) {
      waiting.awaitWaiting();
      pair.broker().send(new byte[2000]);
      pair.bridge().receive(2000);
      try (Browser browser = show(relay, "--window-size=1400,900")) {
        assertThat(text(browser, "links"))
            .containsPattern(
                Pattern.quote(text(pair.bridge()) + "\t" + text(pair.broker()))
                    + "\t[^\t]+\t0 B\t1.95 KiB")
            .contains("1 broker link waits for a bridge")
            .contains("waits for a bridge\t" + text(waiting))
            .doesNotContain(infoHash.toHex());
        assertThat(
                browser.evaluate(
                    "[...document.querySelectorAll('.table')].every(t => t.scrollWidth <="
                        + " t.clientWidth)"))
            .as("every column is visible")
            .isEqualTo("true");

        browser.evaluate("prompt = () => 'Frankfurt'");
        browser.evaluate(
            "document.querySelector('[data-name^=\"%s\"]').click()".formatted(infoHash.toHex()));
        browser.evaluate(
            "document.querySelector('[data-whole^=\"%s\"]').click()".formatted(infoHash.toHex()));
        assertThat(text(browser, "links")).contains("Frankfurt " + infoHash.toHex());

        assertThat(text(browser, "cas"))
            .matches(
                "(?s)ca-\\w{10} info_hash %s…\\w{4}\t1\t0 B/s\t.*"
                    .formatted(pair.infoHash().toHex().substring(0, 8)));

        browser.reload();
        browser.await("document.getElementById('links')?.innerText.includes('Frankfurt')");
        browser.evaluate(
            "(f => { f.value = 'frank'; f.dispatchEvent(new Event('input'));"
                + " })(document.getElementById('filter'))");
        assertThat(text(browser, "links"))
            .contains(text(waiting))
            .doesNotContain(text(pair.broker()));
        assertThat(browser.console()).isEmpty();
      }
    }
  }

  @Test
  void showsFirstWhatNeedsAttention() throws Exception {
    try (RelayJar relay = RelayJar.readyWithAdmin(folder);
        TestPair pair = TestPair.open(relay.address())) {
      pair.exchange();
      try (Browser browser = show(relay)) {
        assertThat(browser.evaluate("document.title")).isEqualTo("Beacon relay");
        String hidden = "document.getElementById('attention').hidden";
        assertThat(browser.evaluate(hidden)).isEqualTo("true");

        TestLink malformed = TestLink.connect(relay.address());
        malformed.send(new byte[48]);
        malformed.awaitRejected();
        malformed.close();
        try (TestLink alone =
            TestLink.announce(relay.address(), Role.BROKER, InfoHashes.random())) {
          alone.awaitWaiting();
          browser.await("document.title === '(2) Beacon relay'");
          assertThat(browser.evaluate(hidden)).isEqualTo("false");
          assertThat(text(browser, "concerns").lines())
              .satisfiesExactly(
                  first ->
                      assertThat(first)
                          .isEqualTo("1 broker link waits, because the wanted bridge is not here."),
                  second ->
                      assertThat(second)
                          .matches(
                              "1 failed handshake within the last hour, the last one at"
                                  + " \\d\\d:\\d\\d:\\d\\d \\S+: malformed 1\\."));
          browser.await("document.querySelector('#links .missing') !== null");
          assertThat(browser.evaluate("document.querySelector('#links tr:nth-child(2)').innerText"))
              .as("the first link")
              .contains("waits for a bridge", text(alone));
        }
      }
    }
  }

  @Test
  void showsTeamsAsTextAndFindsEach() throws Exception {
    InfoHash lost = InfoHashes.random();
    List<String> lines = new ArrayList<>(List.of(lost.toHex() + " name=<i>z</i> max-links=5"));
    for (int i = 0; i < 200; i++) {
      lines.add(InfoHashes.random().toHex() + " name=idle-" + i);
    }
    Path hashes = Files.write(folder.resolve("hashes"), lines);
    try (RelayJar relay = RelayJar.readyWithAdmin(folder, "--allow-hash-file=" + hashes);
        TestLink alone = TestLink.announce(relay.address(), Role.BROKER, lost)) {
      alone.awaitWaiting();
      try (Browser browser = show(relay, "--window-size=1400,900")) {
        assertThat(text(browser, "concerns")).contains("Teams whose bridge is missing: <i>z</i>.");
        assertThat(text(browser, "cas"))
            .startsWith("<i>z</i> ca-")
            .contains("missing, 1 broker link waits\t1 of 5 links\n", "101 more")
            .doesNotContain("idle-99");
        browser.evaluate("document.getElementById('find').value = 'idle-99'");
        browser.await("document.getElementById('cas').innerText.startsWith('idle-99')");
        assertThat(browser.console()).isEmpty();
      }
    }
  }

  @Test
  void showsSixtyFourLoopsOnOneScreenAndWhatIsNearlyFull() throws Exception {
    try (RelayJar relay =
            RelayJar.readyWithAdmin(folder, "--event-loops", "64", "--max-links-per-address", "1");
        TestPair _ = TestPair.open(relay.address());
        Browser browser = show(relay, "--window-size=1400,900")) {
      assertThat(text(browser, "limits")).contains("links of the busiest source\t1\t1\t");
      assertThat(text(browser, "concerns"))
          .isEqualTo("One source address has 1 of at most 1 links (--max-links-per-address).");
      browser.await("document.getElementById('loops-about').innerText.includes('on average')");
      assertThat(text(browser, "loops"))
          .containsPattern("loop 63\\s+\\d+%")
          .containsOnlyOnce("1 pair");
      assertThat(browser.evaluate("document.getElementById('loops').offsetHeight < innerHeight"))
          .isEqualTo("true");

      // A shared host cannot promise a loop a whole core, so the page gets a changed status.
      browser.evaluate(
          """
          (real => { window.fetch = async (path, options) => {
            const now = await (await real(path, options)).json();
            if (now.loops) [now.loops[7].cpu_percent, now.busiest_source.limit] = [95, null];
            return Response.json(now);
          }})(fetch)\
          """);
      browser.await("document.querySelector('#loops .bad')?.innerText.startsWith('loop 7')");
      assertThat(text(browser, "concerns"))
          .isEqualTo("1 of 64 event loops uses more than 90% of a core.");
      assertThat(text(browser, "loops-about")).contains("95% on loop 7");
      assertThat(text(browser, "limits")).contains("links of the busiest source\t1\toff\t");
      assertThat(browser.console()).isEmpty();
    }
  }

  /// In the language of the United States, times have 12 hours by default.
  @Test
  void showsTimesWith24HoursAndTheirZone() throws Exception {
    try (RelayJar relay = RelayJar.readyWithAdmin(folder);
        TestPair pair = TestPair.open(relay.address());
        Browser browser = show(relay, "--lang=en-US")) {
      pair.exchange();
      assertThat(text(browser, "links"))
          .containsPattern("\\t\\d\\d:\\d\\d:\\d\\d (UTC|GMT|[A-Z]{2,5}|GMT[+-].*)\\t");
      assertThat(browser.evaluate("document.body.innerText"))
          .doesNotContainPattern("\\d ?[AP]M\\b");
    }
  }

  /// Neither a limit nor a box with its own scroll bar hides links.
  @Test
  void showsAllLinksOnThePage() throws Exception {
    int pairs = 600;
    List<TestPair> open = new ArrayList<>();
    try (RelayJar relay = RelayJar.readyWithAdmin(folder)) {
      for (int i = 0; i < pairs; i++) {
        open.add(TestPair.open(relay.address()));
      }
      try (Browser browser = show(relay)) {
        assertThat(text(browser, "cas").lines())
            .hasSize(11)
            .last()
            .asString()
            .startsWith("590 more\t590\t");
        assertThat(text(browser, "cas")).doesNotContain("info_hash");
        browser.evaluate("document.getElementById('identify').click()");
        browser.await("document.getElementById('cas').innerText.includes('info_hash')");

        browser.evaluate("document.getElementById('disclose').click()");
        browser.await("document.querySelectorAll('#links tr:not(.group)').length === " + pairs);
        assertThat(
                browser.evaluate(
                    "(() => { const last = document.querySelector('#links tr:last-child');"
                        + " last.scrollIntoView(); const box = last.getBoundingClientRect();"
                        + " return last.contains(document.elementFromPoint(box.left + 9, box.top +"
                        + " 9)); })()"))
            .isEqualTo("true");
      }
    } finally {
      for (TestPair pair : open) {
        pair.close();
      }
    }
  }

  @Test
  void showsEveryColumnOnAPhone() throws Exception {
    try (RelayJar relay = RelayJar.readyWithAdmin(folder);
        TestPair pair = TestPair.open(relay.address());
        Browser browser = show(relay, "--window-size=500,900")) {
      assertThat(browser.evaluate("document.documentElement.scrollWidth <= innerWidth"))
          .isEqualTo("true");
      assertThat(
              browser.evaluate(
                  "[...document.querySelectorAll('tbody td')].every(t =>"
                      + " t.getBoundingClientRect().right <= innerWidth)"))
          .isEqualTo("true");
      assertThat(
              browser.evaluate(
                  "getComputedStyle(document.querySelector('#links td'), '::before').content"))
          .isEqualTo("\"bridge\"");
      assertThat(text(browser, "links")).contains(text(pair.broker()));
    }
  }

  @Test
  void showsWhyARelayIsNotReadyAndThatItNoLongerResponds() throws Exception {
    // It must drain until the browser has started.
    try (RelayJar relay = RelayJar.readyWithAdmin(folder, "--drain-timeout=5m");
        TestPair pair = TestPair.open(relay.address())) {
      pair.exchange();
      relay.terminate();
      relay.awaitLine("drain");
      try (Browser browser = show(relay)) {
        assertThat(text(browser, "state")).isEqualTo("not ready");
        assertThat(text(browser, "reasons")).contains("draining: the relay is stopping");
        assertThat(browser.evaluate("document.title")).isEqualTo("Not ready: Beacon relay");
        pair.close();
        browser.await("document.body.classList.contains('stale')");
        assertThat(browser.evaluate("document.title")).isEqualTo("No response: Beacon relay");
        assertThat(text(browser, "state")).isEqualTo("no response");
        assertThat(text(browser, "about")).contains("The figures below are old");
      }
    }
  }

  /// For screen readers and keyboards.
  @Test
  void isAccessible() throws Exception {
    try (RelayJar relay = RelayJar.readyWithAdmin(folder);
        TestPair pair = TestPair.open(relay.address());
        Browser browser = show(relay)) {
      pair.exchange();
      assertThat(browser.evaluate("document.documentElement.lang")).isEqualTo("en");
      assertThat(browser.evaluate("document.querySelectorAll('h1').length")).isEqualTo("1");
      assertThat(text(browser, "state")).isEqualTo("ready");
      for (String lacking :
          new String[] {
            "section:not([aria-labelledby])",
            // Legends are part of the charts, which have a text alternative.
            "th:not([scope]):not(.u-legend th)",
            "meter:not([aria-label])",
            "input:not([aria-label])",
            "[role=img]:not([aria-label])",
            "[tabindex]:not([tabindex='0']):not([tabindex='-1'])"
          }) {
        assertThat(browser.evaluate("document.querySelectorAll(\"" + lacking + "\").length"))
            .as(lacking)
            .isEqualTo("0");
      }
      assertThat(browser.evaluate("document.getElementById('chart-bytes').ariaLabel"))
          .startsWith("Bytes delivered per second. Now ");
    }
  }

  @Test
  void loadsNothingFromOtherHosts() throws Exception {
    try (RelayJar relay = RelayJar.readyWithAdmin(folder)) {
      HttpResponse<String> page = get(relay, "/");
      assertThat(page.headers().firstValue("Content-Type")).hasValue("text/html; charset=utf-8");
      String policy = page.headers().firstValue("Content-Security-Policy").orElseThrow();
      assertThat(policy)
          .startsWith("default-src 'none'; connect-src 'self'; ")
          .contains("frame-ancestors 'none'")
          .doesNotContain("unsafe", "http", "*");
      assertThat(page.body())
          .doesNotContainPattern("(src|href)=\"(https?:)?//")
          .doesNotContain("@import");
    }
  }

  @Test
  void hasADarkMode() throws Exception {
    try (RelayJar relay = RelayJar.readyWithAdmin(folder);
        Browser light = show(relay);
        Browser dark = show(relay, "--blink-settings=preferredColorScheme=0")) {
      String background = "getComputedStyle(document.body).backgroundColor";
      assertThat(dark.evaluate(background)).isNotEqualTo(light.evaluate(background));
      assertThat(dark.console()).isEmpty();
    }
  }
}
