package io.mq.node.queue;

import io.mq.node.queue.command.AheadLeases;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Reference;
import io.mq.node.queue.command.Result.Refusal;
import java.util.ArrayList;
import java.util.List;

/** Collects the messages of one answer within limits; the first one always fits. */
final class Delivery {

  /** Limit on the bytes of one answer, unless it is a single larger message. */
  static final int MAX_BYTES = 1 << 20;

  private final int max;
  private final int maxBytes;
  private final int tag;
  private final List<Reference> messages = new ArrayList<>();
  private long bytes;

  Delivery(int max) {
    this(max, MAX_BYTES, Receipt.NO_TAG);
  }

  Delivery(int max, int maxBytes, int tag) {
    this.max = max;
    this.maxBytes = maxBytes;
    this.tag = tag;
  }

  static int maxBytes(Command.Lease lease) {
    return lease.ahead().map(Command.Ahead::maxBytes).orElse(MAX_BYTES);
  }

  boolean hasRoomFor(QueuedMessage message) {
    return messages.size() < max
        && (messages.isEmpty() || bytes + message.body().size() <= maxBytes);
  }

  void add(QueuedMessage message, int attempt) {
    Receipt receipt = new Receipt(message.id(), attempt, tag);
    messages.add(
        new Reference(
            receipt,
            message.body(),
            message.deadLetter(),
            message.times(),
            attempt == 0 ? AheadLeases.NONE : message.ahead()));
    bytes += message.body().size();
  }

  Result result() {
    return messages.isEmpty()
        ? new Result.Refused(Refusal.QUEUE_EMPTY)
        : new Result.References(messages);
  }
}
