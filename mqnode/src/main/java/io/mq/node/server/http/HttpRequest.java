package io.mq.node.server.http;

import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.auth.Caller;
import io.mq.node.server.auth.DeniedException;
import io.mq.node.server.auth.ReceivedRequest;
import io.mq.node.server.tls.Certificates;
import io.mq.shared.json.JsonException;
import io.mq.shared.wire.ErrorCode;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.HostPort;

/**
 * A request as its handler sees it, with its share of the limits of the port. Valid until the
 * response is sent, and used by one thread at a time.
 */
public final class HttpRequest implements ReceivedRequest {

  static final byte[] EMPTY = {};

  private static final Pattern WILDCARD_HOST =
      Pattern.compile("(?<=//)(0\\.0\\.0\\.0|\\[[0:]+])(?=:)");

  private static final Pattern MILLIS = Pattern.compile("[0-9]{1,9}");

  /**
   * A request that waits keeps a body of this size, so that it can be repeated at another leader.
   */
  public static final int KEPT_BODY_BYTES = 1 << 10;

  private final Exchange.Port port;
  private final Transport transport;
  private final Transport.Head head;
  private final RouteTable.Match match;
  private final Permit permit;
  private final Transfer transfer;
  private byte[] body = EMPTY;
  private int inFlight;
  private boolean reportsOperations;
  private CompletableFuture<Void> watch;
  private FairQueue.Ticket bodyTicket;
  private FairQueue.Ticket threadTicket;
  private Runnable whenEnded = () -> {};
  private Map<String, Optional<String>> queryFields;
  private List<String> queryNames;
  private long waitedMillis;

  HttpRequest(Exchange.Port port, Transport transport, RouteTable.Match match) {
    this.port = port;
    this.transport = transport;
    this.head = transport.head();
    this.match = match;
    this.permit = new Permit(port.users(), match.route().access(), this);
    this.transfer = port.limits().transfers().begin(transport::disconnect);
  }

  @Override
  public String method() {
    return head.method();
  }

  /** Returns the URL at which the client has called this port, perhaps through a proxy. */
  public String publicUrl() {
    return PublicUrl.of(isSecure(), this::header);
  }

  /** Returns true if the connection uses TLS. */
  public boolean isSecure() {
    return head.isSecure();
  }

  /**
   * Returns the URL of a node for this client: with TLS, if the client uses that here. Nodes that
   * know each other by a wildcard address run on one machine, so the client reaches all of them at
   * the host that it has called.
   */
  public String urlOf(String nodeUrl) {
    String host = HostPort.normalizeHost(transport.serverName());
    String url = WILDCARD_HOST.matcher(nodeUrl).replaceFirst(Matcher.quoteReplacement(host));
    return isSecure() ? url.replaceFirst("^http:", "https:") : url;
  }

  /** Returns the certificate of the client, which the handshake has verified. */
  public Optional<X509Certificate> clientCertificate() {
    EndPoint.SslSessionData session =
        transport
            .direct()
            .map(it -> it.getConnectionMetaData().getConnection().getEndPoint().getSslSessionData())
            .orElse(null);
    X509Certificate[] chain = session == null ? null : session.peerCertificates();
    return chain == null || chain.length == 0 ? Optional.empty() : Optional.of(chain[0]);
  }

  /** Returns the common name in the {@link #clientCertificate}. */
  @Override
  public Optional<String> clientCertificateName() {
    return clientCertificate().flatMap(Certificates::commonName);
  }

  @Override
  public String path() {
    return head.path();
  }

  @Override
  public String query() {
    return head.query();
  }

  /** Returns the path with the query string, to repeat the request at another node. */
  public String target() {
    return query() == null ? path() : path() + "?" + query();
  }

  /** Returns a parameter that the route's path names, decoded. */
  public String pathParam(String name) throws ApiException {
    return match.parameter(name);
  }

  /** Returns the first value of a parameter in the query string, or null. */
  public String queryParam(String name) throws ApiException {
    if (!queryFields().containsKey(name)) {
      return null;
    }
    return queryFields()
        .get(name)
        .orElseThrow(() ->
            ApiException.badRequest("invalid percent-encoding in the query string " + query()));
  }

  /** Returns the names of the parameters in the query string, each as often as it occurs. */
  public List<String> queryNames() {
    queryFields();
    return queryNames;
  }

  /** A value that cannot be decoded is empty. It is an error only if the route reads it. */
  private Map<String, Optional<String>> queryFields() {
    if (queryFields == null) {
      queryFields = new LinkedHashMap<>();
      queryNames = new ArrayList<>();
      for (String pair : query() == null ? new String[0] : query().split("&", -1)) {
        String[] parts = pair.split("=", 2);
        if (!pair.isEmpty()) {
          String name = decode(parts[0]).orElse(parts[0]);
          queryNames.add(name);
          queryFields.putIfAbsent(name, decode(parts.length == 2 ? parts[1] : ""));
        }
      }
    }
    return queryFields;
  }

