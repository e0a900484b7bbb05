package io.mq.node.sqs;

import static io.javalin.http.HandlerType.GET;
import static io.javalin.http.HandlerType.POST;

import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.mq.node.api.ClientApi;
import io.mq.node.api.InFlightLimit;
import io.mq.node.api.LongPolling;
import io.mq.node.api.ReplicaClient;
import io.mq.node.http.ApiException;
import io.mq.node.http.Transfer;
import io.mq.shared.client.Http;
import io.mq.shared.client.NoResponseException;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Headers;
import java.net.URI;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The routes of the SQS API. SDKs follow no redirects and give up after a few attempts, so a node
 * forwards requests to the leader, and repeats them while a new one is elected. Repeating is safe:
 * each request has an id, by which the queues recognize messages that they have already.
 */
public final class SqsApi implements AutoCloseable {

  /** All attempts of an SDK at one request have the same value. */
  private static final String INVOCATION = "amz-sdk-invocation-id";

  /** Marks a forwarded request, which is not forwarded again. */
  private static final String FORWARDED = "Mq-Forwarded";

  /** Headers of a connection, not of the request. */
  private static final Set<String> OF_CONNECTION =
      Set.of("connection", "content-length", "expect", "keep-alive", "transfer-encoding");

  private static final int CONNECT_MILLIS = 1_000;
  private static final int MAX_IDLE_CONNECTIONS = 64;
  private static final long PAUSE_MILLIS = 20;

  /** Longer than a receive may wait. */
  private static final long MAX_WAIT_MILLIS = 25_000;

  private final int timeoutMillis;
  private final Semaphore forwardedReceives;
  private final OptionalInt sharedPort;
  private final Optional<Signature> credentials;
  private final boolean isLoopback;
  private final Http http = new Http(CONNECT_MILLIS, MAX_IDLE_CONNECTIONS);

  /**
   * Creates the API.
   *
   * @param timeoutMillis how long a request is repeated while there is no leader
   * @param maxForwardedReceives how many receives may wait for the leader at once
   * @param sharedPort the port at which new connections reach any node of this machine
   * @param credentials {@code ACCESS_KEY:SECRET_KEY} that clients must use
   * @param isLoopback true if only this machine can reach the node, which makes credentials
   *     optional
   */
  public SqsApi(
      int timeoutMillis,
      int maxForwardedReceives,
      OptionalInt sharedPort,
      Optional<String> credentials,
      boolean isLoopback) {
    this.isLoopback = isLoopback;
    this.timeoutMillis = timeoutMillis;
    this.forwardedReceives = new Semaphore(maxForwardedReceives);
    this.sharedPort = sharedPort;
    this.credentials =
        credentials.map(
            pair -> {
              int colon = pair.indexOf(':');
              return new Signature(pair.substring(0, colon), pair.substring(colon + 1));
            });
  }

  /** Adds the routes. Older SDKs send requests to the URL of the queue, and scripts may use GET. */
  public void addTo(ClientApi.ForeignRoutes routes, ReplicaClient replica, LongPolling polling) {
    Operations operations = new Operations(replica, polling);
    Handler handler = ctx -> handle(ctx, operations, replica.inFlight());
    String queue = "/" + Queue.ACCOUNT + "/{queue}";
    routes.add(POST, "/", NodeLimits.MAX_BODY_BYTES, handler, SqsApi::respond);
    routes.add(POST, queue, NodeLimits.MAX_BODY_BYTES, handler, SqsApi::respond);
    routes.add(GET, queue, 0, handler, SqsApi::respond);
  }

  private void handle(Context ctx, Operations operations, InFlightLimit inFlight)
      throws ApiException {
    Protocol protocol = Protocol.of(ctx);
    try {
      byte[] body = Transfer.of(ctx).body();
      if (credentials.isPresent()) {
        credentials
            .get()
            .verify(
                ctx.method().name(),
                ctx.path(),
                ctx.queryString(),
                ctx::header,
                body,
                Instant.now());
      } else if (!isLoopback) {
        throw new SqsException(
            SqsError.ACCESS_DENIED,
            "SQS needs credentials on a node that other machines can reach: start all nodes with"
                + " MQ_SQS_CREDENTIALS=ACCESS_KEY:SECRET_KEY.");
      }
      Protocol.Call call = protocol.read(ctx);
      String id = ctx.header(INVOCATION);
      Request request =
          new Request(ctx, protocol, call, id == null ? UUID.randomUUID().toString() : id);
      repeat(request, inFlight, operations.find(call.operation()));
    } catch (SqsException e) {
      protocol.respond(ctx, e);
    }
  }

  /** Runs an operation here or on the leader until it succeeds or fails for good. */
  private void repeat(Request request, InFlightLimit inFlight, Operations.Operation operation)
      throws SqsException, ApiException {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    ApiException unknown = null;
    while (true) {
      inFlight.acquire();
      ApiException failure;
      try {
        operation.run(request);
        return;
      } catch (ApiException e) {
        failure = e;
      } finally {
        inFlight.release();
      }
      boolean isOver = System.nanoTime() - endNanos > 0 || !isPassing(failure.code());
      if (isOver || request.ctx().header(FORWARDED) != null) {
        // A refusal says nothing about an earlier attempt that may have taken effect.
        throw unknown == null ? failure : unknown;
      }
      if (!failure.code().isDefinite()) {
        unknown = failure;
      }
      if (failure.leaderUrl().isPresent() && forwardIfRoom(request, failure.leaderUrl().get())) {
        return;
      }
      pause(failure);
    }
  }

