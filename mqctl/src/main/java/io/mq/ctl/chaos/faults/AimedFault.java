package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.cluster.fault.NodePoints;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.os.point.Trap;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * A fault that waits for a point. A trap holds the node there while the ordinary fault is injected,
 * so that the held call or packet comes after the fault, or never. For one thread at a time.
 */
public final class AimedFault {

  /** The other threads of a node get so long to answer their clients before it is killed. */
  private static final long HOLD_MILLIS = 50;

  private static final List<FaultKind> STOPPING =
      List.of(ProcessFaults.KILL, ProcessFaults.LONG_STOP, DiskFaults.POWER_LOSS);
  private static final List<FaultKind> TERMINATING =
      List.of(ProcessFaults.TERMINATE, ProcessFaults.RESTART);
  private static final List<FaultKind> RESETTING =
      List.of(
          NetworkOutages.RESET,
          NetworkOutages.LONG_RESET,
          LinkFaults.RESET,
          ClientLinkFaults.LOST_REPLY);

  private final PlannedFault plan;
  private final Target target;
  private final List<NodeId> nodes;
  private final NodePoints.Armed trap;
  private boolean wasExact = true;
  private Optional<AimedError> error = Optional.empty();

  private AimedFault(PlannedFault plan, Target target, List<NodeId> nodes, NodePoints.Armed trap) {
    this.plan = plan;
    this.target = target;
    this.nodes = nodes;
    this.trap = trap;
  }

  private static Trap.Fit fit(FaultKind kind) {
    if (kind.equals(DiskFaults.FAIL_FORCE)) {
      return Trap.Fit.SYNC;
    }
    return kind.equals(DiskFaults.FULL_DISK) ? Trap.Fit.GROWTH : Trap.Fit.ANY;
  }

  private static Trap.Threads threads(PlannedFault plan) {
    Cue.Aim aim = plan.cue().aim().orElseThrow();
    if (TERMINATING.contains(plan.kind())) {
      // The script that passes the signal on to a container must be able to use its own files.
      return Trap.Threads.ANSWER;
    }
    if (aim.point().kind() == Point.Kind.MESSAGE) {
      return Trap.Threads.STOP; // The sender of a packet runs on.
    }
    // A thread that went on writing could save the very data that the kill should lose.
    return STOPPING.contains(plan.kind())
        ? aim.threads().orElse(Trap.Threads.ANSWER)
        : Trap.Threads.RUN;
  }

  /** Returns why a kind of fault cannot strike before a point, if it cannot. */
  static Optional<String> misfit(FaultKind kind, Cue.Aim aim) {
    Point.Kind point = aim.point().kind();
    if (aim.threads().isPresent() && (!STOPPING.contains(kind) || point == Point.Kind.MESSAGE)) {
      return Optional.of("threads is only for a kill or a power loss before a call or a log line");
    }
    if (aim.endsWhenRepeated() && fit(kind) == Trap.Fit.ANY) {
      return Optional.of("until is only for disk-fail and disk-full");
    }
    if (RESETTING.contains(kind)) {
      return Optional.of("it needs a request or a reply").filter(_ -> point != Point.Kind.MESSAGE);
    }
    if (fit(kind) != Trap.Fit.ANY) {
      return Optional.of("it needs a call on a file").filter(_ -> point != Point.Kind.FILE);
    }
    boolean fits =
        STOPPING.contains(kind)
            || TERMINATING.contains(kind)
            || kind.equals(ProcessFaults.PAUSE)
            || kind.equals(DiskFaults.SLOW_FORCE)
            || kind.equals(DiskFaults.TORN_TAIL)
            || kind.has(Impact.LINKS)
            || kind.needs().contains(Need.CLOCKS);
    return Optional.of("it cannot act while the node is held there").filter(_ -> !fits);
  }

  /**
   * Sets the trap of a fault on its nodes, or on the first group of a partition.
   *
   * @throws ClusterException if that fails
   */
  public static AimedFault arm(PlannedFault plan, Target target) {
    return arm(plan, target, plan.cue().aim().orElseThrow().times());
  }

