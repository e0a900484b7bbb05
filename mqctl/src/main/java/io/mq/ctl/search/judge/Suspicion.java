package io.mq.ctl.search.judge;

import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Recipe;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Something that went wrong in a trial, on its way to a verdict. Every finding takes the same path:
 *
 * <ol>
 *   <li>Guesses at its cause run on new clusters, until one repeats it.
 *   <li>A run without faults must pass, for longer than the symptom took to show. If a test failed
 *       only once, there must be enough repeats and enough runs without faults to rule out chance.
 *       That makes it a violation. A wrong result is one from the start. For a system that stays
 *       away for minutes, both steps run at once, and beside the rest of its first trial.
 *   <li>Its recipe is shortened, and tried as often as the user has asked.
 * </ol>
 *
 * @param outcome of the best run so far
 * @param mayBeChance whether that is a test that failed once, and then passed
 * @param cursor how many of its guesses, or of the shorter forms of its recipe, have not shown it
 * @param also the faults and points at which it has shown
 * @param tries in their order. A finding of an old release may lack the first ones
 */
public record Suspicion(
    int id,
    Outcome outcome,
    boolean mayBeChance,
    Recipe recipe,
    Sighting first,
    Proof proof,
    int cursor,
    List<String> also,
    List<Try> tries) {

  /** The fewer faults a finding needs, the less there is to understand. */
  public static final Comparator<Suspicion> SIMPLEST_FIRST =
      Comparator.comparing((Suspicion it) -> !it.outcome.notes().needsNoFault())
          .thenComparing(it -> it.recipe.steps().stream().anyMatch(Attempt::isStorm))
          .thenComparingInt(it -> it.recipe.moves().stream().mapToInt(Move::times).sum());

  private static final long MIN_CONTROL_MILLIS = 5_000;
  private static final long MAX_EXTRA_MILLIS = 30_000;

  /** With fewer repeats, ruling out chance would take thousands of runs without faults. */
  private static final int FEWEST_REPEATS = 3;

  /** With more, another repeat costs more than the runs without faults that it saves. */
  private static final int ENOUGH_REPEATS = 4;

  private static final long MIN_LATE_MILLIS = 60_000;
  private static final int MAX_TRIES = 12;
  private static final int MAX_ALSO = 100;
  private static final int MAX_NOTED_TRIES = 1_000;

  /**
   * The circumstances in which it was first seen.
   *
   * @param history its steps with those that its cluster had seen before, watched for as long
   * @param wasAlone whether no other trial ran meanwhile
   * @param limitMillis that it has missed for coming back, which may be a shortened one; else 0
   * @param failedCases those of the user's tests that were believed
   * @param series its trial with a count, if that is likely to help
   */
  public record Sighting(
      Recipe history,
      boolean wasAlone,
      long limitMillis,
      List<String> failedCases,
      Optional<Recipe> series) {}

  /** What a finding needs next. */
  public sealed interface Need {
    record Run(Recipe recipe) implements Need {}

    record Control() implements Need {}
  }

  public Suspicion numbered(int other) {
    return new Suspicion(other, outcome, mayBeChance, recipe, first, proof, cursor, also, tries);
  }

  Suspicion noting(Try run) {
    List<Try> all = Stream.concat(tries.stream(), Stream.of(run)).limit(MAX_NOTED_TRIES).toList();
    return new Suspicion(id, outcome, mayBeChance, recipe, first, proof, cursor, also, all);
  }

  /** Returns the attempt after which it shows. */
  public Attempt subject() {
    return recipe.steps().getLast();
  }

  /** Returns true if it has been seen only under a shortened limit, on any cluster. */
  public boolean lacksFullLimit(Options options) {
    return first.limitMillis() > 0
        && first.limitMillis() < options.limitMillis(recipe.moves())
        && proof.watchedMillis() == 0
        && (proof.repeats() == 0 || proof.isShort());
  }

  /** Returns true if one of its faults strikes at a point. */
  public boolean isAtPoint() {
    return recipe.steps().stream().anyMatch(step -> step.aimed() >= 0);
  }

  public boolean isProven() {
    return proof.isProven();
  }

  public boolean isLike(Outcome other) {
    return outcome.isLike(other);
  }

  /**
   * Returns true if another has failed with the words of this one. A limit that has ended says
   * little by itself, so the same service must then have been hit.
   */
  public boolean hasCauseOf(Suspicion other) {
    return outcome.covers(other.outcome)
        && (!outcome.shows(Symptom.Kind::dependsOnTime)
            || !Collections.disjoint(subject().nodes(), other.subject().nodes()));
  }

  /** Returns true unless it is plain that other trials on this machine cannot have caused it. */
  public boolean needsQuiet() {
    return !isProven() && !isOwnFault(outcome) && !isLateByMinutes();
  }

  /** Other trials do not hold a system up for minutes, and must not have to wait so long. */
  public boolean isLateByMinutes() {
    return outcome.shows(Symptom.Kind::isLateness) && first.limitMillis() >= MIN_LATE_MILLIS;
  }

  private static boolean isOwnFault(Outcome run) {
    return run.shows(kind -> kind == Symptom.Kind.EXIT || kind == Symptom.Kind.WRONG_RESULT);
  }

  /** Returns how long a run without faults must last. */
  public long controlMillis() {
    // However long a run without faults lasts, it restarts no node.
    long millis = outcome.symptom().filter(it -> !it.isAtStart()).map(Symptom::millis).orElse(0L);
    return Math.max(MIN_CONTROL_MILLIS, Math.min(2 * millis, millis + MAX_EXTRA_MILLIS));
  }

  Optional<Need> need(Options options) {
    if (proof.repeats() == 0) {
      return guesses(options).stream().skip(cursor).findFirst().map(Need.Run::new);
    }
    if (isProven()) {
      return recipe.shorter().stream()
          .skip(cursor)
          .findFirst()
          .or(() -> Optional.of(recipe).filter(_ -> proof.tries() < options.confirmations()))
          .map(Need.Run::new);
    }
    if (proof.controlMillis() < controlMillis()) {
      return Optional.of(new Need.Control());
    }
    if (proof.awaitsLimit()) {
      return Optional.<Need>of(new Need.Run(recipe))
          .filter(_ -> proof.tries() <= options.confirmations());
    }
    if (proof.repeats() < ENOUGH_REPEATS && proof.tries() < MAX_TRIES) {
      return Optional.of(new Need.Run(recipe));
    }
    return Optional.<Need>of(new Need.Control()).filter(_ -> proof.repeats() >= FEWEST_REPEATS);
  }

  /** Returns what may repeat it on a new cluster, the cheapest first. */
  private List<Recipe> guesses(Options options) {
    List<Recipe> guesses = new ArrayList<>();
    if (outcome.shows(Symptom.Kind::isWrongResult)) {
      guesses.addAll(recipe.halves());
    }
    // A test that failed once has more likely won a race than met a late effect. Also, each run of
    // the tests in a long history would have to be outweighed by several without faults.
    int early = Math.min(options.confirmations(), first.series().isPresent() ? 2 : 1);
    int beforeHistory = mayBeChance ? options.confirmations() : early;
    for (int i = 1; i <= options.confirmations(); i++) {
      guesses.add(i == 1 ? recipe : first.series().orElse(recipe));
      if (i == beforeHistory && !first.history().equals(recipe)) {
        guesses.add(first.history());
      }
    }
    return guesses;
  }

  /** Returns true if most new clusters have not shown it. One miss says little about a race. */
  public boolean rarelyRepeats() {
    return proof.tries()
        > 2 * proof.repeats() + (isAtPoint() || first.series().isPresent() ? 1 : 0);
  }

  /** Returns true if the failure of a run on a new cluster counts as a repeat. */
  boolean isShownBy(Result result) {
    // A test that fails once does not confirm a system that stays broken.
    boolean isAsBad = mayBeChance || !result.mayBeChance();
    // An exit is repeated beside other trials, so only an exit or a checker can confirm it there.
    boolean counts =
        needsQuiet()
            || isProven()
            || isOwnFault(result.outcome())
            || (isLateByMinutes() && result.outcome().shows(Symptom.Kind::isLateness));
    return result.accuses() && isAsBad && counts;
  }

  /**
   * Counts a run on a new cluster.
   *
   * @param shows whether it is a repeat. What the team has accepted confirms nothing
   */
  Suspicion after(Task.Repeat task, Result result, boolean shows, Options options) {
    Recipe tried = task.recipe();
    boolean isShort =
        task.script().limitMillis() > 0 && result.outcome().shows(Symptom.Kind::isLateness);
    Suspicion next =
        (shows ? waiting(isShort, tried, result) : this).counting(tried, result, shows, options);
    // The next search may see it in any of these ways, so an entry for it must name them all.
    boolean isSameTrial =
        recipe.hasOneAttempt() && tried.hasOneAttempt() && tried.steps().contains(subject());
    return shows && isSameTrial
        ? next.showing(next.outcome.alsoSigned(outcome).alsoSigned(result.outcome()))
        : next;
  }

  /** Returns true if the system did not work again after its faults. */
  public boolean isFailureToRecover() {
    return outcome.shows(kind -> kind.isLateness() || kind == Symptom.Kind.STALLED);
  }

  /** The first repeat with the full limit says more than those before it. */
  private Suspicion waiting(boolean isShort, Recipe tried, Result result) {
    boolean isFirst = proof.repeats() == 0;
    if (!isFirst && (isShort || !proof.isShort() || !tried.equals(recipe))) {
      return this;
    }
    Outcome best = isFirst ? outcome : result.outcome();
    return new Suspicion(
        id, best, mayBeChance, recipe, first, proof.shortened(isShort), cursor, also, tries);
  }

  private Suspicion showing(Outcome other) {
    return new Suspicion(id, other, mayBeChance, recipe, first, proof, cursor, also, tries);
  }

  private Suspicion counting(Recipe tried, Result result, boolean shows, Options options) {
    int runs = Math.max(1, result.tests().runs());
    if (proof.repeats() == 0 && shows) {
      int times = Collections.frequency(guesses(options).subList(0, cursor + 1), tried);
      return adopting(tried, result, proof.counting(times, 1, runs));
    }
    if (proof.repeats() == 0) {
      return with(proof.counting(proof.tries() + 1, 0, runs), cursor + 1);
    }
    if (tried.equals(recipe)) {
      return with(
          proof.counting(proof.tries() + 1, proof.repeats() + (shows ? 1 : 0), runs), cursor);
    }
    return shows && isLike(result.outcome())
        ? adopting(tried, result, proof.counting(1, 1, runs))
        : with(proof, cursor + 1);
  }

  /**
   * A run on a new cluster has had no other fault, so it explains best. A wrong result stays, and
   * so does a failure that came before any fault.
   */
  private Suspicion adopting(Recipe shown, Result result, Proof counted) {
    boolean staysWrong =
        isProven()
            && outcome.shows(Symptom.Kind::isWrongResult)
            && !result.outcome().shows(Symptom.Kind::isWrongResult);
    boolean isSimpler =
        outcome.notes().needsNoFault()
            && !result.outcome().notes().needsNoFault()
            && isLike(result.outcome());
    Outcome best = staysWrong || isSimpler ? outcome : result.outcome();
    return new Suspicion(id, best, result.mayBeChance(), shown, first, counted, 0, also, tries)
        .judged();
  }

  Suspicion with(Proof other, int otherCursor) {
    return new Suspicion(id, outcome, mayBeChance, recipe, first, other, otherCursor, also, tries)
        .judged();
  }

  /** Returns it as a violation, if it has become one. */
  private Suspicion judged() {
    boolean isControlled =
        proof.controlMillis() >= controlMillis() && (!mayBeChance || proof.missingCalmRuns() == 0);
    boolean convicts =
        proof.repeats() > 0
            && !proof.awaitsLimit()
            && (outcome.shows(Symptom.Kind::isWrongResult) || isControlled);
    return convicts && !isProven() ? with(proof.proven(), cursor) : this;
  }

  /** Adds the places of another finding with the same cause. */
  Suspicion joining(Suspicion other) {
    List<String> places =
        Stream.of(
                Stream.of(subject().name()),
                also.stream(),
                Stream.of(other.subject().name()),
                other.also.stream())
            .flatMap(names -> names)
            .distinct()
            .limit(MAX_ALSO)
            .toList();
    return new Suspicion(id, outcome, mayBeChance, recipe, first, proof, cursor, places, tries);
  }
}
