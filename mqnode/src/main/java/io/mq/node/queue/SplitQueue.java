package io.mq.node.queue;

import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Receipt;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The ready messages of a topic without groups, in the order of their ids. The binary ones have a
 * queue of their own, so that passing over them takes no time, however many there are.
 */
final class SplitQueue implements ReadyMessages {

  private final MessageQueue text = new MessageQueue();

  /** Null until there is a binary message, as in most topics. */
  private MessageQueue binary;

  private boolean skipsBinary;

  private MessageQueue queueOf(QueuedMessage message) {
    if (message.isBinary() && binary == null) {
      binary = new MessageQueue();
    }
    return message.isBinary() ? binary : text;
  }

  private MessageQueue older() {
    return binary != null && binary.oldestId() < text.oldestId() ? binary : text;
  }

  @Override
  public long size() {
    return text.size() + (binary == null ? 0 : binary.size());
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
    return text.memoryBytes() + (binary == null ? 0 : binary.memoryBytes());
  }

  @Override
  public QueuedMessage first() {
    return (skipsBinary ? text : older()).first();
  }

  @Override
  public QueuedMessage take() {
    return (skipsBinary ? text : older()).take();
  }

  @Override
  public void skipBinary(boolean skips) {
    skipsBinary = skips;
  }

  @Override
  public boolean offersText() {
    return text.size() > 0;
  }

  @Override
  public long oldestId() {
    return older().oldestId();
  }

  @Override
  public QueuedMessage oldest() {
    return older().first();
  }

  @Override
  public QueuedMessage takeOldest() {
    return older().take();
  }

  @Override
  public QueuedMessage joined(QueuedMessage message) {
    return message;
  }

  @Override
  public void append(QueuedMessage message) {
    queueOf(message).append(message);
  }

  @Override
  public void add(QueuedMessage message) {
    queueOf(message).add(message);
  }

  @Override
  public Optional<QueuedMessage> find(Receipt receipt) {
    Optional<QueuedMessage> found = text.find(receipt);
    return found.isPresent() || binary == null ? found : binary.find(receipt);
  }

  @Override
  public boolean hasDelivered(long id) {
    return text.hasDelivered(id) || (binary != null && binary.hasDelivered(id));
  }

  @Override
  public void remove(QueuedMessage found) {
    queueOf(found).remove(found);
  }

  @Override
  public int removeAdded(int max, Predicate<QueuedMessage> accepts) {
    int removed = 0;
    for (QueuedMessage next = addedFrom(0);
        next != null && removed < max;
        next = addedFrom(next.id() + 1)) {
      if (accepts.test(next)) {
        remove(next);
        removed++;
      }
    }
    return removed;
  }

  private QueuedMessage addedFrom(long id) {
    QueuedMessage ofText = text.addedFrom(id);
    QueuedMessage other = binary == null ? null : binary.addedFrom(id);
    return other == null || (ofText != null && ofText.id() < other.id()) ? ofText : other;
  }

  @Override
  public void forEach(int max, Predicate<QueuedMessage> test, Consumer<QueuedMessage> visitor) {
    text.forEach(max, test, visitor);
    if (binary != null) {
      binary.forEach(max, test, visitor);
    }
  }

  @Override
  public List<MessageQueue.Snapshot> snapshot() {
    List<MessageQueue.Snapshot> both = new ArrayList<>(text.snapshot());
    if (binary != null) {
      both.addAll(binary.snapshot());
    }
    return both;
  }
}
