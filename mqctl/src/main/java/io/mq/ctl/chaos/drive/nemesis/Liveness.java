package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.nemesis.StormSteps.Missed;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.faults.Target;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.id.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * Holds a situation in which a system must make progress, and records a {@link Cued.Standstill} if
 * it makes none. Healing all faults would cure the very deadlocks that this looks for.
 *
 * <p>Not every system with a leader is meant to work with a majority. So a storm demands nothing
 * before it has seen one elect a leader.
 */
record Liveness(StormSteps steps, Nemesis nemesis, Target target, RunClock clock) {

  private static final int ELECTIONS = 20;

  /** No wait is shorter, unless the user's limit for coming back is. */
  private static final long MIN_MILLIS = 15_000;

  /** The wait for progress is at least this part of the limit for coming back. */
  private static final int PARTS_OF_COMEBACK = 4;

  /** A snapshot that got lost is often sent again only after a long timeout. */
  private static final int CATCH_UP_FACTOR = 2;

  /** The wait starts again if a node stops answering. This limits the total, in full waits. */
  private static final int MAX_WAITS = 3;

  /**
   * Ends the faults that cut nodes off only in part, and waits until the connected majority has a
   * leader that commits. Returns that leader; empty if nothing can be demanded of the system.
   *
   * @throws Missed if none came
   */
  Optional<NodeId> awaitCommit() throws Missed, InterruptedException {
    steps.endPartialFaults();
    Optional<List<NodeId>> connected = judged();
    if (connected.isEmpty()) {
      return Optional.empty();
    }
    List<NodeId> nodes = connected.get();
    boolean mustCommit =
        !target.load().generator().mayStayBlocked()
            && (nodes.equals(target.all()) || commitsWithMajority());
    Writes writes = new Writes(nodes);
    AtomicReference<NodeId> leader = new AtomicReference<>();
    BooleanSupplier hasProgress =
        () -> {
          steps.leaderAmong(nodes).ifPresent(leader::set);
          return mustCommit ? writes.acknowledged() > 0 : leader.get() != null;
        };
    Optional<Wait> vain = hold(nodes, waitMillis(1), hasProgress);
    if (vain.isEmpty()) {
      return Optional.ofNullable(leader.get());
    }
    record(vain.get(), nodes, Optional.empty(), leader.get() != null);
    throw new Missed("a connected majority to commit");
  }

  /**
   * Waits until a node that is connected to a working leader applies anything.
   *
   * @throws Missed if it does not, or if that cannot be demanded of it
   */
  void awaitApplying(NodeId node) throws Missed, InterruptedException {
    Missed missed = new Missed(target.system().nameOf(node) + " to catch up");
    List<NodeId> nodes = judged().filter(it -> it.contains(node)).orElseThrow(() -> missed);
    long applied = steps.applied(node);
    Writes writes = new Writes(nodes.stream().filter(it -> !it.equals(node)).toList());
    long millis = waitMillis(CATCH_UP_FACTOR);
    Optional<Wait> vain =
        hold(
            nodes,
            millis,
            () -> {
              var _ = writes.acknowledged();
              return steps.status(List.of(node)).anyMatch(it -> it.applied() > applied);
            });
    if (vain.isEmpty()) {
      return;
    }
    // A leader that has only just begun to work has not had the time to help it.
    if (writes.workedMillis() >= millis * 3 / 4) {
      record(vain.get(), nodes, Optional.of(node.toString()), true);
    }
    throw missed;
  }

  /** A system with terms should commit with a majority. Others may need all their replicas. */
  private boolean commitsWithMajority() {
    return steps.term() > 0 || steps.hasCommittedWithoutAll();
  }

  /** Returns true if a majority is connected now, but has not shown that it can work by itself. */
  boolean isUnjudged() {
    boolean isKnown = steps.electionMillis() > 0 && commitsWithMajority();
    return !isKnown && steps.connected().filter(it -> !it.equals(target.all())).isPresent();
  }

