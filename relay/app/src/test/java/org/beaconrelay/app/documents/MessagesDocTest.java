package org.beaconrelay.app.documents;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.beaconrelay.app.documents.TextFlow.Text;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Compares the `text` blocks of docs/messages.md with the warnings and errors in the sources.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MessagesDocTest {
  /// A place that logs a text which [TextFlow] cannot follow, mostly the message of an exception.
  ///
  /// @param throwers the files that build these exceptions; none if the page need not have them
  private record DeadEnd(String file, List<String> throwers) {
    DeadEnd(String file, String... throwers) {
      this(file, List.of(throwers));
    }
  }

  private static final List<DeadEnd> DEAD_ENDS =
      List.of(
          // Denials of access.
          new DeadEnd("AccessChecks", "DeniedException"),
          new DeadEnd("RuleChecks", "DeniedException", "TokenChecks", "InvitedBrokers"),
          // Reloads and take-overs.
          new DeadEnd(
              "FileWatch", "ConfigReload", "ConfigFile", "BrokerReload", "RelayReload", "HashList"),
          new DeadEnd("Change", "ListenerChange", "EndpointProcess", "BridgeStarter"),
          new DeadEnd("BrokerReload", "ListenerChange"),
          new DeadEnd("TakeOver", "TakeOver"),
          // The kernel's reason, behind the fixed words of a method that is also named `warn`.
          new DeadEnd("TakeOverListener"),
          new DeadEnd("TakeOverListener"),
          // It collects the texts of its own method `warn`, whose callers are followed.
          new DeadEnd("Findings"),
          // Wrong options or files, and failed starts. They name their own remedy.
          new DeadEnd("Main"),
          new DeadEnd("Main"),
          new DeadEnd("ServiceCommand"),
          new DeadEnd("ConfigReload"),
          new DeadEnd("SkippedCas"),
          new DeadEnd("EndpointProcess"),
          new DeadEnd("RelayProcess"));

  private static final Pattern SOURCE =
      Pattern.compile("(?!testing/)[^/]+/src/main/java/.*\\.java");

  private static final Pattern NOT_FOLLOWED =
      Pattern.compile(
          String.join(
              "|",
              // Only commands that end by themselves run this code.
              "/app/commands/(?!relay/|bridge/|broker/)",
              "/(app/identity|admin/client|endpoint/check)/",
              "/(UsageErrors|PrivateOutput|ConfirmationWait|StoreAnswers|FolderConfirmations)\\.",
              // The errors of a configuration.
              "/Problems\\.",
              // It only quotes and cleans texts.
              "/base/text/"));

  private static final Pattern PLACEHOLDER = Pattern.compile("%(\\d+\\$)?[-.,\\d]*[a-z]");
  private static final Pattern WORD = Pattern.compile("[a-z]+");

  private final List<String> entries = new ArrayList<>();
  private TextFlow code;

  @BeforeAll
  void read() throws IOException {
    Path modules = ProjectFiles.root().resolve("relay");
    try (Stream<Path> files = Files.walk(modules)) {
      code =
          new TextFlow(
              files
                  .filter(f -> SOURCE.matcher(modules.relativize(f).toString()).matches())
                  .filter(f -> !NOT_FOLLOWED.matcher(f.toString()).find())
                  .toList());
    }
    boolean isInBlock = false;
    for (String line : ProjectFiles.lines("docs/messages.md")) {
      if (line.startsWith("```")) {
        isInBlock = line.equals("```text");
      } else if (isInBlock) {
        entries.add(line);
      }
    }
  }

  @Test
  void thePageHasEachLoggedText() {
    List<String> throwers = DEAD_ENDS.stream().flatMap(end -> end.throwers().stream()).toList();
    assertThat(code.logged(throwers).stream().filter(text -> !isOnThePage(text)))
        .as("add these texts to docs/messages.md: in a `text` block, with cause and remedy below")
        .isEmpty();
  }

  @Test
  void theCodeHasEachEntry() {
    Set<List<String>> pieces =
        code.literals().stream()
            .flatMap(text -> fixedParts(text).map(MessagesDocTest::words))
            .collect(toSet());
    assertThat(entries.stream().filter(entry -> !consistsOf(words(entry), pieces)))
        .as("no code has these entries of docs/messages.md: remove them, or quote the code in full")
        .isEmpty();
  }

  @Test
  void eachDeadEndIsDeclared() {
    List<Text> found = code.deadEnds();
    assertThat(found.stream().map(Text::file))
        .as("DEAD_ENDS needs one row for each of these, unless you give it fixed words: %s", found)
        .containsExactlyInAnyOrderElementsOf(DEAD_ENDS.stream().map(DeadEnd::file).toList());
    Set<String> files = code.literals().stream().map(Text::file).collect(toSet());
    assertThat(DEAD_ENDS.stream().flatMap(end -> end.throwers().stream()))
        .filteredOn(thrower -> !files.contains(thrower))
        .as("in DEAD_ENDS, replace these by the files that build their messages now")
        .isEmpty();
  }

  private boolean isOnThePage(Text text) {
    Pattern line = Pattern.compile(fixedParts(text).map(Pattern::quote).collect(joining(".*")));
    return entries.stream().anyMatch(line.asPredicate());
  }

  private static Stream<String> fixedParts(Text text) {
    return Arrays.stream(PLACEHOLDER.split(text.value(), -1)).map(String::strip);
  }

  /// Capitals do not count, because the page writes the variable parts with them.
  private static List<String> words(String text) {
    return WORD.matcher(text).results().map(MatchResult::group).toList();
  }

  /// Whether the words are a sequence of whole pieces.
  private static boolean consistsOf(List<String> words, Set<List<String>> pieces) {
    List<Integer> ends = new ArrayList<>(List.of(0));
    for (int i = 1; i <= words.size(); i++) {
      int end = i;
      if (ends.stream().anyMatch(start -> pieces.contains(words.subList(start, end)))) {
        ends.add(end);
      }
    }
    return ends.getLast() == words.size();
  }
}
