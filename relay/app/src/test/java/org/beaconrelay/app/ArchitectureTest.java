package org.beaconrelay.app;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.beaconrelay.identity.BridgeIdentity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the dependencies between packages that `relay/ARCHITECTURE.md` allows.
final class ArchitectureTest {
  private static final String ROOT = "org.beaconrelay.";
  private static final String LINUX = ROOT + "server.linux";

  private static final Map<String, List<String>> LIBRARIES =
      Map.of(
          "netty", List.of("io.netty.."),
          "buffers", List.of("io.netty.buffer", "io.netty.util"),
          "prometheus", List.of("io.prometheus.metrics.."),
          "jackson", List.of("com.fasterxml.jackson.core.."),
          "picocli", List.of("picocli.."),
          "httpserver", List.of("com.sun.net.httpserver.."),
          "bouncycastle", List.of("org.bouncycastle.."),
          "corretto", List.of("com.amazon.corretto.crypto.provider"));
  private static final List<String> FOR_ALL =
      List.of("java..", "javax.crypto..", "javax.net.ssl..", "javax.security..", "org.jspecify..");

  /// The packages that all packages of a module may use.
  private static final Map<String, List<String>> MODULES =
      table(
          """
          endpoint: base.. protocol
          identity: base.. protocol
          app: base.. protocol app.terminal picocli
          """);

  /// The further packages that each package may use. Two dots at the end include the packages
  /// below.
  private static final Map<String, List<String>> PACKAGES =
      table(
          """
          protocol:
          client: protocol
          watch: netty
          server: server.link server.teams server.replicas server.admission server.rendezvous server.splice server.time \
            server.settings server.transport server.metrics server.linux watch protocol
          server.link: server.teams server.proof server.replicas server.admission server.rendezvous server.splice \
            server.time server.settings server.transport server.metrics server.linux watch protocol
          server.admission: protocol
          server.replicas: server.rendezvous protocol
          server.rendezvous: protocol
          server.teams: server.rates server.settings protocol
          server.rates:
          server.splice: server.rates server.settings server.time server.transport server.metrics server.linux watch
          server.proof: protocol
          server.time: server.transport watch
          server.settings: server.transport server.linux watch protocol
          server.transport: server.linux watch protocol netty
          server.metrics:
          server.linux: watch
          cluster: server server.replicas server.rendezvous base.. protocol

          base.text: jackson
          base.threads:
          base.net: base.text base.threads
          base.files: jackson
          base.pki: base.files base.text protocol bouncycastle

          machines: client protocol buffers
          machines.session: machines buffers
          machines.tunnel: machines.session machines buffers
          machines.bridge: machines.tunnel machines.session machines client protocol
          machines.broker: machines.tunnel machines.session machines client protocol

          endpoint: endpoint.dial endpoint.status endpoint.tls
          endpoint.bridge: machines.bridge endpoint endpoint.dial endpoint.enrolment endpoint.status \
            endpoint.tls endpoint.net machines.tunnel machines.session machines client netty
          endpoint.broker: machines.broker endpoint endpoint.dial endpoint.enrolment endpoint.status \
            endpoint.tls endpoint.net machines.tunnel machines.session machines client netty
          endpoint.check: endpoint.bridge endpoint.broker endpoint.dial endpoint.enrolment endpoint.tls \
            endpoint.net machines.tunnel machines.session machines client netty
          endpoint.dial: endpoint.status endpoint.tls endpoint.net machines.tunnel machines client netty
          endpoint.enrolment: endpoint.net machines.tunnel machines.session machines buffers
          endpoint.status: machines.session machines
          endpoint.tls: machines.session machines client netty
          endpoint.net: machines.tunnel machines.session machines watch netty

          identity: identity.invitation endpoint.bridge endpoint.tls machines.bridge \
            machines.tunnel machines
          identity.invitation: endpoint.broker endpoint.tls machines.tunnel bouncycastle
          identity.directory: identity machines.tunnel
          identity.list: identity.directory identity identity.invitation machines.tunnel machines
          identity.store: identity.list identity identity.invitation endpoint.tls machines client

          app: app.commands.. app.curves app.supervisor app.options app.values server
          app.commands: app.endpoint app.identity app.admin.client app.store app.options app.values app.version identity.. \
            server.transport netty
          app.commands.relay: app.reload app.commands.doctor app.takeover app.admin.. app.supervisor app.options app.log \
            app.values app.version cluster server.. endpoint.tls machines
          app.commands.bridge: app.supervisor server.settings app.reload app.endpoint app.takeover app.store app.options app.log \
            app.values identity.. endpoint.. machines machines.bridge server
          app.commands.broker: app.supervisor server app.reload app.endpoint app.takeover app.options app.values identity.. endpoint.. machines
          app.commands.check: app.commands.bridge app.commands.broker app.endpoint app.admin.client app.admin.api \
            app.admin.metrics app.options app.values app.version identity.. endpoint.. machines client server
          app.commands.setup: endpoint.bridge app.identity app.store app.options app.values identity..
          app.commands.top: app.admin.client app.admin.api app.admin.facts app.values endpoint.status server.linux
          app.commands.disclose: app.admin.client app.options app.log jackson
          app.commands.retention: app.options app.log app.values
          app.commands.report: app.log app.values server.link server.teams
          app.commands.doctor: app.values cluster server server.settings server.transport server.linux
          app.commands.prove: app.values client
          app.commands.demo: app.commands.prove app.log endpoint.. machines.bridge httpserver
          app.endpoint: app.reload app.takeover app.admin.. app.supervisor app.store app.options app.log app.values \
            app.version identity.. endpoint.. machines server server.settings
          app.identity: app.store app.options app.values identity..
          app.takeover: app.admin.http app.supervisor app.values endpoint endpoint.broker endpoint.status machines server \
            server.linux
          app.admin: app.admin.metrics app.admin.status app.admin.facts app.admin.http app.admin.api \
            app.supervisor app.version identity endpoint endpoint.status server server.settings server.metrics
          app.admin.status: app.admin.api app.admin.facts app.admin.http app.supervisor app.log app.values \
            app.version identity endpoint endpoint.status cluster server..
          app.admin.metrics: app.admin.facts app.admin.http app.supervisor app.log app.version identity \
            endpoint.status cluster server.. prometheus
          app.admin.facts: app.log app.version cluster server server.link server.teams server.settings
          app.admin.http: server.transport
          app.admin.client: app.admin.api app.values
          app.admin.api: app.admin.facts app.admin.http app.values app.supervisor endpoint.status machines
          app.reload: app.options app.supervisor app.values
          app.supervisor: app.values server server.linux
          app.store: app.options app.values identity.store endpoint.tls
          app.options: app.log app.values endpoint.. machines.bridge cluster server server.settings
          app.log: endpoint.bridge server server.link server.teams netty
          app.values: endpoint.. cluster server server.settings server.linux
          app.version:
          app.curves: corretto
          app.terminal:
          """);

