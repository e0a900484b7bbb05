package io.mq.ctl.cluster.trigger;

import java.util.Optional;

/** The value of a condition in Kleene's logic, where {@code not} leaves the unknown unknown. */
public enum Truth {
  FALSE,
  UNKNOWN,
  TRUE;

  static Truth of(boolean value) {
    return value ? TRUE : FALSE;
  }

  static Truth of(Optional<Boolean> value) {
    return value.map(Truth::of).orElse(UNKNOWN);
  }

  Truth and(Truth other) {
    return compareTo(other) < 0 ? this : other;
  }

  Truth or(Truth other) {
    return compareTo(other) > 0 ? this : other;
  }

  Truth not() {
    return this == UNKNOWN ? UNKNOWN : of(this == FALSE);
  }
}
