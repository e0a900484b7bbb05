package io.mq.shared.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** Decides how many commands of one session are under way: enough to fill the link. Pure. */
final class PutWindow {

  /** As many answers as a session remembers. */
  private static final int MAX_COMMANDS = 16;

  private static final long MIN_CHARS = 64 << 10;
  private static final long MAX_CHARS = 8 << 20;

  /** On a shorter way, it is cheaper to let puts gather until the answer comes. */
  private static final long FAR_NANOS = MILLISECONDS.toNanos(10);

  /** How many commands that are not full may leave in one round trip. */
  private static final int PARTS = 4;

  /** Time for the nodes' work, beyond which an answer counts as late. */
  private static final long WORK_NANOS = MILLISECONDS.toNanos(250);

  private final Link link;
  private long limitChars = 1 << 20;
  private long lastSent;

  PutWindow(Link link) {
    this.link = link;
  }

  /**
   * Returns when another command may leave, or {@link Long#MAX_VALUE} if one must end first.
   *
   * @param isComplete true if no further put could join it
   */
  long nanosUntilRoom(int commands, long chars, boolean isComplete, long now) {
    long way = link.fastestNanos();
    if (commands >= MAX_COMMANDS || chars >= limitChars || (!isComplete && way < FAR_NANOS)) {
      return Long.MAX_VALUE;
    }
    return isComplete ? 0 : lastSent + way / PARTS - now;
  }

  void sent(long now) {
    lastSent = now;
  }

  /** An answer that is late shows that commands queue on their way, so fewer would do. */
  void done(long chars, long nanos) {
    boolean isLate = nanos > 2 * link.fastestNanos() + WORK_NANOS;
    limitChars = Math.clamp(limitChars + (isLate ? -chars : chars), MIN_CHARS, MAX_CHARS);
  }
}
