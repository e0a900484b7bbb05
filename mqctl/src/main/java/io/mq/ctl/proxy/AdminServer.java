package io.mq.ctl.proxy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mq.ctl.power.PowerLoss;
import io.mq.ctl.power.Supervisor;
import io.mq.ctl.proxy.ProxiedNode.Status;
import io.mq.shared.fault.FaultJson;
import io.mq.shared.fault.FaultJson.Renewal;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Serves the admin API of mqnode on behalf of nodes that run another program: {@code
 * /n1/admin/state}, {@code /n1/admin/faults} and {@code /n1/admin/events}. Nodes under a supervisor
 * also have {@code start}, {@code power-loss}, {@code sync} and {@code disk}.
 */
final class AdminServer implements AutoCloseable {

  private static final int MAX_BODY_BYTES = 1 << 20;
  private static final long KEEP_ALIVE_MILLIS = 5_000;

  /** Positions in the log, which other programs do not report. */
  private static final List<String> POSITIONS =
      List.of("firstIndex", "lastIndex", "lastTerm", "durableIndex", "commitIndex", "appliedIndex");

  private final String token;
  private final String noNetworkFaults;
  private final Map<String, ProxiedNode> nodes = new LinkedHashMap<>();
  private final LinkFaults faults;
  private final SupervisedDisks disks;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpServer server;

  AdminServer(ProxyConfig plan, List<ProxiedNode> proxied, LinkFaults faults, SupervisedDisks disks)
      throws IOException {
    token = "Bearer " + plan.token();
    noNetworkFaults = plan.noNetworkFaults();
    proxied.forEach(each -> nodes.put(each.id().toString(), each));
    this.faults = faults;
    this.disks = disks;
    InetAddress address = InetAddress.getLoopbackAddress();
    server = HttpServer.create(new InetSocketAddress(address, plan.controlPort()), 0);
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
      ProxiedNode node = path.length == 4 ? nodes.get(path[1]) : null;
      if (node == null || !path[2].equals("admin")) {
        throw new Refusal(404, "no such resource");
      }
      switch (exchange.getRequestMethod() + " " + path[3]) {
        case "GET state" -> respond(exchange, 200, state(node));
        case "GET events" -> events(exchange, node);
        case "GET faults" -> answer(exchange, faults.of(node.id()).list());
        case "PUT faults" -> answer(exchange, addFaults(node, body(exchange)));
        case "POST faults" -> {
          Renewal renewal = FaultJson.readRenewal(body(exchange));
          answer(exchange, faults.of(node.id()).renew(renewal.ids(), renewal.leaseMillis()));
        }
        case "DELETE faults" ->
            answer(exchange, clearFaults(node, exchange.getRequestURI().getQuery()));
        case "POST start" -> respond(exchange, 200, Map.of("pid", disks.start(node.id())));
        case "POST power-loss" -> {
          Optional<PowerLoss> loss = supervisor(node).losePower(number(exchange, "seed"));
          respond(exchange, 200, loss.map(Json::fields).orElse(Map.of()));
        }
        case "POST sync" -> {
          supervisor(node).sync();
          respond(exchange, 200, Map.of());
        }
        case "GET disk" -> {
          long since = number(exchange, "since").orElse(0);
          respond(exchange, 200, Json.fields(supervisor(node).record(since)));
        }
        default -> throw new Refusal(409, "nodes that run another program do not support this");
      }
    } catch (Refusal e) {
      respond(exchange, e.status, Map.of("detail", e.getMessage()));
    } catch (IllegalArgumentException | IOException e) {
      respond(exchange, 400, Map.of("detail", String.valueOf(e.getMessage())));
    }
  }

  private Supervisor supervisor(ProxiedNode node) throws Refusal {
    return disks
        .of(node.id())
        .orElseThrow(
            () ->
                new Refusal(
                    409,
                    "faults of the disk need a cluster that was created with disk_faults: true in"
                        + " its file"));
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

  private Map<String, Object> state(ProxiedNode node) throws Refusal {
    Status status;
    try {
      status = node.status();
    } catch (IOException e) {
      throw new Refusal(503, e.getMessage());
    }
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("node", node.id());
    json.put("role", status.role());
    json.put("term", status.term());
    json.put("faults", faults.of(node.id()).list().size());
    POSITIONS.forEach(unknown -> json.put(unknown, -1));
    json.put("appliedIndex", status.applied());
    return json;
  }

  private List<FaultView> addFaults(ProxiedNode node, String request) throws IOException, Refusal {
    List<FaultSpec> specs = FaultJson.readRequest(request);
    if (specs.stream().allMatch(spec -> Supervisor.injects(spec.effect()))) {
      var _ = supervisor(node);
      return faults.of(node.id()).add(specs);
    }
    if (noNetworkFaults != null) {
      throw new Refusal(409, "network faults are impossible: " + noNetworkFaults);
    }
    if (!faults.carriedTraffic()) {
      throw new Refusal(
          409,
          "no traffic between the nodes passes the proxies, so the fault would have no effect;"
              + " mqctl doctor -f FILE finds the right peers_dial");
    }
    return faults.add(node.id(), specs);
  }

  /** Clears the fault {@code ?id=f1}, or all. */
  private List<FaultView> clearFaults(ProxiedNode node, String query) throws Refusal {
    if (query == null) {
      return faults.of(node.id()).clearAll();
    }
    if (!query.startsWith("id=")) {
      throw new Refusal(400, "the only parameter is id; got " + query);
    }
    String id = query.substring("id=".length());
    List<FaultView> cleared = faults.of(node.id()).clear(id);
    if (cleared.isEmpty()) {
      throw new Refusal(404, "fault " + id + " is not active");
    }
    return cleared;
  }

  private static void events(HttpExchange exchange, ProxiedNode node)
      throws IOException, InterruptedException {
    String accept = exchange.getRequestHeaders().getFirst("Accept");
    if (accept != null && accept.contains("text/event-stream")) {
      follow(exchange, node);
    } else {
      List<ProxiedNode.Event> all = node.eventsAfter(0, 0);
      respond(exchange, 200, Map.of("events", all.stream().map(ProxiedNode.Event::json).toList()));
    }
  }

  private static void follow(HttpExchange exchange, ProxiedNode node)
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
      for (ProxiedNode.Event event : node.eventsAfter(last, KEEP_ALIVE_MILLIS)) {
        last = event.id();
        text.append("id: ").append(last).append('\n');
        text.append("event: ").append(event.json().get("type")).append('\n');
        text.append("data: ").append(Json.write(event.json())).append("\n\n");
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

  /** Answers a request with an error. */
  private static final class Refusal extends Exception {

    final int status;

    Refusal(int status, String detail) {
      super(detail);
      this.status = status;
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
    try {
      var _ = threads.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