  private static Optional<String> decode(String field) {
    byte[] bytes = field.getBytes(StandardCharsets.UTF_8);
    return PercentEncoding.field(bytes, 0, bytes.length);
  }

  @Override
  public String header(String name) {
    return head.headers().get(name);
  }

  /** Returns the names of the headers with a prefix in any case, each as often as it occurs. */
  public List<String> headerNames(String prefix) {
    List<String> names = new ArrayList<>();
    for (HttpField field : head.headers()) {
      if (field.getName().regionMatches(true, 0, prefix, 0, prefix.length())) {
        names.add(field.getName());
      }
    }
    return names;
  }

  /** Returns the body. It is empty before the handler is called. A wait may drop it. */
  @Override
  public byte[] body() {
    return body;
  }

  void setBody(byte[] bytes) {
    body = bytes;
  }

  Permit permit() {
    return permit;
  }

  /** Returns who sent the request. Its route's {@link Access} has been checked. */
  public Caller caller() {
    return permit.caller();
  }

  /**
   * Checks rights that the route cannot state. If the request waits, they are checked again
   * whenever the users change.
   */
  public void require(Access.Check check) throws DeniedException {
    permit.require(check);
  }

  /**
   * Returns the headers that tell another node who sent the request and whether that client has
   * left, besides the request's own.
   */
  public Map<String, String> forwardingHeaders() {
    Map<String, String> headers = permit.forwardingHeaders();
    if (hasClientLeft()) {
      headers = new LinkedHashMap<>(headers);
      headers.put(Transport.CLIENT_LEFT, "true");
    }
    return headers;
  }

  /** Returns true if the client connects from a loopback address. */
  public boolean isFromLoopback() {
    return transport
                .direct()
                .map(it -> it.getConnectionMetaData().getRemoteSocketAddress())
                .orElse(null)
            instanceof InetSocketAddress from
        && from.getAddress().isLoopbackAddress();
  }

  /** Sets an attribute of the WebSocket that this request opens. */
  public void setAttribute(String name, Object value) {
    transport.direct().orElseThrow().setAttribute(name, value);
  }

  /** Sets a header that the response gets even if it is an error. */
  public void setResponseHeader(String name, String value) {
    transport.responseHeaders().put(name, value);
  }

  /**
   * Counts an operation of this request as in flight, until the response is ready. The first one is
   * counted before the handler is called.
   *
   * @throws ApiException BUSY or STOPPING if it is not admitted
   */
  public void admitOneMore() throws ApiException {
    port.limits().inFlight().acquire();
    inFlight++;
  }

  void leaveFlight() {
    for (; inFlight > 0; inFlight--) {
      port.limits().inFlight().release();
    }
  }

  /** Returns the error with which this request would end if its handler threw {@code failure}. */
  public ApiException explain(Throwable failure) {
    return switch (failure) {
      case ApiException e -> e;
      case CompletionException e when e.getCause() != null -> explain(e.getCause());
      case DeniedException e -> ApiException.denied(e);
      case JsonException e -> ApiException.badRequest(e.getMessage());
      default -> {
        port.log().accept("internal error in " + method() + " " + path() + ": " + failure);
        yield new ApiException(ErrorCode.INTERNAL, "internal error; see the log of this node");
      }
    };
  }

  /**
   * Reports one of several operations to the metrics, which then do not count the request itself.
   *
   * @param route the operation's standalone route, or null if it has none
   * @param failure null if it succeeded
   */
  public void reportOperation(Route route, ApiException failure) {
    reportsOperations = true;
    report(
        route == null ? match.route() : route,
        failure == null ? null : ErrorResponses.codeOf(failure).name());
  }

  /** Reports the response to the metrics, unless it is counted elsewhere. */
  void report(HttpResponse response) {
    if (!reportsOperations && !response.isRelayed() && transport.isCounted(response.errorCode())) {
      report(match.route(), response.errorCode());
    }
  }

  private void report(Route served, String errorCode) {
    if (!RouteTable.isStandIn(served)) {
      port.observer().responded(served, watch != null, System.nanoTime() - head.beginNanos());
    }
    if (errorCode != null) {
      port.observer().failed(errorCode);
    }
  }

  /** Returns the memory of this request, in which to reserve that of the response. */
  public Transfer memory() {
    return transfer;
  }

  /** Returns the cheapest executor to complete a response on. Its tasks must not block. */
  public Executor selector() {
    return port.selector();
  }

  /** Returns the executor for tasks that may block. */
  public Executor threads() {
    return port.threads();
  }

  /** Runs a task that may block on a virtual thread. */
  public <T> CompletableFuture<T> onThread(Callable<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    port.threads()
        .execute(() -> {
          try {
            result.complete(task.call());
          } catch (Exception | Error e) {
            result.completeExceptionally(e);
          }
        });
    return result;
  }

