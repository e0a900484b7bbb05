package io.mq.ctl.crash.drive;

import io.mq.ctl.crash.drive.worker.Worker;
import io.mq.ctl.crash.drive.worker.Workers;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.events.Recording;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.events.Untested;
import io.mq.ctl.crash.judge.Buffering;
import io.mq.ctl.crash.judge.CrashResult;
import io.mq.ctl.crash.judge.CrashResult.Coverage;
import io.mq.ctl.crash.judge.CrashResult.Found;
import io.mq.ctl.crash.judge.DamageKeys;
import io.mq.ctl.crash.judge.FailedCommand;
import io.mq.ctl.crash.judge.Grouping;
import io.mq.ctl.crash.judge.Readings;
import io.mq.ctl.crash.judge.Rejected;
import io.mq.ctl.crash.judge.Warning;
import io.mq.ctl.crash.judge.model.Damage;
import io.mq.ctl.crash.judge.model.Doubt;
import io.mq.ctl.crash.judge.model.Findings.Answer;
import io.mq.ctl.crash.judge.rule.Experiments;
import io.mq.ctl.crash.judge.rule.Links;
import io.mq.ctl.crash.judge.rule.OldOrNew;
import io.mq.ctl.crash.judge.rule.Rule;
import io.mq.ctl.crash.judge.rule.SameReading;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.crash.plan.Event;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Searches the states of a recorded command, and runs what the judge asks for, within the time. */
final class Examination {

  /** After Ctrl-C, the findings get this long to be explained, and each step to be verified. */
  private static final Duration HURRY = Duration.ofSeconds(4);

  private static final Duration HURRIED_STEP = Duration.ofSeconds(12);

  /**
   * The run without a fault.
   *
   * @param nanos how long it took
   * @param endedAt by {@link System#nanoTime}
   * @param ending words such as "exited with code 1: no such file"
   */
  record FirstRun(
      Recording recording,
      long nanos,
      long endedAt,
      String ending,
      Untested ofSetup,
      Untested ofCommand) {

    /** Waits until the time of day differs from that of this run. */
    void awaitLaterSecond() throws InterruptedException {
      TimeUnit.NANOSECONDS.sleep(endedAt + TimeUnit.SECONDS.toNanos(1) - System.nanoTime());
    }
  }

  private final CrashPlan plan;
  private final List<Worker> workers;
  private final FirstRun first;
  private final Recording recording;
  private final Recorded clean;
  private final OldOrNew files;
  private final Progress progress;
  private final long deadline;
  private final List<Doubt> doubts = new ArrayList<>();
  private final List<Warning> warnings = new ArrayList<>();
  private final DamageKeys acceptance;
  private Answers answers;
  private Coverage coverage;
  private List<Found> findings = List.of();
  private Buffering buffering = Buffering.NONE;
  private boolean wasInterrupted;

  Examination(
      CrashPlan plan,
      List<? extends Worker> workers,
      FirstRun first,
      Progress progress,
      long deadline) {
    this.plan = plan;
    this.workers = new ArrayList<>(workers);
    this.first = first;
    this.progress = progress;
    this.deadline = deadline;
    recording = first.recording();
    clean = Recorded.of(recording, Optional.empty());
    files =
        new OldOrNew(
            clean,
            recording.reads(),
            plan.ignored(),
            new Links(plan.places().roots().base().toString()));
    acceptance = new DamageKeys(plan, files, clean);
    coverage = Coverage.none(clean.log());
  }

  /** Takes what was noticed while the command was recorded. */
  void note(List<Doubt> moreDoubts, List<Warning> moreWarnings) {
    doubts.addAll(moreDoubts);
    warnings.addAll(moreWarnings);
  }

  /** Derives the rule. Returns false, after noting the doubt, if no state can be judged. */
  boolean prepare() throws IOException, InterruptedException {
    if (plan.criterion().isOfFiles()) {
      long until = Math.min(deadline, System.nanoTime() + plan.time().toNanos() / 4);
      files.learn(new Reruns(plan, workers.getFirst(), first, until));
    }
    try {
      answers = Calibration.of(plan, workers.getFirst().checker(), clean, files);
    } catch (Calibration.Unfit e) {
      if (doubts.isEmpty()) {
        throw ClusterException.usage(
            e.getMessage()
                + first.ofSetup().hint("setup")
                + first.ofCommand().hint("command")
                + plan.networkHint());
      }
      return false;
    }
    if (plan.criterion().isOfFiles() && files.isVacuous() && !plan.criterion().isDurable()) {
      if (recording.exitCode() != 0) {
        doubts.add(new Doubt.CommandFailed(first.ending()));
      }
      doubts.add(Doubt.Plain.VACUOUS_RULE);
      return false;
    }
    if (recording.journalsOverlap() && plan.events().isChosen(Event.POWER_LOSS)) {
      doubts.add(Doubt.Plain.JOURNALS_OVERLAP);
    }
    doubtFailure();
    return true;
  }

