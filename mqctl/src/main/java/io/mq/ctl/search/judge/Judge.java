package io.mq.ctl.search.judge;

import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.faults.OutagePart.Lasts;
import io.mq.ctl.chaos.judge.Cause;
import io.mq.ctl.chaos.judge.Cause.Label;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.judge.Ledger.State;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.PointId;
import io.mq.ctl.search.model.Recipe;
import io.mq.ctl.search.model.Remark.Why;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Says what the result of a run proves, and adds that to the {@link Knowledge}. */
public record Judge(Knowledge known, Intent intent) {
  /** What it must know of the plan. */
  public interface Intent {
    /** Returns the attempt with a key, if the user wants it tried. */
    Optional<Attempt> attempt(AttemptId key);

    /** Returns the test cases that are not believed during some attempts; empty if none is. */
    Optional<List<String>> fragile(List<Attempt> attempts);

    /** Returns an attempt for each other point that has not come while a run waited in vain. */
    List<Attempt> missedToo(Round round);
  }

  private static final long RACE_MILLIS = 120_000;

  /**
   * Takes a run.
   *
   * @param number becomes the id of a finding that it begins
   * @param past what its cluster had seen before
   * @param wasAlone whether no other job ran meanwhile
   */
  public void take(int number, Job job, Round round, List<Job.Step> past, boolean wasAlone) {
    Result result = round.result();
    known.baseline.noteEnded(result.sights().ended());
    boolean hasPassed = result.outcome().kind() == Outcome.Kind.BACK;
    noteFailures(job.task(), result, wasAlone && hasPassed);
    switch (job.task()) {
      case Task.Start _ -> throw new IllegalArgumentException("a start has no result");
      case Task.Try task -> tried(number, task, round, past, wasAlone);
      case Task.Repeat task -> {
        countSurvivors(round);
        known.findings.get(task.finding()).ifPresent(it -> takeRepeat(it, task, result));
      }
      case Task.Watch task ->
          known.findings.get(task.finding()).ifPresent(it -> watched(it, task, result));
      case Task.Pair _ when hasPassed && result.outcome().failures() == 0 -> known.safety.passed();
      case Task.Pair _ -> known.safety.refuse();
      case Task.Control task when hasPassed -> {
        noteFlakes(result, wasAlone);
        controlled(task, result);
      }
      case Task.Control _ -> failedWithoutFaults(result, wasAlone, false);
      case Task.Baseline task when hasPassed -> {
        known.baseline.passed(task.script().lingerMillis(), result, job.isSupervised());
        noteFlakes(result, wasAlone);
      }
      case Task.Baseline _ -> {
        if (!known.baseline.tryEachRunAnew(result)) {
          failedWithoutFaults(result, wasAlone, job.isSupervised());
        }
      }
    }
    if (known.layout.hasTests() && known.safety.answer() == ParallelSafety.Answer.NO) {
      known.findings.dismiss(
          it -> ParallelSafety.mayExplain(it) && known.findings.need(it).isEmpty());
    }
  }

  private void noteFailures(Task task, Result result, boolean isCalm) {
    // A watch continues the trial of its finding.
    List<Attempt> attempts =
        task instanceof Task.Watch watch
            ? known.findings.get(watch.finding()).map(it -> it.recipe().steps()).orElse(List.of())
            : task.attempts();
    if (attempts.isEmpty()) {
      known.oddities.calm(result, isCalm && !(task instanceof Task.Watch));
      return;
    }
    WrongAnswers wrong = new WrongAnswers(known, attempts, result);
    boolean isOpen =
        !(task instanceof Task.Watch)
            && switch (result.outcome().kind()) {
              case FAILED -> wrong.areAllUnproven();
              case IDLE, BLOCKED -> false;
              case UNTRIED, BACK, DOUBT -> true;
            };
    List<SeenFailure> suspects = suspects(task, result);
    List<String> found =
        known.findings.of(attempts.getLast()).map(it -> it.outcome().signature()).orElse(List.of());
    known.oddities.tried(
        attempts.getLast(),
        known.layout.name(attempts.getLast()),
        result,
        it ->
            isOpen
                && wrong.isQuestion(it)
                && !suspects.contains(it)
                && !found.containsAll(Oddities.lines(Label.TEST_FAILS, it)));
  }

