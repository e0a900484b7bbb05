package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.clock.ClockRecord;
import io.mq.ctl.os.disk.DiskRecord;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.os.process.LocalProcess;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.os.sidecar.ContactLog;
import io.mq.ctl.os.sidecar.Conversation;
import io.mq.ctl.os.sidecar.KeptRequests;
import io.mq.ctl.os.sidecar.NodeStart;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.HttpResponse;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Requests to the supervisors of nodes, which run in the sidecar. */
public final class SupervisorClient {

  private static final int CONNECT_TIMEOUT_MILLIS = 300;
  private static final int MAX_KEPT_CONNECTIONS = 16;

  /** Longer than the supervisor waits for killed processes. */
  private static final int TIMEOUT_MILLIS = 60_000;

  /** A sandbox writes the file itself, because its nodes know only their pids inside it. */
  private static final String SCRIPT = "umask 077; echo $$ > pid; exec \"$0\" \"$@\"";

  private SupervisorClient() {}

  /** Has the sidecar start a node, as {@link DetachedProcess} would. */
  static ProcessIdentity start(
      ClusterFolder folder,
      ClusterState state,
      NodeRecord node,
      List<String> command,
      Map<String, String> variables) {
    List<String> words =
        new ArrayList<>(state.isSandboxed() ? List.of() : List.of("/bin/sh", "-c", SCRIPT));
    words.addAll(command);
    Map<String, String> environment = new LinkedHashMap<>(System.getenv());
    environment.putAll(variables);
    Path log = folder.logFile(node.id());
    NodeStart start =
        new NodeStart(
            words,
            environment.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .toList(),
            folder.dataFolder(node.id()).toAbsolutePath().toString(),
            log.toAbsolutePath().toString(),
            state.disks().isStrict(),
            !state.disks().isSupervised(),
            hasOwnClocks(state),
            state.disks().isPosix());
    ClusterFolder.writePrivately(
        folder.nodeFolder(node.id()).resolve(NodeStart.FILE), Json.write(Json.fields(start)));
    try {
      return ProcessHandle.of(ask(state, node.id(), "POST", "start").number("pid"))
          .flatMap(LocalProcess::of)
          .map(LocalProcess::identity)
          .orElseThrow(() ->
              ClusterException.exited(
                      Containers.nameOf(state, node.id())
                          + " exited immediately; its log is "
                          + log
                          + ".")
                  .quoting(new NodeLog(log).lastLines(0)));
    } catch (IOException e) {
      throw failed("start", state, node.id(), e);
    }
  }

  /**
   * Cuts the power of a node, and returns what it has lost if it ran.
   *
   * @param told the only hosts whose connections are closed; if empty, all are
   */
  public static Optional<PowerLoss> losePower(
      ClusterState state, NodeId node, OptionalLong seed, Optional<List<NodeId>> told) {
    String query = seed.isPresent() ? "?seed=" + (seed.getAsLong() + node.number()) : "";
    try {
      JsonObject answer = send(state, node, silent("power-loss" + query, told));
      return answer.has("cause") ? Optional.of(answer.as(PowerLoss.class)) : Optional.empty();
    } catch (IOException e) {
      throw failed("cut the power of", state, node, e);
    }
  }

  private static HttpRequest silent(String route, Optional<List<NodeId>> told) {
    Map<String, Object> body = new LinkedHashMap<>();
    told.ifPresent(hosts -> body.put("told", hosts.stream().map(NodeId::toString).toList()));
    return post(route, body);
  }

  private static HttpRequest post(String route, Map<String, Object> body) {
    return HttpRequest.json("POST", "/admin/" + route, Json.write(body));
  }

  /** Hides the coming end of a node of a sandbox from all but some hosts. */
  public static void unplug(
      ClusterState state, NodeId node, Optional<List<NodeId>> told, boolean closes) {
    var _ =
        require(
            "unplug",
            state,
            node,
            () -> send(state, node, silent(closes ? "deafen" : "unplug", told)));
  }

  /**
   * Sets the status of a node's stand-in, or 0 for none, and returns what the last one has done.
   */
  public static FaultEvidence standIn(ClusterState state, NodeId node, int status) {
    HttpRequest request =
        post("stand-in", Json.object("status", status, "owner", ProcessHandle.current().pid()));
    return require(
        "answer in the place of",
        state,
        node,
        () -> send(state, node, request).as(FaultEvidence.class));
  }

  /** Gives a node of a sandbox a new address. */
  public static void move(ClusterState state, NodeId node) {
    var _ = require("change the address of", state, node, () -> ask(state, node, "POST", "move"));
  }

