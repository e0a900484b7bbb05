package io.mq.node.server.admin;

import static io.mq.node.server.http.Route.Method.DELETE;
import static io.mq.node.server.http.Route.Method.GET;
import static io.mq.node.server.http.Route.Method.POST;
import static io.mq.node.server.http.Route.Method.PUT;

import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.MemberChange;
import io.mq.node.replica.link.AddressBook;
import io.mq.node.replica.link.MemberAddress;
import io.mq.node.replica.snapshot.Backup;
import io.mq.node.replica.snapshot.LogExcerpt;
import io.mq.node.server.auth.UserDirectory;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.ErrorResponses;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.Route;
import io.mq.node.server.loop.ReplicaPort;
import io.mq.shared.fault.FaultJson;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonLimits;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.AdminState;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The admin API below {@code /admin} on the peer port. Every request needs the admin token. A test
 * compares it with {@code docs/reference/admin-api.yaml}.
 */
public final class AdminApi {

  private static final int MAX_BODY_BYTES = 1 << 20;
  private static final int MAX_JSON_VALUES = 10_000;
  private static final long MAX_ELECTION_DELAY_MILLIS = 60_000;
  private static final long TIMEOUT_MILLIS = 5_000;
  private static final int MAX_LOG_ENTRIES = 100;

  /** Writing gigabytes takes a while. */
  private static final long SNAPSHOT_TIMEOUT_MILLIS = 60_000;

  /**
   * Properties that do not change while a node runs.
   *
   * @param maxQueueBytes approximate limit of the queues' memory while this node leads
   * @param lost the data found missing from the disk at the start, if any
   * @param allowsFaults whether faults can be injected
   * @param users empty if the node has none
   * @param isOpen true if its clients need neither credentials nor a certificate
   * @param isOpenToAll true if it is open, and other machines can reach it
   */
  public record NodeInfo(
      NodeId node,
      String clusterId,
      long pid,
      Instant startedAt,
      String dataDirectory,
      long maxQueueBytes,
      Optional<String> lost,
      boolean allowsFaults,
      Optional<UserDirectory> users,
      boolean isOpen,
      boolean isOpenToAll) {}

  /** The state of the connections to the other nodes. Thread-safe. */
  public interface Links {
    /** Returns true if this node is connected to {@code peer}. */
    boolean outgoing(NodeId peer);

    /** Returns true if {@code peer} is connected to this node. */
    boolean incoming(NodeId peer);

    /** Returns why this node is not connected to {@code peer}, if that is known. */
    Optional<String> problem(NodeId peer);

    /** Returns the certificates that they use, if any. */
    Optional<AdminState.Tls> tls();
  }

  private final NodeInfo info;
  private final AddressBook addresses;
  private final ReplicaPort replica;
  private final FoundingPort founding;
  private final FaultTable faults;
  private final Runnable powerOff;
  private final Runnable leaveSharedPort;
  private final StateView state;
  private final EventStream events;
  private final Semaphore backups = new Semaphore(1);
  private final AdminToken token;

  /**
   * Creates the API.
   *
   * @param powerOff ends the process as a power failure would
   * @param leaveSharedPort lets other nodes accept the connections of the next moment
   * @param tokens without one, all requests are rejected
   */
  public AdminApi(
      NodeInfo info,
      AddressBook addresses,
      ReplicaPort replica,
      Links links,
      FoundingPort founding,
      FaultTable faults,
      Runnable powerOff,
      Runnable leaveSharedPort,
      EventLog events,
      List<String> tokens) {
    this.info = info;
    this.addresses = addresses;
    this.replica = replica;
    this.founding = founding;
    this.faults = faults;
    this.powerOff = powerOff;
    this.leaveSharedPort = leaveSharedPort;
    this.state = new StateView(info, addresses, replica, links, founding, faults);
    this.events = new EventStream(events, replica);
    this.token = new AdminToken(tokens);
  }

