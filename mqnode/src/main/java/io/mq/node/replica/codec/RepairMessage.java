package io.mq.node.replica.codec;

import io.mq.node.raft.Entry;
import io.mq.shared.id.Term;
import java.util.List;

/**
 * Messages between nodes about their disks. They share the connections for snapshots. Any of them
 * may be lost or duplicated.
 */
public sealed interface RepairMessage extends SnapshotMessage {

  /** These messages belong to no term: committed entries are the same in all of them. */
  @Override
  default Term term() {
    return Term.ZERO;
  }

  @Override
  default String describe() {
    return switch (this) {
      case Fetch(long after, long last) ->
          "entries after " + after + " up to " + last + " wanted for a repair";
      case Fetched(long after, long upTo, List<Entry> entries) ->
          entries.size() + " entries after " + after + " up to " + upTo + " for a repair";
      case HealthQuery() -> "disk health?";
      case Health(boolean isIntact, boolean hasRoom) ->
          "disk " + (isIntact ? "intact" : "damaged") + (hasRoom ? "" : ", nearly full");
    };
  }

  /** Requests the committed entries after an index, up to {@code last}, for a damaged file. */
  record Fetch(long after, long last) implements RepairMessage {}

  /**
   * Answers a {@link Fetch}.
   *
   * @param entries those after {@code after} and up to {@code upTo} that the sender has and can
   *     read
   */
  record Fetched(long after, long upTo, List<Entry> entries) implements RepairMessage {}

  /** Asks a follower for its {@link Health}. */
  record HealthQuery() implements RepairMessage {}

  /**
   * The state of a node's disk.
   *
   * @param isIntact whether no damage is known
   * @param hasRoom whether it has space for new messages
   */
  record Health(boolean isIntact, boolean hasRoom) implements RepairMessage {

    /** Returns a higher number for a better leader. Damage weighs more: it also stops consumers. */
    public int rank() {
      return (isIntact ? 2 : 0) + (hasRoom ? 1 : 0);
    }
  }
}
