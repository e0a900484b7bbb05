package io.mq.node.sim.journal;

import io.mq.node.raft.Entry;
import io.mq.node.raft.Message;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.snapshot.LogExcerpt;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.journal.JournalEvent.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** The last recorded state of a node, and what led to it. */
final class RecordedNode {

  /** The recorded part of a node's state. */
  record Brief(
      RoleName role,
      Term term,
      Optional<NodeId> vote,
      Optional<NodeId> leader,
      LogIndex start,
      LogIndex last,
      LogIndex durable,
      LogIndex commit,
      LogIndex applied,
      String membership) {}

  final NodeId id;

  /** The log after {@link #start}. */
  final List<Cell> log = new ArrayList<>();

  /** Nodes that have voted for this one, or said that they would. */
  final TreeSet<NodeId> supporters = new TreeSet<>();

  /** The last vote or pre-vote request of each candidate. */
  final Map<NodeId, Message> requests = new TreeMap<>();

  Optional<Brief> brief = Optional.empty();
  long start;
  long leaderHeardNanos = -1;
  long leaderHeard;
  long fingerprint;
  long keeps = Long.MAX_VALUE;
  long waitsUntilNanos;
  long queueHash;
  List<String> queue = List.of();

  RecordedNode(NodeId id) {
    this.id = id;
  }

  boolean is(RoleName role) {
    return brief.filter(last -> last.role == role).isPresent();
  }

  /** Returns the entries from {@code first} to {@code last} that are still in the log. */
  List<Cell> cells(long first, long last) {
    int from = (int) Math.max(0, first - start - 1);
    int to = (int) Math.min(log.size(), last - start);
    return from < to ? log.subList(from, to) : List.of();
  }

  void append(Entry entry) {
    long index = entry.index().value();
    keeps = Math.min(keeps, index - 1);
    log.subList(Math.clamp(index - start - 1, 0, log.size()), log.size()).clear();
    log.add(LogExcerpt.cell(entry));
  }

  void compact(long newStart) {
    log.subList(0, Math.clamp(newStart - start, 0, log.size())).clear();
    start = newStart;
  }
}
