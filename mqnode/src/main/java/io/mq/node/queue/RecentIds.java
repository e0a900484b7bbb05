package io.mq.node.queue;

import io.mq.node.queue.command.Fingerprint;
import io.mq.node.queue.command.Hashes;
import java.util.Arrays;
import java.util.OptionalLong;

/**
 * Finds the message that was put with a fingerprint in the last five minutes of log time.
 *
 * <p>There may be a million, so they are not objects. They are appended to chunks of numbers, which
 * a {@link Snapshot} shares, and expire in the same order. A hash table with linear probing has
 * their positions. Expired positions stay in the table until it is rebuilt, which happens when the
 * last position is used or two thirds are unused.
 */
final class RecentIds {

  static final long WINDOW_MILLIS = 300_000;

  /** Heap size of an id: 34 bytes in its chunk, and up to 19 in the tables. */
  static final int ID_BYTES = 56;

  /** Heap size of the unused parts of the first and last chunk, and of the smallest tables. */
  static final int BASE_BYTES = 800;

  private static final int CHUNK_IDS = 8;

  // The numbers of an id in its chunk.
  private static final int MESSAGE_ID = 0;
  private static final int HIGH = 1;
  private static final int LOW = 2;
  private static final int UNTIL = 3;
  private static final int FIELDS = 4;

  private static final long[][] NO_CHUNKS = {};
  private static final int[] NO_SLOTS = {};

  /**
   * A remembered message.
   *
   * @param high that of its {@link Fingerprint}
   * @param low that of its fingerprint, or the 64-bit hash of a weak one
   */
  record Recent(long messageId, long high, long low, long untilMillis) {

    private long hash() {
      return Hashes.of(messageId, high == 0 ? low : Hashes.of(high, low), untilMillis);
    }
  }

  /** An immutable snapshot, safe to read from other threads. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Snapshot(long[][] chunks, int head, int size) {

    /** Returns an id by its age: 0 for the oldest. */
    Recent get(int index) {
      return at(chunks, head + index);
    }
  }

  private long[][] chunks = NO_CHUNKS;

  /** Positions plus 1; 0 is a free slot. A third of the slots stays free. */
  private int[] slots = NO_SLOTS;

  /** Position of the oldest id. */
  private int head;

  private int size;
  private long hash;

  /** Returns the id of the message with a fingerprint. */
  OptionalLong find(Fingerprint key) {
    if (size == 0) {
      return OptionalLong.empty();
    }
    OptionalLong found = key.isWeak() ? OptionalLong.empty() : find(key.high(), key.low());
    // Weak fingerprints are from before an upgrade, so the oldest id is weak if any is.
    return found.isEmpty() && field(head, HIGH) == 0 ? find(0, key.weak()) : found;
  }

  private OptionalLong find(long high, long low) {
    for (int slot = firstSlot(low); slots[slot] != 0; slot = (slot + 1) % slots.length) {
      int position = slots[slot] - 1;
      if (position >= head && field(position, LOW) == low && field(position, HIGH) == high) {
        return OptionalLong.of(field(position, MESSAGE_ID));
      }
    }
    return OptionalLong.empty();
  }

  /** Remembers a message whose fingerprint {@link #find} does not find. */
  void add(Fingerprint key, long messageId, long timeMillis) {
    long low = key.isWeak() ? key.weak() : key.low();
    add(new Recent(messageId, key.high(), low, timeMillis + WINDOW_MILLIS));
  }

  /** Adds a message that expires no earlier than all others. */
  void add(Recent recent) {
    if (head + size == chunks.length * CHUNK_IDS) {
      rebuild();
    }
    int position = head + size;
    if (position % CHUNK_IDS == 0) {
      chunks[position / CHUNK_IDS] = new long[CHUNK_IDS * FIELDS];
    }
    long[] chunk = chunks[position / CHUNK_IDS];
    int start = position % CHUNK_IDS * FIELDS;
    chunk[start + MESSAGE_ID] = recent.messageId();
    chunk[start + HIGH] = recent.high();
    chunk[start + LOW] = recent.low();
    chunk[start + UNTIL] = recent.untilMillis();
    index(position);
    size++;
    hash += recent.hash();
  }

  /** Returns true if {@link #expire} would forget a message. */
  boolean hasExpired(long timeMillis) {
    return size > 0 && field(head, UNTIL) <= timeMillis;
  }

  void expire(long timeMillis) {
    while (hasExpired(timeMillis)) {
      forgetOldest();
    }
  }

  /** Forgets the oldest messages before their time, so that at most {@code maxIds} are left. */
  void limitTo(long maxIds) {
    while (size > Math.max(0, maxIds)) {
      forgetOldest();
    }
  }

  private void forgetOldest() {
    hash -= at(chunks, head).hash();
    head++;
    size--;
    if (head % CHUNK_IDS == 0) {
      chunks[head / CHUNK_IDS - 1] = null;
    }
    if (size == 0) {
      chunks = NO_CHUNKS;
      slots = NO_SLOTS;
      head = 0;
    } else if (size / CHUNK_IDS + 1 < chunks.length / 3) {
      rebuild();
    }
  }

  /** Moves the chunks to the front of tables that have room for half as many ids again. */
  private void rebuild() {
    int first = head / CHUNK_IDS;
    head %= CHUNK_IDS;
    int capacity = (head + size + size / 2) / CHUNK_IDS + 1;
    chunks = Arrays.copyOfRange(chunks, first, first + capacity);
    slots = new int[capacity * CHUNK_IDS / 2 * 3];
    for (int position = head; position < head + size; position++) {
      index(position);
    }
  }

  private void index(int position) {
    int slot = firstSlot(field(position, LOW));
    while (slots[slot] != 0) {
      slot = (slot + 1) % slots.length;
    }
    slots[slot] = position + 1;
  }

  private int firstSlot(long low) {
    return (int) ((low >>> 1) % slots.length);
  }

  private long field(int position, int field) {
    return chunks[position / CHUNK_IDS][position % CHUNK_IDS * FIELDS + field];
  }

  private static Recent at(long[][] chunks, int position) {
    long[] chunk = chunks[position / CHUNK_IDS];
    int start = position % CHUNK_IDS * FIELDS;
    return new Recent(
        chunk[start + MESSAGE_ID], chunk[start + HIGH], chunk[start + LOW], chunk[start + UNTIL]);
  }

  long hash() {
    return hash;
  }

  /** Computes {@link #hash} from the messages, for checks. */
  long recomputeHash() {
    long sum = 0;
    for (int position = head; position < head + size; position++) {
      sum += at(chunks, position).hash();
    }
    return sum;
  }

  long memoryBytes() {
    return memoryBytes(size);
  }

  /** Returns an upper bound for the heap size of a number of ids. */
  static long memoryBytes(long ids) {
    return ids == 0 ? 0 : BASE_BYTES + ids * ID_BYTES;
  }

  Snapshot snapshot() {
    return new Snapshot(Arrays.copyOf(chunks, chunks.length), head, size);
  }
}
