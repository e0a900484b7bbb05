package io.mq.ctl.os.proxy;

import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.ContactLog;
import io.mq.ctl.os.sidecar.Tcp;
import io.mq.ctl.os.sidecar.Tcp.Listener;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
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
    Thread.ofVirtual().name("tap " + node).start(() -> Tcp.serve(opened, slots, this::accept));
  }

  private Runnable accept(Socket test) {
    ContactLog.Flow flow = log.open(node, target.getPort());
    return () -> forward(test, flow);
  }

  /** Closes or opens the port as the node has, given whether its process exists. */
  public synchronized void follow(boolean isRunning) {
    try {
      if (!isRunning) {
        refuse();
      } else if (server.isClosed() && !placeholder.isClosed() && Tcp.accepts(target)) {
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

  private void forward(Socket test, ContactLog.Flow flow) {
    try (test;
        Socket toNode = new Socket()) {
      // Until both directions have ended in order, closing resets the connection.
      test.setSoLinger(true, 0);
      connect(toNode, flow);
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
      // Each piece is recorded before it is passed on, so that no test can be quicker.
      Tcp.forward(
          test,
          toNode,
          new Listener(onRequest, _ -> flow.closedByTest()),
          new Listener(onAnswer, flow::end));
    } catch (IOException | InterruptedException e) {
      flow.end(Contact.End.BROKEN);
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
