package io.mq.node.replica;

import io.mq.node.queue.QueueState;
import io.mq.node.raft.Entry;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Hashes the applied entries in blocks of {@link #SPACING}, so that replicas can be compared at the
 * same log index.
 */
final class Checkpoints {

  /** Entries per block. Blocks end at multiples of this index. */
  static final int SPACING = 64;

  /** The golden gamma of SplitMix64 (Steele, Lea, Flood): odd, and mixes bits well. */
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  private long hash;

  /** Number of entries in {@link #hash}. */
  private int covered;

  /** Adds an applied entry. Returns the checkpoint if the entry completes a block. */
  Optional<ReplicaEvent.CheckpointReached> applied(Entry entry, QueueState queues) {
    return applied(entry)
        ? Optional.of(
            new ReplicaEvent.CheckpointReached(
                entry.index(), entry.term(), SPACING, entriesHash(), queues.stateHash()))
        : Optional.empty();
  }

  /** Adds an applied entry. Returns true if it completes a block. */
  boolean applied(Entry entry) {
    boolean first = entry.index().value() % SPACING == 1;
    covered = first ? 1 : covered + 1;
    hash = ((first ? 0 : hash) ^ entry.checksum() ^ entry.term().value() << 32) * MULTIPLIER;
    return entry.index().value() % SPACING == 0;
  }

  /** Returns the hash of the completed block; empty if this replica applied only part of it. */
  OptionalLong entriesHash() {
    return covered == SPACING ? OptionalLong.of(hash) : OptionalLong.empty();
  }

  /** Discards the current block, because a snapshot has replaced the state. */
  void restored() {
    covered = 0;
  }
}
