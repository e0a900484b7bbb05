package io.mq.node.queue;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Receipt;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Messages that are delivered in order within their group. A group is held back while a message of
 * it is on lease; of the others, the one with the oldest message comes first.
 */
final class GroupedQueues implements ReadyMessages {

  private static final Comparator<QueuedMessage> BY_ID =
      Comparator.comparingLong(QueuedMessage::id);

  private static final class Group {
    private final Fingerprint key;
    private final MessageQueue messages = new MessageQueue();
    private int holds;

    Group(Fingerprint key) {
      this.key = key;
    }
  }

  /**
   * Invariant: no two keys {@linkplain Fingerprint#matches match}. Not a hash table, which would
   * keep its largest size when the groups are gone.
   */
  private final TreeMap<Fingerprint, Group> groups = new TreeMap<>();

  /**
   * The groups that are not held back: by the code of their first message's content, and then by
   * its id.
   */
  private final List<TreeMap<Long, Group>> ready =
      Content.ALL.stream().map(_ -> new TreeMap<Long, Group>()).toList();

  /** The groups with messages that are held back. */
  private final TreeMap<Long, Group> held = new TreeMap<>();

  /** The messages that were delivered before, to find one without knowing its group. */
  private final TreeSet<QueuedMessage> delivered = new TreeSet<>(BY_ID);

  private Optional<Fingerprint> continued = Optional.empty();
  private Content accepted = Content.BINARY;
  private long size;
  private long memoryBytes;

  @Override
  public long size() {
    return size;
  }

  @Override
  public long readyGroups() {
    return ready.stream().mapToLong(TreeMap::size).sum();
  }

  @Override
  public boolean isNewGroup(Fingerprint group) {
    return !groups.containsKey(known(group));
  }

  @Override
  public long memoryBytes() {
    // The topic counts the group of the messages that name none.
    long named = (long) groups.size() - (groups.containsKey(Fingerprint.NONE) ? 1 : 0);
    return memoryBytes + named * HeapSizes.GROUP + (long) delivered.size() * HeapSizes.DELIVERED;
  }

  @Override
  public QueuedMessage first() {
    return offered(accepted).isEmpty() ? null : next().messages.first();
  }

  @Override
  public QueuedMessage take() {
    return takeFrom(next());
  }

  private Group next() {
    Group same = continued.isEmpty() ? null : groups.get(continued.get());
    return same == null || !accepted.includes(same.messages.first().content())
        ? offered(accepted).firstEntry().getValue()
        : same;
  }

  private NavigableMap<Long, Group> offered(Content upTo) {
    NavigableMap<Long, Group> oldest = ready.getFirst();
    for (int code = 1; code <= upTo.code; code++) {
      oldest = older(oldest, ready.get(code));
    }
    return oldest;
  }

  private static NavigableMap<Long, Group> older(
      NavigableMap<Long, Group> some, NavigableMap<Long, Group> others) {
    return firstId(others) < firstId(some) ? others : some;
  }

  @Override
  public void offerOnly(Content accepted) {
    this.accepted = accepted;
  }

  @Override
  public boolean offers(Content accepted) {
    return !offered(accepted).isEmpty();
  }

  @Override
  public void forEachUnchecked(int max, Consumer<QueuedMessage> visitor) {
    visit(ready.get(Content.UNCHECKED.code), max, _ -> true, visitor);
  }

  @Override
  public void continueWith(Optional<Fingerprint> group) {
    continued = group;
  }

  @Override
  public long oldestId() {
    return firstId(older(offered(Content.BINARY), held));
  }

  private static long firstId(NavigableMap<Long, Group> groups) {
    return groups.isEmpty() ? IdMap.NONE : groups.firstKey();
  }

  @Override
  public QueuedMessage oldest() {
    return oldestGroup().messages.first();
  }

  @Override
  public QueuedMessage takeOldest() {
    return takeFrom(oldestGroup());
  }

  private Group oldestGroup() {
    return older(offered(Content.BINARY), held).firstEntry().getValue();
  }

  private QueuedMessage takeFrom(Group group) {
    begin(group.key);
    QueuedMessage taken = group.messages.take();
    delivered.remove(taken);
    end(group);
    return taken;
  }

  /** Keeps a group in order whose messages were put both before and after an upgrade. */
  @Override
  public QueuedMessage joined(QueuedMessage message) {
    return message.in(known(message.group()));
  }

  private Fingerprint known(Fingerprint group) {
    Fingerprint first = groups.ceilingKey(Fingerprint.ofWeak(group.weak()));
    return first != null && first.matches(group) ? first : group;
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
    if (message.attempts() > 0) {
      delivered.add(message);
    }
    end(group);
  }

  @Override
  public void hold(Fingerprint key) {
    Group group = begin(key);
    group.holds++;
    end(group);
  }

  @Override
  public void release(Fingerprint key) {
    Group group = begin(key);
    group.holds--;
    end(group);
  }

  @Override
  public Optional<QueuedMessage> find(Receipt receipt) {
    return Optional.empty();
  }

  @Override
  public boolean hasDelivered(long id) {
    return delivered.contains(new QueuedMessage(id, new BodyRef(0, 0, 0), 0, Fingerprint.NONE));
  }

  @Override
  public void remove(QueuedMessage found) {
    throw new IllegalStateException("there are no such messages");
  }

  @Override
  public int removeAdded(int max, Predicate<QueuedMessage> accepts) {
    Predicate<QueuedMessage> leaves =
        message -> {
          boolean isAccepted = accepts.test(message);
          if (isAccepted) {
            delivered.remove(message);
          }
          return isAccepted;
        };
    int removed = 0;
    // A group that has lost its first message may come up again, with nothing left to accept.
    for (Map.Entry<Long, Group> next = readyAfter(0);
        next != null && removed < max;
        next = readyAfter(next.getKey())) {
      if (next.getValue().messages.hasAdded()) {
        Group group = begin(next.getValue().key);
        removed += group.messages.removeAdded(max - removed, leaves);
        end(group);
      }
    }
    return removed;
  }

  private Map.Entry<Long, Group> readyAfter(long id) {
    Map.Entry<Long, Group> oldest = null;
    for (TreeMap<Long, Group> byFirstId : ready) {
      Map.Entry<Long, Group> next = byFirstId.higherEntry(id);
      if (next != null && (oldest == null || next.getKey() < oldest.getKey())) {
        oldest = next;
      }
    }
    return oldest;
  }

  @Override
  public void forEach(int max, Predicate<QueuedMessage> test, Consumer<QueuedMessage> visitor) {
    ready.forEach(byFirstId -> visit(byFirstId, max, test, visitor));
    visit(held, max, test, visitor);
  }

  private static void visit(
      NavigableMap<Long, Group> byFirstId,
      int max,
      Predicate<QueuedMessage> test,
      Consumer<QueuedMessage> visitor) {
    // The first message of each group comes before all messages of the later groups.
    int left = max;
    for (Iterator<Group> later = byFirstId.values().iterator(); later.hasNext() && left > 0; ) {
      MessageQueue messages = later.next().messages;
      messages.forEach(left, test, visitor);
      left -= test.test(messages.first()) ? 1 : 0;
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
  private Group begin(Fingerprint key) {
    Group group = groups.computeIfAbsent(key, Group::new);
    if (group.messages.size() > 0) {
      placeOf(group).remove(group.messages.first().id());
    }
    size -= group.messages.size();
    memoryBytes -= group.messages.memoryBytes();
    return group;
  }

  private NavigableMap<Long, Group> placeOf(Group group) {
    if (group.holds != 0) {
      return held;
    }
    return ready.get(group.messages.first().content().code);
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
