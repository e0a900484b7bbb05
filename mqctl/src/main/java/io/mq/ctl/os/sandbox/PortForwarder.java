package io.mq.ctl.os.sandbox;

import io.mq.ctl.os.sidecar.Tcp;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Forwards a TCP port on this machine's loopback address to a node. The connections come from the
 * clients' machine, and so meet the faults between clients and nodes.
 */
final class PortForwarder implements Closeable {

  /** Further connections wait in the backlog until one ends. */
  private static final int MAX_CONNECTIONS = 1_024;

  private static final int CONNECT_TIMEOUT_MILLIS = 30_000;

  /** Opens a socket on the clients' machine. */
  interface Inside {
    SocketChannel openSocket() throws IOException;
  }

  private final ServerSocket server;
  private final InetSocketAddress target;
  private final Inside sandbox;

  /** One that stayed open would keep the network of its machine in being. */
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();

  /** Listens with an unbound socket, which may belong to the network of another machine. */
  PortForwarder(ServerSocket server, int port, InetSocketAddress target, Inside sandbox)
      throws IOException {
    this.server = server;
    this.sandbox = sandbox;
    this.target = target;
    try {
      server.setReuseAddress(true);
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), MAX_CONNECTIONS);
    } catch (IOException | IllegalArgumentException e) {
      server.close();
      throw new IOException("cannot publish port " + port + ": " + e.getMessage(), e);
    }
    Semaphore slots = new Semaphore(MAX_CONNECTIONS);
    Thread.ofVirtual()
        .name("publish " + port)
        .start(() -> Tcp.serve(server, slots, outside -> () -> forward(outside)));
  }

  InetSocketAddress address() {
    return new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
  }

  private void forward(Socket outside) {
    try (outside;
        Socket inside = sandbox.openSocket().socket()) {
      open.add(inside);
      try {
        // Until both directions have ended in order, closing resets the connection.
        outside.setSoLinger(true, 0);
        inside.connect(target, CONNECT_TIMEOUT_MILLIS);
        Tcp.forward(outside, inside, Tcp.Listener.NONE, Tcp.Listener.NONE);
      } finally {
        open.remove(inside);
      }
    } catch (IOException e) {
      // The node is down or cut off, or one side has reset the connection.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket socket : open) {
      socket.close();
    }
  }
}
