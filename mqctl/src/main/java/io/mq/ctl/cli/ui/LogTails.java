package io.mq.ctl.cli.ui;

import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.AdminClient.LogExcerpt;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.shared.client.CallThreads;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;

/** Reads the last entries of all logs. Confined to one thread. */
final class LogTails implements AutoCloseable {

  /** The page has room for so many. */
  private static final int LENGTH = 6;

  private static final long UNKNOWN = -1;

  /** The state of a log when it was read. */
  private record Position(long last, long lastTerm, long after) {}

  private record Tail(Position position, LogExcerpt excerpt) {}

  private final AdminClient admin;
  private final Map<NodeId, Tail> tails = new ConcurrentHashMap<>();
  private long lastOfAll = UNKNOWN;

  LogTails(ClusterState cluster) {
    this.admin = new AdminClient(cluster).forPolling();
  }

  /**
   * Returns the same part of all logs that can be read. While a cluster is busy, its nodes answer
   * at slightly different moments, so that their last entries cannot be compared. The part then
   * ends where the longest log ended the last time.
   */
  Map<NodeId, LogExcerpt> read(ClusterHealth health) {
    long last = health.states().mapToLong(AdminState::lastIndex).max().orElse(UNKNOWN);
    boolean isBusy = lastOfAll != UNKNOWN && last - lastOfAll > LENGTH;
    long after = Math.max(0, (isBusy ? lastOfAll : last) - LENGTH);
    lastOfAll = last;
    try (ExecutorService threads = CallThreads.open()) {
      for (NodeHealth node : health.nodes()) {
        node.state()
            .map(state -> new Position(state.lastIndex(), state.lastTerm(), after))
            .filter(now -> !tails.containsKey(node.id()) || !now.equals(position(node.id())))
            .ifPresent(now -> threads.execute(() -> read(node, now)));
      }
    }
    Map<NodeId, LogExcerpt> excerpts = new ConcurrentHashMap<>();
    tails.forEach((node, tail) -> excerpts.put(node, tail.excerpt()));
    return excerpts;
  }

  private Position position(NodeId node) {
    return tails.get(node).position();
  }

  private void read(NodeHealth node, Position now) {
    try {
      tails.put(node.id(), new Tail(now, admin.log(node.node(), now.after(), LENGTH)));
    } catch (IOException e) {
      // It has just stopped. The next poll tells.
    }
  }

  @Override
  public void close() {
    admin.close();
  }
}
