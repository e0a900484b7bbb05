package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.CrashState;
import io.mq.ctl.crash.model.Finding;
import io.mq.ctl.crash.model.Findings;
import io.mq.ctl.crash.model.Findings.Answer;
import io.mq.ctl.crash.model.Leftovers;
import io.mq.ctl.crash.run.CrashResult.Found;
import io.mq.ctl.crash.run.CrashResult.Harm;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Turns the rejected states of all runs into one finding for each cause, the worst first. */
final class Grouping {

  private static final int MAX_NAMED_FILES = 3;

  private final CrashPlan plan;
  private final Worker worker;
  private final Answers answers;
  private final Recorded clean;
  private final Leftovers leftovers;
  private final long end;
  private final Map<String, Found> byCause = new LinkedHashMap<>();
  private final Map<String, Found> byPattern = new HashMap<>();
  private long deadline;

  Grouping(CrashPlan plan, Worker worker, Answers answers, Recorded clean, long end) {
    this.plan = plan;
    this.worker = worker;
    this.answers = answers;
    this.clean = clean;
    this.end = end;
    leftovers = new Leftovers(clean.log());
  }

  /**
   * Returns the violations, and then the notes.
   *
   * @param runs that without a failed call first
   * @param atEnd the states that a crash can leave once the command has ended
   */
  List<Found> of(List<Search.Rejected> runs, List<CrashState> atEnd) {
    Set<CrashState> ofClean = runs.getFirst().states().keySet();
    // Sorting the states may take a check for each, and must leave time to explain them.
    deadline = end - (end - System.nanoTime()) / 2;
    leftovers.learn(
        ofClean,
        (state, folder) -> ask(answers, clean, clean.at(state).with(folder)).equals(Answer.PASSED));
    List<Map<Harm, Map<CrashState, String>>> sorted = runs.stream().map(this::byHarm).toList();
    deadline = end;
    for (int i = 0; i < runs.size(); i++) {
      Recorded run = runs.get(i).run();
      sorted
          .get(i)
          .forEach((harm, states) -> explain(run, harm, states, ofClean.stream().findFirst()));
    }
    List<Found> all = new ArrayList<>(new LinkedHashSet<>(byCause.values()));
    boolean isDecided = plan.criterion().isCheck() || plan.criterion().isDurable();
    if (!isDecided && all.stream().allMatch(Found::isNote)) {
      undone(atEnd).ifPresent(all::add);
    }
    OldOrNew versions = new OldOrNew(clean);
    all.sort(
        Comparator.comparing(Found::isNote)
            .thenComparing(found -> found.isNote() && found.finding().state().isOnlyPosix())
            .thenComparing(found -> found.harm() == Harm.LEFTOVER)
            .thenComparing(found -> found.finding().isBeforeOutput())
            .thenComparing(Found::harm)
            // Lost bytes are beyond repair, unlike whole files that do not fit each other.
            .thenComparing(found -> !versions.hasTornFile(found.finding().state().folder()))
            .thenComparing(Found::event));
    return all;
  }

  /** One kind of harm must not stand for a worse one, so each is explained apart. */
  private Map<Harm, Map<CrashState, String>> byHarm(Search.Rejected rejected) {
    Recorded run = rejected.run();
    Map<Harm, Map<CrashState, String>> kinds = new EnumMap<>(Harm.class);
    rejected
        .states()
        .forEach(
            (state, reason) ->
                kinds
                    .computeIfAbsent(harm(run, state), _ -> new LinkedHashMap<>())
                    .put(state, reason(run, state, reason)));
    return kinds;
  }

  private void explain(
      Recorded run, Harm harm, Map<CrashState, String> states, Optional<CrashState> ofClean) {
    Map<CrashState, String> explained = states;
    if (harm == Harm.LEFTOVER) {
      CrashState first =
          Collections.min(
              states.keySet(),
              Comparator.comparing(CrashState::isOnlyPosix)
                  .thenComparing(CrashState::loss)
                  .thenComparingInt(CrashState::point));
      explained = Map.of(first, states.get(first));
    }
    for (Finding finding : Findings.of(run.log(), explained, state -> answer(run, harm, state))) {
      boolean isNote = finding.state().isOnlyPosix() && !plan.isPosixBinding();
      boolean isLeftover = harm == Harm.LEFTOVER;
      Found found =
          new Found(
              reworded(
                  run,
                  isLeftover ? finding.withAdvice(adviceOnLeftovers(states.keySet())) : finding),
              run,
              isLeftover ? states.size() : finding.states(),
              harm == Harm.DAMAGE && passesWithoutPromise(run, finding.state())
                  ? Harm.BROKEN_PROMISE
                  : harm,
              isNote);
      String scope = isNote + " " + harm;
      String cause = scope + (isLeftover ? "" : finding.cause());
      boolean isInLoop = run.failure().filter(call -> call.isInLoop(clean.log())).isPresent();
      String pattern = scope + (isLeftover ? "" : found.harm() + finding.pattern(isInLoop));
      Found same =
          Optional.ofNullable(byCause.getOrDefault(cause, byPattern.get(pattern)))
              .or(
                  () ->
                      ofClean
                          .flatMap(state -> killWithSameCause(run, harm, state))
                          .map(kill -> byCause.get(scope + kill)))
              .orElse(found);
      if (!same.equals(found)) {
        same.absorb(found);
      }
      byCause.put(cause, same);
      byPattern.putIfAbsent(pattern, same);
    }
  }