  /** Returns the failures that become a finding, although their trial has passed. */
  private List<SeenFailure> suspects(Task task, Result result) {
    return task instanceof Task.Try
            && result.outcome().kind() == Outcome.Kind.BACK
            && intent.attempt(task.attempts().getFirst().key()).isPresent()
            && !known.findings.blames(task.attempts().getFirst().key())
        ? new WrongAnswers(known, task.attempts(), result).suspects()
        : List.of();
  }

  /** Notes that two runs of the tests would write the same reports. */
  public void testsShareFiles() {
    known.safety.refuse();
  }

  public void secondClusterFailed() {
    known.safety.stopAsking();
  }

  public void supervisorsFailed(String problem) {
    known.baseline.giveUpSupervisors(problem);
  }

  /** Gives a point new tries, because it has turned out that they waited in the wrong way. */
  public void forgetMisses(PointId point) {
    known.ledger.forgetMisses(point);
  }

  /** Beside other trials, such a failure only shows that they must go. The run is then repeated. */
  private void failedWithoutFaults(Result result, boolean wasAlone, boolean wasSupervised) {
    if (wasAlone || result.outcome().shows(Symptom.Kind.WRONG_RESULT::equals)) {
      known.baseline.failed(result.outcome(), wasSupervised);
    } else {
      known.safety.refuse();
    }
  }

  private void controlled(Task.Control task, Result result) {
    long millis = task.script().lingerMillis() + known.aroundMillis();
    for (int id : task.findings()) {
      known
          .findings
          .get(id)
          .map(it -> it.with(it.proof().controlled(millis, result.tests().runs()), it.cursor()))
          .ifPresent(known.findings::put);
    }
  }

  private void takeRepeat(Suspicion finding, Task.Repeat task, Result result) {
    boolean isShorter = task.recipe().moves().size() < finding.recipe().moves().size();
    boolean isEvidence = repeated(finding, task, result);
    Optional<Outcome> failure = result.accuses() ? Optional.of(result.outcome()) : Optional.empty();
    known.findings.note(
        finding.id(),
        new Try(isShorter ? Try.Purpose.SHORTENING : Try.Purpose.REPEAT, failure, isEvidence));
  }

  /** Returns true if the run has shown the finding. */
  private boolean repeated(Suspicion finding, Task.Repeat task, Result result) {
    long limitMillis = finding.first().limitMillis();
    boolean needsLong =
        finding.proof().repeats() > 0
            || result.outcome().backMillis() > limitMillis / 2
            || known.baseline.passesOnce()
            || (finding.outcome().shows(Symptom.Kind.LOST_WORK::equals)
                && result.tookMillis() > limitMillis);
    // A system that needs longer than the first trial has waited is only slow.
    if (finding.lacksFullLimit(known.options)
        && result.outcome().kind() == Outcome.Kind.BACK
        && needsLong) {
      known.findings.dismiss(finding::equals);
    } else if (result.outcome().kind() == Outcome.Kind.BLOCKED
        && finding.proof().repeats() == 0
        && !finding.isProven()
        && Cause.overlap(finding.outcome().causes(), result.outcome().causes())) {
      known.findings.dismiss(finding::equals);
    } else {
      WrongAnswers wrong = new WrongAnswers(known, task.attempts(), result);
      boolean isUnproven = wrong.areAllUnproven() && !wrong.repeatWordsOf(finding.outcome());
      return known.findings.repeated(
          finding, task, isUnproven ? result.with(Outcome.UNTRIED) : result);
    }
    return false;
  }

  /** A run that has ended early, or was starved, leaves the full limit to a new cluster. */
  private void watched(Suspicion finding, Task.Watch task, Result result) {
    long millis = task.script().limitMillis();
    if (result.isWell()) {
      known.findings.dismiss(finding::equals);
    } else if (result.tookMillis() >= millis
        && !result.isStarved()
        && result.tests().usualMillis() == 0) {
      Proof proof = finding.proof().watched(finding.first().limitMillis() + millis);
      known.findings.put(finding.with(proof, finding.cursor()));
    }
  }

