package io.mq.ctl.crash.drive;

import io.mq.ctl.crash.drive.Examination.FirstRun;
import io.mq.ctl.crash.drive.record.Originals;
import io.mq.ctl.crash.drive.worker.Job;
import io.mq.ctl.crash.drive.worker.LiveWorker;
import io.mq.ctl.crash.drive.worker.Stage;
import io.mq.ctl.crash.drive.worker.Worker;
import io.mq.ctl.crash.drive.worker.Workers;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Intervention;
import io.mq.ctl.crash.events.Recording;
import io.mq.ctl.crash.events.Untested;
import io.mq.ctl.crash.judge.CrashResult;
import io.mq.ctl.crash.judge.Warning;
import io.mq.ctl.crash.judge.model.Agenda;
import io.mq.ctl.crash.judge.model.Doubt;
import io.mq.ctl.crash.plan.CommandInput;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.crash.plan.InputRelay;
import io.mq.ctl.crash.plan.Roots;
import io.mq.ctl.crash.store.Checkpoint;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One test of a command: records it on this machine, and hands the record to an {@link
 * Examination}.
 */
public final class CrashRun {

  /** Each run that the test's mounts stop, or that moves in unseen files, is repeated. */
  private static final int MAX_ATTEMPTS = 50;

  /** From here on, an exit code says that a program could not run, or was killed. */
  private static final int FIRST_CODE_OF_SHELL = 126;

  /** What a test leaves. It has no checkpoint if no state was checked. */
  public record End(CrashResult result, Optional<Checkpoint> checkpoint) {}

  private final CrashPlan plan;
  private final Progress progress;
  private final List<LiveWorker> workers = new ArrayList<>();
  private final List<Doubt> doubts = new ArrayList<>();
  private final List<Warning> warnings = new ArrayList<>();
  private final long began = System.nanoTime();
  private long deadline;
  private Untested ofSetup = Untested.NONE;

  private CrashRun(CrashPlan plan, Progress progress) {
    this.plan = plan;
    this.progress = progress;
    deadline = began + plan.time().toNanos();
  }

  /**
   * Runs a test, and leaves no process and no temporary file behind. An interrupt after the first
   * recording ends it early, with what is known.
   *
   * @throws ClusterException if the setup, the command or the check fails without any crash
   */
  public static End run(CrashPlan plan, Progress progress)
      throws IOException, InterruptedException {
    CrashRun test = new CrashRun(plan, progress);
    try (Stage stage = Stage.open(plan.places(), plan.allowsNetwork(), plan.environment())) {
      try {
        for (int number = 1; number <= plan.jobs(); number++) {
          test.workers.add(new LiveWorker(plan, stage, number));
        }
        return test.run(stage);
      } finally {
        // Deleting a large copy takes a while.
        test.workers.parallelStream().forEach(Worker::close);
      }
    }
  }

  private End run(Stage stage) throws IOException, InterruptedException {
    Folder real = LiveWorker.read(() -> Originals.survey(stage.roots()), plan.places().text());
    FirstRun first = record(stage, setUp(stage, real));
    Recording recording = first.recording();
    boolean isUsable = isUsable(recording, first.ending(), stage);
    Examination examination = new Examination(plan, workers, first, progress, deadline);
    examination.note(doubts, warnings);
    if (!isUsable || !examination.prepare()) {
      return new End(examination.result(began), Optional.empty());
    }
    Set<Path> read = stage.withoutOwn(recording.outside().read());
    Checkpoint.Digests test = Checkpoint.digests(plan, real, read, examination.rule());
    Optional<Checkpoint> earlier =
        plan.earlierRuns().isPresent()
            ? Checkpoint.find(plan.earlierRuns().get(), test.toFind(plan.input()))
            : Optional.empty();
    long fingerprint = Agenda.fingerprint(recording.log());
    Set<Long> passed = examination.examine(passedEarlier(earlier, fingerprint, first));
    String digest = test.toSave(plan.input(), earlier);
    return new End(
        examination.result(began),
        Optional.of(
            new Checkpoint(digest, recording.log().initial().identity(), fingerprint, passed)));
  }

  /** Returns the folder on which the command starts. */
  private Folder setUp(Stage stage, Folder real) throws IOException, InterruptedException {
    stage.expect(real);
    Folder start = real;
    if (plan.setup().isPresent()) {
      start = workers.getFirst().setUp(real, plan.setup().get(), deadline);
      ofSetup = workers.getFirst().passOnSetup();
      stage.expect(start);
    } else if (stage.isLarge()) {
      Workers.each(workers.subList(0, Math.min(2, workers.size())), it -> it.prepare(real));
    }
    if (!ofSetup.isEmpty()) {
      warnings.add(new Warning.SetupDiscarded(ofSetup));
    }
    return start;
  }

