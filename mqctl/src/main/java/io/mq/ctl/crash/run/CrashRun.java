package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.Call;
import io.mq.ctl.crash.model.CallLog;
import io.mq.ctl.crash.model.Findings.Answer;
import io.mq.ctl.crash.model.Folder;
import io.mq.ctl.crash.model.Inode;
import io.mq.ctl.crash.record.Intervention;
import io.mq.ctl.crash.record.Recording;
import io.mq.ctl.crash.record.Roots;
import io.mq.ctl.crash.run.CrashResult.Coverage;
import io.mq.ctl.crash.run.CrashResult.Found;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/** One test of a command: records it, searches its states, and explains what the check rejects. */
public final class CrashRun {

  /** By default, a check hangs if it takes this many times as long as without a crash. */
  private static final int HANG_FACTOR = 20;

  private static final Duration MIN_HANG = Duration.ofSeconds(10);

  /** Each run that the test's mounts stop, or that moves in unseen files, is repeated. */
  private static final int MAX_ATTEMPTS = 50;

  private final CrashPlan plan;
  private final Progress progress;
  private final List<Worker> workers = new ArrayList<>();
  private final List<String> doubts = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final long began = System.nanoTime();
  private final long deadline;
  private long commandNanos;
  private Untested ofSetup = Untested.NONE;
  private Untested ofCommand = Untested.NONE;

  private CrashRun(CrashPlan plan, Progress progress) {
    this.plan = plan;
    this.progress = progress;
    deadline = began + plan.time().toNanos();
  }

  /**
   * Runs a test, and leaves no process and no temporary file behind.
   *
   * @throws ClusterException if the setup, the command or the check fails without any crash
   */
  public static CrashResult run(CrashPlan plan, Progress progress)
      throws IOException, InterruptedException {
    CrashRun test = new CrashRun(plan, progress);
    try (Stage stage = Stage.open(plan.places(), plan.environment())) {
      try {
        for (int number = 1; number <= plan.jobs(); number++) {
          test.workers.add(new Worker(plan, stage, number));
        }
        return test.run(stage);
      } finally {
        test.workers.forEach(Worker::close);
      }
    }
  }

  private CrashResult run(Stage stage) throws IOException, InterruptedException {
    Worker first = workers.getFirst();
    Folder start = Worker.read(stage.roots(), plan.places().text());
    if (plan.setup().isPresent()) {
      start = first.setUp(start, plan.setup().get(), deadline);
      ofSetup = first.changedOutside(Set.of());
    }
    if (!ofSetup.isEmpty()) {
      warnings.add(discarded("setup", ofSetup) + ", which was discarded");
    }
    Recording recording = record(stage, start);
    CallLog log = recording.log();
    if (!isUsable(recording)) {
      return result(log, Coverage.none(log), List.of());
    }
    Optional<Answers> answers = tryCheck(log);
    if (answers.isEmpty()) {
      return result(log, Coverage.none(log), List.of());
    }
    Search search = new Search(plan, answers.get(), start, log, commandNanos, deadline);
    Coverage all = search.coverage();
    progress.note(
        "Recorded %d calls; checking %d states and %d failed calls."
            .formatted(all.calls(), all.states().total(), all.failedCalls().total()));
    keepOneWorkerIfChecksCollide(answers.get(), log);
    onAllWorkers(
        worker -> {
          if (worker.equals(first)) {
            tryEmptyFolder(worker, answers.get(), log);
          }
          search.work(worker);
        });
    workers.stream().skip(1).forEach(Worker::close);
    long explainNanos = Math.max(deadline - System.nanoTime(), plan.time().toNanos() / 4);
    Explainer explainer =
        new Explainer(
            plan,
            first,
            answers.get(),
            start,
            recording.outside().isTouched(),
            System.nanoTime() + explainNanos);
    List<Found> findings = explainer.explain(search.rejected());
    doubts.addAll(explainer.doubts());
    doubts.addAll(search.doubts());
    if (recording.journalsOverlap()) {
      doubts.add(
          "the command changes folders on two file systems with no sync of the first in between,"
              + " and not all that they can lose independently was tried; put them on one");
    }
    warnings.addAll(search.warnings());
    return result(log, search.coverage(), findings);
  }

  /** Runs the command without a fault, until the stage suits what it does outside the folders. */
  private Recording record(Stage stage, Folder start) throws IOException, InterruptedException {
    Worker first = workers.getFirst();
    Recording recording;
    int attempts = 0;
    do {
      long recordingBegan = System.nanoTime();
      recording = first.record(start, new Intervention.None(), deadline);
      commandNanos = System.nanoTime() - recordingBegan;
    } while (++attempts < MAX_ATTEMPTS && stage.adapt(recording.outside()));
    ofCommand = first.changedOutside(recording.outside().writtenThrough());
    return recording;
  }

