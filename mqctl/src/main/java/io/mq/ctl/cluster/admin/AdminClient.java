package io.mq.ctl.cluster.admin;

import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.sidecar.ProgramStatus;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.backup.BackupWriter;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.HttpResponse;
import io.mq.shared.client.NoResponseException;
import io.mq.shared.client.PodClient;
import io.mq.shared.fault.FaultJson;
import io.mq.shared.fault.FaultJson.Renewal;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.AdminState;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.ErrorCode.RetryRule;
import io.mq.shared.wire.NodeEvent;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Client of the admin API that mqnodes serve on their peer ports. For a node that runs another
 * program, requests about its status and its faults go to the sidecar. Thread-safe.
 */
public final class AdminClient implements AutoCloseable {

  private static final int CONNECT_TIMEOUT_MILLIS = 300;

  /** For the first try of a reading, and for renewals, which must not delay each other. */
  private static final int TIMEOUT_MILLIS = 1_000;

  /** For changes and the second try of a reading, which should succeed on a busy machine. */
  private static final int ACT_TIMEOUT_MILLIS = 5_000;

  /** For membership changes: longer than a leader waits for a majority. */
  private static final int CHANGE_TIMEOUT_MILLIS = 7_000;

  /** Ends a backup if no byte arrives for so long. */
  private static final int BACKUP_IDLE_MILLIS = 15_000;

  /** The first TLS handshake of a process loads hundreds of classes, which is no node's fault. */
  private static final int FIRST_HANDSHAKE_MILLIS = 4_000;

  private static final int MAX_IDLE_CONNECTIONS = 16;

  /** A node has answered a request with an error. */
  public static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final Optional<ErrorCode> code;
    private final String detail;

    private RefusedException(HttpResponse answer) {
      super(
          "answered "
              + answer.status()
              + (answer.detail().isEmpty() ? "" : ": " + answer.detail()));
      this.status = answer.status();
      this.code =
          Stream.of(ErrorCode.values())
              .filter(known -> answer.errorCode().equals(Optional.of(known.name())))
              .findFirst();
      this.detail = answer.detail();
    }

    /** Returns the node's error message, or an empty string. */
    public String detail() {
      return detail;
    }

