package io.mq.shared.client;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Lets the consumers of a process try one suspect at a time. A crash counts against every message
 * whose start is announced, whichever topic it comes from. Thread-safe.
 */
final class Court {

  private final AtomicBoolean isTaken = new AtomicBoolean();

  boolean isFree() {
    return !isTaken.get();
  }

  boolean tryEnter() {
    return isTaken.compareAndSet(false, true);
  }

  void leave() {
    isTaken.set(false);
  }
}
