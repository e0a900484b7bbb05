package io.mq.ctl.crash.judge;

import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.judge.model.Advice;
import io.mq.ctl.crash.judge.model.CrashState;
import io.mq.ctl.crash.judge.model.Damage;
import io.mq.ctl.crash.judge.model.Findings.Answer;
import io.mq.ctl.crash.judge.model.Harm;
import io.mq.ctl.crash.judge.model.Leftovers;
import io.mq.ctl.crash.judge.rule.OldOrNew;
import io.mq.ctl.crash.plan.CrashPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Says what is wrong with states, by the rule or by the user's process. Not thread-safe. */
final class Diagnosis {
  private final CrashPlan.Criterion criterion;
  private final OldOrNew files;
  private final Leftovers leftovers;
  private Readings readings;

  Diagnosis(CrashPlan.Criterion criterion, OldOrNew files, Recorded clean) {
    this.criterion = criterion;
    this.files = files;
    leftovers = new Leftovers(clean.log());
  }

  void use(Readings next) {
    readings = next;
  }

  void learnLeftovers(Rejected clean) {
    if (!criterion.isOfFiles()) {
      leftovers.learn(
          clean.states().keySet(),
          (state, folder) ->
              ask(clean.run(), state.in(clean.run()).with(folder)).equals(Answer.PASSED));
    }
  }

  /**
   * Returns the damages of a rejected state. That of a process is not yet told from a broken
   * promise.
   */
  List<Damage> of(Recorded run, CrashState state, Damage reason) {
    if (reason instanceof Damage.OfProcess given) {
      boolean isLeftover =
          !leftovers.in(state.folder()).isEmpty()
              && withoutLeftovers(run, state).reason().isEmpty();
      return List.of(said(isLeftover ? Harm.LEFTOVER : Harm.DAMAGE, run, state, given));
    }
    List<Damage> all = new ArrayList<>(files.damages(run, state.folder()));
    if (criterion.isDurable() && run.hasSucceededAt(state.in(run))) {
      Set<String> convicted =
          all.stream()
              .filter(it -> !it.harm().isDoubt())
              .map(Damage::file)
              .collect(Collectors.toSet());
      files.undone(run, state.in(run)).stream()
          .filter(it -> !convicted.contains(it.file()))
          .forEach(all::add);
    }
    return List.copyOf(all);
  }

  boolean passesWithoutPromise(Recorded run, CrashState state) {
    Question question = state.in(run);
    return (question.said().length > 0 || question.exit().isPresent())
        && ask(run, Question.of(leftovers.removedFrom(state.folder()))).equals(Answer.PASSED);
  }

  /** A check that stops at a stale lock does not get to say what else is wrong. */
  private Damage said(Harm harm, Recorded run, CrashState state, Damage.OfProcess given) {
    List<String> files = leftovers.in(state.folder());
    return !files.isEmpty()
            && withoutLeftovers(run, state).reason().orElse(given) instanceof Damage.OfProcess other
            && !other.said().equals(given.said())
        ? new Damage.OfProcess(harm, other.objection(), other.outcome(), files)
        : new Damage.OfProcess(harm, given.objection(), given.outcome(), List.of());
  }

  private Answer withoutLeftovers(Recorded run, CrashState state) {
    return ask(run, state.in(run).with(leftovers.removedFrom(state.folder())));
  }

  Advice adviceOnLeftovers(Set<CrashState> states) {
    return new Advice.Remove(
        states.stream()
            .flatMap(state -> leftovers.in(state.folder()).stream())
            .distinct()
            .sorted()
            .toList());
  }

  Answer ask(Recorded run, Question question) {
    return readings.of(run, question, criterion.isDurable());
  }
}
