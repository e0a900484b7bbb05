package io.mq.ctl.chaos.drive.adapters.maelstrom;

import io.mq.ctl.chaos.drive.adapters.base.Messages;
import io.mq.ctl.chaos.drive.adapters.maelstrom.RaftRoles.Role;
import io.mq.ctl.chaos.drive.load.Connector.Client;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.Offers;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Injection;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Selectable;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.checker.workload.Call;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.ctl.checker.workload.Workload;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.cluster.events.ClusterEvent.ProgramFailed;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.fault.Disks;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.host.Needs;
import io.mq.ctl.cluster.host.PauseGuard;
import io.mq.ctl.os.clock.ClockRecord;
import io.mq.ctl.os.disk.Supervisor.Job;
import io.mq.ctl.os.process.ChildProcess;
import io.mq.ctl.os.process.LocalProcess;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.os.process.TemporaryFolder;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Excerpt;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.Checkpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Nodes that were written for Maelstrom. Their messages pass through a {@link MaelstromNetwork}.
 * Each has a folder that survives a restart: see {@link MaelstromDisks}.
 */
public final class MaelstromSystem implements SystemUnderTest {

  /** Compilers and virtual machines take their time on a busy machine. */
  private static final long START_MILLIS = 60_000;

  /** A message that has had no newline for this long will get none. */
  private static final long NEWLINE_MILLIS = 3_000;

  /** A signal takes a moment to stop all threads of a process, so one answer proves nothing. */
  private static final int MAX_ANSWERS_WHILE_PAUSED = 2;

  private static final int MAX_QUOTED_CHARS = 200;

  /** Who sends the first messages, as in Maelstrom. */
  private static final String STARTER = "c0";

  private static final Call INIT = Call.named("init").taking("node_id", "node_ids");

  private final Workload workload;

  private final TemporaryFolder temporary;
  private final Path folder;
  private final Map<NodeId, MaelstromNode> nodes = new TreeMap<>();
  private final MaelstromNetwork network;
  private final MaelstromDisks disks;
  private final PauseGuard pauseGuard = new PauseGuard();
  private final AtomicInteger otherClients = new AtomicInteger(WorkloadPlan.MAX_CLIENTS);

  /** The first thing that each node did wrong. Kept, because it may precede {@link #follow}. */
  private final Map<NodeId, String> failures = new ConcurrentSkipListMap<>();

  private final Set<NodeId> everStarted = new TreeSet<>();
  private final Set<NodeId> restarting = ConcurrentHashMap.newKeySet();

  /** For each paused node, how many requests it has received and answered since its pause. */
  private final Map<NodeId, AtomicInteger> answersWhilePaused = new ConcurrentHashMap<>();

  private volatile Consumer<TimedEvent> events = _ -> {};

  private MaelstromSystem(
      List<String> command, int size, Workload workload, long seed, Latency latency, Set<Job> jobs)
      throws IOException {
    this.workload = workload;

    this.temporary =
        TemporaryFolder.create(Path.of(System.getProperty("java.io.tmpdir")), "mqctl-maelstrom-");
    this.folder = temporary.path();
    for (int i = 0; i < size; i++) {
      NodeId id = new NodeId(i);
      nodes.put(
          id,
          new MaelstromNode(
              id,
              command,
              folder.resolve(id + ".log"),
              line -> send(id, line),
              reason -> fail(id, reason),
              reason -> ended(id, reason)));
    }
    this.disks = new MaelstromDisks(folder, nodes(), jobs);
    this.network =
        new MaelstromNetwork(
            nodes.keySet(),
            seed,
            latency,
            folder.resolve("messages.jsonl"),
            this::deliver,
            this::changeRole);
  }

  /** Returns the traits of a system with this number of nodes. */
  public static Traits traits(int nodes) {
    Offers offers =
        Offers.of(
            Need.PROCESSES,
            Need.PAUSE,
            Need.NETWORK,
            Need.DISKS,
            Need.DAMAGE,
            Need.FILES,
            Need.CLOCKS);
    return new Traits(nodes, offers, true, Selectable.ANY, 0);
  }

