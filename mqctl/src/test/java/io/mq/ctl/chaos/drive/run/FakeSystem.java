package io.mq.ctl.chaos.drive.run;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.Offers;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.events.obstacle.Obstacle;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.fault.Effect;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Checkpoint;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Five nodes in memory that serve queues while most of them run. Like a program that answers every
 * refusal alike, it never says that a topic is empty.
 */
public final class FakeSystem implements SystemUnderTest {

  public static final Offers OFFERS = Offers.of(Need.PROCESSES, Need.PAUSE, Need.NETWORK);

  /** What it does wrong. */
  public enum Bug {
    ANSWERS_NULL,
    ALWAYS_ANSWERS_NULL,
    FORGETS_MESSAGES_WHEN_A_NODE_STOPS,
    FORGETS_TOPICS_WHEN_A_NODE_STOPS,
    DELIVERS_TWICE,
    DELIVERS_FOREVER,
    STOPS_SERVING,
    BLOCKS_A_TOPIC_AFTER_A_FAULT,
    KEEPS_FAULTS_AT_FIRST,
    PAUSED_FOLLOWER_STAYS_BEHIND_UNTIL_AN_ELECTION,
    CUT_FOLLOWER_STAYS_BEHIND_UNTIL_AN_ELECTION,
    SECOND_ELECTION_NEEDS_ALL_NODES,
    COMMIT_NEEDS_ALL_NODES,
    N1_DOES_NOT_START_AGAIN,
    N2_CANNOT_BE_ADDED_AGAIN,
    N3_REFUSES_ALL_AFTER_A_STOP
  }

  private static final int NODES = 5;

  private final Set<Bug> bugs = EnumSet.noneOf(Bug.class);
  private final boolean keepsData;
  private final Map<String, Deque<String>> topics = new HashMap<>();
  private final Set<NodeId> stopped = new TreeSet<>();
  private final Set<NodeId> paused = new TreeSet<>();
  private final Set<FaultPlan> faults = new HashSet<>();
  private final AtomicInteger clients = new AtomicInteger();
  private int deliveries;
  private int failuresToClear;
  private boolean hadFault;
  private boolean isDeadlocked;
  private boolean forgetsNextMessage;
  private volatile boolean wasN3Stopped;

  /** How long each operation takes. */
  public volatile int answerMillis = 1;

  /** How long it takes to connect a client, and to inject a fault. */
  volatile int setupMillis;

  /** Whether the nodes report their roles, which a storm needs. */
  boolean hasRoles;

  final FakeRoles roles = new FakeRoles();

  /** The additional time of each answer, from the first network fault until the final healing. */
  int disturbedAnswerMillis;

  private volatile boolean isDisturbed;

  /** Runs before a client connects to the node with the given index. */
  IntConsumer beforeConnect = _ -> {};

  /** The clients that were connected when the last fault was injected. */
  int clientsAtFault;

  /** How long the last fault was in effect. */
  long faultMillis;

  /** The most nodes that have been stopped at the same time. */
  int mostStopped;

  Map<NodeId, NodeLog> logs = Map.of();

  List<String> bugPatterns = List.of();

  public FakeSystem(boolean keepsData, Bug... bugs) {
    this.keepsData = keepsData;
    this.bugs.addAll(List.of(bugs));
    this.failuresToClear = this.bugs.contains(Bug.KEEPS_FAULTS_AT_FIRST) ? 2 : 0;
  }

  @Override
  public Set<NodeId> absent() {
    return bugs.contains(Bug.N2_CANNOT_BE_ADDED_AGAIN) ? Set.of(new NodeId(2)) : Set.of();
  }

  @Override
  public Optional<Obstacle> settle() {
    return absent().stream().findFirst().map(node -> Obstacle.of("cannot add " + node));
  }

  @Override
  public Traits traits() {
    return new Traits(NODES, OFFERS, keepsData);
  }

  @Override
  public List<NodeId> nodes() {
    return IntStream.rangeClosed(1, NODES).mapToObj(NodeId::new).toList();
  }