  /** Returns the connected majority, if its members, its faults and its speed are known. */
  private Optional<List<NodeId>> judged() {
    boolean isKnown =
        steps.electionMillis() > 0 && !steps.hasChangedMembers() && !nemesis.hasFaultBesideStorm();
    return isKnown ? steps.connected() : Optional.empty();
  }

  /**
   * TCP and most clients wait before they try again, for up to as long as the outage has lasted.
   */
  private long waitMillis(int factor) {
    long comeback = nemesis.comebackMillis();
    long ofUser = Math.max(Math.min(MIN_MILLIS, comeback), comeback / PARTS_OF_COMEBACK);
    return factor * Math.max(ofUser, ELECTIONS * steps.electionMillis())
        + steps.longestOutageMillis();
  }

  /** A wait without progress, in which all its nodes have answered. */
  private record Wait(long sinceNanos, long lostMillis, boolean isStarved) {}

  /**
   * Waits for a condition, and returns empty if it came. A wait on a busy machine is repeated.
   *
   * @throws Missed if the nodes did not keep answering
   */
  private Optional<Wait> hold(List<NodeId> nodes, long millis, BooleanSupplier condition)
      throws Missed, InterruptedException {
    long endMillis = clock.millis() + MAX_WAITS * millis;
    Optional<Wait> vain = Optional.empty();
    do {
      steps.awaitUp(nodes);
      long sinceNanos = clock.nanos();
      AtomicBoolean hasCome = new AtomicBoolean();
      try (StarvationMeter meter = StarvationMeter.start()) {
        boolean hasEndedEarly =
            steps.within(
                millis,
                () -> {
                  hasCome.set(condition.getAsBoolean());
                  return hasCome.get() || !steps.areUp(nodes);
                });
        if (hasCome.get()) {
          return Optional.empty();
        }
        if (!hasEndedEarly) {
          long lost = meter.lostMillis();
          vain = Optional.of(new Wait(sinceNanos, lost, Healing.isStarved(lost, millis)));
        }
      }
    } while (vain.map(Wait::isStarved).orElse(true) && clock.millis() + millis <= endMillis);
    StormSteps.require(vain.isPresent(), "the connected nodes to keep answering");
    return vain;
  }

  private void record(
      Wait wait, List<NodeId> nodes, Optional<String> straggler, boolean hadLeader) {
    List<NodeId> away = target.all().stream().filter(it -> !nodes.contains(it)).toList();
    nemesis.note(
        new Cued.Standstill(
            clock.nanos(),
            wait.sinceNanos(),
            NodeNames.ids(nodes),
            NodeNames.ids(away),
            straggler,
            hadLeader,
            steps.electionMillis(),
            wait.lostMillis(),
            wait.isStarved()));
  }

  /** Keeps one write under way at each of some nodes, since any of them may lead. */
  private final class Writes {
    private static final long PAUSE_MILLIS = 100;

    private final List<NodeId> nodes;
    private final Map<NodeId, Future<Boolean>> open = new HashMap<>();
    private long nextMillis;
    private int acknowledged;
    private long firstMillis;
    private long lastMillis;

    Writes(List<NodeId> nodes) {
      this.nodes = nodes;
    }

    /** Begins further writes, and returns how many have been acknowledged. */
    int acknowledged() {
      boolean isDue = clock.millis() >= nextMillis;
      for (NodeId node : nodes) {
        Future<Boolean> write = open.get(node);
        if (write != null && write.isDone() && open.remove(node).resultNow()) {
          lastMillis = clock.millis();
          firstMillis = acknowledged++ == 0 ? lastMillis : firstMillis;
        }
        if (isDue && !open.containsKey(node)) {
          steps.write(node).ifPresent(it -> open.put(node, it));
          nextMillis = clock.millis() + PAUSE_MILLIS;
        }
      }
      return acknowledged;
    }

    long workedMillis() {
      return lastMillis - firstMillis;
    }
  }
}
