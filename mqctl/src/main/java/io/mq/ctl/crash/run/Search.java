package io.mq.ctl.crash.run;

import io.mq.ctl.crash.model.Call;
import io.mq.ctl.crash.model.CallLog;
import io.mq.ctl.crash.model.CrashState;
import io.mq.ctl.crash.model.CrashStates;
import io.mq.ctl.crash.model.Failure;
import io.mq.ctl.crash.model.Findings.Answer;
import io.mq.ctl.crash.model.Folder;
import io.mq.ctl.crash.record.Intervention;
import io.mq.ctl.crash.record.Recording;
import io.mq.ctl.crash.run.CrashResult.Count;
import io.mq.ctl.crash.run.CrashResult.Coverage;
import io.mq.ctl.crash.run.Worker.Task;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Hands out the states of a log, and the runs with a failed call, until the time is up. The two
 * share the time, because either may hold the only fault. Thread-safe.
 */
final class Search {

  /** How much the logs with a failed call that are kept to be explained may hold in all. */
  private static final long MAX_KEPT_BYTES = Runtime.getRuntime().maxMemory() / 8;

  private static final int BYTES_OF_CALL = 200;

  /** A log, and those of its states that the check has rejected, with the reasons. */
  record Rejected(CallLog log, Optional<Failure> failure, Map<CrashState, String> states) {}

  private final CrashPlan plan;
  private final Answers answers;
  private final Folder start;
  private final byte[] output;
  private final long deadline;
  private final long commandNanos;
  private final Deque<CrashState> states = new ArrayDeque<>();
  private final Deque<CrashState> notes = new ArrayDeque<>();
  private final Deque<Failure> failures;
  private final List<Rejected> rejected = new ArrayList<>();
  private final Set<String> doubts = new LinkedHashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private final Coverage total;
  private int checkedStates;
  private int checkedNotes;
  private int triedFailures;
  private int missedFailures;
  private int statesAfterFailures;
  private long stateNanos;
  private long failureNanos;
  private long keptBytes;
  private boolean hasViolation;

  /**
   * Lists the work.
   *
   * @param commandNanos how long the command took without a failure
   */
  Search(
      CrashPlan plan,
      Answers answers,
      Folder start,
      CallLog log,
      long commandNanos,
      long deadline) {
    this.plan = plan;
    this.answers = answers;
    this.start = start;
    this.commandNanos = commandNanos;
    this.deadline = deadline;
    output = log.output();
    rejected.add(new Rejected(log, Optional.empty(), new LinkedHashMap<>()));
    for (CrashState state : CrashStates.of(log, plan.fileSystems(), true)) {
      (state.isOnlyPosix() && !plan.isPosixBinding() ? notes : states).add(state);
    }
    // A program that fails before it has printed anything has promised little.
    int firstPrint =
        IntStream.range(0, log.calls().size())
            .filter(index -> log.calls().get(index) instanceof Call.Print)
            .findFirst()
            .orElse(0);
    failures =
        new ArrayDeque<>(
            Failure.choose(log).stream()
                .sorted(Comparator.comparing(failure -> failure.call() < firstPrint))
                .toList());
    total =
        new Coverage(
            log.calls().size(),
            new Count(0, states.size()),
            new Count(0, notes.size()),
            new Count(0, failures.size()),
            0);
  }

  /** Does tasks until none or no time is left. */
  void work(Worker worker) throws IOException, InterruptedException {
    for (Optional<Task> task = next(); task.isPresent(); task = next()) {
      task.get().run(worker);
    }
  }

  /** Once there is a violation, the last quarter of the time is left for explaining it. */
  private synchronized long end() {
    return hasViolation ? deadline - plan.time().toNanos() / 4 : deadline;
  }

  private synchronized Optional<Task> next() {
    if (System.nanoTime() - end() >= 0) {
      return Optional.empty();
    }
    if (!failures.isEmpty() && (states.isEmpty() || 3 * failureNanos < 2 * stateNanos)) {
      Failure failure = failures.remove();
      failureNanos += commandNanos; // Keeps the other workers from all starting one too.
      return Optional.of(worker -> fail(worker, failure));
    }
    boolean isNote = states.isEmpty();
    return Optional.ofNullable((isNote ? notes : states).poll())
        .map(state -> worker -> check(worker, state, isNote));
  }