  /** Returns the routes. */
  public List<Route> routes() {
    return List.of(
        route(
            GET,
            "/admin/state",
            request -> HttpResponse.json(200, Json.fields(state.get(request::urlOf)))),
        route(GET, "/admin/log", this::log),
        route(GET, "/admin/events", events::handle),
        route(GET, "/admin/backup", this::backUp),
        route(POST, "/admin/snapshot", this::takeSnapshot),
        route(POST, "/admin/init", this::init),
        route(POST, "/admin/members", this::changeMembers),
        route(POST, "/admin/users", this::reloadUsers),
        route(POST, "/admin/transfer", this::transferLeadership),
        route(POST, "/admin/election", this::startElection),
        route(POST, "/admin/power-loss", this::losePower),
        route(POST, "/admin/pause", this::preparePause),
        route(GET, "/admin/faults", _ -> respond(faults.list())),
        route(PUT, "/admin/faults", this::addFaults),
        route(POST, "/admin/faults", this::renewFaults),
        route(DELETE, "/admin/faults", this::clearFaults));
  }

  /**
   * Returns a route for the client port that leads to this API, so that any URL of a node is enough
   * for {@code mqctl cluster attach}.
   */
  public static Route redirect(Supplier<String> peerUrl) {
    String path = "/admin/state";
    return Route.blocking(
        GET,
        path,
        ErrorResponses.OPEN_API,
        0,
        request -> HttpResponse.empty(307).header("Location", request.urlOf(peerUrl.get()) + path));
  }

  private Route route(Route.Method method, String path, Route.BlockingHandler handler) {
    return Route.blocking(method, path, token, MAX_BODY_BYTES, handler);
  }

  /** Responds with some log entries: their terms, what they do, and the beginning of messages. */
  private HttpResponse log(HttpRequest request) throws ApiException {
    LogIndex after = new LogIndex(number(request, "after", Long.MAX_VALUE));
    int max = (int) number(request, "max", MAX_LOG_ENTRIES);
    String message = request.queryParam("message");
    // One excerpt, so that a search sees the log of one moment.
    int wanted = message == null ? max : Integer.MAX_VALUE;
    LogExcerpt excerpt = await(replica.log(after, wanted), TIMEOUT_MILLIS);
    List<?> entries = excerpt.summaries(max).stream().map(Json::fields).toList();
    Map<String, Object> body = Json.object("after", excerpt.after().value(), "entries", entries);
    if (message != null) {
      body.put("found", excerpt.puts(message));
    }
    return HttpResponse.json(200, body);
  }

  private static long number(HttpRequest request, String name, long max) throws ApiException {
    String text = request.queryParam(name);
    if (text == null || !text.matches("[0-9]{1,18}") || Long.parseLong(text) > max) {
      throw ApiException.badRequest(name + " must be a number up to " + max + "; got " + text);
    }
    return Long.parseLong(text);
  }

  /** Takes a snapshot and compacts the log. Responds when the snapshot is durable. */
  private HttpResponse takeSnapshot(HttpRequest request) throws ApiException {
    LogIndex index = await(replica.takeSnapshot(), SNAPSHOT_TIMEOUT_MILLIS);
    return HttpResponse.json(200, Map.of("index", index.value()));
  }

  /** Lets this node vote in the first election. The order ends with the process. */
  private HttpResponse init(HttpRequest request) throws ApiException, JsonException {
    var _ = json(request, List.of());
    return HttpResponse.json(202, Map.of("node", await(founding.found(), TIMEOUT_MILLIS)));
  }

  /** Reloads the file of users without waiting for the next poll. */
  private HttpResponse reloadUsers(HttpRequest request) throws ApiException {
    UserDirectory directory =
        info.users()
            .orElseThrow(() ->
                new ApiException(ErrorCode.NOT_FOUND, "this node was started without --users"));
    directory.reload();
    return HttpResponse.json(200, Json.fields(StateView.users(directory)));
  }

