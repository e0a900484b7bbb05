package io.mq.node.sim;

import io.mq.node.raft.Configuration;
import io.mq.node.sim.clients.Clients;
import io.mq.node.sim.cluster.Invariants;
import io.mq.node.sim.cluster.SimCluster;
import io.mq.node.sim.cluster.SimNode;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.faults.DiskDamage;
import io.mq.node.sim.faults.FaultInjector;
import io.mq.node.sim.faults.Interventions;
import io.mq.node.sim.journal.Narrator;
import io.mq.node.sim.journal.Recorder;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.operator.OperatorRun;
import io.mq.node.sim.plan.Counters;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.sim.plan.Profile;
import io.mq.node.sim.plan.SimOptions;
import io.mq.shared.id.NodeId;
import io.mq.shared.journal.JournalEvent;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** One run of a cluster with clients and faults, determined by a seed. Not thread-safe. */
public final class Simulation {

  private static final long HALF_CUT_NANOS = 10 * Scheduler.SECONDS;

  /**
   * The outcome of a run.
   *
   * @param violation the violated invariant, or empty if there was none
   * @param atNanos simulated time at the end of the run
   * @param step number of events until then
   */
  public record Result(
      SimOptions options,
      Optional<InvariantViolation> violation,
      long atNanos,
      long step,
      Counters counters) {

    /** Returns true if no invariant was violated. */
    public boolean isClean() {
      return violation.isEmpty();
    }
  }

  private final SimOptions options;
  private final SimCluster sim;
  private final Clients clients;
  private final FaultInjector injector;
  private long healedNanos;

  private Simulation(
      SimOptions options,
      Assembly assembly,
      Optional<Consumer<JournalEvent>> journal,
      boolean hasLines) {
    Scheduler scheduler = new Scheduler();
    this.options = options;
    this.sim =
        new SimCluster(options, assembly, scheduler, new Recorder(scheduler, journal, hasLines));
    this.clients = new Clients(sim);
    this.injector = new FaultInjector(sim);
  }

  /** Runs a simulation with replaced parts. */
  public static Result run(SimOptions options, Assembly assembly) {
    return new Simulation(options, assembly, Optional.empty(), false).run();
  }

  /** Runs a simulation, after an observer has had the chance to schedule its own events. */
  static Result observe(SimOptions options, Assembly assembly, Consumer<SimCluster> observer) {
    Simulation simulation = new Simulation(options, assembly, Optional.empty(), false);
    observer.accept(simulation.sim);
    return simulation.run();
  }

  /** Runs a simulation and reports every event, without lines for traces. */
  public static Result record(
      SimOptions options, Assembly assembly, Consumer<JournalEvent> journal) {
    return new Simulation(options, assembly, Optional.of(journal), false).run();
  }

  /** Runs a simulation and reports every event as a line of text. */
  public static Result trace(SimOptions options, Assembly assembly, Consumer<String> lines) {
    Consumer<JournalEvent> journal =
        event -> {
          if (!event.line().isEmpty()) {
            lines.accept(event.traceLine());
          }
        };
    return new Simulation(options, assembly, Optional.of(journal), true).run();
  }

  private Result run() {
    Optional<InvariantViolation> broken = Optional.empty();
    try {
      if (options.profile() != Profile.OPERATOR) {
        runCluster();
      }
      // The playground cannot draw servers, so its search for a broken rule leaves them out.
      if (options.has(FaultKind.OPERATOR)
          && (options.profile() == Profile.OPERATOR || sim.assembly.equals(Assembly.SOUND))) {
        OperatorRun.run(options, sim);
      }
    } catch (InvariantViolation e) {
      broken = Optional.of(e);
    } catch (IllegalStateException | IllegalArgumentException e) {
      broken = Optional.of(new InvariantViolation("replicas detect no inconsistency", e));
    }
    broken.ifPresent(sim.recorder::violated);
    sim.counters.seeds = 1;
    sim.counters.steps = sim.scheduler.steps();
    sim.counters.simulatedNanos = sim.scheduler.nowNanos();
    sim.counters.operations += clients.operations();
    return new Result(
        options, broken, sim.scheduler.nowNanos(), sim.scheduler.steps(), sim.counters);
  }

  private void runCluster() {
    runSafety();
    runLiveness();
    clients.drainAndCheck();
    checkStates();
    cutHalf();
    clients.checkIdleCluster();
  }

