package io.mq.ctl.proxy;

import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.id.NodeId;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A proxied connection: one from the node that dialled, and one to the target. Faults apply to each
 * direction separately. Connects to the target only when the link is not blocked.
 */
final class Connection {

  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

  private final Socket source;
  private final Socket target = new Socket();
  private final InetSocketAddress address;
  private final Relay forward;
  private final Relay backward;
  private final NodeId from;
  private final NodeId to;
  private final boolean isIdentified;
  private final LinkFaults faults;
  private final Consumer<Connection> onEnd;
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicInteger directionsLeft = new AtomicInteger(2);
  private boolean ended;

  /**
   * Creates a connection; {@link #start} starts it.
   *
   * @param caller the node that dialled, which is {@code to} for clients; empty if it is unknown
   */
  Connection(
      Socket source,
      Optional<NodeId> caller,
      NodeId to,
      InetSocketAddress address,
      LinkFaults faults,
      Consumer<Connection> onEnd) {
    this.source = source;
    this.address = address;
    this.from = caller.orElse(to);
    this.isIdentified = caller.isPresent();
    this.to = to;
    this.faults = faults;
    this.onEnd = onEnd;
    forward = new Relay(from, to, faults);
    backward = new Relay(to, from, faults);
  }

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  void start() {
    // Reads at once, to notice if the source gives up while the link is blocked.
    thread(() -> endIfFailed(forward.read(input(source))));
    thread(
        () -> {
          connect();
          thread(() -> endIfFailed(backward.read(input(target))));
          thread(
              () -> {
                backward.write(source.getOutputStream());
                source.shutdownOutput();
                endDirection();
              });
          forward.write(target.getOutputStream());
          target.shutdownOutput();
          endDirection();
        });
  }

  /** No fault can hold back the data of an unknown caller, so faults that should are unproven. */
  private InputStream input(Socket socket) throws IOException {
    if (isIdentified) {
      return socket.getInputStream();
    }
    String doubt =
        "%s exchanged data with a caller that could not be identified (from port %s)"
            .formatted(to, source.getPort());
    return new FilterInputStream(socket.getInputStream()) {
      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        int count = super.read(buffer, offset, length);
        if (count > 0) {
          faults.doubtAll(to, doubt);
        }
        return count;
      }
    };
  }

  private void connect() throws IOException, InterruptedException {
    faults.awaitUnblocked(from, to, new FaultEvidence(0, 0, 1, ""));
    target.setTcpNoDelay(true);
    target.connect(address, CONNECT_TIMEOUT_MILLIS);
  }

  private void endIfFailed(boolean success) {
    if (!success) {
      end();
    }
  }

  private void endDirection() {
    if (directionsLeft.decrementAndGet() == 0) {
      end();
    }
  }

  private synchronized void thread(Task task) {
    if (ended) {
      return;
    }
    Thread thread =
        Thread.ofVirtual()
            .unstarted(
                () -> {
                  try {
                    task.run();
                  } catch (IOException | InterruptedException e) {
                    // One side is closed or unreachable, so close the other one as well.
                    end();
                  }
                });
    threads.add(thread);
    thread.start();
  }

  /** Closes both connections. */
  void end() {
    synchronized (this) {
      if (ended) {
        return;
      }
      ended = true;
      threads.forEach(Thread::interrupt);
    }
    close(source);
    close(target);
    forward.close();
    backward.close();
    onEnd.accept(this);
  }

  private static void close(Socket socket) {
    try {
      if (!socket.isClosed()) {
        socket.close();
      }
    } catch (IOException e) {
      // Nothing else can be done.
    }
  }
}