  private void check(Worker worker, CrashState state, boolean isNote)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    Answer answer = answers.of(worker, state, output, deadline);
    synchronized (this) {
      stateNanos += System.nanoTime() - began;
      checkedNotes += answer.isKnown() && isNote ? 1 : 0;
      checkedStates += answer.isKnown() && !isNote ? 1 : 0;
      answer.reason().ifPresent(reason -> rejected.getFirst().states().put(state, reason));
      hasViolation |= answer.reason().isPresent() && !isNote;
    }
  }

  private void fail(Worker worker, Failure failure) throws IOException, InterruptedException {
    long began = System.nanoTime();
    long patience = Math.max(TimeUnit.SECONDS.toNanos(10), 5 * commandNanos);
    boolean hasTime = deadline - began > patience;
    Recording run =
        worker.record(start, new Intervention.Fail(failure), hasTime ? began + patience : deadline);
    boolean isStuck = run.end() == Recording.End.TIMED_OUT;
    if (run.gap().isPresent()) {
      doubt("in a run with a failed call, " + run.gap().get());
    } else if (run.isHit() && (hasTime || !isStuck)) {
      checkAfterFailure(worker, failure, run.log(), isStuck);
    } else if (!isStuck) {
      miss();
    }
    synchronized (this) {
      failureNanos += System.nanoTime() - began - commandNanos;
    }
  }

  private synchronized void doubt(String sentence) {
    doubts.add(sentence);
  }

  /** A run with threads can make fewer calls than the first one did. */
  private synchronized void miss() {
    missedFailures++;
  }

  private void checkAfterFailure(Worker worker, Failure failure, CallLog log, boolean isStuck)
      throws IOException, InterruptedException {
    byte[] said = log.output();
    Answer answer = Answer.PASSED;
    int checked = 0;
    for (CrashState state : CrashStates.of(log, plan.fileSystems(), plan.isPosixBinding())) {
      answer = answers.of(worker, state, said, deadline);
      if (!answer.isKnown()) {
        break;
      }
      checked++;
      if (answer.reason().isPresent()) {
        reject(new Rejected(log, Optional.of(failure), Map.of(state, answer.reason().get())));
        break;
      }
    }
    synchronized (this) {
      statesAfterFailures += checked;
      triedFailures += answer.isKnown() ? 1 : 0;
      if (isStuck) {
        warnings.add("the command did not end after a failed call, and was killed");
      }
    }
  }

  private synchronized void reject(Rejected run) {
    hasViolation = true;
    if (keptBytes < MAX_KEPT_BYTES) {
      rejected.add(run);
      for (Call call : run.log().calls()) {
        keptBytes += BYTES_OF_CALL + (call instanceof Call.Write write ? write.bytes().length : 0);
      }
    }
  }

  synchronized Coverage coverage() {
    return new Coverage(
        total.calls(),
        new Count(checkedStates, total.states().total()),
        new Count(checkedNotes, total.posixStates().total()),
        new Count(triedFailures, total.failedCalls().total() - missedFailures),
        statesAfterFailures);
  }

  /** Returns the run without a failed call first. */
  synchronized List<Rejected> rejected() {
    return List.copyOf(rejected);
  }

  synchronized List<String> doubts() {
    List<String> all = new ArrayList<>(doubts);
    if (2 * missedFailures > total.failedCalls().total()) {
      all.add(missed() + "; the command must do the same in each run");
    }
    return all;
  }

  synchronized List<String> warnings() {
    List<String> all = new ArrayList<>(warnings);
    if (missedFailures > 0) {
      all.add(missed());
    }
    return all;
  }

  private String missed() {
    return "%d of %d calls that were to fail did not occur again"
        .formatted(missedFailures, total.failedCalls().total());
  }
}
