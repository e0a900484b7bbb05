package io.mq.ctl.cluster.trigger;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.EventFeed;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;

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

  private void onEvent(TimedEvent timed) {
    if (timed.event() instanceof RoleChanged role && role.leads() && !timed.at().isBefore(begin)) {
      synchronized (wonTerms) {
        wonTerms.add(role.term());
      }
    }
  }

  /** Returns the current figures. */
  private Facts look() {
    ClusterHealth health = cluster.pollHealth();
    synchronized (wonTerms) {
      return new Facts(SystemStatus.of(health), wonTerms.size(), this::logHas);
    }
  }

  private Optional<Boolean> logHas(NodeId node, String message) {
    try (AdminClient admin = new AdminClient(cluster.state()).forPolling()) {
      return admin.logHas(cluster.state().node(node), message);
    } catch (IOException e) {
      return Optional.empty(); // The node has just stopped answering, or is no mqnode.
    }
  }

  /** The facts at one moment, and the value that a condition had then. */
  public record Sight(Facts facts, Truth truth) {}

  /**
   * Waits until a condition is met.
   *
   * @return the sight in which it was met, or after a timeout the last one
   * @throws io.mq.ctl.support.ClusterException if the thread is interrupted
   */
  public Sight await(Condition condition, long timeoutMillis) {
    AtomicReference<Sight> last = new AtomicReference<>();
    return Threads.poll(
            POLL_MILLIS,
            timeoutMillis,
            () -> {
              Facts facts = look();
              last.set(new Sight(facts, condition.evaluate(facts)));
              return Optional.of(last.get()).filter(sight -> sight.truth() == Truth.TRUE);
            })
        .orElseGet(last::get);
  }

  @Override
  public void close() {
    feed.close();
  }
}
