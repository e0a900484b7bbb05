package io.mq.ctl.cli.watch;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.events.Timeline;
import io.mq.ctl.cluster.explain.Connections;
import io.mq.ctl.cluster.explain.Digest;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.cluster.fault.FaultList;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Polls a cluster in a thread of its own, so that silent nodes do not delay the screen.
 * Thread-safe.
 */
public final class Probe implements AutoCloseable {

  static final int MAX_EVENTS = 300;

  private static final long PERIOD_MILLIS = 250;

  /** Events often come together. */
  private static final long SETTLING_MILLIS = 50;

  private static final int PLAIN_WIDTH = 500;

  /** What the nodes have answered. */
  public record Observation(
      Vocabulary words, ClusterHealth health, FaultList list, Traffic traffic) {

    /** Returns the faults that the nodes enforce. */
    public Map<NodeId, List<FaultView>> faults() {
      return list.enforced();
    }
  }

  private final String name;
  private final Cluster cluster;
  private final ArrayDeque<TimedEvent> events = new ArrayDeque<>();
  private final Timeline timeline;
  private final Traffic.Meter meter = new Traffic.Meter();

  /** Has permits if something has changed since the last poll. */
  private final Semaphore news = new Semaphore(0);

  private final Thread thread;
  private final Consumer<Observation> observer;
  private volatile Optional<Observation> found = Optional.empty();

  /**
   * Starts to poll.
   *
   * @param cluster not used by other threads
   */
  public Probe(Cluster cluster) {
    this(cluster, _ -> {}, _ -> {});
  }

  /**
   * Starts to poll, and passes on all that it finds.
   *
   * @param observer called by one thread at a time
   * @param listener gets the events of the timeline, the past ones before the first observation
   */
  public Probe(Cluster cluster, Consumer<Observation> observer, Consumer<TimedEvent> listener) {
    this.cluster = cluster;
    this.observer = observer;
    this.name = cluster.folder().name();
    this.timeline = cluster.timeline();
    Digest digest = new Digest(Vocabulary.of(cluster.state()));
    timeline.follow(event -> {
      if (digest.shows(event)) {
        remember(event);
        listener.accept(event);
        news.release();
      }
    });
    poll();
    this.thread = Threads.daemon("watch-probe", this::run);
  }

  private synchronized void remember(TimedEvent event) {
    events.add(event);
    if (events.size() > MAX_EVENTS) {
      events.remove();
    }
  }

  private synchronized List<TimedEvent> events() {
    return List.copyOf(events);
  }

  private void run() throws InterruptedException {
    try {
      while (true) {
        if (news.tryAcquire(PERIOD_MILLIS, TimeUnit.MILLISECONDS)) {
          Thread.sleep(SETTLING_MILLIS);
          news.drainPermits();
        }
        poll();
      }
    } catch (ClusterException e) {
      // The cluster has been removed.
      found = Optional.empty();
    }
  }

  private void poll() {
    ClusterHealth health = cluster.pollHealth();
    FaultList faults = FaultList.of(cluster, health, cluster.admin().forPolling());
    meter.measure(health, System.nanoTime());
    Observation latest =
        new Observation(Vocabulary.of(cluster.state()), health, faults, meter.traffic());
    found = Optional.of(latest);
    observer.accept(latest);
  }

  /** Returns the current content of the screen; empty once the cluster is removed. */
  Optional<Snapshot> snapshot(Optional<NodeId> selected, int scrolledBack, String message) {
    String clock =
        DateTimeFormatter.ISO_LOCAL_TIME.format(
            LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS));
    return found.map(last ->
        new Snapshot(
            name,
            last.words(),
            clock,
            last.health(),
            new Connections(last.health().nodes(), last.faults()),
            last.list().rows().stream()
                .filter(Probe::addsToTable)
                .map(FaultList.Row::line)
                .toList(),
            last.traffic(),
            events(),
            scrolledBack,
            selected,
            message));
  }

  /** The table of nodes shows those that are paused or down for good. */
  private static boolean addsToTable(FaultList.Row row) {
    return row.remainingMillis().isPresent();
  }

  /** Returns the nodes; empty once the cluster is removed. */
  List<NodeId> nodes() {
    return found.map(last -> last.health().ids()).orElse(List.of());
  }

  /** Returns true if the node was in that condition when the probe last asked. */
  boolean is(NodeId node, Condition condition) {
    return found
        .flatMap(last -> last.health().node(node))
        .filter(it -> it.condition() == condition)
        .isPresent();
  }

  /** Returns the current frame as plain text; empty once the cluster is removed. */
  public Optional<List<String>> lines(int width, int height) {
    return snapshot(Optional.empty(), 0, "")
        .map(snapshot ->
            Frame.of(snapshot, Math.min(width, PLAIN_WIDTH), height).stream()
                .map(line -> line.toString().stripTrailing())
                .toList());
  }

  /** Returns the current figures of the whole cluster; empty once it is removed. */
  public Optional<Map<String, Object>> properties() {
    return found.map(last -> {
      Optional<NodeHealth> leader = last.health().leader();
      Map<String, Object> properties = new LinkedHashMap<>();
      properties.put("cluster", name);
      properties.put("leader", leader.map(node -> node.id().toString()).orElse(null));
      properties.put("term", leader.map(NodeHealth::term).orElse(null));
      properties.put("puts_per_s", Traffic.last(last.traffic().puts()));
      properties.put("gets_per_s", Traffic.last(last.traffic().gets()));
      return properties;
    });
  }

  @Override
  public void close() {
    thread.interrupt();
    timeline.close();
  }
}
