package io.mq.node.server.http;

import io.mq.node.server.auth.Authenticator;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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

  Exchange(Port port, RouteTable.Match match, Transport transport) {
    this.port = port;
    this.route = match.route();
    this.transport = transport;
    this.request = new HttpRequest(port, transport, match);
  }

  void start() {
    try {
      if (port.limits().memory().isExhausted() && !(route.access() instanceof Access.Probe)) {
        throw HttpRequest.noMemory();
      }
      if (port.users().isOpen() && !route.api().needsCredentials()) {
        CrossSiteGuard.check(request, port.hostNames());
      } else {
        CrossSiteGuard.checkAuthenticated(request);
      }
      if (mayChangeByGet()) {
        CrossSiteGuard.checkChangingGet(request);
      }
      request.permit().checkHeaders();
      route.api().authenticate(request);
    } catch (RuntimeException e) {
      respond(null, e);
      return;
    }
    if (RouteTable.isStandIn(route)) {
      handle();
    } else {
      var _ =
          RequestBody.read(transport.body(), route.maxBodyBytes(), request.memory())
              .handle(this::received);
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
    request.setBody(bytes);
    if (bytes.length <= Limits.SMALL_BODY_BYTES) {
      handle();
    } else {
      handleInTurn();
    }
    return null;
  }

  /** Comes after the upload, so that a slow client does not use up the turns of others. */
  private void handleInTurn() {
    CompletableFuture<Void> admitted;
    try {
      admitted = request.awaitTurnOfBody();
    } catch (ApiException e) {
      respond(null, e);
      return;
    }
    // This may be the selector's thread, and parsing a long body would delay all connections.
    if (request.body().length <= Transfer.STEP_BYTES && admitted.state() == Future.State.SUCCESS) {
      handle();
    } else {
      var _ =
          admitted
              .thenRunAsync(this::handle, port.threads())
              .exceptionallyAsync(failure -> respond(null, failure), port.selector());
    }
  }

  private void handle() {
    CompletableFuture<HttpResponse> response;
    try {
      // The body of a request without a route is not read, so its signature cannot be verified.
      if (!RouteTable.isStandIn(route) || transport.body().getLength() <= 0) {
        request.permit().checkAll();
      }
      // Only now, so that slow uploads do not keep other clients out.
      if (route.admission() == Route.Admission.COUNTED) {
        request.admitOneMore();
      }
      response = route.handler().handle(request);
    } catch (IOException | RuntimeException | Error e) {
      response = CompletableFuture.failedFuture(e);
    }
    var _ = response.handle(this::respond);
  }

  private Void respond(HttpResponse response, Throwable failure) {
    request.leaveFlight();
    request.endTurn();
    try {
      send(
          failure == null ? response : route.api().error(request, request.explain(cause(failure))));
    } catch (RuntimeException | Error e) {
      request.end(e);
    }
    return null;
  }

  /** To its handler, a wait that lost its permit looks as if the client had disconnected. */
  private Throwable cause(Throwable failure) {
    return request.permit().revocation().map(Throwable.class::cast).orElse(failure);
  }

  private void send(HttpResponse response) {
    request.setBody(HttpRequest.EMPTY);
    request.report(response);
    Transfer transfer = request.memory();
    response.headers().forEach(request::setResponseHeader);
    transport.respond(response.status());
    ResponseStream stream = new ResponseStream(transport, transfer);
    switch (response.body()) {
      case HttpResponse.Bytes _ when response.status() == HttpStatus.SWITCHING_PROTOCOLS_101 ->
          request.end(null); // Javalin sends this response.
      case HttpResponse.Bytes(byte[] bytes) -> {
        transfer.hold(bytes.length);
        transport.stopWatching();
        stream.sendWhole(bytes, request::end);
      }
      case HttpResponse.Stream(long memoryBytes, HttpResponse.Writer writer) -> {
        transfer.hold(memoryBytes);
        port.threads().execute(() -> write(writer, stream));
      }
    }
  }

  private void write(HttpResponse.Writer writer, ResponseStream stream) {
    try {
      writer.writeTo(stream);
      transport.stopWatching();
      stream.finish(request::end);
    } catch (IOException | RuntimeException | Error e) {
      if (stream.isBroken()) {
        request.end(e);
      } else if (transport.isCommitted()) {
        var _ = request.explain(e); // Logs it. Only the broken connection can tell the client.
        request.end(e);
      } else {
        respond(null, e);
      }
    }
  }
}
