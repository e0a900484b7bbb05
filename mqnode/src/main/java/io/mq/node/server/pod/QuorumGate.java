package io.mq.node.server.pod;

import io.mq.node.replica.StopVerdict;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps a node running after SIGTERM while the cluster needs it for its quorum. A disruption budget
 * holds back evictions, but not a rollout, which deletes the last pod even if another one is down.
 * For one thread.
 */
public final class QuorumGate {

  /** Enough for several elections. A cluster without a leader for longer has nothing to lose. */
  static final long LEADERLESS_MILLIS = 15_000;

  private final long limitMillis;
  private final Consumer<String> log;
  private long leaderSeenMillis;
  private boolean hasReported;

  /** Creates a gate that keeps the node for {@code limitMillis} at most. */
  public QuorumGate(long limitMillis, Consumer<String> log) {
    this.limitMillis = limitMillis;
    this.log = log;
  }

  /** Returns true if the node should stop now, so long after the signal. */
  public boolean opens(StopVerdict verdict, long elapsedMillis) {
    if (elapsedMillis >= limitMillis) {
      return true;
    }
    return switch (verdict) {
      case StopVerdict.Safe _ -> true;
      case StopVerdict.NoLeader _, StopVerdict.Unknown _ ->
          elapsedMillis - leaderSeenMillis >= LEADERLESS_MILLIS;
      case StopVerdict.QuorumAtRisk(List<NodeId> missing) -> {
        leaderSeenMillis = elapsedMillis;
        if (!hasReported && !missing.isEmpty()) {
          log.accept(
              "stopping would cost the quorum; waiting up to %d s for %s"
                  .formatted(limitMillis / 1000, missing));
          hasReported = true;
        }
        // Without missing voters, the cluster is too small to ever do without this one.
        yield missing.isEmpty();
      }
    };
  }
}
