package io.mq.ctl.crash.plan;

import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.judge.model.CrashState;
import java.util.Locale;
import java.util.Optional;

/** The kinds of events that a program can promise to survive, the most common first. */
public enum Event {
  KILL,
  FULL_DISK,
  POWER_LOSS,
  FAILED_SYNC;

  /** Returns the likeliest event that leaves a state. */
  public static Event of(CrashState state, Optional<Failure> failure) {
    return failure.map(Event::of).orElse(state.isAfterPowerLoss() ? POWER_LOSS : KILL);
  }

  public static Event of(Failure failure) {
    return failure.errno() == Failure.Errno.ENOSPC ? FULL_DISK : FAILED_SYNC;
  }

  /** Returns true if this event can leave the states of another: a power loss may lose nothing. */
  public boolean includes(Event other) {
    return this == other || (this == POWER_LOSS && other == KILL);
  }

  public boolean failsCalls() {
    return this == FULL_DISK || this == FAILED_SYNC;
  }

  /** Returns the name for options and JSON, such as "full-disk". */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