  /**
   * Starts nodes. One that breaks the protocol does not fail this call, but the run.
   *
   * @param isNeeded decides what their supervisors do, if they need any
   * @throws ClusterException if a node does not answer
   */
  public static MaelstromSystem start(
      List<String> command,
      int size,
      Workload workload,
      long seed,
      Latency latency,
      Predicate<Need> isNeeded)
      throws IOException {
    Set<Job> jobs = EnumSet.noneOf(Job.class);
    if (isNeeded.test(Need.DISKS)) {
      jobs.add(Job.DISK);
    }
    if (isNeeded.test(Need.CLOCKS)) {
      jobs.add(Job.CLOCK);
    }
    Needs.requireSupervisor(jobs);
    MaelstromSystem system = new MaelstromSystem(command, size, workload, seed, latency, jobs);
    try {
      system.start(system.nodes());
      return system;
    } catch (ClusterException e) {
      system.close();
      throw e;
    }
  }

  @Override
  public Traits traits() {
    return traits(nodes.size());
  }

  @Override
  public List<NodeId> nodes() {
    return List.copyOf(nodes.keySet());
  }

  @Override
  public SystemStatus status() {
    return new SystemStatus(nodes().stream().map(this::status).toList());
  }

  private NodeStatus status(NodeId node) {
    Optional<ChildProcess> process = nodes.get(node).process();
    if (process.isEmpty() || process.get().isPaused()) {
      return new NodeStatus(
          node, process.isEmpty() ? Condition.DOWN : Condition.PAUSED, Optional.empty());
    }
    Role role = network.role(node);
    return new NodeStatus(
        node, Condition.UP, Optional.of(new NodeStatus.State(role.name(), role.term())));
  }

  @Override
  public void start(List<NodeId> wanted) {
    List<NodeId> started = wanted.stream().filter(id -> !nodes.get(id).isRunning()).toList();
    started.stream().filter(everStarted::contains).forEach(restarting::add);
    everStarted.addAll(started);
    try {
      launch(started);
    } finally {
      started.forEach(restarting::remove);
    }
  }

  /** A node that restarts hears nothing from clients and other nodes before it knows who it is. */
  private void deliver(String from, NodeId to, String message) {
    if (!restarting.contains(to)
        || from.equals(STARTER)
        || MaelstromServices.NAMES.contains(from)) {
      nodes.get(to).send(message);
    }
  }

  private void launch(List<NodeId> started) {
    for (NodeId id : started) {
      try {
        nodes.get(id).start(disks);
      } catch (IOException e) {
        throw ClusterException.failed("cannot start " + id + ": " + e.getMessage().strip() + ".");
      }
    }
    List<String> names = nodes().stream().map(NodeId::toString).toList();
    ask(started, id -> new Request(INIT, "", List.of(id.toString(), names)));
    workload.introduction(names).forEach(request -> ask(started, _ -> request));
  }

  /** Sends a request to each of these nodes and waits until all have acknowledged it. */
  private void ask(List<NodeId> asked, Function<NodeId, Request> requests) {
    Map<NodeId, CompletableFuture<JsonObject>> answers = new TreeMap<>();
    for (NodeId id : asked) {
      if (failures.isEmpty()) {
        answers.put(id, network.request(STARTER, id, Messages.toNode(requests.apply(id))));
      }
    }
    answers.forEach((id, future) -> {
      Call call = requests.apply(id).call();
      try {
        JsonObject answer = awaitFirst(id, future);
        boolean isOk = answer.text("type", "").equals(call.type() + "_ok");
        if (!isOk) {
          reject(id, call, answer, "its type must be " + call.type() + "_ok");
        } else if (!call.equals(INIT)) { // Of that, Maelstrom checks only the type.
          Messages.malformed(call, answer).ifPresent(problem -> reject(id, call, answer, problem));
        }
      } catch (IOException e) {
        if (!failures.containsKey(id) || !nodes.get(id).isRunning()) {
          // The reason for an end has the last words of the node already.
          String why = e.getMessage() + (nodes.get(id).isRunning() ? printed(id) : "");
          throw ClusterException.unreachable(
              id + " did not answer " + call.type() + ": " + why + ".");
        }
      }
    });
  }

