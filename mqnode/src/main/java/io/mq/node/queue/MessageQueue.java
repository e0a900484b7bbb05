package io.mq.node.queue;

import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Receipt;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Messages that are delivered in the order of their ids: all of a topic, or those of one group.
 * Messages that were never delivered take little memory; others were on lease, delayed, or come
 * from another topic.
 */
final class MessageQueue implements ReadyMessages {

  /** Receives messages. */
  @FunctionalInterface
  interface Visitor {
    void accept(QueuedMessage message);
  }

  /** An immutable snapshot, safe to read from other threads. */
  record Snapshot(MessageChunks.Snapshot fresh, IdMap.Snapshot<QueuedMessage> added) {}

  private final MessageChunks fresh = new MessageChunks();
  private final IdMap<QueuedMessage> added = new IdMap<>();

  @Override
  public long size() {
    return fresh.size() + added.size();
  }

  @Override
  public long readyGroups() {
    return Math.min(1, size());
  }

  @Override
  public boolean isNewGroup(Fingerprint group) {
    return size() == 0;
  }

  @Override
  public long memoryBytes() {
    return fresh.memoryBytes() + added.memoryBytes() + added.size() * (long) HeapSizes.ADDED;
  }

  @Override
  public QueuedMessage first() {
    if (size() == 0) {
      return null;
    }
    return isAddedFirst() ? added.get(added.firstId()) : fresh.first();
  }

  @Override
  public QueuedMessage take() {
    return isAddedFirst() ? added.remove(added.firstId()) : fresh.take();
  }

  @Override
  public long oldestId() {
    return size() == 0 ? IdMap.NONE : first().id();
  }

  @Override
  public QueuedMessage oldest() {
    return first();
  }

  @Override
  public QueuedMessage takeOldest() {
    return take();
  }

  private boolean isAddedFirst() {
    return fresh.size() == 0 || added.firstId() < fresh.first().id();
  }

  @Override
  public QueuedMessage joined(QueuedMessage message) {
    return message;
  }

  @Override
  public void append(QueuedMessage message) {
    fresh.append(message);
  }

  @Override
  public void add(QueuedMessage message) {
    added.add(message.id(), message);
  }

  @Override
  public void continueWith(Optional<Fingerprint> group) {}

  @Override
  public void hold(Fingerprint group) {}

  @Override
  public void release(Fingerprint group) {}

  @Override
  public Optional<QueuedMessage> find(Receipt receipt) {
    return Optional.ofNullable(added.get(receipt.messageId()))
        .filter(message -> message.attempts() > 0 && message.attempts() == receipt.attempt());
  }

  @Override
  public boolean hasDelivered(long id) {
    return added.get(id) != null && added.get(id).attempts() > 0;
  }

  boolean hasAdded() {
    return added.size() > 0;
  }

  @Override
  public void remove(QueuedMessage found) {
    added.remove(found.id());
  }

  @Override
  public int removeAdded(int max, Predicate<QueuedMessage> accepts) {
    int removed = 0;
    for (long id = added.firstId(); id != IdMap.NONE && removed < max; id = added.nextId(id + 1)) {
      if (accepts.test(added.get(id))) {
        added.remove(id);
        removed++;
      }
    }
    return removed;
  }

  @Override
  public void forEach(int max, Predicate<QueuedMessage> test, Visitor visitor) {
    int left = max;
    for (long id = added.firstId(); id != IdMap.NONE && left > 0; id = added.nextId(id + 1)) {
      QueuedMessage message = added.get(id);
      if (test.test(message)) {
        visitor.accept(message);
        left--;
      }
    }
    int[] leftFresh = {max};
    fresh
        .snapshot()
        .forEach(
            cursor -> {
              QueuedMessage message = cursor.message();
              if (test.test(message)) {
                visitor.accept(message);
                leftFresh[0]--;
              }
              return leftFresh[0] > 0;
            });
  }

  @Override
  public List<Snapshot> snapshot() {
    return size() == 0 ? List.of() : List.of(new Snapshot(fresh.snapshot(), added.snapshot()));
  }
}