  private static Map<String, List<String>> table(String text) {
    return text.lines()
        .filter(line -> !line.isEmpty())
        .map(line -> List.of(line.split(":? +|:")))
        .collect(Collectors.toMap(List::getFirst, words -> words.subList(1, words.size())));
  }

  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          // The profile coverage adds the module simulation.
          .withImportOption(
              location ->
                  !location.matches(Pattern.compile(".*/beaconrelay/(testing|simulation)/.*")))
          .importPackages("org.beaconrelay");

  @Test
  void hasNoPackageWithoutARule() {
    assertThat(CLASSES.stream().map(each -> each.getPackageName().substring(ROOT.length())))
        .hasSameElementsAs(packages());
  }

  static Set<String> packages() {
    return PACKAGES.keySet();
  }

  @ParameterizedTest
  @MethodSource("packages")
  void usesOnlyAllowedPackages(String user) {
    List<String> names = new ArrayList<>(List.of(user));
    names.addAll(PACKAGES.get(user));
    names.addAll(MODULES.getOrDefault(user.replaceFirst("\\..*", ""), List.of()));
    List<String> allowed = new ArrayList<>(FOR_ALL);
    names.forEach(name -> allowed.addAll(LIBRARIES.getOrDefault(name, List.of(ROOT + name))));
    check(
        classes()
            .that()
            .resideInAPackage(ROOT + user)
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(allowed.toArray(String[]::new)));
  }

  @Test
  void hasNoCycleOfPackages() {
    check(slices().matching(ROOT + "(**)").should().beFreeOfCycles());
  }

  /// `splice`, `rates`, `linux` and `metrics`: no logging, streams, optionals or anything that
  /// blocks.
  @Test
  void dataPlaneNeitherLogsNorBlocks() {
    check(
        noClasses()
            .that()
            .resideInAnyPackage(
                ROOT + "server.splice", ROOT + "server.rates", LINUX, ROOT + "server.metrics")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                "java\\.(lang\\.System\\$Logger|util\\.logging|util\\.concurrent\\.(?!atomic)|util\\.Optional"
                    + "|nio\\.channels|io\\.|lang\\.Thread).*"));
  }

  /// The server has one place for them, and the endpoints, which do not use the server, two others.
  @Test
  void callsNativeFunctionsInThreePlaces() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackage(LINUX)
            .and()
            .doNotHaveFullyQualifiedName(ROOT + "base.files.SystemCalls")
            .and()
            .doNotHaveFullyQualifiedName(ROOT + "endpoint.net.UnixSocketCalls")
            .should()
            .dependOnClassesThat()
            .haveNameMatching("java\\.lang\\.foreign\\.(Linker|SymbolLookup).*"));
  }

  /// Commands invite and revoke. Only the module itself looks up or edits a record, or has the CA's
  /// key.
  @Test
  void decidesAboutAccessInOneModule() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackage(ROOT + "identity..")
            .should()
            .accessTargetWhere(
                DescribedPredicate.describe(
                    "is the list of brokers or the CA",
                    access ->
                        access.getTargetOwner().isAssignableTo(BridgeIdentity.class)
                            && Set.of("find", "add", "change", "recordSeen", "authority")
                                .contains(access.getName()))));
  }

  /// There is one way to do I/O: descriptors.
  @Test
  void usesNoChannelOfNetty() {
    check(noClasses().should().dependOnClassesThat().areAssignableTo("io.netty.channel.Channel"));
  }

  /// A part that has the plan can reach all its siblings, and decide about access beside them.
  @Test
  void noPartOfABridgeHoldsThePlan() {
    check(
        noClasses()
            .that()
            .resideInAPackage(ROOT + "machines.bridge")
            .and()
            .haveNameNotMatching(".*\\.BridgePlan(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .haveFullyQualifiedName(ROOT + "machines.bridge.BridgePlan"));
  }

  /// State machines must not use sockets, files or clocks.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "protocol",
        "server.rendezvous",
        "server.admission",
        "server.rates",
        "server.teams"
      })
  void decidesWithoutIo(String pure) {
    check(
        noClasses()
            .that()
            .resideInAPackage(ROOT + pure)
            .should()
            .dependOnClassesThat()
            .haveNameMatching("java\\.(net|io|nio\\.(channels|file)|time)\\..*"));
    check(
        noClasses()
            .that()
            .resideInAPackage(ROOT + pure)
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis"));
  }

  private static void check(ArchRule rule) {
    rule.check(CLASSES);
  }
}
