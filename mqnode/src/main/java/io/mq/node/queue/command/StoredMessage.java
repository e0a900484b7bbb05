package io.mq.node.queue.command;

/**
 * A message as it is in the log.
 *
 * @param putMillis log time of its put
 */
public record StoredMessage(Message message, long putMillis) {}