  private JsonObject awaitFirst(NodeId node, CompletableFuture<JsonObject> answer)
      throws IOException {
    boolean lackedNewline = false;
    for (long waited = 0; waited < START_MILLIS; waited += NEWLINE_MILLIS) {
      if (disks.excuses(node) && !nodes.get(node).isRunning()) {
        throw new IOException("it has ended" + printed(node));
      }
      if (failures.containsKey(node) && !answer.isDone()) {
        throw new IOException(failures.get(node));
      }
      try {
        return await(answer.copy(), NEWLINE_MILLIS);
      } catch (IOException e) {
        if (!(e.getCause() instanceof TimeoutException)) {
          throw e;
        }
        if (lackedNewline && nodes.get(node).lacksNewline()) {
          throw new IOException(
              "it printed a message without a newline; end each message with one", e);
        }
        lackedNewline = nodes.get(node).lacksNewline();
      }
    }
    throw new IOException(
        "no answer within "
            + START_MILLIS
            + " ms; a node must set in_reply_to, end each message with a newline, and flush its"
            + " output");
  }

  private String printed(NodeId node) {
    String last = lastOutput(node);
    return last.isEmpty() ? "" : "; it printed: " + last;
  }

  private void reject(NodeId node, Call call, JsonObject answer, String problem) {
    fail(
        node,
        "%s answered %s with %s, but %s"
            .formatted(
                node,
                call.type(),
                Excerpt.of(Values.json(answer.fields()), MAX_QUOTED_CHARS),
                problem));
  }