  private void tried(
      int number, Task.Try task, Round round, List<Job.Step> past, boolean wasAlone) {
    Result result = round.result();
    if (task.attempts().getFirst().isCell()
        && wasMissed(task.script().moves().getFirst(), result, wasAlone)) {
      known.baseline.noteNeeded(task.attempts().getFirst().nodes());
    }

    // Without any fault, only an assertion beside another run of the tests may have an excuse.
    boolean hasCause = !result.faults().begun().isEmpty() || !past.isEmpty();
    if (result.accuses() && !hasCause && (wasAlone || !known.layout.hasTests())) {
      known.baseline.failed(result.outcome(), false);
    }
    if (passesOnDiskError(task, result)) {
      // An error of the disk may fail a request. From now on, only what stays broken counts.
      known.trust.tolerateDiskErrors();
      count(round, false);
    } else if (task.script().fragile().isPresent()
        && new WrongAnswers(known, task.attempts(), result).areAllUnproven()) {
      // That failure has ended the trial. The next one shows whether the system comes back.
      task.attempts().forEach(known.trust::distrust);
      count(round, false);
    } else if (!suspects(task, result).isEmpty()) {
      count(round, true);
      suspectAnswers(number, round, suspects(task, result), wasAlone);
    } else if (hasCause && (accusesWhatWasAsked(task, result) || brokeBeforeItsFault(result))) {
      count(round, false);
      suspect(number, task, round, past, wasAlone);
    } else {
      count(round, round.attempts().size() == 1 && (wasAlone || !result.isStarved()));
      if (round.state(0) == State.MISSED) {
        intent.missedToo(round).forEach(known.ledger::missedBeside);
      }
    }
  }

  /**
   * Returns true if an outage has failed a test, or made it wait. Other trials slow a run down, but
   * not to several times its length.
   */
  private boolean wasMissed(Move move, Result result, boolean wasAlone) {
    long usualMillis = known.pace().usualMillis();
    // A late start stops the callers of the node too, and so says nothing about the node itself.
    return !move.outage().has(Lasts.FROM_THE_START)
        && result.faults().haveActed()
        && (result.outcome().failures() > 0
            || (!result.isStarved()
                && result.tests().longestMillis()
                    > usualMillis * (wasAlone ? 1 : 2) + move.forMillis() / 2));
  }

  private static boolean passesOnDiskError(Task.Try task, Result result) {
    return result.mayBeChance()
        && Trust.hasDiskError(task.script().moves())
        && task.script().fragile().isPresent();
  }

  /**
   * A cell that the user has left out runs only to see which tests can be believed. If it keeps
   * failing, the result says so.
   */
  private boolean accusesWhatWasAsked(Task.Try task, Result result) {
    Attempt first = task.attempts().getFirst();
    return result.accuses()
        && (!first.isCell()
            || intent.attempt(first.key()).isPresent()
            || result.outcome().shows(Symptom.Kind::isWrongResult));
  }

  /** That may be the late effect of a fault in an earlier run. */
  private static boolean brokeBeforeItsFault(Result result) {
    return !result.isWell() && result.faults().begun().isEmpty() && !result.isStarved();
  }

  /** Counts a run for each of its attempts, except for those that it did not get to. */
  private void count(Round round, boolean wasFair) {
    IntStream.range(0, round.reached())
        // The node has caught up, and the next chain begins here.
        .filter(attempt ->
            !round.attempts().get(attempt).isChained() || round.missed(attempt).isEmpty())
        .forEach(attempt -> count(round, attempt, wasFair));
  }

  /**
   * Takes a run for a finding. The attempts that it has played in full and survived have passed.
   */
  private void countSurvivors(Round round) {
    for (int i = 0; i < round.reached(); i++) {
      Attempt step = round.attempts().get(i);
      boolean isWhole =
          step.isCell()
              || intent
                  .attempt(step.key())
                  .filter(it -> it.moves().size() == step.moves().size())
                  .isPresent();
      if (isWhole
          && round.state(i) == State.PASSED
          && (!step.isCell() || round.attempts().size() == 1)) {
        count(round, i, true);
      }
    }
  }

  private void count(Round round, int index, boolean wasFair) {
    Result result = round.result();
    Attempt attempt = round.attempts().get(index);
    State state = round.state(index);
    Outcome outcome = state == State.PASSED ? result.outcome() : round.doubt(index, known.layout);
    known.ledger.record(attempt, state, outcome, wasFair, result.tookMillis() / round.reached());
    if (attempt.isCell() && state == State.PASSED) {
      known.trust.rodeOut(attempt, result.tests());
      // The minutes that a client needs after a silent outage say nothing about a restart.
      known.cameBackAfter(
          attempt.moves().getFirst().isSlowToEnd() ? 0 : Math.max(1, outcome.backMillis()));
    }
  }

