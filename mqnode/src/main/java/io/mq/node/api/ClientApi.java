package io.mq.node.api;

import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
import io.javalin.http.NotFoundResponse;
import io.mq.node.http.ApiException;
import io.mq.node.http.DirectRoutes;
import io.mq.node.http.DirectRoutes.AsyncHandler;
import io.mq.node.http.HttpServer;
import io.mq.node.http.ListeningPort;
import io.mq.node.http.Transfer;
import io.mq.node.http.TransferBudget;
import io.mq.node.runtime.ReplicaPort;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/** The server on the client port. Thread-safe. */
public final class ClientApi implements AutoCloseable {

  private final InFlightLimit inFlight;
  private final TransferBudget transfers;
  private final Deadlines deadlines = new Deadlines();
  private final LongPolling polling;
  private final HttpServer server;
  private final AtomicReference<Shared> shared = new AtomicReference<>();

  /**
   * Starts the server.
   *
   * @param hostNames see {@link HttpServer#start}
   * @param maxTransferBytes memory for all request bodies and responses together
   * @param clientUrls returns the client URL of a member, if known
   * @param others adds the routes of other APIs
   * @param log gets internal errors
   */
  public ClientApi(
      ListeningPort port,
      Set<String> hostNames,
      ReplicaPort replica,
      NodeLimits limits,
      long maxTransferBytes,
      Function<NodeId, Optional<String>> clientUrls,
      OtherApis others,
      Consumer<String> log) {
    this.inFlight = new InFlightLimit(limits.maxInFlightRequests());
    this.transfers = new TransferBudget(maxTransferBytes);
    ReplicaClient client =
        new ReplicaClient(replica, limits.requestTimeoutMillis(), inFlight, deadlines, clientUrls);
    this.polling = new LongPolling(replica, transfers, limits.requestTimeoutMillis());
    this.server =
        HttpServer.start(
            "client",
            port,
            hostNames,
            (config, direct) -> {
              ForeignRoutes routes =
                  (method, path, maxBytes, handler, errors) -> {
                    Handler limited = ctx -> handle(ctx, maxBytes, handler, errors);
                    config.routes.addHttpHandler(method, path, limited);
                    direct.add(method, path, limited);
                    direct.onSiteRefused(method, path, (ctx, e) -> refuse(ctx, e, errors));
                    if (method.equals(HandlerType.GET)) {
                      // Javalin would call the GET route for HEAD, too.
                      config.routes.head(path, ClientApi::notFound);
                    }
                  };
              Routes ownRoutes = new Routes(config, direct, limits.maxBodyBytes());
              RrmqRoutes rrmq = new RrmqRoutes(client);
              rrmq.addTo(ownRoutes);
              Subscriptions subscriptions = new Subscriptions(replica, client, transfers);
              new V1Routes(client, polling, subscriptions).addTo(ownRoutes);
              String subscribe = "/v1/topics/{topic}/subscribe";
              config.routes.get(subscribe, subscriptions::subscribe);
              config.routes.head(subscribe, ClientApi::notFound);
              others.addTo(routes, client, polling);
              // Responds even if the node is busy or stopping.
              config.routes.get("/status", rrmq::status);
              // Javalin would call the GET route for HEAD, which takes a message.
              config.routes.head("/message/{topic}", ClientApi::notFound);
            },
            log);
  }

  /**
   * A port that several nodes share.
   *
   * @param end closes its connections, too
   */
  private record Shared(ListeningPort port, Runnable end) {}

  /** Adds the routes of this API, subject to the node's limits. */
  final class Routes {
    private final JavalinConfig config;
    private final DirectRoutes direct;
    private final int maxBytes;

    private Routes(JavalinConfig config, DirectRoutes direct, int maxBytes) {
      this.config = config;
      this.direct = direct;
      this.maxBytes = maxBytes;
    }

    void add(HandlerType method, String path, Handler handler) {
      config.routes.addHttpHandler(method, path, admitted(maxBytes, handler));
    }

