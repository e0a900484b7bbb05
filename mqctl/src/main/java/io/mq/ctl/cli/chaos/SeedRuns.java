package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.launch.ChaosLauncher;
import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.Repeat;
import io.mq.ctl.chaos.words.report.JunitFile.Case;
import io.mq.ctl.chaos.words.report.JunitFile.Outcome;
import io.mq.ctl.cli.base.ErrorHandler;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.ShutdownGuard;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Excerpt;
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
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;

/** Runs the seeds of one {@code chaos run}, and keeps the output of parallel runs apart. */
final class SeedRuns {

  private static final int MAX_NAMED_SEEDS = 10;

  private final JudgingCommand command;
  private final SeedOptions options;
  private final JunitOption junit;
  private final Trial trial;
  private final ChaosLauncher launcher;
  private final BiConsumer<RunResult, Finding> print;
  private Optional<RunFolder> firstViolation = Optional.empty();
  private final SortedMap<Long, Status> reported = new ConcurrentSkipListMap<>();

  SeedRuns(
      JudgingCommand command,
      SeedOptions options,
      JunitOption junit,
      Trial trial,
      BiConsumer<RunResult, Finding> print) {
    this.command = command;
    this.options = options;
    this.junit = junit;
    this.trial = trial;
    this.launcher = ChaosCommand.launcher(command, trial);
    this.print = print;
  }

  /** Returns the exit code of the worst run. A violation outweighs a run that could not start. */
  ExitCode runAll() throws Exception {
    Optional<Exception> problem;
    try (ShutdownGuard _ = new ShutdownGuard()) {
      try {
        problem = options.runner(this::run).run(options.jobs);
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
    if (reported.containsValue(Status.VIOLATION)) {
      problem.map(ErrorHandler::message).ifPresent(command::warn);
      return ExitCode.VIOLATION;
    }
    if (problem.isPresent()) {
      throw problem.get();
    }
    return reported.containsValue(Status.UNDECIDED) ? ExitCode.UNDECIDED : ExitCode.OK;
  }

  private synchronized void sumUp() {
    if (options.tries == null) {
      closingLines(reported).forEach(command::note);
    } else if (firstViolation.isEmpty() && !reported.isEmpty()) {
      command.conclude(
          Repeat.notShown(
              reported.size(), Collections.frequency(reported.values(), Status.UNDECIDED)));
    }
  }

  /** Returns lines that end on the verdict of a series, which may not be that of its last run. */
  static List<String> closingLines(SortedMap<Long, Status> verdicts) {
    if (Set.copyOf(verdicts.values()).size() <= 1) {
      return verdicts.size() > 1 ? List.of(summary(verdicts)) : List.of();
    }
    Status worst = verdicts.containsValue(Status.VIOLATION) ? Status.VIOLATION : Status.UNDECIDED;
    return List.of(summary(verdicts), "Verdict: " + worst);
  }

  private Status run(long number) throws Exception {
    long startNanos = System.nanoTime();
    String name = options.nameOf(number);
    String prefix = options.jobs > 1 ? name + ": " : "";
    RunResult result;
    try {
      if (!reported.isEmpty() && command.isUnread()) {
        throw ClusterException.unknown("stdout was closed; stopped before " + name + ".");
      }
      result = launcher.run(options.seeded(trial, number), line -> note(prefix + line));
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
  private static String summary(SortedMap<Long, Status> verdicts) {
    List<String> parts = new ArrayList<>();
    for (Status verdict : Status.values()) {
      List<Long> seeds =
          verdicts.keySet().stream().filter(it -> verdicts.get(it) == verdict).toList();
      if (!seeds.isEmpty()) {
        parts.add(seeds.size() + " " + verdict + (verdict == Status.OK ? "" : names(seeds)));
      }
    }
    return "Ran " + verdicts.size() + " seeds: " + String.join(", ", parts) + ".";
  }

  private static String names(List<Long> seeds) {
    String numbers = Excerpt.some(seeds.stream().map(String::valueOf).toList(), MAX_NAMED_SEEDS);
    return (seeds.size() == 1 ? " (seed " : " (seeds ") + numbers + ")";
  }
}
