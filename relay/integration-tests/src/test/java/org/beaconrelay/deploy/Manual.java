package org.beaconrelay.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The Markdown pages of a checkout or of a package.
record Manual(Path root) {
  private static final Pattern CODE = Pattern.compile("(?s)```.*?```");
  private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#]*)#?([^)]*)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");

  /// @return paths below the root
  List<Path> pages() throws IOException {
    List<Path> pages = new ArrayList<>(pagesIn("", 1));
    for (String folder : List.of("docs", "deploy/charts")) {
      pages.addAll(pagesIn(folder, Integer.MAX_VALUE));
    }
    for (String folder : List.of("bench", "deploy", "perf", "relay")) {
      pages.addAll(pagesIn(folder, 1));
    }
    return pages;
  }

  List<Path> pagesForOperators() throws IOException {
    return pages().stream()
        .filter(page -> !page.toString().matches("(bench|perf|relay|docs/decisions)/.*"))
        .toList();
  }

  private List<Path> pagesIn(String folder, int depth) throws IOException {
    try (Stream<Path> files = Files.walk(root.resolve(folder), depth)) {
      return files.filter(file -> file.toString().endsWith(".md")).map(root::relativize).toList();
    }
  }

  String text(Path page) throws IOException {
    return Files.readString(root.resolve(page));
  }

  /// The text without its blocks of code.
  String prose(Path page) throws IOException {
    return CODE.matcher(text(page)).replaceAll("");
  }

  /// Links whose file or heading does not exist.
  List<String> brokenLinks(List<Path> pages) throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : pages) {
      for (var link : LINK.matcher(prose(page)).results().toList()) {
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        if (!Files.exists(root.resolve(target))
            || (!link.group(2).isEmpty() && !anchors(target).contains(link.group(2)))) {
          broken.add(page + ": " + link.group());
        }
      }
    }
    return broken;
  }

  /// As GitHub derives them from the headings.
  private List<String> anchors(Path page) throws IOException {
    return HEADING
        .matcher(prose(page))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }
}
