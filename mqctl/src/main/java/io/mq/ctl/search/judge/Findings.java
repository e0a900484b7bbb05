package io.mq.ctl.search.judge;

import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.judge.Ledger.State;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Place;
import io.mq.ctl.search.model.Recipe;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * The findings of a search, and what follows from them for its attempts. Bounded.
 *
 * <p>One that the team has accepted closes its attempt, needs no run, and has no say about any
 * other finding. That is not saved, so a later call with other entries judges each finding again.
 */
public final class Findings {

  /** When there are so many, the attempts that fail are still counted, but not looked into. */
  private static final int MAX_FINDINGS = 200;

  private final Options options;
  private final Ledger ledger;
  private final Map<Integer, Suspicion> all = new LinkedHashMap<>();

  /** These follow from the findings, and are kept because each choice of a trial asks for them. */
  private final Map<Integer, Suspicion.Need> needs = new HashMap<>();

  private final Set<AttemptId> suspects = new HashSet<>();
  private final Set<AttemptId> blamed = new HashSet<>();

  /** By the ids of the accepted findings, the attempt that an entry names. */
  private final Map<Integer, Attempt> accepted = new HashMap<>();

  private BiPredicate<Place, Outcome> accepts = (_, _) -> false;

  public Findings(List<Suspicion> earlier, Options options, Ledger ledger) {
    this.options = options;
    this.ledger = ledger;
    earlier.forEach(finding -> all.put(finding.id(), finding));
    index();
  }

  public List<Suspicion> all() {
    return List.copyOf(all.values());
  }

  /** Says which failures the team has accepted. */
  public void accept(BiPredicate<Place, Outcome> test) {
    accepts = test;
    accepted.clear();
    all().forEach(this::triage);
    if (!accepted.isEmpty()) {
      // A failure that was joined to a finding which is now accepted needs a finding of its own.
      ledger.forgetFailures(tally ->
          tally
              .outcome()
              .filter(outcome ->
                  test.test(tally.attempt().place(), outcome)
                      || open().stream().anyMatch(it -> it.isProven() && it.isLike(outcome)))
              .isEmpty());
    }
    index();
  }

  public boolean accepts(Place place, Outcome outcome) {
    return accepts.test(place, outcome);
  }

  /** Returns those that are not accepted. */
  public List<Suspicion> open() {
    return all.values().stream().filter(it -> !isAccepted(it)).toList();
  }

  public boolean isAccepted(Suspicion finding) {
    return accepted.containsKey(finding.id());
  }

  /** Returns the place that an entry for a finding names. */
  public Place place(Suspicion finding) {
    return accepted.getOrDefault(finding.id(), finding.subject()).key().place();
  }

  private void triage(Suspicion finding) {
    accepted.remove(finding.id());
    acceptedStep(finding.recipe(), finding.outcome())
        .ifPresent(step -> accepted.put(finding.id(), step));
  }

  /**
   * Any attempt of a round may have caused its failure. The others then stay open and run again, so
   * a new bug with the same words still shows.
   */
  private Optional<Attempt> acceptedStep(Recipe recipe, Outcome outcome) {
    return recipe.steps().reversed().stream()
        .filter(step -> !step.isCell() || step.equals(recipe.steps().getLast()))
        .filter(step -> accepts.test(step.key().place(), outcome))
        .findFirst();
  }

  /** Returns a finding, unless it has been dropped or joined to another. */
  public Optional<Suspicion> get(int id) {
    return Optional.ofNullable(all.get(id));
  }

  /** Returns the finding that shows after an attempt: a violation first, an accepted one last. */
  public Optional<Suspicion> of(Attempt attempt) {
    return all.values().stream()
        .filter(each -> each.subject().key().equals(attempt.key()))
        .min(Comparator.comparing(this::isAccepted).thenComparing(each -> !each.isProven()));
  }

  public Optional<Suspicion.Need> need(Suspicion finding) {
    return Optional.ofNullable(needs.get(finding.id()));
  }

  /**
   * Returns those that need more runs. One that looks like an earlier one waits for its verdict,
   * unless it alone has a point.
   */
  public List<Suspicion> due() {
    List<Suspicion> open = all.values().stream().filter(it -> needs.containsKey(it.id())).toList();
    return open.stream()
        .filter(finding ->
            open.stream()
                .takeWhile(earlier -> earlier.id() != finding.id())
                .filter(earlier -> earlier.isAtPoint() || !finding.isAtPoint())
                .noneMatch(earlier -> !earlier.isProven() && hasOneCause(earlier, finding)))
        .toList();
  }

  /** Returns true while an attempt is part of a finding that needs more runs. */
  public boolean suspects(AttemptId key) {
    return suspects.contains(key);
  }

  /** Returns true if an attempt has a finding to itself, and so needs no other run. */
  public boolean blames(AttemptId key) {
    return blamed.contains(key);
  }

