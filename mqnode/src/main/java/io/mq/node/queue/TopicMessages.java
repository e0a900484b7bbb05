package io.mq.node.queue;

import io.mq.node.queue.TimedMessages.Timed;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Hashes;
import io.mq.node.queue.command.Receipt;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The messages of a topic: each is ready, on lease or delayed. Ready messages are delivered in the
 * order of their ids, so a message whose lease has ended gets its old place.
 */
final class TopicMessages {

  /** An immutable snapshot, safe to read from other threads. */
  record Snapshot(
      List<MessageQueue.Snapshot> ready,
      IdMap.Snapshot<Timed> leased,
      IdMap.Snapshot<Timed> delayed,
      long oldDelayFrom) {}

  /** Makes the hashes of topics differ. */
  private final long seed;

  private final ReadyMessages ready;
  private final TimedMessages leased = new TimedMessages();
  private final TimedMessages delayed = new TimedMessages();
  private long bytes;
  private int largestBytes;
  private long hash;
  private long delivered;
  private long deliveredInGroups;
  private long binary;
  private long deadLetters;
  private long deadLetterBytes;

  /** The delayed messages from this id on still have an earlier delay of their topic. */
  private long oldDelayFrom = IdMap.NONE;

  /** The number of dead letters from each topic. Null without any, as in most topics. */
  private Map<String, Long> origins;

  TopicMessages(long seed, boolean ordered) {
    this.seed = seed;
    this.ready = ordered ? new GroupedQueues() : new SplitQueue();
  }

  long size() {
    return ready.size() + leased.size() + delayed.size();
  }

  /** See {@link ReadyMessages#readyGroups}. */
  long readyGroups() {
    return ready.readyGroups();
  }

  /** See {@link ReadyMessages#isNewGroup}. */
  boolean isNewGroup(Fingerprint group) {
    return ready.isNewGroup(group);
  }

  /** Returns the total size of all messages. */
  long bytes() {
    return bytes;
  }

  /** Returns the size of the largest message, or of a larger one that was there before. */
  int largestBytes() {
    return largestBytes;
  }

  /** Returns the approximate heap size. */
  long memoryBytes() {
    // At the end of its delay, each message may begin a group.
    long futureGroups = ready instanceof GroupedQueues ? delayed.size() * HeapSizes.GROUP : 0;
    return ready.memoryBytes()
        + leased.memoryBytes()
        + delayed.memoryBytes()
        + futureGroups
        + deadLetterBytes;
  }

  /** See {@link HeapSizes#futureDeadLetters}. */
  long futureDeadLetterBytes(String topic) {
    return HeapSizes.futureDeadLetters(topic, delivered, deliveredInGroups);
  }

  /** Returns the number of messages that were leased, here or before they became dead letters. */
  long everLeased() {
    return delivered + deadLetters;
  }

  long hash() {
    return hash + ownHash();
  }

  private long ownHash() {
    return oldDelayFrom == IdMap.NONE ? 0 : Hashes.of(seed, oldDelayFrom);
  }

  /** Computes {@link #hash} from the messages, for checks. */
  long recomputeHash() {
    long[] sum = {ownHash()};
    ready.forEach(Integer.MAX_VALUE, _ -> true, message -> sum[0] += message.hash(seed, 0));
    for (TimedMessages timed : List.of(leased, delayed)) {
      timed.snapshot().forEach((_, each) -> sum[0] += each.hash(seed));
    }
    return sum[0];
  }

  /** Returns the number of messages that are on lease at a log time. */
  long leasedAt(long timeMillis) {
    return leased.size() - leased.countDue(timeMillis);
  }

  /** Returns the number of messages that are delayed at a log time. */
  long delayedAt(long timeMillis) {
    return delayed.size() - delayed.countDue(timeMillis);
  }

  /** Returns when the next lease or delay ends, or {@link Long#MAX_VALUE}. */
  long nextMillis() {
    return oldDelayFrom == IdMap.NONE ? Math.min(leased.nextMillis(), delayed.nextMillis()) : 0;
  }

