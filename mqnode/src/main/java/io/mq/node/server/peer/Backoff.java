package io.mq.node.server.peer;

import java.util.random.RandomGenerator;

/**
 * Exponential backoff with jitter between attempts to reach a peer: starts at 10 ms and doubles up
 * to 500 ms. Each delay is drawn from the upper half of its range. Not thread-safe.
 */
final class Backoff {

  static final long MIN_MILLIS = 10;
  static final long MAX_MILLIS = 500;

  private final RandomGenerator random;
  private long nextMillis = MIN_MILLIS;

  Backoff(RandomGenerator random) {
    this.random = random;
  }

  long nextMillis() {
    long upper = nextMillis;
    nextMillis = Math.min(MAX_MILLIS, 2 * nextMillis);
    return upper / 2 + random.nextLong(upper - upper / 2 + 1);
  }

  void reset() {
    nextMillis = MIN_MILLIS;
  }
}