  boolean convicts(AttemptId key) {
    return all.values().stream().anyMatch(it -> it.isProven() && it.subject().key().equals(key));
  }

  public boolean hasViolation() {
    return open().stream().anyMatch(Suspicion::isProven);
  }

  /** Adds a finding. It is a violation at once if no cause could excuse its result. */
  void add(int id, Outcome outcome, boolean mayBeChance, Recipe recipe, Suspicion.Sighting first) {
    // An assertion may be about a file that two runs of the tests have shared.
    boolean isWrong =
        outcome.shows(kind ->
            kind == Symptom.Kind.WRONG_RESULT || (kind.isWrongResult() && first.wasAlone()));
    Proof proof = isWrong ? Proof.NONE.proven() : Proof.NONE;
    Try trial = new Try(Try.Purpose.TRIAL, Optional.of(outcome), true);
    Suspicion finding =
        new Suspicion(id, outcome, mayBeChance, recipe, first, proof, 0, List.of(), List.of(trial));
    // Each accepted one closes an attempt, so those are bounded too.
    if (all.size() - accepted.size() < MAX_FINDINGS
        || (isWrong && !hasViolation())
        || acceptedStep(recipe, outcome).isPresent()) {
      put(finding);
    } else {
      recipe.steps().forEach(step -> ledger.record(step, State.FAILED, outcome, true, 0));
    }
  }

  /** Adds a run to the tries of a finding, unless that has been dropped or joined to another. */
  void note(int id, Try run) {
    all.computeIfPresent(id, (_, finding) -> finding.noting(run));
  }

  /** Counts a run for a finding on a new cluster, and returns true if it has shown the finding. */
  boolean repeated(Suspicion finding, Task.Repeat task, Result result) {
    boolean shows =
        finding.isShownBy(result) && acceptedStep(task.recipe(), result.outcome()).isEmpty();
    put(finding.after(task, result, shows, options));
    // Once it has been repeated, a run with other faults must also fail in the same words.
    return shows
        && (finding.proof().repeats() == 0
            || task.recipe().equals(finding.recipe())
            || finding.isLike(result.outcome()));
  }

  /** Replaces a finding, and joins those that have turned out to have one cause. */
  void put(Suspicion changed) {
    all.put(changed.id(), changed);
    triage(changed);
    for (Suspicion finding : open()) {
      all.values().stream()
          .filter(best -> best.id() != finding.id() && !isAccepted(best) && explains(best, finding))
          .findFirst()
          .ifPresent(best -> join(best, all.remove(finding.id())));
    }
    index();
  }

  /** Each cell keeps its own finding, because the table says how often each was repeated. */
  private static boolean hasOneCause(Suspicion one, Suspicion other) {
    return !one.subject().isCell()
        && !other.subject().isCell()
        && one.isLike(other.outcome())
        && one.outcome().covers(other.outcome());
  }

  /** A fault at a point says more than a plain outage that has hit the same window by luck. */
  private static boolean explains(Suspicion best, Suspicion other) {
    boolean isAsGood = best.isAtPoint() || !other.isAtPoint();
    boolean isBetter =
        !isPinned(other)
            || best.isAtPoint() != other.isAtPoint()
            || Suspicion.SIMPLEST_FIRST.thenComparingInt(Suspicion::id).compare(best, other) < 0;
    return hasOneCause(best, other) && isPinned(best) && isAsGood && isBetter;
  }

  private static boolean isPinned(Suspicion finding) {
    return finding.isProven() && finding.proof().repeats() > 0 && finding.recipe().hasOneAttempt();
  }

  /** The attempts of a round run again in smaller ones, which shows those that have failed. */
  private void join(Suspicion best, Suspicion other) {
    if (other.recipe().hasOneAttempt()) {
      ledger.record(other.subject(), State.FAILED, other.outcome(), true, 0);
      all.put(best.id(), best.joining(other));
    }
  }

  /** Forgets the findings that are no violations and have another explanation. */
  void dismiss(Predicate<Suspicion> isExplained) {
    all.values().removeIf(it -> !it.isProven() && !isAccepted(it) && isExplained.test(it));
    index();
  }

  private void index() {
    needs.clear();
    suspects.clear();
    blamed.clear();
    accepted.values().forEach(step -> blamed.add(step.key()));
    for (Suspicion finding : open()) {
      Optional<Suspicion.Need> need = finding.need(options);
      need.ifPresent(it -> needs.put(finding.id(), it));
      if (need.isPresent()) {
        finding.recipe().steps().forEach(step -> suspects.add(step.key()));
      }
      if (finding.recipe().hasOneAttempt() || (need.isEmpty() && finding.proof().repeats() > 0)) {
        blamed.add(finding.subject().key());
      }
    }
  }
}