    /** Adds a busy route to Javalin and to the {@link DirectRoutes}. */
    void addDirect(HandlerType method, String path, Handler handler) {
      add(method, path, handler);
      direct.add(method, path, admitted(maxBytes, handler));
    }

    /** Like {@link #addDirect}, for a route that needs no thread. */
    void addAsync(HandlerType method, String path, AsyncHandler handler) {
      add(method, path, handler.blocking());
      direct.addAsync(method, path, admittedAsync(maxBytes, handler));
    }
  }

  /**
   * Adds routes of an API with error responses of its own, which must respect {@link
   * ReplicaClient#inFlight}.
   */
  public interface ForeignRoutes {
    /**
     * Adds a route.
     *
     * @param maxBytes the largest request body
     */
    void add(HandlerType method, String path, int maxBytes, Handler handler, ErrorHandler errors);
  }

  /** Adds the routes of other APIs. */
  public interface OtherApis {
    /** Called once, at the start. */
    void addTo(ForeignRoutes routes, ReplicaClient replica, LongPolling polling);
  }

  /** Writes the response to a request that failed, or throws the exception. */
  public interface ErrorHandler {
    /** Handles an exception of the route or of the limits before it. */
    void handle(Context ctx, ApiException e) throws ApiException;
  }

  private void handle(Context ctx, int maxBytes, Handler handler, ErrorHandler errors)
      throws Exception {
    try (Transfer transfer = transfers.begin(ctx)) {
      try {
        if (ctx.header("Content-Length") != null || ctx.header("Transfer-Encoding") != null) {
          transfer.receive(maxBytes);
        }
        handler.handle(ctx);
      } catch (ApiException e) {
        errors.handle(ctx, e);
      }
      transfer.send();
    }
  }

  /**
   * Returns a handler for a route of this API. A request is in flight only between receiving its
   * body and sending its response, so that slow clients do not block others.
   */
  private Handler admitted(int maxBytes, Handler handler) {
    Handler admitted =
        ctx -> {
          inFlight.acquire();
          try {
            handler.handle(ctx);
          } finally {
            inFlight.release();
          }
        };
    return ctx -> handle(ctx, maxBytes, admitted, ClientApi::rethrow);
  }

  /** Like {@link #admitted}, for a request whose body has arrived already. */
  private AsyncHandler admittedAsync(int maxBytes, AsyncHandler handler) {
    return ctx -> {
      Transfer transfer = transfers.begin(ctx);
      inFlight.acquire();
      Runnable release =
          () -> {
            transfer.close();
            inFlight.release();
          };
      try {
        transfer.receive(maxBytes);
        return handler.start(ctx).whenComplete((_, _) -> release.run());
      } catch (Exception | Error e) {
        release.run();
        throw e;
      }
    };
  }

  private void refuse(Context ctx, ApiException e, ErrorHandler errors)
      throws ApiException, IOException {
    try (Transfer transfer = transfers.begin(ctx)) {
      errors.handle(ctx, e);
      transfer.send();
    }
  }

  private static void rethrow(Context ctx, ApiException e) throws ApiException {
    throw e;
  }

  private static void notFound(Context ctx) {
    throw new NotFoundResponse();
  }

  /** Accepts connections at a port that several nodes share. */
  public void share(ListeningPort port) {
    shared.set(new Shared(port, server.listenAt(port)));
  }

  /** Leaves the shared port to the other nodes. Returns false if this node did not share it. */
  public boolean leaveSharedPort() {
    Shared left = shared.getAndSet(null);
    if (left != null) {
      left.end().run();
    }
    return left != null;
  }

  /** Returns the port number. */
  public int port() {
    return server.port();
  }

  /** Returns the memory used by request bodies and responses. */
  long transferBytes() {
    return transfers.usedBytes();
  }

  /** Rejects new requests and waits for those in flight. Returns false on timeout. */
  public boolean drain(long timeoutMillis) throws InterruptedException, IOException {
    Shared ending = shared.get();
    if (ending != null) {
      ending.port().close();
    }
    return inFlight.drain(timeoutMillis);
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
