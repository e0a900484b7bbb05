package io.mq.node.server.sqs;

import static io.mq.node.server.http.Route.Admission.EXEMPT;
import static io.mq.node.server.http.Route.Method.GET;
import static io.mq.node.server.http.Route.Method.POST;
import static io.mq.node.server.http.Route.Serving.HOT;

import io.mq.node.server.api.LongPolling;
import io.mq.node.server.api.ReplicaClient;
import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.auth.DeniedException;
import io.mq.node.server.forward.Forwarder;
import io.mq.node.server.http.Access;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.ErrorResponses;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.InFlightLimit;
import io.mq.node.server.http.Route;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Headers;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The routes of the SQS API. SDKs follow no redirects and give up after a few attempts, so a node
 * forwards requests to the leader, and repeats them while a new one is elected. Repeating is safe:
 * each request has an id, by which the queues recognize messages that they have already.
 */
public final class SqsApi implements Route.Api, AutoCloseable {

  private final Forwarder forwarder;
  private final MoveTaskRunner moveTasks = new MoveTaskRunner();

  /** Creates the API. */
  public SqsApi(Forwarder forwarder) {
    this.forwarder = forwarder;
  }

  /** Returns the routes. Older SDKs send requests to the URL of the queue; scripts may use GET. */
  public List<Route> routes(ReplicaClient replica, LongPolling polling, Authenticator users) {
    Queues queues = new Queues(replica);
    moveTasks.start(replica, queues, users);
    Operations operations = new Operations(replica, polling, queues, moveTasks);
    Route.Handler handler = http -> handle(http, operations, replica.inFlight());
    String queue = "/" + Queue.ACCOUNT + "/{queue}";
    return List.of(
        route(POST, "/", NodeLimits.MAX_BODY_BYTES, handler),
        route(POST, queue, NodeLimits.MAX_BODY_BYTES, handler),
        route(GET, queue, 0, handler),
        route(GET, "/", 0, handler),
        route(POST, Route.OTHER_PATHS, NodeLimits.MAX_BODY_BYTES, handler),
        route(GET, Route.OTHER_PATHS, 0, handler));
  }

  /** Must be called when this node has become the leader. Does not block. */
  public void onElected() {
    moveTasks.resume();
  }

  /**
   * A request waits for its turn, and each attempt counts as in flight: SDKs would give up on a
   * busy node. The body names the operation, so {@link Operations} has the rights.
   */
  private Route route(Route.Method method, String path, int maxBodyBytes, Route.Handler handler) {
    return new Route(method, path, this, maxBodyBytes, EXEMPT, HOT, handler, Access.ANY_USER);
  }

  /** The port's users are all that SQS asks for. */
  @Override
  public void authenticate(HttpRequest http) {}

  private CompletableFuture<HttpResponse> handle(
      HttpRequest http, Operations operations, InFlightLimit inFlight) throws IOException {
    Protocol protocol = Protocol.of(http);
    if (protocol instanceof QueryProtocol && !QueryProtocol.isCall(http)) {
      if (!http.path().matches("/[0-9]{12}/[^/]+")) {
        throw ApiException.noRoute(http);
      }
      return CompletableFuture.completedFuture(QueryProtocol.unknownOperation());
    }
    try {
      Request request = protocol.read(http, Request.idOf(http));
      Operations.Operation operation = operations.authorize(request);
      inFlight.requireRunning();
      String id = request.id();
      // A receive that waits has no memory for its parameters, so each attempt reads them again.
      Route.Handler here =
          request.isReceive()
              ? _ -> runAgain(http, id, operation, inFlight)
              : _ -> run(request, operation, inFlight);
      return forwarder.repeat(http, here, Map.entry(Request.INVOCATION, id), request.isReceive());
    } catch (SqsException e) {
      return CompletableFuture.completedFuture(protocol.error(e));
    }
  }

  private static CompletableFuture<HttpResponse> runAgain(
      HttpRequest http, String id, Operations.Operation operation, InFlightLimit inFlight) {
    Protocol protocol = Protocol.of(http);
    try {
      return run(protocol.read(http, id), operation, inFlight);
    } catch (SqsException e) {
      return CompletableFuture.completedFuture(protocol.error(e));
    }
  }

  /** Makes one attempt at this node, when the request's turn has come. */
  private static CompletableFuture<HttpResponse> run(
      Request request, Operations.Operation operation, InFlightLimit inFlight) {
    return request.inTurn(() -> {
      try {
        return operation
            .start(request)
            .orElseGet(() ->
                CompletableFuture.completedFuture(request)
                    .thenComposeAsync(
                        it -> runBlocking(it, operation, inFlight), request.http().threads()));
      } catch (SqsException e) {
        return CompletableFuture.completedFuture(request.protocol().error(e));
      }
    });
  }

  private static CompletableFuture<HttpResponse> runBlocking(
      Request request, Operations.Operation operation, InFlightLimit inFlight) {
    inFlight.acquire();
    try {
      return operation.run(request);
    } catch (SqsException e) {
      return CompletableFuture.completedFuture(request.protocol().error(e));
    } finally {
      inFlight.release();
    }
  }

  @Override
  public HttpResponse error(HttpRequest http, ApiException e) {
    boolean isPlainGet = http.method().equals("GET") && http.query() == null;
    if (e.code() == ErrorCode.NOT_FOUND
        || e.code() == ErrorCode.METHOD_NOT_ALLOWED
        || (e.code() == ErrorCode.UNAUTHORIZED && isPlainGet)) {
      return ErrorResponses.problem(http, e); // No route of SQS was called.
    }
    SqsException error =
        switch (e.getCause()) {
          case DeniedException denied -> denial(denied);
          case null, default ->
              e.code() == ErrorCode.TOPIC_UNKNOWN
                  ? Queues.unknown()
                  : new SqsException(
                      e.isThrottled() ? SqsError.THROTTLED : error(e.code()), e.getMessage());
        };
    HttpResponse response = Protocol.of(http).error(error).header(Headers.ERROR, e.code().name());
    // The next attempt opens a connection, at a shared port perhaps to another node.
    return e.code() == ErrorCode.STOPPING || e.code() == ErrorCode.NO_LEADER
        ? response.header("Connection", "close")
        : response;
  }

  /** AWS has the status 403 for all of these, and whole sentences. */
  private static SqsException denial(DeniedException denied) {
    SqsError error =
        switch (denied.reason()) {
          case UNAUTHENTICATED, MISSING_RIGHT -> SqsError.ACCESS_DENIED;
          case UNKNOWN_KEY -> SqsError.UNKNOWN_KEY;
          case INVALID_SIGNATURE -> SqsError.INVALID_SIGNATURE;
        };
    String text = denied.getMessage();
    return new SqsException(error, Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".");
  }

  private static SqsError error(ErrorCode code) {
    return switch (code) {
      case BAD_REQUEST, TOO_LARGE, UNSUPPORTED_MEDIA_TYPE -> SqsError.INVALID_PARAMETER;
      case DISK_FULL, QUEUES_FULL, TOPIC_FULL, SESSIONS_FULL -> SqsError.THROTTLED;
      case BUSY, NOT_LEADER, NO_LEADER, OUTCOME_UNKNOWN, STOPPING -> SqsError.UNAVAILABLE;
      case SITE_REFUSED -> SqsError.ACCESS_DENIED;
      case NOT_UPGRADED -> SqsError.UNSUPPORTED;
      default -> SqsError.INTERNAL;
    };
  }

  @Override
  public void close() {

    moveTasks.close();
  }
}
