package io.mq.shared.client;

/**
 * The time against which the calls of a session wait for earlier ones. Unless its deadlines are
 * strict, it stands still while asynchronous puts are being sent and no attempt has failed. So
 * calls run out of time behind an outage, but not behind a transfer. Pure; not thread-safe.
 */
final class SessionClock {

  private boolean isStrict;
  private boolean isSending;
  private boolean isStalled;

  /** The two times at the last change. */
  private long time;

  private long realTime;

  SessionClock(boolean isStrict) {
    this.isStrict = isStrict;
  }

  long time(long now) {
    return isSending && !isStalled && !isStrict ? time : time + now - realTime;
  }

  private void advance(long now) {
    time = time(now);
    realTime = now;
  }

  boolean isStrict() {
    return isStrict;
  }

  boolean isStalled() {
    return isStalled;
  }

  void makeStrict(long now) {
    advance(now);
    isStrict = true;
  }

  void setSending(boolean sends, long now) {
    advance(now);
    isSending = sends;
  }

  /** Notes that an attempt has failed. */
  void stall(long now) {
    advance(now);
    isStalled = true;
  }

  /** Notes that a command is done, and gives back the time in which it was making progress. */
  void succeeded(long nanos, long now) {
    advance(now);
    time -= isStalled && !isStrict ? nanos : 0;
    isStalled = false;
  }
}
