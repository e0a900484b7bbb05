package io.mq.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Prints what the tests of a build have cost, and fails the build if that is too much. */
public final class Summary {

  /** Cheaper classes that start no JVM are only in the file. */
  private static final int SHOWN_CPU_SECONDS = 5;

  private Summary() {}

  /**
   * Takes the folder of the {@link CostListener}; the time at which the build started, since files
   * of earlier builds may still be there; {@code forbidden} if a skipped test is an error; and how
   * many JVMs the tests may start, or {@code none}.
   */
  public static void main(String[] args) throws IOException {
    System.exit(passes(args) ? 0 : 1);
  }

  static boolean passes(String... args) throws IOException {
    Path folder = Path.of(args[0]);
    List<Cost> costs = read(folder, Instant.parse(args[1]));
    if (costs.size() > 1) {
      print(costs, folder.resolveSibling("test-costs.txt"));
    }
    List<String> skips = costs.stream().flatMap(each -> each.skips().stream()).toList();
    if (!skips.isEmpty()) {
      System.out.printf(
          "Skipped tests: %d (%s). To include them, install what is missing or run .ci/run.%n",
          skips.size(), String.join(", ", new TreeSet<>(skips)));
    }
    OptionalInt budget =
        args[3].equals("none") ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(args[3]));
    int jvms = total(costs).jvms();
    boolean isOverBudget = budget.isPresent() && jvms > budget.getAsInt();
    if (isOverBudget) {
      System.out.printf(
          "The tests have started %d JVMs, and the budget is %d; test the logic without processes,"
              + " or run mqctl in the test's JVM.%n",
          jvms, budget.getAsInt());
    }
    boolean hasForbiddenSkips = !skips.isEmpty() && args[2].equals("forbidden");
    return !isOverBudget && !hasForbiddenSkips;
  }

  private static List<Cost> read(Path folder, Instant start) throws IOException {
    List<Cost> costs = new ArrayList<>();
    try (Stream<Path> files = Files.list(Files.createDirectories(folder))) {
      for (Path file : files.toList()) {
        if (!Files.getLastModifiedTime(file).toInstant().isBefore(start)) {
          Files.readAllLines(file).forEach(line -> costs.add(Cost.parse(line)));
        }
        Files.delete(file); // A later JVM may get the same pid.
      }
    }
    costs.sort(Comparator.comparingDouble(Cost::cpuSeconds).reversed());
    return costs;
  }

  private static void print(List<Cost> costs, Path file) throws IOException {
    Files.write(
        file, Stream.concat(Stream.of(Cost.HEADING), costs.stream().map(Cost::row)).toList());
    System.out.println(Cost.HEADING);
    for (Cost cost : costs) {
      if (cost.jvms() > 0 || cost.cpuSeconds() >= SHOWN_CPU_SECONDS) {
        System.out.println(cost.row());
      }
    }
    System.out.println(total(costs).row() + ", which " + file + " lists");
  }

  private static Cost total(List<Cost> costs) {
    return new Cost(
        "all " + costs.size() + " classes",
        costs.stream().mapToDouble(Cost::seconds).sum(),
        costs.stream().mapToDouble(Cost::cpuSeconds).sum(),
        costs.stream().mapToInt(Cost::jvms).sum(),
        List.of());
  }
}
