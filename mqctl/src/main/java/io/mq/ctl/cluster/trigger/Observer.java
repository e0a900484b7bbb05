package io.mq.ctl.cluster.trigger;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.cluster.events.EventFeed;
import io.mq.ctl.support.Threads;
import io.mq.shared.wire.NodeEvent;
import java.time.Instant;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Observes a cluster and waits for conditions. Counts elections from the events of the nodes, so
 * that it misses none between two polls. Confined to one thread.
 */
public final class Observer implements AutoCloseable {

  private static final long POLL_MILLIS = 50;

  private final Cluster cluster;
  private final EventFeed feed;
  private final Instant begin = Instant.now();
  private final TreeSet<Long> wonTerms = new TreeSet<>();

  /** Starts to observe. */
  public Observer(Cluster cluster) {
    this.cluster = cluster;
    this.feed = new EventFeed(cluster::state);
    feed.follow(this::onEvent);
  }

  private void onEvent(NodeEvent event) {
    boolean won = "LEADER".equals(event.role()) && event.term() != null;
    if (won && !Instant.parse(event.at()).isBefore(begin)) {
      synchronized (wonTerms) {
        wonTerms.add(event.term());
      }
    }
  }

  /** Returns the current figures. */
  public Facts look() {
    ClusterHealth health = cluster.health();
    synchronized (wonTerms) {
      return Facts.of(SystemStatus.of(health), wonTerms.size());
    }
  }

  /**
   * Waits until a condition is met.
   *
   * @return the figures at that time; empty after a timeout
   * @throws io.mq.ctl.support.ClusterException if the thread is interrupted
   */
  public Optional<Facts> await(Condition condition, long timeoutMillis) {
    return Threads.poll(
        POLL_MILLIS, timeoutMillis, () -> Optional.of(look()).filter(condition::holds));
  }

  @Override
  public void close() {
    feed.close();
  }
}