  /** Does the same for another occurrence of its point. */
  public static AimedFault arm(PlannedFault plan, Target target, int times) {
    Cue.Aim aim = plan.cue().aim().orElseThrow();
    List<NodeId> nodes = target.select(plan.nodes().split("[|]", 2)[0]);
    Trap.Spec spec =
        new Trap.Spec(
            nodes.stream().map(NodeId::toString).toList(),
            aim.point().text(),
            times,
            aim.unsyncedBytes(),
            fit(plan.kind()),
            Optional.of(threads(plan)));
    NodePoints points =
        target
            .system()
            .points()
            .orElseThrow(() -> ClusterException.failed("no sidecar sees the points of the nodes."));
    return new AimedFault(plan, target, nodes, points.arm(spec));
  }

  /** Returns true if it only breaks one connection, and leaves nothing to clear. */
  public boolean isReset() {
    return RESETTING.contains(plan.kind());
  }

  /** Returns the nodes on which it waits. */
  public List<NodeId> nodes() {
    return nodes;
  }

  /** Returns where a node is held, if one is. Quick. */
  public Optional<Trap.Strike> strike() {
    return trap.strike();
  }

  /** Stops waiting. If it returns a node after all, the caller must {@link #inject} the fault. */
  public Optional<Trap.Strike> giveUp() {
    Optional<Trap.Strike> strike = trap.disarm();
    if (strike.isEmpty()) {
      var _ = trap.release(Trap.Release.PASS);
    }
    return strike;
  }

  /** Stops waiting, and lets a node go on that has just been caught. */
  public void cancel() {
    release(Trap.Release.PASS);
  }

  /** Returns false if the trap has let go too early, because mqctl did not get to run. */
  public boolean wasExact() {
    return wasExact;
  }

  /** Injects the fault into the node that is held; see {@link FaultKind.Injector}. */
  public Injected inject(Trap.Strike strike) {
    FaultKind kind = plan.kind();
    List<NodeId> node = List.of(NodeId.parse(strike.node()).orElseThrow());
    if (RESETTING.contains(kind)) {
      release(Trap.Release.RESET);
      return new Injected("had one connection reset", node, () -> {});
    }
    if (fit(kind) != Trap.Fit.ANY) {
      return fail(strike);
    }
    Injected injected;
    try {
      if (TERMINATING.contains(kind)) {
        // Release the node as soon as it has the signal, so that it can finish its work.
        return ProcessFaults.terminate(node, target, () -> release(Trap.Release.PASS));
      }
      if (STOPPING.contains(kind) && threads(plan) != Trap.Threads.STOP) {
        Threads.sleep(HOLD_MILLIS);
      }
      injected = (plan.nodes().contains("|") ? plan : plan.on(strike.node())).inject(target);
    } catch (ClusterException e) {
      release(Trap.Release.PASS);
      throw e;
    }
    if (kind.equals(ProcessFaults.PAUSE) && !injected.victims().isEmpty()) {
      // A held call would run before the signal stops its thread.
      return injected.then(() -> release(Trap.Release.PASS));
    }
    release(STOPPING.contains(kind) ? Trap.Release.DISCARD : Trap.Release.PASS);
    return injected;
  }

  private Injected fail(Trap.Strike strike) {
    Trap.Fit fit = fit(plan.kind());
    try {
      error = Optional.of(new AimedError(plan, target, strike, fit));
    } catch (ClusterException e) {
      release(Trap.Release.PASS);
      throw e;
    }
    if (fit == Trap.Fit.GROWTH) {
      release(Trap.Release.REFUSE_SPACE);
    } else {
      release(
          DiskFaults.keepsBytes(plan.settings())
              ? Trap.Release.FAIL_SYNC_KEEPING_BYTES
              : Trap.Release.FAIL_SYNC);
    }
    return error.orElseThrow().injected(fit);
  }

  /** Returns true if the fault should end before its time. Call it often while the fault lasts. */
  public boolean hasRunItsCourse(long nowMillis) {
    try {
      return error.filter(it -> it.hasRunItsCourse(nowMillis)).isPresent();
    } catch (ClusterException e) {
      return true; // Ending the fault reports the problem.
    }
  }

  private void release(Trap.Release how) {
    wasExact &= trap.release(how);
  }
}
