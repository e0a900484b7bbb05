package io.mq.ctl.os.clock;

import io.mq.ctl.os.linux.Bpf;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The system calls that involve the wall clock, with their numbers on x86-64. */
enum ClockCall {
  // Reading and setting the clock.
  CLOCK_GETTIME(228),
  GETTIMEOFDAY(96),
  TIME(201),
  ADJTIMEX(159),
  CLOCK_ADJTIME(305),
  SETTIMEOFDAY(164),
  CLOCK_SETTIME(227),
  // Waiting for a deadline.
  FUTEX(202),
  FUTEX_WAITV(449),
  FUTEX_WAIT(455),
  CLOCK_NANOSLEEP(230),
  MQ_TIMEDSEND(242),
  MQ_TIMEDRECEIVE(243),
  // Timers.
  TIMERFD_CREATE(283),
  TIMERFD_SETTIME(286),
  TIMER_SETTIME(223),
  TIMER_DELETE(226),
  // Other ways for the real time to reach a program.
  SETSOCKOPT(54),
  IOCTL(16),
  IO_URING_SETUP(425);

  /** {@code TIMER_ABSTIME} and {@code TFD_TIMER_ABSTIME}. */
  static final int ABSOLUTE = 1;

  static final int FUTEX_CLOCK_REALTIME = 256;

  /** The only operation that always measures its deadline by the wall clock. */
  static final int FUTEX_LOCK_PI = 6;

  private static final int FUTEX_PRIVATE = 128;
  private static final int X86_64 = 0xc000003e;
  private static final int SOL_SOCKET = 1;

  /** {@code SO_TIMESTAMP}, {@code SO_TIMESTAMPNS} and {@code SO_TIMESTAMPING}, old and new. */
  private static final List<Integer> TIMESTAMP_OPTIONS = List.of(29, 35, 37, 63, 64, 65);

  /** {@code SIOCGSTAMP} and {@code SIOCGSTAMPNS}, old and new. */
  private static final List<Integer> TIMESTAMP_REQUESTS =
      List.of(0x8906, 0x8907, 0x80108906, 0x80108907);

  private static final List<ClockCall> ALL = List.of(values());

  private final int number;

  ClockCall(int number) {
    this.number = number;
  }

  static Optional<ClockCall> of(int number) {
    return ALL.stream().filter(call -> call.number == number).findFirst();
  }

  /** Returns the beginning of a seccomp filter. Other calls reach the instructions after it. */
  static List<Long> filter(int mark) {
    List<Long> code = new ArrayList<>();
    for (ClockCall call : ALL) {
      code.add(Bpf.LOAD_NUMBER);
      code.addAll(ifEqual(call.number, call.decision(List.of(Bpf.trace(mark)))));
    }
    code.addAll(
        0, List.of(Bpf.LOAD_ARCHITECTURE, Bpf.ifEqual(X86_64, 1, 0), Bpf.jump(code.size())));
    return code;
  }

  private List<Long> decision(List<Long> trace) {
    return switch (this) {
      case CLOCK_GETTIME, TIMERFD_CREATE -> ifOneOf(0, Times.WALL_CLOCKS, trace);
      case CLOCK_NANOSLEEP -> ifOneOf(0, Times.WALL_CLOCKS, ifAnyBit(1, ABSOLUTE, trace));
      case FUTEX -> {
        List<Integer> locks = List.of(FUTEX_LOCK_PI, FUTEX_LOCK_PI | FUTEX_PRIVATE);
        List<Long> ifTimed = ifNotNull(3, trace);
        yield join(ifAnyBit(1, FUTEX_CLOCK_REALTIME, ifTimed), ifOneOf(1, locks, ifTimed));
      }
      case FUTEX_WAITV -> ifOneOf(4, List.of(Times.REALTIME), ifNotNull(3, trace));
      case FUTEX_WAIT -> ifOneOf(5, List.of(Times.REALTIME), ifNotNull(4, trace));
      case MQ_TIMEDSEND, MQ_TIMEDRECEIVE -> ifNotNull(4, trace);
      case SETSOCKOPT -> ifOneOf(1, List.of(SOL_SOCKET), ifOneOf(2, TIMESTAMP_OPTIONS, trace));
      case IOCTL -> ifOneOf(1, TIMESTAMP_REQUESTS, trace);
      default -> trace;
    };
  }

  private static List<Long> ifEqual(int value, List<Long> then) {
    return join(List.of(Bpf.ifEqual(value, 0, then.size())), then);
  }

  private static List<Long> ifOneOf(int argument, List<Integer> values, List<Long> then) {
    List<Long> tests = new ArrayList<>(List.of(Bpf.loadArgument(argument)));
    for (int i = 0; i < values.size(); i++) {
      int left = values.size() - 1 - i;
      tests.add(Bpf.ifEqual(values.get(i), left, left == 0 ? then.size() : 0));
    }
    return join(tests, then);
  }

  private static List<Long> ifAnyBit(int argument, int bits, List<Long> then) {
    return join(List.of(Bpf.loadArgument(argument), Bpf.ifAnyBit(bits, 0, then.size())), then);
  }

  private static List<Long> ifNotNull(int argument, List<Long> then) {
    return join(
        List.of(
            Bpf.loadArgument(argument),
            Bpf.ifEqual(0, 0, 2),
            Bpf.loadUpperHalf(argument),
            Bpf.ifEqual(0, then.size(), 0)),
        then);
  }

  private static List<Long> join(List<Long> first, List<Long> second) {
    List<Long> both = new ArrayList<>(first);
    both.addAll(second);
    return both;
  }
}
