package io.mq.ctl.os.trace;

import io.mq.ctl.os.clock.ClockTracing;
import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.trace.Tracee.Stop;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * One start of a supervised program. A thread of its own traces all of the program's processes,
 * including those that detach, and shows a handler the calls that the filter selects. If that
 * thread or this JVM ends, the kernel kills them.
 */
public final class Tracer {

  private static final int EVENT_EXEC = 4;
  private static final int EVENT_SECCOMP = 7;
  private static final int EVENT_STOP = 128;
  private static final int SIGTRAP = 5;
  private static final int PR_SET_NAME = 15;
  private static final int NOT_FOUND = 127;
  private static final long KILL_TIMEOUT_SECONDS = 20;
  private static final long MIN_POLL_NANOS = 20_000;
  private static final long MAX_POLL_NANOS = 2_000_000;
  private static final String NAME = "supervisor";
  private static final String PAUSED = "paused ";

  /** A system call that has not run yet. It is empty if it belongs to another ABI. */
  public record Held(int thread, Optional<Syscall> call, Stop stop) {

    /** Returns one of the six arguments of the call. */
    public long argument(int index) {
      return stop.argument(index);
    }
  }

  /** What becomes of a held call. */
  public sealed interface Answer {

    /** It runs, and the handler gets its result if it asks for that. */
    record Run(boolean reportsResult) implements Answer {}

    /** A write runs with at most so many bytes, and the handler gets its result. */
    record Shorten(long bytes) implements Answer {}

    /** It fails without running. */
    record Fail(int errno) implements Answer {}

    /** It stays held, and the question is repeated within milliseconds. */
    record Hold(Supplier<Answer> next) implements Answer {}
  }

  /** Is called by the tracing thread. */
  public interface Handler {

    Answer entered(Tracer tracer, Held call);

    /** Takes the result of a call before the program does; empty if the thread ended first. */
    void returned(int thread, OptionalLong result);

    /** Is called when the first process has ended, and when the last one has. */
    void ended(Tracer tracer);
  }

  private final SpawnedProcess process;
  private final Architecture architecture;
  private final Handler handler;
  private final Optional<ClockTracing> clock;
  private final Doorbell doorbell = new Doorbell();
  private final CompletableFuture<Process> started = new CompletableFuture<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final Set<Integer> threads = ConcurrentHashMap.newKeySet();
  private final Set<Integer> awaitingResult = new HashSet<>();
  private final Map<Integer, Supplier<Answer>> held = new LinkedHashMap<>();
  private final Map<Integer, ShortWrite> shortened = new HashMap<>();
  private final IgnoredSignals signals = new IgnoredSignals();
  private volatile boolean isKilled;
  private volatile boolean isOver;

  public Tracer(
      ProcessBuilder builder,
      Architecture architecture,
      Handler handler,
      Optional<ClockTracing> clock) {
    process = new SpawnedProcess(builder);
    this.architecture = architecture;
    this.handler = handler;
    this.clock = clock;
  }

  /** Starts the program under a seccomp filter. */
  public Process start(long[] filter) throws IOException {
    Thread.ofPlatform().daemon().name(NAME).start(() -> run(filter));
    try {
      return started.join();
    } catch (CompletionException e) {
      throw new IOException(e.getCause().getMessage(), e);
    }
  }

  private void run(long[] filter) {
    try {
      process.spawnStopped();
      new Tracee((int) process.pid(), architecture).attach(filter);
      threads.add((int) process.pid());
      trace();
    } catch (IOException e) {
      started.completeExceptionally(e);
    } finally {
      if (process.pid() != 0 && process.isAlive()) {
        process.destroyForcibly();
        WaitStatus.await((int) process.pid(), 0);
        process.ended(128 + Linux.SIGKILL, () -> {});
      }
      isOver = true;
      ended.countDown();
      doorbell.close();
      started.completeExceptionally(new IOException("the supervisor has failed"));
    }
  }