  private static JsonObject await(CompletableFuture<JsonObject> answer, long timeoutMillis)
      throws IOException {
    try {
      return answer.get(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException("no answer within " + timeoutMillis + " ms", e);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause().getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      answer.cancel(false);
    }
  }

  private void send(NodeId from, String line) {
    try {
      network.send(from, line);
    } catch (IOException e) {
      String problem =
          line.stripLeading().startsWith("{") ? e.getMessage() : "print anything else to stderr";
      fail(
          from,
          "%s printed a line that is not a message: %s (%s)"
              .formatted(
                  from,
                  line.isBlank() ? "an empty one" : Excerpt.of(line, MAX_QUOTED_CHARS),
                  problem));
    }
  }

  private void ended(NodeId node, String reason) {
    if (disks.excuses(node)) {
      network.failRequests(node, reason);
    } else {
      fail(node, reason);
    }
  }

  private void fail(NodeId node, String reason) {
    if (failures.putIfAbsent(node, reason) == null) {
      events.accept(TimedEvent.now(new ProgramFailed(node, reason)));
    }
    network.failRequests(node, reason);
  }

  private void changeRole(NodeId node, Role role) {
    String text = role.name().toLowerCase(Locale.ROOT) + " of term " + role.term();
    Optional<NodeId> leader = Optional.ofNullable(role.leader()).flatMap(NodeId::parseFromZero);
    events.accept(TimedEvent.now(new RoleChanged(node, role.name(), role.term(), leader, text)));
  }

  /** Programs may expect clients to be called c1, c2 and so on. */
  private String clientId(String name) {
    if (name.matches("c\\d+")) {
      return name;
    }
    String id = "c" + otherClients.incrementAndGet();
    network.recorder.nameClient(id, name);
    return id;
  }

  @Override
  public Client connect(String name, int firstNode, boolean withSession) {
    String id = clientId(name);
    NodeId node = nodes().get(firstNode % nodes.size());
    return new Client() {
      @Override
      public Reply invoke(Request request, int timeoutMillis) {
        try {
          AtomicInteger ofPause = answersWhilePaused.get(node);
          boolean wasPaused = ofPause != null && status(node).condition() == Condition.PAUSED;
          JsonObject answer =
              await(network.request(id, node, Messages.toNode(request)), timeoutMillis);
          if (wasPaused) {
            ofPause.incrementAndGet();
          }
          Optional<String> problem = Messages.malformed(request.call(), answer);
          if (problem.isPresent()) {
            reject(node, request.call(), answer, problem.get());
            return new Reply(
                Outcome.UNKNOWN, null, node.toString(), 0, "malformed answer: " + problem.get());
          }
          return Messages.fromNode(request.call(), node.toString(), answer);
        } catch (IOException e) {
          return new Reply(Outcome.UNKNOWN, null, node.toString(), 0, e.getMessage());
        }
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public List<NodeId> stop(List<NodeId> stopped, boolean gracefully) {
    stopped.forEach(answersWhilePaused::remove);
    return stopped.stream().filter(id -> nodes.get(id).stop(gracefully)).toList();
  }

  @Override
  public List<NodeId> pause(List<NodeId> paused) {
    for (NodeId id : paused) {
      nodes.get(id).process().ifPresent(it -> pauseGuard.watch(new LocalProcess(it.identity())));
    }
    List<NodeId> reached = paused.stream().filter(id -> nodes.get(id).signal(Signal.STOP)).toList();
    reached.forEach(id -> answersWhilePaused.putIfAbsent(id, new AtomicInteger()));
    return reached;
  }

  /** A stopped node has lost its pipes, so only a pause can be escaped. */
  @Override
  public boolean hasEscaped(NodeId node) {
    AtomicInteger answers = answersWhilePaused.get(node);
    return answers != null && answers.get() > MAX_ANSWERS_WHILE_PAUSED;
  }

  @Override
  public void resume(List<NodeId> resumed) {
    resumed.forEach(answersWhilePaused::remove);
    resumed.forEach(id -> nodes.get(id).signal(Signal.CONT));
  }

  @Override
  public Injection inject(FaultPlan plan) {
    return disks.inject(plan).orElseGet(() -> network.inject(plan));
  }

  @Override
  public Optional<Disks> disks() {
    return Optional.of(disks);
  }

  @Override
  public Optional<ClockRecord> clock(NodeId node) {
    return disks.clock(node);
  }

  @Override
  public void heal() {
    network.heal();
    disks.heal();
  }

  @Override
  public Runnable follow(Consumer<TimedEvent> follower, Consumer<Checkpoint> checkpoints) {
    events = follower;
    failures.forEach(
        (node, reason) -> follower.accept(TimedEvent.now(new ProgramFailed(node, reason))));
    return () -> events = _ -> {};
  }

  @Override
  public String lastOutput(NodeId node) {
    return nodes.get(node).lastOutput();
  }

  @Override
  public Map<NodeId, Path> logFiles() {
    return nodes().stream()
        .collect(Collectors.toMap(node -> node, node -> folder.resolve(node + ".log")));
  }

  @Override
  public Map<NodeId, Long> keepLogs(Path target) throws IOException {
    Files.createDirectories(target);
    network.recorder.copyTo(target.resolve("messages.jsonl"));
    Files.writeString(
        target.resolve("network.json"),
        Json.write(Map.of("server_messages", network.serverMessages())) + "\n");
    for (NodeId node : nodes()) {
      Files.copy(folder.resolve(node + ".log"), target.resolve(node + ".log"));
    }
    return nodes().stream().collect(Collectors.toMap(node -> node, _ -> 0L));
  }

  @Override
  public void close() {
    nodes.values().forEach(node -> node.stop(false));
    pauseGuard.close();
    try {
      network.close();
      disks.close();
    } catch (IOException e) {
      throw ClusterException.failed("cannot remove " + folder + ": " + e.getMessage() + ".");
    } finally {
      temporary.close();
    }
  }
}