  /** Responds when the change is committed. Repeating a change has no effect. */
  private HttpResponse changeMembers(HttpRequest request) throws ApiException, JsonException {
    MemberChange change = memberChange(json(request, List.of("add", "promote", "remove", "move")));
    var configuration = await(replica.changeMembers(change), TIMEOUT_MILLIS);
    List<?> members = StateView.members(configuration).stream().map(Json::fields).toList();
    return HttpResponse.json(200, Map.of("members", members));
  }

  private static MemberChange memberChange(JsonObject json) throws ApiException, JsonException {
    List<JsonObject> add = json.objects("add");
    List<String> promote = json.texts("promote");
    List<String> remove = json.texts("remove");
    List<JsonObject> move = json.objects("move");
    if (Stream.of(add, promote, remove, move).filter(list -> !list.isEmpty()).count() != 1) {
      throw ApiException.badRequest("list nodes in exactly one of add, promote, remove and move");
    }
    if (!add.isEmpty()) {
      return new MemberChange.Add(addresses(add));
    }
    if (!move.isEmpty()) {
      return new MemberChange.Move(addresses(move));
    }
    return promote.isEmpty()
        ? new MemberChange.Remove(nodes(remove))
        : new MemberChange.Promote(nodes(promote));
  }

  private static SortedMap<NodeId, MemberAddress> addresses(List<JsonObject> members)
      throws ApiException, JsonException {
    TreeMap<NodeId, MemberAddress> addresses = new TreeMap<>();
    for (JsonObject member : members) {
      NodeId node = node(member.text("node"));
      try {
        MemberAddress address = new MemberAddress(member.text("clientUrl"), member.text("peerUrl"));
        if (addresses.put(node, address) != null) {
          throw ApiException.badRequest("duplicate node " + node);
        }
      } catch (IllegalArgumentException e) {
        throw ApiException.badRequest(e.getMessage());
      }
    }
    return addresses;
  }

  private static SortedSet<NodeId> nodes(List<String> names) throws ApiException {
    TreeSet<NodeId> nodes = new TreeSet<>();
    for (String name : names) {
      nodes.add(node(name));
    }
    return nodes;
  }

  private static NodeId node(String name) throws ApiException {
    return NodeId.parse(name)
        .orElseThrow(
            () -> ApiException.badRequest("invalid node " + name + "; expected one such as n2"));
  }

  /**
   * Transfers leadership to {@code target}, or to the most up-to-date follower. Responds when the
   * transfer has started; {@code GET /admin/state} shows when it is done.
   */
  private HttpResponse transferLeadership(HttpRequest request) throws ApiException, JsonException {
    JsonObject json = json(request, List.of("target"));
    Optional<NodeId> target =
        json.has("target") ? Optional.of(node(json.text("target"))) : Optional.empty();
    NodeId started = await(replica.transfer(target), TIMEOUT_MILLIS);
    return HttpResponse.json(202, Map.of("target", started));
  }

  /**
   * Starts an election on this node, even if there is a leader, now or after {@code afterMillis}.
   * Several nodes that start at the same time split the vote.
   */
  private HttpResponse startElection(HttpRequest request) throws ApiException, JsonException {
    JsonObject json = json(request, List.of("afterMillis"));
    long afterMillis =
        json.has("afterMillis") ? json.number("afterMillis", 0, MAX_ELECTION_DELAY_MILLIS) : 0;
    if (afterMillis == 0) {
      var _ = await(replica.startElection(), TIMEOUT_MILLIS);
    } else {
      CompletableFuture.delayedExecutor(afterMillis, TimeUnit.MILLISECONDS)
          .execute(() -> {
            var _ = replica.startElection(); // The response was sent before.
          });
    }
    return HttpResponse.json(202, Map.of("afterMillis", afterMillis));
  }

  /** Ends the process without a response. Data that was not synced is lost. */
  private HttpResponse losePower(HttpRequest request) throws ApiException {
    requireFaultsAllowed();
    powerOff.run();
    return HttpResponse.empty(204);
  }

  /** Called before the process is suspended, because a suspended one would accept connections. */
  private HttpResponse preparePause(HttpRequest request) {
    leaveSharedPort.run();
    return HttpResponse.json(200, Map.of());
  }