  private void trace() {
    long pollNanos = MIN_POLL_NANOS;
    clock.ifPresent(_ -> doorbell.install());
    while (!isOver) {
      if (doorbell.answer()) {
        restartWaits();
      }
      // Takes all events before it answers one, so that busy threads cannot starve the others.
      List<WaitStatus> events = new ArrayList<>();
      WaitStatus next = WaitStatus.await(WaitStatus.ANY, held.isEmpty() ? 0 : WaitStatus.WNOHANG);
      while (next.thread() > 0) {
        events.add(next);
        next = WaitStatus.await(WaitStatus.ANY, WaitStatus.WNOHANG);
      }
      events.forEach(this::handle);
      for (int thread : List.copyOf(held.keySet())) {
        answer(new Tracee(thread, architecture), held.remove(thread).get());
      }
      if (next.thread() < 0) {
        return;
      }
      if (events.isEmpty()) {
        LockSupport.parkNanos(pollNanos);
      }
      pollNanos = events.isEmpty() ? Math.min(2 * pollNanos, MAX_POLL_NANOS) : MIN_POLL_NANOS;
    }
  }

  /**
   * Restarts the calls that wait for a time of day, so that their deadlines follow the moved clock.
   * Thread-safe.
   */
  public void clockMoved() {
    doorbell.ring();
  }

  private void restartWaits() {
    threads.stream()
        .filter(clock.orElseThrow()::waits)
        .forEach(thread -> new Tracee(thread, architecture).interrupt());
  }

  private boolean isFollowedByClock(Tracee tracee) {
    return clock.isPresent() && clock.get().follows(tracee.thread());
  }

  private void resume(Tracee tracee, int signal) {
    if (isFollowedByClock(tracee)) {
      tracee.resumeUntilCall(signal);
    } else {
      tracee.resume(signal);
    }
  }

  private void handle(WaitStatus status) {
    if (!status.isStop()) {
      exited(status);
      return;
    }
    Tracee tracee = new Tracee(status.thread(), architecture);
    threads.add(tracee.thread());
    if (isKilled) {
      Linux.call("kill", tracee.thread(), Linux.SIGKILL);
      return;
    }
    try {
      switch (status.event()) {
        case EVENT_SECCOMP -> entered(tracee, tracee.stop());
        case EVENT_STOP -> pausedOrContinued(tracee, status.signal() != SIGTRAP);
        case EVENT_EXEC -> executed(tracee);
        case 0 -> signalled(tracee, status.signal());
        default -> tracee.resume(0);
      }
    } catch (IOException e) {
      tracee.resume(0); // It was killed while it was stopped.
    }
  }

  private void entered(Tracee tracee, Stop stop) throws IOException {
    if (isFollowedByClock(tracee)) {
      signals.forget(tracee.thread());
      resume(tracee, 0); // The call is the clock's own.
      return;
    }
    if (clock.isPresent() && stop.mark() == ClockTracing.MARK) {
      signals.forget(tracee.thread());
      clock.get().entered(tracee);
      resume(tracee, 0);
      return;
    }
    Optional<Syscall> call = Syscall.of(architecture, stop.abi(), stop.number());
    answer(tracee, handler.entered(this, new Held(tracee.thread(), call, stop)));
  }

  private void answer(Tracee tracee, Answer answer) {
    switch (answer) {
      case Answer.Hold(Supplier<Answer> next) -> held.put(tracee.thread(), next);
      case Answer.Run(boolean reportsResult) when reportsResult -> {
        signals.forget(tracee.thread());
        awaitingResult.add(tracee.thread());
        tracee.resumeUntilCall(0);
      }
      case Answer.Run _ -> signals.run(tracee);
      case Answer.Shorten(long bytes) -> {
        try {
          shortened.put(tracee.thread(), ShortWrite.apply(tracee, bytes));
        } catch (IOException e) {
          // It was killed while it was stopped, or the call has a bad pointer and fails anyway.
        }
        answer(tracee, new Answer.Run(true));
      }
      case Answer.Fail(int errno) -> {
        try {
          tracee.fail(errno);
        } catch (IOException e) {
          // It was killed while it was stopped.
        }
      }
    }
  }

