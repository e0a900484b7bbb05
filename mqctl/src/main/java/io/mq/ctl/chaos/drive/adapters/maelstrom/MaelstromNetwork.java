package io.mq.ctl.chaos.drive.adapters.maelstrom;

import io.mq.ctl.chaos.drive.adapters.maelstrom.RaftRoles.Role;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Injection;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.os.proxy.LinkFaults;
import io.mq.ctl.os.proxy.LinkFaults.Passage;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Carries the messages between nodes, clients and {@link MaelstromServices}, and records them.
 * Faults drop and delay those between nodes. Thread-safe.
 */
final class MaelstromNetwork implements AutoCloseable {

  private static final long LEASE_MILLIS = TimeUnit.HOURS.toMillis(1);
  private static final Pattern CLIENT = Pattern.compile("c[0-9]+");

  /** Delivers messages to nodes. */
  interface Receiver {
    void deliver(String from, NodeId node, String message);
  }

  private record Request(NodeId node, CompletableFuture<JsonObject> answer) {}

  private final Receiver receiver;
  private final BiConsumer<NodeId, Role> onRole;
  final MessageRecorder recorder;
  private final Map<String, Request> requests = new ConcurrentHashMap<>();
  private final MaelstromServices services;
  private final RaftRoles roles = new RaftRoles();
  private final SortedSet<MessageType> sentTypes = new ConcurrentSkipListSet<>();
  private final Collection<NodeId> nodes;
  private final LinkFaults faults;
  private final ScheduledExecutorService delays = Executors.newSingleThreadScheduledExecutor();
  private final AtomicLong lastId = new AtomicLong();
  private final Latency latency;
  private final Random random;
  private final AtomicLong serverMessages = new AtomicLong();

  /**
   * Creates a network.
   *
   * @param seed of the random choices of the services and of the latencies
   * @param record the file for all messages
   * @param onRole called when the role of a node changes
   */
  MaelstromNetwork(
      Collection<NodeId> nodes,
      long seed,
      Latency latency,
      Path record,
      Receiver receiver,
      BiConsumer<NodeId, Role> onRole)
      throws IOException {
    this.nodes = nodes;
    this.latency = latency;
    this.random = new Random(seed);
    this.services = new MaelstromServices(seed);
    this.receiver = receiver;
    this.onRole = onRole;
    this.recorder = new MessageRecorder(record);
    this.faults = new LinkFaults(nodes, true, (_, _) -> {});
  }

  /** Sends a request of a client. The answer may never come; cancel it then. */
  CompletableFuture<JsonObject> request(String client, NodeId node, Map<String, Object> body) {
    Map<String, Object> numbered = new LinkedHashMap<>(body);
    long id = lastId.incrementAndGet();
    numbered.put("msg_id", id);
    String key = client + " " + id;
    CompletableFuture<JsonObject> answer = new CompletableFuture<>();
    requests.put(key, new Request(node, answer));
    var _ = answer.whenComplete((_, _) -> requests.remove(key));
    deliver(client, node, numbered, 0);
    return answer;
  }

  /** Completes the requests that a node will not answer any more. */
  void failRequests(NodeId node, String reason) {
    for (Request request : List.copyOf(requests.values())) {
      if (request.node().equals(node)) {
        request.answer().completeExceptionally(new IOException(reason));
      }
    }
  }

  private void deliver(String from, NodeId to, Map<String, Object> body, long delayMillis) {
    String line = Json.write(Json.object("src", from, "dest", to.toString(), "body", body));
    recorder.record(line, false, delayMillis);
    after(delayMillis, () -> receiver.deliver(from, to, line));
  }

  private void after(long delayMillis, Runnable arrival) {
    if (delayMillis > 0) {
      var _ = delays.schedule(arrival, delayMillis, TimeUnit.MILLISECONDS);
    } else {
      arrival.run();
    }
  }

  /** Counts a message in which no client takes part, and returns its latency. */
  private long betweenServers() {
    serverMessages.incrementAndGet();
    return latency.nextMillis(random);
  }

