package io.mq.node.sim.operator;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.replica.Answer;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.engine.Seeds;
import io.mq.node.sim.machine.SimProcess;
import io.mq.node.sim.machine.World;
import io.mq.node.sim.plan.SimOptions;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The life of a cluster on servers, in the hands of a careless operator: it is set up, founded and
 * mistreated, then gets its right disks back, must serve, and must still have every message. Often
 * it begins on an earlier release, and is upgraded on the way. And often a second cluster follows
 * under the same name, from a backup of the first, while the clients keep running.
 *
 * <p>The other runs compare every write with one history of one cluster. Here the point is that
 * there might be several, so these servers have their own, coarser {@link OperatorInvariants}.
 */
public final class OperatorRun {

  private static final long STEP_NANOS = 40 * Scheduler.MILLIS;
  private static final long LONGEST_NANOS = 30 * Scheduler.SECONDS;
  private static final long SERVE_NANOS = 30 * Scheduler.SECONDS;
  private static final int[] SIZES = {1, 1, 2, 3, 3, 3, 5};

  private final Site site;
  private final RandomGenerator random;
  private final ServerCluster cluster;
  private final OperatorActions operator;
  private final SecondFoundings secondFoundings;
  private final LastingClients clients;

  /** The release with which the cluster is founded. */
  private final Release first;

  /** Whether the cluster is upgraded at all; its successor then starts beside its old data. */
  private final boolean upgrades;

  private OperatorRun(
      Site site,
      List<String> backup,
      Map<NodeId, Volume> earlierDisks,
      LastingClients clients,
      Release first,
      boolean upgrades) {
    this.site = site;
    this.random = site.seeds.of("pace");
    this.clients = clients;
    this.first = first;
    this.upgrades = upgrades;
    this.cluster = new ServerCluster(site, SIZES[random.nextInt(SIZES.length)], backup, first);
    this.secondFoundings = new SecondFoundings(site, cluster);
    int founders = cluster.servers.size();
    if (founders < 3 && random.nextInt(3) == 0) {
      // Two foundings can serve at once only if the first has a majority without its founders.
      buildUndisturbed(2 * founders + 1);
    } else if (!first.runsBesideCurrent()) {
      // Earlier releases do not survive every mistake during a founding.
      buildUndisturbed(founders);
    }
    this.operator = new OperatorActions(site, cluster, earlierDisks);
  }

  /** Runs the clusters of a seed, one after the other. */
  public static void run(SimOptions options, World earlier) {
    earlier.scheduler.clear();
    earlier.recorder.stopDrawing();
    RandomGenerator random = new Seeds(options.seed()).of("operator");
    List<String> backup = random.nextInt(3) == 0 ? List.of("a", "b", "c") : List.of();
    Map<NodeId, Volume> disks = new TreeMap<>();
    LastingClients clients = new LastingClients();
    int lives = 1 + random.nextInt(2);
    for (int life = 0; life < lives; life++) {
      Seeds seeds = new Seeds(random.nextLong());
      Site site = new Site(earlier, seeds, new OperatorInvariants(backup));
      List<Release> releases = List.of(Release.values());
      Release first = life == 0 ? releases.get(random.nextInt(releases.size())) : Release.CURRENT;
      boolean upgrades = first.runsBesideCurrent() || lives == 1 || random.nextBoolean();
      OperatorRun run =
          new OperatorRun(site, backup, new TreeMap<>(disks), clients, first, upgrades);
      run.mistreat(Math.min(options.durationNanos(), LONGEST_NANOS) / lives);
      run.mend();
      backup = run.drain();
      for (Server server : run.cluster.servers) {
        server.switchOff();
        server.own.isOfOtherCluster = true;
        disks.put(server.id(), server.own);
      }
      clients.moveOn(!backup.isEmpty());
    }
  }

  private void buildUndisturbed(int voters) {
    await(
        OperatorInvariants.SERVES,
        () -> {
          cluster.init();
          cluster.promote();
          boolean isSettled =
              cluster.servers.stream().allMatch(Server::isWhole)
                  && cluster
                      .leader()
                      .filter(
                          it -> it.core().configuration().voters().size() == cluster.servers.size())
                      .isPresent();
          if (isSettled && cluster.servers.size() < voters) {
            cluster.grow();
            return false;
          }
          return isSettled;
        });
  }

  /**
   * Upgrades one server from the last release, or now and then rolls one back, which its data may
   * no longer allow. From an older release, all servers are stopped and started.
   */
  private void changeRelease() {
    if (first == Release.LAST) {
      Server server = cluster.servers.get(random.nextInt(cluster.servers.size()));
      install(server, random.nextInt(4) == 0 ? first : Release.CURRENT);
    } else if (random.nextInt(4) == 0) {
      cluster.servers.forEach(server -> install(server, Release.CURRENT));
    }
  }

