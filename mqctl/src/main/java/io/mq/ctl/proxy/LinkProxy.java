package io.mq.ctl.proxy;

import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * The proxy from one node to another. Listens at the address of the target, and accepts up to
 * {@value #MAX_CONNECTIONS} connections at a time.
 */
final class LinkProxy implements AutoCloseable {

  private static final int MAX_CONNECTIONS = 256;
  private static final int BACKLOG = 64;

  private final ProxyConfig.Link link;
  private final LinkFaults faults;
  private final Callers callers;
  private final Semaphore free = new Semaphore(MAX_CONNECTIONS);
  private final ServerSocket server;
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

  /**
   * Starts to listen.
   *
   * @throws IOException if the port is in use
   */
  LinkProxy(ProxyConfig.Link link, LinkFaults faults, Callers callers) throws IOException {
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
        pauseUnlessClosed();
      }
    }
  }

  private void take(Socket source) throws IOException {
    source.setTcpNoDelay(true);
    if (!free.tryAcquire()) {
      source.close();
      return;
    }
    // A caller must be identified before it closes its socket, so none waits for another.
    Thread.ofVirtual().start(() -> relay(source));
  }

  private void relay(Socket source) {
    InetSocketAddress target = new InetSocketAddress(link.host(), link.targetPort());
    Connection connection =
        new Connection(
            source,
            caller(source),
            link.to(),
            target,
            faults,
            ended -> {
              connections.remove(ended);
              free.release();
            });
    connections.add(connection);
    connection.start();
    if (server.isClosed()) {
      connection.end();
    }
  }

  /** No fault applies between a node and itself, so a client counts as the node that it calls. */
  private Optional<NodeId> caller(Socket source) {
    if (!link.from().equals(link.to())) {
      return Optional.of(link.from());
    }
    Optional<Callers.Owner> owner = callers.identify(source.getPort(), source.getLocalPort());
    if (owner.isPresent()) {
      return Optional.of(owner.get().node().orElse(link.to()));
    }
    try {
      boolean isHarmless =
          Callers.hasHungUp(source.getPort(), source.getLocalPort())
              && faults.holdUntilUndisturbed(link.to());
      return isHarmless ? Optional.of(link.to()) : Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private void pauseUnlessClosed() {
    if (!server.isClosed()) {
      try {
        Thread.sleep(10);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    connections.forEach(Connection::end);
  }
}
