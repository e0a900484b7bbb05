package io.mq.node.server.http;

import io.mq.node.server.tls.NodeTls;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.CompletableResponseListener;
import org.eclipse.jetty.client.Connection;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.Destination;
import org.eclipse.jetty.client.DuplexConnectionPool;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.transport.HttpClientTransportOverHTTP;
import org.eclipse.jetty.http.HttpCookieStore;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/** Passes requests on to another node as they are. A request holds no thread. Thread-safe. */
public final class ProxyClient implements AutoCloseable {
  /** Headers of a connection, not of the request. */
  private static final Set<String> OF_CONNECTION =
      Set.of(
          "connection",
          "content-length",
          "expect",
          "http2-settings",
          "keep-alive",
          "transfer-encoding",
          "upgrade");

  private static final int CONNECT_MILLIS = 1_000;

  /** Less than that of the server, which would close a connection just as it is used. */
  private static final int IDLE_MILLIS = 30_000;

  private static final int MAX_QUEUED_REQUESTS = 20_000;
  private static final int MAX_HEADER_BYTES = 16 << 10;
  private static final int MAX_RESPONSE_BYTES = 16 << 20;
  private static final int THREADS = 4;

  /** The response of the other node. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared, and too large to copy.
  public record Reply(int status, HttpFields headers, byte[] body) {}

  private final HttpClient client = new HttpClient(new HttpClientTransportOverHTTP(1));

  private final Map<Connection, NodePool> connections = new ConcurrentHashMap<>();
  private final AtomicInteger requests = new AtomicInteger();
  private final ConnectionLimit port;

  /** Makes the limit hold for all nodes together, by closing idle connections to former leaders. */
  private final class NodePool extends DuplexConnectionPool {
    NodePool(Destination node) {
      super(node, client.getMaxConnectionsPerDestination());
    }

    @Override
    protected void onCreated(Connection created) {
      connections.put(created, this);
      if (connections.size() > getMaxConnectionCount()) {
        connections.forEach(
            (connection, pool) -> {
              if (pool != this && !pool.isActive(connection)) {
                connection.close();
              }
            });
      }
    }

    @Override
    protected void onRemoved(Connection removed) {
      connections.remove(removed);
    }
  }

  /**
   * Starts a client. Requests beyond {@code maxConnections} to one node wait for a free one.
   *
   * @param first any request of the port, whose certificates and files the client uses
   */
  public ProxyClient(int maxConnections, HttpRequest first) {
    port = first.connections();
    // A request counts before it has a connection, so that there is a file for that.
    port.countOtherFiles(
        () -> Math.max(connections.size(), Math.min(requests.get(), maxConnections)));
    first.portTls().map(tls -> contexts(tls.node())).ifPresent(client::setSslContextFactory);
    QueuedThreadPool threads = new QueuedThreadPool(THREADS, 2);
    threads.setName("proxy");
    threads.setDaemon(true);
    client.setExecutor(threads);
    client.setConnectTimeout(CONNECT_MILLIS);
    client.setIdleTimeout(IDLE_MILLIS);
    client.setMaxConnectionsPerDestination(maxConnections);
    client.getHttpClientTransport().setConnectionPoolFactory(NodePool::new);
    client.setMaxRequestsQueuedPerDestination(MAX_QUEUED_REQUESTS);
    client.setMaxRequestHeadersSize(MAX_HEADER_BYTES);
    client.setUserAgentField(null);
    client.setDefaultRequestContentType(null);
    client.setHttpCookieStore(new HttpCookieStore.Empty());
    LifeCycle.start(client);
    client.getContentDecoderFactories().clear();
    client.getProtocolHandlers().clear();
  }

  private static SslContextFactory.Client contexts(NodeTls tls) {
    SslContextFactory.Client contexts =
        new SslContextFactory.Client() {
          @Override
          public SSLContext getSslContext() {
            return tls.context().ssl();
          }
        };
    contexts.setSslContext(tls.context().ssl());
    return contexts;
  }

  /**
   * Sends a request with its own scheme, host, headers and body. Cancelling the result closes the
   * connection, which the other node sees as a client that has left.
   *
   * @param more headers to add or replace
   */
  public CompletableFuture<Reply> send(
      HttpRequest request, String nodeUrl, Map<String, String> more, long timeoutMillis) {
    // Jetty would parse the URL with java.net.URI, which finds no host in a name such as stack_mq1.
    HttpURI node = HttpURI.from(request.withScheme(nodeUrl));
    Request call =
        client
            .newRequest(node.getScheme() + "://placeholder")
            .host(node.getHost())
            .port(node.getPort())
            .method(request.method())
            .path(request.target())
            .timeout(timeoutMillis, TimeUnit.MILLISECONDS)
            .idleTimeout(timeoutMillis, TimeUnit.MILLISECONDS)
            .headers(
                headers -> {
                  request
                      .headers()
                      .forEach(
                          (name, value) -> {
                            if (!OF_CONNECTION.contains(name.toLowerCase(Locale.ROOT))) {
                              headers.put(name, value);
                            }
                          });
                  request.forwardingHeaders().forEach(headers::put);
                  more.forEach(headers::put);
                });
    if (request.body().length > 0) {
      call.body(new BytesRequestContent(request.header("Content-Type"), request.body()));
    }
    requests.incrementAndGet();
    port.makeRoomForOtherFiles();
    CompletableFuture<Reply> reply =
        new CompletableResponseListener(call, MAX_RESPONSE_BYTES)
            .send()
            .thenApply(ProxyClient::reply);
    var _ =
        reply.whenComplete(
            (_, failure) -> {
              requests.decrementAndGet();
              if (failure != null) {
                var _ = call.abort(failure);
              }
            });
    return reply;
  }

  private static Reply reply(ContentResponse response) {
    return new Reply(response.getStatus(), response.getHeaders(), response.getContent());
  }

  @Override
  public void close() {
    LifeCycle.stop(client);
  }
}
