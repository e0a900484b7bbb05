package io.mq.node.server.api;

import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.forward.Forwarder;
import io.mq.node.server.http.HttpServer;
import io.mq.node.server.http.Limits;
import io.mq.node.server.http.ListeningPort;
import io.mq.node.server.http.RequestObserver;
import io.mq.node.server.http.Route;
import io.mq.node.server.loop.ReplicaPort;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/** The server on the client port. Thread-safe. */
public final class ClientApi implements AutoCloseable {

  private final Limits portLimits;
  private final Deadlines deadlines = new Deadlines();
  private final LongPolling polling;
  private final List<Route> routes;
  private final HttpServer server;
  private final AtomicReference<Shared> shared = new AtomicReference<>();

  /**
   * Starts the server.
   *
   * @param hostNames see {@link HttpServer#HttpServer}
   * @param maxTransferBytes memory for all request bodies and responses together
   * @param clientUrls returns the client URL of a member, if known
   * @param others returns the routes of other APIs
   * @param log gets internal errors
   */
  public ClientApi(
      ListeningPort port,
      Set<String> hostNames,
      Authenticator users,
      ReplicaPort replica,
      NodeLimits limits,
      long maxTransferBytes,
      Function<NodeId, Optional<String>> clientUrls,
      Forwarder forwarder,
      OtherApis others,
      RequestObserver observer,
      Consumer<String> log) {
    this.portLimits = Limits.of(limits.maxInFlightRequests(), maxTransferBytes);
    int timeoutMillis = limits.requestTimeoutMillis();
    ReplicaClient client =
        new ReplicaClient(replica, timeoutMillis, portLimits.inFlight(), deadlines, clientUrls);
    this.polling = new LongPolling(replica, timeoutMillis);
    Subscriptions subscriptions = new Subscriptions(replica, client);
    List<Route> routes = new ArrayList<>();
    for (Route route : new RrmqRoutes(client, limits.maxBodyBytes()).routes()) {
      routes.add(OwnHeaders.guardRrmq(route));
    }
    routes.addAll(new V1Routes(client, polling, subscriptions, limits.maxBodyBytes()).routes());
    // The routes that do not count as in flight need no replica, and so no leader.
    routes.replaceAll(route ->
        route.admission() == Route.Admission.EXEMPT
            ? route
            : forwarder.around(route, request -> V1Routes.mayWait(route, request)));
    routes.add(OpenApi.route(limits.maxBodyBytes()));
    routes.addAll(others.routes(client, polling, users));
    this.routes = List.copyOf(routes);
    this.server =
        new HttpServer("client", port, hostNames, users, routes, portLimits, observer, log);
  }

  /**
   * A port that several nodes share.
   *
   * @param end closes its connections, too
   */
  private record Shared(ListeningPort port, Runnable end) {}

  /** The other APIs on the client port. */
  public interface OtherApis {
    /** Returns their routes. Called once, at the start. */
    List<Route> routes(ReplicaClient replica, LongPolling polling, Authenticator users);
  }

  /** Accepts connections at a port that several nodes share. */
  public void share(ListeningPort port) {
    shared.set(new Shared(port, server.listenAt(port)));
  }

  /** Leaves the shared port to the other nodes. */
  public void leaveSharedPort() {
    Shared left = shared.getAndSet(null);
    if (left != null) {
      left.end().run();
    }
  }

  /** Returns the server, to which followers forward requests. */
  public HttpServer server() {
    return server;
  }

  /** Returns the table of routes. */
  public List<Route> routes() {
    return routes;
  }

  /** Returns the port number. */
  public int port() {
    return server.port();
  }

  /** Returns the limits of the port. */
  public Limits limits() {
    return portLimits;
  }

  /** Rejects new requests and waits for those in flight. Returns false on timeout. */
  public boolean drain(long timeoutMillis) throws InterruptedException, IOException {
    Shared ending = shared.get();
    if (ending != null) {
      ending.port().close();
    }
    return portLimits.inFlight().drain(timeoutMillis);
  }

  /**
   * Waits for the responses to requests that wait for messages, which {@link #drain} does not
   * count. Call this when the replica has ended their waits. Returns false on timeout.
   */
  public boolean awaitLongPolls(long timeoutMillis) throws InterruptedException {
    return polling.awaitResponses(timeoutMillis);
  }

  @Override
  public void close() {
    server.close();
    deadlines.close();
  }
}