  Rule rule() {
    return answers.rule();
  }

  /**
   * Judges the states until none or no time is left, or until an interrupt.
   *
   * @param earlier the keys of what has passed in an unfinished run of this test
   * @return those for the next run, which are none if nothing is left to do
   */
  Set<Long> examine(Set<Long> earlier) throws IOException, InterruptedException {
    boolean isInDoubt = !doubts.isEmpty();
    Search search = new Search(plan, answers, clean, earlier, first.nanos(), deadline);
    try {
      search(search);
      findings = explain(search);
    } catch (InterruptedException e) {
      wasInterrupted = true;
      search.stop();
      progress.note("Interrupted; saving what is known.");
      workers.forEach(Worker::close);
      findings = explain(search);
    }
    coverage = search.coverage(acceptance::excuses, isInDoubt);
    note(search.doubts(), search.warnings());
    if (coverage.all().work().total() == 0) {
      doubts.add(Doubt.Plain.NO_EVENT_APPLIES);
    }
    return coverage.isComplete() ? Set.of() : search.passed();
  }

  private void search(Search search) throws IOException, InterruptedException {
    Coverage all = search.coverage(_ -> false, false);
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
    if (!plan.criterion().isOfFiles()) {
      keepOneWorkerIfChecksCollide();
    }
    if (all.failedCalls().total() - all.failedCalls().done() > 1) {
      keepOneWorkerIfCommandsCollide();
    }
    Workers.each(
        workers,
        worker -> {
          if (worker.equals(workers.getFirst())) {
            tryBlindSpots(worker);
          }
          search.work(worker);
        });
  }

  private List<Found> explain(Search search) throws IOException, InterruptedException {
    long nanos =
        wasInterrupted
            ? HURRY.toNanos()
            : Math.max(deadline - System.nanoTime(), plan.time().toNanos() / 4);
    long until = System.nanoTime() + nanos;
    Duration grace =
        wasInterrupted
            ? HURRIED_STEP
            : Collections.max(List.of(plan.time(), answers.limit().multipliedBy(2)));
    boolean needsOutside = recording.outside().isTouched() && !plan.criterion().isOfFiles();
    List<Rejected> rejected = search.rejected();
    List<Found> all = new ArrayList<>();
    // A check that stays may hold a port.
    workers.stream().skip(1).forEach(worker -> worker.checker().close());
    Workers.each(
        workers.subList(0, 1),
        worker -> {
          if (rejected.stream().anyMatch(it -> !it.states().isEmpty())
              && rejectsTheStart(worker, grace)) {
            return;
          }
          // A third of the time is kept for verifying, which matters more than a tried fix.
          long end = until - nanos / 3;
          // Sorting the states may take a check for each, and must leave time to explain them.
          Readings whileSorting = answers.until(worker, end - (end - System.nanoTime()) / 2);
          List<Found> found =
              new Grouping(plan, files, clean, acceptance)
                  .findings(
                      rejected, search.statesAtEnd(), whileSorting, answers.until(worker, end));
          Verifier verifier =
              new Verifier(worker, answers, needsOutside, until, grace, new LinkedHashSet<>());
          all.addAll(verifier.verified(found));
          doubts.addAll(0, verifier.doubts());
          // Beside a violation, which comes first, a doubt is only a note.
          if (!all.isEmpty() && all.getFirst().isDoubt()) {
            Found worst = all.getFirst();
            doubts.addFirst(new Doubt.MayRecover(worst.finding(), worst.file(), worst.run()));
          }
        });
    return all;
  }

  /** Such a check would convict any command. Notes that doubt. */
  private boolean rejectsTheStart(Worker worker, Duration grace)
      throws IOException, InterruptedException {
    if (!plan.criterion().isCheck()) {
      return false;
    }
    long until = System.nanoTime() + grace.toNanos();
    Answer answer = answers.ask(worker.checker(), clean, Question.of(clean.first()), until);
    answer.reason().ifPresent(it -> doubts.addFirst(new Doubt.RejectsStart(it, first.ofSetup())));
    return answer.reason().isPresent();
  }

