package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.Call;
import io.mq.ctl.crash.model.CallLog;
import io.mq.ctl.crash.model.CrashState;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Turns rejected states into findings, and verifies each while nothing else runs. */
final class Explainer {

  private final CrashPlan plan;
  private final Worker worker;
  private final Answers answers;
  private final Folder start;
  private final long deadline;
  private final List<String> doubts = new ArrayList<>();

  Explainer(CrashPlan plan, Worker worker, Answers answers, Folder start, long deadline) {
    this.plan = plan;
    this.worker = worker;
    this.answers = answers;
    this.start = start;
    this.deadline = deadline;
  }

  List<String> doubts() {
    return doubts;
  }

  /** Returns one finding for each cause: violations first, and notes last. */
  List<Found> explain(List<Rejected> runs) throws IOException, InterruptedException {
    // A third of the time is kept for what follows, which matters more than a tried fix.
    long modelDeadline = deadline - (deadline - System.nanoTime()) / 3;
    Map<String, Found> byCause = new LinkedHashMap<>();
    for (Rejected run : runs) {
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
      Answer again = answers.ask(worker, found.finding().state().folder(), found.said(), until);
      if (again.isKnown() && again.reason().isEmpty()) {
        doubts.add(
            "the check rejected a state (%s), but passed it when it ran alone; try --jobs 1"
                .formatted(found.finding().reason()));
      } else if (again.isKnown() || doubts.isEmpty()) {
        kept.add(isOfPlainKill(found) ? found.withRealKill(kill(found)) : found);
      }
    }
    return kept;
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
    Intervention kill = new Intervention.Kill(found.finding().state().point());
    Recording run = worker.record(start, kill, deadline);
    if (!run.isHit() || run.gap().isPresent()) {
      return Optional.empty();
    }
    // Without a gap, the log has been compared with the real folder.
    CallLog log = run.log();
    long until = System.nanoTime() + 2 * answers.limit().toNanos();
    Answer answer = answers.ask(worker, log.last(), log.output(), until);
    String after = log.calls().isEmpty() ? "the start" : log.calls().getLast().text();
    return Optional.of(new RealKill(log.calls().size(), after, answer.reason()));
  }
}
