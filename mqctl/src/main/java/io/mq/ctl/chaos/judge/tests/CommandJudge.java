package io.mq.ctl.chaos.judge.tests;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Course.Unchecked;
import io.mq.ctl.chaos.events.Observation;
import io.mq.ctl.chaos.events.SeenFailure.Absence;
import io.mq.ctl.chaos.events.SeenFailure.Sign;
import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.judge.tests.TestResult.Failure;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.os.point.StableText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Judges the commands of one chaos run, each by what it did without faults. It has no clock, file
 * or process, so generated systems can feed it. Thread-safe.
 */
public final class CommandJudge {

  private static final int MAX_PLACES = 3;

  private final TestSights sights = new TestSights();
  private final FailedCases failedCases = new FailedCases();
  private final LostWork lostWork = new LostWork();
  private final TestResult.Leniency leniency;

  private final Map<String, Baseline> baselines;
  private final boolean isRepeatable;

  /** The cases that needed a rerun before the faults, so that another one says nothing. */
  private final Set<List<Object>> flaky = new HashSet<>();

  /** See {@link Course.FailedRuns}. */
  private final Set<Integer> places = new LinkedHashSet<>();

  /** The latest run with a wrong answer. */
  private Optional<Suspect> suspect = Optional.empty();

  private Optional<CommandRun> latestPass = Optional.empty();

  private Course.FailedRuns failedRuns = Course.FailedRuns.NONE;

  /**
   * Creates a judge.
   *
   * @param baselines what each command has done without faults; the judge adds to it
   * @param isRepeatable false for the commands of a template, which run once after the faults
   */
  public CommandJudge(
      Map<String, String> options, Map<String, Baseline> baselines, boolean isRepeatable) {
    this.baselines = baselines;
    this.isRepeatable = isRepeatable;
    this.leniency =
        new TestResult.Leniency(
            Optional.ofNullable(options.get(TestsWorkload.TOLERATE)).map(Pattern::compile),
            Optional.ofNullable(options.get(TestsWorkload.FRAGILE))
                .map(pattern -> Pattern.compile(pattern).asMatchPredicate())
                .orElse(_ -> false),
            options.containsKey(TestsWorkload.BACK_WITHIN));
  }

  private Baseline baseline(String command) {
    return baselines.getOrDefault(command, Baseline.NONE);
  }

  /**
   * Judges a command that has ended by itself.
   *
   * @param isCut whether the start of its report was dropped
   * @param wasAlone whether no other command ran beside it, so that its reports were read
   */
  public synchronized TestResult judge(
      String command, Phase phase, CommandRun run, boolean isCut, boolean wasAlone) {
    // A command that has ended with an error says better in its own words why results are missing.
    List<TestCase> cases =
        run.cases().stream().filter(it -> !it.isMissing() || run.exitCode() == 0).toList();
    CommandRun folded = run.with(withoutFlakes(Reruns.fold(cases, baseline(command)), phase));
    TestResult result = judge(folded, isCut, command, phase);
    return result.end() == TestEnd.PASSED
        ? passed(result, folded, command, phase, wasAlone)
        : result;
  }

  private List<TestCase> withoutFlakes(List<TestCase> cases, Phase phase) {
    if (phase == Phase.BEFORE) {
      cases.stream().filter(TestCase::passedLater).forEach(it -> flaky.add(kind(it)));
    }
    return cases.stream()
        .map(it ->
            it.passedLater() && flaky.contains(kind(it))
                ? TestCase.of(it.name(), TestCase.Status.PASSED)
                : it)
        .toList();
  }

  private static List<Object> kind(TestCase attempt) {
    return List.of(attempt.name(), attempt.status());
  }

  private TestResult judge(CommandRun ended, boolean isCut, String command, Phase phase) {
    TestResult result = TestResult.of(ended, leniency, baseline(command));
    boolean isExcused = result.end() == TestEnd.TOLERATED || result.end() == TestEnd.UNREACHABLE;
    if (isCut && isExcused) {
      result = new TestResult(TestEnd.UNCLEAR, Detail.Plain.REPORT_CUT, result.output());
    }
    List<Failure> failures = result.failures();
    failedCases.add(command, ended, phase == Phase.BEFORE ? TestEnd.PASSED : result.end());
    sights.ran(ended);
    if (leniency.allowsOutages() && isRepeatable) {
      remember(ended, result, baseline(command));
    }
    sights.judged(
        failures.stream()
            .map(it -> phase == Phase.BEFORE ? it.as(Sign.BEFORE_FAULTS) : it)
            .toList(),
        ended.cases().size() < baseline(command).passedCases().size());
    // Nodes that are ready may still answer that they have no leader, so this is tried again.
    boolean mayBeEarly =
        phase != Phase.DURING
            && result.end() == TestEnd.FAILED
            && isRepeatable
            && (failures.stream().allMatch(Failure::mayBeEarly)
                || (phase == Phase.BEFORE
                    && Clue.last(ListedSource.without(result.output())) == Clue.NO_ANSWER));
    return mayBeEarly
        ? new TestResult(
            TestEnd.UNCONFIRMED, result.detail(), result.output(), failures, result.quote())
        : result;
  }

