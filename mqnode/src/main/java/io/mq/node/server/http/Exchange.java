package io.mq.node.server.http;

import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.auth.DeniedException;
import io.mq.shared.json.JsonException;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpStatus;

/**
 * The steps of every request on both ports, whichever route it has and whoever received it: check
 * the site, authenticate, read the body, authorize, admit, call the handler, send the response,
 * release. No step blocks. They run one after the other, each on the thread that ended the one
 * before.
 */
final class Exchange {

  private static final byte[] EMPTY = {};

  /** What all requests of a port share. */
  record Port(
      Set<String> hostNames,
      Authenticator users,
      Limits limits,
      Executor threads,
      Executor selector,
      RequestObserver observer,
      Consumer<String> log) {}

  private final Port port;
  private final Route route;
  private final Transport transport;
  private final HttpRequest request;
  private final Permit permit;
  private final Transfer transfer;
  private byte[] body = EMPTY;
  private int inFlight;
  private boolean reportsOperations;
  private CompletableFuture<Void> watch;
  private FairQueue.Ticket bodyTicket;
  private FairQueue.Ticket threadTicket;
  private Runnable whenEnded = () -> {};

  Exchange(Port port, RouteTable.Match match, Transport transport) {
    this.port = port;
    this.route = match.route();
    this.transport = transport;
    this.request = new HttpRequest(this, transport, match);
    this.permit = new Permit(port.users(), route.access(), request);
    this.transfer = port.limits().transfers().begin(transport::disconnect);
  }

  void start() {
    try {
      if (port.limits().memory().isExhausted() && !(route.access() instanceof Access.Probe)) {
        throw noMemory();
      }
      if (port.users().isOpen() && !route.api().needsCredentials()) {
        CrossSiteGuard.check(request, port.hostNames());
      } else {
        CrossSiteGuard.checkAuthenticated(request);
      }
      if (mayChangeByGet()) {
        CrossSiteGuard.checkChangingGet(request);
      }
      permit.checkHeaders();
      route.api().authenticate(request);
    } catch (RuntimeException e) {
      respond(null, e);
      return;
    }
    if (RouteTable.isStandIn(route)) {
      handle();
    } else {
      var _ =
          RequestBody.read(transport.body(), route.maxBodyBytes(), transfer).handle(this::received);
    }
  }

  /**
   * A GET that takes messages or calls SQS is busy or waits, so its route is hot. Of the routes
   * that only read, just the probes are.
   */
  private boolean mayChangeByGet() {
    return route.method() == Route.Method.GET
        && route.serving() instanceof Route.Serving.Hot
        && !(route.access() instanceof Access.Probe);
  }

  private Void received(byte[] bytes, Throwable failure) {
    if (failure != null && transport.direct().filter(MeteredParser::hasLongTrailers).isPresent()) {
      return respond(ErrorResponses.longTrailers(), null);
    }
    if (failure != null) {
      // A stop cuts uploads off, which is no fault of their clients.
      return respond(
          null, port.limits().inFlight().isStopping() ? InFlightLimit.stopped() : failure);
    }
    body = bytes;
    if (bytes.length <= Limits.SMALL_BODY_BYTES) {
      handle();
    } else {
      handleInTurn();
    }
    return null;
  }

  /** Comes after the upload, so that a slow client does not use up the turns of others. */
  private void handleInTurn() {
    try {
      int sizeClass = Integer.highestOneBit(body.length);
      bodyTicket = port.limits().largeBodies().enter(client(), sizeClass, body.length);
    } catch (ApiException e) {
      respond(null, e);
      return;
    }
    CompletableFuture<Void> admitted = bodyTicket.admitted();
    // This may be the selector's thread, and parsing a long body would delay all connections.
    if (body.length <= Transfer.STEP_BYTES && admitted.state() == Future.State.SUCCESS) {
      handle();
    } else {
      var _ =
          admitted
              .thenRunAsync(this::handle, port.threads())
              .exceptionallyAsync(failure -> respond(null, failure), port.selector());
    }
  }

  /** Returns what tells the clients of a {@link FairQueue} apart. */
  private Object client() {
    return List.of(transport.clientAddress(), permit.userName());
  }

  CompletableFuture<Void> awaitTurn(Object kind) throws ApiException {
    if (threadTicket == null) {
      threadTicket = port.limits().threads().enter(client(), kind, 1);
    }
    return threadTicket.admitted();
  }

  void endTurn() {
    if (bodyTicket != null) {
      bodyTicket.release();
      bodyTicket = null;
    }
    if (threadTicket != null) {
      threadTicket.release();
      threadTicket = null;
    }
  }

  private void handle() {
    CompletableFuture<HttpResponse> response;
    try {
      // The body of a request without a route is not read, so its signature cannot be verified.
      if (!RouteTable.isStandIn(route) || transport.body().getLength() <= 0) {
        permit.checkAll();
      }
      // Only now, so that slow uploads do not keep other clients out.
      if (route.admission() == Route.Admission.COUNTED) {
        enterFlight();
      }
      response = route.handler().handle(request);
    } catch (IOException | RuntimeException | Error e) {
      response = CompletableFuture.failedFuture(e);
    }
    var _ = response.handle(this::respond);
  }

