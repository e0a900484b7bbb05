package io.mq.node.queue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A sorted map from message ids to values. Values are stored in chunks of 32 ids; a {@link
 * Snapshot} shares the chunks, and the map copies a shared chunk before changing it.
 */
final class IdMap<V> {

  /** Stands for an id that does not exist, and is higher than all others. */
  static final long NONE = Long.MAX_VALUE;

  private static final int CHUNK_IDS = 32;

  /** Receives values with their ids, in order. */
  @FunctionalInterface
  interface Visitor<V, E extends Exception> {
    void accept(long id, V value) throws E;
  }

  private static final class Chunk {
    private Object[] values = new Object[CHUNK_IDS];
    private int count;
    private boolean shared;
  }

  private final TreeMap<Long, Chunk> chunks = new TreeMap<>();
  private int size;

  int size() {
    return size;
  }

  /** Returns the heap size without the values. Much larger if few ids of each chunk have one. */
  long memoryBytes() {
    return chunks.size() * (long) HeapSizes.ID_CHUNK;
  }

  /** Returns the most chunks that a number of consecutive ids can be in. */
  static int maxChunks(int ids) {
    return ids / CHUNK_IDS + 2;
  }

  /** Returns the value of an id, or null. */
  V get(long id) {
    Chunk chunk = chunks.get(id / CHUNK_IDS);
    return chunk == null ? null : valueAt(chunk.values, slot(id));
  }

  /**
   * Adds a value.
   *
   * @throws IllegalArgumentException if the id has one already, or is negative
   */
  void add(long id, V value) {
    if (id < 0 || get(id) != null) {
      throw new IllegalArgumentException("message id " + id + " is negative or occurs twice");
    }
    Chunk chunk = chunks.computeIfAbsent(id / CHUNK_IDS, _ -> new Chunk());
    writable(chunk)[slot(id)] = value;
    chunk.count++;
    size++;
  }

  /** Removes the value of an id that has one. */
  V remove(long id) {
    Chunk chunk = chunks.get(id / CHUNK_IDS);
    Object[] values = writable(chunk);
    V value = valueAt(values, slot(id));
    values[slot(id)] = null;
    chunk.count--;
    size--;
    if (chunk.count == 0) {
      chunks.remove(id / CHUNK_IDS);
    }
    return value;
  }

  /** Returns the lowest id, or {@link #NONE}. */
  long firstId() {
    return nextId(0);
  }

  /** Returns the lowest id from {@code from} on, or {@link #NONE}. */
  long nextId(long from) {
    Map.Entry<Long, Chunk> chunk = chunks.ceilingEntry(from / CHUNK_IDS);
    int slot = chunk != null && chunk.getKey() == from / CHUNK_IDS ? slot(from) : 0;
    while (chunk != null) {
      Object[] values = chunk.getValue().values;
      while (slot < CHUNK_IDS) {
        if (values[slot] != null) {
          return chunk.getKey() * CHUNK_IDS + slot;
        }
        slot++;
      }
      chunk = chunks.higherEntry(chunk.getKey());
      slot = 0;
    }
    return NONE;
  }

  /** Takes a snapshot. */
  Snapshot<V> snapshot() {
    List<Object[]> values = new ArrayList<>(chunks.size());
    long[] firstIds = new long[chunks.size()];
    for (Map.Entry<Long, Chunk> entry : chunks.entrySet()) {
      entry.getValue().shared = true;
      firstIds[values.size()] = entry.getKey() * CHUNK_IDS;
      values.add(entry.getValue().values);
    }
    return new Snapshot<>(firstIds, values, size);
  }

  /** An immutable snapshot, safe to read from other threads. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Snapshot<V>(long[] firstIds, List<Object[]> chunks, int size) {

    /** Visits all values in the order of their ids. */
    <E extends Exception> void forEach(Visitor<V, E> visitor) throws E {
      for (int i = 0; i < firstIds.length; i++) {
        Object[] values = chunks.get(i);
        for (int slot = 0; slot < values.length; slot++) {
          if (values[slot] != null) {
            visitor.accept(firstIds[i] + slot, valueAt(values, slot));
          }
        }
      }
    }
  }

  private static Object[] writable(Chunk chunk) {
    if (chunk.shared) {
      chunk.values = chunk.values.clone();
      chunk.shared = false;
    }
    return chunk.values;
  }

  /** Only values of this type are ever stored. */
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private static <V> V valueAt(Object[] values, int slot) {
    return (V) values[slot];
  }

  private static int slot(long id) {
    return (int) (id % CHUNK_IDS);
  }
}