    /** Returns true if the same request may succeed later. */
    public boolean isRetryable() {
      return code.filter(known -> known.retryRule() != RetryRule.NEVER).isPresent();
    }
  }

  private final Http http;
  private final AtomicBoolean hasHadAnswer;
  private final String token;
  private final Host host;
  private final boolean asksAgain;

  /**
   * Creates a client that authenticates with the cluster's admin token. It repeats a reading if the
   * node may only have been slow.
   */
  public AdminClient(ClusterState cluster) {
    this.asksAgain = true;
    this.hasHadAnswer = new AtomicBoolean();
    this.token = cluster.adminToken();
    this.host = Host.of(cluster);
    this.http =
        new Http(
            CONNECT_TIMEOUT_MILLIS + host.route().extraMillis(),
            MAX_IDLE_CONNECTIONS,
            cluster.credentials(),
            host.route().dialer());
  }

  private AdminClient(AdminClient patient) {
    this.asksAgain = false;
    this.token = patient.token;
    this.host = patient.host;
    this.http = patient.http;
    this.hasHadAnswer = patient.hasHadAnswer;
  }

  /**
   * Returns a client with the same connections that asks only once, so that a node that hangs does
   * not stall a caller that polls. Closing either client closes both.
   */
  public AdminClient forPolling() {
    return new AdminClient(this);
  }

  /**
   * Returns the state of an mqnode.
   *
   * @throws IOException if it does not answer; the message continues a sentence about the node, as
   *     in all methods of this class
   */
  public AdminState state(NodeRecord node) throws IOException {
    return AdminStateJson.read(askState(node));
  }

  /** Returns the status of a node that runs another program. */
  public ProgramStatus programStatus(NodeRecord node) throws IOException {
    return askState(node).as(ProgramStatus.class);
  }

  /** Returns true if a node of any kind reports its status. */
  public boolean answers(NodeRecord node) {
    try {
      var _ = askState(node);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private JsonObject askState(NodeRecord node) throws IOException {
    JsonObject state = read(node, "/admin/state");
    var _ = state.text("role"); // Fails if something else answers.
    return state;
  }

  /**
   * Some log entries of a node.
   *
   * @param after the index before the first of them
   */
  public record LogExcerpt(long after, List<LogEntry> entries) {

    /** Reads entries as mqnode describes them. */
    public static LogExcerpt read(JsonObject json) throws IOException {
      List<LogEntry> entries = new ArrayList<>();
      for (JsonObject entry : json.objects("entries")) {
        entries.add(LogEntry.read(entry));
      }
      return new LogExcerpt(json.number("after"), entries);
    }
  }

  /** Returns up to {@code max} log entries after an index, except for compacted ones. */
  public LogExcerpt log(NodeRecord node, long after, int max) throws IOException {
    String path = "/admin/log?after=" + after + "&max=" + max;
    return LogExcerpt.read(read(node, path));
  }

  /**
   * Returns whether a node's log has a put of a message; empty if a snapshot has replaced entries
   * that might, or if the node cannot search.
   */
  public Optional<Boolean> logHas(NodeRecord node, String message) throws IOException {
    String text = URLEncoder.encode(message, StandardCharsets.UTF_8).replace("+", "%20");
    JsonObject json = read(node, "/admin/log?after=0&max=0&message=" + text);
    boolean isFound = json.truth("found", false);
    boolean isWhole = json.has("found") && json.number("after") == 0;
    return isFound || isWhole ? Optional.of(isFound) : Optional.empty();
  }

  /**
   * Returns true if a node lets the user with a token peek into a topic. The node answers from its
   * own state, so this needs no leader.
   */
  public boolean mayPeek(NodeRecord node, String userToken, String topic) throws IOException {
    String name = URLEncoder.encode(topic, StandardCharsets.UTF_8).replace("+", "%20");
    HttpRequest peek =
        HttpRequest.of("GET", "/v1/topics/" + name + "/messages?consistency=local")
            .with("Authorization", "Bearer " + userToken);
    HttpResponse answer =
        http.send(node.clientUrl(), peek, ACT_TIMEOUT_MILLIS + host.route().extraMillis());
    String code = answer.errorCode().orElse("");
    return answer.isSuccess()
        || code.equals(ErrorCode.QUEUE_EMPTY.name())
        || code.equals(ErrorCode.TOPIC_UNKNOWN.name());
  }

  /** Returns the recent events of a node. Waits as for a change, because nobody asks again. */
  public List<NodeEvent> events(NodeRecord node) throws IOException {
    return act(node, HttpRequest.of("GET", "/admin/events")).all("events", NodeEvent.class);
  }

  /** Returns the active faults of a node. */
  public List<FaultView> faults(NodeRecord node) throws IOException {
    return FaultJson.readAnswer(read(node, "/admin/faults"));
  }

  /** Injects faults into a node, all or none. */
  public List<FaultView> addFaults(NodeRecord node, List<FaultSpec> faults) throws IOException {
    String body = FaultJson.request(faults);
    return FaultJson.readAnswer(act(node, HttpRequest.json("PUT", "/admin/faults", body)));
  }

  /** Returns true if a node answers that it runs without {@code --allow-faults}. */
  public boolean refusesFaults(NodeRecord node) {
    try {
      var _ = addFaults(node, List.of());
      return false;
    } catch (IOException e) {
      return e instanceof RefusedException refused && refused.status == 404;
    }
  }

  /** Renews the leases of faults, and returns those that were still active. */
  public List<FaultView> renewFaults(NodeRecord node, Renewal renewal) throws IOException {
    String body = FaultJson.renewal(renewal);
    return FaultJson.readAnswer(
        send(node, HttpRequest.json("POST", "/admin/faults", body), TIMEOUT_MILLIS));
  }

  /** Clears all faults of a node and returns them. */
  public List<FaultView> clearFaults(NodeRecord node) throws IOException {
    return FaultJson.readAnswer(act(node, HttpRequest.of("DELETE", "/admin/faults")));
  }

  /** Clears one fault of a node and returns it, or an empty list if it was no longer active. */
  public List<FaultView> clearFault(NodeRecord node, String id) throws IOException {
    try {
      return FaultJson.readAnswer(act(node, HttpRequest.of("DELETE", "/admin/faults?id=" + id)));
    } catch (RefusedException e) {
      if (e.status != 404) {
        throw e;
      }
      return List.of();
    }
  }

  /**
   * Asks the leader to transfer leadership.
   *
   * @param target the next leader; empty lets the leader choose
   * @return the node to which leadership is being transferred
   */
  public NodeId transfer(NodeRecord leader, Optional<NodeId> target) throws IOException {
    Map<String, Object> body = new LinkedHashMap<>();
    target.ifPresent(node -> body.put("target", node.toString()));
    String next =
        act(leader, HttpRequest.json("POST", "/admin/transfer", Json.write(body))).text("target");
    return NodeId.parse(next)
        .orElseThrow(() -> new IOException("answered with an unknown node \"" + next + "\""));
  }

  /** Makes a node start an election after a delay. */
  public void startElection(NodeRecord node, long afterMillis) throws IOException {
    String body = Json.write(Map.of("afterMillis", afterMillis));
    act(node, HttpRequest.json("POST", "/admin/election", body));
  }

  /** Makes a node take a snapshot, and compact its log. */
  public void takeSnapshot(NodeRecord node) throws IOException {
    act(node, HttpRequest.of("POST", "/admin/snapshot"));
  }

  /** Simulates a power loss of a node. Fails only if the node refuses. */
  public void losePower(NodeRecord node) throws IOException {
    try {
      exchange(node, HttpRequest.of("POST", "/admin/power-loss"), TIMEOUT_MILLIS);
    } catch (NoResponseException e) {
      // A node that has lost its power does not answer.
    }
  }

  /** Lets a node leave the port that all nodes share, because it is about to be paused. */
  public void preparePause(NodeRecord node) throws IOException {
    act(node, HttpRequest.of("POST", "/admin/pause"));
  }

  /** Orders a node to take part in the founding of its cluster. */
  public void init(NodeRecord node) throws IOException {
    act(node, HttpRequest.of("POST", "/admin/init"));
  }

  /** Makes a node read its file of users now. */
  public void reloadUsers(NodeRecord node) throws IOException {
    String error =
        act(node, HttpRequest.of("POST", "/admin/users")).as(AdminState.Users.class).error();
    if (error != null) {
      throw new IOException("answered: " + error);
    }
  }

  /** Returns a client for pods that run no node, with this client's connections. */
  public PodClient pods(int internalPort) {
    return new PodClient(http, internalPort, token);
  }

  /** Asks the leader to add nodes as learners. */
  public void addLearners(NodeRecord leader, List<NodeRecord> nodes) throws IOException {
    List<Map<String, Object>> list = new ArrayList<>();
    for (NodeRecord node : nodes) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("node", node.id().toString());
      // Members are recorded without TLS, so that a cluster can turn it on and off.
      json.put("clientUrl", node.withSecure(false).clientUrl());
      json.put("peerUrl", node.withSecure(false).adminUrl());
      list.add(json);
    }
    changeMembers(leader, "add", list);
  }

  /** Asks the leader to promote learners to voters. */
  public void promote(NodeRecord leader, List<NodeId> nodes) throws IOException {
    changeMembers(leader, "promote", NodeNames.ids(nodes));
  }

  /** Asks the leader to remove members. */
  public void removeMembers(NodeRecord leader, List<NodeId> nodes) throws IOException {
    changeMembers(leader, "remove", NodeNames.ids(nodes));
  }

  private void changeMembers(NodeRecord leader, String action, List<?> nodes) throws IOException {
    HttpRequest call =
        HttpRequest.json("POST", "/admin/members", Json.write(Map.of(action, nodes)));
    send(leader, call, CHANGE_TIMEOUT_MILLIS);
  }

  /** Passes a backup of all queues to {@code reader} while the leader sends it. */
  public <T> T backup(NodeRecord leader, Http.BodyReader<T> reader) throws IOException {
    // Without the version, a node that is not upgraded yet leaves out the deduplication ids.
    HttpRequest call =
        HttpRequest.of("GET", "/admin/backup?version=" + BackupWriter.VERSION)
            .with("Authorization", "Bearer " + token);
    return http.receive(leader.adminUrl(), call, BACKUP_IDLE_MILLIS, reader, AdminClient::refusal);
  }

  /** Returns true if the node serves linearizable reads, or runs another program. */
  public boolean servesReads(NodeRecord node) {
    if (!node.servesAdminApi()) {
      return true;
    }
    try {
      return http.send(node.clientUrl(), HttpRequest.of("GET", "/topic"), TIMEOUT_MILLIS).status()
          == 200;
    } catch (NoResponseException e) {
      return false;
    }
  }

  private JsonObject act(NodeRecord node, HttpRequest call) throws IOException {
    return send(node, call, ACT_TIMEOUT_MILLIS);
  }

  private JsonObject read(NodeRecord node, String path) throws IOException {
    HttpRequest call = HttpRequest.of("GET", path);
    try {
      return send(node, call, TIMEOUT_MILLIS);
    } catch (NoResponseException e) {
      // A dead node refuses the connection, and is not worth another try.
      boolean mayOnlyBeSlow = e.isTimeout() || e.wasSent();
      if (asksAgain && mayOnlyBeSlow && !Thread.currentThread().isInterrupted()) {
        return send(node, call, ACT_TIMEOUT_MILLIS);
      }
      throw e;
    }
  }

  private JsonObject send(NodeRecord node, HttpRequest call, int timeoutMillis) throws IOException {
    if (isPaused(node)) {
      throw new IOException("paused");
    }
    return exchange(node, call, timeoutMillis);
  }

  private boolean isPaused(NodeRecord node) {
    return node.servesAdminApi() && host.state(node) == RunState.PAUSED;
  }

  private JsonObject exchange(NodeRecord node, HttpRequest call, int timeoutMillis)
      throws IOException {
    host.route().tunnel().open(node);
    int extraMillis =
        host.route().extraMillis()
            + (node.secure() && !hasHadAnswer.get() ? FIRST_HANDSHAKE_MILLIS : 0);
    HttpResponse answer =
        http.send(
            node.adminUrl(),
            call.with("Authorization", "Bearer " + token),
            timeoutMillis + extraMillis);
    hasHadAnswer.set(true);
    if (!answer.isSuccess()) {
      throw refusal(answer);
    }
    return answer.json();
  }

  private static IOException refusal(HttpResponse answer) {
    return answer.status() == 401
        ? new IOException("refused the admin token")
        : new RefusedException(answer);
  }

  @Override
  public void close() {
    http.close();
  }
}
