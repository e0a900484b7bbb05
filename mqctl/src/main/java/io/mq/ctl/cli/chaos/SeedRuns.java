package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.launch.SeedRunner.Results;
import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.Repeat;
import io.mq.ctl.chaos.words.report.JunitFile.Case;
import io.mq.ctl.chaos.words.report.JunitFile.Outcome;
import io.mq.ctl.cli.base.ErrorHandler;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.ShutdownGuard;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Runs the seeds of one {@code chaos run}, and keeps the output of parallel runs apart. */
final class SeedRuns {

  private static final int MAX_NAMED_SEEDS = 10;

  /** Carries out the run of one seed. */
  interface Launch {
    RunResult run(long seed, Consumer<String> log) throws Exception;
  }

  private final JudgingCommand command;
  private final SeedOptions options;
  private final JunitOption junit;
  private final Launch launch;
  private final BiConsumer<RunResult, Finding> print;
  private Optional<RunFolder> firstViolation = Optional.empty();
  private final SortedMap<Long, Status> reported = new TreeMap<>();
  private volatile boolean hasPrinted;

  SeedRuns(
      JudgingCommand command,
      SeedOptions options,
      JunitOption junit,
      Launch launch,
      BiConsumer<RunResult, Finding> print) {
    this.command = command;
    this.options = options;
    this.junit = junit;
    this.launch = launch;
    this.print = print;
  }

  /** Returns the exit code of the worst run. A violation outweighs a run that could not start. */
  ExitCode runAll() throws Exception {
    Results results;
    try (ShutdownGuard _ = new ShutdownGuard()) {
      try {
        results = options.runner(this::run).run(options.jobs);
      } catch (InterruptedException e) {
        sumUp();
        throw e;
      }
    }
    if (options.jobs > 1) {
      // Otherwise it names the run that happened to start last.
      firstViolation.ifPresent(RunFolder::linkAsLatest);
    }
    sumUp();
    if (!results.seeds(Status.VIOLATION).isEmpty()) {
      results.problem().map(ErrorHandler::message).ifPresent(command::warn);
      return ExitCode.VIOLATION;
    }
    if (results.problem().isPresent()) {
      throw results.problem().get();
    }
    return results.seeds(Status.UNDECIDED).isEmpty() ? ExitCode.OK : ExitCode.UNDECIDED;
  }

  private synchronized void sumUp() {
    if (options.tries == null) {
      closingLines(new Results(reported, Optional.empty())).forEach(command::note);
    } else if (firstViolation.isEmpty() && !reported.isEmpty()) {
      command.conclude(
          Repeat.notShown(
              reported.size(), Collections.frequency(reported.values(), Status.UNDECIDED)));
    }
  }

  /** Returns lines that end on the verdict of a series, which may not be that of its last run. */
  static List<String> closingLines(Results results) {
    if (Set.copyOf(results.verdicts().values()).size() <= 1) {
      return results.verdicts().size() > 1 ? List.of(summary(results)) : List.of();
    }
    boolean isViolation = !results.seeds(Status.VIOLATION).isEmpty();
    return List.of(
        summary(results), "Verdict: " + (isViolation ? Status.VIOLATION : Status.UNDECIDED));
  }

  private Status run(long number) throws Exception {
    long startNanos = System.nanoTime();
    String name = options.nameOf(number);
    String prefix = options.jobs > 1 ? name + ": " : "";
    RunResult result;
    try {
      if (hasPrinted && command.isUnread()) {
        throw ClusterException.unknown("stdout was closed; stopped before " + name + ".");
      }
      result = launch.run(options.seedOf(number), line -> note(prefix + line));
    } catch (Exception e) {
      junit.addError(name, e);
      throw e;
    }
    report(number, result, Duration.ofNanos(System.nanoTime() - startNanos));
    if (result.wasInterrupted()) {
      note("Interrupted; " + result.folder().path() + " has what was recorded.");
      throw new InterruptedException();
    }
    return result.verdict().status();
  }

  private synchronized void note(String line) {
    command.note(line);
  }

  private synchronized void report(long number, RunResult result, Duration time)
      throws IOException {
    RunVerdict verdict = result.verdict();
    long key = options.tries == null ? result.seed() : number;
    reported.put(key, verdict.status());
    Finding finding =
        options.tries == null
            ? result.finding()
            : result.finding(
                Collections.frequency(reported.values(), Status.VIOLATION), reported.size());
    print.accept(result, finding);
    hasPrinted = true;
    if (verdict.status() == Status.VIOLATION && firstViolation.isEmpty()) {
      firstViolation = Optional.of(result.folder());
    }
    junit.add(asCase(options.nameOf(key), result, finding, time));
  }

  /** Returns a run as a test case for JUnit XML. */
  static Case asCase(String name, RunResult result, Finding finding, Duration time) {
    List<String> lines = finding.details();
    lines.add("report: " + result.folder().report());
    return new Case(name, Outcome.valueOf(finding.status().name()), finding.reason(), lines, time);
  }

  /** Returns a line such as {@code Ran 10 seeds: 8 OK, 2 VIOLATION (seeds 3, 7).} */
  private static String summary(Results results) {
    List<String> parts = new ArrayList<>();
    for (Status verdict : Status.values()) {
      List<Long> seeds = results.seeds(verdict);
      if (!seeds.isEmpty()) {
        parts.add(seeds.size() + " " + verdict + (verdict == Status.OK ? "" : names(seeds)));
      }
    }
    return "Ran " + results.verdicts().size() + " seeds: " + String.join(", ", parts) + ".";
  }

  private static String names(List<Long> seeds) {
    return seeds.stream()
        .limit(MAX_NAMED_SEEDS)
        .map(String::valueOf)
        .collect(
            Collectors.joining(
                ", ",
                seeds.size() == 1 ? " (seed " : " (seeds ",
                seeds.size() > MAX_NAMED_SEEDS ? " and more)" : ")"));
  }
}
