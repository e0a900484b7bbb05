package io.mq.node.sqs;

import static io.mq.node.http.Route.Method.GET;
import static io.mq.node.http.Route.Method.POST;

import io.mq.node.api.LongPolling;
import io.mq.node.api.ReplicaClient;
import io.mq.node.http.ApiException;
import io.mq.node.http.ErrorResponses;
import io.mq.node.http.HttpRequest;
import io.mq.node.http.HttpResponse;
import io.mq.node.http.InFlightLimit;
import io.mq.node.http.Route;
import io.mq.shared.client.Http;
import io.mq.shared.client.NoResponseException;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Headers;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The routes of the SQS API. SDKs follow no redirects and give up after a few attempts, so a node
 * forwards requests to the leader, and repeats them while a new one is elected. Repeating is safe:
 * each request has an id, by which the queues recognize messages that they have already.
 */
public final class SqsApi implements Route.Api, AutoCloseable {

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
  private final Http toLeader = new Http(CONNECT_MILLIS, MAX_IDLE_CONNECTIONS);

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

  /** Returns the routes. Older SDKs send requests to the URL of the queue; scripts may use GET. */
  @SuppressWarnings("FutureReturnValueIgnored") // thenCompose unwraps the inner future.
  public List<Route> routes(ReplicaClient replica, LongPolling polling) {
    Operations operations = new Operations(replica, polling);
    Route.Handler handler =
        http ->
            http.onThread(() -> handle(http, operations, replica.inFlight()))
                .thenCompose(response -> response);
    String queue = "/" + Queue.ACCOUNT + "/{queue}";
    return List.of(
        route(POST, "/", NodeLimits.MAX_BODY_BYTES, handler),
        route(POST, queue, NodeLimits.MAX_BODY_BYTES, handler),
        route(GET, queue, 0, handler));
  }

  /** Each attempt is admitted instead of the request: SDKs would give up on a busy node. */
  private Route route(Route.Method method, String path, int maxBodyBytes, Route.Handler handler) {
    return new Route(
        method, path, this, maxBodyBytes, Route.Admission.EXEMPT, Route.Serving.HOT, handler);
  }

  /** A signature covers the body, so {@link #handle} verifies it. */
  @Override
  public void authenticate(HttpRequest http) {}

  private CompletableFuture<HttpResponse> handle(
      HttpRequest http, Operations operations, InFlightLimit inFlight) throws ApiException {
    Protocol protocol = Protocol.of(http);
    try {
      byte[] body = http.body();
      if (credentials.isPresent()) {
        credentials
            .get()
            .verify(http.method(), http.path(), http.query(), http::header, body, Instant.now());
      } else if (!isLoopback) {
        throw new SqsException(
            SqsError.ACCESS_DENIED,
            "SQS needs credentials on a node that other machines can reach: start all nodes with"
                + " MQ_SQS_CREDENTIALS=ACCESS_KEY:SECRET_KEY.");
      }
      Protocol.Call call = protocol.read(http);
      String id = http.header(INVOCATION);
      Request request =
          new Request(http, protocol, call, id == null ? UUID.randomUUID().toString() : id);
      return repeat(request, inFlight, operations.find(call.operation()));
    } catch (SqsException e) {
      return CompletableFuture.completedFuture(protocol.error(e));
    }
  }

  /** Runs an operation here or on the leader until it succeeds or fails for good. */
  private CompletableFuture<HttpResponse> repeat(
      Request request, InFlightLimit inFlight, Operations.Operation operation)
      throws SqsException, ApiException {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    ApiException unknown = null;
    while (true) {
      inFlight.acquire();
      ApiException failure;
      try {
        return operation.run(request);
      } catch (ApiException e) {
        failure = e;
      } finally {
        inFlight.release();
      }
      boolean isOver = System.nanoTime() - endNanos > 0 || !isPassing(failure.code());
      if (isOver || request.http().header(FORWARDED) != null) {
        // A refusal says nothing about an earlier attempt that may have taken effect.
        throw unknown == null ? failure : unknown;
      }
      if (!failure.code().isDefinite()) {
        unknown = failure;
      }
      Optional<HttpResponse> relayed =
          failure.leaderUrl().flatMap(leaderUrl -> forwardIfRoom(request, leaderUrl));
      if (relayed.isPresent()) {
        return CompletableFuture.completedFuture(relayed.get());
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
  private Optional<HttpResponse> forwardIfRoom(Request request, String leaderUrl)
      throws ApiException {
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
    request.http().setResponseHeader("Connection", "close");
    if (!mayReachLeader(request.http(), leaderUrl)) {
      throw new ApiException(
          ErrorCode.BUSY,
          "too many receives are waiting at this follower; connect to the leader at " + leaderUrl);
    }
    // SQS may always return no messages. After a few errors, an SDK would give up.
    return Optional.of(request.success(Map.of()));
  }

  /**
   * Sends a request to the leader as it is, with its host and signature, and returns its response.
   * Returns empty if the leader cannot answer, so that the request must be repeated.
   */
  private Optional<HttpResponse> forward(Request request, String leaderUrl) {
    HttpRequest http = request.http();
    Map<String, String> headers = http.headers();
    headers.keySet().removeIf(name -> OF_CONNECTION.contains(name.toLowerCase(Locale.ROOT)));
    headers.put(INVOCATION, request.id());
    headers.put(FORWARDED, "true");
    try {
      return toLeader.forward(
          http.method(),
          leaderUrl + http.target(),
          headers,
          http.body(),
          timeoutMillis + MAX_WAIT_MILLIS,
          (status, received, body) -> {
            if (mayReachLeader(http, leaderUrl)) {
              http.setResponseHeader("Connection", "close");
            }
            return relay(status, received, body);
          });
    } catch (NoResponseException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns true if the client's next connection may reach the leader, which saves forwarding: it
   * uses the shared port of the leader's machine.
   */
  private boolean mayReachLeader(HttpRequest http, String leaderUrl) {
    return sharedPort.isPresent()
        && (URI.create(leaderUrl).getHost() + ":" + sharedPort.getAsInt())
            .equals(http.header("Host"));
  }

  private static Optional<HttpResponse> relay(
      int status, Map<String, String> headers, byte[] body) {
    String error = headers.get(Headers.ERROR);
    // A newer version may have more codes.
    if (Stream.of(ErrorCode.values()).anyMatch(c -> c.name().equals(error) && isPassing(c))) {
      return Optional.empty();
    }
    HttpResponse response =
        HttpResponse.of(status, headers.getOrDefault("Content-Type", "text/plain"), body);
    headers.forEach(
        (name, value) -> {
          if (name.toLowerCase(Locale.ROOT).startsWith("x-amzn-")) {
            response.header(name, value);
          }
        });
    return Optional.of(response);
  }

  @Override
  public HttpResponse error(HttpRequest http, ApiException e) {
    if (e.code() == ErrorCode.NOT_FOUND) {
      return ErrorResponses.problem(http, e); // No route of SQS was called.
    }
    HttpResponse response =
        Protocol.of(http)
            .error(new SqsException(error(e.code()), e.getMessage()))
            .header(Headers.ERROR, e.code().name());
    // The next attempt opens a connection, at a shared port perhaps to another node.
    return e.code() == ErrorCode.STOPPING || e.code() == ErrorCode.NO_LEADER
        ? response.header("Connection", "close")
        : response;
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
    toLeader.close();
  }
}