  /** Returns the number of messages among nodes and services so far. */
  long serverMessages() {
    return serverMessages.get();
  }

  /**
   * Takes a message of a node to a node, a service or a client.
   *
   * @throws IOException if it is not a message
   */
  void send(NodeId from, String line) throws IOException {
    JsonObject message = Json.parse(line);
    var _ = message.text("src"); // The receiver needs it for its answer.
    String to = message.text("dest");
    JsonObject body = message.object("body");
    Optional<NodeId> node = NodeId.parseFromZero(to).filter(nodes::contains);
    if (node.isPresent()) {
      pass(from, node.get(), body, line);
      return;
    }
    if (MaelstromServices.NAMES.contains(to)) {
      long delayMillis = betweenServers();
      recorder.record(line, false, delayMillis);
      after(delayMillis, () -> serve(to, from, body));
      return;
    }
    recorder.record(line, false, 0);
    if (!CLIENT.matcher(to).matches()) {
      throw message.wrong(
          "dest", "a node, a client or one of " + String.join(", ", MaelstromServices.NAMES));
    }
    Request request = requests.get(to + " " + body.number("in_reply_to", -1));
    if (request != null) {
      request.answer().complete(body);
    }
  }

  private void serve(String service, NodeId node, JsonObject request) {
    Map<String, Object> answer =
        new LinkedHashMap<>(services.handle(service, node.toString(), request));
    answer.put("in_reply_to", request.fields().get("msg_id"));
    deliver(service, node, answer, betweenServers());
  }

  private void pass(NodeId from, NodeId to, JsonObject body, String line) {
    MessageType type = new MessageType(body.text("type", ""));
    sentTypes.add(type);
    Passage passage = faults.next(from, to, Optional.of(type));
    boolean isLost = passage.blocked() || passage.fate() != Passage.Fate.PASSES;
    long delayMillis = passage.delayMillis() + betweenServers();
    recorder.record(line, isLost, delayMillis);
    observe(from, body, true);
    if (!isLost) {
      after(delayMillis, () -> arrive(from, to, body, line));
    }
  }

  private void arrive(NodeId from, NodeId node, JsonObject body, String line) {
    receiver.deliver(from.toString(), node, line);
    observe(node, body, false);
  }

  private void observe(NodeId node, JsonObject body, boolean isSender) {
    if (body.has("term")) {
      synchronized (roles) {
        roles.observe(node, body, isSender).ifPresent(role -> onRole.accept(node, role));
      }
    }
  }

  Role role(NodeId node) {
    synchronized (roles) {
      return roles.of(node);
    }
  }

  /**
   * Injects faults.
   *
   * @throws ClusterException if one selects only messages that no node has sent
   */
  Injection inject(FaultPlan plan) {
    List<FaultView> cleared = new ArrayList<>();
    List<Runnable> clear = new ArrayList<>();
    plan.specs().values().forEach(specs -> specs.forEach(this::requireKnownTypes));
    plan.specs()
        .forEach((node, specs) -> {
          List<String> ids = faults.add(node, specs).stream().map(FaultView::id).toList();
          var _ = faults.of(node).renew(ids, LEASE_MILLIS);
          clear.add(() -> ids.forEach(id -> cleared.addAll(faults.of(node).clear(id))));
        });
    return new Injection(() -> clear.forEach(Runnable::run), () -> FaultView.total(cleared));
  }

  private void requireKnownTypes(FaultSpec spec) {
    if (!spec.messages().isEmpty() && Collections.disjoint(spec.messages(), sentTypes)) {
      throw ClusterException.usage(
          "no node has sent a message of type %s, only %s"
              .formatted(join(spec.messages()), sentTypes.isEmpty() ? "none" : join(sentTypes)));
    }
  }

  private static String join(SortedSet<MessageType> types) {
    return types.stream().map(MessageType::name).collect(Collectors.joining(", "));
  }

  void heal() {
    nodes.forEach(node -> faults.of(node).clearAll());
  }

  @Override
  public void close() throws IOException {
    delays.shutdownNow();
    faults.close();
    recorder.close();
  }
}
