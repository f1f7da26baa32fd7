package org.beaconrelay.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.beaconrelay.testing.Needs;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The packages as people use them.
@Needs({"dpkg-deb", "python3", "unzip", "openssl"})
final class ReleaseIT {
  private static Release release;

  @TempDir private Path folder;

  @BeforeAll
  @Timeout(Release.TIMEOUT_S)
  static void make() throws IOException, InterruptedException {
    release = Release.make();
  }

  private String run(String... command) throws IOException, InterruptedException {
    Run run = Run.of(folder, command);
    assertThat(run.exitCode()).as(run.output()).isZero();
    return run.output();
  }

  /// `-Xshare:on` makes the JVM fail if the class-data archive does not fit. A platform may set
  /// another collector for all programs.
  @Test
  void archiveStartsWithItsClassDataInAnyFolder() throws Exception {
    String script =
        """
        export LC_ALL=POSIX JAVA_TOOL_OPTIONS="-Xshare:on -XX:+UseG1GC" HOME=$PWD
        folder=$(printf 'a f\\303\\274lder: new')
        mkdir "$folder"
        tar -xf "$0" -C "$folder"
        ln -s "$folder"/*/bin/beacon link
        if [ "$(id -u)" = 0 ]; then # the copy for root would stay in its real home
          chown -R 47110 .
          exec setpriv --reuid 47110 ./link version
        fi
        ./link version
        """;
    assertThat(run("bash", "-euc", script, release.archive().toString()).lines())
        .contains("version       " + release.version())
        .anyMatch(line -> line.matches("commit +([0-9a-f]{40}(-dirty)?|unknown)"))
        .anyMatch(line -> line.matches("build-sha256 +[0-9a-f]{64}"));
  }

  /// Runs the command of the manual, and returns the line that `beacon version` must print.
  private String hashLineOf(String root) throws IOException, InterruptedException {
    String command =
        Files.readAllLines(Release.PROJECT.resolve("docs/evidence.md")).stream()
            .filter(line -> line.startsWith("find -L "))
            .findFirst()
            .orElseThrow();
    String hash = run("sh", "-c", "cd \"$0\" && exec 2>/dev/null && " + command, root);
    return "build-sha256  " + hash.substring(0, 64);
  }

  @Test
  @Tag("system")
  void archiveAndDebianPackageHaveTheHashThatAReviewerComputes() throws Exception {
    run("tar", "-xf", release.archive().toString());
    run("dpkg-deb", "--extract", release.debianPackage().toString(), "root");
    String archive = "./beacon-" + release.version();
    String expected = hashLineOf(archive);
    assertThat(run(archive + "/bin/beacon", "version")).contains(expected);
    assertThat(run("root/usr/bin/beacon", "version")).contains(expected);

    run("sh", "-c", "echo >>\"$(echo \"$0\"/lib/lib/beacon-server-*.jar)\"", archive);
    assertThat(run(archive + "/bin/beacon", "version"))
        .contains(hashLineOf(archive))
        .doesNotContain(expected);
  }

  @Test
  void hashOfTheImageCoversItsOptions() throws Exception {
    unpackImage();
    String root = "usr/lib/beacon";
    assertThat(folder.resolve(root + "/lib/image.options")).isRegularFile();
    assertThat(run(root + "/runtime/bin/java", "-jar", root + "/lib/beacon.jar", "version"))
        .contains(hashLineOf(root));
  }

  /// The image has a launcher of its own, because it has no shell.
  @Test
  @Needs(value = "unshare", root = true)
  void imageGivesEachRoleItsOptions() throws Exception {
    unpackImage();
    String start =
        """
        JAVA_TOOL_OPTIONS='-Xshare:on -XX:+UnlockDiagnosticVMOptions -XX:+PrintFlagsFinal' \\
          unshare --mount --mount-proc --root=. /usr/lib/beacon/bin/beacon "$0" --help
        """;
    assertThat(run("sh", "-c", start, "relay"))
        .containsPattern("SharedArchiveFile += .*/relay.jsa")
        .containsPattern("Tier4InvocationThreshold += 200000 ")
        .contains("beacon relay");
    assertThat(run("sh", "-c", start, "bridge"))
        .containsPattern("Tier4InvocationThreshold += 16000 ")
        .containsPattern(" NewSize += 8388608 ")
        .contains("beacon bridge");
    assertThat(run("sh", "-c", start, "broker"))
        .containsPattern("SharedArchiveFile += .*/beacon.jsa")
        .containsPattern("Tier4InvocationThreshold += 8000 ")
        .containsPattern(" NewSize += 2097152 ")
        .contains("beacon broker");
  }

