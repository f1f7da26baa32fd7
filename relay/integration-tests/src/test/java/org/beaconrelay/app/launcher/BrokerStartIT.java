package org.beaconrelay.app.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.beaconrelay.app.fixtures.FirstAnswer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which classes a new broker initializes until its first caller has an answer, and on which thread
/// (docs/decisions/0015).
final class BrokerStartIT {
  private static final Pattern INITIALIZED =
      Pattern.compile("Initializing '([^']+)'.* by thread \"([^\"]*)\"");

  private record Initialized(String name, String thread) {}

  private static FirstAnswer logs;
  private static List<Initialized> classes;

  @BeforeAll
  static void startABroker(@TempDir Path folder) throws Exception {
    logs = FirstAnswer.logging("class+init", folder);
    classes = parse(logs.brokerLog());
  }

  private static List<Initialized> parse(String log) {
    return INITIALIZED
        .matcher(log)
        .results()
        .map(line -> new Initialized(line.group(1), line.group(2)))
        .toList();
  }

  /// Meanwhile, the main thread links a native function for SIGHUP. Two threads could block each
  /// other in the linker's initializers.
  @Test
  void eachRoleCreatesItsCommandOnAThreadThatLeavesTheLinkerAlone() {
    for (String log : List.of(logs.relayLog(), logs.bridgeLog(), logs.brokerLog())) {
      assertThat(
              parse(log).stream()
                  .filter(each -> each.thread().equals("beacon-commands"))
                  .map(Initialized::name))
          .contains("org/beaconrelay/app/CommandLines")
          .noneMatch(name -> name.contains("/foreign/") || name.startsWith("io/netty/"));
    }
  }

  @Test
  void itComputesNoTablesOfBigDecimal() {
    assertThat(classes.stream().map(Initialized::name).filter(name -> name.contains("/math/")))
        .contains("java/math/BigInteger")
        .doesNotContain("java/math/BigDecimal");
  }

  @Test
  void itLinksNoneOfTheRelaysNativeFunctions() {
    assertThat(classes.stream().map(Initialized::name))
        .doesNotContain("org/beaconrelay/server/linux/Libc");
  }

  /// Two threads could block each other in Netty's initializers. And the JDK reads only once how
  /// long it caches addresses, which the main thread sets.
  @Test
  void theOtherThreadLeavesNettyAndDnsAlone() {
    List<String> preloaded =
        classes.stream()
            .filter(each -> each.thread().equals("beacon-prepare"))
            .map(Initialized::name)
            .toList();
    assertThat(preloaded)
        .contains("com/amazon/corretto/crypto/provider/AmazonCorrettoCryptoProvider")
        .doesNotContain("sun/net/InetAddressCachePolicy")
        .noneMatch(name -> name.startsWith("io/netty/"));
  }
}