  /** Keeps what the experiments after the faults need. */
  private void remember(CommandRun run, TestResult result, Baseline baseline) {
    if (result.end() == TestEnd.PASSED) {
      places.clear();
      latestPass = Optional.of(run);
      return;
    }
    FailureSigns signs = new FailureSigns(run, run.cases(), baseline);
    if (result.end() != TestEnd.TOLERATED) {
      lostWork.add(run, result, signs);
    }
    if (result.end() == TestEnd.FAILED) {
      List<List<String>> failures =
          result.failures().stream()
              .map(it -> List.of(it.name(), StableText.ofFailure(it.quote().message())))
              .toList();
      suspect = Optional.of(signs.suspect(failures));
    }
    Stream<String> statuses =
        run.traffic().contacts().stream()
            .flatMap(it -> it.exchanges().stream())
            .map(it -> Integer.toString(it.status()));
    failedRuns =
        new Course.FailedRuns(
            0,
            places.stream().map(Course.FailedRuns.Place::new).toList(),
            Stream.concat(
                    statuses,
                    result.failures().stream()
                        .map(it ->
                            it.name().isEmpty() ? StableText.of(it.quote().message()) : it.name()))
                .distinct()
                .sorted()
                .toList());
    if (places.size() < MAX_PLACES) {
      places.add(signs.place());
    }
  }

  public synchronized Course.FailedRuns failedRuns() {
    return failedRuns;
  }

  /** Returns the runs whose polls should be repeated after the recovery. */
  public synchronized List<LostWork.GivenUp> givenUp() {
    return List.copyOf(lostWork.runs);
  }

  /**
   * Takes the outcome of repeating those polls, and returns the result of the run whose work is
   * lost.
   *
   * @param wasLate whether the answer to some poll has changed
   */
  public synchronized Optional<TestResult> askedAgain(
      String command, boolean wasLate, Optional<LostWork.GivenUp> lost) {
    lostWork.note(Unchecked.NO_CONTROL);
    lostWork.wasAsked |= wasLate || lost.isPresent();
    lost.ifPresent(it -> failedCases.add(command, it.run(), TestEnd.LOST));
    return lost.map(
        it -> new TestResult(TestEnd.LOST, it.detail(), it.run().output(), List.of(), it.quote()));
  }

  /** Returns the answers of the latest run of a command that has passed. */
  public synchronized Optional<HttpAnswers> latestPass(String command) {
    return latestPass.map(run -> baseline(command).compare(run.traffic(), run.outages(), false));
  }

  /** Returns the latest run with a wrong answer, whose reads should be repeated. */
  public synchronized Optional<Suspect> suspect() {
    return suspect;
  }

  /** If a failed run may only have checked too early, no failure of this trial can convict. */
  public synchronized void sawLateWork() {
    sights.hasLateWork = true;
  }

  /** Lists a run whose cases are not known, such as one that was killed, under a message. */
  public synchronized void list(Sign sign, String message) {
    sights.judged(
        List.of(new Failure("", Quote.of(message), sign, Absence.NONE, false, false)), true);
  }

  /** Returns true if a report has a case that has failed, and has not passed in a rerun. */
  public boolean hasFailedCase(String command, List<TestCase> cases) {
    return Reruns.fold(cases, baseline(command)).stream()
        .anyMatch(it -> it.hasFailed() && !it.passedLater());
  }

  /** Returns what the runs have shown besides their results. */
  public synchronized List<Observation> observations(long nanos) {
    List<Observation> all = new ArrayList<>();
    sights.report(nanos, all);
    failedCases.report(nanos, all);
    if (leniency.allowsOutages()) {
      all.addAll(List.of(failedRuns, asked(nanos)));
    }
    return all;
  }

  public synchronized Course.Asked asked(long nanos) {
    boolean isReadable = baselines.values().stream().anyMatch(Baseline::isReadable);
    Unchecked unread =
        baselines.values().stream()
            .map(it -> it.isCutOff() ? Unchecked.TOO_MANY_REQUESTS : Unchecked.NOT_HTTP)
            .reduce(Unchecked.UNKNOWN, Unchecked::or);
    Unchecked unasked = isRepeatable ? lostWork.whyNotAsked : Unchecked.SEVERAL_COMMANDS;
    return new Course.Asked(
        nanos,
        isReadable,
        lostWork.wasAsked,
        Optional.of(unread),
        Optional.of(isReadable ? unasked : unasked.or(unread)));
  }

  /** A pass counts only if the command has done what it does without faults. */
  private TestResult passed(
      TestResult result, CommandRun run, String command, Phase phase, boolean wasAlone) {
    Baseline baseline = baseline(command);
    Optional<String> skipped =
        names(run.cases(), TestCase.Status.SKIPPED)
            .filter(name -> phase == Phase.AFTER && baseline.passedCases().contains(name))
            .findFirst();
    if (skipped.isPresent()) {
      return new TestResult(
          TestEnd.SKIPPED, new Detail.NewlySkipped(skipped.get()), result.output());
    }
    Optional<Detail> idleness = baseline.idleness(run, phase == Phase.DURING, wasAlone);
    if (idleness.isPresent()) {
      return new TestResult(TestEnd.IDLE, idleness.get(), result.output());
    }
    // A search may leave out the pass before the faults, and then the one after them must do.
    if (phase != Phase.DURING || run.outages().isEmpty()) {
      baselines.computeIfAbsent(command, _ -> new Baseline(run.cases(), run.traffic()));
    }
    return result;
  }

  private static Stream<String> names(List<TestCase> cases, TestCase.Status status) {
    return cases.stream().filter(each -> each.status() == status).map(TestCase::name);
  }
}