  /** Returns true if the leases and delays need more work than a command may do. */
  boolean isBehind(long timeMillis) {
    return oldDelayFrom != IdMap.NONE
        || leased.countDue(timeMillis) + delayed.countDue(timeMillis) > Slice.MESSAGES;
  }

  /** Returns the message that is delivered next, or null if none is ready. */
  QueuedMessage first() {
    return ready.first();
  }

  /** Returns the message with the lowest id, whether it is ready, on lease or delayed. */
  Optional<QueuedMessage> oldest() {
    if (size() == 0) {
      return Optional.empty();
    }
    TimedMessages timed = leased.oldestId() < delayed.oldestId() ? leased : delayed;
    return Optional.of(
        ready.oldestId() < timed.oldestId()
            ? ready.oldest()
            : timed.get(timed.oldestId()).message());
  }

  /** Removes and returns the message that {@link #first} returned. */
  QueuedMessage take() {
    QueuedMessage taken = ready.take();
    count(taken, -1);
    return taken;
  }

  /** See {@link ReadyMessages#continueWith}. */
  void continueWith(Optional<Fingerprint> group) {
    ready.continueWith(group);
  }

  /** See {@link ReadyMessages#offerOnly}. */
  void offerOnly(Content accepted) {
    ready.offerOnly(accepted);
  }

  /** See {@link ReadyMessages#offers}. */
  boolean offers(Content accepted) {
    return ready.offers(accepted);
  }

  /** See {@link ReadyMessages#forEachUnchecked}. */
  void forEachUnchecked(int max, Consumer<QueuedMessage> visitor) {
    ready.forEachUnchecked(max, visitor);
  }

  /** Returns the number of binary messages, leased and delayed ones included. */
  long binary() {
    return binary;
  }

  /** Skips a group until {@link #offerAgain}. */
  void passOver(Fingerprint group) {
    ready.continueWith(Optional.empty());
    ready.hold(group);
  }

  void offerAgain(Fingerprint group) {
    ready.release(group);
  }

  /** Appends a message that was never delivered. It must follow all others that were appended. */
  void append(QueuedMessage message) {
    QueuedMessage joined = ready.joined(message);
    count(joined, 1);
    ready.append(joined);
  }

  /** Adds a message that is ready, in the order of the ids. */
  void add(QueuedMessage message) {
    QueuedMessage joined = ready.joined(message);
    count(joined, 1);
    ready.add(joined);
  }

  /** Adds a message that is ready later. */
  void delay(Timed timed) {
    count(timed.message(), timed.hash(seed), 1);
    delayed.add(timed);
  }

  /** Adds a message on lease, which holds back its group. */
  void lease(Timed lease) {
    count(lease.message(), lease.hash(seed), 1);
    leased.add(lease);
    ready.hold(lease.message().group());
  }

  /** See {@link TimedMessages#ofRequest}. */
  List<Timed> leasedBy(Command.Lease request, long timeMillis) {
    return leased.ofRequest(request.requestKey(), timeMillis);
  }

  /** Lets a lease end at another time, and keeps its request. */
  void renew(Timed lease, long untilMillis) {
    lease(new Timed(endLease(lease.message().id()), untilMillis, lease.request()));
  }

  /** Returns a lease unless the receipt is of an earlier delivery (lesson 35). */
  Optional<Timed> findLease(Receipt receipt) {
    return Optional.ofNullable(leased.get(receipt.messageId()))
        .filter(lease -> lease.message().attempts() == receipt.attempt());
  }

  /** Removes and returns the message on lease that a receipt identifies. */
  Optional<QueuedMessage> takeLeased(Receipt receipt) {
    return findLease(receipt).map(lease -> endLease(lease.message().id()));
  }

  private QueuedMessage endLease(long id) {
    Timed lease = leased.remove(id);
    ready.release(lease.message().group());
    count(lease.message(), lease.hash(seed), -1);
    return lease.message();
  }

  /** Returns true if a message that was on lease before is still there. */
  boolean hasDelivered(long id) {
    return leased.get(id) != null || ready.hasDelivered(id);
  }

  /** See {@link ReadyMessages#find}. */
  Optional<QueuedMessage> findExpired(Receipt receipt) {
    return ready.find(receipt);
  }

