package io.mq.junit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** The clients of one run. Calls them when mqctl asks for it, and sends it the outcomes. */
final class ClientPool implements AutoCloseable {

  /** Calls that time out and ignore the interrupt keep their threads. */
  private static final int MAX_THREADS = 4096;

  private static final long CLOSE_SECONDS = 10;
  private static final int MAX_ERROR_LENGTH = 1000;

  /** No workload reads so much, and mqctl accepts lines of 8 MiB. */
  private static final int MAX_RESULT_LENGTH = 2 << 20;

  private final Client.Factory factory;
  private final Consumer<Map<String, Object>> mqctl;
  private final Map<Object, Connection> connections = new HashMap<>();
  private final AtomicReference<MqException> mistake = new AtomicReference<>();
  private final ExecutorService threads =
      new ThreadPoolExecutor(
          0,
          MAX_THREADS,
          1,
          TimeUnit.MINUTES,
          new SynchronousQueue<>(),
          task -> Session.daemon("mq client", task));

  ClientPool(Client.Factory factory, Consumer<Map<String, Object>> mqctl) {
    this.factory = factory;
    this.mqctl = mqctl;
  }

  /** Handles a message of mqctl, without blocking. */
  synchronized void accept(Map<String, Object> message) {
    Object name = message.get("connection");
    Object id = message.get("id");
    try {
      switch ((String) message.get("type")) {
        case "connect" -> {
          Connection connection = new Connection(new Node(Json.object(message.get("node"))));
          connections.put(name, connection);
          connection.call = threads.submit(() -> answer(id, connection::connect));
        }
        case "perform" -> {
          Connection connection = connections.get(name);
          if (connection != null) { // Else the end of the run has overtaken this request.
            Request request = new Request(connection.node, Json.object(message.get("request")));
            connection.call = threads.submit(() -> answer(id, () -> connection.perform(request)));
          }
        }
        case "disconnect" -> disconnect(name);
        default -> {} // A later mqctl may send more than this version needs.
      }
    } catch (RejectedExecutionException e) {
      fail(MAX_THREADS + " calls of the client hang; give its requests a timeout.", e);
    }
  }

  private void disconnect(Object name) {
    Connection connection = connections.remove(name);
    if (connection != null && connection.call != null) {
      connection.call.cancel(true);
      threads.execute(connection::close);
    }
  }

  private void answer(Object id, Callable<Object> call) {
    Map<String, Object> answer = new HashMap<>();
    answer.put("in_reply_to", id);
    try {
      answer.put("value", call.call());
    } catch (Refused e) {
      answer.put("refused", shortened(String.valueOf(e.getMessage())));
    } catch (Exception e) {
      answer.put("unknown", shortened(e.toString()));
    } catch (Error e) {
      fail("the client has failed: " + e, e);
      answer.put("unknown", shortened(e.toString()));
    }
    mqctl.accept(answer);
  }

  private static String shortened(String text) {
    return text.length() <= MAX_ERROR_LENGTH ? text : text.substring(0, MAX_ERROR_LENGTH) + "...";
  }

  private void fail(String message, Throwable cause) {
    mistake.compareAndSet(null, new MqException(message, cause));
  }

  /**
   * Closes the clients.
   *
   * @throws MqException if one of them has made a mistake
   */
  @Override
  public void close() {
    synchronized (this) {
      List.copyOf(connections.keySet()).forEach(this::disconnect);
      threads.shutdown();
    }
    try {
      threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (mistake.get() != null) {
      throw mistake.get();
    }
  }

  /** One client of one node. */
  private final class Connection {

    private final Node node;
    private Future<?> call;
    private volatile Client client;
    private boolean isClosed;

    Connection(Node node) {
      this.node = node;
    }

    Object connect() throws Exception {
      Client connected = factory.connect(node);
      synchronized (this) {
        if (!isClosed) {
          client = connected;
          return null;
        }
      }
      closeQuietly(connected); // mqctl has given up waiting for it.
      return null;
    }

    /** Returns the result as JSON, so that the client may change its objects afterwards. */
    Object perform(Request request) throws Exception {
      Object result = client.perform(request);
      // It probably means "not done", but a guess could convict a correct system.
      if (Boolean.FALSE.equals(result)) {
        throw new AssertionError(
            "it returned false for " + request + "; throw Refused if that had no effect.");
      }
      try {
        String json = Json.write(result);
        if (json.length() > MAX_RESULT_LENGTH) {
          throw new IllegalArgumentException("it has more than 2 Mi characters");
        }
        return new Json.Written(json);
      } catch (IllegalArgumentException e) {
        throw new AssertionError(
            "its result for " + request + " is invalid: " + e.getMessage() + ".", e);
      }
    }

    void close() {
      synchronized (this) {
        isClosed = true;
      }
      closeQuietly(client);
    }

    private void closeQuietly(Client closing) {
      try {
        if (closing instanceof AutoCloseable resource) {
          resource.close();
        }
      } catch (Exception e) {
        // A connection to a node that was killed or cut off often cannot be closed properly.
      }
    }
  }
}
