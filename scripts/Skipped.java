import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Prints one line that says how many tests this build skipped and why, or nothing if it skipped none.
 *
 * <p>Arguments: {@code allowed} or {@code forbidden}, which makes a skipped test an error; the folder
 * of the project; and when the build started, since reports of earlier builds may still be there.
 */
final class Skipped {
  /** The reason is an attribute if the test is disabled, and the exception's message otherwise. */
  private static final Pattern SKIPPED =
      Pattern.compile(
          "<skipped(?:.*?(?:message=\"|Exception: (?:Assumption failed: )?)([^\"\n]*))?");

  private Skipped() {}

  public static void main(String[] args) throws Exception {
    Instant start = Instant.parse(args[2]);
    List<String> reasons = new ArrayList<>();
    try (Stream<Path> files = Files.find(Path.of(args[1]), 6, (file, about) -> isReport(file))) {
      for (Path report : files.toList()) {
        if (!Files.getLastModifiedTime(report).toInstant().isBefore(start)) {
          Matcher skipped = SKIPPED.matcher(Files.readString(report));
          while (skipped.find()) {
            reasons.add(skipped.group(1) == null ? "disabled" : skipped.group(1));
          }
        }
      }
    }
    if (reasons.isEmpty()) {
      return;
    }
    System.out.printf(
        "Skipped tests: %d (%s). To include them, install what is missing or run .ci/run.%n",
        reasons.size(), String.join(", ", new TreeSet<>(reasons)));
    if (args[0].equals("forbidden")) {
      System.exit(1);
    }
  }

  private static boolean isReport(Path file) {
    return file.getFileName().toString().matches("TEST-.*\\.xml");
  }
}