  @Override
  public synchronized SystemStatus status() {
    List<NodeId> free =
        nodes().stream()
            .filter(it -> !stopped.contains(it) && !paused.contains(it) && !isCut(it))
            .toList();
    boolean needsAll = bugs.contains(Bug.SECOND_ELECTION_NEEDS_ALL_NODES) && roles.hasElected();
    if (needsAll && free.size() < NODES && !free.contains(roles.leader())) {
      isDeadlocked = true;
    } else if (2 * free.size() > NODES) {
      isDeadlocked = false;
      roles.elect(free);
    }
    List<NodeStatus> all = new ArrayList<>();
    for (NodeId id : nodes()) {
      Condition condition =
          stopped.contains(id)
              ? Condition.DOWN
              : paused.contains(id) ? Condition.PAUSED : Condition.UP;
      boolean reports = hasRoles && condition == Condition.UP;
      all.add(new NodeStatus(id, condition, Optional.of(roles.of(id)).filter(_ -> reports)));
    }
    return new SystemStatus(all);
  }

  private boolean isCut(NodeId node) {
    return faults.stream()
        .flatMap(it -> it.specs().getOrDefault(node, List.of()).stream())
        .anyMatch(it -> !(it.effect() instanceof Effect.Delay) && 2 * it.peers().size() > NODES);
  }

  /** Returns true if no node is down or paused and no fault is active. */
  synchronized boolean isUndisturbed() {
    return stopped.isEmpty() && paused.isEmpty() && faults.isEmpty();
  }

  synchronized int topics() {
    return topics.size();
  }

  @Override
  public Client connect(String name, int firstNode, boolean withSession) {
    beforeConnect.accept(firstNode % NODES);
    Threads.sleep(setupMillis);
    clients.incrementAndGet();
    return new Client() {
      @Override
      public Reply invoke(Request request, int timeoutMillis) {
        try {
          Thread.sleep(isDisturbed ? disturbedAnswerMillis : 0);
          Thread.sleep(Math.min(answerMillis, timeoutMillis));
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          return new Reply(Outcome.UNKNOWN, null, null, 0, "interrupted");
        }
        if (bugs.contains(Bug.N1_DOES_NOT_START_AGAIN) && firstNode % NODES == 0 && isN1Stopped()) {
          return refused();
        }
        if (bugs.contains(Bug.N3_REFUSES_ALL_AFTER_A_STOP)) {
          return performAt("n" + (firstNode % NODES + 1), request);
        }
        return answerMillis > timeoutMillis
            ? new Reply(Outcome.UNKNOWN, null, null, 0, "timed out")
            : perform(request.kind(), request.key(), (String) request.argument());
      }

      @Override
      public void close() {}
    };
  }

  /** Answers in the name of the node that was asked. Without this, n1 gives all answers. */
  private Reply performAt(String node, Request request) {
    if (node.equals("n3") && wasN3Stopped) {
      return new Reply(Outcome.FAIL, null, node, 503, "refused");
    }
    Reply reply = perform(request.kind(), request.key(), (String) request.argument());
    return new Reply(reply.outcome(), reply.value(), node, 200, reply.error());
  }

  private synchronized boolean isN1Stopped() {
    return stopped.contains(new NodeId(1));
  }

  private synchronized Reply perform(Operation.Kind kind, String key, String value) {
    boolean hangs = bugs.contains(Bug.STOPS_SERVING) && topics.size() == 2;
    Deque<String> topic = topics.get(key);
    boolean lacksOne =
        bugs.contains(Bug.COMMIT_NEEDS_ALL_NODES) && nodes().stream().anyMatch(this::isCut);
    if (hangs || isDeadlocked || lacksOne || 2 * (stopped.size() + paused.size()) > NODES) {
      return refused();
    }
    roles.apply();
    return switch (kind) {
      case CREATE_TOPIC ->
          topics.putIfAbsent(key, new ArrayDeque<>()) == null ? ok(null) : refused();
      case ENQUEUE -> {
        boolean isForgotten = forgetsNextMessage;
        forgetsNextMessage = false;
        yield topic != null && (isForgotten || topic.add(value)) ? ok(null) : refused();
      }
      case DEQUEUE -> {
        boolean refuses =
            hadFault && key.endsWith("q2") && bugs.contains(Bug.BLOCKS_A_TOPIC_AFTER_A_FAULT);
        if (bugs.contains(Bug.ALWAYS_ANSWERS_NULL)
            || (refuses && bugs.contains(Bug.ANSWERS_NULL))) {
          yield new Reply(Outcome.UNKNOWN, null, "n1", 200, "invalid answer: null");
        }
        if (topic == null || topic.isEmpty() || refuses) {
          yield new Reply(Outcome.FAIL, null, "n1", 200, "not acknowledged");
        }
        if (bugs.contains(Bug.DELIVERS_FOREVER)) {
          topic.add(topic.peek());
        }
        boolean keeps = bugs.contains(Bug.DELIVERS_TWICE) && deliveries++ % 3 == 0;
        yield ok(keeps ? topic.peek() : topic.poll());
      }
      case READ, WRITE, CAS, OTHER -> throw new IllegalArgumentException("not of a queue: " + kind);
    };
  }

