package io.mq.node.sim.cluster;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.engine.Seeds;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * The expected content of a log: the term and log time of each entry, and a hash of the log up to
 * it. Two logs with the same hash at an index are equal up to there.
 */
public final class LogMirror {

  private final long base;
  private long[] hashes = new long[256];
  private long[] terms = new long[256];
  private long[] times = new long[256];
  private long[] bytes = new long[256];
  private final TreeMap<Long, Configuration> configurations = new TreeMap<>();
  private int size;
  private HardState hardState = HardState.INITIAL;

  HardState hardState() {
    return hardState;
  }

  void hardState(HardState later) {
    hardState = later;
  }

  /**
   * Creates an empty log after a snapshot.
   *
   * @param hash hash of the log up to the snapshot's last entry
   */
  LogMirror(SnapshotPoint point, long hash) {
    base = point.index().value();
    size = 1;
    hashes[0] = hash;
    terms[0] = point.term().value();
    times[0] = point.timeMillis();
    configurations.put(base, point.configuration());
  }

  /**
   * Returns the log after alignment with a snapshot: unchanged if it contains the snapshot's last
   * entry, otherwise empty (lessons 21 and 22).
   *
   * @param hash hash of the log up to the snapshot's last entry
   */
  LogMirror inLineWith(SnapshotPoint point, long hash) {
    long index = point.index().value();
    if (index < base || (covers(index) && termAt(index) == point.term().value())) {
      return this;
    }
    LogMirror behind = new LogMirror(point, hash);
    behind.hardState = hardState;
    return behind;
  }

  private LogMirror(long base) {
    this.base = base;
  }

  /** An independent copy. */
  LogMirror copy() {
    LogMirror copy = new LogMirror(base);
    copy.configurations.putAll(configurations);
    copy.hashes = hashes.clone();
    copy.terms = terms.clone();
    copy.times = times.clone();
    copy.bytes = bytes.clone();
    copy.size = size;
    copy.hardState = hardState;
    return copy;
  }

  public long lastIndex() {
    return base + size - 1;
  }

  long lastTerm() {
    return terms[size - 1];
  }

  boolean covers(long index) {
    return index >= base && index <= lastIndex();
  }

  /** Returns true if the snapshot before this log covers {@code index}. */
  boolean isCoveredBySnapshot(long index) {
    return index < base;
  }

  long hashAt(long index) {
    return hashes[(int) (index - base)];
  }

  long termAt(long index) {
    return terms[(int) (index - base)];
  }

  long timeMillisAt(long index) {
    return times[(int) (index - base)];
  }

  /** Returns the configuration at {@code index} with its own index. */
  Map.Entry<Long, Configuration> configurationAt(long index) {
    return configurations.floorEntry(index);
  }

  /** Returns the size of all entries after {@code index}. */
  long bytesBehind(long index) {
    return bytes[size - 1] - bytes[(int) (index - base)];
  }

  /** Returns true if both logs are equal up to {@code index}. */
  boolean agreesWith(LogMirror other, long index) {
    return covers(index) && other.covers(index) && hashAt(index) == other.hashAt(index);
  }

  /** Returns true if both have the same log and hard state. */
  boolean equalTo(LogMirror other) {
    return lastIndex() == other.lastIndex()
        && agreesWith(other, lastIndex())
        && hardState.equals(other.hardState);
  }

  /** Applies a write. */
  void write(Output.Write write) {
    write.hardState().ifPresent(this::hardState);
    write.entries().forEach(this::put);
  }

  /**
   * Appends an entry, after removing those from its index on.
   *
   * @throws InvariantViolation if there is a gap, or the term or log time decreases
   */
  void put(Entry entry) {
    long index = entry.index().value();
    if (index <= base || index > lastIndex() + 1) {
      throw new InvariantViolation(
          "logs have no gaps", "entry " + entry.describe() + " after a log up to " + lastIndex());
    }
    int at = (int) (index - base);
    if (at == hashes.length) {
      hashes = Arrays.copyOf(hashes, 2 * at);
      terms = Arrays.copyOf(terms, 2 * at);
      times = Arrays.copyOf(times, 2 * at);
      bytes = Arrays.copyOf(bytes, 2 * at);
    }
    if (entry.term().value() < terms[at - 1] || entry.timeMillis() < times[at - 1]) {
      throw new InvariantViolation(
          "terms and log time do not decrease along the log",
          "entry %s at %d ms after term %d and %d ms"
              .formatted(entry.describe(), entry.timeMillis(), terms[at - 1], times[at - 1]));
    }
    if (index <= lastIndex()) {
      configurations.tailMap(index, true).clear();
    }
    if (entry.kind() == Entry.Kind.CONFIGURATION) {
      configurations.put(index, Configuration.decode(entry.payload()));
    }
    hashes[at] = Seeds.mix(hashes[at - 1] * 31 + entry.frame().getInt(4) * 7L + entry.sizeBytes());
    terms[at] = entry.term().value();
    times[at] = entry.timeMillis();
    bytes[at] = bytes[at - 1] + entry.sizeBytes();
    size = at + 1;
  }

  @Override
  public String toString() {
    return hardState.describe() + ", log up to " + lastTerm() + "/" + lastIndex();
  }
}
