package io.mq.node.queue;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Messages that are delivered in order within their group. A group is held back while a message of
 * it is on lease; of the others, the one with the oldest message comes first.
 */
final class GroupedQueues implements ReadyMessages {

  /** Approximate heap size of a group with its first and last message. */
  private static final int GROUP_BYTES = 520;

  private static final class Group {
    private final long key;
    private final MessageQueue messages = new MessageQueue();
    private int holds;

    Group(long key) {
      this.key = key;
    }
  }

  private final Map<Long, Group> groups = new LinkedHashMap<>();

  /** The groups with messages that are not held back, by the id of their first message. */
  private final TreeMap<Long, Group> ready = new TreeMap<>();

  /** The groups with messages that are held back. */
  private final TreeMap<Long, Group> held = new TreeMap<>();

  private OptionalLong continued = OptionalLong.empty();
  private long size;
  private long memoryBytes;

  @Override
  public long size() {
    return size;
  }

  @Override
  public long readyGroups() {
    return ready.size();
  }

  @Override
  public boolean isNewGroup(long group) {
    return !groups.containsKey(group);
  }

  @Override
  public long memoryBytes() {
    return memoryBytes + groups.size() * (long) GROUP_BYTES;
  }

  @Override
  public QueuedMessage first() {
    return ready.isEmpty() ? null : next().messages.first();
  }

  @Override
  public QueuedMessage take() {
    return takeFrom(next());
  }

  private Group next() {
    Group same = continued.isEmpty() ? null : groups.get(continued.getAsLong());
    return same == null ? ready.firstEntry().getValue() : same;
  }

  @Override
  public void continueWith(OptionalLong group) {
    continued = group;
  }

  @Override
  public long oldestId() {
    return Math.min(firstId(ready), firstId(held));
  }

  private static long firstId(NavigableMap<Long, Group> groups) {
    return groups.isEmpty() ? IdMap.NONE : groups.firstKey();
  }

  @Override
  public QueuedMessage takeOldest() {
    return takeFrom((firstId(ready) < firstId(held) ? ready : held).firstEntry().getValue());
  }

  private QueuedMessage takeFrom(Group group) {
    begin(group.key);
    QueuedMessage taken = group.messages.take();
    end(group);
    return taken;
  }

  @Override
  public void append(QueuedMessage message) {
    Group group = begin(message.group());
    group.messages.append(message);
    end(group);
  }

  @Override
  public void add(QueuedMessage message) {
    Group group = begin(message.group());
    group.messages.add(message);
    end(group);
  }

  @Override
  public void hold(long key) {
    Group group = begin(key);
    group.holds++;
    end(group);
  }

  @Override
  public void release(long key) {
    Group group = begin(key);
    group.holds--;
    end(group);
  }

  @Override
  public Optional<QueuedMessage> find(Receipt receipt) {
    return Optional.empty();
  }

  @Override
  public boolean hasAdded(long id) {
    return groups.values().stream().anyMatch(group -> group.messages.hasAdded(id));
  }

  @Override
  public void remove(QueuedMessage found) {
    throw new IllegalStateException("there are no such messages");
  }

  @Override
  public int removeAdded(int max, Predicate<QueuedMessage> accepts) {
    int removed = 0;
    for (Group group : List.copyOf(ready.values())) {
      begin(group.key);
      removed += group.messages.removeAdded(max - removed, accepts);
      end(group);
    }
    return removed;
  }

  @Override
  public void forEach(int max, Predicate<QueuedMessage> test, MessageQueue.Visitor visitor) {
    for (Group group : groups.values()) {
      group.messages.forEach(max, test, visitor);
    }
  }

  @Override
  public List<MessageQueue.Snapshot> snapshot() {
    List<MessageQueue.Snapshot> all = new ArrayList<>(groups.size());
    for (Group group : groups.values()) {
      all.addAll(group.messages.snapshot());
    }
    return all;
  }

  /** Takes a group out of the totals and the sorted maps, before it is changed. */
  private Group begin(long key) {
    Group group = groups.computeIfAbsent(key, Group::new);
    if (group.messages.size() > 0) {
      placeOf(group).remove(group.messages.first().id());
    }
    size -= group.messages.size();
    memoryBytes -= group.messages.memoryBytes();
    return group;
  }

  private NavigableMap<Long, Group> placeOf(Group group) {
    return group.holds == 0 ? ready : held;
  }

  private void end(Group group) {
    size += group.messages.size();
    memoryBytes += group.messages.memoryBytes();
    if (group.messages.size() > 0) {
      placeOf(group).put(group.messages.first().id(), group);
    } else if (group.holds == 0) {
      groups.remove(group.key);
    }
  }
}
