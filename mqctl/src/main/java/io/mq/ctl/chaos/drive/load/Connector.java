package io.mq.ctl.chaos.drive.load;

import io.mq.ctl.checker.workload.ClientFeature;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Connects clients to a system under test. Thread-safe. */
public interface Connector {

  /**
   * Connects a client. It first uses the node with that index, or the leader if it knows it.
   *
   * @param name in the history, such as {@code c3}
   */
  Client connect(String name, int firstNode, boolean withSession);

  /** Returns true if the operations of clients with sessions share requests when they coincide. */
  default boolean sharesRequests() {
    return false;
  }

  /** Returns true if the cluster file says that followers refuse requests. */
  default boolean isLeaderOnly() {
    return false;
  }

  /** Returns what runs the clients. An interrupt must end their waits, also those for a socket. */
  default ExecutorService clientThreads() {
    return Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("client-", 1).factory());
  }

  /** Connects a client whose dequeues take nothing: they find a topic empty, or fail. */
  default Optional<Client> connectReader() {
    return Optional.empty();
  }

  /** A client. For one thread at a time. */
  interface Client extends AutoCloseable {

    /** Performs an operation. Never throws: without an answer the outcome is unknown. */
    Reply invoke(Request request, int timeoutMillis);

    default boolean supports(ClientFeature feature) {
      return false;
    }

    @Override
    void close();
  }
}
