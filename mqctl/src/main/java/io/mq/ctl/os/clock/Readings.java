package io.mq.ctl.os.clock;

import java.io.IOException;
import java.util.Optional;

/** Answers the system calls that read the wall clock, and refuses those that would set it. */
final class Readings {

  static final int EPERM = 1;

  // Positions in struct timex, and its flags.
  private static final int STATUS = 40;
  private static final int TIME = 72;
  private static final int STA_NANO = 0x2000;
  private static final int ADJ_OFFSET_SS_READ = 0xa001;

  private static final int MICROSECOND = 1_000;

  private Readings() {}

  static void clockGettime(Entry entry) throws IOException {
    int clock = (int) entry.argument(0);
    // With some clock sources, the vDSO asks the kernel. ClockCode then needs the real time.
    boolean isForCode =
        (clock == Times.REALTIME || clock == Times.REALTIME_COARSE)
            && entry.map().isInVdso(entry.registers().instruction());
    long real = Times.read(clock);
    if (!isForCode && real >= 0 && entry.argument(1) != 0) {
      long[] time = Times.words(entry.clock().read(clock, real));
      entry.answer(entry.memory().writeUnlessNull(entry.argument(1), time));
    }
  }

  static void gettimeofday(Entry entry) throws IOException {
    long[] time = Times.words(entry.clock().read(Times.REALTIME, Times.now()));
    int ofTime = entry.memory().writeUnlessNull(entry.argument(0), time[0], time[1] / MICROSECOND);
    int ofZone = entry.memory().writeUnlessNull(entry.argument(1), 0);
    entry.answer(Math.min(ofTime, ofZone));
  }

  static void time(Entry entry) throws IOException {
    long real = Times.read(Times.REALTIME_COARSE);
    long seconds = entry.clock().read(Times.REALTIME_COARSE, real) / Times.SECOND;
    int error = entry.memory().writeUnlessNull(entry.argument(0), seconds);
    entry.answer(error < 0 ? error : seconds);
  }

  /** Lets {@code adjtimex} run only if it changes nothing, and moves the time that it returns. */
  static Optional<FollowedCall> adjtimex(Entry entry, int clock, long timex) throws IOException {
    Memory memory = entry.memory();
    // If the memory cannot be read, the call must not run either.
    entry.answer(-EPERM);
    int modes = (int) memory.read(timex, 1).map(words -> words[0]).orElse(0L).longValue();
    if (modes != 0 && modes != ADJ_OFFSET_SS_READ) {
      return Optional.empty();
    }
    entry.registers().applyTo(entry.thread());
    return Optional.of((_, registers) -> {
      Optional<long[]> status = memory.read(timex + STATUS, 1);
      if (registers.result() >= 0 && clock == Times.REALTIME && status.isPresent()) {
        long[] time = Times.words(entry.clock().read(clock, Times.now()));
        time[1] /= (status.get()[0] & STA_NANO) == 0 ? MICROSECOND : 1;
        var _ = memory.writeUnlessNull(timex + TIME, time);
      }
      return false;
    });
  }
}
