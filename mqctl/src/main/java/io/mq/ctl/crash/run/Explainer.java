package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.Call;
import io.mq.ctl.crash.model.CallLog;
import io.mq.ctl.crash.model.CrashState;
import io.mq.ctl.crash.model.Failure;
import io.mq.ctl.crash.model.Finding;
import io.mq.ctl.crash.model.Findings;
import io.mq.ctl.crash.model.Findings.Answer;
import io.mq.ctl.crash.model.Folder;
import io.mq.ctl.crash.record.Intervention;
import io.mq.ctl.crash.record.Recording;
import io.mq.ctl.crash.run.CrashResult.Found;
import io.mq.ctl.crash.run.CrashResult.RealKill;
import io.mq.ctl.crash.run.Search.Rejected;
import io.mq.ctl.disk.Loss;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Turns rejected states into findings, and verifies each while nothing else runs. */
final class Explainer {

  private final CrashPlan plan;
  private final Worker worker;
  private final Answers answers;
  private final Folder start;
  private final boolean writesOutside;
  private final long deadline;
  private final IdentityHashMap<CallLog, Optional<Failure>> failures = new IdentityHashMap<>();
  private final Set<String> doubts = new LinkedHashSet<>();

  Explainer(
      CrashPlan plan,
      Worker worker,
      Answers answers,
      Folder start,
      boolean writesOutside,
      long deadline) {
    this.plan = plan;
    this.worker = worker;
    this.answers = answers;
    this.start = start;
    this.writesOutside = writesOutside;
    this.deadline = deadline;
  }

  List<String> doubts() {
    return List.copyOf(doubts);
  }

  /** Returns one finding for each cause: violations first, and notes last. */
  List<Found> explain(List<Rejected> runs) throws IOException, InterruptedException {
    // A third of the time is kept for what follows, which matters more than a tried fix.
    long modelDeadline = deadline - (deadline - System.nanoTime()) / 3;
    Map<String, Found> byCause = new LinkedHashMap<>();
    for (Rejected run : runs) {
      failures.put(run.log(), run.failure());
      byte[] output = run.log().output();
      for (Finding finding :
          Findings.of(run.log(), run.states(), state -> answer(state, output, modelDeadline))) {
        boolean isNote = finding.state().isOnlyPosix() && !plan.isPosixBinding();
        byCause.merge(
            isNote + finding.cause(),
            new Found(finding, run.log(), finding.states(), isNote, Optional.empty()),
            (first, again) -> first.withStates(first.states() + again.states()));
      }
    }
    List<Found> all = new ArrayList<>(byCause.values());
    all.sort(Comparator.comparing(Found::isNote).thenComparing(f -> f.finding().isBeforeOutput()));
    return verified(all);
  }

  private Answer answer(CrashState state, byte[] output, long until) {
    try {
      return answers.of(worker, state, output, until);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ClusterException.failed("interrupted");
    }
  }

  /**
   * Checks that run at once can disturb each other, as over a fixed port. So a violation needs a
   * state that fails again alone, in a new process, and gets the time that this takes.
   */
  private List<Found> verified(List<Found> all) throws IOException, InterruptedException {
    List<Found> kept = new ArrayList<>();
    for (Found found : all) {
      if (found.isNote()) {
        kept.add(found);
        continue;
      }
      worker.checker().close();
      long until = kept.isEmpty() ? System.nanoTime() + 2 * answers.limit().toNanos() : deadline;
      Answer again =
          answers.ask(worker.checker(), found.finding().state().folder(), found.said(), until);
      if (again.isKnown() && again.reason().isEmpty()) {
        doubts.add(
            "the check rejected a state (%s), but passed it when it ran alone; try --jobs 1"
                .formatted(found.finding().reason()));
      } else if ((again.isKnown() || doubts.isEmpty())
          && failsWithFilesOutside(found, kept.isEmpty())) {
        kept.add(isOfPlainKill(found) ? found.withRealKill(kill(found)) : found);
      }
    }
    return kept;
  }

  /**
   * A check does not see what the command wrote outside, such as a journal from which it would
   * recover. So the command runs again up to the crash, and the check gets the state beside those
   * files. Returns false, after noting the doubt, unless it still fails.
   */
  private boolean failsWithFilesOutside(Found found, boolean isFirst)
      throws IOException, InterruptedException {
    if (!writesOutside || (!isFirst && System.nanoTime() - deadline >= 0)) {
      return true;
    }
    long until = isFirst ? System.nanoTime() + plan.time().toNanos() : deadline;
    CrashState state = found.finding().state();
    Recording run =
        worker.record(
            start, new Intervention.Kill(state.point(), failures.get(found.log())), until);
    Untested outside = worker.changedOutside(Set.of());
    Answer answer = Answer.UNKNOWN;
    if (run.end() != Recording.End.TIMED_OUT && outside.isEmpty()) {
      return true;
    } else if (run.end() != Recording.End.TIMED_OUT) {
      try (Checker checker = worker.checkerAfterCommand()) {
        long limit = System.nanoTime() + 2 * answers.limit().toNanos();
        answer = answers.ask(checker, state.folder(), found.said(), limit);
      }
    }
    if (!answer.isKnown() && !isFirst) {
      return true; // The verdict rests on the first finding.
    } else if (!answer.isKnown()) {
      doubts.add("the time ran out before a finding was verified; raise --time");
    } else if (answer.reason().isEmpty()) {
      doubts.add(
          "the check rejected a state (%s), but passed it with the command's changes to %s; name their folder with --data"
              .formatted(found.finding().reason(), outside.text(3)));
    }
    return answer.reason().isPresent();
  }

  private static boolean isOfPlainKill(Found found) {
    return found.finding().state().loss() == Loss.KILL
        && found.log().calls().stream().noneMatch(Call.Failed.class::isInstance);
  }

  /** Runs the command again, and kills it where the finding has its crash. */
  private Optional<RealKill> kill(Found found) throws IOException, InterruptedException {
    if (System.nanoTime() - deadline >= 0) {
      return Optional.empty();
    }
    Intervention kill = new Intervention.Kill(found.finding().state().point(), Optional.empty());
    Recording run = worker.record(start, kill, deadline);
    if (!run.isHit() || run.gap().isPresent()) {
      return Optional.empty();
    }
    // Without a gap, the log has been compared with the real folder.
    CallLog log = run.log();
    long until = System.nanoTime() + 2 * answers.limit().toNanos();
    Answer answer = answers.ask(worker.checker(), log.last(), log.output(), until);
    String after = log.calls().isEmpty() ? "the start" : log.calls().getLast().text();
    return Optional.of(new RealKill(log.calls().size(), after, answer.reason()));
  }
}
