package io.mq.node.replica;

import io.mq.node.raft.Input;
import io.mq.node.raft.Output;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reports changes of a replica's role, and fails the pending proposals of a leader that steps down.
 * After a leadership transfer, waits for their outcome first.
 */
final class RoleChanges {

  private final RaftCore core;
  private final ReplicaEnvironment environment;
  private final PendingProposals proposals;
  private final LogCompaction compaction;
  private final int outcomeTicks;
  private ReplicaEvent.RoleChanged reported;
  private boolean transferring;
  private long outcomesExpectedUntilTick;

  /**
   * Creates the state for a replica that has just started.
   *
   * @param outcomeTicks how long to wait for the outcome of proposals after a transfer
   */
  RoleChanges(
      RaftCore core,
      ReplicaEnvironment environment,
      PendingProposals proposals,
      LogCompaction compaction,
      int outcomeTicks) {
    this.core = core;
    this.environment = environment;
    this.proposals = proposals;
    this.compaction = compaction;
    this.outcomeTicks = outcomeTicks;
    this.reported = current(Optional.empty());
  }

  /** Starts a transfer of leadership. Returns what to carry out, if there is another voter. */
  Optional<Output> transfer(Optional<NodeId> target, Consumer<AdminOutcome<NodeId>> operator) {
    RaftStatus status = core.status();
    Optional<NodeId> chosen = target.or(() -> TransferTarget.of(status));
    if (status.role() == RoleName.LEADER && chosen.isEmpty()) {
      operator.accept(AdminOutcome.failed(ErrorCode.CHANGE_REFUSED, "no other voter is reachable"));
      return Optional.empty();
    }
    Output output = core.step(new Input.TransferLeadership(chosen.orElse(status.self())));
    transferring = core.handingOver().isPresent();
    operator.accept(AdminOutcome.of(output.admin().orElseThrow(), chosen.orElse(status.self())));
    return Optional.of(output);
  }

  /** Starts an election. Returns what to carry out. */
  Output startElection(Consumer<AdminOutcome<NodeId>> operator) {
    Output output = core.step(new Input.StartElection());
    operator.accept(AdminOutcome.of(output.admin().orElseThrow(), core.status().self()));
    return output;
  }

  boolean expectsOutcomes(long tick) {
    return tick < outcomesExpectedUntilTick;
  }

  void tick(long tick) {
    if (core.role() != RoleName.LEADER && !expectsOutcomes(tick)) {
      proposals.abandon();
    }
  }

  /** Must be called after every step of the core. */
  void stepped(long tick) {
    if (core.role() == reported.role()
        && core.term().equals(reported.term())
        && core.leader().equals(reported.leader())) {
      transferring &= core.handingOver().isPresent(); // The transfer may have timed out.
      return;
    }
    boolean led = reported.role() == RoleName.LEADER;
    reported = current(led ? Optional.of(stepDownReason()) : Optional.empty());
    environment.observe(reported);
    if (led && transferring) {
      // The new leader has all entries of this one and will most likely commit them.
      outcomesExpectedUntilTick = tick + outcomeTicks;
    } else if (led || core.role() == RoleName.LEADER) {
      proposals.abandon();
      compaction.sendingStopped();
      environment.snapshots().stopSending();
    }
    transferring = false;
  }

  private String stepDownReason() {
    if (core.term().isAfter(reported.term())) {
      return transferring
          ? "it has handed over to another node"
          : "another node has begun the term " + core.term();
    }
    if (core.diskIsStalled()) {
      return "a write to its log has not finished in time; its disk is full, slow or hung";
    }
    RaftStatus status = core.status();
    return status.configuration().isVoter(status.self())
        ? "no majority has answered within the election timeout; the other nodes are down or cut"
            + " off, or a machine is overloaded"
        : "it is no longer a voter";
  }

  private ReplicaEvent.RoleChanged current(Optional<String> stepDown) {
    return new ReplicaEvent.RoleChanged(core.role(), core.term(), core.leader(), stepDown);
  }
}
