package io.mq.node.queue;

import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Receipt;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The ready messages of a topic without groups, in the order of their ids. Each {@link Content} has
 * a lane of its own, so that passing over messages takes no time, however many there are.
 */
final class SplitQueue implements ReadyMessages {

  /** Stands for the lanes that were never used, as are most. Nothing is added to it. */
  private static final MessageQueue UNUSED = new MessageQueue();

  /** By the code of their content. */
  private final MessageQueue[] lanes = new MessageQueue[Content.ALL.size()];

  private Content accepted = Content.BINARY;

  SplitQueue() {
    Arrays.fill(lanes, UNUSED);
  }

  private MessageQueue laneOf(QueuedMessage message) {
    int code = message.content().code;
    if (lanes[code] == UNUSED) {
      lanes[code] = new MessageQueue();
    }
    return lanes[code];
  }

  /** Returns the lane with the oldest message that a consumer accepts, or an empty one. */
  private MessageQueue next(Content upTo) {
    MessageQueue next = UNUSED;
    for (int code = 0; code <= upTo.code; code++) {
      if (lanes[code].size() > 0 && (next == UNUSED || lanes[code].oldestId() < next.oldestId())) {
        next = lanes[code];
      }
    }
    return next;
  }

  @Override
  public long size() {
    long size = 0;
    for (MessageQueue lane : lanes) {
      size += lane.size();
    }
    return size;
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
    long bytes = 0;
    for (MessageQueue lane : lanes) {
      bytes += lane.memoryBytes();
    }
    return bytes;
  }

  @Override
  public QueuedMessage first() {
    return next(accepted).first();
  }

  @Override
  public QueuedMessage take() {
    return next(accepted).take();
  }

  @Override
  public void offerOnly(Content accepted) {
    this.accepted = accepted;
  }

  @Override
  public boolean offers(Content accepted) {
    return next(accepted).size() > 0;
  }

  @Override
  public void forEachUnchecked(int max, Consumer<QueuedMessage> visitor) {
    if (offers(Content.UNCHECKED)) {
      lanes[Content.UNCHECKED.code].forEach(max, _ -> true, visitor);
    }
  }

  @Override
  public long oldestId() {
    return next(Content.BINARY).oldestId();
  }

  @Override
  public QueuedMessage oldest() {
    return next(Content.BINARY).first();
  }

  @Override
  public QueuedMessage takeOldest() {
    return next(Content.BINARY).take();
  }

  @Override
  public QueuedMessage joined(QueuedMessage message) {
    return message;
  }

  @Override
  public void append(QueuedMessage message) {
    laneOf(message).append(message);
  }

  @Override
  public void add(QueuedMessage message) {
    laneOf(message).add(message);
  }

  @Override
  public Optional<QueuedMessage> find(Receipt receipt) {
    for (MessageQueue lane : lanes) {
      Optional<QueuedMessage> found = lane.find(receipt);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  @Override
  public boolean hasDelivered(long id) {
    return Arrays.stream(lanes).anyMatch(lane -> lane.hasDelivered(id));
  }

  @Override
  public void remove(QueuedMessage found) {
    laneOf(found).remove(found);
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
    QueuedMessage oldest = null;
    for (MessageQueue lane : lanes) {
      QueuedMessage next = lane.addedFrom(id);
      if (next != null && (oldest == null || next.id() < oldest.id())) {
        oldest = next;
      }
    }
    return oldest;
  }

  @Override
  public void forEach(int max, Predicate<QueuedMessage> test, Consumer<QueuedMessage> visitor) {
    for (MessageQueue lane : lanes) {
      if (lane.size() > 0) {
        lane.forEach(max, test, visitor);
      }
    }
  }

  @Override
  public List<MessageQueue.Snapshot> snapshot() {
    List<MessageQueue.Snapshot> all = new ArrayList<>();
    for (MessageQueue lane : lanes) {
      all.addAll(lane.snapshot());
    }
    return all;
  }
}
