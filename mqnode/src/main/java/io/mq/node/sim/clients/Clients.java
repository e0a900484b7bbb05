package io.mq.node.sim.clients;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.node.raft.Configuration;
import io.mq.node.sim.cluster.SimCluster;
import io.mq.node.sim.cluster.SimNode;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.plan.Profile;
import io.mq.node.sim.plan.SimOptions;
import io.mq.shared.check.CheckReport;
import io.mq.shared.check.QueueChecker;
import io.mq.shared.check.Verdict;
import io.mq.shared.history.Operation;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** All clients of a {@link SimCluster}, and the checks of what they were told. */
public final class Clients {

  private static final long DRAIN_NANOS = 120 * Scheduler.SECONDS;
  private static final long LEASES_NANOS = 20 * Scheduler.SECONDS;
  private static final int IDLE_REQUESTS = 12;
  private static final long IDLE_NANOS = 50 * Scheduler.MILLIS;

  final SimCluster sim;
  final SharedRequests sharedRequests;

  private final QueueClient.History history = new QueueClient.History();
  private final SortedSet<String> knownTopics = new TreeSet<>();
  private final List<SimClient> clients = new ArrayList<>();
  private final FeatureClients features;
  private int requestsUnderWay;

  public Clients(SimCluster sim) {
    this.sim = sim;
    this.sharedRequests = new SharedRequests(this);
    this.features = new FeatureClients(this, knownTopics);
  }

  /** Starts the clients that the seed selects. */
  public void start() {
    SimOptions.Load load = sim.options.load();
    int sessions =
        load.sessionClients() + (sharedRequests.isUsed() ? SharedRequests.MORE_CLIENTS : 0);
    for (int i = 0; i < sessions + load.plainClients(); i++) {
      String name = "c" + (i + 1);
      QueueClient.Work work = new QueueClient.Work(name, load, sim.seeds.of("work " + name));
      boolean session = i < sessions;
      clients.add(
          new QueueClient(this, name, session, work, load.thinkNanos(), history, knownTopics));
    }
    if (sim.options.profile() != Profile.DEMO) {
      clients.addAll(features.create());
    }
    clients.forEach(SimClient::start);
  }

  /** Runs one operation of a client that a person controls, and that asks {@code first} first. */
  public void request(String client, QueueClient.Step step, Optional<NodeId> first) {
    QueueClient.Plan once = last -> last.isEmpty() ? Optional.of(step) : Optional.empty();
    SimClient person = new QueueClient(this, client, false, once, 0, history, knownTopics);
    clients.add(person);
    person.ask(first);
    person.start();
  }

  /** Counts client requests in flight. */
  void requestsUnderWay(int more) {
    requestsUnderWay += more;
  }

  /** Lets each client finish its current request, without faults, and start no other. */
  public void stop() {
    clients.forEach(SimClient::stop);
  }

  /** Returns true once all clients have stopped. */
  public boolean areIdle() {
    return clients.stream().allMatch(SimClient::isIdle);
  }

  /** Returns the number of finished operations. */
  public long operations() {
    return history.ended() + features.operations();
  }

  /** Takes all messages, and checks what the clients saw. */
  public void drainAndCheck() {
    QueueClient.Drain drain = new QueueClient.Drain(sim.options.load().topics());
    SimClient last =
        new QueueClient(this, "end", true, drain, Scheduler.MILLIS, history, knownTopics);
    last.heal();
    last.start();
    sim.await(DRAIN_NANOS, last::isIdle, "without faults the queues can be drained");
    sim.awaitConvergence();
    sim.await(this::hasRoom, "drained queues leave room on the disks");
    checkHistory(history.operations());
    features.drainAndCheck();
  }

  private boolean hasRoom() {
    Configuration members = sim.leader().orElseThrow().replica().core().configuration();
    return sim.nodes.stream()
        .filter(node -> members.isMember(node.id()) && node.isUp())
        .allMatch(node -> node.process().hasRoom());
  }

  private static void checkHistory(List<Operation> operations) {
    CheckReport report = new QueueChecker().check(operations);
    if (report.verdict() instanceof Verdict.Violated) {
      throw new InvariantViolation(
          "the history is linearizable for a FIFO queue", report.verdict().line());
    }
    if (report.accounting().lost() > 0) {
      throw new InvariantViolation(
          "no acknowledged message is lost", report.accounting().lostValues().toString());
    }
  }

  /** Messages still on lease become ready when their leases expire. */
  void drain(SimClient last, Consumer<Boolean> check) {
    check.accept(false);
    sim.await(() -> requestsUnderWay == 0, "all requests arrive");
    last.heal();
    last.start();
    sim.await(LEASES_NANOS, last::isIdle, "every lease expires (lesson 30)");
    check.accept(true);
    sim.awaitConvergence();
  }

  /** Checks what requests do to a cluster whose queues are empty. */
  public void checkIdleCluster() {
    idle();
    if (!knownTopics.isEmpty()) {
      WaitingClient.checkWaits(this, knownTopics.first());
    }
  }

  /** Commands without effect must not grow the log (lesson 29). */
  private void idle() {
    sim.await(() -> requestsUnderWay == 0, "all requests arrive");
    boolean wasIdle = knownTopics.isEmpty();
    while (!wasIdle) {
      sim.awaitConvergence();
      SimNode leader = sim.leader().orElseThrow();
      Term term = leader.replica().core().term();
      long last = leader.written().lastIndex();
      IdleClient client = new IdleClient(this, knownTopics.first(), IDLE_REQUESTS, IDLE_NANOS);
      client.heal();
      client.start();
      sim.await(client::isIdle, "without faults requests are answered");
      long now = leader.written().lastIndex();
      wasIdle = !client.hadEffect();
      check(
          now == last || client.hadEffect() || !leader.replica().core().term().equals(term),
          "commands without effect are not logged (lesson 29)",
          () -> leader.id() + " has appended entries up to " + now + " after " + last);
    }
  }
}
