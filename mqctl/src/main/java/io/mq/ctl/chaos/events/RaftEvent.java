package io.mq.ctl.chaos.events;

import io.mq.shared.check.raft.RaftState;
import java.util.Optional;

/**
 * One line of {@code raft-states.jsonl}, in the order in which the checker of Raft's rules takes
 * them. The file has too many lines to be a part of the evidence, which is read as a whole. As
 * there, the names of the records and of their components are part of the format.
 */
public sealed interface RaftEvent {

  /** The first line. */
  record Cluster(int nodes, boolean keepsData, boolean isMqnode) implements RaftEvent {}

  record Report(RaftState state) implements RaftEvent {}

  /** A node has announced that it leads a term, without being asked. */
  record Elected(long time, String node, long term) implements RaftEvent {}

  /** mqnode has announced the hashes of its state and of its latest entries at an index. */
  record Hashed(long time, String node, long index, Optional<String> state, Optional<String> log)
      implements RaftEvent {}

  /** From now on, a node may lack data that it has synced. */
  record DataLoss() implements RaftEvent {}

  /** From now on, the cluster may have other members. */
  record MemberChange() implements RaftEvent {}

  /** A sentence about a field that a node has sent, but that was of no use. */
  record BadField(String name, String sentence) implements RaftEvent {}

  /** Returns its line, without the end. */
  default String line() {
    return Evidence.line((Record) this);
  }
}
