package io.mq.ctl.chaos.search.loop;

import io.mq.ctl.chaos.search.loop.Ledger.State;
import io.mq.ctl.chaos.verdict.Symptom;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Turns the result of a run into knowledge: tallies, points, trust and findings. */
final class Lessons {

  private static final long MIN_WATCH_MILLIS = 5_000;
  private static final int MAX_HUNCHES = 2;

  private final Knowledge known;

  Lessons(Knowledge known) {
    this.known = known;
  }

  /**
   * Takes a run of attempts.
   *
   * @param past what its cluster had seen before
   * @param wasAlone whether no other job ran meanwhile
   */
  void tried(Task.Try task, Round round, List<Lanes.Step> past, boolean wasAlone) {
    Result result = round.result();
    if (task.attempts().getFirst().isCell()
        && wasMissed(task.script().moves().getFirst(), result, wasAlone)) {
      known.calm.noteNeeded(task.attempts().getFirst().nodes());
    }
    boolean hasNews = task.script().countsPoints() && learnPoints(round);
    // Without any fault, only an assertion beside another run of the tests may have an excuse.
    boolean hasCause = !result.faults().begun().isEmpty() || !past.isEmpty();
    if (result.accuses() && !hasCause && (wasAlone || !known.layout.hasTests())) {
      known.calm.failed(result.outcome(), false);
    }
    if (passesOnDiskError(task, result)) {
      // An error of the disk may fail a request. From now on, only what stays broken counts.
      known.trust.tolerateDiskErrors();
      count(round, false);
    } else if (isCutShort(task, result)) {
      count(round, false);
    } else if (hasCause && (accusesWhatWasAsked(task, result) || brokeBeforeItsFault(result))) {
      count(round, false);
      suspect(task, round, past, wasAlone);
      known.changed();
    } else {
      count(round, round.attempts().size() == 1 && (wasAlone || !result.isStarved()));
    }
    if (hasNews || (!task.script().countsPoints() && round.state(0) != State.PASSED)) {
      known.changed();
    }
  }