  /**
   * A command that gives up at a failed call stops there as if it were killed. If that kill does
   * harm too, the failed call is no cause of its own. Returns the cause of the kill.
   */
  private Optional<String> killWithSameCause(Recorded run, Harm harm, CrashState ofClean) {
    if (run.failure().isEmpty() || run.hasSucceeded()) {
      return Optional.empty();
    }
    CrashState kill = ofClean.killedAt(run.failure().get().call());
    return answer(clean, harm, kill)
        .reason()
        .map(
            reason ->
                Findings.of(clean.log(), Map.of(kill, reason), state -> answer(clean, harm, state))
                    .getFirst()
                    .cause());
  }

  private Finding reworded(Recorded run, Finding finding) {
    return run.failure().isPresent() || plan.events().isChosen(Event.KILL)
        ? finding
        : finding.asPowerLoss();
  }

  /** Returns the note that a power loss can undo the finished command. */
  private Optional<Found> undone(List<CrashState> atEnd) {
    Findings.Check check = state -> ask(answers.durable(), clean, clean.at(state));
    Map<CrashState, String> undone = new LinkedHashMap<>();
    atEnd.stream()
        .filter(state -> ask(answers, clean, clean.at(state)).equals(Answer.PASSED))
        .forEach(state -> check.on(state).reason().ifPresent(reason -> undone.put(state, reason)));
    return undone.keySet().stream()
        .max(Comparator.comparingInt(state -> state.fileSystems().size()))
        .map(state -> Findings.of(clean.log(), Map.of(state, undone.get(state)), check).getFirst())
        .map(finding -> new Found(finding, clean, undone.size(), Harm.BROKEN_PROMISE, true));
  }

  /** Returns the harm of a rejected state. It does not yet tell a broken promise from damage. */
  private Harm harm(Recorded run, CrashState state) {
    if (!leftovers.in(state.folder()).isEmpty()
        && withoutLeftovers(run, state).reason().isEmpty()) {
      return Harm.LEFTOVER;
    }
    return answers.rule().hasCopies(run, state.folder()) && !passesWithoutPromise(run, state)
        ? Harm.COPY_REMAINS
        : Harm.DAMAGE;
  }

  private boolean passesWithoutPromise(Recorded run, CrashState state) {
    Question question = run.at(state);
    return (question.said().length > 0 || question.exit().isPresent())
        && ask(answers, run, Question.of(leftovers.removedFrom(state.folder())))
            .equals(Answer.PASSED);
  }

  /** Rejects only the states with one kind of harm. */
  private Answer answer(Recorded run, Harm harm, CrashState state) {
    Answer answer = ask(answers, run, run.at(state));
    return answer
        .reason()
        .map(
            reason ->
                harm(run, state) == harm
                    ? Answer.failed(reason(run, state, reason))
                    : Answer.PASSED)
        .orElse(answer);
  }

  /** A check that stops at a stale lock does not get to say what else is wrong. */
  private String reason(Recorded run, CrashState state, String given) {
    List<String> files = leftovers.in(state.folder());
    return files.isEmpty()
        ? given
        : withoutLeftovers(run, state)
            .reason()
            .filter(other -> !other.equals(given))
            .map(other -> other + " (once " + names(files) + " removed)")
            .orElse(given);
  }

  private Answer withoutLeftovers(Recorded run, CrashState state) {
    return ask(answers, run, run.at(state).with(leftovers.removedFrom(state.folder())));
  }

  private String adviceOnLeftovers(Set<CrashState> states) {
    List<String> files =
        states.stream()
            .flatMap(state -> leftovers.in(state.folder()).stream())
            .distinct()
            .sorted()
            .toList();
    return "The state passes once %s removed. Remove such files at the next start, or in the check."
        .formatted(names(files));
  }

  private static String names(List<String> files) {
    return CrashText.some(files, MAX_NAMED_FILES) + (files.size() == 1 ? " is" : " are");
  }

  private Answer ask(Answers of, Recorded run, Question question) {
    try {
      return of.of(worker, run, question, deadline);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ClusterException.failed("interrupted");
    }
  }
}
