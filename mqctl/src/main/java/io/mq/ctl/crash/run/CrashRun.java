package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.Agenda;
import io.mq.ctl.crash.model.Call;
import io.mq.ctl.crash.model.CallLog;
import io.mq.ctl.crash.model.Findings.Answer;
import io.mq.ctl.crash.model.Folder;
import io.mq.ctl.crash.model.Inode;
import io.mq.ctl.crash.model.Trees;
import io.mq.ctl.crash.record.Intervention;
import io.mq.ctl.crash.record.Originals;
import io.mq.ctl.crash.record.Recording;
import io.mq.ctl.crash.record.Roots;
import io.mq.ctl.crash.run.CrashResult.Coverage;
import io.mq.ctl.crash.run.CrashResult.Found;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** One test of a command: records it, searches its states, and explains what the check rejects. */
public final class CrashRun {

  /** After Ctrl-C, the findings get this long to be explained, and each step to be verified. */
  private static final Duration HURRY = Duration.ofSeconds(4);

  private static final Duration HURRIED_STEP = Duration.ofSeconds(12);

  /** Each run that the test's mounts stop, or that moves in unseen files, is repeated. */
  private static final int MAX_ATTEMPTS = 50;

  /** From here on, an exit code says that a program could not run, or was killed. */
  private static final int FIRST_CODE_OF_SHELL = 126;

