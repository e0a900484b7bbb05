package io.mq.node.raft;

import java.util.List;
import java.util.OptionalLong;

/**
 * The state that a replica reads from its disk when it starts.
 *
 * @param hardState the last durable hard state
 * @param snapshot the newest snapshot, or {@link SnapshotPoint#initial} with the initial members
 * @param entries the log after the snapshot, without gaps
 * @param repair present if the disk may have lost durable data, so that the node must be repaired
 *     (see {@code Repair}); a different number with each start
 */
public record Restored(
    HardState hardState, SnapshotPoint snapshot, List<Entry> entries, OptionalLong repair) {

  /** Copies the list. */
  public Restored {
    entries = List.copyOf(entries);
  }

  /** Creates the state of an undamaged disk. */
  public Restored(HardState hardState, SnapshotPoint snapshot, List<Entry> entries) {
    this(hardState, snapshot, entries, OptionalLong.empty());
  }

  /** Returns the same state, marked as the rest of a damaged disk. */
  public Restored damaged(long repairId) {
    return new Restored(hardState, snapshot, entries, OptionalLong.of(repairId));
  }
}
