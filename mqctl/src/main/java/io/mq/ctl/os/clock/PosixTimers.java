package io.mq.ctl.os.clock;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The timers of {@code timer_create} that are set to a time of day. Only their own process can set
 * them, so one that is pending when the clock moves keeps its old deadline. Not thread-safe.
 */
final class PosixTimers {

  private record Timer(long process, int id) {}

  /** The real time of the last expiry. The kernel limits the number of timers. */
  private final Map<Timer, Long> pending = new HashMap<>();

  /** Handles {@code timer_settime}. */
  Optional<FollowedCall> set(Entry entry) throws IOException {
    delete(entry);
    if ((entry.argument(1) & ClockCall.ABSOLUTE) == 0) {
      return Optional.empty();
    }
    Timer timer = timerOf(entry);
    int clock = clockOf(timer);
    Optional<long[]> real =
        entry
            .memory()
            .read(entry.argument(2), TimerValue.WORDS)
            .filter(_ -> Times.WALL_CLOCKS.contains(clock))
            .flatMap(words -> TimerValue.translate(words, entry.clock().setting(), clock));
    if (real.isEmpty()) {
      return Optional.empty();
    }
    TimerValue value = TimerValue.of(real.get());
    pending.put(timer, value.period() == 0 ? value.time() : Long.MAX_VALUE);
    return Optional.of(Deadline.ofTimer(entry, 2, real.get()));
  }

  /** Handles {@code timer_delete}. */
  void delete(Entry entry) throws IOException {
    if (!pending.isEmpty()) {
      pending.remove(timerOf(entry));
    }
  }

  private static Timer timerOf(Entry entry) throws IOException {
    return new Timer(entry.thread().process(), (int) entry.argument(0));
  }

  /** Returns -1 if the timer does not exist or measures CPU time. */
  private static int clockOf(Timer timer) throws IOException {
    Matcher found =
        Pattern.compile("(?ms)^ID: " + timer.id() + "$.*?^ClockID: (-?\\d+)")
            .matcher(Files.readString(Path.of("/proc/" + timer.process() + "/timers")));
    return found.find() ? Math.max(-1, Integer.parseInt(found.group(1))) : -1;
  }

  /** Forgets the timers of a process that has ended or runs another program. */
  void forget(long process) {
    pending.keySet().removeIf(timer -> timer.process() == process);
  }

  boolean isAnyPending() {
    long now = Times.now();
    return pending.values().stream().anyMatch(end -> end > now);
  }
}
