package io.mq.node.server.http;

import java.util.concurrent.Executor;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/**
 * The threads of a server. The selector's thread reads requests and writes short responses, and
 * whatever may block gets a virtual thread. A commit answers many requests at once, and waking a
 * thread for each would cost more than writing the responses.
 */
final class ServerThreads extends QueuedThreadPool {

  private static final int MAX_PLATFORM_THREADS = 16;

  /** Two ports, each with an acceptor and a selector, leave one for tasks and one in reserve. */
  private static final int MIN_PLATFORM_THREADS = 6;

  private volatile ManagedSelector selector;

  ServerThreads(String name, Executor virtualThreads) {
    super(MAX_PLATFORM_THREADS, MIN_PLATFORM_THREADS);
    setName(name);
    setVirtualThreadsExecutor(virtualThreads);
  }

  /** Chooses the selector of a connector that has started, and stops only with the server. */
  void useSelectorOf(ServerConnector connector) {
    selector = connector.getSelectorManager().getBean(ManagedSelector.class);
  }

  /** Runs a task that does not block on the selector's thread. */
  void onSelector(Runnable task) {
    if (selector == null) {
      super.execute(task);
    } else {
      selector.submit(_ -> task.run());
    }
  }

  @Override
  protected void startThread() {
    try {
      super.startThread();
    } catch (OutOfMemoryError e) {
      // The host refuses another thread. The task is queued, and those that exist will run it.
    }
  }

  @Override
  public void execute(Runnable task) {
    // After a response, an HTTP connection reads the next request, which does not block.
    if (task instanceof ConnectionMetaData) {
      onSelector(task);
    } else {
      super.execute(task);
    }
  }
}
