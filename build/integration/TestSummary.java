import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes the time of each test class to {@code target/test-times.txt}, and prints the slowest. Then says
 * how many tests this build skipped and why, if it skipped any.
 *
 * <p>Arguments: {@code allowed} or {@code forbidden}, which makes a skipped test an error; the folder
 * of the project; and when the build started, since reports of earlier builds may still be there.
 */
final class TestSummary {
  /** The reason is an attribute if the test is disabled, and the exception's message otherwise. */
  private static final Pattern SKIPPED =
      Pattern.compile(
          "<skipped(?:.*?(?:message=\"|Exception: (?:Assumption failed: )?)([^\"\n]*))?");

  private static final Pattern SUITE =
      Pattern.compile("<testsuite [^>]*? name=\"([^\"]+)\" time=\"([0-9.]+)\"");
  private static final int SLOW_SECONDS = 20;

  private record Timed(String name, double seconds) {
    @Override
    public String toString() {
      return "%7.1f s  %s".formatted(seconds, name);
    }
  }

  private TestSummary() {}

  public static void main(String[] args) throws Exception {
    Instant start = Instant.parse(args[2]);
    List<String> reasons = new ArrayList<>();
    List<Timed> times = new ArrayList<>();
    try (Stream<Path> files = Files.find(Path.of(args[1]), 6, (file, about) -> isReport(file))) {
      for (Path report : files.toList()) {
        if (!Files.getLastModifiedTime(report).toInstant().isBefore(start)) {
          String text = Files.readString(report);
          Matcher suite = SUITE.matcher(text);
          if (suite.find()) {
            times.add(new Timed(suite.group(1), Double.parseDouble(suite.group(2))));
          }
          Matcher skipped = SKIPPED.matcher(text);
          while (skipped.find()) {
            reasons.add(skipped.group(1) == null ? "disabled" : skipped.group(1));
          }
        }
      }
    }
    report(times, Path.of(args[1], "target/test-times.txt"));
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

  private static void report(List<Timed> times, Path file) throws IOException {
    if (times.size() < 2) {
      return;
    }
    times.sort(Comparator.comparingDouble(Timed::seconds).reversed());
    Files.createDirectories(file.getParent());
    Files.write(file, times.stream().map(Timed::toString).toList());
    times.stream().filter(each -> each.seconds() >= SLOW_SECONDS).forEach(System.out::println);
    System.out.println("The times of all " + times.size() + " test classes are in " + file + ".");
  }

  private static boolean isReport(Path file) {
    return file.getFileName().toString().matches("TEST-.*\\.xml");
  }
}