  /// Java ignores unknown options, so that a platform can name any collector. That would also hide
  /// a misspelt option of Beacon. Java reads `_JAVA_OPTIONS` last.
  @Test
  @Needs(value = "unshare", root = true)
  void javaKnowsAllOptionsOfPackageUnitsAndImage() throws Exception {
    unpackImage();
    for (String role : List.of("relay", "bridge", "broker")) {
      assertThat(release.tree().resolve("systemd/beacon-" + role + ".service"))
          .content()
          .as("the unit adds no options to those of the package's launcher")
          .containsPattern("\nExecStart=\\S+ /usr/bin/beacon ")
          .doesNotContain("JAVA_");
      for (String launcher :
          List.of(
              "\"$0\"/bin/beacon",
              "unshare --mount --mount-proc --root=. /usr/lib/beacon/bin/beacon")) {
        String start = "_JAVA_OPTIONS=-XX:-IgnoreUnrecognizedVMOptions " + launcher + " $1 --help";
        assertThat(run("sh", "-c", start, release.tree().toString(), role))
            .contains("Usage: beacon " + role)
            .doesNotContain("VM warning"); // of an option that Java has deprecated or removed
      }
    }
  }

  /// Platforms add agents to these variables of every pod. Other options in them stay in effect.
  @Test
  @Needs(value = "unshare", root = true)
  void packageAndImageStartDespiteTheAgentsOfAPlatform() throws Exception {
    unpackImage();
    String variables =
        """
        export JAVA_TOOL_OPTIONS="-javaagent:/a.jar=b -Dkept='c -javaagent:d' '-javaagent:/e f.jar'"
        export JDK_JAVA_OPTIONS='-Dcom.sun.management.jmxremote -XshowSettings:properties'
        export _JAVA_OPTIONS='-XX:StartFlightRecording -XX:+FlightRecorder -agentlib:jdwp=help'
        """;
    for (String launcher :
        List.of(
            "\"$0\"/bin/beacon",
            "unshare --mount --mount-proc --root=. /usr/lib/beacon/bin/beacon")) {
      assertThat(run("sh", "-c", variables + launcher + " version", release.tree().toString()))
          .contains("ignoring the agents in JAVA_TOOL_OPTIONS", "kept = c -javaagent:d\n")
          .contains("version       " + release.version());
      assertThat(
              run(
                  "sh",
                  "-c",
                  "JAVA_TOOL_OPTIONS=-Da=b " + launcher + " version",
                  release.tree().toString()))
          .doesNotContain("ignoring");
    }
  }

  /// The demo runs relay, bridge and broker.
  @Test
  @Needs(value = "unshare", root = true)
  void debianPackageNeedsNothingButLibcAndShell() throws Exception {
    Path root = Files.createDirectory(folder.resolve("root"));
    run("dpkg-deb", "--extract", release.debianPackage().toString(), root.toString());

    String script = Path.of("src/test/resources/in-minimal-root").toAbsolutePath().toString();
    assertThat(run(script, root.toString(), "/usr/bin/beacon", "demo")).contains("Done, in ");
  }

  /// The list of a JDK can have private CAs of the machine that has built the packages.
  @Test
  void runtimeHasOnlyThePublicAuthorities() throws Exception {
    Path security = release.tree().resolve("runtime/lib/security");
    assertThat(security.resolve("cacerts")).doesNotExist();
    assertThat(security.resolve("ca-certificates.crt"))
        .hasContent(run("bash", "-c", "cat /usr/share/ca-certificates/mozilla/*.crt"));
  }

