package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.drive.tests.TestResult.Failure;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Course.Unchecked;
import io.mq.ctl.chaos.events.SeenFailure.Absence;
import io.mq.ctl.chaos.events.SeenFailure.Sign;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.os.point.StableText;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Judges the commands of one chaos run, each by what it did without faults. It has no clock, file
 * or process, so generated systems can feed it. Thread-safe.
 */
final class CommandJudge {

  private static final int MAX_PLACES = 3;

  final TestSights sights = new TestSights();
  final FailedCases failedCases = new FailedCases();
  private final LostWork lostWork = new LostWork();
  final TestResult.Leniency leniency;

  private final Map<String, Baseline> baselines;
  private final boolean isRepeatable;

  /** The cases that needed a rerun before the faults, so that another one says nothing. */
  private final Set<List<Object>> flaky = ConcurrentHashMap.newKeySet();

  /** See {@link Course.FailedRuns}. Guarded by this object. */
  private final Set<Integer> places = new LinkedHashSet<>();

  /** The latest run with a wrong answer. */
  private volatile Optional<LateWork.Suspect> suspect = Optional.empty();

  private volatile Optional<TestResult.Ended> latestPass = Optional.empty();

  private Course.FailedRuns failedRuns = Course.FailedRuns.NONE;

  /**
   * Creates a judge.
   *
   * @param baselines see {@link TestHost#baselines}
   * @param isRepeatable false for the commands of a template, which run once after the faults
   */
  CommandJudge(Map<String, String> options, Map<String, Baseline> baselines, boolean isRepeatable) {
    this.baselines = baselines;
    this.isRepeatable = isRepeatable;
    this.leniency =
        new TestResult.Leniency(
            Optional.ofNullable(options.get(TestPlan.TOLERATE)).map(Pattern::compile),
            Optional.ofNullable(options.get(TestPlan.FRAGILE))
                .map(pattern -> Pattern.compile(pattern).asMatchPredicate())
                .orElse(_ -> false),
            options.containsKey(TestsWorkload.BACK_WITHIN));
  }

  Baseline baseline(String command) {
    return baselines.getOrDefault(command, Baseline.NONE);
  }

  /**
   * Judges a command that has ended by itself.
   *
   * @param isCut whether the start of its output was dropped
   * @param wasAlone whether no other command ran beside it, so that its reports were read
   */
  TestResult judge(
      String command, Phase phase, TestResult.Ended run, boolean isCut, boolean wasAlone) {
    TestResult.Ended folded =
        run.with(withoutFlakes(Reruns.fold(run.cases(), baseline(command)), phase));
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
        .map(
            it ->
                it.passedLater() && flaky.contains(kind(it))
                    ? TestCase.of(it.name(), TestCase.Status.PASSED)
                    : it)
        .toList();
  }

  private static List<Object> kind(TestCase attempt) {
    return List.of(attempt.name(), attempt.status());
  }

  private TestResult judge(TestResult.Ended ended, boolean isCut, String command, Phase phase) {
    TestResult result = TestResult.of(ended, leniency, baseline(command));
    boolean isExcused = result.end() == TestEnd.TOLERATED || result.end() == TestEnd.UNREACHABLE;
    List<Failure> failures = result.failures();
    if (isCut && isExcused && TapReport.lacksFirstResult(ended.output())) {
      String detail = "the start of its report was dropped; write it to a .tap file";
      failures =
          List.of(new Failure("", Quote.of(detail), Sign.CUT_OFF, Absence.NONE, false, false));
      result = new TestResult(TestEnd.UNCLEAR, detail, result.output());
    }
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
  private synchronized void remember(TestResult.Ended run, TestResult result, Baseline baseline) {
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
      List<String> failures =
          result.failures().stream()
              .map(it -> it.name() + ": " + StableText.ofFailure(it.quote().message()))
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
                        .map(
                            it ->
                                it.name().isEmpty()
                                    ? StableText.of(it.quote().message())
                                    : it.name()))
                .distinct()
                .sorted()
                .toList());
    if (places.size() < MAX_PLACES) {
      places.add(signs.place());
    }
  }

  synchronized Course.FailedRuns failedRuns() {
    return failedRuns;
  }

  /**
   * Returns the result of an earlier run of a command that has just passed, if the work of that run
   * is lost.
   */
  Optional<TestResult> findLostWork(String command, LostWork.Recovered system)
      throws InterruptedException {
    Optional<LostWork.GivenUp> lost =
        lostWork.runs().isEmpty()
            ? Optional.empty()
            : lostWork.find(system, latestPass(command).orElseThrow());
    lost.ifPresent(it -> failedCases.add(command, it.run(), TestEnd.LOST));
    return lost.map(
        it -> new TestResult(TestEnd.LOST, it.detail(), it.run().output(), List.of(), it.quote()));
  }

  /** Returns the answers of the latest run of a command that has passed. */
  Optional<HttpAnswers> latestPass(String command) {
    return latestPass.map(run -> baseline(command).compare(run.traffic(), run.outages(), false));
  }

  /** If a failed run may only have checked too early, no failure of this trial can convict. */
  void findLateWork(
      LateWork lateWork, LostWork.Recovered system, LateWork.Control control, Consumer<String> log)
      throws InterruptedException {
    if (suspect.isPresent() && lateWork.mayExplain(suspect.get(), system, control, log)) {
      sights.sawLateWork();
    }
  }

  /** Adds what the runs have shown besides their results to the evidence. */
  void report(long nanos, EvidenceLog log) {
    sights.report(nanos, log);
    failedCases.report(nanos, log);
    if (leniency.allowsOutages()) {
      log.add(failedRuns());
      log.add(asked(nanos));
    }
  }

  Course.Asked asked(long nanos) {
    boolean isReadable = baselines.values().stream().anyMatch(Baseline::isReadable);
    Unchecked unread =
        baselines.values().stream()
            .map(it -> it.isCutOff() ? Unchecked.TOO_MANY_REQUESTS : Unchecked.NOT_HTTP)
            .reduce(Unchecked.UNKNOWN, Unchecked::or);
    Unchecked unasked = isRepeatable ? lostWork.whyNotAsked() : Unchecked.SEVERAL_COMMANDS;
    return new Course.Asked(
        nanos,
        isReadable,
        lostWork.wasAsked(),
        Optional.of(unread),
        Optional.of(isReadable ? unasked : unasked.or(unread)));
  }

  /** A pass counts only if the command has done what it does without faults. */
  private TestResult passed(
      TestResult result, TestResult.Ended run, String command, Phase phase, boolean wasAlone) {
    Baseline baseline = baseline(command);
    Optional<String> skipped =
        names(run.cases(), TestCase.Status.SKIPPED)
            .filter(name -> phase == Phase.AFTER && baseline.passedCases().contains(name))
            .findFirst();
    if (skipped.isPresent()) {
      return new TestResult(TestEnd.SKIPPED, skipped.get() + ", which had passed", result.output());
    }
    Optional<String> idleness = baseline.idleness(run, phase == Phase.DURING, wasAlone);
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
