package io.mq.ctl.cli.complete;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Polls the cluster in the background, so that completion and the prompt of a shell never wait for
 * it. Thread-safe.
 */
public final class LiveValues implements Completions.Names, AutoCloseable {

  private static final long POLL_MILLIS = 1_000;
  private static final long ELECTION_POLL_MILLIS = 200;
  private static final long MAX_TOPICS_AGE_MILLIS = 2_000;
  private static final int TOPICS_DEADLINE_MILLIS = 1_000;
  private static final long REFRESH_WAIT_MILLIS = 150;
  private static final int MAX_TOPICS = 1_000;

  /**
   * The result of a poll.
   *
   * @param cluster the cluster that commands use, if any
   * @param running whether any of its nodes is running
   */
  public record Snapshot(
      Optional<String> cluster,
      boolean running,
      Optional<Leader> leader,
      List<String> nodes,
      List<String> clusters) {}

  public record Leader(String node, long term) {}

  private final Clusters clusters;
  private final Supplier<Optional<String>> clusterName;
  private final Semaphore refresh = new Semaphore(0);
  private final Thread thread;
  private volatile Runnable onChange = () -> {};
  private volatile Snapshot snapshot =
      new Snapshot(Optional.empty(), false, Optional.empty(), List.of(), List.of());
  private volatile List<String> topics = List.of();
  private volatile Map<String, RunState> states = Map.of();
  private final AtomicReference<CountDownLatch> nextPoll =
      new AtomicReference<>(new CountDownLatch(1));
  private volatile boolean refreshTopics = true;
  private volatile long topicsNanos = System.nanoTime();
  private volatile boolean closed;
  private Thread topicsThread = Thread.ofPlatform().unstarted(() -> {});

  /**
   * Starts polling.
   *
   * @param clusterName returns the name of the cluster, or empty for the default cluster
   */
  public LiveValues(Clusters clusters, Supplier<Optional<String>> clusterName) {
    this.clusters = clusters;
    this.clusterName = clusterName;
    this.thread = Threads.daemon("live-values", this::run);
  }

  /** Sets a function that the polling thread calls when the snapshot has changed. */
  public void onChange(Runnable callback) {
    onChange = callback;
  }

  public Snapshot snapshot() {
    return snapshot;
  }

  private void refresh() {
    refreshTopics = true;
    refresh.release();
  }

  /** Polls again and waits a moment for the result, so that the next prompt is not out of date. */
  public void awaitRefresh() {
    CountDownLatch polled = nextPoll.get();
    refresh();
    Threads.untilInterrupted(() -> polled.await(REFRESH_WAIT_MILLIS, TimeUnit.MILLISECONDS));
  }

  @Override
  public List<String> nodes() {
    return snapshot.nodes();
  }

  @Override
  public Map<String, RunState> states() {
    return states;
  }

  /** Returns the known topics. If they are old, also refreshes them for the next call. */
  @Override
  public List<String> topics() {
    long ageMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - topicsNanos);
    if (ageMillis > MAX_TOPICS_AGE_MILLIS) {
      refresh();
    }
    return topics;
  }

  @Override
  public List<String> clusters() {
    return snapshot.clusters();
  }

  private void run() throws InterruptedException {
    while (!closed) {
      poll();
      boolean isElecting = snapshot.running() && snapshot.leader().isEmpty();
      if (refresh.tryAcquire(
          isElecting ? ELECTION_POLL_MILLIS : POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        refresh.drainPermits();
      }
    }
  }

  private void poll() {
    CountDownLatch polled = nextPoll.getAndSet(new CountDownLatch(1));
    List<String> all = List.of();
    try {
      all = clusters.home().folders().stream().map(ClusterFolder::name).sorted().toList();
      Cluster cluster = clusters.open(clusters.home().choose(clusterName.get()));
      ClusterState state = cluster.state();
      ClusterHealth health = cluster.pollHealth();
      states =
          health.nodes().stream()
              .collect(Collectors.toMap(node -> node.id().toString(), LiveValues::runState));
      publish(
          new Snapshot(
              Optional.of(state.name()),
              health.nodes().stream().anyMatch(node -> node.condition() != Condition.DOWN),
              health.leader().map(node -> new Leader(node.id().toString(), node.term())),
              state.nodes().stream().map(node -> node.id().toString()).toList(),
              all),
          polled);
      if (refreshTopics && health.leader().isPresent() && !topicsThread.isAlive()) {
        // A leader that is cut off does not answer, and the prompt must not wait for that.
        topicsThread =
            Thread.ofPlatform().daemon().start(() -> pollTopics(state, health.leader().get()));
      }
    } catch (ClusterException e) {
      // There is no cluster, or none is selected.
      publish(new Snapshot(Optional.empty(), false, Optional.empty(), List.of(), all), polled);
    }
  }

  private static RunState runState(NodeHealth node) {
    return switch (node.condition()) {
      case UP, SILENT -> RunState.RUNNING;
      case PAUSED -> RunState.PAUSED;
      case DOWN -> RunState.DOWN;
      case UNREACHABLE -> RunState.UNKNOWN;
    };
  }

  private void publish(Snapshot latest, CountDownLatch polled) {
    boolean hasChanged = !latest.equals(snapshot);
    snapshot = latest;
    polled.countDown();
    if (hasChanged && !closed) {
      onChange.run();
    }
  }

  private void pollTopics(ClusterState state, NodeHealth leader) {
    refreshTopics = false;
    topicsNanos = System.nanoTime();
    ClientSettings settings = Host.clientSettings(state).withDeadlineMillis(TOPICS_DEADLINE_MILLIS);
    try (MqClient client = new MqClient(List.of(leader.node().clientUrl()), settings)) {
      if (client.session().topicNames() instanceof Outcome.Done<List<String>>(List<String> names)) {
        topics = names.stream().limit(MAX_TOPICS).toList();
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
