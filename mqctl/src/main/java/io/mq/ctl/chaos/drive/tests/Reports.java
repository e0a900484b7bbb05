package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.events.tests.Printable;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.shared.text.UserText;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the reports that one run of a command has written. Thread-safe. */
public final class Reports {

  /** The variable with a folder for reports that belongs to one run of a command. */
  static final String FOLDER = "MQ_TEST_REPORTS";

  private static final int MAX_DEPTH = 5;
  private static final int MAX_ENTRIES = 20_000;
  private static final int MAX_FILES = 1_000;
  private static final long MAX_FILE_BYTES = 32 << 20;

  private static final Pattern REPORT = Pattern.compile("(?s).*\\.(xml|tap)");
  private static final Pattern NO_REPORTS =
      Pattern.compile(
          "(?s)\\..*|node_modules|site-packages|__pycache__|vendor|src|runs|(test-)?classes");

  private final Path directory;

  private volatile boolean areInDirectory;

  public Reports(Path directory) {
    this.directory = directory;
  }

  /** Returns true if a command has left a report in the working directory. */
  boolean areInDirectory() {
    return areInDirectory;
  }

  /** Returns the variables that make runners write to a folder. The user's own options win. */
  static Map<String, String> variables(Path folder, List<String> command) {
    String own = System.getenv().getOrDefault("PYTEST_ADDOPTS", "");
    if ((own + command).contains("no:junitxml")) {
      return Map.of(FOLDER, folder.toString());
    }
    String option =
        "'--junitxml=" + folder.resolve("pytest.xml").toString().replace("'", "'\\''") + "'";
    return Map.of(
        FOLDER,
        folder.toString(),
        "MQ_PYTEST_OPTIONS",
        option,
        "PYTEST_ADDOPTS",
        option + " " + own);
  }

  /**
   * Returns the cases of a run: from its own folder, else from files that it has left in the
   * working directory, else from its output.
   *
   * @param wasAlone whether no other command can have written to the working directory
   */
  public List<TestCase> read(
      List<String> command, Path folder, long startMillis, boolean wasAlone, List<String> output) {
    List<TestCase> cases = read(search(List.of(folder), 0), startMillis);
    if (cases.isEmpty() && wasAlone) {
      cases = inDirectory(command, startMillis);
      if (!cases.isEmpty()) {
        areInDirectory = true;
      }
    }
    if (cases.isEmpty()) {
      return TapReport.read(output);
    }
    // The durations of cases that several workers share say nothing about their order.
    return output.stream()
            .anyMatch(line -> line.matches("(gw0|[0-9]+ workers|bringing up nodes).*"))
        ? cases.stream().map(TestCase::atAnyTime).toList()
        : cases;
  }

  /** Returns the cases of the reports in the working directory, whichever command has left them. */
  List<TestCase> inDirectory(List<String> command, long startMillis) {
    return read(search(roots(command), startMillis), startMillis);
  }

  /** Returns the reports that the command names, and the working directory. */
  private List<Path> roots(List<String> command) {
    return Stream.concat(
            command.stream()
                .filter(word -> REPORT.matcher(word).matches() && !word.contains("\0"))
                .map(word -> directory.resolve(word.substring(word.lastIndexOf('=') + 1))),
            Stream.of(directory))
        .toList();
  }

  private static SortedSet<Path> search(Collection<Path> roots, long sinceMillis) {
    SortedSet<Path> found = new TreeSet<>();
    List<File> level = roots.stream().map(Path::toFile).toList();
    int entries = 0;
    for (int depth = 0; depth <= MAX_DEPTH + 1; depth++) {
      List<File> next = new ArrayList<>();
      for (File each : level) {
        if (++entries > MAX_ENTRIES || found.size() == MAX_FILES) {
          return found;
        }
        if (REPORT.matcher(each.getName()).matches() && each.isFile()) {
          if (each.lastModified() >= sinceMillis && each.length() <= MAX_FILE_BYTES) {
            found.add(each.toPath().normalize());
          }
        } else if (depth == 0
            || (depth <= MAX_DEPTH && !NO_REPORTS.matcher(each.getName()).matches())) {
          Optional.ofNullable(each.listFiles()).map(List::of).ifPresent(next::addAll);
        }
      }
      level = next;
    }
    return found;
  }

  private static List<TestCase> read(SortedSet<Path> files, long startMillis) {
    return files.stream()
        .map(file ->
            file.toString().endsWith(".xml") ? JunitReport.read(file, startMillis) : tap(file))
        .flatMap(List::stream)
        .toList();
  }

  private static List<TestCase> tap(Path file) {
    try (BufferedReader in = open(file)) {
      return TapReport.read(in.lines().map(Printable::line).toList());
    } catch (IOException | UncheckedIOException e) {
      return List.of();
    }
  }

  /** Opens a report as text. The runners of .NET begin it with a byte order mark. */
  static BufferedReader open(Path file) throws IOException {
    InputStream in = Files.newInputStream(file);
    try {
      return new BufferedReader(
          new InputStreamReader(UserText.unmarked(in), StandardCharsets.UTF_8));
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }
}
