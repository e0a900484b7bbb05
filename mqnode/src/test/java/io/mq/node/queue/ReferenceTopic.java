package io.mq.node.queue;

import io.mq.node.queue.command.AheadLeases;
import io.mq.node.queue.command.DeadLetter;
import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result.Delivered;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.queue.command.TopicSettings;
import io.mq.shared.wire.Formats;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A topic of {@link ReferenceQueues}: all its messages in one list, in the order of their ids. */
final class ReferenceTopic {

  static final class Entry {
    final long id;
    final StoredMessage stored;
    final Optional<String> group;
    final long sinceMillis;
    final Optional<DeadLetter> deadLetter;
    int attempts;
    long requestKey;
    boolean followsDelayOfTopic;
    Optional<Long> leasedUntil = Optional.empty();
    Optional<Long> delayedUntil = Optional.empty();

    Entry(
        long id,
        StoredMessage stored,
        Optional<String> group,
        long sinceMillis,
        Optional<DeadLetter> deadLetter) {
      this.id = id;
      this.stored = stored;
      this.group = group;
      this.sinceMillis = sinceMillis;
      this.deadLetter = deadLetter;
    }

    boolean isReadyAt(long timeMillis) {
      return leasedUntil.filter(until -> until > timeMillis).isEmpty()
          && delayedUntil.filter(until -> until > timeMillis).isEmpty();
    }

    int size() {
      return stored.message().size();
    }

    Delivered delivered(int attempt) {
      return new Delivered(
          new Receipt(id, attempt), stored, deadLetter, MessageTimes.NONE, AheadLeases.NONE);
    }
  }

  record Recent(String key, long id, long untilMillis) {}

  final String name;
  TopicSettings settings;
  long lifetimeSetMillis;
  final List<Entry> entries = new ArrayList<>();
  final List<Recent> recent = new ArrayList<>();
  long nextId = 1;

  ReferenceTopic(String name, TopicSettings settings) {
    this.name = name;
    this.settings = settings;
  }

  boolean isExpiredAt(Entry entry, long timeMillis) {
    long since = Math.max(entry.sinceMillis, lifetimeSetMillis);
    long lifetime = settings.timeToLiveMillis();
    return lifetime > 0 && since + lifetime <= timeMillis;
  }

  boolean isHeldBack(Entry entry) {
    return settings.ordered()
        && entries.stream()
            .anyMatch(one -> one.leasedUntil.isPresent() && one.group.equals(entry.group));
  }

  /** Messages that can be delivered now, after {@link #pass}. */
  List<Entry> deliverable() {
    return entries.stream()
        .filter(entry -> entry.leasedUntil.isEmpty() && entry.delayedUntil.isEmpty())
        .filter(entry -> !isHeldBack(entry))
        .toList();
  }

  void pass(long timeMillis) {
    for (Entry entry : entries) {
      entry.leasedUntil = entry.leasedUntil.filter(until -> until > timeMillis);
      entry.delayedUntil = entry.delayedUntil.filter(until -> until > timeMillis);
    }
    entries.removeAll(
        deliverable().stream().filter(entry -> isExpiredAt(entry, timeMillis)).toList());
    recent.removeIf(one -> one.untilMillis() <= timeMillis);
  }

  long bytes() {
    return entries.stream().mapToLong(Entry::size).sum();
  }

  boolean isOverLimit(long count, long bytes) {
    TopicSettings.Limits limits = settings.limits();
    return (limits.messages() > 0 && count > limits.messages())
        || (limits.bytes() > 0 && bytes > limits.bytes());
  }

  boolean isTooSmallFor(Entry entry, int format) {
    return format >= Formats.KEEPS_NEWEST
        && settings.limits().dropsOldest()
        && isOverLimit(1, entry.size());
  }

  void dropOldest(int format) {
    List<Entry> oldest =
        new ArrayList<>(entries.stream().filter(one -> one.leasedUntil.isEmpty()).toList());
    oldest.removeIf(one -> format >= Formats.KEEPS_NEWEST && one.id == nextId - 1);
    while (settings.limits().dropsOldest()
        && isOverLimit(entries.size(), bytes())
        && !oldest.isEmpty()) {
      entries.remove(oldest.removeFirst());
    }
  }
}
