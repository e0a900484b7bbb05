package io.mq.ctl.os.clock;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.mq.ctl.os.linux.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;

/** The wall clocks of the kernel, and its {@code struct timespec} as two words of an array. */
final class Times {

  static final int REALTIME = 0;
  static final int REALTIME_COARSE = 5;
  static final int REALTIME_ALARM = 8;
  static final int TAI = 11;
  static final List<Integer> WALL_CLOCKS = List.of(REALTIME, REALTIME_COARSE, REALTIME_ALARM, TAI);

  static final long SECOND = 1_000_000_000;

  /** In the year 2255. Later deadlines stand for "never", and nanoseconds would soon overflow. */
  private static final long MAX_SECONDS = 9_000_000_000L;

  private Times() {}

  /** Returns the real time in nanoseconds since the epoch. */
  static long now() {
    return read(REALTIME);
  }

  /** Returns the real time of a clock, or minus {@code errno}. */
  static long read(int clock) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment time = arena.allocate(JAVA_LONG, 2);
      int result = Linux.call("clock_gettime", clock, time.address());
      return result < 0 ? result : nanos(time.toArray(JAVA_LONG), 0);
    }
  }

  /** Returns how far a wall clock is ahead of UTC: TAI by its leap seconds, the others not. */
  static long aheadOfUtc(int clock) {
    // UTC is read later, so the difference is a little short of the whole seconds.
    return clock == TAI ? Math.ceilDiv(read(TAI) - now() - 1, SECOND) * SECOND : 0;
  }

  /** Returns false for a time that the kernel rejects, or that never comes. */
  static boolean isOrdinary(long[] words, int at) {
    return words[at] >= 0
        && words[at] < MAX_SECONDS
        && words[at + 1] >= 0
        && words[at + 1] < SECOND;
  }

  static long nanos(long[] words, int at) {
    return Math.min(words[at], MAX_SECONDS) * SECOND + words[at + 1];
  }

  /** Returns one {@code timespec} for each time. */
  static long[] words(long... nanos) {
    long[] words = new long[2 * nanos.length];
    for (int i = 0; i < nanos.length; i++) {
      words[2 * i] = nanos[i] / SECOND;
      words[2 * i + 1] = nanos[i] % SECOND;
    }
    return words;
  }
}