  /**
   * Runs a task in the request's turn. The task must not block, but may go on {@link #onThread}.
   * The turn lasts until the response, {@link #startWaiting} or {@link #endTurn}. A request that
   * gets none is {@linkplain ApiException#isThrottled throttled}.
   *
   * @param kind requests of one client and kind wait behind each other, and others pass them
   */
  public <T> CompletableFuture<T> inTurn(Object kind, Supplier<CompletableFuture<T>> task)
      throws ApiException {
    if (threadTicket == null) {
      threadTicket = port.limits().threads().enter(client(), kind, 1);
    }
    // The response ends the turn on the selector's thread. The threads can thus not outrun the
    // selector, and take the processors that it needs for all other clients.
    return threadTicket
        .admitted()
        .thenCompose(_ -> task.get())
        .whenCompleteAsync((_, _) -> {}, selector());
  }

  /** Completes at the turn of a large body, which lasts as long as that of {@link #inTurn}. */
  CompletableFuture<Void> awaitTurnOfBody() throws ApiException {
    int sizeClass = Integer.highestOneBit(body.length);
    bodyTicket = port.limits().largeBodies().enter(client(), sizeClass, body.length);
    return bodyTicket.admitted();
  }

  /** Returns what tells the clients of a {@link FairQueue} apart. */
  private Object client() {
    return List.of(transport.clientAddress(), permit.userName());
  }

  /** Gives up the turn before a wait that keeps the request's body. */
  public void endTurn() {
    if (bodyTicket != null) {
      bodyTicket.release();
      bodyTicket = null;
    }
    if (threadTicket != null) {
      threadTicket.release();
      threadTicket = null;
    }
  }

  /**
   * Asks whether the request may keep its connection for a long wait. If not, it should be served
   * if that is possible at once, and otherwise fail with {@link #noRoomToWait}.
   */
  public boolean tryWait() {
    return transport.tryWait();
  }

  static ApiException noMemory() {
    return ApiException.throttled(
        "the connections of this node have used up their share of its heap; use fewer, send"
            + " shorter headers, or raise its heap");
  }

  /** Returns the refusal of a request that would have to wait, but may not. */
  public ApiException noRoomToWait() {
    if (!port.limits().memory().hasRoomToWait()) {
      return noMemory();
    }
    return ApiException.throttled(
        "this node has reached its limit of "
            + port.limits().maxConnections()
            + " connections; use fewer, or raise its limit of open files or its heap");
  }

  /**
   * Begins a wait that may be long. From now on the request is not in flight, holds no memory, and
   * ends if the client closes its half of the connection.
   *
   * @return completes if the client disconnects or loses its rights, on a thread that must not
   *     block
   */
  public CompletableFuture<Void> startWaiting() {
    endTurn();
    leaveFlight();
    body = body.length <= KEPT_BODY_BYTES ? body : EMPTY;
    transfer.releaseAll();
    return watchForDisconnect();
  }

  /** Like {@link #startWaiting}, but the request keeps its body and may be repeated. */
  public CompletableFuture<Void> watchForDisconnect() {
    if (watch == null) {
      CompletableFuture<Void> ended = transport.watch();
      watch = ended;
      permit.watch(() -> ended.complete(null));
    }
    return watch;
  }

  /** Runs a task when the response has been sent or has failed. The task must not block. */
  public void whenEnded(Runnable task) {
    Runnable earlier = whenEnded;
    whenEnded =
        () -> {
          earlier.run();
          task.run();
        };
  }

  /** Gives back the memory, and runs the tasks of {@link #whenEnded}. */
  void end(Throwable failure) {
    transfer.close();
    whenEnded.run();
    transport.end(failure);
  }

  /** Returns true if the client of a request that waits has left, or has lost its rights. */
  public boolean isAbandoned() {
    return watch != null && watch.isDone();
  }

  /**
   * Fails if the client has closed its connection. Call it just before removing messages, which
   * would otherwise reach no one.
   */
  public void requireClient() throws ApiException {
    if (hasClientLeft()) {
      throw ApiException.badRequest(
          "the client has closed its side of the connection, so the request had no effect; keep"
              + " the connection open until the response has arrived");
    }
  }

  private boolean hasClientLeft() {
    return header(Transport.CLIENT_LEFT) != null
        || (watch == null ? transport.hasClientLeft() : watch.isDone());
  }

  /** Returns the request as it has arrived, to pass it on. */
  public Transport transport() {
    return transport;
  }

  /**
   * Returns how long the request has waited for messages at earlier leaders. A follower says so in
   * a header.
   */
  public long waitedMillis() {
    String told = header(Authenticator.FORWARDED);
    return told != null && MILLIS.matcher(told).matches() ? Long.parseLong(told) : waitedMillis;
  }

  /** Adds to {@link #waitedMillis}. */
  public void waited(long millis) {
    waitedMillis += millis;
  }
}
