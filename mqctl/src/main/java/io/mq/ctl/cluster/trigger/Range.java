package io.mq.ctl.cluster.trigger;

import java.util.function.IntPredicate;

/** The values that a figure may have, given that some nodes may not have told theirs. */
record Range(long least, long most) {

  static Range exactly(long value) {
    return new Range(value, value);
  }

  boolean isExact() {
    return least == most;
  }

  /** Decides a comparison with a number only if all these values give the same result. */
  Truth compare(long number, IntPredicate fits) {
    boolean nearest = fits.test(Long.compare(Math.clamp(number, least, most), number));
    return fits.test(Long.compare(least, number)) == nearest
            && fits.test(Long.compare(most, number)) == nearest
        ? Truth.of(nearest)
        : Truth.UNKNOWN;
  }
}
