# shellcheck shell=bash disable=SC2034,SC2154
# Sourced by scripts that run Java, with $root set: builds perf if necessary, and sets tool to the command for Java.
. "$root/native-config/find-java"
. "$root/native-config/build"
build_if_changed perf "$root/perf/target/beacon-perf.jar" "$root"/{perf,relay/*}/{pom.xml,src/main}
"$root/beacon" version >/dev/null # prepares the launcher, so that no measurement waits for that
tool=("$JAVA" "@$root/native-config/jvm.options" "@$root/perf/config/generator.options"
  "-Djava.library.path=$root/relay/app/target/native" "-Dperf.folder=$root/perf" "-Dperf.beacon=$root/beacon"
  "-Dbeacon.commit=$("$root/perf/tools/lib/commit" 2>/dev/null || echo unknown)"
  -cp "$root/relay/app/target/beacon.jar:$root/perf/target/beacon-perf.jar:$root/perf/target/lib/*")