  private static Reply ok(String value) {
    return new Reply(Outcome.OK, value, "n1", 200, null);
  }

  private static Reply refused() {
    return new Reply(Outcome.UNKNOWN, null, "n1", 200, "not acknowledged");
  }

  @Override
  public synchronized void start(List<NodeId> nodes) {
    nodes.stream()
        .filter(node -> node.number() != 1 || !bugs.contains(Bug.N1_DOES_NOT_START_AGAIN))
        .forEach(stopped::remove);
  }

  @Override
  public synchronized List<NodeId> stop(List<NodeId> nodes, boolean gracefully) {
    List<NodeId> ended = nodes.stream().filter(stopped::add).toList();
    wasN3Stopped |= ended.contains(new NodeId(3));
    mostStopped = Math.max(mostStopped, stopped.size());
    List<NodeId> rest = nodes().stream().filter(it -> !stopped.contains(it) && !isCut(it)).toList();
    if (!rest.isEmpty()) {
      roles.elect(rest);
    }
    if (bugs.contains(Bug.FORGETS_MESSAGES_WHEN_A_NODE_STOPS)) {
      topics.values().forEach(Deque::clear);
      forgetsNextMessage = true;
    }
    if (bugs.contains(Bug.FORGETS_TOPICS_WHEN_A_NODE_STOPS)) {
      topics.clear();
    }
    return ended;
  }

  @Override
  public synchronized List<NodeId> pause(List<NodeId> nodes) {
    return nodes.stream().filter(paused::add).toList();
  }

  @Override
  public synchronized void resume(List<NodeId> nodes) {
    for (NodeId node : nodes) {
      if (paused.remove(node)
          && bugs.contains(Bug.PAUSED_FOLLOWER_STAYS_BEHIND_UNTIL_AN_ELECTION)) {
        roles.getStuck(node);
      }
    }
  }

  @Override
  public synchronized Injection inject(FaultPlan plan) {
    isDisturbed = true;
    clientsAtFault = clients.get();
    Threads.sleep(setupMillis);
    faults.add(plan);
    if (bugs.contains(Bug.CUT_FOLLOWER_STAYS_BEHIND_UNTIL_AN_ELECTION)) {
      nodes().stream().filter(this::isCut).forEach(roles::getStuck);
    }
    hadFault = true;
    RunClock inEffect = RunClock.startNow();
    return new Injection(
        () -> {
          clear(plan);
          faultMillis = inEffect.millis();
        },
        Optional::empty);
  }

  private synchronized void clear(FaultPlan plan) {
    if (failuresToClear > 0) {
      failuresToClear--;
      throw ClusterException.failed("not yet");
    }
    faults.remove(plan);
  }

  @Override
  public synchronized void heal() {
    isDisturbed = false;
    faults.clear();
  }

  @Override
  public Runnable follow(Consumer<TimedEvent> events, Consumer<Checkpoint> checkpoints) {
    return () -> {};
  }

  @Override
  public Map<NodeId, NodeLog> logs() {
    return logs;
  }

  @Override
  public List<String> bugPatterns() {
    return bugPatterns;
  }

  @Override
  public String lastOutput(NodeId node) {
    return "";
  }

  @Override
  public Map<NodeId, Long> keepLogs(Path folder) {
    return Map.of();
  }

  @Override
  public synchronized Optional<String> delete(List<String> keys) {
    keys.forEach(topics::remove);
    return Optional.empty();
  }

  @Override
  public void close() {}
}