  private void install(Server server, Release release) {
    if (server.release != release) {
      site.trace("op", () -> "installs " + release + " on " + server.id());
      server.release = release;
      server.mount(server.mounted());
    }
  }

  private void mistreat(long nanos) {
    long start = site.scheduler.nowNanos();
    long initNanos = start + random.nextLong(1 + nanos / 5);
    int stepsPerAction = random.nextInt(5, 30);
    boolean disturbsFounding = random.nextInt(4) == 0;
    while (site.scheduler.nowNanos() < start + nanos) {
      boolean isFounding = cluster.isOrdered() && !site.invariants.isFounded();
      if (random.nextInt(isFounding && disturbsFounding ? 3 : stepsPerAction) == 0) {
        operator.act();
      }
      if (site.scheduler.nowNanos() >= initNanos) {
        cluster.init();
      }
      if (first != Release.CURRENT && upgrades && random.nextInt(12) == 0) {
        changeRelease();
      }
      cluster.promote();
      cluster.put();
      cluster.leader().ifPresent(clients::work);
      secondFoundings.watch();
      pause();
    }
  }

  /** Puts everything right, with no other steps than those that the manual gives. */
  private void mend() {
    site.trace("op", () -> "mounts the right disks");
    operator.stop();
    site.links.heal();
    for (Server server : cluster.servers) {
      server.own.disk.losePowerAfter(-1);
      if (!server.hasOwnDisk() || random.nextBoolean()) {
        operator.mountOwn(server);
      }
      install(server, upgrades ? Release.CURRENT : first);
      secondFoundings.reinstate(server);
    }
    if (!cluster.isOrdered()) {
      cluster.servers.stream()
          .filter(server -> !server.files.equals(cluster.files) || server.isRefused())
          .forEach(server -> cluster.setUp(server, cluster.files));
    } else if (!site.invariants.isFounded()
        && cluster.servers.stream().anyMatch(server -> server.isAmbiguous)) {
      cluster.startOver();
    }
    await(
        OperatorInvariants.SERVES,
        () -> {
          if (!cluster.isOrdered() && cluster.servers.stream().anyMatch(Server::isRefused)) {
            cluster.startOver(); // An empty disk has recorded those of an earlier cluster.
          }
          cluster.init();
          return cluster.leader().filter(this::isFollowedByAllWhole).isPresent();
        });
    if (upgrades) {
      await(
          OperatorInvariants.IDENTITY,
          () -> cluster.leader().filter(this::isIdentified).isPresent());
    }
  }

  /** A member that never connects may run an earlier release, and holds the identity back. */
  private boolean isIdentified(SimProcess leader) {
    long identity = site.invariants.identity();
    List<Server> members =
        leader.core().configuration().members().stream().map(cluster::server).toList();
    return identity == 0
        ? !members.stream().allMatch(Server::isWhole)
        : members.stream()
            .filter(Server::isWhole)
            .allMatch(it ->
                it.running()
                    .filter(node -> node.data().peers().founding().id() == identity)
                    .isPresent());
  }

  private boolean isFollowedByAllWhole(SimProcess leader) {
    return leader.core().configuration().members().stream()
        .map(cluster::server)
        .filter(Server::isWhole)
        .allMatch(member ->
            member
                .running()
                .filter(it -> it.replica().appliedIndex().equals(leader.core().lastIndex()))
                .isPresent());
  }

  /** Reads all messages, checks them, and returns them as a backup. */
  private List<String> drain() {
    List<List<String>> answers = new ArrayList<>();
    Consumer<Answer> reader =
        answer -> {
          if (answer instanceof Answer.Done(Result.Messages(var messages), _)) {
            answers.add(messages.stream().map(message -> message.body().text()).toList());
          } else if (answer instanceof Answer.Done) {
            answers.add(List.of());
          }
        };
    Query all = new Query.Peek(ServerFiles.TOPIC, Integer.MAX_VALUE);
    await(
        OperatorInvariants.SERVES,
        () -> {
          // A put that is still pending may be acknowledged after the read.
          cluster
              .leader()
              .filter(it -> it.replica().isIdle())
              .ifPresent(it -> it.query(all, reader));
          return !answers.isEmpty();
        });
    site.invariants.drained(answers.getFirst());
    return answers.getFirst();
  }

  private void await(String promise, BooleanSupplier condition) {
    long deadline = site.scheduler.nowNanos() + SERVE_NANOS;
    while (!condition.getAsBoolean()) {
      check(
          site.scheduler.nowNanos() < deadline,
          promise,
          () -> String.join("; ", cluster.servers.stream().map(Server::describe).toList()));
      pause();
    }
  }

  private void pause() {
    site.scheduler.runUntil(site.scheduler.nowNanos() + STEP_NANOS);
  }
}