  /**
   * Returns true if an outage has failed a test, or made it wait. Other trials slow a run down, but
   * not to several times its length.
   */
  private boolean wasMissed(Move move, Result result, boolean wasAlone) {
    long usualMillis = known.pace().usualMillis();
    // A late start stops the callers of the node too, and so says nothing about the node itself.
    return move.outage() != Outage.LATE_START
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
   * Returns true if the system has missed a limit that was too short to suspect it. The ordinary
   * limit is enough for that, also where a verdict needs the longer one.
   */
  private boolean isCutShort(Task.Try task, Result result) {
    return task.script().limitMillis() > 0
        && task.script().limitMillis() < known.options.backWithinMillis()
        && result.outcome().shows(Symptom.Kind.NOT_BACK::equals);
  }

  /**
   * A cell that the user has left out runs only to see which tests can be believed. If it keeps
   * failing, the result says so.
   */
  private boolean accusesWhatWasAsked(Task.Try task, Result result) {
    Attempt first = task.attempts().getFirst();
    return result.accuses()
        && (!first.isCell()
            || known.plan().contains(first)
            || result.outcome().shows(Symptom.Kind::isWrongResult));
  }

  /** That may be the late effect of a fault in an earlier run. */
  private static boolean brokeBeforeItsFault(Result result) {
    return !result.isWell() && result.faults().begun().isEmpty() && !result.isStarved();
  }

  private boolean learnPoints(Round round) {
    PointCatalog.News news = known.catalog.add(round);
    news.fruitful().stream()
        .filter(attempt -> attempt.point().isEmpty() && attempt.isLong())
        .forEach(known::addFruitful);
    return news.isChanged();
  }

  /** Counts a run for each of its attempts, except for those that it did not get to. */
  private void count(Round round, boolean wasFair) {
    IntStream.range(0, round.reached())
        // The node has caught up, and the next chain begins here.
        .filter(
            attempt ->
                !round.attempts().get(attempt).isChained() || round.missed(attempt).isEmpty())
        .forEach(attempt -> count(round, attempt, wasFair));
  }

  /**
   * Takes a run for a finding. The attempts that it has played in full and survived have passed.
   */
  void repeated(Round round) {
    for (int i = 0; i < round.reached(); i++) {
      Attempt step = round.attempts().get(i);
      boolean isWhole =
          step.isCell()
              || known.plan().stream()
                  .anyMatch(
                      it ->
                          it.key().equals(step.key()) && it.moves().size() == step.moves().size());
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
    Outcome outcome = state == State.PASSED ? result.outcome() : round.doubt(index);
    known.ledger.record(attempt, state, outcome, wasFair, result.tookMillis() / round.reached());
    if (attempt.isCell() && state == State.PASSED) {
      known.trust.rodeOut(attempt, result.tests());
      // The minutes that a client needs after a silent outage say nothing about a restart.
      known.cameBackAfter(
          attempt.moves().getFirst().isSlowToEnd() ? 0 : Math.max(1, outcome.backMillis()));
    }
    if (state == State.PASSED && outcome.kind() == Outcome.Kind.BACK) {
      known.oddities.survived(attempt, result);
    }
  }

  private void suspect(Task.Try task, Round round, List<Lanes.Step> past, boolean wasAlone) {
    Result result = round.result();
    List<Attempt> begun = round.begun();
    List<Attempt> all =
        Stream.concat(past.stream().map(Lanes.Step::attempt), begun.stream()).toList();
    long watchedMillis =
        past.stream().mapToLong(Lanes.Step::millis).sum()
            + result.outcome().symptom().map(Symptom::millis).orElse(0L);
    Recipe history =
        new Recipe(all, Math.ceilDiv(watchedMillis, 1_000) * 1_000, known.fragile(all));
    Recipe own = new Recipe(begun, task.script().lingerMillis(), task.script().fragile());
    Outcome outcome = result.outcome();
    if (begun.isEmpty() && !result.accuses()) {
      outcome =
          outcome.doubted(
              "After %s, the system came back, but broke before the next fault: %s"
                  .formatted(all.getLast().place(), outcome.reason()));
    }
    Finding.Sighting sighting =
        new Finding.Sighting(
            past.isEmpty() ? own : history,
            wasAlone,
            outcome.shows(Symptom.Kind::isLateness) ? task.script().limitMillis() : 0,
            result.tests().failedCases().keySet().stream()
                .filter(name -> !own.fragile().orElse(List.of()).contains(name))
                .sorted()
                .toList(),
            begun.isEmpty() ? List.of() : hunches(own, round));
    known.findings.add(outcome, result.mayBeChance(), begun.isEmpty() ? history : own, sighting);
    dismissFlakes();
  }

  /** Returns what may show a failure sooner than the run in which it was seen. */
  private List<Recipe> hunches(Recipe own, Round round) {
    Result result = round.result();
    Optional<Symptom> exit =
        result.outcome().symptom().filter(it -> it.kind() == Symptom.Kind.EXIT);
    if (exit.isPresent()
        && own.steps().getLast().isCell()
        && known.layout.load() == Layout.Load.TESTS
        && Pace.sharesPasses(known.pace().usualMillis())
        && known.options.uses(Heuristic.EXIT_WITHOUT_TESTS)) {
      long tookMillis = exit.get().millis() - result.faults().begun().getFirst().time() / 1_000_000;
      return List.of(
          new Recipe(
              own.steps(), Math.max(MIN_WATCH_MILLIS, 2 * tookMillis), own.fragile(), false));
    }
    if (own.steps().size() == 1 || !known.options.uses(Heuristic.SUSPECT_FIRST)) {
      return List.of();
    }
    return result.faults().suspects().stream()
        .map(move -> round.attempts().get(round.owner(move)))
        // After the kills before it, a link of a chain may have met its point in another state.
        .filter(step -> !step.isChained())
        .map(this::whole)
        .distinct()
        .limit(MAX_HUNCHES)
        .map(attempt -> own.with(List.of(attempt)))
        .toList();
  }

  /** Returns an attempt of a round with the moves that it has on its own. */
  private Attempt whole(Attempt step) {
    return known.plan().stream().filter(it -> it.key().equals(step.key())).findFirst().orElse(step);
  }

  /** Takes a run without faults in which some cases may have failed, but passed in the end. */
  void noteFlakes(Result result) {
    result.tests().failures().forEach(known.oddities::addUsual);
    known.trust.failedWithoutFault(result.tests().failedCases().keySet());
    dismissFlakes();
  }

  /** The attempts of such a finding run again, and then only a failure that lasts counts. */
  private void dismissFlakes() {
    known.findings.dismiss(
        finding ->
            finding.mayBeChance()
                && finding.recipe().fragile().isPresent()
                && known.trust.hasFlaky(finding.first().failedCases()));
  }
}
