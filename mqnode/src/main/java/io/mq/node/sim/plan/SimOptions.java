package io.mq.node.sim.plan;

import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.engine.Seeds;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The parameters of a run.
 *
 * @param seed determines all random choices
 * @param nodes number of initial members, 3 to 7
 * @param durationNanos duration of the faults
 * @param faults kinds of faults in this run
 * @param meanFaultNanos mean time between two faults of a kind
 * @param with what a person does during the run
 */
public record SimOptions(
    long seed,
    Profile profile,
    int nodes,
    long durationNanos,
    Set<FaultKind> faults,
    Network network,
    Load load,
    long meanFaultNanos,
    List<Intervention> with) {

  /** The command line takes durations in ticks. */
  public static final long TICK_NANOS = 10 * Scheduler.MILLIS;

  private static final Network DEMO_NETWORK =
      new Network(350 * Scheduler.MICROS, 400 * Scheduler.MICROS, 0, 0, 0);

  /** One client that mostly puts. */
  private static final Load DEMO_LOAD =
      new Load(1, 0, 1, 600 * Scheduler.MILLIS, 0.7, 600_000, 1 << 20, false);

  /** Number of additional nodes in runs with membership changes. */
  private static final int JOINING = 4;

  /** Copies the collections. */
  public SimOptions {
    EnumSet<FaultKind> copy = EnumSet.noneOf(FaultKind.class);
    copy.addAll(faults);
    faults = copy;
    with = List.copyOf(with);
  }

  /**
   * Properties of the links.
   *
   * @param delayNanos minimum delay
   * @param jitterNanos maximum additional delay
   * @param loss share of lost messages, if the run has that fault
   * @param duplication share of duplicated messages
   * @param reordering share of messages delayed by up to 50 ms
   */
  public record Network(
      long delayNanos, long jitterNanos, double loss, double duplication, double reordering) {}

  /**
   * The work of the clients.
   *
   * @param sessionClients number of clients with sessions
   * @param plainClients number of clients without sessions
   * @param topics number of shared topics
   * @param thinkNanos mean pause between two operations of a client
   * @param puts share of puts
   * @param sessionIdleMillis idle time after which a session expires
   * @param maxUncommittedBytes a leader's limit on uncommitted entries
   * @param inHerds true if clients often send requests at the same moment
   */
  public record Load(
      int sessionClients,
      int plainClients,
      int topics,
      long thinkNanos,
      double puts,
      long sessionIdleMillis,
      int maxUncommittedBytes,
      boolean inHerds) {}

  /**
   * Draws the parameters of a run.
   *
   * @param nodes number of members, or 0 for a random number
   */
  public static SimOptions draw(long seed, Profile profile, int nodes, long durationNanos) {
    RandomGenerator random = new Seeds(seed).of("options");
    int[] sizes = {3, 3, 3, 5, 5, 4, 7};
    int drawnNodes = sizes[random.nextInt(sizes.length)];
    EnumSet<FaultKind> faults = EnumSet.noneOf(FaultKind.class);
    for (FaultKind kind : FaultKind.values()) {
      // Each kind has its own generator, so that a new kind does not change the other choices.
      boolean drawn = new Seeds(seed).of("has " + kind).nextDouble() < profile.share(kind);
      if (drawn && profile.kinds().contains(kind)) {
        faults.add(kind);
      }
    }
    Network network =
        new Network(
            random.nextLong(50, 400) * Scheduler.MICROS,
            random.nextLong(20, 1500) * Scheduler.MICROS,
            random.nextDouble() * 0.15,
            random.nextDouble() * 0.1,
            random.nextDouble() * 0.15);
    boolean inHerds = random.nextInt(4) == 0;
    Load load =
        new Load(
            random.nextInt(2, 5) + (inHerds ? 4 : 0),
            random.nextInt(0, 3),
            random.nextInt(1, 4),
            random.nextLong(60, 500) * Scheduler.MILLIS,
            0.3 + 0.4 * random.nextDouble(),
            random.nextInt(4) == 0 ? 3_000 : 600_000,
            inHerds || random.nextInt(4) == 0 ? 200 : 1 << 20,
            inHerds);
    long meanFault = random.nextLong(2, 12) * Scheduler.SECONDS;
    boolean isDemo = profile == Profile.DEMO;
    return new SimOptions(
        seed,
        profile,
        nodes == 0 ? (isDemo ? 5 : drawnNodes) : nodes,
        durationNanos,
        faults,
        isDemo ? DEMO_NETWORK : network,
        isDemo ? DEMO_LOAD : load,
        meanFault,
        List.of());
  }

  /** Returns the number of machines: initial members and nodes that may join. */
  public int machines() {
    int added = (int) with.stream().filter(w -> w.action() == Intervention.Action.ADD).count();
    return nodes + added + (has(FaultKind.MEMBER_CHANGE) ? JOINING : 0);
  }

  /**
   * Returns the same run with interventions.
   *
   * @throws IllegalArgumentException if one names a node that the run does not have
   */
  public SimOptions with(List<Intervention> interventions) {
    SimOptions changed = copy(durationNanos, faults, interventions);
    for (Intervention each : interventions) {
      if (each.highestNode() > changed.machines()) {
        throw new IllegalArgumentException(
            "this run has no node n" + each.highestNode() + ": '" + each.describe() + "'");
      }
    }
    return changed;
  }

  /** Returns true if the run has a kind of fault. */
  public boolean has(FaultKind kind) {
    return faults.contains(kind);
  }

  /** Returns true if nodes may start on wrong disks. Only then do new disks begin unjoined. */
  public boolean swapsDisks() {
    return faults.stream().anyMatch(FaultKind::swapsDisk);
  }

  /** Returns the same run without a kind of fault. */
  public SimOptions without(FaultKind kind) {
    EnumSet<FaultKind> fewer = EnumSet.copyOf(faults);
    fewer.remove(kind);
    return copy(durationNanos, fewer, with);
  }

  /** Returns the same run with another duration. */
  public SimOptions lasting(long nanos) {
    return copy(nanos, faults, with);
  }

  private SimOptions copy(long nanos, Set<FaultKind> kinds, List<Intervention> interventions) {
    return new SimOptions(
        seed, profile, nodes, nanos, kinds, network, load, meanFaultNanos, interventions);
  }

  /** Returns the short form for reports and traces. */
  public String describe() {
    StringBuilder text = new StringBuilder();
    text.append("seed ").append(seed).append(", ").append(nodes).append(" nodes, ");
    text.append(durationNanos / 1e9).append(" s, faults");
    faults.forEach(kind -> text.append(' ').append(kind.describe()));
    return faults.isEmpty() ? text.append(" none").toString() : text.toString();
  }
}
