package io.mq.node.server.http;

import io.javalin.Javalin;
import io.javalin.compression.CompressionStrategy;
import io.javalin.config.JavalinConfig;
import io.mq.node.server.auth.Authenticator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.eclipse.jetty.http.UriCompliance.Violation;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.component.LifeCycle;

/** The server of one port: Javalin, with {@link HotRoutes} in front of it. */
public final class HttpServer implements AutoCloseable {

  private static final long IDLE_MILLIS = 60_000;

  /** The system default would buffer megabytes for each client that does not read. */
  private static final int SEND_BUFFER_BYTES = 256 << 10;

  private static final int SESSION_SECONDS = 60;

  /** The difference in size between the buffers of two of Jetty's pools. */
  private static final int POOL_STEP_BYTES = 4 << 10;

  private final Javalin javalin;
  private final RequestThreads virtualThreads = new RequestThreads();
  private final ListeningPort port;
  private final RouteTable table;
  private final Exchange.Port shared;

  /** Starts a server without users, whose APIs decide alone who may call them. */
  public static HttpServer start(
      String name,
      ListeningPort port,
      Set<String> hostNames,
      List<Route> routes,
      Limits limits,
      Consumer<String> log) {
    return new HttpServer(
        name, port, hostNames, Authenticator.OPEN, routes, limits, RequestObserver.NONE, log);
  }

  /**
   * Starts a server that reports its responses.
   *
   * @param name of its threads
   * @param hostNames that requests may be sent to, besides IP addresses and private names
   * @param users decide who may call the routes
   * @param routes all routes of the port
   * @param log gets internal errors
   */
  public HttpServer(
      String name,
      ListeningPort port,
      Set<String> hostNames,
      Authenticator users,
      List<Route> routes,
      Limits limits,
      RequestObserver observer,
      Consumer<String> log) {
    this.port = port;
    ServerThreads threads = new ServerThreads(name, virtualThreads);
    this.table = new RouteTable(routes);
    this.shared =
        new Exchange.Port(
            hostNames, users, limits, virtualThreads, threads::onSelector, observer, log);
    boolean requiresTls = port.tls().filter(PortTls::isRequired).isPresent();
    this.javalin =
        Javalin.create(config -> {
          configure(config, threads);
          config.jetty.addConnector((server, http) -> open(server, http, port, port.tls(), limits));
          config.jetty.modifyServer(server -> {
            server.setDynamic(false); // Or Jetty assumes that handlers block.
            server.setHandler(new HotRoutes(table, shared, requiresTls));
            server.setErrorHandler(ErrorResponses::jettyError);
          });
          new JavalinRoutes(table, shared, new RoutingLock()).install(routes, config);
        });
    javalin.start();
    Server server = javalin.jettyServer().server();
    limits.connections().start(server);
    threads.useSelectorOf((ServerConnector) server.getConnectors()[0]);
    port.tls().ifPresent(tls -> tls.node().afterGrace(() -> tls.closeUntrusted(server)));
  }

  private static void configure(JavalinConfig config, ServerThreads threads) {
    config.startup.showJavalinBanner = false;
    config.startup.showOldJavalinVersionWarning = false;
    config.startup.startupWatcherEnabled = false;
    // Bodies are small and clients are near.
    config.http.compressionStrategy = CompressionStrategy.NONE;
    config.jetty.threadPool = threads;
    config.jetty.modifyHttpConfiguration(http -> {
      // The non-standard %u0041 cannot be decoded.
      http.setUriCompliance(http.getUriCompliance().without("mq", Violation.UTF16_ENCODINGS));
      // Jetty keeps a pool for each size of buffer, and searches it from the start. With the
      // size of a request's buffer, each response would pass those of all requests in flight.
      http.setResponseHeaderSize(http.getInputBufferSize() + POOL_STEP_BYTES);
    });
    // Topics may contain slashes, sent as %2F.
    config.jetty.modifyServletContextHandler(handler -> {
      handler.setErrorHandler(ErrorResponses::jettyError);
      handler.getServletHandler().setDecodeAmbiguousURIs(true);
      // Javalin creates a session for each WebSocket; let these expire soon.
      handler.getSessionHandler().setMaxInactiveInterval(SESSION_SECONDS);
      // No client returns to its session, and parsed cookies take 25 times their length.
      handler.getSessionHandler().setUsingCookies(false);
    });
  }

  private static Connector open(
      Server server,
      HttpConfiguration http,
      ListeningPort port,
      Optional<PortTls> tls,
      Limits limits) {
    HttpConnectionFactory plain = MeteredParser.connections(http);
    ConnectionFactory[] protocols =
        tls.isPresent() ? tls.get().around(plain) : new ConnectionFactory[] {plain};
    ServerConnector connector = new FairConnector(server, limits.memory(), protocols);
    tls.ifPresent(connector::addBean);
    connector.addBean(limits.connections());
    connector.setIdleTimeout(IDLE_MILLIS);
    connector.setAcceptedSendBufferSize(SEND_BUFFER_BYTES);
    try {
      connector.open(port.channel());
    } catch (IOException e) {
      throw new UncheckedIOException("the port was closed", e);
    }
    return connector;
  }

  /**
   * Accepts connections at another port, too, with TLS if the first one has it.
   *
   * @return closes that port and its connections
   */
  public Runnable listenAt(ListeningPort more) {
    Server server = javalin.jettyServer().server();
    HttpConfiguration http =
        server
            .getConnectors()[0]
            .getConnectionFactory(HttpConnectionFactory.class)
            .getHttpConfiguration();
    Connector connector = open(server, http, more, port.tls(), shared.limits());
    server.addConnector(connector);
    try {
      connector.start();
    } catch (Exception e) {
      throw new IllegalStateException("cannot accept connections at port " + more.port(), e);
    }
    return () -> {
      LifeCycle.stop(connector);
      server.removeConnector(connector);
    };
  }

  /** Serves a request that another node has received. Does not block. */
  public void serve(Transport forwarded) {
    Transport.Head head = forwarded.head();
    new Exchange(shared, table.match(head.method(), head.path()), forwarded).start();
  }

  /** See {@link HttpRequest#selector}. */
  public Executor selector() {
    return shared.selector();
  }

  /** Returns the port number. */
  public int port() {
    return port.port();
  }

  /** Closes the port and all connections, without waiting for requests in flight. */
  @Override
  public void close() {
    javalin.stop();
    shared.limits().connections().stop();
    virtualThreads.stop();
  }
}
