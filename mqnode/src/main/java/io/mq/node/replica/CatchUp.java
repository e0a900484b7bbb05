package io.mq.node.replica;

import io.mq.node.raft.Message;
import io.mq.node.raft.RaftCore;
import io.mq.shared.id.LogIndex;
import java.util.Optional;

/**
 * Tracks how much of the log a member needs to count as caught up: what was committed between half
 * an election timeout and a whole one ago, and at least what was committed when this replica found
 * its leader.
 *
 * <p>The bound is a time because no number of entries fits all loads. A healthy follower of a busy
 * cluster is always some entries behind, and one with a hung disk in a quiet cluster only a few.
 */
final class CatchUp {

  private final RaftCore core;
  private final int stepTicks;
  private LogIndex announced = LogIndex.ZERO;
  private Optional<LogIndex> required = Optional.empty();
  private LogIndex requiredNext = LogIndex.ZERO;
  private long stepTick;

  CatchUp(RaftCore core, int electionTicks) {
    this.core = core;
    this.stepTicks = electionTicks / 2;
  }

  /** Notes the leader's commit index, of which the core keeps only the part that its log covers. */
  void received(Message message) {
    if (message instanceof Message.AppendRequest request) {
      announced = LogIndex.max(announced, request.commit());
    }
  }

  void tick(long tick) {
    // The commit index of a new leader may be far too low until it has committed an entry.
    if (core.reachableLeader().isEmpty() || !core.hasCommittedInTerm()) {
      required = Optional.empty();
    } else if (required.isEmpty() || tick - stepTick >= stepTicks) {
      required = Optional.of(required.isEmpty() ? commitIndex() : requiredNext);
      requiredNext = commitIndex();
      stepTick = tick;
    }
  }

  CatchUpStatus status() {
    return new CatchUpStatus(core.reachableLeader().isPresent(), commitIndex(), required);
  }

  private LogIndex commitIndex() {
    return LogIndex.max(announced, core.commitIndex());
  }
}
