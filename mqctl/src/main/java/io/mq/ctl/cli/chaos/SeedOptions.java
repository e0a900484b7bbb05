package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.launch.SeedRunner;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.support.ClusterException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options of {@code chaos run} that say which seeds run, and how many at a time. */
final class SeedOptions {

  private static final int MAX_SEEDS = 10_000;
  private static final int MAX_JOBS = 64;

  /** A value of {@code ready} that is a port, or a URL with one. */
  private static final Pattern FIXED_PORT = Pattern.compile("(?:https?://[^/]*:)?([0-9]+)(?:/.*)?");

  @Option(
      names = "--seed",
      paramLabel = "N|A..B",
      description = "Seed of the faults and clients; A..B runs once for each (default: 1)")
  String seed;

  @Option(
      names = "--jobs",
      paramLabel = "N",
      description = "Seeds to run at the same time, each on its own cluster (default: 1)")
  int jobs = 1;

  @Option(
      names = "--budget",
      paramLabel = "TIME",
      description = "Try further seeds until this time is over or one has a violation")
  TimeSpan budget;

  @Option(
      names = "--tries",
      paramLabel = "N",
      description = "Run the same seed up to N times, and stop at the first violation")
  Integer tries;

  /** Parses a seed or a range of them. */
  static long[] parse(String option, String text) {
    String[] ends = text.split("\\.\\.", 2);
    try {
      long first = Long.parseLong(ends[0]);
      long last = Long.parseLong(ends[ends.length - 1]);
      if (first <= last && Math.subtractExact(last, first) < MAX_SEEDS) {
        return LongStream.rangeClosed(first, last).toArray();
      }
    } catch (NumberFormatException | ArithmeticException e) {
      // Reported below.
    }
    throw ClusterException.usage(
        option + " must be a number or a range such as 1..3; got " + text + ".");
  }

  /** Returns the seeds. With a budget, a single seed is the first of many. */
  long[] seeds() {
    String text = seed == null ? "1" : seed;
    long[] given = parse("--seed", text);
    return budget == null || text.contains("..")
        ? given
        : LongStream.rangeClosed(given[0], Long.MAX_VALUE).limit(MAX_SEEDS).toArray();
  }

  /**
   * Returns the trial of a run. Tries are numbered from 1, and other runs by their seeds. A
   * schedule file keeps its own seed unless these options choose one.
   */
  Trial seeded(Trial trial, long number) {
    boolean isChosen = seed != null || budget != null;
    return isChosen ? trial.withSeed(tries == null ? number : seeds()[0]) : trial;
  }

  /** Returns a name such as {@code seed 3} or {@code try 3}. */
  String nameOf(long number) {
    return (tries == null ? "seed " : "try ") + number;
  }

  /** Rejects invalid values, and jobs that would disturb each other. */
  void check(Subject system) {
    BaseCommand.requireRange("--jobs", jobs, 1, MAX_JOBS);
    if (tries != null) {
      BaseCommand.requireRange("--tries", tries, 1, MAX_SEEDS);
      if (budget != null || seeds().length > 1) {
        throw ClusterException.usage(
            "--tries repeats one seed; omit it to use "
                + (budget == null ? "--seed " + seed : "--budget")
                + ".");
      }
    }
    if (budget != null && budget.millis() == 0) {
      throw ClusterException.usage("--budget must be more than zero; got " + budget + ".");
    }
    if (jobs > 1 && !system.isTemporary()) {
      throw ClusterException.usage("--jobs needs a cluster for each run; add -f FILE or -n N.");
    }
    if (jobs > 1 && system instanceof Subject.FromFile from) {
      requireNoFixedPort(from.path(), from.file());
    }
  }

  private static void requireNoFixedPort(Path path, ClusterFile file) {
    Optional<String> shared = fixedPort(file);
    if (shared.isPresent()) {
      throw ClusterException.usage(
          "--jobs cannot run copies of %s side by side, because they would share port %s; leave the ports to mqctl%s."
              .formatted(
                  path,
                  shared.get(),
                  file.program().filter(OtherProgram::isSystem).isPresent()
                      ? ", or add sandbox: true"
                      : ""));
    }
  }

  /** Returns a port of this machine that every cluster from a file would use. */
  private static Optional<String> fixedPort(ClusterFile file) {
    if (file.description().get(Fields.SANDBOX)) {
      return Optional.empty();
    }
    Stream<String> ofNodes =
        file.nodes().stream()
            .flatMap(node -> node.port().or(node::internalPort).stream())
            .map(String::valueOf);
    Stream<String> ofProbe =
        file.description().find(Fields.READY).stream()
            .map(words -> FIXED_PORT.matcher(words.getFirst()))
            .filter(Matcher::matches)
            .map(probe -> probe.group(1));
    return Stream.concat(ofNodes, ofProbe).findFirst();
  }

  /** Prepares the runs, and starts the clock of the budget. */
  SeedRunner runner(SeedRunner.Run run) {
    if (tries != null) {
      return new SeedRunner(
          LongStream.rangeClosed(1, tries).toArray(), Optional.of(() -> false), run);
    }
    long startNanos = System.nanoTime();
    BooleanSupplier isTimeOver =
        () -> Duration.ofNanos(System.nanoTime() - startNanos).toMillis() >= budget.millis();
    return new SeedRunner(seeds(), Optional.ofNullable(budget).map(_ -> isTimeOver), run);
  }
}
