package io.mq.ctl.os.trace;

import io.mq.ctl.os.linux.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Wakes the tracing thread from {@code waitpid}, with a signal that does nothing else. Only that
 * thread may make ptrace requests, so other threads have to wake it when they need one.
 */
final class Doorbell implements AutoCloseable {

  /** A real-time signal that neither glibc nor the JDK uses. */
  private static final int SIGNAL = 59;

  private static final int SIGACTION_BYTES = 152;
  private static final long REPEAT_NANOS = 1_000_000;

  private final AtomicBoolean isRinging = new AtomicBoolean();

  /** The listening thread, or 0. */
  private volatile int thread;

  /** Makes the calling thread the one that listens. */
  void install() {
    try (Arena arena = Arena.ofConfined()) {
      // Any harmless function serves as the handler. Without SA_RESTART, the wait ends with EINTR.
      MemorySegment action = arena.allocate(SIGACTION_BYTES, Long.BYTES);
      action.set(
          ValueLayout.ADDRESS, 0, Linker.nativeLinker().defaultLookup().findOrThrow("getpid"));
      Linux.call("sigaction", SIGNAL, action.address(), 0);
      Linux.call("sigrelse", SIGNAL);
    }
    thread = Linux.call("gettid");
  }

  /** Rings until the thread answers: a signal is lost if it comes just before the wait. */
  void ring() {
    if (!isRinging.getAndSet(true)) {
      Thread.startVirtualThread(() -> {
        for (int to = thread; to != 0 && isRinging.get(); to = thread) {
          Linux.call("tgkill", ProcessHandle.current().pid(), to, SIGNAL);
          LockSupport.parkNanos(REPEAT_NANOS);
        }
      });
    }
  }

  /** Returns true if it has rung since the last call. */
  boolean answer() {
    return isRinging.getAndSet(false);
  }

  @Override
  public void close() {
    thread = 0;
  }
}
