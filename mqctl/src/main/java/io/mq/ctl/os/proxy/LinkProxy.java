package io.mq.ctl.os.proxy;

import io.mq.ctl.os.sidecar.SidecarConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * The proxy from one node to another. Listens at the address of the target, and accepts up to
 * {@value #MAX_CONNECTIONS} connections at a time.
 */
final class LinkProxy implements AutoCloseable {

  private static final int MAX_CONNECTIONS = 256;
  private static final int BACKLOG = 64;
  private static final long RETRY_NANOS = 10_000_000;

  private final SidecarConfig.Link link;
  private final LinkFaults faults;
  private final Callers callers;
  private final ServerSocket server;
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

  /**
   * Starts to listen.
   *
   * @throws IOException if the port is in use
   */
  LinkProxy(SidecarConfig.Link link, LinkFaults faults, Callers callers) throws IOException {
    this.link = link;
    this.faults = faults;
    this.callers = callers;
    server = new ServerSocket();
    server.setReuseAddress(true);
    try {
      server.bind(new InetSocketAddress(link.host(), link.port()), BACKLOG);
    } catch (IOException e) {
      server.close();
      throw new IOException(
          "cannot listen on %s:%s for connections from %s to %s: %s"
              .formatted(link.host(), link.port(), link.from(), link.to(), e.getMessage()),
          e);
    }
    Thread.ofVirtual().name(link.from() + "-" + link.to()).start(this::accept);
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        take(server.accept());
      } catch (IOException e) {
        // Closed, or there are too many open files at the moment.
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  private void take(Socket source) throws IOException {
    if (connections.size() >= MAX_CONNECTIONS) {
      source.close();
      return;
    }
    source.setTcpNoDelay(true);
    InetSocketAddress target = new InetSocketAddress(link.host(), link.targetPort());
    CompletableFuture<Caller.Identity> identity =
        link.from().equals(link.to())
            ? callers.identify(source.getPort(), source.getLocalPort())
            : CompletableFuture.completedFuture(new Caller.Identity.Node(link.from()));
    Caller caller = new Caller(identity, link.to(), faults);
    Connection connection = new Connection(source, caller, target, connections::remove);
    connections.add(connection);
    connection.start();
  }

  @Override
  public void close() throws IOException {
    server.close();
    connections.forEach(Connection::end);
  }
}
