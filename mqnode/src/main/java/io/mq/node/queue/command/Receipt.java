package io.mq.node.queue.command;

/**
 * Identifies one delivery of a leased message (lesson 35).
 *
 * @param messageId position of the message in its topic, from 1 on
 * @param attempt 1 for the first delivery
 */
public record Receipt(long messageId, int attempt) {
  @Override
  public String toString() {
    return messageId + "#" + attempt;
  }
}
