package io.mq.ctl.os.proxy;

import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.ContactLog;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A port that leads to a node outside a sandbox, and records the contacts that pass it. No fault
 * acts on it. It is closed while the node's own port is, so that clients are refused as they would
 * be there. Thread-safe.
 */
public final class ClientTap implements AutoCloseable {

  private static final int MAX_CONNECTIONS = 4_096;
  private static final int MAX_CLOSURES = 100;
  private static final int CONNECT_MILLIS = 30_000;
  private static final int PROBE_MILLIS = 200;
  private static final int BUFFER_BYTES = 16 * 1024;

  private record Closure(long fromMillis, long toMillis) {}

  private final NodeId node;
  private final InetSocketAddress target;
  private final ContactLog log;
  private final Semaphore slots = new Semaphore(MAX_CONNECTIONS);
  private final Deque<Closure> closures = new ArrayDeque<>();

  /** Is bound and never listens, which keeps the port from being given away while it is closed. */
  private final Socket placeholder = new Socket();

  private ServerSocket server;
  private long closedMillis;

  /** Opens a free port on the address of the target. */
  public ClientTap(NodeId node, InetSocketAddress target, ContactLog log) throws IOException {
    this.node = node;
    this.target = target;
    this.log = log;
    try {
      placeholder.setReuseAddress(true);
      placeholder.bind(new InetSocketAddress(target.getAddress(), 0));
      listen();
    } catch (IOException e) {
      placeholder.close();
      throw e;
    }
  }

  /** Returns true if a port accepts connections. */
  public static boolean accepts(InetSocketAddress address) {
    try (Socket probe = new Socket()) {
      probe.connect(address, PROBE_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  public int port() {
    return placeholder.getLocalPort();
  }

  private void listen() throws IOException {
    ServerSocket opened = new ServerSocket();
    try {
      opened.setReuseAddress(true);
      opened.bind(placeholder.getLocalSocketAddress(), MAX_CONNECTIONS);
    } catch (IOException e) {
      opened.close();
      throw e;
    }
    server = opened;
    Thread.ofVirtual().name("tap " + node).start(() -> accept(opened));
  }

  /** Closes or opens the port as the node has, given whether its process exists. */
  public synchronized void follow(boolean isRunning) {
    try {
      if (!isRunning) {
        refuse();
      } else if (server.isClosed() && !placeholder.isClosed() && accepts(target)) {
        listen();
        closures.addLast(new Closure(closedMillis, System.currentTimeMillis()));
        if (closures.size() > MAX_CLOSURES) {
          closures.removeFirst();
        }
      }
    } catch (IOException e) {
      // The port stays closed until the next call.
    }
  }

  private synchronized void refuse() throws IOException {
    if (!server.isClosed()) {
      closedMillis = System.currentTimeMillis();
      server.close();
    }
  }

  /** Returns a contact for each period since a time in which the port was closed. */
  public synchronized List<Contact> closures(long sinceMillis) {
    Stream<Closure> current =
        server.isClosed()
            ? Stream.of(new Closure(closedMillis, System.currentTimeMillis()))
            : Stream.empty();
    return Stream.concat(closures.stream(), current)
        .filter(each -> each.toMillis() >= sinceMillis)
        .map(each -> Contact.unseen(node.toString(), each.fromMillis(), each.toMillis()))
        .toList();
  }

  private void accept(ServerSocket listening) {
    while (!listening.isClosed()) {
      slots.acquireUninterruptibly();
      try {
        Socket test = listening.accept();
        ContactLog.Flow flow = log.open(node, target.getPort());
        Thread.ofVirtual().start(() -> forward(test, flow));
      } catch (IOException e) {
        slots.release();
      }
    }
  }

  private void forward(Socket test, ContactLog.Flow flow) {
    try (test;
        Socket toNode = new Socket()) {
      // Until both directions have ended in order, closing resets the connection.
      test.setSoLinger(true, 0);
      connect(toNode, flow);
      toNode.setSoLinger(true, 0);
      Consumer<Supplier<String>> onRequest =
          data -> {
            if (!flow.asked()) {
              throw new UncheckedIOException(new IOException("the tests are cut off"));
            }
            flow.sent(data);
          };
      Consumer<Supplier<String>> onAnswer =
          data -> {
            flow.answered();
            flow.received(data);
          };
      Thread requests =
          Thread.ofVirtual().start(() -> copy(test, toNode, onRequest, _ -> flow.closedByTest()));
      copy(toNode, test, onAnswer, flow::end);
      requests.join();
      test.setSoLinger(false, 0);
      toNode.setSoLinger(false, 0);
    } catch (IOException | InterruptedException e) {
      flow.end(Contact.End.BROKEN);
    } finally {
      slots.release();
    }
  }

  private void connect(Socket toNode, ContactLog.Flow flow) throws IOException {
    try {
      toNode.connect(target, CONNECT_MILLIS);
      flow.accepted();
    } catch (ConnectException e) {
      refuse();
      throw e;
    }
  }

  /** Records each piece and the end before it passes them on, so that no test can be quicker. */
  private static void copy(
      Socket from, Socket to, Consumer<Supplier<String>> onData, Consumer<Contact.End> onEnd) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      to.setTcpNoDelay(true);
      InputStream in = from.getInputStream();
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        int length = count;
        onData.accept(() -> new String(buffer, 0, length, StandardCharsets.ISO_8859_1));
        to.getOutputStream().write(buffer, 0, count);
      }
      onEnd.accept(Contact.End.BY_NODE);
      to.shutdownOutput();
    } catch (IOException | UncheckedIOException e) {
      onEnd.accept(Contact.End.BROKEN);
      try (from;
          to) {
        // Closing both passes the failure to the other side, and ends the other direction.
      } catch (IOException alreadyClosed) {
        // Nothing is left to do.
      }
    }
  }

  /** Closes the port. Its connections last until one side ends them. */
  @Override
  public synchronized void close() {
    try (placeholder) {
      server.close();
    } catch (IOException e) {
      // Nothing is left to do.
    }
  }
}
