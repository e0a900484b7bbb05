package io.mq.node.http;

import io.javalin.Javalin;
import io.javalin.compression.CompressionStrategy;
import io.javalin.config.JavalinConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.eclipse.jetty.http.UriCompliance.Violation;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/** A Javalin server. Requests run on virtual threads, so routes may block. */
public final class HttpServer implements AutoCloseable {

  private static final int PLATFORM_THREADS = 16;
  private static final long IDLE_MILLIS = 60_000;

  /** The system default would buffer megabytes for each client that does not read. */
  private static final int SEND_BUFFER_BYTES = 256 << 10;

  private static final int SESSION_SECONDS = 60;

  /**
   * Cache line size divided by reference size. Without this property Jetty asks JMX for it, which
   * delays the start by 100 ms.
   */
  private static final String REFERENCES_PER_CACHE_LINE =
      "org.eclipse.jetty.util.referencesPerCacheLine";

  static {
    if (System.getProperty(REFERENCES_PER_CACHE_LINE) == null) {
      System.setProperty(REFERENCES_PER_CACHE_LINE, Integer.toString(64 / 4));
    }
  }

  private final Javalin javalin;
  private final DirectRoutes direct;
  private final ExecutorService virtualThreads;
  private final int port;

  private HttpServer(
      Javalin javalin, DirectRoutes direct, ExecutorService virtualThreads, int port) {
    this.javalin = javalin;
    this.direct = direct;
    this.virtualThreads = virtualThreads;
    this.port = port;
  }

  /**
   * Starts a server.
   *
   * @param name of its threads
   * @param hostNames that requests may be sent to, besides {@code localhost} and IP addresses
   * @param routes adds the routes
   * @param log gets internal errors
   */
  public static HttpServer start(
      String name,
      ListeningPort port,
      Set<String> hostNames,
      Consumer<JavalinConfig> routes,
      Consumer<String> log) {
    return start(name, port, hostNames, (config, _) -> routes.accept(config), log);
  }

  /** Starts a server with {@link DirectRoutes}. */
  public static HttpServer start(
      String name,
      ListeningPort port,
      Set<String> hostNames,
      BiConsumer<JavalinConfig, DirectRoutes> routes,
      Consumer<String> log) {
    ExecutorService virtualThreads = Executors.newVirtualThreadPerTaskExecutor();
    ErrorResponses errors = new ErrorResponses(log);
    CrossSiteGuard guard = new CrossSiteGuard(hostNames);
    DirectRoutes direct = new DirectRoutes(guard, errors, virtualThreads);
    Javalin javalin =
        Javalin.create(
            config -> {
              configure(config, name, virtualThreads);
              config.jetty.addConnector(
                  (server, http) -> open(direct.connector(server, http), port));
              errors.install(config);
              config.routes.before(guard);
              config.routes.wsBeforeUpgrade(guard);
              routes.accept(config, direct);
            });
    javalin.start();
    return new HttpServer(javalin, direct, virtualThreads, port.port());
  }

  private static void configure(JavalinConfig config, String name, ExecutorService virtualThreads) {
    config.startup.showJavalinBanner = false;
    config.startup.showOldJavalinVersionWarning = false;
    config.startup.startupWatcherEnabled = false;
    // Bodies are small and clients are near.
    config.http.compressionStrategy = CompressionStrategy.NONE;
    QueuedThreadPool threads = new QueuedThreadPool(PLATFORM_THREADS, 4);
    threads.setName(name);
    threads.setVirtualThreadsExecutor(virtualThreads);
    config.jetty.threadPool = threads;
    // Javalin cannot decode the non-standard %u0041.
    config.jetty.modifyHttpConfiguration(
        http ->
            http.setUriCompliance(
                http.getUriCompliance().without("mq", Violation.UTF16_ENCODINGS)));
    // Topics may contain slashes, sent as %2F.
    config.jetty.modifyServletContextHandler(
        handler -> {
          handler.getServletHandler().setDecodeAmbiguousURIs(true);
          // Javalin creates a session for each WebSocket; let these expire soon.
          handler.getSessionHandler().setMaxInactiveInterval(SESSION_SECONDS);
        });
  }

  private static Connector open(ServerConnector connector, ListeningPort port) {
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
   * Accepts connections at another port, too.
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
    Connector connector = open(direct.connector(server, http), more);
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

  /** Returns the port number. */
  public int port() {
    return port;
  }

  /** Closes the port and all connections, without waiting for requests in flight. */
  @Override
  public void close() {
    javalin.stop();
    virtualThreads.shutdownNow();
  }
}
