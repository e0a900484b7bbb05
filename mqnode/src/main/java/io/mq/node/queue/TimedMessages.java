package io.mq.node.queue;

import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Hashes;
import io.mq.node.queue.command.MessageTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Messages that are ready again at a log time: those on lease, or those that are delayed. */
final class TimedMessages {

  /** How long the retries of a request are recognized. */
  private static final long RETRY_MILLIS = 300_000;

  /** The request for a lease: its {@link Command.Lease#requestKey key}, and when it first came. */
  record Request(Fingerprint key, long timeMillis) {}

  /** A message, and when it is ready. */
  record Timed(QueuedMessage message, long untilMillis, Optional<Request> request) {

    Timed(QueuedMessage message, long untilMillis) {
      this(message, untilMillis, Optional.empty());
    }

    /** Returns when a delayed message is ready if its topic has that delay. */
    long dueWith(long delayMillis) {
      long enqueuedMillis = message.times().enqueuedMillis();
      return enqueuedMillis == MessageTimes.NEVER
          ? untilMillis
          : enqueuedMillis + Math.min(delayMillis, TopicQueue.MAX_WAIT_MILLIS);
    }

    /** Returns a hash of everything that can affect a later command. */
    long hash(long seed) {
      long hash = message.hash(seed, untilMillis);
      return request
          .map(each -> Hashes.of(hash, each.key().stateHash(), each.timeMillis()))
          .orElse(hash);
    }
  }

  private record IndexEntry(long key, long messageId) implements Comparable<IndexEntry> {
    @Override
    public int compareTo(IndexEntry other) {
      int byKey = Long.compare(key, other.key);
      return byKey != 0 ? byKey : Long.compare(messageId, other.messageId);
    }
  }

  private final IdMap<Timed> byId = new IdMap<>();
  private final TreeSet<IndexEntry> byTime = new TreeSet<>();
  private final TreeSet<IndexEntry> byRequest = new TreeSet<>();

  /** How many messages are due at {@link #countedMillis}, so that each is counted only once. */
  private long counted;

  private long countedMillis = -1;

  long size() {
    return byId.size();
  }

  long memoryBytes() {
    return byId.memoryBytes() + size() * HeapSizes.TIMED;
  }

  /** Returns a message, or null. */
  Timed get(long id) {
    return byId.get(id);
  }

  void add(Timed timed) {
    long id = timed.message().id();
    byId.add(id, timed);
    counted += timed.untilMillis() <= countedMillis ? 1 : 0;
    byTime.add(new IndexEntry(timed.untilMillis(), id));
    timed.request().ifPresent(request -> byRequest.add(new IndexEntry(request.key().weak(), id)));
  }

  Timed remove(long id) {
    Timed removed = byId.remove(id);
    counted -= removed.untilMillis() <= countedMillis ? 1 : 0;
    byTime.remove(new IndexEntry(removed.untilMillis(), id));
    removed
        .request()
        .ifPresent(request -> byRequest.remove(new IndexEntry(request.key().weak(), id)));
    return removed;
  }

  /** Returns the leases that a retry of a request gets at a log time, in the order of their ids. */
  List<Timed> ofRequest(Fingerprint key, long timeMillis) {
    List<Timed> leases = new ArrayList<>();
    for (IndexEntry entry = byRequest.higher(new IndexEntry(key.weak(), 0));
        entry != null && entry.key() == key.weak();
        entry = byRequest.higher(entry)) {
      Timed lease = byId.get(entry.messageId());
      Request first = lease.request().orElseThrow();
      long forgottenMillis = first.timeMillis() + RETRY_MILLIS;
      if (first.key().matches(key) && timeMillis < Math.min(lease.untilMillis(), forgottenMillis)) {
        leases.add(lease);
      }
    }
    return leases;
  }

  /** Returns the lowest id, or {@link IdMap#NONE}. */
  long oldestId() {
    return byId.firstId();
  }

  /** Returns the lowest id from {@code from} on, or {@link IdMap#NONE}. */
  long idFrom(long from) {
    return byId.nextId(from);
  }

  /** Returns when the next message is ready, or {@link Long#MAX_VALUE}. */
  long nextMillis() {
    return byTime.isEmpty() ? Long.MAX_VALUE : byTime.first().key();
  }

  /** Returns the id of the message that is ready next. There must be one. */
  long nextId() {
    return byTime.first().messageId();
  }

  /** Returns the number of messages that are ready at a log time. */
  long countDue(long timeMillis) {
    if (nextMillis() > timeMillis) {
      return 0;
    }
    long between =
        byTime
            .subSet(
                new IndexEntry(Math.min(countedMillis, timeMillis), Long.MAX_VALUE),
                new IndexEntry(Math.max(countedMillis, timeMillis), Long.MAX_VALUE))
            .size();
    counted += timeMillis > countedMillis ? between : -between;
    countedMillis = timeMillis;
    return counted;
  }

  /** Visits the messages that are ready at a log time and pass a test. */
  void forEachDue(long timeMillis, Predicate<QueuedMessage> test, Consumer<QueuedMessage> visitor) {
    for (IndexEntry due : byTime.headSet(new IndexEntry(timeMillis, Long.MAX_VALUE), true)) {
      QueuedMessage message = byId.get(due.messageId()).message();
      if (test.test(message)) {
        visitor.accept(message);
      }
    }
  }

  /** Takes a snapshot. */
  IdMap.Snapshot<Timed> snapshot() {
    return byId.snapshot();
  }
}
