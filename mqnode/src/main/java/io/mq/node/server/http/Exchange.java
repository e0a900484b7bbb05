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
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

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
  private final Request jetty;
  private final Response out;
  private final Callback done;
  private final HttpRequest request;
  private final Permit permit;
  private final Transfer transfer;
  private byte[] body = EMPTY;
  private int inFlight;
  private boolean reportsOperations;
  private boolean countsAsWaiting;
  private DisconnectWatch watch;
  private FairQueue.Ticket bodyTicket;
  private FairQueue.Ticket threadTicket;
  private Runnable whenEnded = () -> {};

  /** Creates an exchange that completes {@code done} at its end. */
  Exchange(Port port, RouteTable.Match match, Request jetty, Response out, Callback done) {
    this.port = port;
    this.route = match.route();
    this.jetty = jetty;
    this.out = out;
    this.done = done;
    this.request = new HttpRequest(this, jetty, match);
    this.permit = new Permit(port.users(), route.access(), request);
    this.transfer = port.limits().transfers().begin(this::disconnect);
  }

  void start() {
    // A handler may take longer than the idle timeout, which still ends reads and writes.
    jetty.addIdleTimeoutListener(_ -> false);
    try {
      if (port.users().isOpen() && !route.api().needsCredentials()) {
        CrossSiteGuard.check(request, port.hostNames());
      } else {
        CrossSiteGuard.checkAuthenticated(request);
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
      var _ = RequestBody.read(jetty, route.maxBodyBytes(), transfer).handle(this::received);
    }
  }

  private Void received(byte[] bytes, Throwable failure) {
    if (failure != null) {
      return respond(null, failure);
    }
    body = bytes;
    if (bytes.length > 0) {
      request
          .contentEncoding()
          .ifPresent(
              label ->
                  request.warn("used the body as sent, ignoring Content-Encoding", List.of(label)));
    }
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
    // A connection that was reset at once has no address.
    return List.of(String.valueOf(Request.getRemoteAddr(jetty)), permit.userName());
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
      if (!RouteTable.isStandIn(route) || jetty.getLength() <= 0) {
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
    if (!reportsOperations) {
      report(route, response.errorCode());
    }
    out.setStatus(response.status());
    response.headers().forEach(this::setResponseHeader);
    if (!jetty.consumeAvailable()) {
      // The rest of a rejected body is still on its way, and will not be read.
      out.getHeaders().put(HttpHeader.CONNECTION, "close");
    } else if (port.limits().connections().isCrowded()
        && response.status() != HttpStatus.SWITCHING_PROTOCOLS_101) {
      whenEnded(this::disconnect); // Jetty would wait for the client to close its half.
      out.getHeaders().put(HttpHeader.CONNECTION, "close");
    }
    ResponseStream stream = new ResponseStream(out, transfer);
    switch (response.body()) {
      case HttpResponse.Bytes _ when response.status() == HttpStatus.SWITCHING_PROTOCOLS_101 ->
          end(null); // Javalin sends this response.
      case HttpResponse.Bytes(byte[] bytes) -> {
        transfer.hold(bytes.length);
        stopWatching();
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
      port.observer()
          .responded(served, watch != null, System.nanoTime() - jetty.getBeginNanoTime());
    }
    if (errorCode != null) {
      port.observer().failed(errorCode);
    }
  }

  private void write(HttpResponse.Writer writer, ResponseStream stream) {
    try {
      writer.writeTo(stream);
      stopWatching();
      stream.finish(this::end);
    } catch (IOException | RuntimeException | Error e) {
      if (stream.isBroken()) {
        end(e);
      } else if (out.isCommitted()) {
        var _ = explain(e); // Logs it. Only the broken connection can tell the client.
        end(e);
      } else {
        respond(null, e);
      }
    }
  }

  private void end(Throwable failure) {
    transfer.close();
    endWait();
    whenEnded.run();
    if (failure == null) {
      done.succeeded();
    } else {
      disconnect();
      done.failed(new Request.Handler.AbortException(failure));
    }
  }

  private void disconnect() {
    jetty.getConnectionMetaData().getConnection().getEndPoint().close();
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

  boolean tryWait() {
    endWait();
    countsAsWaiting = port.limits().connections().tryWait();
    return countsAsWaiting;
  }

  private void endWait() {
    if (countsAsWaiting) {
      countsAsWaiting = false;
      port.limits().connections().endWait();
    }
  }

  ApiException noRoomToWait() {
    return ApiException.throttled(
        "this node has reached its limit of "
            + port.limits().maxConnections()
            + " connections; use fewer, or raise its limit of open files or its heap");
  }

  CompletableFuture<Void> startWaiting() {
    endTurn();
    leaveFlight();
    body = EMPTY;
    transfer.releaseAll();
    return watchForDisconnect();
  }

  CompletableFuture<Void> watchForDisconnect() {
    if (watch == null) {
      watch = DisconnectWatch.start(jetty.getConnectionMetaData().getConnection());
      CompletableFuture<Void> ended = watch.disconnected();
      permit.watch(() -> ended.complete(null));
    }
    return watch.disconnected();
  }

  /** Lets Jetty read the connection again, which it does as soon as the response has ended. */
  private void stopWatching() {
    if (watch != null && !watch.stop()) {
      // The client must send its next requests again, on another connection.
      if (out.isCommitted()) {
        whenEnded(this::disconnect);
      } else {
        out.getHeaders().put(HttpHeader.CONNECTION, "close");
      }
    }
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
    out.getHeaders().put(name, value);
  }

  void addResponseHeader(String name, String value) {
    out.getHeaders().add(name, value);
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
