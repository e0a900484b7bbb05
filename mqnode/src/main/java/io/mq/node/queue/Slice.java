package io.mq.node.queue;

import io.mq.shared.wire.Formats;

/**
 * Limits the overdue work that one command does on the side: ending leases and delays, removing
 * expired messages and those beyond a new limit, and moving dead letters. Millions may be due at
 * once, and a leader that handled them in one step would miss its heartbeats.
 *
 * <p>A command whose slice is cut short before its own work answers {@code BEHIND}, and has no
 * effect of its own. So no command sees a topic whose work is half done.
 *
 * <p>All replicas must cut at the same message, so the numbers here are part of the format.
 */
final class Slice {

  static final int MESSAGES = 1_000;
  static final int MESSAGES_OF_TIMER = 10_000;

  /** False in earlier formats, in which a command does all that is due. */
  final boolean isLimited;

  private long left = MESSAGES;

  Slice(int format) {
    isLimited = format >= Formats.SLICES;
  }

  void extend(long messages) {
    left += messages;
  }

  /** Returns true if one more message may be handled. */
  boolean step() {
    left--;
    return !isCut();
  }

  /** Returns true if a step was refused. */
  boolean isCut() {
    return isLimited && left < 0;
  }
}