  private void suspect(
      int number, Task.Try task, Round round, List<Job.Step> past, boolean wasAlone) {
    Result result = round.result();
    List<Attempt> begun = round.begun();
    List<Attempt> all =
        Stream.concat(past.stream().map(Job.Step::attempt), begun.stream()).toList();
    long watchedMillis =
        past.stream().mapToLong(Job.Step::millis).sum()
            + result.outcome().symptom().map(Symptom::millis).orElse(0L);
    Recipe history =
        new Recipe(all, Math.ceilDiv(watchedMillis, 1_000) * 1_000, intent.fragile(all));
    Recipe own = new Recipe(begun, task.script().lingerMillis(), task.script().fragile());
    Outcome outcome = result.outcome();
    if (begun.isEmpty() && !result.accuses()) {
      outcome = outcome.remarking(Why.BROKE_LATER.about(known.layout.name(all.getLast())));
    }
    Suspicion.Sighting sighting =
        new Suspicion.Sighting(
            past.isEmpty() ? own : history,
            wasAlone,
            outcome.shows(Symptom.Kind::isLateness) ? known.options.limitMillis(task.script()) : 0,
            result.tests().failedCases().keySet().stream()
                .filter(name -> !own.fragile().orElse(List.of()).contains(name))
                .sorted()
                .toList(),
            counted(own, result));
    known.findings.add(
        number, outcome, result.mayBeChance(), begun.isEmpty() ? history : own, sighting);
    dismissFlakes();
  }

  /** The repeats believe the cases that have failed, and so end at the first wrong answer. */
  private void suspectAnswers(
      int number, Round round, List<SeenFailure> failures, boolean wasAlone) {

    SeenFailure first = failures.getFirst();

    Symptom symptom =
        new Symptom(
            Symptom.Kind.TEST_FAILS,
            first.shape(),
            Label.TEST_FAILS.key,
            first.quote(),
            Optional.empty(),
            round.result().tookMillis());
    Outcome outcome =
        round
            .result()
            .outcome()
            .remarking(Why.WRONG_ANSWER.about(known.layout.name(round.attempts().getLast()), first))
            .suspecting(symptom)
            .signed(
                failures.stream()
                    .flatMap(it -> Oddities.lines(Label.TEST_FAILS, it).stream())
                    .toList());
    List<String> names = failures.stream().flatMap(it -> it.names().stream()).distinct().toList();
    List<String> others =
        Stream.concat(
                known.trust.conclusions().flaky().stream(),
                round.result().tests().failedCases().keySet().stream())
            .filter(it -> !names.contains(it))
            .distinct()
            .sorted()
            .toList();
    Recipe recipe = new Recipe(round.attempts(), 0, Optional.of(others));
    known.findings.add(
        number,
        outcome,
        true,
        recipe,
        new Suspicion.Sighting(recipe, wasAlone, 0, names, Optional.empty()));
  }

  /**
   * Some clients lose a race in only one outage of several, and stay broken. Another outage costs
   * far less than another cluster, unless it takes minutes.
   */
  private Optional<Recipe> counted(Recipe own, Result result) {
    boolean helps =
        known.layout.hasTests()
            && own.moves().size() == 1
            && !own.steps().getFirst().isCounted()
            && !result.mayBeChance()
            && !result.outcome().shows(Symptom.Kind::isWrongResult)
            && known.mayReuseAfter(own.moves())
            && !own.moves().getFirst().isSlowToEnd();
    if (!helps) {
      return Optional.empty();
    }
    long millis = own.moves().getFirst().millis() + known.comebackMillis() / 2;
    int times = (int) Math.max(2, RACE_MILLIS / millis);
    return Optional.of(own.with(List.of(own.steps().getFirst().changing(it -> it.times(times)))));
  }

  /** Takes a run without faults in which some cases may have failed, but passed in the end. */
  private void noteFlakes(Result result, boolean wasAlone) {
    if (wasAlone) {
      known.trust.failedWithoutFault(result.tests().failedCases().keySet());
      dismissFlakes();
    } else if (!result.tests().failedCases().isEmpty()) {
      known.safety.refuse();
    }
  }

  /** The attempts of such a finding run again, and then only a failure that lasts counts. */
  private void dismissFlakes() {
    known.findings.dismiss(finding ->
        finding.mayBeChance()
            && finding.recipe().fragile().isPresent()
            && known.trust.hasFlaky(finding.first().failedCases()));
  }
}
