package io.mq.ctl.os.clock;

import java.io.IOException;
import java.util.Optional;

/**
 * A running call whose argument points to a translated deadline, in place of the program's own. The
 * program's memory stays as it is: other threads may share it, and it may be read-only.
 */
final class Deadline implements FollowedCall {

  private static final int ETIMEDOUT = 110;

  // Results that only the kernel and a tracer see. Both become EINTR if a signal handler runs.
  private static final int RESTART_WITH_SAME_ARGUMENTS = 514;
  private static final int RESTART_WITH_SAME_DEADLINE = 516;

  /**
   * What a wait is for.
   *
   * @param time in UTC on the node's clock
   * @param timedOut the result of the call when that time has come
   */
  private record Goal(NodeClock clock, long time, long timedOut) {

    boolean isEarly(long result) {
      return result == timedOut && clock.setting().shownAt(Times.now()) < time;
    }
  }

  private final ClockPage page;
  private final int slot;
  private final int argument;
  private final long original;
  private final Optional<Goal> goal;

  private Deadline(Entry entry, int argument, long[] words, Optional<Goal> goal)
      throws IOException {
    MemoryMap map = entry.map();
    page = entry.clock().pageOf(map);
    slot = page.store(words);
    this.argument = argument;
    original = entry.argument(argument);
    this.goal = goal;
    try {
      entry.registers().withArgument(argument, map.pageStart() + slot).applyTo(entry.thread());
    } catch (IOException e) {
      release();
      throw e;
    }
  }

  /** Translates the deadline of a wait, unless the kernel will reject it or wait forever. */
  static Optional<FollowedCall> ofWait(Entry entry, int argument, int wallClock)
      throws IOException {
    Optional<long[]> given = entry.memory().read(entry.argument(argument), 2);
    if (given.isEmpty() || !Times.isOrdinary(given.get(), 0)) {
      return Optional.empty();
    }
    long ahead = Times.aheadOfUtc(wallClock);
    long time = Times.nanos(given.get(), 0) - ahead;
    long[] real = Times.words(entry.clock().setting().realAt(time));
    real[0] += ahead / Times.SECOND;
    long timedOut = entry.call() == ClockCall.CLOCK_NANOSLEEP ? 0 : -ETIMEDOUT;
    entry.clock().noteDeadline();
    Goal goal = new Goal(entry.clock(), time, timedOut);
    return Optional.of(new Deadline(entry, argument, real, Optional.of(goal)));
  }

  /** Replaces what an argument points to, for a call that returns at once. */
  static FollowedCall ofTimer(Entry entry, int argument, long[] words) throws IOException {
    return new Deadline(entry, argument, words, Optional.empty());
  }

  @Override
  public boolean returned(StoppedThread thread, Registers registers) throws IOException {
    Registers restored = registers.withArgument(argument, original);
    if (registers.result() == -RESTART_WITH_SAME_DEADLINE) {
      // Only then does the call pass the filter again, and get a new translation.
      restored = restored.withResult(-RESTART_WITH_SAME_ARGUMENTS);
    } else if (goal.isPresent() && goal.get().isEarly(registers.result())) {
      restored = restored.repeating(); // The clock has gone back just now.
    }
    restored.applyTo(thread);
    return false;
  }

  @Override
  public boolean isWait() {
    return goal.isPresent();
  }

  @Override
  public void release() {
    page.release(slot);
  }
}
