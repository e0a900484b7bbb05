package io.mq.ctl.os.clock;

import io.mq.ctl.os.linux.Descriptor;
import io.mq.ctl.os.linux.Linux;
import io.mq.shared.fault.Effect.ClockEffect;
import io.mq.shared.fault.FaultTable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Keeps the programs of one node on the node's clock. A tracer reports their stops here, and then
 * resumes them: until the exit of their next call if this class {@link #follows} them. The clock
 * outlives the programs, as that of a machine does. Thread-safe.
 */
public final class ClockTracing implements AutoCloseable {

  /** The mark of the calls that {@link #filter} stops. */
  public static final int MARK = 1;

  private static final String NEED = "clock faults of other programs need ";
  private static final int FUTEX_COMMAND = 0x7f;

  /** WAIT_BITSET, WAIT_REQUEUE_PI and LOCK_PI2, whose timeouts are deadlines too. */
  private static final List<Integer> FUTEX_WAITS = List.of(ClockCall.FUTEX_LOCK_PI, 9, 11, 13);

  private final Vdso vdso;
  private final FaultTable table;
  private final NodeClock clock;
  private final TimerFiles timerFiles;
  private final PosixTimers posixTimers = new PosixTimers();
  private final Map<Integer, FollowedCall> followed = new ConcurrentHashMap<>();
  private final Map<Integer, MemoryMap> maps = new HashMap<>();

  /**
   * Creates a clock that shows the real time.
   *
   * @param table the node's faults; {@link #applyFaults} applies those of the clock
   * @param log receives a line for each doubt
   * @throws IOException if this system lacks the means; {@link #missing} explains that
   */
  public ClockTracing(FaultTable table, Consumer<String> log) throws IOException {
    vdso = Vdso.read();
    this.table = table;
    clock = new NodeClock(log);
    timerFiles = new TimerFiles(clock);
  }

  /** Returns a sentence if this kind of system cannot have clock faults. Asks nothing of it. */
  public static Optional<String> unsupported() {
    return unsupported(System.getProperty("os.name"), System.getProperty("os.arch"));
  }

  static Optional<String> unsupported(String system, String architecture) {
    return system.equals("Linux") && List.of("amd64", "x86_64").contains(architecture)
        ? Optional.empty()
        : Optional.of(NEED + "Linux on x86-64, but this is " + system + " on " + architecture);
  }

  /** Returns a sentence that names what this system lacks, if anything. */
  public static Optional<String> missing() {
    if (unsupported().isPresent()) {
      return unsupported();
    }
    try {
      Descriptor.copy(ProcessHandle.current().pid(), 2).ifPresent(Descriptor::close);
      var _ = Vdso.read();
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          NEED
              + "Linux 5.6 or later with a vDSO, and in Docker --cap-add SYS_PTRACE, but "
              + e.getMessage());
    }
  }

  /** Returns the beginning of a seccomp filter. Other calls reach the instructions after it. */
  public static List<Long> filter() {
    return ClockCall.filter(MARK);
  }

  /**
   * Moves the clock if its faults have changed.
   *
   * @param processes returns all processes of the node
   * @return true if it has moved; each thread that {@link #waits} must then be interrupted
   */
  public synchronized boolean applyFaults(Supplier<Set<Long>> processes) {
    ClockSetting before = clock.setting();
    if (!clock.follow(table.withEffect(ClockEffect.class))) {
      return false;
    }
    if (posixTimers.isAnyPending()) {
      clock.doubt("a timer of timer_create was set to a time of day when the clock moved");
    }
    try {
      timerFiles.move(processes, before);
    } catch (IOException e) {
      clock.doubt("a timerfd cannot be set again: " + e.getMessage());
    }
    return true;
  }

  /** Returns true if the exit of the thread's next call must be reported. */
  public boolean follows(int thread) {
    return followed.containsKey(thread);
  }

  /** Returns true if a thread is in a call that waits for a time of day. */
  public boolean waits(int thread) {
    FollowedCall call = followed.get(thread);
    return call != null && call.isWait();
  }

  /** Takes a thread that is still in a successful {@code execve}. */
  public synchronized void executed(int thread) {
    followed.put(thread, new PageInstaller(clock, vdso));
  }

  /** Takes a thread at the entry of a call with the {@link #MARK}. */
  public synchronized void entered(StoppedThread thread) throws IOException {
    Registers registers = Registers.of(thread);
    Optional<ClockCall> call = ClockCall.of(registers.number());
    try {
      if (call.isPresent()) {
        enter(new Entry(call.get(), thread, registers, clock, maps))
            .ifPresent(rest -> followed.put(thread.thread(), rest));
      }
    } catch (IOException e) {
      doubtUnlessKilled(thread, e);
    }
  }

  private Optional<FollowedCall> enter(Entry entry) throws IOException {
    int first = (int) entry.argument(0);
    switch (entry.call()) {
      case CLOCK_GETTIME -> Readings.clockGettime(entry);
      case GETTIMEOFDAY -> Readings.gettimeofday(entry);
      case TIME -> Readings.time(entry);
      // A program that runs as root could otherwise copy its wrong time to the machine.
      case SETTIMEOFDAY, CLOCK_SETTIME -> entry.answer(-Readings.EPERM);
      case TIMERFD_CREATE -> timerFiles.created();
      case TIMERFD_SETTIME -> timerFiles.set(entry);
      case TIMER_DELETE -> posixTimers.delete(entry);
      case SETSOCKOPT, IOCTL -> clock.doubt("it asks for timestamps of packets, which stay real");
      // Its timeouts would bypass the filter.
      case IO_URING_SETUP -> entry.answer(-Linux.ENOSYS);
      case ADJTIMEX -> {
        return Readings.adjtimex(entry, Times.REALTIME, entry.argument(0));
      }
      case CLOCK_ADJTIME -> {
        return Readings.adjtimex(entry, first, entry.argument(1));
      }
      case FUTEX -> {
        if (FUTEX_WAITS.contains((int) entry.argument(1) & FUTEX_COMMAND)) {
          return Deadline.ofWait(entry, 3, Times.REALTIME);
        }
      }
      case FUTEX_WAITV -> {
        return Deadline.ofWait(entry, 3, Times.REALTIME);
      }
      case FUTEX_WAIT, MQ_TIMEDSEND, MQ_TIMEDRECEIVE -> {
        return Deadline.ofWait(entry, 4, Times.REALTIME);
      }
      case CLOCK_NANOSLEEP -> {
        return Deadline.ofWait(entry, 2, first);
      }
      case TIMER_SETTIME -> {
        return posixTimers.set(entry);
      }
    }
    return Optional.empty();
  }

  /** Takes a thread that this class {@link #follows} at the exit of a call. */
  public synchronized void returned(StoppedThread thread) throws IOException {
    FollowedCall call = followed.get(thread.thread());
    boolean continues = false;
    try {
      continues = call.returned(thread, Registers.of(thread));
    } catch (IOException e) {
      doubtUnlessKilled(thread, e);
    } finally {
      if (!continues) {
        followed.remove(thread.thread()).release();
      }
    }
  }

  private void doubtUnlessKilled(StoppedThread thread, IOException cause) throws IOException {
    var _ = thread.registers();
    clock.doubt("a system call cannot be translated, because " + cause.getMessage());
  }

  /** Forgets a thread that has ended, or has called {@code execve}. */
  public synchronized void forget(int thread) {
    Optional.ofNullable(followed.remove(thread)).ifPresent(FollowedCall::release);
    maps.remove(thread);
    posixTimers.forget(thread);
  }

  /** Returns what has happened so far. */
  public synchronized ClockRecord record() {
    return clock.record();
  }

  @Override
  public synchronized void close() {
    clock.close();
  }
}
