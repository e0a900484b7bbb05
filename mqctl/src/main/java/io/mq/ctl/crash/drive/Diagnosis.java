package io.mq.ctl.crash.drive;

import io.mq.ctl.crash.drive.worker.Worker;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.judge.model.CrashState;
import io.mq.ctl.crash.judge.model.Findings.Answer;
import io.mq.ctl.crash.judge.model.Leftovers;
import io.mq.ctl.crash.judge.rule.Answers;
import io.mq.ctl.crash.judge.rule.Damage;
import io.mq.ctl.crash.judge.rule.Harm;
import io.mq.ctl.crash.judge.rule.OldOrNew;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Excerpt;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Says what is wrong with states, by the rule or by the user's process. Not thread-safe. */
final class Diagnosis {
  private static final int MAX_NAMED_FILES = 3;

  private final Worker worker;
  private final Answers answers;
  private final OldOrNew files;
  private final Leftovers leftovers;
  private long deadline;

  Diagnosis(Worker worker, Answers answers, OldOrNew files, Recorded clean) {
    this.worker = worker;
    this.answers = answers;
    this.files = files;
    leftovers = new Leftovers(clean.log());
  }

  void until(long nanos) {
    deadline = nanos;
  }

  void learnLeftovers(Search.Rejected clean) {
    if (!isOfFiles()) {
      leftovers.learn(
          clean.states().keySet(),
          (state, folder) ->
              ask(answers, clean.run(), state.in(clean.run()).with(folder)).equals(Answer.PASSED));
    }
  }

  boolean isOfFiles() {
    return answers.rule().equals(files);
  }

  /**
   * Returns the damages of a rejected state. That of a process is not yet told from a broken
   * promise.
   */
  List<Damage> of(Recorded run, CrashState state, String reason) {
    if (!isOfFiles()) {
      boolean isLeftover =
          !leftovers.in(state.folder()).isEmpty()
              && withoutLeftovers(run, state).reason().isEmpty();
      return List.of(said(isLeftover ? Harm.LEFTOVER : Harm.DAMAGE, run, state, reason));
    }
    List<Damage> all = new ArrayList<>(files.damages(run, state.folder()));
    if (answers.mustBeDone(run, state.in(run))) {
      Set<String> convicted =
          all.stream()
              .filter(it -> !it.harm().isDoubt())
              .map(Damage::file)
              .collect(Collectors.toSet());
      files.undone(run, state.in(run)).stream()
          .filter(it -> !convicted.contains(it.file()))
          .forEach(all::add);
    }
    return all;
  }

  boolean passesWithoutPromise(Recorded run, CrashState state) {
    Question question = state.in(run);
    return (question.said().length > 0 || question.exit().isPresent())
        && ask(answers, run, Question.of(leftovers.removedFrom(state.folder())))
            .equals(Answer.PASSED);
  }

  /** A check that stops at a stale lock does not get to say what else is wrong. */
  private Damage said(Harm harm, Recorded run, CrashState state, String given) {
    List<String> files = leftovers.in(state.folder());
    return (files.isEmpty() ? Optional.<String>empty() : withoutLeftovers(run, state).reason())
        .filter(other -> !other.equals(given))
        .map(other -> Damage.said(harm, other, " (once " + names(files) + " removed)"))
        .orElse(Damage.said(harm, given, ""));
  }

  private Answer withoutLeftovers(Recorded run, CrashState state) {
    return ask(answers, run, state.in(run).with(leftovers.removedFrom(state.folder())));
  }

  String adviceOnLeftovers(Set<CrashState> states) {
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
    return Excerpt.some(files, MAX_NAMED_FILES) + (files.size() == 1 ? " is" : " are");
  }

  Answer ask(Answers of, Recorded run, Question question) {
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