  private final CrashPlan plan;
  private final Progress progress;
  private final List<Worker> workers = new ArrayList<>();
  private final List<String> doubts = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final long began = System.nanoTime();
  private long deadline;
  private OldOrNew files;
  private int exitCode;
  private String ending;
  private long commandNanos;
  private long recordedAt;
  private boolean wasInterrupted;
  private Buffering buffering = Buffering.NONE;
  private Optional<Checkpoint> checkpoint = Optional.empty();
  private Untested ofSetup = Untested.NONE;
  private Untested ofCommand = Untested.NONE;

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
        // Deleting a large copy takes a while.
        test.workers.parallelStream().forEach(Worker::close);
      }
    }
  }

  private CrashResult run(Stage stage) throws IOException, InterruptedException {
    Folder real = Worker.read(() -> Originals.survey(stage.roots()), plan.places().text());
    Recording recording = record(stage, setUp(stage, real));
    Recorded clean = Recorded.of(recording, Optional.empty());
    files = new OldOrNew(clean, recording.reads(), plan.ignored());
    exitCode = recording.exitCode();
    Optional<Answers> answers = isUsable(recording, stage) ? calibrate(clean) : Optional.empty();
    if (answers.isEmpty()) {
      return result(clean.log(), Coverage.none(clean.log()), List.of());
    }
    if (recording.journalsOverlap() && plan.events().isChosen(Event.POWER_LOSS)) {
      doubts.add(
          "the command changes folders on two file systems with no sync of the first in between,"
              + " and not all that they can lose independently was tried; put them on one");
    }
    doubtFailure(answers.get(), clean, recording.loaded());
    boolean isInDoubt = !doubts.isEmpty();
    Set<Path> read = stage.withoutOwn(recording.outside().read());
    Checkpoint.Digests test = Checkpoint.digests(plan, real, read, answers.get().rule());
    Optional<Checkpoint> earlier =
        plan.earlierRuns().isPresent()
            ? Checkpoint.find(plan.earlierRuns().get(), test.toFind(plan.input()))
            : Optional.empty();
    long fingerprint = Agenda.fingerprint(clean.log());
    Search search =
        new Search(
            plan,
            answers.get(),
            clean,
            passedEarlier(earlier, fingerprint, clean),
            commandNanos,
            deadline);
    List<Found> findings;
    try {
      search(search, answers.get(), clean);
      findings = explain(search, answers.get(), recording);
    } catch (InterruptedException e) {
      wasInterrupted = true;
      search.stop();
      progress.note("Interrupted; saving what is known.");
      workers.forEach(Worker::close);
      findings = explain(search, answers.get(), recording);
    }
    Coverage coverage = search.coverage();
    doubts.addAll(search.doubts());
    warnings.addAll(search.warnings());
    if (coverage.all().work().total() == 0) {
      doubts.add("the command makes no call that can meet the chosen events; choose others");
    }
    checkpoint =
        Optional.of(
            new Checkpoint(
                test.toSave(plan.input(), earlier),
                clean.first().identity(),
                fingerprint,
                coverage.isComplete() ? Set.of() : search.passed()));
    return result(clean.log(), isInDoubt ? coverage.inDoubt() : coverage, findings);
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
      onWorkers(workers.subList(0, Math.min(2, workers.size())), worker -> worker.prepare(real));
    }
    if (!ofSetup.isEmpty()) {
      warnings.add(
          discarded("setup", ofSetup)
              + ", which was discarded, because it is unreadable or more than 256 MiB or 20,000"
              + " files");
    }
    return start;
  }

  /** Returns the keys of what has passed in an unfinished run of this test. */
  private Set<Long> passedEarlier(Optional<Checkpoint> earlier, long fingerprint, Recorded clean)
      throws IOException, InterruptedException {
    if (earlier.isPresent()
        && earlier.get().start() == clean.first().identity()
        && earlier.get().recording() != fingerprint) {
      // Either the program has changed, or each run writes other bytes, if only the time of day.
      TimeUnit.NANOSECONDS.sleep(recordedAt + TimeUnit.SECONDS.toNanos(1) - System.nanoTime());
      Recording again = workers.getFirst().record(clean.first(), new Intervention.None(), deadline);
      if (!Recorded.of(again, Optional.empty()).exit().equals(clean.exit())
          || Agenda.fingerprint(again.log()) == fingerprint) {
        progress.note("The command may have changed since the last run, so the test starts again.");
        return Set.of();
      }
    }
    return earlier.map(Checkpoint::passed).orElse(Set.of());
  }

  private void search(Search search, Answers answers, Recorded clean)
      throws IOException, InterruptedException {
    Coverage all = search.coverage();
    progress.note(
        "Recorded %d calls; checking %d states and %d failed calls of %d kinds%s."
            .formatted(
                all.calls(),
                all.states().total(),
                all.failedCalls().total(),
                all.all().shapes().total(),
                all.all().earlier() == 0
                    ? ""
                    : ", except the " + all.all().earlier() + " that passed earlier"));
    if (plan.criterion().kind() != CrashPlan.Kind.OLD_OR_NEW) {
      keepOneWorkerIfChecksCollide(answers, clean);
    }
    onWorkers(
        workers,
        worker -> {
          if (worker.equals(workers.getFirst())) {
            tryBlindSpots(worker, answers, clean);
          }
          search.work(worker);
        });
  }

  private List<Found> explain(Search search, Answers answers, Recording recording)
      throws IOException, InterruptedException {
    long nanos =
        wasInterrupted
            ? HURRY.toNanos()
            : Math.max(deadline - System.nanoTime(), plan.time().toNanos() / 4);
    long until = System.nanoTime() + nanos;
    Duration grace =
        wasInterrupted
            ? HURRIED_STEP
            : Collections.max(List.of(plan.time(), answers.limit().multipliedBy(2)));
    boolean needsOutside =
        recording.outside().isTouched() && plan.criterion().kind() != CrashPlan.Kind.OLD_OR_NEW;
    List<Search.Rejected> rejected = search.rejected();
    List<Found> findings = new ArrayList<>();
    // A check that stays may hold a port.
    workers.stream().skip(1).forEach(worker -> worker.checker().close());
    onWorkers(
        workers.subList(0, 1),
        worker -> {
          if (rejected.stream().anyMatch(it -> !it.states().isEmpty())
              && rejectsTheStart(worker, answers, rejected.getFirst().run(), grace)) {
            return;
          }
          // A third of the time is kept for verifying, which matters more than a tried fix.
          Grouping grouping =
              new Grouping(
                  plan, worker, answers, files, rejected.getFirst().run(), until - nanos / 3);
          Verifier verifier = new Verifier(worker, answers, needsOutside, until, grace);
          findings.addAll(verifier.verified(grouping.of(rejected, search.statesAtEnd())));
          doubts.addAll(0, verifier.doubts());
          findings.stream()
              .filter(Found::isDoubt)
              .findFirst()
              .ifPresent(it -> doubts.addFirst(CrashText.doubt(it, plan)));
        });
    return findings;
  }

  /** Such a check would convict any command. Notes that doubt. */
  private boolean rejectsTheStart(Worker worker, Answers answers, Recorded clean, Duration grace)
      throws IOException, InterruptedException {
    if (!plan.criterion().isCheck()) {
      return false;
    }
    Optional<String> reason =
        answers
            .ask(
                worker.checker(),
                clean,
                Question.of(clean.first()),
                System.nanoTime() + grace.toNanos())
            .reason();
    reason.ifPresent(
        it ->
            doubts.addFirst(
                "the check fails before the command's first call (%s); let it accept the old data too%s"
                    .formatted(it, hint("setup", ofSetup))));
    return reason.isPresent();
  }

  /** Runs the command without a fault, and settles its input. */
  private Recording record(Stage stage, Folder start) throws IOException, InterruptedException {
    CommandInput input = plan.input();
    if (input.needsTrial()) {
      long trialBegan = System.nanoTime();
      Recording trial = record(stage, start, input::trial, deadline + InputRelay.SILENCE.toNanos());
      if (trial.gap().isPresent() || trial.end() == Recording.End.TIMED_OUT) {
        return trial; // It may have read only a part of what it needs.
      }
      deadline += System.nanoTime() - trialBegan;
    }
    Path file = stage.scratch().resolve("input");
    input.saveAs(file);
    Recording recording = record(stage, start, input::follow, deadline);
    if (input.needsAll()) {
      input.takeAll(deadline);
      input.saveAs(file);
      recording = record(stage, start, input::follow, deadline);
    }
    input.commit();
    return recording;
  }

  /** Repeats a run until the stage suits what the command does outside the folders. */
  private Recording record(Stage stage, Folder start, CommandInput.Feed feed, long until)
      throws IOException, InterruptedException {
    Worker first = workers.getFirst();
    Recording recording;
    int attempts = 0;
    do {
      long recordingBegan = System.nanoTime();
      recording = feed.to(input -> first.record(start, new Intervention.NoteReads(), input, until));
      recordedAt = System.nanoTime();
      commandNanos = recordedAt - recordingBegan;
    } while (++attempts < MAX_ATTEMPTS && stage.adapt(recording.outside()));
    ofCommand = first.changedOutside(recording.outside().writtenThrough());
    ending = Job.exit(recording.exitCode(), first.lastWords());
    return recording;
  }

  /** The states are still searched, because a violation among them is real. */
  private void doubtFailure(Answers answers, Recorded clean, Set<Integer> loaded)
      throws IOException, InterruptedException {
    if (exitCode != 0) {
      FailedCommand command =
          new FailedCommand(plan, workers.getFirst(), answers, clean, loaded, deadline);
      if (command.hasDoneItsWork(recordedAt)) {
        warnings.add("without any crash, the command " + ending);
      } else {
        doubts.addFirst(FailedCommand.doubt(ending));
      }
    }
  }

  /** Returns false, after noting the doubt, if no state can be made from a recording. */
  private boolean isUsable(Recording recording, Stage stage) throws IOException {
    for (String way : recording.refused()) {
      doubts.add(
          "the command asked for %s, whose writes mqctl cannot see, and was refused; turn that off"
              .formatted(way));
    }
    warnOfLinks(recording.log().last());
    if (recording.end() == Recording.End.LEFT_PROCESSES) {
      warnings.add("the command left processes running, which were killed after 2s");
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
      doubts.add(recording.gap().get());
    } else if (recording.end() == Recording.End.TIMED_OUT) {
      doubts.add("the command did not end within %s; raise --time".formatted(time()));
    } else if (hasFailed && recording.refused().isEmpty()) {
      throw ClusterException.usage(
          "the command must succeed without a crash, but it " + ending + hint("setup", ofSetup));
    } else if (mount.isPresent()) {
      doubts.add(
          "the command changes %s, a mount of its own, which the copy lacks; give --data for folders with no mount inside"
              .formatted(mount.get()));
    } else if (isIdle) {
      doubts.add("the command changed nothing in " + plan.places().text());
    } else {
      return exitCode == 0 || recording.refused().isEmpty();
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

  /** Returns nothing, after noting the doubt, if no state can be judged. */
  private Optional<Answers> calibrate(Recorded clean) throws IOException, InterruptedException {
    Answers answers;
    try {
      answers = Calibration.of(plan, workers.getFirst().checker(), clean, files);
    } catch (Calibration.Unfit e) {
      if (doubts.isEmpty()) {
        throw ClusterException.usage(
            e.getMessage() + hint("setup", ofSetup) + hint("command", ofCommand));
      }
      return Optional.empty();
    }
    if (answers.rule() instanceof OldOrNew rule
        && rule.isVacuous()
        && !plan.criterion().isDurable()) {
      if (exitCode != 0) {
        doubts.add(FailedCommand.doubt(ending));
      }
      doubts.add(
          "the command changes no file that exists before and after it, so the rule that such a"
              + " file is old or new tests nothing; add --read, --check or --durable");
      return Optional.empty();
    }
    return Optional.of(answers);
  }

  /** Checks that share a port or a file would fail for no fault of the state, or pass for none. */
  private void keepOneWorkerIfChecksCollide(Answers answers, Recorded clean)
      throws IOException, InterruptedException {
    if (workers.size() == 1) {
      return;
    }
    Set<String> reasons = ConcurrentHashMap.newKeySet();
    onWorkers(
        workers,
        worker ->
            answers
                .ask(worker.checker(), clean, clean.atEnd(), deadline)
                .reason()
                .ifPresent(reasons::add));
    if (!reasons.isEmpty()) {
      workers.forEach(Worker::close);
      workers.subList(1, workers.size()).clear();
      warnings.add(
          "checks that run at once disturb each other (%s), so one runs at a time"
              .formatted(Collections.min(reasons)));
    }
  }

  /** Runs a task on threads of its own, so that an interrupt always arrives here. */
  private static void onWorkers(List<Worker> workers, Worker.Task work)
      throws IOException, InterruptedException {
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
      } else if (e.getCause() instanceof UncheckedIOException problem) {
        throw problem.getCause();
      } else if (e.getCause() instanceof ClusterException problem) {
        throw problem;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  /** Looks for reasons why the check could pass what it should not. */
  private void tryBlindSpots(Worker worker, Answers answers, Recorded clean)
      throws IOException, InterruptedException {
    boolean isCheck = plan.criterion().isCheck();
    if (answers.rule() instanceof SameReading rule && rule.isConstant()) {
      warnings.add(
          "--read prints the same before and after the command, so it may notice no loss of data");
    }
    // Emptying a large folder would mean copying it again.
    Folder empty =
        worker.hasLargeCopy() ? Trees.withoutChanged(clean.first(), clean.last()) : Folder.empty();
    if (isCheck && ask(worker, answers, clean, clean.atEnd().with(empty)).equals(Answer.PASSED)) {
      warnings.add(
          "the check passes even %s, so it may notice no loss of data"
              .formatted(
                  worker.hasLargeCopy()
                      ? "without the files that the command changes"
                      : "on an empty folder"));
    }
    Buffering signs = Buffering.of(clean.log());
    // Only a check that takes the output for a promise can be misled by it.
    Question unchanged = new Question(clean.first(), clean.atEnd().said(), OptionalInt.empty());
    if (isCheck
        && signs != Buffering.NONE
        && !ask(worker, answers, clean, unchanged).equals(Answer.PASSED)) {
      buffering = signs;
    }
  }

  /** A check may well wait for a file that never comes, which must not use up the time. */
  private Answer ask(Worker worker, Answers answers, Recorded clean, Question question)
      throws IOException, InterruptedException {
    long until = System.nanoTime() + answers.limit().toNanos() / 4;
    return answers.ask(worker.checker(), clean, question, Math.min(until, deadline));
  }

  private String time() {
    return Answers.words(plan.time());
  }

  private CrashResult result(CallLog log, Coverage coverage, List<Found> findings) {
    Duration time = Duration.ofNanos(System.nanoTime() - began);
    return new CrashResult(
        plan,
        log,
        exitCode,
        coverage,
        findings,
        List.copyOf(doubts),
        List.copyOf(warnings),
        ofCommand,
        buffering,
        checkpoint,
        wasInterrupted,
        time);
  }
}
