package io.mq.ctl.trace;

import io.mq.ctl.linux.Linux;
import io.mq.ctl.trace.Tracee.Stop;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Hides a side effect of ptrace. The kernel discards a signal that a process ignores, such as
 * SIGCHLD, unless the process is traced. Then the signal wakes a thread, and the calls that are
 * never restarted, such as {@code epoll_wait}, fail with {@code EINTR}. These are restarted here.
 */
final class IgnoredSignals {

  /** Makes the kernel restart a call, unless a signal handler runs first. */
  private static final int ERESTARTNOHAND = 514;

  private static final class Wait {
    final long sinceNanos = System.nanoTime();
    long timeoutNanos = Long.MAX_VALUE;
  }

  /** The restarted calls, by thread. */
  private final Map<Integer, Wait> waits = new HashMap<>();

  /** Resumes a thread that has stopped to receive a signal. */
  void deliver(Tracee tracee, int signal) throws IOException {
    long[] registers = tracee.registers();
    // SIGCONT ends a pause, which interrupts these calls without ptrace, too.
    if (signal == Linux.SIGCONT
        || !tracee.architecture().isInterrupted(registers)
        || !new Caller(tracee.thread()).ignores(signal)) {
      forget(tracee.thread());
      tracee.resume(signal);
      return;
    }
    // A restart begins the timeout again, so frequent signals could keep it from ever expiring.
    Wait wait = waits.computeIfAbsent(tracee.thread(), _ -> new Wait());
    if (System.nanoTime() - wait.sinceNanos >= wait.timeoutNanos) {
      forget(tracee.thread());
      tracee.setRegisters(tracee.architecture().withResult(registers, 0));
      tracee.resume(signal);
    } else {
      tracee.setRegisters(tracee.architecture().withResult(registers, -ERESTARTNOHAND));
      tracee.resumeUntilCall(signal);
    }
  }

  /** Resumes a thread that has stopped at the entry or the exit of a restarted call. */
  void follow(Tracee tracee, Stop stop) {
    Wait wait = waits.get(tracee.thread());
    if (wait != null && !stop.isExit()) {
      int millis = (int) stop.argument(3);
      if (tracee.architecture().isEpollWait(stop.number()) && millis >= 0) {
        wait.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(millis);
      }
      tracee.resumeUntilCall(0);
      return;
    }
    if (stop.result() != -Linux.EINTR) {
      forget(tracee.thread());
    }
    tracee.resume(0);
  }

  void forget(int thread) {
    waits.remove(thread);
  }
}