  @Test
  void recordsTheListOfAuthoritiesAndTheToolsOfTheBuild() throws Exception {
    String version = run("dpkg-query", "--show", "--showformat=${Version}", "ca-certificates");
    Path list = release.tree().resolve("runtime/lib/security/ca-certificates.crt");

    assertThat(release.tree().resolve("beacon.cdx.json"))
        .content()
        .contains("/ca-certificates@" + version);
    assertThat(Path.of(release.archive().toString().replace(".tar.gz", ".buildinfo.txt")))
        .content()
        .contains(version, run("sha256sum", list.toString()).substring(0, 64))
        .containsPattern("(?m)^jdk +.+ 25")
        .containsPattern("(?m)^maven +\\S")
        .containsPattern("(?m)^libc6 +2");
  }

  /// Pages for developers also link to source files, which the packages lack.
  @Test
  void packagesContainTheManualWithAllThatItLinksTo() throws Exception {
    run("tar", "-xf", release.archive().toString());
    run("dpkg-deb", "--extract", release.debianPackage().toString(), "root");

    for (String path :
        List.of(
            "beacon-%s/manual".formatted(release.version()),
            "root/usr/share/doc/beacon-relay/manual")) {
      Manual manual = new Manual(folder.resolve(path).toRealPath());
      assertThat(manual.pagesForOperators()).contains(Path.of("docs/evidence.md"));
      assertThat(manual.brokenLinks(manual.pagesForOperators())).isEmpty();
    }
  }

  @Test
  @Tag("system")
  void debianPackageMeasuresARelayAndPlans() throws Exception {
    run("dpkg-deb", "--extract", release.debianPackage().toString(), "root");
    String beacon = folder.resolve("root/usr/bin/beacon").toString();
    assertThat(
            run(
                beacon,
                "load",
                "pairing",
                "--set=rate=5",
                "--set=warmup=3s",
                "--set=duration=2s",
                "--out=result.json"))
        .contains("outer TLS on, proofs on")
        .doesNotContain("\033");
    assertThat(run(beacon, "plan", "result.json", "--pairings-per-second=1"))
        .contains("3 replicas, with the", "measured with outer TLS and proofs");
  }

  /// The run without a relay comes first. After 30 s of it, the JDK has retired its spare carriers
  /// of virtual threads.
  @Test
  @Tag("system")
  void measuresARelayAfterALongRunWithoutOne() throws Exception {
    String beacon = release.tree().resolve("bin/beacon").toString();

    assertThat(run(beacon, "load", "bulk", "--set=warmup=33s", "--set=duration=1s"))
        .containsPattern("GiB/s +\\| [\\d.]+( \\([\\d.]+ Mbit/s\\))? +\\| \\d");
  }

  /// Also on a slow host, where soft references expire while Java writes the archives.
  @Test
  @Tag("system")
  void classDataArchivesAreReproducible() throws Exception {
    Path copy = folder.resolve("copy");
    run("cp", "-a", release.tree().toString(), copy.toString());
    List<String> archives = List.of("lib/relay.jsa", "lib/beacon.jsa");
    for (String archive : archives) {
      Files.delete(copy.resolve(archive));
    }

    String slowHost = "JAVA_TOOL_OPTIONS=-XX:SoftRefLRUPolicyMSPerMB=0";
    run("env", slowHost, Release.PROJECT.resolve("deploy/class-data").toString(), copy.toString());
    for (String archive : archives) {
      assertThat(Files.mismatch(copy.resolve(archive), release.tree().resolve(archive)))
          .as(archive)
          .isEqualTo(-1);
    }
  }

  /// Other tests read the packages while this one assembles them again.
  @Test
  void assemblingAgainWritesNoFile() throws Exception {
    String times = "stat --format='%y %n' \"$0\"/*";
    String before = run("sh", "-c", times, release.folder().toString());

    Release.make();
    assertThat(run("sh", "-c", times, release.folder().toString())).isEqualTo(before);
  }