  private void runSafety() {
    RandomGenerator starts = sim.seeds.of("starts");
    for (SimNode node : sim.nodes.subList(0, options.nodes())) {
      sim.scheduler.after(starts.nextLong(50) * Scheduler.MILLIS, node::start);
    }
    clients.start();
    injector.start();
    new Interventions(sim, clients).schedule();
    sim.scheduler.runUntil(options.durationNanos());
  }

  private void runLiveness() {
    boolean restartAll =
        options.has(FaultKind.POWER_LOSS) || options.has(FaultKind.RESTART_SEVERAL);
    injector.stop();
    sim.recorder.fault(
        () -> "all faults cleared",
        new Narrator.Sentence("All faults end.", "Now the cluster must recover, and lose nothing."),
        sim.links.state());
    sim.heal();
    healedNanos = sim.scheduler.nowNanos();
    if (DiskDamage.occursIn(options)) {
      // A node keeps damaged files during its repair, for which a small disk may have no room.
      sim.nodes.forEach(node -> node.disk().capacityBytes(2 * SimCluster.SMALL_DISK_BYTES));
    }
    if (options.swapsDisks()) {
      sim.scheduler.runUntil(healedNanos + FaultInjector.LONGEST_MILLIS * Scheduler.MILLIS);
      injector.stop(); // For the disks that have come back meanwhile.
    }
    sim.nodes.stream().filter(SimNode::isStoppedByHand).forEach(SimNode::start);
    if (restartAll) {
      sim.nodes.stream()
          .filter(SimNode::isUp)
          .forEach(node -> sim.crashed(node, true, "power lost"));
    }
    if (options.has(FaultKind.UPGRADE)) {
      sim.nodes.stream().filter(node -> !node.isUpgraded()).forEach(SimNode::upgrade);
    }
    clients.stop();
    sim.await(
        () -> sim.hasConverged() && clients.areIdle(), "without faults the cluster converges");
    // Before the queues are drained, which would read or delete what is damaged.
    sim.await(this::hasIntactDisks, "damage is repaired although nothing reads it");
    if (options.has(FaultKind.UPGRADE) && sim.nodes.stream().noneMatch(SimNode::isUnusable)) {
      sim.await(this::usesNewFormat, "after an upgrade the cluster uses the new format");
    }
  }

  private boolean hasIntactDisks() {
    return sim.hasConverged()
        && sim.nodes.stream()
            .filter(node ->
                sim.leader().orElseThrow().replica().core().configuration().isMember(node.id()))
            .allMatch(node -> node.isUnusable() || DiskDamage.isIntact(node));
  }

  private boolean usesNewFormat() {
    return sim.leader()
        .filter(l -> l.replica().queues().format() == l.build().newestFormat())
        .isPresent();
  }

  private void checkStates() {
    for (SimNode node : sim.nodes) {
      if (node.isUp()) {
        long kept = node.replica().queues().stateHash();
        if (kept != node.replica().queues().recomputeStateHash()) {
          throw new InvariantViolation("the state hash matches the state", node.id().toString());
        }
      }
    }
  }

  /** In runs with one-way cuts, the last leader can send but not receive (lesson 8). */
  private void cutHalf() {
    SimNode leader = sim.leader().orElseThrow();
    Configuration members = leader.replica().core().configuration();
    SortedSet<NodeId> others = new TreeSet<>();
    sim.nodes.stream()
        .filter(node -> node != leader && node.isUp() && !node.isDamaged())
        .forEach(node -> others.add(node.id()));
    if (!options.has(FaultKind.ONE_WAY_CUT) || !Invariants.isMajority(members, others)) {
      return;
    }
    // Earlier cuts must have ended, or their end would remove this one.
    sim.scheduler.runUntil(healedNanos + FaultInjector.LONGEST_MILLIS * Scheduler.MILLIS);
    sim.trace("!!", () -> leader.id() + " receives no messages");
    sim.ids.forEach(id -> sim.links.cut(id, leader.id()));
    sim.await(
        HALF_CUT_NANOS,
        () ->
            sim.leader()
                .filter(node -> node != leader && node.replica().core().hasCommittedInTerm())
                .isPresent(),
        "a leader that receives no messages steps down (lesson 8)");
    sim.ids.forEach(id -> sim.links.mend(id, leader.id()));
    sim.awaitConvergence();
  }
}
