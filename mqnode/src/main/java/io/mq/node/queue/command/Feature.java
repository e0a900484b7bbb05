package io.mq.node.queue.command;

import io.mq.shared.wire.Formats;

/**
 * A feature that clients can use once all members of the cluster support its format.
 *
 * @param name for error messages, such as {@code "dead letters"}
 * @param format the format that introduced it
 */
public record Feature(String name, int format) {

  /** Everything that all versions support. */
  public static final Feature BASE = new Feature("queues", Formats.FIRST);
}
