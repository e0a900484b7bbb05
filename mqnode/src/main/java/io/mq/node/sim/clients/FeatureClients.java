package io.mq.node.sim.clients;

import io.mq.node.queue.command.TopicSettings;
import io.mq.node.sim.cluster.DiskUse;
import io.mq.node.sim.cluster.SimCluster;
import io.mq.node.sim.engine.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * The clients of a run that do more than put and get, on topics of their own. Half of the runs test
 * leases, a quarter the settings of topics, an eighth limits and purges, and an eighth fan-out.
 * Runs with little memory also test its limit, and a quarter of all runs also test prefetching. A
 * third of the runs with regular snapshots also test the use of the disk.
 */
final class FeatureClients {

  private static final long DRAIN_THINK_NANOS = 5 * Scheduler.MILLIS;

  private final Clients all;
  private final SimCluster sim;
  private final Set<String> knownTopics;
  private final List<LeaseClient> clients = new ArrayList<>();
  private final List<LeaseChecker.Call> calls = new ArrayList<>();

  /** The calls of clients that check their own answers. The checkers must not see them. */
  private final List<LeaseChecker.Call> selfCheckedCalls = new ArrayList<>();

  private final List<LeaseChecker.Call> prefetchCalls = new ArrayList<>();
  private final List<Runnable> drains = new ArrayList<>();

  FeatureClients(Clients all, Set<String> knownTopics) {
    this.all = all;
    this.sim = all.sim;
    this.knownTopics = knownTopics;
  }

  /** Creates the clients that the seed selects. */
  List<LeaseClient> create() {
    RandomGenerator leases = sim.seeds.of("leases");
    RandomGenerator jobs = sim.seeds.of("jobs");
    RandomGenerator limits = sim.seeds.of("limits");
    if (leases.nextBoolean()) {
      addLeaseClients(leases);
    } else if (!jobs.nextBoolean()) {
      addJobClients(jobs);
    } else if (limits.nextBoolean()) {
      addOnlyClient("b1", new LimitWork(limits), sim.options.load().thinkNanos());
    } else {
      // It is faster than the others, because it has many topics to create and check.
      FanOutWork work = new FanOutWork(sim.invariants, sim.seeds.of("fan-out"));
      addOnlyClient("f1", work, sim.options.load().thinkNanos() / 4);
    }
    if (sim.settings.maxQueueBytes() < BurstWork.MIN_BYTES) {
      addOnlyClient("m1", new BurstWork(), sim.options.load().thinkNanos());
    }
    RandomGenerator prefetching = sim.seeds.of("prefetch settings");
    if (sim.assembly.prefetches(prefetching.nextInt(4) == 0)) {
      addPrefetchClients(prefetching);
    }
    if (sim.hasStragglers) {
      addStragglerClient();
    }
    return clients;
  }

  private void addStragglerClient() {
    long thinkNanos = sim.options.load().thinkNanos() / 4;
    addOnlyClient("s1", new StragglerWork(sim.seeds.of("work s1")), thinkNanos);
    drains.add(() -> {
      LeaseClient.Plan purge = StragglerWork.purge();
      all.drain(
          new LeaseClient(
              all, "send", true, purge, DRAIN_THINK_NANOS, selfCheckedCalls, new TreeSet<>()),
          _ -> DiskUse.awaitBound(sim));
    });
  }

  /** Its topics are not drained, so later checks must not use them as known, empty ones. */
  private void addOnlyClient(String name, LeaseClient.Plan plan, long thinkNanos) {
    clients.add(
        new LeaseClient(all, name, true, plan, thinkNanos, selfCheckedCalls, new TreeSet<>()));
  }

  private void addLeaseClients(RandomGenerator random) {
    int count = random.nextInt(2, 5);
    for (int i = 1; i <= count; i++) {
      String name = "l" + i;
      add(name, random.nextInt(3) != 0, new LeaseClient.Work(name, sim.seeds.of("work " + name)));
    }
    drains.add(() ->
        all.drain(
            drainer("lend", calls, LeaseClient.TOPIC),
            drained -> LeaseChecker.check(calls, drained)));
  }

  private void addJobClients(RandomGenerator random) {
    TopicSettings topic = JobWork.settings(random);
    for (int i = random.nextInt(2, 5); i > 0; i--) {
      String name = "j" + i;
      add(name, random.nextInt(3) != 0, new JobWork(name, topic, sim.seeds.of("work " + name)));
    }
    drains.add(() ->
        all.drain(
            drainer("jend", calls, JobWork.JOBS, JobWork.FAILED, JobWork.COPIES),
            drained -> JobChecker.check(calls, topic, drained)));
  }

  private void addPrefetchClients(RandomGenerator random) {
    int maxDeliveries = random.nextInt(1, 6);
    boolean isOrdered = random.nextBoolean();
    long thinkNanos = sim.options.load().thinkNanos() / 2;
    for (String name : List.of("p1", "p2")) {
      PrefetchWork work = new PrefetchWork(maxDeliveries, isOrdered, sim.seeds.of("work " + name));
      boolean hasSession = random.nextInt(3) != 0;
      clients.add(
          new LeaseClient(all, name, hasSession, work, thinkNanos, prefetchCalls, knownTopics));
    }
    drains.add(() ->
        all.drain(
            drainer("pend", prefetchCalls, PrefetchWork.TOPIC, PrefetchWork.DEAD_LETTERS),
            drained -> PrefetchChecker.check(prefetchCalls, maxDeliveries, drained)));
  }

  private void add(String name, boolean hasSession, LeaseClient.Plan plan) {
    long thinkNanos = sim.options.load().thinkNanos();
    clients.add(new LeaseClient(all, name, hasSession, plan, thinkNanos, calls, knownTopics));
  }

  private SimClient drainer(String name, List<LeaseChecker.Call> history, String... topics) {
    LeaseClient.Plan plan = new LeaseDrain(topics);
    return new LeaseClient(all, name, true, plan, DRAIN_THINK_NANOS, history, knownTopics);
  }

  /** Takes the remaining messages and checks the history. */
  void drainAndCheck() {
    drains.forEach(Runnable::run);
  }

  int operations() {
    return calls.size() + prefetchCalls.size() + selfCheckedCalls.size();
  }
}
