package io.mq.node.replica;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.identity.Standing;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Decides whether this replica can serve a request now. If not, redirects the client to the leader,
 * or holds the request until a leader is known.
 */
final class RequestRouting {

  private final RaftCore core;
  private final Standing standing;
  private final HeldRequests held;
  private final ChainedPuts chained;
  private final WaitingRequests waiting;
  private final int electionTicks;
  private final BooleanSupplier isBusy;
  private final StateComparison comparison;
  private Optional<NodeId> overheardLeader = Optional.empty();
  private long overheardAtTick;
  private long tick;
  private long servedAtTick;

  /**
   * Creates the state for a replica that has just started.
   *
   * @param isBusy returns true while this replica has too many requests
   */
  RequestRouting(
      RaftCore core,
      Standing standing,
      ReplicaSettings settings,
      WaitingRequests waiting,
      BooleanSupplier isBusy,
      StateComparison comparison) {
    this.comparison = comparison;
    this.core = core;
    this.standing = standing;
    this.held = new HeldRequests(settings.maxHeldRequests());
    this.chained = new ChainedPuts(settings.maxHeldRequests(), settings.raft().tickMillis());
    this.waiting = waiting;
    this.electionTicks = settings.raft().electionTicksMax();
    this.isBusy = isBusy;
  }

  int heldRequests() {
    return held.size() + chained.size();
  }

  boolean serves() {
    return core.role() == RoleName.LEADER
        && core.handingOver().isEmpty()
        && !comparison.hasDiverged();
  }

  /** Notes the sender of entries that an outvoted replica ignores, to redirect clients there. */
  void overheard(NodeId leader) {
    overheardLeader = Optional.of(leader);
    overheardAtTick = tick;
  }

  /** Returns the answer to all requests while the queues differ from those of other nodes. */
  Optional<Answer> refusal() {
    return comparison
        .divergence()
        .map(divergence ->
            leaderElsewhere().isPresent()
                ? Answer.notLeader(leaderElsewhere())
                : Answer.failed(ErrorCode.NO_LEADER, divergence.text()));
  }

  private Optional<NodeId> leaderElsewhere() {
    if (comparison.isOutvoted()) {
      return overheardLeader.filter(_ -> tick - overheardAtTick <= electionTicks);
    }
    return core.role() == RoleName.LEADER ? Optional.empty() : core.reachableLeader();
  }

  /** Returns true if a request can be served now. Otherwise fails, redirects or holds it. */
  boolean admit(Runnable retry, Consumer<Answer> client) {
    if (serves()) {
      if (isBusy.getAsBoolean()) {
        client.accept(Answer.failed(ErrorCode.BUSY));
        return false;
      }
      return true;
    }
    Optional<NodeId> leader = leaderElsewhere();
    if (leader.isPresent()) {
      client.accept(Answer.notLeader(leader));
    } else if (comparison.hasDiverged()) {
      client.accept(refusal().orElseThrow());
    } else if (standing.awaitsOrder()) {
      // No election is coming, and a client that gave up on a held request would not learn why.
      client.accept(Answer.failed(ErrorCode.NO_LEADER, ReplicaStatus.AWAITS_ORDER));
    } else {
      held.add(tick + electionTicks, retry, client);
    }
    return false;
  }

  /**
   * Adds a request that waits for messages, as soon as it can be served. Returns what cuts it
   * short.
   */
  Runnable await(WaitingRequests.Request request) {
    if (admit(() -> await(request), request.client())) {
      waiting.add(request);
    }
    return () -> waiting.cutShort(request);
  }

  /** Holds a put until the request that it follows has been applied. */
  void chain(Command.InSession put, Runnable run, Consumer<Answer> client) {
    chained.add(put, tick, run, client);
  }

  /** Serves the chained puts whose turn has come, and the requests that wait for messages. */
  void serveHeld(QueueState queues) {
    if (serves()) {
      chained.release(queues, tick, core.logTimeMillis());
      waiting.serve(queues, core.logTimeMillis());
    } else {
      chained.failAll(ErrorCode.NO_LEADER);
    }
  }

  void tick(long now) {
    tick = now;
    held.expire(tick);
    stepped();
  }

  /** Must be called after every step of the core. */
  void stepped() {
    if (held.size() > 0 && (serves() || leaderElsewhere().isPresent())) {
      held.release();
    }
    if (serves()) {
      servedAtTick = tick;
    } else if (waiting.size() > 0) {
      // Requests that wait for messages stay, in case this replica leads again.
      Optional<NodeId> leader = leaderElsewhere();
      if (leader.isPresent() || tick - servedAtTick > electionTicks) {
        waiting.endAll(Answer.notLeader(leader));
      }
    }
  }

  void close() {
    held.failAll(ErrorCode.STOPPING);
    chained.failAll(ErrorCode.STOPPING);
    waiting.endAll(Answer.failed(ErrorCode.STOPPING));
  }
}