  /** Sends a backup. Its messages stay on the disk meanwhile, so only one runs at a time. */
  private HttpResponse backUp(HttpRequest request) throws ApiException {
    if (!backups.tryAcquire()) {
      throw new ApiException(ErrorCode.BUSY, "another backup is in progress; try again later");
    }
    CompletableFuture<AdminOutcome<Backup>> pending = replica.backUp();
    request.whenEnded(() -> {
      backups.release();
      var _ = pending.thenAccept(AdminApi::close); // Also if it comes too late.
    });
    return BackupStream.of(request, await(pending, TIMEOUT_MILLIS), info.isOpen());
  }

  private static void close(AdminOutcome<Backup> outcome) {
    if (outcome instanceof AdminOutcome.Done<Backup>(Backup backup)) {
      backup.close();
    }
  }

  private void requireFaultsAllowed() throws ApiException {
    if (!info.allowsFaults()) {
      throw new ApiException(
          ErrorCode.NOT_FOUND,
          "this node does not allow faults; restart it with --allow-faults to inject them");
    }
  }

  private HttpResponse addFaults(HttpRequest request) throws ApiException, IOException {
    requireFaultsAllowed();
    String body = body(request);
    try {
      List<FaultSpec> specs = FaultJson.readRequest(body);
      specs.forEach(FaultSpec::requireNoSandbox);
      return respond(faults.add(specs));
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest(e.getMessage());
    }
  }

  /** Extends leases, and responds with the faults that were still active. */
  private HttpResponse renewFaults(HttpRequest request) throws ApiException, IOException {
    String body = body(request);
    try {
      FaultJson.Renewal renewal = FaultJson.readRenewal(body);
      return respond(faults.renew(renewal.ids(), renewal.leaseMillis()));
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest(e.getMessage());
    }
  }

  /** Clears the fault {@code ?id=f1}, or all. */
  private HttpResponse clearFaults(HttpRequest request) throws ApiException {
    String id = request.queryParam("id");
    List<FaultView> cleared = id == null ? faults.clearAll() : faults.clear(id);
    if (id != null && cleared.isEmpty()) {
      throw new ApiException(ErrorCode.NOT_FOUND, "no active fault " + id);
    }
    return respond(cleared);
  }

  private static String body(HttpRequest request) {
    return new String(request.body(), StandardCharsets.UTF_8);
  }

  /** Returns the JSON body, or an empty object if there is no body. */
  private static JsonObject json(HttpRequest request, List<String> fields)
      throws ApiException, JsonException {
    String body = body(request);
    JsonObject json = Json.parse(body.isEmpty() ? "{}" : body, new JsonLimits(MAX_JSON_VALUES));
    for (String field : json.fields().keySet()) {
      if (!fields.contains(field)) {
        throw ApiException.badRequest(
            "unknown field " + field + "; expected " + String.join(", ", fields));
      }
    }
    return json;
  }

  private static HttpResponse respond(List<FaultView> faults) {
    return HttpResponse.json(200, FaultJson.answer(faults));
  }

  private <T> T await(CompletableFuture<AdminOutcome<T>> pending, long timeoutMillis)
      throws ApiException {
    try {
      return switch (pending.get(timeoutMillis, TimeUnit.MILLISECONDS)) {
        case AdminOutcome.Done<T>(T result) -> result;
        case AdminOutcome.Failed<T>(ErrorCode code, String reason, Optional<NodeId> leader) ->
            throw new ApiException(code, reason, leader.flatMap(addresses::peerUrl));
      };
    } catch (TimeoutException e) {
      throw new ApiException(ErrorCode.OUTCOME_UNKNOWN, "timed out after " + timeoutMillis + " ms");
    } catch (ExecutionException e) {
      throw new ApiException(ErrorCode.INTERNAL, "internal error: " + e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(ErrorCode.OUTCOME_UNKNOWN, "this node is stopping");
    }
  }
}
