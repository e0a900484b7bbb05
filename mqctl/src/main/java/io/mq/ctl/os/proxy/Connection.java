package io.mq.ctl.os.proxy;

import io.mq.shared.fault.FaultEvidence;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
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
  private final Caller caller;
  private final Consumer<Connection> onEnd;
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicInteger directionsLeft = new AtomicInteger(2);
  private boolean ended;

  Connection(Socket source, Caller caller, InetSocketAddress address, Consumer<Connection> onEnd) {
    this.source = source;
    this.address = address;
    this.caller = caller;
    this.onEnd = onEnd;
    forward = new Relay(caller::node, caller::target, caller.faults());
    backward = new Relay(caller::target, caller::node, caller.faults());
  }

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  void start() {
    // Reads at once, to notice if the source gives up while the link is blocked.
    thread(() -> endIfFailed(forward.read(source.getInputStream())));
    thread(() -> {
      connect();
      thread(() -> endIfFailed(backward.read(target.getInputStream())));
      thread(() -> {
        backward.write(source.getOutputStream());
        source.shutdownOutput();
        endDirection();
      });
      forward.write(target.getOutputStream());
      target.shutdownOutput();
      endDirection();
    });
  }

  private void connect() throws IOException, InterruptedException {
    caller.faults().awaitUnblocked(caller.node(), caller.target(), new FaultEvidence(0, 0, 1, ""));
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
    if (!ended) {
      threads.add(Thread.ofVirtual().start(() -> run(task)));
    }
  }

  private void run(Task task) {
    try {
      task.run();
    } catch (IOException | InterruptedException e) {
      // One side is closed or unreachable, so close the other one as well.
      end();
    }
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
    try (target) {
      source.close();
    } catch (IOException e) {
      // Nothing else can be done.
    }
    forward.close();
    backward.close();
    onEnd.accept(this);
  }
}
