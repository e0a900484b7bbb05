package io.mq.ctl.os.trace;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.trace.Tracee.Stop;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Hides a side effect of ptrace. The kernel discards a signal that a process ignores, such as
 * SIGCHLD, unless the process is traced. Then the signal wakes a thread, and the calls that are
 * never restarted, such as {@code epoll_wait}, fail with {@code EINTR}. These are restarted here.
 */
final class IgnoredSignals {

  /** Makes the kernel restart a call, unless a signal handler runs first. */
  private static final int ERESTARTNOHAND = 514;

  /** A call that was first interrupted at that time. */
  private record Wait(long sinceNanos, CallTimeout timeout) {}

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
    Optional<Wait> wait =
        Optional.ofNullable(waits.remove(tracee.thread()))
            .or(() ->
                CallTimeout.of(new Caller(tracee.thread()), registers)
                    .map(timeout -> new Wait(System.nanoTime(), timeout)));
    if (wait.isEmpty()) {
      tracee.resume(signal); // EINTR is better than a wait that may never end.
    } else if (System.nanoTime() - wait.get().sinceNanos() >= wait.get().timeout().nanos()) {
      tracee.setRegisters(
          tracee.architecture().withResult(registers, wait.get().timeout().result()));
      tracee.resume(signal);
    } else {
      waits.put(tracee.thread(), wait.get());
      tracee.setRegisters(tracee.architecture().withResult(registers, -ERESTARTNOHAND));
      tracee.resumeUntilCall(signal);
    }
  }

  /** Resumes a thread that has stopped at the entry or the exit of a restarted call. */
  void follow(Tracee tracee, Stop stop) {
    if (stop.isExit() && stop.result() != -Linux.EINTR) {
      forget(tracee.thread());
    }
    if (stop.isExit()) {
      tracee.resume(0);
    } else {
      run(tracee);
    }
  }

  /** Lets a call run. If it is a restarted one, the thread stops again at its exit. */
  void run(Tracee tracee) {
    if (waits.containsKey(tracee.thread())) {
      tracee.resumeUntilCall(0);
    } else {
      tracee.resume(0);
    }
  }

  void forget(int thread) {
    waits.remove(thread);
  }
}
