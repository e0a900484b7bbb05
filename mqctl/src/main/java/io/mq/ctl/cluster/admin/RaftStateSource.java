package io.mq.ctl.cluster.admin;

import io.mq.ctl.cluster.host.StatusFollower;
import io.mq.ctl.os.sidecar.RaftAnswers;
import io.mq.shared.check.raft.RaftState;
import io.mq.shared.wire.AdminState;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Collects the states of Raft that the nodes of a cluster report. mqnode reports them through its
 * admin API, and the sidecar keeps those of other programs.
 */
public final class RaftStateSource {

  /** The oldest states are dropped beyond this, as when no run takes them. */
  private static final int MAX_WAITING = 4_096;

  private final Deque<RaftState> ofMqnode = new ArrayDeque<>();
  private Set<String> strangers = Set.of();

  /** Takes the answers that have just come. Thread-safe. */
  public void add(ClusterHealth health, Instant asked) {
    long answered = RaftAnswers.epochNanos(Instant.now());
    synchronized (ofMqnode) {
      for (NodeHealth node : health.nodes()) {
        // A node that has lost data, or belongs to another founding, says so and takes no part.
        if (node.state().isPresent() && !node.isRepairing() && !node.hasDiverged()) {
          ofMqnode.addLast(of(node.state().get(), RaftAnswers.epochNanos(asked), answered));
        }
      }
      while (ofMqnode.size() > MAX_WAITING) {
        ofMqnode.removeFirst();
      }
    }
  }

  /**
   * mqnode reports its term, vote and log before they are synced. Committed entries that a follower
   * has yet to sync are left out, so that it does not seem to forget them in each power loss.
   */
  private static RaftState of(AdminState state, long askedNanos, long nanos) {
    return new RaftState(
        state.node(),
        state.pid() + " " + state.startedAt(),
        askedNanos,
        nanos,
        state.role().toLowerCase(Locale.ROOT).replace('_', '-'),
        state.term(),
        state.appliedIndex(),
        Math.min(state.commitIndex(), state.durableIndex()),
        state.lastIndex(),
        state.lastTerm(),
        Optional.of(Objects.requireNonNullElse(state.vote(), RaftState.NO_VOTE)),
        Optional.ofNullable(state.stateHash()),
        false);
  }

  /**
   * Returns the states that members have reported since the last call. For one thread.
   *
   * @param sidecar empty if the cluster has none
   * @param findStrangers returns the nodes that are no members now
   */
  public Optional<RaftAnswers.Batch> take(
      Optional<StatusFollower> sidecar,
      Supplier<Set<String>> findStrangers,
      Instant since,
      boolean often) {
    long sinceNanos = RaftAnswers.epochNanos(since);
    Optional<RaftAnswers.Batch> fetched = sidecar.flatMap(it -> it.takeStates(since, often));
    if (sidecar.isPresent() && fetched.isEmpty()) {
      return Optional.empty();
    }
    RaftAnswers.Batch batch = fetched.orElse(RaftAnswers.Batch.EMPTY);
    List<RaftState> states = new ArrayList<>(batch.states());
    synchronized (ofMqnode) {
      ofMqnode.stream().filter(it -> it.askedNanos() >= sinceNanos).forEach(states::add);
      ofMqnode.clear();
    }
    // A node that has just rejoined may have given these answers as a cluster of its own.
    Set<String> outside = new HashSet<>(strangers);
    strangers = findStrangers.get();
    outside.addAll(strangers);
    states.removeIf(it -> outside.contains(it.node()));
    return Optional.of(new RaftAnswers.Batch(batch.next(), states, batch.problems()));
  }
}