  private void signalled(Tracee tracee, int signal) throws IOException {
    if (isFollowedByClock(tracee)) {
      if (signal == Tracee.CALL_STOP && tracee.stop().isExit()) {
        clock.orElseThrow().returned(tracee);
      }
      resume(tracee, signal == Tracee.CALL_STOP ? 0 : signal);
      return;
    }
    if (signal != Tracee.CALL_STOP) {
      signals.deliver(tracee, signal);
      return;
    }
    Stop stop = tracee.stop();
    ShortWrite write = shortened.remove(tracee.thread());
    if (write != null) {
      write.restore(tracee);
    }
    if (awaitingResult.remove(tracee.thread())) {
      handler.returned(tracee.thread(), OptionalLong.of(stop.result()));
      tracee.resume(0);
    } else {
      signals.follow(tracee, stop);
    }
  }

  /**
   * To other processes, a paused tracee looks like one that is held in a call. So the name of the
   * tracing thread says whether the first process is paused.
   */
  private void pausedOrContinued(Tracee tracee, boolean isPaused) {
    signals.forget(tracee.thread());
    if (tracee.thread() == process.pid()) {
      try (Arena arena = Arena.ofConfined()) {
        String name = isPaused ? PAUSED + process.pid() : NAME;
        Linux.call("prctl", PR_SET_NAME, arena.allocateFrom(name).address());
      }
    }
    if (isPaused) {
      tracee.stayPaused();
    } else {
      resume(tracee, 0);
    }
  }

  /** Returns true if the first process of a tracer, in any JVM, is paused. */
  public static boolean isPaused(long pid) {
    try {
      Path name = Path.of("/proc/" + new Caller(pid).tracer() + "/comm");
      return Files.readString(name).strip().equals(PAUSED + pid);
    } catch (IOException e) {
      return false;
    }
  }

  /** A thread that calls {@code execve} takes over the id of its process. */
  private void executed(Tracee tracee) throws IOException {
    forget(tracee.formerThread());
    forget(tracee.thread());
    threads.add(tracee.thread());
    started.complete(process);
    clock.ifPresent(each -> each.executed(tracee.thread()));
    resume(tracee, 0);
  }

  private void exited(WaitStatus status) {
    forget(status.thread());
    boolean isLast = threads.isEmpty() && WaitStatus.isNoneLeft();
    isOver = isLast;
    if (status.thread() == process.pid() && process.isAlive()) {
      process.ended(status.exitValue(), () -> handler.ended(this));
      String reason = status.exitValue() == NOT_FOUND ? "no such file" : "it is not executable";
      started.completeExceptionally(
          new IOException("cannot run " + process.program() + ": " + reason));
    } else if (isLast) {
      handler.ended(this);
    }
  }

  private void forget(int thread) {
    threads.remove(thread);
    held.remove(thread);
    shortened.remove(thread);
    signals.forget(thread);
    clock.ifPresent(each -> each.forget(thread));
    if (awaitingResult.remove(thread)) {
      handler.returned(thread, OptionalLong.empty());
    }
  }

  /** Returns true if any process runs or is paused. */
  public boolean isRunning() {
    return !threads.isEmpty() && !isKilled;
  }

  public boolean isKilled() {
    return isKilled;
  }

  /** Returns true if no process is left. */
  public boolean isOver() {
    return isOver;
  }

  /** Waits until no process is left, but no longer than some time. */
  public void awaitEnd(long millis) throws InterruptedException {
    var _ = ended.await(millis, TimeUnit.MILLISECONDS);
  }

  /** Returns the ids of all processes. */
  public Set<Long> processes() {
    Set<Long> processes = new HashSet<>();
    for (int thread : threads) {
      try {
        processes.add(new Caller(thread).process());
      } catch (IOException e) {
        // It has just ended.
      }
    }
    return processes;
  }

  /**
   * Kills all processes and waits for their end. One that was just being created is killed at its
   * first stop, before it has run.
   *
   * @throws IOException if a process does not end
   */
  public void kill() throws IOException {
    isKilled = true;
    List<Integer> all = List.copyOf(threads);
    all.forEach(thread -> Linux.call("kill", thread, Linux.SIGKILL));
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(KILL_TIMEOUT_SECONDS);
    for (int thread : all) {
      while (!new Caller(thread).hasEnded()) {
        if (System.nanoTime() - end > 0) {
          throw new IOException("process " + thread + " is still alive after SIGKILL");
        }
        LockSupport.parkNanos(MAX_POLL_NANOS);
      }
    }
  }
}
