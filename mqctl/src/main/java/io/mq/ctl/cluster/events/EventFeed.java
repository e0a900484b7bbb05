package io.mq.ctl.cluster.events;

import io.mq.ctl.cluster.events.ClusterEvent.Contact;
import io.mq.ctl.cluster.events.ClusterEvent.ContactChanged;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Route;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.CallThreads;
import io.mq.shared.client.HttpCalls;
import io.mq.shared.client.NoDelaySocketFactory;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.Checkpoint;
import io.mq.shared.wire.NodeEvent;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import okhttp3.Call;
import okhttp3.ConnectionSpec;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import okio.BufferedSource;

/**
 * The events of all nodes of a cluster. Reconnects to nodes that stop answering, and reports this
 * as a {@link ContactChanged}. Follows nodes that join or leave the cluster within half a second.
 * Thread-safe.
 */
public final class EventFeed implements AutoCloseable {

  private static final long CONNECT_MILLIS = 300;

  /** Longer than the interval of the nodes' keep-alives. */
  private static final long SILENCE_MILLIS = 12_000;

  private static final long RETRY_MILLIS = 200;

  private static final long MEMBERS_MILLIS = 500;

  private final Supplier<ClusterState> cluster;
  private final OkHttpClient http;
  private final ExecutorService threads = CallThreads.open();
  private final Map<NodeId, NodeFeed> feeds = new TreeMap<>();
  private final Consumer<Checkpoint> checkpoints;
  private volatile boolean closed;

  /**
   * Creates a feed that is not connected yet.
   *
   * @param cluster returns the cluster as it is now, or throws {@link ClusterException} once it is
   *     removed; called by several threads
   */
  public EventFeed(Supplier<ClusterState> cluster) {
    this(cluster, null);
  }

  /**
   * Creates a feed that also passes on checkpoints.
   *
   * @param checkpoints called by several threads; null if none are wanted
   */
  public EventFeed(Supplier<ClusterState> cluster, Consumer<Checkpoint> checkpoints) {
    this.cluster = cluster;
    this.checkpoints = checkpoints;
    Route route = Host.of(cluster.get()).route();
    this.http =
        NoDelaySocketFactory.install(new OkHttpClient.Builder(), route.dialer())
            .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
            .connectTimeout(CONNECT_MILLIS + route.extraMillis(), TimeUnit.MILLISECONDS)
            .readTimeout(SILENCE_MILLIS, TimeUnit.MILLISECONDS)
            .followRedirects(false)
            .build();
  }

  /**
   * Passes recent and new events to {@code listener} until this feed is closed, one at a time. The
   * events of each node are in order.
   */
  public void follow(Consumer<TimedEvent> listener) {
    Object oneAtATime = new Object();
    Consumer<TimedEvent> ordered =
        event -> {
          synchronized (oneAtATime) {
            listener.accept(event);
          }
        };
    follow(cluster.get(), ordered);
    threads.execute(() -> followMembers(ordered));
  }

  private void followMembers(Consumer<TimedEvent> listener) {
    try {
      while (!closed) {
        Thread.sleep(MEMBERS_MILLIS);
        follow(cluster.get(), listener);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ClusterException e) {
      // The cluster has been removed.
    }
  }

  private synchronized void follow(ClusterState state, Consumer<TimedEvent> listener) {
    List<NodeId> ids = state.nodeIds();
    for (NodeId gone : List.copyOf(feeds.keySet())) {
      if (!ids.contains(gone)) {
        feeds.remove(gone).stop();
      }
    }
    for (NodeRecord node : state.nodes()) {
      if (!closed && !feeds.containsKey(node.id())) {
        NodeFeed feed = new NodeFeed(state, node, listener);
        feeds.put(node.id(), feed);
        threads.execute(() -> Threads.untilInterrupted(feed::run));
      } else if (!closed) {
        feeds.get(node.id()).update(state);
      }
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    http.dispatcher().cancelAll();
    threads.shutdownNow();
    http.connectionPool().evictAll();
  }

  /** The event stream of one node, with reconnects. */
  private final class NodeFeed {

    private volatile ClusterState state;
    private volatile HttpCalls calls;
    private final NodeRecord node;
    private final Consumer<TimedEvent> listener;
    private long lastId;
    private boolean wasConnected;
    private boolean reportedDown;
    private volatile boolean stopped;
    private volatile Call call;

    NodeFeed(ClusterState state, NodeRecord node, Consumer<TimedEvent> listener) {
      this.state = state;
      this.calls = new HttpCalls(http, state.credentials());
      this.node = node;
      this.listener = listener;
    }

    /** Follows a move of the node, and a change to TLS or back, with the next connection. */
    void update(ClusterState now) {
      if (!now.access().equals(state.access())) {
        calls = new HttpCalls(http, now.credentials());
      }
      state = now;
    }

    /** Stops when the node has left the cluster: another one may use its address now. */
    void stop() {
      stopped = true;
      Call reading = call;
      if (reading != null) {
        reading.cancel();
      }
    }

    void run() throws InterruptedException {
      while (!closed && !stopped) {
        try {
          read();
        } catch (IOException e) {
          reportDown();
        }
        Thread.sleep(RETRY_MILLIS);
      }
    }

    private void read() throws IOException {
      String query = checkpoints == null ? "" : "?checkpoints=true";
      Request request =
          new Request.Builder()
              .url(state.node(node.id()).adminUrl() + "/admin/events" + query)
              .header("Authorization", "Bearer " + state.adminToken())
              .header("Accept", "text/event-stream")
              .header("Last-Event-ID", Long.toString(lastId))
              .build();
      call = calls.newCall(request);
      if (stopped) {
        return;
      }
      try (Response response = call.execute()) {
        if (!response.isSuccessful()) {
          throw new IOException("answered " + response.code());
        }
        if (reportedDown) {
          report(Contact.REGAINED);
        }
        wasConnected = true;
        reportedDown = false;
        receive(response.body().source());
        throw new IOException("the stream has ended");
      }
    }

    private void receive(BufferedSource lines) throws IOException {
      String type = "";
      for (String line = lines.readUtf8Line(); line != null; line = lines.readUtf8Line()) {
        if (line.startsWith("event: ")) {
          type = line.substring("event: ".length());
        } else if (line.startsWith("data: ")) {
          receive(type, Json.parse(line.substring("data: ".length())));
        }
      }
    }

    private void receive(String type, JsonObject json) throws IOException {
      if (type.equals(Checkpoint.TYPE)) {
        checkpoints.accept(json.as(Checkpoint.class));
      } else {
        NodeEvent event = json.as(NodeEvent.class);
        lastId = Math.max(lastId, event.id());
        listener.accept(WireEvents.timed(event));
      }
    }

    private void reportDown() {
      if (!closed && !stopped && !reportedDown) {
        reportedDown = true;
        report(wasConnected ? Contact.LOST : Contact.ABSENT);
      }
    }

    private void report(Contact contact) {
      listener.accept(TimedEvent.now(new ContactChanged(node.id(), contact)));
    }
  }
}