  /** Returns the keys of what has passed in an unfinished run of this test. */
  private Set<Long> passedEarlier(Optional<Checkpoint> earlier, long fingerprint, FirstRun first)
      throws IOException, InterruptedException {
    Folder start = first.recording().log().initial();
    if (earlier.isPresent()
        && earlier.get().start() == start.identity()
        && earlier.get().recording() != fingerprint) {
      // Either the program has changed, or each run writes other bytes, if only the time of day.
      first.awaitLaterSecond();
      Recording again = workers.getFirst().record(start, Intervention.NONE, deadline);
      if (!again.exit().equals(first.recording().exit())
          || Agenda.fingerprint(again.log()) == fingerprint) {
        progress.note("The command may have changed since the last run, so the test starts again.");
        return Set.of();
      }
    }
    return earlier.map(Checkpoint::passed).orElse(Set.of());
  }

  /** Runs the command without a fault, and settles its input. */
  private FirstRun record(Stage stage, Folder start) throws IOException, InterruptedException {
    CommandInput input = plan.input();
    if (input.needsTrial()) {
      long trialBegan = System.nanoTime();
      FirstRun trial = record(stage, start, input::trial, deadline + InputRelay.SILENCE.toNanos());
      if (trial.recording().gap().isPresent()
          || trial.recording().end() == Recording.End.TIMED_OUT) {
        return trial; // It may have read only a part of what it needs.
      }
      deadline += System.nanoTime() - trialBegan;
    }
    Path file = stage.scratch().resolve("input");
    input.saveAs(file);
    FirstRun run = record(stage, start, input::follow, deadline);
    if (input.needsAll()) {
      input.takeAll(deadline);
      input.saveAs(file);
      run = record(stage, start, input::follow, deadline);
    }
    input.commit();
    return run;
  }

  /** Repeats a run until the stage suits what the command does outside the folders. */
  private FirstRun record(Stage stage, Folder start, CommandInput.Feed feed, long until)
      throws IOException, InterruptedException {
    LiveWorker first = workers.getFirst();
    for (int attempt = 1; ; attempt++) {
      long runBegan = System.nanoTime();
      Recording run = feed.to(input -> first.record(start, Intervention.NOTE_READS, input, until));
      long endedAt = System.nanoTime();
      if (attempt == MAX_ATTEMPTS || !stage.adapt(run.outside())) {
        Untested ofCommand = first.changedOutside(run.outside().writtenThrough());
        String ending = Job.exit(run.exitCode(), first.lastWords());
        return new FirstRun(run, endedAt - runBegan, endedAt, ending, ofSetup, ofCommand);
      }
    }
  }

  /** Returns false, after noting the doubt, if no state can be made from a recording. */
  private boolean isUsable(Recording recording, String ending, Stage stage) throws IOException {
    int exitCode = recording.exitCode();
    recording.refused().forEach(way -> doubts.add(new Doubt.Refused(way)));
    warnOfLinks(recording.log().last());
    if (recording.end() == Recording.End.LEFT_PROCESSES) {
      warnings.add(Warning.Plain.LEFT_PROCESSES);
    }
    boolean isIdle =
        recording.log().calls().stream()
            .allMatch(call -> call instanceof Call.Print || call instanceof Call.Sync);
    boolean hasFailed =
        exitCode >= FIRST_CODE_OF_SHELL
            || (exitCode != 0
                && recording.log().last().identity() == recording.log().initial().identity());
    Optional<Path> mount = stage.innerMountOf(recording.log());
    if (recording.gap().isPresent()) {
      doubts.add(new Doubt.Gap(recording.gap().get(), false));
    } else if (recording.end() == Recording.End.TIMED_OUT) {
      doubts.add(Doubt.Plain.TIMED_OUT);
    } else if (hasFailed && recording.refused().isEmpty()) {
      throw ClusterException.usage(
          "the command must succeed without a crash, but it "
              + ending
              + ofSetup.hint("setup")
              + plan.networkHint());
    } else if (mount.isPresent()) {
      doubts.add(new Doubt.InnerMount(mount.get()));
    } else if (isIdle) {
      doubts.add(Doubt.Plain.IDLE);
    } else {
      return exitCode == 0 || recording.refused().isEmpty();
    }
    return false;
  }

  private void warnOfLinks(Folder folder) {
    Roots roots = plan.places().roots();
    for (Folder.Entry entry : folder.entries()) {
      if (entry.inode() instanceof Inode.Symlink(String target)
          && !roots.contains(
              roots.base().resolve(entry.path()).resolveSibling(target).normalize())) {
        warnings.add(new Warning.LinkLeadsOut(entry.path()));
        return;
      }
    }
  }
}
