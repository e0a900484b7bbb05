package io.mq.node.sim;

import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * The life of a cluster on servers, in the hands of a careless operator: it is set up, founded and
 * mistreated, then gets its right disks back, must serve, and must still have every message. Often
 * a second cluster follows under the same name, from a backup of the first.
 *
 * <p>The other runs compare every write with one history of one cluster. Here the point is that
 * there might be several, so these servers have their own, coarser {@link OperatorInvariants}.
 */
final class OperatorRun {

  private static final long STEP_NANOS = 40 * Scheduler.MILLIS;
  private static final long LONGEST_NANOS = 30 * Scheduler.SECONDS;
  private static final long SERVE_NANOS = 30 * Scheduler.SECONDS;
  private static final int[] SIZES = {1, 1, 2, 3, 3, 3, 5};

  private final Site site;
  private final RandomGenerator random;
  private final ServerCluster cluster;
  private final OperatorActions operator;

  private OperatorRun(Site site, List<String> backup, Map<NodeId, Volume> earlierDisks) {
    this.site = site;
    this.random = site.seeds().of("pace");
    this.cluster = new ServerCluster(site, SIZES[random.nextInt(SIZES.length)], backup);
    this.operator = new OperatorActions(site, cluster, earlierDisks);
  }

  /** Runs the clusters of a seed, one after the other. */
  static void run(
      SimOptions options,
      Assembly assembly,
      Scheduler scheduler,
      Recorder recorder,
      Counters counters) {
    RandomGenerator random = new Seeds(options.seed()).of("operator");
    List<String> backup = random.nextInt(3) == 0 ? List.of("a", "b", "c") : List.of();
    Map<NodeId, Volume> disks = new TreeMap<>();
    int lives = 1 + random.nextInt(2);
    for (int life = 0; life < lives; life++) {
      Seeds seeds = new Seeds(random.nextLong());
      Site site =
          new Site(scheduler, recorder, seeds, assembly, counters, new OperatorInvariants(backup));
      OperatorRun run = new OperatorRun(site, backup, new TreeMap<>(disks));
      run.mistreat(Math.min(options.durationNanos(), LONGEST_NANOS) / lives);
      run.mend();
      backup = run.drain();
      for (Server server : run.cluster.servers) {
        server.switchOff();
        server.own.isOfOtherCluster = true;
        disks.put(server.id, server.own);
      }
    }
  }

  private void mistreat(long nanos) {
    long start = site.scheduler().nowNanos();
    long initNanos = start + random.nextLong(1 + nanos / 5);
    int stepsPerAction = random.nextInt(5, 30);
    boolean disturbsFounding = random.nextInt(4) == 0;
    while (site.scheduler().nowNanos() < start + nanos) {
      boolean isFounding = cluster.isOrdered() && !site.invariants().isFounded();
      if (random.nextInt(isFounding && disturbsFounding ? 3 : stepsPerAction) == 0) {
        operator.act();
      }
      if (site.scheduler().nowNanos() >= initNanos) {
        cluster.init();
      }
      cluster.promote();
      cluster.put();
      pause();
    }
  }

  /** Puts everything right, with no other steps than those that the manual gives. */
  private void mend() {
    site.trace("op", () -> "mounts the right disks");
    operator.stop();
    for (Server server : cluster.servers) {
      server.own.disk.losePowerAfter(-1);
      if (!server.hasOwnDisk() || random.nextBoolean()) {
        operator.mountOwn(server);
      }
    }
    if (!cluster.isOrdered()) {
      cluster.servers.stream()
          .filter(server -> !server.files.equals(cluster.files) || server.isRefused())
          .forEach(server -> cluster.setUp(server, cluster.files));
    } else if (!site.invariants().isFounded()
        && cluster.servers.stream().anyMatch(server -> server.isAmbiguous)) {
      cluster.startOver();
    }
    await(
        () -> {
          cluster.init();
          return cluster.leader().filter(this::isFollowedByAllWhole).isPresent();
        });
  }

  private boolean isFollowedByAllWhole(ServerProcess leader) {
    return leader.core().configuration().members().stream()
        .map(cluster::server)
        .filter(Server::isWhole)
        .allMatch(
            member ->
                member
                    .process()
                    .filter(it -> it.replica().appliedIndex().equals(leader.core().lastIndex()))
                    .isPresent());
  }

  /** Reads all messages, checks them, and returns them as a backup. */
  private List<String> drain() {
    List<List<String>> answers = new ArrayList<>();
    await(
        () -> {
          cluster.leader().ifPresent(leader -> leader.peek(answers::add));
          return !answers.isEmpty();
        });
    site.invariants().drained(answers.getFirst());
    return answers.getFirst();
  }

  private void await(BooleanSupplier condition) {
    long deadline = site.scheduler().nowNanos() + SERVE_NANOS;
    while (!condition.getAsBoolean()) {
      Invariants.check(
          site.scheduler().nowNanos() < deadline,
          OperatorInvariants.SERVES,
          () -> String.join("; ", cluster.servers.stream().map(Server::describe).toList()));
      pause();
    }
  }

  private void pause() {
    site.scheduler().runUntil(site.scheduler().nowNanos() + STEP_NANOS);
  }
}