  /** Returns true for failures that end when there is a leader again. */
  private static boolean isPassing(ErrorCode code) {
    return switch (code) {
      case NOT_LEADER, NO_LEADER, OUTCOME_UNKNOWN, BUSY -> true;
      default -> false;
    };
  }

  private static void pause(ApiException reason) throws ApiException {
    try {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw reason;
    }
  }

  /** Like {@link #forward}, but limits receives, which hold a connection while they wait. */
  private boolean forwardIfRoom(Request request, String leaderUrl) throws ApiException {
    if (!request.call().operation().equals(Operations.RECEIVE)) {
      return forward(request, leaderUrl);
    }
    if (forwardedReceives.tryAcquire()) {
      try {
        return forward(request, leaderUrl);
      } finally {
        forwardedReceives.release();
      }
    }
    request.ctx().header("Connection", "close");
    if (!mayReachLeader(request.ctx(), leaderUrl)) {
      throw new ApiException(
          ErrorCode.BUSY,
          "too many receives are waiting at this follower; connect to the leader at " + leaderUrl);
    }
    // SQS may always return no messages. After a few errors, an SDK would give up.
    request.respond(Map.of());
    return true;
  }

  /**
   * Sends a request to the leader as it is, with its host and signature, and returns its response.
   * Returns false if the leader cannot answer, so that the request must be repeated.
   */
  private boolean forward(Request request, String leaderUrl) {
    Context ctx = request.ctx();
    Map<String, String> headers = new LinkedHashMap<>(ctx.headerMap());
    headers.keySet().removeIf(name -> OF_CONNECTION.contains(name.toLowerCase(Locale.ROOT)));
    headers.put(INVOCATION, request.id());
    headers.put(FORWARDED, "true");
    String query = ctx.queryString() == null ? "" : "?" + ctx.queryString();
    try {
      return http.forward(
          ctx.method().name(),
          leaderUrl + ctx.path() + query,
          headers,
          Transfer.of(ctx).body(),
          timeoutMillis + MAX_WAIT_MILLIS,
          (status, received, body) -> {
            if (mayReachLeader(ctx, leaderUrl)) {
              ctx.header("Connection", "close");
            }
            return relay(ctx, status, received, body);
          });
    } catch (NoResponseException e) {
      return false;
    }
  }

  /**
   * Returns true if the client's next connection may reach the leader, which saves forwarding: it
   * uses the shared port of the leader's machine.
   */
  private boolean mayReachLeader(Context ctx, String leaderUrl) {
    return sharedPort.isPresent()
        && (URI.create(leaderUrl).getHost() + ":" + sharedPort.getAsInt()).equals(ctx.host());
  }

  private static boolean relay(Context ctx, int status, Map<String, String> headers, byte[] body) {
    String error = headers.get(Headers.ERROR);
    // A newer version may have more codes.
    if (Stream.of(ErrorCode.values()).anyMatch(c -> c.name().equals(error) && isPassing(c))) {
      return false;
    }
    headers.forEach(
        (name, value) -> {
          if (name.toLowerCase(Locale.ROOT).startsWith("x-amzn-")) {
            ctx.header(name, value);
          }
        });
    ctx.attribute(Responses.REQUEST_ID, headers.get(Responses.REQUEST_ID));
    Responses.send(ctx, status, headers.getOrDefault("Content-Type", "text/plain"), body);
    return true;
  }

  /** Responds to a request that the node could not carry out. */
  private static void respond(Context ctx, ApiException e) {
    respond(ctx, Protocol.of(ctx), e);
  }

  static void respond(Context ctx, Protocol protocol, ApiException e) {
    ctx.header(Headers.ERROR, e.code().name());
    if (e.code() == ErrorCode.STOPPING || e.code() == ErrorCode.NO_LEADER) {
      // The next attempt opens a connection, at a shared port perhaps to another node.
      ctx.header("Connection", "close");
    }
    protocol.respond(ctx, new SqsException(error(e.code()), e.getMessage()));
  }

  private static SqsError error(ErrorCode code) {
    return switch (code) {
      case TOPIC_UNKNOWN -> SqsError.QUEUE_UNKNOWN;
      case BAD_REQUEST, TOO_LARGE -> SqsError.INVALID_PARAMETER;
      case DISK_FULL, QUEUES_FULL, TOPIC_FULL, SESSIONS_FULL -> SqsError.THROTTLED;
      case BUSY, NOT_LEADER, NO_LEADER, OUTCOME_UNKNOWN, STOPPING -> SqsError.UNAVAILABLE;
      case SITE_REFUSED -> SqsError.ACCESS_DENIED;
      case NOT_UPGRADED -> SqsError.UNSUPPORTED;
      default -> SqsError.INTERNAL;
    };
  }

  @Override
  public void close() {
    http.close();
  }
}
