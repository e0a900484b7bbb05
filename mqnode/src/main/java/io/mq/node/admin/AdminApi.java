package io.mq.node.admin;

import io.javalin.config.JavalinConfig;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.mq.node.http.ApiException;
import io.mq.node.http.Transfer;
import io.mq.node.runtime.AddressBook;
import io.mq.node.runtime.AdminOutcome;
import io.mq.node.runtime.Backup;
import io.mq.node.runtime.LogExcerpt;
import io.mq.node.runtime.MemberAddress;
import io.mq.node.runtime.MemberChange;
import io.mq.node.runtime.ReplicaPort;
import io.mq.shared.fault.FaultJson;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonLimits;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** The admin API below {@code /admin} on the peer port. Every request needs the admin token. */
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
   */
  public record NodeInfo(
      NodeId node,
      String clusterId,
      long pid,
      Instant startedAt,
      String dataDirectory,
      long maxQueueBytes,
      Optional<String> lost,
      boolean allowsFaults) {}

  /** The state of the connections to the other nodes. Thread-safe. */
  public interface Links {
    /** Returns true if this node is connected to {@code peer}. */
    boolean outgoing(NodeId peer);

    /** Returns true if {@code peer} is connected to this node. */
    boolean incoming(NodeId peer);
  }

  private final boolean allowsFaults;
  private final AddressBook addresses;
  private final ReplicaPort replica;
  private final FaultTable faults;
  private final Runnable powerOff;
  private final Runnable leaveSharedPort;
  private final StateView state;
  private final EventStream events;
  private final Semaphore backups = new Semaphore(1);
  private final Optional<byte[]> token;

  /**
   * Creates the API.
   *
   * @param powerOff ends the process as a power failure would
   * @param leaveSharedPort lets other nodes accept the connections of the next moment
   * @param token without one, all requests are rejected
   */
  public AdminApi(
      NodeInfo info,
      AddressBook addresses,
      ReplicaPort replica,
      Links links,
      FaultTable faults,
      Runnable powerOff,
      Runnable leaveSharedPort,
      EventLog events,
      Optional<String> token) {
    this.allowsFaults = info.allowsFaults();
    this.addresses = addresses;
    this.replica = replica;
    this.faults = faults;
    this.powerOff = powerOff;
    this.leaveSharedPort = leaveSharedPort;
    this.state = new StateView(info, addresses, replica, links, faults);
    this.events = new EventStream(events, replica);
    this.token = token.map(text -> text.getBytes(StandardCharsets.UTF_8));
  }

  /** Adds the routes. */
  public void install(JavalinConfig config) {
    RoutesConfig routes = config.routes;
    routes.before("/admin", this::authenticate);
    routes.before("/admin/*", this::authenticate);
    routes.get("/admin/state", ctx -> respond(ctx, Json.fields(state.get())));
    routes.get("/admin/log", this::log);
    routes.get("/admin/events", events::handle);
    routes.get("/admin/backup", this::backUp);
    routes.post("/admin/snapshot", this::takeSnapshot);
    routes.post("/admin/members", this::changeMembers);
    routes.post("/admin/transfer", this::transferLeadership);
    routes.post("/admin/election", this::startElection);
    routes.post("/admin/power-loss", this::losePower);
    routes.post("/admin/pause", this::preparePause);
    routes.get("/admin/faults", ctx -> respond(ctx, faults.list()));
    routes.put("/admin/faults", this::addFaults);
    routes.post("/admin/faults", this::renewFaults);
    routes.delete("/admin/faults", this::clearFaults);
  }

  private void authenticate(Context ctx) throws ApiException {
    String authorization = ctx.header("Authorization");
    boolean valid =
        token.isPresent()
            && authorization != null
            && authorization.startsWith("Bearer ")
            && MessageDigest.isEqual(
                token.get(),
                authorization.substring("Bearer ".length()).getBytes(StandardCharsets.UTF_8));
    if (!valid) {
      ctx.header("WWW-Authenticate", "Bearer");
      throw new ApiException(
          ErrorCode.UNAUTHORIZED,
          token.isPresent()
              ? "the admin token is missing or wrong"
              : "this node was started without an admin token and rejects admin requests");
    }
  }

  /** Responds with some log entries: their terms, what they do, and the beginning of messages. */
  private void log(Context ctx) throws ApiException {
    LogIndex after = new LogIndex(number(ctx, "after", Long.MAX_VALUE));
    int max = (int) number(ctx, "max", MAX_LOG_ENTRIES);
    LogExcerpt excerpt = await(replica.log(after, max), TIMEOUT_MILLIS);
    List<?> entries = excerpt.cells().stream().map(Json::fields).toList();
    respond(ctx, Json.object("after", excerpt.after().value(), "entries", entries));
  }

  private static long number(Context ctx, String name, long max) throws ApiException {
    String text = ctx.queryParam(name);
    if (text == null || !text.matches("[0-9]{1,18}") || Long.parseLong(text) > max) {
      throw ApiException.badRequest(name + " must be a number up to " + max + "; got " + text);
    }
    return Long.parseLong(text);
  }

  /** Takes a snapshot and compacts the log. Responds when the snapshot is durable. */
  private void takeSnapshot(Context ctx) throws ApiException {
    LogIndex index = await(replica.takeSnapshot(), SNAPSHOT_TIMEOUT_MILLIS);
    respond(ctx, Map.of("index", index.value()));
  }

  /** Responds when the change is committed. Repeating a change has no effect. */
  private void changeMembers(Context ctx) throws ApiException, JsonException {
    MemberChange change = memberChange(json(ctx, List.of("add", "promote", "remove")));
    var configuration = await(replica.changeMembers(change), TIMEOUT_MILLIS);
    List<?> members = StateView.members(configuration).stream().map(Json::fields).toList();
    respond(ctx, Map.of("members", members));
  }

  private static MemberChange memberChange(JsonObject json) throws ApiException, JsonException {
    List<JsonObject> add = json.objects("add");
    List<String> promote = json.texts("promote");
    List<String> remove = json.texts("remove");
    if (Stream.of(add, promote, remove).filter(list -> !list.isEmpty()).count() != 1) {
      throw ApiException.badRequest("list nodes in exactly one of add, promote and remove");
    }
    if (add.isEmpty()) {
      return promote.isEmpty()
          ? new MemberChange.Remove(nodes(remove))
          : new MemberChange.Promote(nodes(promote));
    }
    TreeMap<NodeId, MemberAddress> learners = new TreeMap<>();
    for (JsonObject member : add) {
      NodeId node = node(member.text("node"));
      try {
        MemberAddress address = new MemberAddress(member.text("clientUrl"), member.text("peerUrl"));
        if (learners.put(node, address) != null) {
          throw ApiException.badRequest("duplicate node " + node);
        }
      } catch (IllegalArgumentException e) {
        throw ApiException.badRequest(e.getMessage());
      }
    }
    return new MemberChange.Add(learners);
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
  private void transferLeadership(Context ctx) throws ApiException, JsonException {
    JsonObject json = json(ctx, List.of("target"));
    Optional<NodeId> target =
        json.has("target") ? Optional.of(node(json.text("target"))) : Optional.empty();
    NodeId started = await(replica.transfer(target), TIMEOUT_MILLIS);
    respond(ctx.status(202), Map.of("target", started));
  }

  /**
   * Starts an election on this node, even if there is a leader, now or after {@code afterMillis}.
   * Several nodes that start at the same time split the vote.
   */
  private void startElection(Context ctx) throws ApiException, JsonException {
    JsonObject json = json(ctx, List.of("afterMillis"));
    long afterMillis =
        json.has("afterMillis") ? json.number("afterMillis", 0, MAX_ELECTION_DELAY_MILLIS) : 0;
    if (afterMillis == 0) {
      var _ = await(replica.startElection(), TIMEOUT_MILLIS);
    } else {
      CompletableFuture.delayedExecutor(afterMillis, TimeUnit.MILLISECONDS)
          .execute(
              () -> {
                var _ = replica.startElection(); // The response was sent before.
              });
    }
    respond(ctx.status(202), Map.of("afterMillis", afterMillis));
  }

  /** Ends the process without a response. Data that was not synced is lost. */
  private void losePower(Context ctx) throws ApiException {
    requireFaultsAllowed();
    powerOff.run();
    ctx.status(204);
  }

  /** Called before the process is suspended, because a suspended one would accept connections. */
  private void preparePause(Context ctx) {
    leaveSharedPort.run();
    respond(ctx, Map.of());
  }

  /** Sends a backup. Its messages stay on the disk meanwhile, so only one runs at a time. */
  private void backUp(Context ctx) throws ApiException {
    if (!backups.tryAcquire()) {
      throw new ApiException(ErrorCode.BUSY, "another backup is in progress; try again later");
    }
    CompletableFuture<AdminOutcome<Backup>> pending = replica.backUp();
    try {
      BackupStream.send(ctx, await(pending, TIMEOUT_MILLIS));
    } finally {
      backups.release();
      var _ = pending.thenAccept(AdminApi::close); // Also if it comes too late.
    }
  }

  private static void close(AdminOutcome<Backup> outcome) {
    if (outcome instanceof AdminOutcome.Done<Backup>(Backup backup)) {
      backup.close();
    }
  }

  private void requireFaultsAllowed() throws ApiException {
    if (!allowsFaults) {
      throw new ApiException(
          ErrorCode.NOT_FOUND,
          "this node does not allow faults; restart it with --allow-faults to inject them");
    }
  }

  private void addFaults(Context ctx) throws ApiException, IOException {
    requireFaultsAllowed();
    String body = body(ctx);
    try {
      respond(ctx, faults.add(FaultJson.readRequest(body)));
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest(e.getMessage());
    }
  }

  /** Extends leases, and responds with the faults that were still active. */
  private void renewFaults(Context ctx) throws ApiException, IOException {
    String body = body(ctx);
    try {
      FaultJson.Renewal renewal = FaultJson.readRenewal(body);
      respond(ctx, faults.renew(renewal.ids(), renewal.leaseMillis()));
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest(e.getMessage());
    }
  }

  /** Clears the fault {@code ?id=f1}, or all. */
  private void clearFaults(Context ctx) throws ApiException {
    String id = ctx.queryParam("id");
    List<FaultView> cleared = id == null ? faults.clearAll() : faults.clear(id);
    if (id != null && cleared.isEmpty()) {
      throw new ApiException(ErrorCode.NOT_FOUND, "no active fault " + id);
    }
    respond(ctx, cleared);
  }

  private static String body(Context ctx) throws ApiException {
    return new String(Transfer.readBody(ctx, MAX_BODY_BYTES), StandardCharsets.UTF_8);
  }

  /** Returns the JSON body, or an empty object if there is no body. */
  private static JsonObject json(Context ctx, List<String> fields)
      throws ApiException, JsonException {
    String body = body(ctx);
    JsonObject json = Json.parse(body.isEmpty() ? "{}" : body, new JsonLimits(MAX_JSON_VALUES));
    for (String field : json.fields().keySet()) {
      if (!fields.contains(field)) {
        throw ApiException.badRequest(
            "unknown field " + field + "; expected " + String.join(", ", fields));
      }
    }
    return json;
  }

  private static void respond(Context ctx, List<FaultView> faults) {
    ctx.contentType("application/json").result(FaultJson.answer(faults));
  }

  private static void respond(Context ctx, Map<String, Object> json) {
    ctx.contentType("application/json").result(Json.write(json));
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
