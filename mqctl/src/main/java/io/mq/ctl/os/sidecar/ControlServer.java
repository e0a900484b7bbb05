package io.mq.ctl.os.sidecar;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mq.ctl.os.disk.Supervisor;
import io.mq.ctl.os.disk.Supervisor.Job;
import io.mq.ctl.support.Threads;
import io.mq.shared.fault.FaultJson;
import io.mq.shared.fault.FaultJson.Renewal;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.NodeEvent;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * The HTTP interface of the {@link Sidecar}, on the loopback address: {@code /NODE/admin/ACTION}. A
 * sidecar outlives the mqctl that started it, so a later release must find the same paths.
 */
final class ControlServer implements AutoCloseable {

  private static final int MAX_BODY_BYTES = 1 << 20;
  private static final long KEEP_ALIVE_MILLIS = 5_000;

  /** Well below the time that mqctl waits for a fault to be cleared. */
  private static final long CHECK_MILLIS = 3_000;

  /** The connection of a further request is closed. */
  private static final int MAX_REQUESTS = 1_024;

  private final String token;
  private final Sidecar sidecar;

  /** These are platform threads, since requests open sockets; see {@link Hosts#route}. */
  private final ExecutorService threads =
      new ThreadPoolExecutor(
          0,
          MAX_REQUESTS,
          Long.MAX_VALUE,
          TimeUnit.NANOSECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().daemon().name("control-", 1).factory());

  private final HttpServer server;
  private final PointRequests points;

