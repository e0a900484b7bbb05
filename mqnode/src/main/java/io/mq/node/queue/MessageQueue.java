package io.mq.node.queue;

import io.mq.node.queue.command.Receipt;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Messages that are delivered in the order of their ids: those of one group, or one lane of a
 * {@link SplitQueue}. See {@link ReadyMessages} for its methods. Messages that were never delivered
 * take little memory; others were on lease, delayed, or come from another topic.
 */
final class MessageQueue {

  /** An immutable snapshot, safe to read from other threads. */
  record Snapshot(MessageChunks.Snapshot fresh, IdMap.Snapshot<QueuedMessage> added) {}

  private final MessageChunks fresh = new MessageChunks();
  private final IdMap<QueuedMessage> added = new IdMap<>();

  long size() {
    return fresh.size() + added.size();
  }

  long memoryBytes() {
    return fresh.memoryBytes() + added.memoryBytes() + added.size() * (long) HeapSizes.ADDED;
  }

  QueuedMessage first() {
    if (size() == 0) {
      return null;
    }
    return isAddedFirst() ? added.get(added.firstId()) : fresh.first();
  }

  QueuedMessage take() {
    return isAddedFirst() ? added.remove(added.firstId()) : fresh.take();
  }

  long oldestId() {
    return size() == 0 ? IdMap.NONE : first().id();
  }

  private boolean isAddedFirst() {
    return fresh.size() == 0 || added.firstId() < fresh.first().id();
  }

  void append(QueuedMessage message) {
    fresh.append(message);
  }

  void add(QueuedMessage message) {
    added.add(message.id(), message);
  }

  Optional<QueuedMessage> find(Receipt receipt) {
    return Optional.ofNullable(added.get(receipt.messageId()))
        .filter(message -> message.attempts() > 0 && message.attempts() == receipt.attempt());
  }

  boolean hasDelivered(long id) {
    return added.get(id) != null && added.get(id).attempts() > 0;
  }

  /** Returns the first added message from an id on, or null. */
  QueuedMessage addedFrom(long id) {
    long next = added.nextId(id);
    return next == IdMap.NONE ? null : added.get(next);
  }

  boolean hasAdded() {
    return added.size() > 0;
  }

  void remove(QueuedMessage found) {
    added.remove(found.id());
  }

  int removeAdded(int max, Predicate<QueuedMessage> accepts) {
    int removed = 0;
    for (long id = added.firstId(); id != IdMap.NONE && removed < max; id = added.nextId(id + 1)) {
      if (accepts.test(added.get(id))) {
        added.remove(id);
        removed++;
      }
    }
    return removed;
  }

  void forEach(int max, Predicate<QueuedMessage> test, Consumer<QueuedMessage> visitor) {
    int left = max;
    for (long id = added.firstId(); id != IdMap.NONE && left > 0; id = added.nextId(id + 1)) {
      QueuedMessage message = added.get(id);
      if (test.test(message)) {
        visitor.accept(message);
        left--;
      }
    }
    left = max;
    for (MessageChunks.Cursor cursor : fresh.snapshot()) {
      QueuedMessage message = cursor.message();
      if (test.test(message)) {
        visitor.accept(message);
        left--;
      }
      if (left <= 0) {
        break;
      }
    }
  }

  List<Snapshot> snapshot() {
    return size() == 0 ? List.of() : List.of(new Snapshot(fresh.snapshot(), added.snapshot()));
  }
}
