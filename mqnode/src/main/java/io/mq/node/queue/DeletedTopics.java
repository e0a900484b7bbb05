package io.mq.node.queue;

import io.mq.node.queue.command.Hashes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What deleted topics leave to later ones with the same name. A successor continues the message
 * ids, so that no receipt of its predecessor can match one of its messages.
 *
 * <p>Holds the last {@value #MAX_TOPICS} names, about 100 KiB. A name that is forgotten raises the
 * first id of all new topics instead.
 */
final class DeletedTopics {
  static final int MAX_TOPICS = 1_024;

  /**
   * A deleted topic.
   *
   * @param name the hash of its name. Names that collide only share their ids and their wait
   * @param blockedUntilMillis log time before which it cannot be created again
   */
  record Deleted(long name, long nextId, long blockedUntilMillis) {
    private long hash() {
      return Hashes.of(name, nextId, blockedUntilMillis);
    }
  }

  /** An immutable snapshot, the oldest deletion first. */
  record Snapshot(long minFirstId, List<Deleted> topics) {}

  private final Map<Long, Deleted> byName = new LinkedHashMap<>();
  private long minFirstId = 1;
  private long hash;

  /** Returns the id of the first message of a new topic. */
  long firstId(String name) {
    Deleted deleted = byName.get(Hashes.of(name));
    return Math.max(minFirstId, deleted == null ? 1 : deleted.nextId());
  }

  boolean isBlocked(String name, long timeMillis) {
    Deleted deleted = byName.get(Hashes.of(name));
    return deleted != null && timeMillis < deleted.blockedUntilMillis();
  }

  void add(String name, long nextId, long blockedUntilMillis) {
    Deleted deleted =
        new Deleted(Hashes.of(name), Math.max(nextId, firstId(name)), blockedUntilMillis);
    remove(deleted.name());
    add(deleted);
    if (byName.size() > MAX_TOPICS) {
      Deleted oldest = byName.values().iterator().next();
      remove(oldest.name());
      minFirstId = Math.max(minFirstId, oldest.nextId());
    }
  }

  private void add(Deleted deleted) {
    byName.put(deleted.name(), deleted);
    hash += deleted.hash();
  }

  private void remove(long name) {
    Deleted removed = byName.remove(name);
    hash -= removed == null ? 0 : removed.hash();
  }

  /** Returns 0 until a topic is added, as in formats that have no such table. */
  long hash() {
    return hash + minFirstId - 1;
  }

  Snapshot snapshot() {
    return new Snapshot(minFirstId, List.copyOf(byName.values()));
  }

  void restore(Snapshot snapshot) {
    minFirstId = snapshot.minFirstId();
    snapshot.topics().forEach(this::add);
  }
}