  @Test
  void sbomNamesEachLibraryAndTheRuntime() throws Exception {
    String parts = Files.readString(release.tree().resolve("beacon.cdx.json"));
    try (Stream<Path> libraries = Files.list(release.tree().resolve("lib/lib"));
        Stream<Path> tools = Files.list(release.tree().resolve("tools"))) {
      Stream<Path> jars =
          Stream.concat(libraries, tools.filter(file -> file.toString().endsWith(".jar")));
      List<String> hashes = List.of(run(hashCommand(jars)).split("  .*\n", -1));
      assertThat(parts).contains(hashes).contains("\"OpenJDK\"");
    }
  }

  /// A scanner silently skips a part that lacks the name that advisories use.
  @Test
  void sbomNamesTheNativePartsForScanners() {
    assertThat(Path.of(release.image().toString().replace(".oci.tar", ".oci.cdx.json")))
        .content()
        .doesNotContain("\"platform\"")
        .containsPattern("cpe:2.3:a:oracle:openjdk:[0-9.]+:")
        .containsPattern("cpe:2.3:a:amazon:aws_libcrypto:[0-9.]+:")
        .containsPattern("cpe:2.3:a:apache:portable_runtime:[0-9.]+:")
        .containsPattern("/boringssl@[0-9a-f]{40}")
        .containsPattern("/libc6@.+&distro=.+&upstream=glibc");
  }

  @Test
  void packagesHaveTheNoticesThatNoJarContains() throws Exception {
    unpackImage();
    Path image = folder.resolve("usr/lib/beacon/licenses");

    for (Path licenses : List.of(release.tree().resolve("licenses"), image)) {
      assertThat(licenses.resolve("netty/NOTICE.txt")).content().contains("The Netty Project");
      assertThat(licenses.resolve("netty/license/LICENSE.slf4j.txt")).isNotEmptyFile();
      assertThat(licenses.resolve("apr/NOTICE")).content().contains("Apache Portable Runtime");
      assertThat(licenses.resolve("ca-certificates/copyright")).content().contains("MPL-2.0");
    }
    assertThat(image.resolve("libc6/copyright")).isNotEmptyFile();
    assertThat(image.resolve("libc6/LGPL-2.1")).isNotEmptyFile();
    assertThat(image.resolve("libc6/SOURCE")).content().contains("glibc=2.");
  }

  private static String[] hashCommand(Stream<Path> files) {
    return Stream.concat(Stream.of("sha256sum"), files.map(Path::toString)).toArray(String[]::new);
  }

  @Test
  void verifyNamesTheFileThatWasChanged() throws Exception {
    for (Path file : List.of(release.archive(), release.folder().resolve("SHA256SUMS"))) {
      Files.copy(file, folder.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
    }
    Path key = Files.createTempFile("release", ".key");
    try {
      run("openssl", "ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", key.toString());
      run(Release.PROJECT.resolve("deploy/sign").toString(), key.toString(), folder.toString());
    } finally {
      Files.delete(key);
    }
    String[] verify = {
      Release.PROJECT.resolve("deploy/verify").toString(), "--key", "cosign.pub", folder.toString()
    };
    assertThat(run(verify)).contains("signature  good").contains("checksum   good");

    String changeOneByte = "printf x | dd of=\"$0\" bs=1 seek=4711 conv=notrunc status=none";
    String name = release.archive().getFileName().toString();
    run("sh", "-c", changeOneByte, name);
    Run tampered = Run.of(folder, verify);
    assertThat(tampered.exitCode()).isEqualTo(1);
    assertThat(tampered.output()).endsWith("not the file that was released: " + name + "\n");

    run("sed", "-i", "1s/^./x/", "SHA256SUMS");
    assertThat(Run.of(folder, verify).output()).startsWith("verify: SHA256SUMS was changed");
  }

  /// Makes the test's folder the root of the image, whose largest blob is its only layer.
  private void unpackImage() throws Exception {
    String unpack = "tar -xf \"$0\" && tar -xf \"$(ls -S blobs/sha256/* | head -1)\" && mkdir proc";
    run("sh", "-c", unpack, release.image().toString());
  }
}
