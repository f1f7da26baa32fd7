package support;

import java.io.File;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/// Names the failed tests when Maven exits. Surefire's own list scrolls away behind other modules
/// and Maven's summary. It runs in Maven's JVM, and does not change the result of the build.
public final class FailedTests {
  private static final int MAX_LINE_CHARS = 200;

  /// The reports of `relay/app` are in `relay/app/target/surefire-reports`.
  private static final int MAX_DEPTH = 4;

  private final long startMs = System.currentTimeMillis();
  private final Set<String> lines = new TreeSet<>();

  private FailedTests() {}

  /// @param arguments the top folder of the project
  public static void main(String[] arguments) {
    FailedTests tests = new FailedTests();
    // The plugin destroys the group of this thread when this method returns.
    ThreadGroup lasting = Thread.currentThread().getThreadGroup().getParent();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(lasting, () -> tests.print(new File(arguments[0]))));
  }

  private void print(File root) {
    search(root, 0);
    if (!lines.isEmpty()) {
      System.out.println("\nThese tests have failed:");
      lines.forEach(line -> System.out.printf("  %." + MAX_LINE_CHARS + "s%n", line));
    }
  }

  private void search(File folder, int depth) {
    File[] files = folder.listFiles();
    if (files == null) {
      return;
    }
    for (File file : files) {
      if (file.getName().matches("TEST-.*\\.xml") && file.lastModified() >= startMs) {
        read(file);
      } else if (depth < MAX_DEPTH && !file.isHidden()) {
        search(file, depth + 1);
      }
    }
  }

  private void read(File file) {
    try {
      Document report =
          DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder().parse(file);
      add(report.getElementsByTagName("failure"));
      add(report.getElementsByTagName("error"));
    } catch (IOException | ParserConfigurationException | SAXException e) {
      System.err.println("cannot read " + file + ": " + e.getMessage());
    }
  }

  private void add(NodeList failures) {
    for (int i = 0; i < failures.getLength(); i++) {
      Element failure = (Element) failures.item(i);
      Element test = (Element) failure.getParentNode();
      String className = test.getAttribute("classname").replaceFirst(".*\\.", "");
      String reason = failure.getAttribute(failure.hasAttribute("message") ? "message" : "type");
      lines.add(
          (className + "#" + test.getAttribute("name") + ": " + reason).replaceAll("\\s+", " "));
    }
  }
}