  private Void respond(HttpResponse response, Throwable failure) {
    leaveFlight();
    endTurn();
    try {
      send(failure == null ? response : route.api().error(request, explain(cause(failure))));
    } catch (RuntimeException | Error e) {
      end(e);
    }
    return null;
  }

  /** To its handler, a wait that lost its permit looks as if the client had disconnected. */
  private Throwable cause(Throwable failure) {
    return permit.revocation().map(Throwable.class::cast).orElse(failure);
  }

  ApiException explain(Throwable failure) {
    return switch (failure) {
      case ApiException e -> e;
      case CompletionException e when e.getCause() != null -> explain(e.getCause());
      case DeniedException e -> ApiException.denied(e);
      case JsonException e -> ApiException.badRequest(e.getMessage());
      default -> {
        port.log()
            .accept(
                "internal error in " + request.method() + " " + request.path() + ": " + failure);
        yield new ApiException(ErrorCode.INTERNAL, "internal error; see the log of this node");
      }
    };
  }

  private void send(HttpResponse response) {
    body = EMPTY;
    if (!reportsOperations && !response.isRelayed() && transport.isCounted(response.errorCode())) {
      report(route, response.errorCode());
    }
    response.headers().forEach(this::setResponseHeader);
    transport.respond(response.status());
    ResponseStream stream = new ResponseStream(transport, transfer);
    switch (response.body()) {
      case HttpResponse.Bytes _ when response.status() == HttpStatus.SWITCHING_PROTOCOLS_101 ->
          end(null); // Javalin sends this response.
      case HttpResponse.Bytes(byte[] bytes) -> {
        transfer.hold(bytes.length);
        transport.stopWatching();
        stream.sendWhole(bytes, this::end);
      }
      case HttpResponse.Stream(long memoryBytes, HttpResponse.Writer writer) -> {
        transfer.hold(memoryBytes);
        port.threads().execute(() -> write(writer, stream));
      }
    }
  }

  void reportOperation(Route own, String errorCode) {
    reportsOperations = true;
    report(own == null ? route : own, errorCode);
  }

  private void report(Route served, String errorCode) {
    if (!RouteTable.isStandIn(served)) {
      port.observer().responded(served, watch != null, System.nanoTime() - transport.beginNanos());
    }
    if (errorCode != null) {
      port.observer().failed(errorCode);
    }
  }

  private void write(HttpResponse.Writer writer, ResponseStream stream) {
    try {
      writer.writeTo(stream);
      transport.stopWatching();
      stream.finish(this::end);
    } catch (IOException | RuntimeException | Error e) {
      if (stream.isBroken()) {
        end(e);
      } else if (transport.isCommitted()) {
        var _ = explain(e); // Logs it. Only the broken connection can tell the client.
        end(e);
      } else {
        respond(null, e);
      }
    }
  }

  private void end(Throwable failure) {
    transfer.close();
    whenEnded.run();
    transport.end(failure);
  }

  void enterFlight() throws ApiException {
    port.limits().inFlight().acquire();
    inFlight++;
  }

  private void leaveFlight() {
    for (; inFlight > 0; inFlight--) {
      port.limits().inFlight().release();
    }
  }

  private static ApiException noMemory() {
    return ApiException.throttled(
        "the connections of this node have used up their share of its heap; use fewer, send"
            + " shorter headers, or raise its heap");
  }

  ApiException noRoomToWait() {
    if (!port.limits().memory().hasRoomToWait()) {
      return noMemory();
    }
    return ApiException.throttled(
        "this node has reached its limit of "
            + port.limits().maxConnections()
            + " connections; use fewer, or raise its limit of open files or its heap");
  }

  CompletableFuture<Void> startWaiting() {
    endTurn();
    leaveFlight();
    body = body.length <= HttpRequest.KEPT_BODY_BYTES ? body : EMPTY;
    transfer.releaseAll();
    return watchForDisconnect();
  }

  CompletableFuture<Void> watchForDisconnect() {
    if (watch == null) {
      CompletableFuture<Void> ended = transport.watch();
      watch = ended;
      permit.watch(() -> ended.complete(null));
    }
    return watch;
  }

  boolean isAbandoned() {
    return watch != null && watch.isDone();
  }

  boolean hasClientLeft() {
    return request.header(Transport.CLIENT_LEFT) != null
        || (watch == null ? transport.hasClientLeft() : watch.isDone());
  }

  void whenEnded(Runnable task) {
    Runnable earlier = whenEnded;
    whenEnded =
        () -> {
          earlier.run();
          task.run();
        };
  }

  void setResponseHeader(String name, String value) {
    transport.responseHeaders().put(name, value);
  }

  byte[] body() {
    return body;
  }

  Permit permit() {
    return permit;
  }

  Transfer transfer() {
    return transfer;
  }

  Port port() {
    return port;
  }
}