  /** Removes and returns what {@link #findExpired} finds. */
  Optional<QueuedMessage> takeExpired(Receipt receipt) {
    Optional<QueuedMessage> found = ready.find(receipt);
    found.ifPresent(message -> {
      ready.remove(message);
      count(message, -1);
    });
    return found;
  }

  /** See {@link ReadyMessages#removeAdded}. */
  int removeAdded(int max, Predicate<QueuedMessage> accepts) {
    return ready.removeAdded(
        max,
        message -> {
          boolean accepted = accepts.test(message);
          if (accepted) {
            count(message, -1);
          }
          return accepted;
        });
  }

  /** Ends all leases (lesson 30) and delays that are over. */
  void pass(long timeMillis, Slice slice) {
    while (leased.nextMillis() <= timeMillis && slice.step()) {
      add(endLease(leased.nextId()));
    }
    while (delayed.nextMillis() <= timeMillis && slice.step()) {
      add(endDelay(delayed.nextId()));
    }
  }

  private QueuedMessage endDelay(long id) {
    Timed due = delayed.remove(id);
    count(due.message(), due.hash(seed), -1);
    return due.message();
  }

  /** Notes that the delayed messages from an id on are yet to get a new delay of their topic. */
  void changeDelayFrom(long id) {
    oldDelayFrom = id;
  }

  /** Gives that delay to those that have none of their own. Must end before any delay does. */
  void changeDelay(long delayMillis, Slice slice) {
    while (oldDelayFrom != IdMap.NONE && slice.step()) {
      Timed timed = delayed.get(oldDelayFrom);
      if (timed != null) {
        delay(new Timed(endDelay(oldDelayFrom), timed.dueWith(delayMillis)));
      }
      oldDelayFrom = delayed.idFrom(oldDelayFrom + 1);
    }
  }

  /** Returns the id of the oldest message that is not on lease, or {@link IdMap#NONE}. */
  long nextToDrop() {
    return Math.min(ready.oldestId(), delayed.oldestId());
  }

  /** Removes that message. */
  void dropOldest() {
    if (ready.oldestId() < delayed.oldestId()) {
      count(ready.takeOldest(), -1);
    } else {
      endDelay(delayed.oldestId());
    }
  }

  /**
   * Visits messages that are ready at a log time and pass a test. The first {@code max} are among
   * them.
   */
  void forEachReady(
      int max, long timeMillis, Predicate<QueuedMessage> test, Consumer<QueuedMessage> visitor) {
    ready.forEach(max, test, visitor);
    leased.forEachDue(timeMillis, test, visitor);
    delayed.forEachDue(timeMillis, test, visitor);
  }

  /** Takes a snapshot, which shares the chunks. */
  Snapshot snapshot() {
    return new Snapshot(ready.snapshot(), leased.snapshot(), delayed.snapshot(), oldDelayFrom);
  }

  /** Adds a message to the totals, or removes it if {@code sign} is -1. */
  private void count(QueuedMessage message, int sign) {
    count(message, message.hash(seed, 0), sign);
  }

  private void count(QueuedMessage message, long messageHash, int sign) {
    int size = message.body().size();
    if (sign > 0) {
      largestBytes = size() == 0 ? size : Math.max(largestBytes, size);
    }
    bytes += sign * (long) size;
    hash += sign * messageHash;
    binary += message.content() == Content.BINARY ? sign : 0;
    if (message.attempts() > 0) {
      delivered += sign;
      deliveredInGroups += message.group().equals(Fingerprint.NONE) ? 0 : sign;
    }
    if (message.deadLetter().isPresent()) {
      deadLetters += sign;
      String origin = message.deadLetter().get().topic();
      deadLetterBytes += sign * HeapSizes.deadLetter(origin);
      countOrigin(origin, sign);
    }
  }

  private void countOrigin(String origin, long sign) {
    if (origins == null) {
      origins = new TreeMap<>();
    }
    origins.merge(origin, sign, (before, change) -> before + change == 0 ? null : before + change);
    if (origins.isEmpty()) {
      origins = null;
    }
  }

  /** Returns the number of dead letters from each topic. */
  Map<String, Long> origins() {
    return origins == null ? Collections.emptyMap() : origins;
  }
}
