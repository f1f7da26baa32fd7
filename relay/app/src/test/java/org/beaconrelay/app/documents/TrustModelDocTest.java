package org.beaconrelay.app.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.beaconrelay.app.admin.status.HeldData;
import org.beaconrelay.app.admin.status.VisibleData;
import org.beaconrelay.app.fixtures.ProjectFiles;
import org.beaconrelay.app.log.LinkField;
import org.junit.jupiter.api.Test;

/// Compares docs/trust-model.md with the fields of a link, so that no field is missing in the trust
/// model.
final class TrustModelDocTest {
  private static final String PAGE = "docs/trust-model.md";
  private static final Pattern CODE = Pattern.compile("`([a-z_]+)`");

  @Test
  void everyFieldOfALinkIsInOneRow() {
    assertThat(Arrays.stream(VisibleData.values()).flatMap(data -> data.fields().stream()))
        .containsExactlyInAnyOrder(LinkField.values());
  }

  @Test
  void everyFieldOfALinkIsInTheTable() throws IOException {
    assertThat(
            visible().stream()
                .flatMap(row -> CODE.matcher(row).results())
                .map((MatchResult match) -> match.group(1)))
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(LinkField.values()).map(LinkField::key).toList());
  }

  @Test
  void listsVisibleData() throws IOException {
    List<String> expected =
        Stream.concat(
                Stream.of(
                    "| data | why it is visible | kept by default | logged if you enable it |"
                        + " fields |",
                    "|---|---|---|---|---|"),
                Arrays.stream(VisibleData.values()).map(TrustModelDocTest::row))
            .toList();
    assertThat(visible()).containsExactlyElementsOf(expected);
  }

  private static List<String> visible() throws IOException {
    return ProjectFiles.table(PAGE, "## Visible to the operator: the complete list");
  }

  private static String row(VisibleData data) {
    String fields =
        data.fields().stream().map(field -> "`" + field.key() + "` ").collect(Collectors.joining());
    return "| %s | %s | %s | %s | %s|"
        .formatted(
            data.text(),
            data.why(),
            data.isHeld() ? "while a link is open, in memory" : "no",
            data.canBeLogged() ? "yes" : "never",
            fields);
  }

  @Test
  void listsAllElseThatARelayHolds() throws IOException {
    List<String> expected =
        Stream.concat(
                Stream.of("| data | kept in memory | in `beacon disclose` |", "|---|---|---|"),
                Arrays.stream(HeldData.values())
                    .map(
                        data ->
                            "| %s | %s | %s |".formatted(data.text(), data.kept(), data.place())))
            .toList();
    assertThat(ProjectFiles.table(PAGE, "### Besides its links"))
        .containsExactlyElementsOf(expected);
  }

  @Test
  void listsHiddenData() throws IOException {
    List<String> expected =
        Stream.concat(
                Stream.of("| data |", "|---|"), VisibleData.NEVER.stream().map("| %s |"::formatted))
            .toList();
    assertThat(ProjectFiles.table(PAGE, "## Never visible")).containsExactlyElementsOf(expected);
  }
}
