package io.mq.ctl.os.clock;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.mq.ctl.os.linux.Descriptor;
import io.mq.ctl.os.linux.Linux;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The timers of {@code timerfd_create} on the wall clock. The supervisor sets them in the program's
 * place, through a copy of the descriptor, and sets them again when the clock moves. It keeps no
 * copy in between: that would keep a closed timer alive in the program's epoll set.
 */
final class TimerFiles {

  private static final Pattern INFO =
      Pattern.compile("clockid: (\\d+)\\s+ticks: (\\d+)\\s+settime flags: (\\d+)");
  private static final Path TIMER = Path.of("anon_inode:[timerfd]");
  private static final int CANCEL_ON_SET = 2;
  private static final int SET_TICKS = 0x40085400;

  /** A timer that is due so soon is left to expire before it is set again. */
  private static final long DUE_NANOS = 500_000;

  /** A timer that is due in more than a year needs no move, and its times could overflow. */
  private static final long NEVER_NANOS = TimeUnit.DAYS.toNanos(365);

  /**
   * What {@code /proc} says about a timer.
   *
   * @param ticks the expiries that the program has not read yet
   */
  private record Info(int clock, long ticks, int flags) {

    /** Returns nothing for other files, and for timers on other clocks. */
    static Optional<Info> of(Descriptor file) throws IOException {
      Matcher found = INFO.matcher(file.info());
      return found.find() && Times.WALL_CLOCKS.contains(Integer.valueOf(found.group(1)))
          ? Optional.of(
              new Info(
                  Integer.parseInt(found.group(1)),
                  Long.parseUnsignedLong(found.group(2)),
                  Integer.parseInt(found.group(3), 8)))
          : Optional.empty();
    }
  }

  private final NodeClock clock;

  /** Most programs have only monotonic timers, and need none of this. */
  private boolean isAnyCreated;

  TimerFiles(NodeClock clock) {
    this.clock = clock;
  }

  void created() {
    isAnyCreated = true;
  }

  /** Handles {@code timerfd_settime}; relative times too, so that none races with {@link #move}. */
  void set(Entry entry) throws IOException {
    Optional<Descriptor> copy =
        isAnyCreated
            ? Descriptor.copy(entry.thread().process(), entry.argument(0))
            : Optional.empty();
    if (copy.isEmpty()) {
      return;
    }
    try (Descriptor file = copy.get();
        Arena arena = Arena.ofConfined()) {
      Optional<Info> info = Info.of(file);
      Optional<long[]> given = entry.memory().read(entry.argument(2), TimerValue.WORDS);
      if (info.isEmpty() || given.isEmpty()) {
        return;
      }
      long flags = entry.argument(1);
      long[] words =
          TimerValue.translate(given.get(), clock.setting(), info.get().clock())
              .filter(_ -> (flags & ClockCall.ABSOLUTE) != 0)
              .orElse(given.get());
      MemorySegment old = arena.allocate(JAVA_LONG, TimerValue.WORDS);
      long value = arena.allocateFrom(JAVA_LONG, words).address();
      int error = Linux.call("timerfd_settime", file.number(), flags, value, old.address());
      entry.answer(
          error < 0
              ? error
              : entry.memory().writeUnlessNull(entry.argument(3), old.toArray(JAVA_LONG)));
    }
  }

  /** Sets the timers of some processes again, after the clock has had another setting. */
  void move(Supplier<Set<Long>> processes, ClockSetting before) throws IOException {
    List<Descriptor> timers = new ArrayList<>();
    try {
      for (long process : isAnyCreated ? processes.get() : Set.<Long>of()) {
        for (long number : timersOf(process)) {
          Optional<Descriptor> copy = Descriptor.copy(process, number);
          if (copy.isPresent()) {
            timers.add(copy.get());
            moveLast(timers, before);
          }
        }
      }
    } finally {
      timers.forEach(Descriptor::close);
    }
  }

  private static List<Long> timersOf(long process) throws IOException {
    List<Long> numbers = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of("/proc/" + process, "fd"))) {
      for (Path each : all) {
        try {
          if (Files.readSymbolicLink(each).equals(TIMER)) {
            numbers.add(Long.valueOf(each.getFileName().toString()));
          }
        } catch (NoSuchFileException e) {
          // It has just been closed.
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      if (hasMemory(process)) {
        throw new IOException("access to /proc is denied", e);
      }
    }
    return numbers;
  }

  /** The files in {@code /proc} of a process that is ending belong to root. */
  private static boolean hasMemory(long process) {
    try {
      return !Files.readString(Path.of("/proc/" + process, "statm")).startsWith("0 ");
    } catch (IOException e) {
      return false;
    }
  }

  /** Moves the last timer of a list, unless it is there twice, as after a fork. */
  private void moveLast(List<Descriptor> timers, ClockSetting before) throws IOException {
    Descriptor timer = timers.getLast();
    if (Info.of(timer).filter(info -> (info.flags() & ClockCall.ABSOLUTE) != 0).isEmpty()) {
      return;
    }
    for (Descriptor earlier : timers.subList(0, timers.size() - 1)) {
      if (earlier.isSameAs(timer)) {
        return;
      }
    }
    try (Arena arena = Arena.ofConfined()) {
      move(timer, before, arena);
    }
  }

  private void move(Descriptor timer, ClockSetting before, Arena arena) throws IOException {
    MemorySegment buffer = arena.allocate(JAVA_LONG, TimerValue.WORDS);
    TimerValue left = remaining(timer, buffer);
    if (left.time() != 0 && left.time() < DUE_NANOS) {
      LockSupport.parkNanos(left.time());
      left = remaining(timer, buffer);
    }
    long end = Times.now() + left.time();
    Info info = Info.of(timer).orElseThrow();
    if ((info.flags() & CANCEL_ON_SET) != 0) {
      clock.doubt("it asks to be told when the clock is set (TFD_TIMER_CANCEL_ON_SET)");
    }
    if (left.time() == 0 || left.time() > NEVER_NANOS) {
      return;
    }
    clock.noteDeadline();
    TimerValue shown = new TimerValue(before.shownPeriod(left.period()), before.shownAt(end));
    long value = arena.allocateFrom(JAVA_LONG, shown.realWords(clock.setting())).address();
    Linux.require("timerfd_settime", timer.number(), info.flags(), value, buffer.address());
    long wasLeft = TimerValue.of(buffer.toArray(JAVA_LONG)).time();
    if (wasLeft == 0 || wasLeft > left.time()) {
      clock.doubt("a timerfd expired just while the clock moved");
    }
    if (info.ticks() != 0) {
      long ticks = arena.allocateFrom(JAVA_LONG, info.ticks()).address();
      Linux.require("ioctl", timer.number(), SET_TICKS, ticks);
    }
  }

  private static TimerValue remaining(Descriptor timer, MemorySegment buffer) throws IOException {
    Linux.require("timerfd_gettime", timer.number(), buffer.address());
    return TimerValue.of(buffer.toArray(JAVA_LONG));
  }
}