  /** Returns false, after noting the doubt, if no state can be made from a recording. */
  private boolean isUsable(Recording recording) throws IOException {
    for (String way : recording.refused()) {
      doubts.add(
          "the command asked for %s, whose writes mqctl cannot see, and was refused; turn that off"
              .formatted(way));
    }
    warnOfLinks(recording.log().last());
    if (recording.end() == Recording.End.LEFT_PROCESSES) {
      warnings.add("the command left processes running, which were killed after 2s");
    }
    if (recording.gap().isPresent()) {
      doubts.add(recording.gap().get());
    } else if (recording.end() == Recording.End.TIMED_OUT) {
      doubts.add("the command did not end within %s; raise --time".formatted(time()));
    } else if (recording.exitCode() != 0 && recording.refused().isEmpty()) {
      throw ClusterException.usage(
          "the command must succeed without a crash, but it "
              + Job.exit(recording.exitCode(), workers.getFirst().lastWords())
              + hint("setup", ofSetup));
    } else if (recording.log().calls().stream()
        .allMatch(call -> call instanceof Call.Print || call instanceof Call.Sync)) {
      doubts.add("the command changed nothing in " + plan.places().text());
    } else {
      return recording.exitCode() == 0;
    }
    return false;
  }

  private static String discarded(String who, Untested files) {
    return "the %s changed %s outside the tested folders".formatted(who, files.text(3));
  }

  /** Tells a user whose programs pass files to each other outside the folders why they fail. */
  private static String hint(String who, Untested files) {
    return files.isEmpty()
        ? ""
        : "; %s, and later runs see that only with --data or --writable"
            .formatted(discarded(who, files));
  }

  private void warnOfLinks(Folder folder) {
    Roots roots = plan.places().roots();
    for (Folder.Entry entry : folder.entries()) {
      if (entry.inode() instanceof Inode.Symlink(String target)
          && !roots.contains(
              roots.base().resolve(entry.path()).resolveSibling(target).normalize())) {
        warnings.add(
            entry.path() + " leads out of the folder; what is written there is not tested");
        return;
      }
    }
  }

  /** Runs the check on what the command leaves without a crash, and derives its time limit. */
  private Optional<Answers> tryCheck(CallLog log) throws IOException, InterruptedException {
    Duration limit = plan.checkTimeout().orElse(Collections.max(List.of(plan.time(), MIN_HANG)));
    long checkBegan = System.nanoTime();
    Optional<String> reason;
    try {
      reason = workers.getFirst().checker().check(log.last(), log.output(), limit);
    } catch (Checker.Timeout e) {
      reason = Optional.of(Answers.hangs(limit));
    }
    if (reason.isPresent() && !doubts.isEmpty()) {
      return Optional.empty();
    } else if (reason.isPresent()) {
      throw ClusterException.usage(
          "the check must pass without a crash, but it failed: "
              + reason.get()
              + hint("setup", ofSetup)
              + hint("command", ofCommand));
    }
    Duration patience = Duration.ofNanos(HANG_FACTOR * (System.nanoTime() - checkBegan));
    return Optional.of(
        new Answers(plan.checkTimeout().orElse(Collections.max(List.of(patience, MIN_HANG)))));
  }

  /** Checks that share a port or a file would fail for no fault of the state, or pass for none. */
  private void keepOneWorkerIfChecksCollide(Answers answers, CallLog log)
      throws IOException, InterruptedException {
    if (workers.size() == 1) {
      return;
    }
    Folder last = log.last();
    AtomicBoolean collides = new AtomicBoolean();
    onAllWorkers(
        worker -> {
          if (answers.ask(worker.checker(), last, log.output(), deadline).reason().isPresent()) {
            collides.set(true);
          }
        });
    if (collides.get()) {
      workers.forEach(Worker::close);
      workers.subList(1, workers.size()).clear();
      warnings.add("checks that run at once disturb each other, so one runs at a time");
    }
  }

  private void onAllWorkers(Worker.Task work) throws IOException, InterruptedException {
    List<Callable<Boolean>> tasks = new ArrayList<>();
    for (Worker worker : workers) {
      tasks.add(
          () -> {
            work.run(worker);
            return true;
          });
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(tasks.size())) {
      for (Future<Boolean> task : threads.invokeAll(tasks)) {
        task.get();
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException problem) {
        throw problem;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  private void tryEmptyFolder(Worker worker, Answers answers, CallLog log)
      throws IOException, InterruptedException {
    // A check may well wait for a file that never comes, which must not use up the time.
    long until = System.nanoTime() + answers.limit().toNanos() / 4;
    Answer answer =
        answers.ask(worker.checker(), Folder.empty(), log.output(), Math.min(until, deadline));
    if (answer.equals(Answer.PASSED)) {
      warnings.add("the check passes even on an empty folder, so it may notice no loss of data");
    }
  }

  private String time() {
    return Answers.words(plan.time());
  }

  private CrashResult result(CallLog log, Coverage coverage, List<Found> findings) {
    Duration time = Duration.ofNanos(System.nanoTime() - began);
    return new CrashResult(
        plan, log, coverage, findings, List.copyOf(doubts), List.copyOf(warnings), ofCommand, time);
  }
}
