package io.mq.node.replica;

import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.codec.MessageCodec.UnreadableException;
import io.mq.node.replica.codec.StopMessage;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds out whether stopping this node would cost the quorum. Only the leader knows how all voters
 * are doing, so a follower asks it.
 */
final class StopChecks {

  /** Replies may be lost, so the oldest check makes room for a new one. */
  private static final int MAX_PENDING = 64;

  private final ReplicaEnvironment environment;
  private final Supplier<ReplicaStatus> status;
  private final TreeMap<Long, Consumer<StopVerdict>> pending = new TreeMap<>();
  private long lastId;

  StopChecks(ReplicaEnvironment environment, Supplier<ReplicaStatus> status) {
    this.environment = environment;
    this.status = status;
  }

  /** Calls {@code operator} at most once, and never if the leader does not reply. */
  void check(Consumer<StopVerdict> operator) {
    ReplicaStatus now = status.get();
    RaftStatus raft = now.raft();
    if (raft.role() == RoleName.LEADER) {
      operator.accept(verdict(reply(0, raft.self(), now)));
    } else if (now.catchUp().hasLeader() && !raft.configuration().isOutside(raft.self())) {
      // Also a learner asks: the leader may have promoted it already.
      ask(raft.leader().orElseThrow(), operator);
    } else if (raft.configuration().isVoter(raft.self())) {
      operator.accept(new StopVerdict.NoLeader());
    } else {
      operator.accept(new StopVerdict.Safe());
    }
  }

  private void ask(NodeId leader, Consumer<StopVerdict> operator) {
    if (pending.size() == MAX_PENDING) {
      pending
          .pollFirstEntry()
          .getValue()
          .accept(new StopVerdict.Unknown("more than " + MAX_PENDING + " checks are waiting"));
    }
    lastId++;
    pending.put(lastId, operator);
    environment.send(leader, new StopMessage.Query(lastId).encode());
  }

  void received(NodeId from, ByteBuffer bytes) throws UnreadableException {
    switch (StopMessage.decode(bytes)) {
      case StopMessage.Query(long id) -> {
        ReplicaStatus now = status.get();
        if (now.raft().role() == RoleName.LEADER) {
          environment.send(from, reply(id, from, now).encode());
        }
      }
      case StopMessage.Reply reply -> {
        Consumer<StopVerdict> operator = pending.remove(reply.id());
        if (operator != null) {
          operator.accept(verdict(reply));
        }
      }
    }
  }

  private static StopMessage.Reply reply(long id, NodeId stopping, ReplicaStatus leader) {
    Redundancy redundancy = new Redundancy(leader);
    return new StopMessage.Reply(
        id, redundancy.canSpare(stopping), redundancy.missingBesides(stopping));
  }

  private static StopVerdict verdict(StopMessage.Reply reply) {
    return reply.isSafe() ? new StopVerdict.Safe() : new StopVerdict.QuorumAtRisk(reply.missing());
  }
}
