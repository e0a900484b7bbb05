package io.mq.node.replica;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Input;
import io.mq.node.raft.Output;
import io.mq.node.raft.Output.AdminAnswer;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Formats;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs membership changes on one replica: answers the operator when a change ends, and reports each
 * new configuration.
 */
final class MemberChanges {

  private record Pending(
      Input.ChangeMembership change, Consumer<AdminOutcome<Configuration>> operator) {}

  private final RaftCore core;
  private final Consumer<ReplicaEvent> observer;
  private Optional<Pending> pending = Optional.empty();
  private long reportedChanges = -1;
  private boolean reportedSettled;

  MemberChanges(RaftCore core, Consumer<ReplicaEvent> observer) {
    this.core = core;
    this.observer = observer;
  }

  /** Begins a change. Returns the core's output unless the change was rejected beforehand. */
  Optional<Output> begin(
      MemberChange wanted, int format, Consumer<AdminOutcome<Configuration>> operator) {
    RaftStatus status = core.status();
    if (status.role() != RoleName.LEADER) {
      operator.accept(AdminOutcome.notLeader(status.leader()));
      return Optional.empty();
    }
    if (wanted instanceof MemberChange.Move && format < Formats.MOVED_MEMBERS) {
      operator.accept(
          AdminOutcome.failed(
              ErrorCode.NOT_UPGRADED,
              "addresses can be changed when all nodes run the new version of mq"));
      return Optional.empty();
    }
    Input.ChangeMembership change;
    try {
      change = new MemberRules(status).plan(wanted);
    } catch (MemberRules.RefusedException e) {
      operator.accept(e.outcome());
      return Optional.empty();
    }
    Output output = core.step(change);
    AdminAnswer answer = output.admin().orElseThrow();
    if (answer instanceof AdminAnswer.Started) {
      pending = Optional.of(new Pending(change, operator));
    } else {
      operator.accept(AdminOutcome.of(answer, core.configuration()));
    }
    return Optional.of(output);
  }

  /** Must be called after every step of the core. */
  void stepped() {
    boolean settled = core.isConfigurationSettled();
    if (core.configurationChanges() != reportedChanges || settled != reportedSettled) {
      reportedChanges = core.configurationChanges();
      reportedSettled = settled;
      observer.accept(
          new ReplicaEvent.MembersChanged(core.configuration(), settled, core.addresses()));
    }
    if (pending.isPresent()) {
      end(settled);
    }
  }

  private void end(boolean settled) {
    if (settled && MemberRules.isGoal(pending.get().change(), core.configuration())) {
      answer(new AdminOutcome.Done<>(core.configuration()));
    } else if (settled || core.role() != RoleName.LEADER) {
      answer(
          AdminOutcome.failed(
              ErrorCode.OUTCOME_UNKNOWN,
              "this node lost leadership before the change was committed; check the members"));
    }
  }

  private void answer(AdminOutcome<Configuration> outcome) {
    Consumer<AdminOutcome<Configuration>> operator = pending.orElseThrow().operator();
    pending = Optional.empty();
    operator.accept(outcome);
  }

  /** Answers a waiting operator with an unknown outcome. */
  void close() {
    if (pending.isPresent()) {
      answer(
          AdminOutcome.failed(
              ErrorCode.OUTCOME_UNKNOWN, "this node is stopping; check the members"));
    }
  }
}