  /**
   * Resets the dead connections of a node, and returns true if it had any. Returns false if the
   * sidecar has ended.
   */
  public static boolean resetDeadConnections(ClusterState state, NodeId node) {
    try {
      return ask(state, node, "POST", "reset-dead").number("connections") > 0;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns what the nodes of a sandbox have sent each other. Empty if the sidecar has ended. */
  public static Optional<List<Conversation>> conversations(ClusterState state) {
    try {
      JsonObject answer = ask(state, state.nodeIds().getFirst(), "GET", "conversations");
      return Optional.of(answer.all("conversations", Conversation.class));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Begins to follow what the nodes answer.
   *
   * @throws ClusterException if the sidecar does not tell that
   */
  public static StatusFollower follow(ClusterState state) {
    try {
      long port = ask(state, state.nodeIds().getFirst(), "GET", "feed").number("port");
      return new StatusFollower((int) port, state.adminToken());
    } catch (IOException e) {
      throw ClusterException.failed("cannot follow the nodes: the sidecar " + e.getMessage() + ".");
    }
  }

  /** Returns true if traffic between the nodes has passed the proxies, so that faults reach it. */
  public static boolean carriesPeers(ClusterState state) {
    NodeId any = state.nodeIds().getFirst();
    return require("ask about the peers of", state, any, () -> ask(state, any, "GET", "peers"))
        .truth("carried", false);
  }

  /** Counts all that a node has written so far as synced. */
  public static void sync(ClusterState state, NodeId node) {
    var _ = require("sync the disk of", state, node, () -> ask(state, node, "POST", "sync"));
  }

  /** Returns what has happened on a node's disk since a time, in milliseconds since the epoch. */
  public static DiskRecord record(ClusterState state, NodeId node, long sinceMillis) {
    String route = "disk?since=" + sinceMillis;
    return require(
        "ask about the disk of",
        state,
        node,
        () -> ask(state, node, "GET", route).as(DiskRecord.class));
  }

  /**
   * Returns the contacts that a host of a sandbox has opened since a time. The switch records them
   * from the first call on. Empty if the sidecar has ended.
   */
  public static Optional<ContactLog.Report> contacts(
      ClusterState state, NodeId host, long sinceMillis) {
    boolean isClient = host.equals(NodeId.CLIENT);
    String route = (isClient ? "client-contacts" : "contacts") + "?since=" + sinceMillis;
    try {
      return Optional.of(
          sendOften(
                  state,
                  isClient ? state.nodeIds().getFirst() : host,
                  HttpRequest.of("GET", "/admin/" + route))
              .as(ContactLog.Report.class));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Does {@link KeptRequests#repeat} for the tests of a sandbox. */
  public static KeptRequests.Reply repeat(ClusterState state, String node, int request) {
    try {
      return actOnTests(state, Json.object("node", node, "request", (long) request))
          .as(KeptRequests.Reply.class);
    } catch (IOException e) {
      return KeptRequests.Reply.NONE;
    }
  }

  /** Does {@link ContactLog#cutAfter} for the tests of a sandbox. */
  public static void cutTestsAfter(ClusterState state, int requests) throws IOException {
    var _ = actOnTests(state, Json.object("cutAfter", (long) requests));
  }

  private static JsonObject actOnTests(ClusterState state, Map<String, Object> order)
      throws IOException {
    Optional<NodeId> host = Containers.ofTests(state);
    return send(
        state,
        host.orElse(state.nodeIds().getFirst()),
        post(host.isPresent() ? "tests" : "client-tests", order));
  }

  /** Returns true if the supervisors can move the clocks of the nodes. */
  static boolean hasOwnClocks(ClusterState state) {
    return state.program().filter(other -> other.program().hasOwnClocks()).isPresent();
  }

  /** Returns what has happened to a node's clock, if it has one of its own. */
  public static Optional<ClockRecord> clock(ClusterState state, NodeId node) {
    try {
      return hasOwnClocks(state)
          ? Optional.of(ask(state, node, "GET", "clock").as(ClockRecord.class))
          : Optional.empty();
    } catch (IOException e) {
      throw failed("ask about the clock of", state, node, e);
    }
  }

  /** Makes a request about the points of all nodes. */
  public static JsonObject points(ClusterState state, Map<String, Object> request)
      throws IOException {
    return send(state, state.nodeIds().getFirst(), post("points", request));
  }

  private static JsonObject ask(ClusterState state, NodeId node, String method, String route)
      throws IOException {
    return send(state, node, HttpRequest.of(method, "/admin/" + route));
  }

  /** Asks on a connection that is kept, or on a new one if the sidecar has closed that. */
  private static JsonObject sendOften(ClusterState state, NodeId node, HttpRequest request)
      throws IOException {
    try {
      return send(KeptConnections.HTTP, state, node, request);
    } catch (IOException e) {
      return send(state, node, request);
    }
  }

  private static final class KeptConnections {
    static final Http HTTP = new Http(CONNECT_TIMEOUT_MILLIS, MAX_KEPT_CONNECTIONS);
  }

  private static JsonObject send(ClusterState state, NodeId node, HttpRequest request)
      throws IOException {
    try (Http http = new Http(CONNECT_TIMEOUT_MILLIS, 1)) {
      return send(http, state, node, request);
    }
  }

  private static JsonObject send(Http http, ClusterState state, NodeId node, HttpRequest plain)
      throws IOException {
    HttpRequest request = plain.with("Authorization", "Bearer " + state.adminToken());
    HttpResponse answer = http.send(state.node(node).adminUrl(), request, TIMEOUT_MILLIS);
    if (answer.status() == 401) {
      throw new IOException("refused the admin token");
    }
    if (!answer.isSuccess()) {
      throw new IOException(
          "answered "
              + answer.status()
              + (answer.detail().isEmpty() ? "" : ": " + answer.detail()));
    }
    return answer.json();
  }

  private interface Call<T> {
    T make() throws IOException;
  }

  /** Makes a call without which an action fails. */
  private static <T> T require(String action, ClusterState state, NodeId node, Call<T> call) {
    try {
      return call.make();
    } catch (IOException e) {
      throw failed(action, state, node, e);
    }
  }

  private static ClusterException failed(
      String action, ClusterState state, NodeId node, IOException cause) {
    return ClusterException.failed(
        "cannot %s %s: the supervisor %s."
            .formatted(action, Containers.nameOf(state, node), cause.getMessage()));
  }
}