  /** The states are still searched, because a violation among them is real. */
  private void doubtFailure() throws IOException, InterruptedException {
    if (recording.exitCode() == 0) {
      return;
    }
    Worker worker = workers.getFirst();
    long patience = answers.limit().toNanos() * 2;
    Rule.Probe probe =
        it -> answers.run(worker.checker(), it, Math.min(deadline, System.nanoTime() + patience));
    Experiments runs = new Reruns(plan, worker, first, deadline);
    boolean hasWorked =
        new FailedCommand(plan, clean, recording.reads().keySet(), rule(), probe, runs)
            .hasDoneItsWork();
    Optional<String> accepted = hasWorked ? Optional.empty() : acceptance.noteExit(first.ending());
    if (hasWorked || accepted.isPresent()) {
      warnings.add(new Warning.CommandFailed(first.ending(), accepted));
    } else {
      doubts.addFirst(new Doubt.CommandFailed(first.ending()));
    }
  }

  /** Checks that share a port or a file would fail for no fault of the state, or pass for none. */
  private void keepOneWorkerIfChecksCollide() throws IOException, InterruptedException {
    if (workers.size() == 1) {
      return;
    }
    Set<Damage> reasons = ConcurrentHashMap.newKeySet();
    Workers.each(
        workers,
        worker ->
            answers
                .ask(worker.checker(), clean, clean.atEnd(), deadline)
                .reason()
                .ifPresent(reasons::add));
    reasons.stream()
        .min(Comparator.comparing(Damage::kind))
        .ifPresent(it -> keepOneWorker(new Warning.ChecksCollide(it)));
  }

  /** A run that finds its port taken may give up before it does the harm of a failed call. */
  private void keepOneWorkerIfCommandsCollide() throws IOException, InterruptedException {
    if (workers.size() == 1) {
      return;
    }
    AtomicBoolean collides = new AtomicBoolean();
    Workers.each(
        workers.subList(0, 2),
        worker -> {
          Experiments runs = new Reruns(plan, worker, first, deadline);
          if (runs.on(clean.first()).filter(it -> it.exit().equals(clean.exit())).isEmpty()) {
            collides.set(true);
          }
        });
    if (collides.get() && System.nanoTime() - deadline < 0) {
      keepOneWorker(Warning.Plain.COMMANDS_COLLIDE);
    }
  }

  private void keepOneWorker(Warning why) {
    workers.forEach(Worker::close);
    workers.subList(1, workers.size()).clear();
    warnings.add(why);
  }

  /** Looks for reasons why the check could pass what it should not. */
  private void tryBlindSpots(Worker worker) throws IOException, InterruptedException {
    boolean isCheck = plan.criterion().isCheck();
    if (answers.rule() instanceof SameReading rule && rule.isConstant()) {
      warnings.add(Warning.Plain.CONSTANT_READING);
    }
    // Emptying a large folder would mean copying it again.
    Folder empty =
        worker.hasLargeCopy() ? Trees.withoutChanged(clean.first(), clean.last()) : Folder.empty();
    if (isCheck && ask(worker, clean.atEnd().with(empty)).equals(Answer.PASSED)) {
      warnings.add(
          worker.hasLargeCopy()
              ? Warning.Plain.PASSES_WITHOUT_CHANGES
              : Warning.Plain.PASSES_EMPTY_FOLDER);
    }
    Buffering signs = Buffering.of(clean.log());
    // Only a check that takes the output for a promise can be misled by it.
    Question unchanged = new Question(clean.first(), clean.atEnd().said(), OptionalInt.empty());
    if (isCheck && signs != Buffering.NONE && !ask(worker, unchanged).equals(Answer.PASSED)) {
      buffering = signs;
    }
  }

  /** A check may well wait for a file that never comes, which must not use up the time. */
  private Answer ask(Worker worker, Question question) throws IOException, InterruptedException {
    long until = System.nanoTime() + answers.limit().toNanos() / 4;
    return answers.ask(worker.checker(), clean, question, Math.min(until, deadline));
  }

  /** Takes the start of the test, by {@link System#nanoTime}. */
  CrashResult result(long began) {
    return new CrashResult(
        plan,
        clean.log(),
        recording.exitCode(),
        coverage,
        findings,
        List.copyOf(doubts),
        List.copyOf(warnings),
        first.ofCommand(),
        buffering,
        acceptance.review(coverage.isComplete()),
        wasInterrupted,
        Duration.ofNanos(System.nanoTime() - began));
  }
}
