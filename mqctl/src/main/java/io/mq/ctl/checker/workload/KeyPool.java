package io.mq.ctl.checker.workload;

import java.util.stream.LongStream;

/**
 * The keys that clients are using, numbered from 0. A key that has had its share of writes gives
 * way to a new one, so that reads stay short. Thread-safe.
 */
final class KeyPool {

  private final long[] keys;
  private final int[] writes;
  private final int maxWrites;
  private long count;

  KeyPool(int size, int maxWrites) {
    this.keys = LongStream.range(0, size).toArray();
    this.writes = new int[size];
    this.maxWrites = maxWrites;
    this.count = size;
  }

  /** Returns the number of keys that are in use at a time. */
  int size() {
    return keys.length;
  }

  /** Returns the number of keys so far. */
  synchronized long count() {
    return count;
  }

  synchronized long toRead(int place) {
    return keys[place];
  }

  synchronized long toWrite(int place) {
    if (writes[place] == maxWrites) {
      keys[place] = count++;
      writes[place] = 0;
    }
    writes[place]++;
    return keys[place];
  }
}