  ControlServer(SidecarConfig config, Sidecar sidecar) throws IOException {
    token = "Bearer " + config.token();
    this.sidecar = sidecar;
    points = new PointRequests(sidecar.faults.points());
    InetAddress address = InetAddress.getLoopbackAddress();
    server = HttpServer.create(new InetSocketAddress(address, config.controlPort()), 0);
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      serve(exchange);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void serve(HttpExchange exchange) throws IOException, InterruptedException {
    try {
      if (!isAuthorized(exchange.getRequestHeaders().getFirst("Authorization"))) {
        throw new Refusal(401, "the admin token is missing or wrong");
      }
      String[] path = exchange.getRequestURI().getPath().split("/");
      WatchedNode node =
          Optional.of(path)
              .filter(parts -> parts.length == 4 && parts[2].equals("admin"))
              .flatMap(parts -> NodeId.parse(parts[1]))
              .flatMap(sidecar::node)
              .orElseThrow(() -> new Refusal(404, "no such resource"));
      route(exchange, node, exchange.getRequestMethod() + " " + path[3]);
    } catch (Refusal e) {
      respond(exchange, e.status(), Map.of("detail", e.getMessage()));
    } catch (IllegalArgumentException | IOException e) {
      respond(exchange, 400, Map.of("detail", String.valueOf(e.getMessage())));
    }
  }

  private void route(HttpExchange exchange, WatchedNode watched, String action)
      throws IOException, InterruptedException, Refusal {
    NodeId node = watched.id();
    FaultTable faults = sidecar.faults.of(node);
    switch (action) {
      case "GET events" -> events(exchange, watched);
      case "GET faults" -> answer(exchange, faults.list());
      case "PUT faults" ->
          answer(exchange, sidecar.addFaults(node, FaultJson.readRequest(body(exchange))));
      case "POST faults" -> {
        Renewal renewal = FaultJson.readRenewal(body(exchange));
        UnaryOperator<List<FaultView>> checked = sidecar.checked(node, 0);
        answer(exchange, checked.apply(faults.renew(renewal.ids(), renewal.leaseMillis())));
      }
      case "DELETE faults" -> {
        UnaryOperator<List<FaultView>> checked = sidecar.checked(node, CHECK_MILLIS);
        answer(exchange, checked.apply(clearFaults(faults, exchange.getRequestURI().getQuery())));
      }
      default -> respond(exchange, 200, act(exchange, node, action));
    }
  }

  /** Serves the requests that concern neither faults nor events, and returns the answer. */
  private Map<String, Object> act(HttpExchange exchange, NodeId node, String action)
      throws IOException, InterruptedException, Refusal {
    Network network = sidecar.network();
    NodeId tester = action.contains(" client-") ? NodeId.CLIENT : node;
    return switch (action) {
      case "GET state" -> Json.fields(sidecar.status(node));
      case "POST start" -> Map.of("pid", sidecar.disks.start(node));
      case "GET peers" -> Map.of("carried", network.carriesPeers());
      case "GET conversations" ->
          Map.of("conversations", network.conversations().stream().map(Json::fields).toList());
      case "GET contacts", "GET client-contacts" ->
          Json.fields(network.contactsOf(tester).since(number(exchange, "since").orElse(0)));
      case "POST tests", "POST client-tests" ->
          actOnTests(network.contactsOf(tester), Json.parse(body(exchange)));
      case "GET feed" -> Map.of("port", sidecar.feedPort());
      case "POST points" -> points.answer(Json.parse(body(exchange)));
      default -> actOnMachine(exchange, node, action);
    };
  }

  private Map<String, Object> actOnTests(ContactLog log, JsonObject order)
      throws IOException, Refusal {
    if (order.has("cutAfter")) {
      log.cutAfter((int) order.number("cutAfter"));
      return Map.of();
    }
    NodeId target =
        NodeId.parse(order.text("node")).orElseThrow(() -> new Refusal(404, "no such node"));
    return Json.fields(
        log.requests.repeat(
            target,
            (int) order.number("request"),
            (node, port) -> sidecar.hosts.route(node, "", port)));
  }

  /** Serves the requests about a node's cable, address, disk and clock, and returns the answer. */
  private Map<String, Object> actOnMachine(HttpExchange exchange, NodeId node, String action)
      throws IOException, InterruptedException, Refusal {
    SupervisedDisks disks = sidecar.disks;
    return switch (action) {
      case "POST stand-in" -> {
        JsonObject request = Json.parse(body(exchange));
        Optional<ProcessHandle> owner = ProcessHandle.of(request.number("owner"));
        BooleanSupplier isWanted = () -> owner.filter(ProcessHandle::isAlive).isPresent();
        yield Json.fields(sidecar.hosts.standIn(node, (int) request.number("status"), isWanted));
      }
      case "POST unplug", "POST deafen" -> {
        unplug(exchange, node, action.equals("POST deafen"));
        yield Map.of();
      }
      case "POST move" -> {
        sidecar.hosts.move(node);
        yield Map.of();
      }
      case "POST reset-dead" -> Map.of("connections", sidecar.hosts.resetDeadConnections(node));
      case "POST power-loss" -> {
        Supervisor disk = disks.of(node, Job.DISK);
        OptionalLong seed = number(exchange, "seed");
        unplug(exchange, node, false);
        yield disk.losePower(seed).map(Json::fields).orElse(Map.of());
      }
      case "POST sync" -> {
        disks.of(node, Job.DISK).sync();
        yield Map.of();
      }
      case "GET disk" -> {
        long since = number(exchange, "since").orElse(0);
        yield Json.fields(disks.of(node, Job.DISK).record(since));
      }
      case "GET clock" -> Json.fields(disks.of(node, Job.CLOCK).clockRecord());
      default -> throw new Refusal("nodes that run another program do not support this");
    };
  }

  /** Unplugs a node if the request asks for it. The listed hosts see an ordinary kill. */
  private void unplug(HttpExchange exchange, NodeId node, boolean closes) throws IOException {
    String body = body(exchange);
    JsonObject request = Json.parse(body.isEmpty() ? "{}" : body);
    if (request.has("told")) {
      Set<NodeId> told = new HashSet<>();
      request.texts("told").forEach(host -> told.add(NodeId.parse(host).orElse(NodeId.CLIENT)));
      sidecar.hosts.unplug(node, told, closes);
    }
  }

  /** Returns the only parameter of a request, if it has one. */
  private static OptionalLong number(HttpExchange exchange, String name) throws Refusal {
    String query = exchange.getRequestURI().getQuery();
    if (query != null && !query.matches(name + "=-?[0-9]+")) {
      throw new Refusal(400, "the only parameter is the number " + name + "; got " + query);
    }
    return query == null
        ? OptionalLong.empty()
        : OptionalLong.of(Long.parseLong(query.substring(name.length() + 1)));
  }

  private boolean isAuthorized(String header) {
    return header != null
        && MessageDigest.isEqual(
            header.getBytes(StandardCharsets.UTF_8), token.getBytes(StandardCharsets.UTF_8));
  }

  /** Clears the fault {@code ?id=f1}, or all. */
  private static List<FaultView> clearFaults(FaultTable faults, String query) throws Refusal {
    if (query == null) {
      return faults.clearAll();
    }
    if (!query.startsWith("id=")) {
      throw new Refusal(400, "the only parameter is id; got " + query);
    }
    String id = query.substring("id=".length());
    List<FaultView> cleared = faults.clear(id);
    if (cleared.isEmpty()) {
      throw new Refusal(404, "fault " + id + " is not active");
    }
    return cleared;
  }

  private static void events(HttpExchange exchange, WatchedNode node)
      throws IOException, InterruptedException {
    String accept = exchange.getRequestHeaders().getFirst("Accept");
    if (accept != null && accept.contains("text/event-stream")) {
      follow(exchange, node);
    } else {
      List<NodeEvent> all = node.eventsAfter(0, 0);
      respond(exchange, 200, Map.of("events", all.stream().map(Json::fields).toList()));
    }
  }

  private static void follow(HttpExchange exchange, WatchedNode node)
      throws IOException, InterruptedException {
    String header = exchange.getRequestHeaders().getFirst("Last-Event-ID");
    long last = header != null && header.matches("[0-9]{1,18}") ? Long.parseLong(header) : 0;
    last = Math.min(last, node.lastEventId());
    exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
    exchange.sendResponseHeaders(200, 0);
    OutputStream out = exchange.getResponseBody();
    out.flush();
    while (true) {
      StringBuilder text = new StringBuilder();
      for (NodeEvent event : node.eventsAfter(last, KEEP_ALIVE_MILLIS)) {
        last = event.id();
        text.append("id: ").append(last).append('\n');
        text.append("event: ").append(event.type()).append('\n');
        text.append("data: ").append(Json.write(Json.fields(event))).append("\n\n");
      }
      if (text.isEmpty()) {
        text.append(":\n\n");
      }
      out.write(text.toString().getBytes(StandardCharsets.UTF_8));
      out.flush();
    }
  }

  private static String body(HttpExchange exchange) throws IOException {
    return new String(exchange.getRequestBody().readNBytes(MAX_BODY_BYTES), StandardCharsets.UTF_8);
  }

  private static void answer(HttpExchange exchange, List<FaultView> views) throws IOException {
    respond(exchange, 200, FaultJson.answer(views));
  }

  private static void respond(HttpExchange exchange, int status, Map<String, Object> json)
      throws IOException {
    respond(exchange, status, Json.write(json));
  }

  private static void respond(HttpExchange exchange, int status, String json) throws IOException {
    byte[] body = json.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }

  @Override
  public void close() {
    server.stop(0);
    points.close();
    threads.shutdownNow();
    Threads.untilInterrupted(() -> threads.awaitTermination(1, TimeUnit.SECONDS));
  }
}
