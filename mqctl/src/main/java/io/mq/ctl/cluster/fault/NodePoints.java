package io.mq.ctl.cluster.fault;

import io.mq.ctl.cluster.host.SupervisorClient;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.os.point.Points;
import io.mq.ctl.os.point.Trap;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The points of a cluster whose sidecar sees them. Methods throw a {@link ClusterException} if it
 * does not answer.
 */
public record NodePoints(ClusterState cluster) {

  private static final long RENEW_MILLIS = 1_000;
  private static final int LATEST = 8;

  /** Forgets all counts, and counts from now on. */
  public void count() {
    var _ = ask(Points.Report.class, "type", "count");
  }

  public Points.Report report() {
    return ask(Points.Report.class, "type", "report");
  }

  /** Returns the calls and messages that some nodes have reached last; none if that is unknown. */
  public List<String> latest(List<String> nodes) {
    try {
      return report().counts().stream()
          .filter(it -> nodes.contains(it.node()) && it.point().kind() != Point.Kind.LOG)
          .sorted(Comparator.comparingLong(Points.Count::lastMillis).reversed())
          .map(it -> it.point().name())
          .distinct()
          .limit(LATEST)
          .toList();
    } catch (ClusterException e) {
      return List.of(); // The run reports a sidecar that has ended.
    }
  }

  /** Sets a trap, which stays until it is released. */
  public Armed arm(Trap.Spec spec) {
    return new Armed(this, ask(Trap.State.class, "type", "arm", "trap", Json.fields(spec)));
  }

  private <R extends Record> R ask(Class<R> answer, Object... fields) {
    try {
      return SupervisorClient.points(cluster, Json.object(fields)).as(answer);
    } catch (IOException e) {
      throw ClusterException.failed("cannot reach the points: the sidecar " + e.getMessage() + ".");
    }
  }

  /** A trap in the sidecar. A thread follows it, and so renews its lease. Thread-safe. */
  public static final class Armed {
    private final NodePoints points;
    private final long id;
    private final Thread follower;
    private volatile Optional<Trap.Strike> strike = Optional.empty();

    private Armed(NodePoints points, Trap.State state) {
      this.points = points;
      this.id = state.id();
      this.follower = Thread.ofPlatform().daemon().name("trap").start(this::follow);
    }

    private void follow() {
      try {
        for (Trap.State state = ask("await"); !state.isOver(); state = ask("await")) {
          if (state.strike().isPresent()) {
            strike = state.strike();
            TimeUnit.MILLISECONDS.sleep(RENEW_MILLIS);
          }
        }
      } catch (InterruptedException | ClusterException e) {
        // It has been released, or the sidecar has ended. The release tells the caller which.
      }
    }

    private Trap.State ask(String type) {
      return points.ask(Trap.State.class, "type", type, "id", id);
    }

    /** Returns where it has sprung, without asking the sidecar. */
    public Optional<Trap.Strike> strike() {
      return strike;
    }

    /** Keeps it from springing, and returns where it holds a node if it has sprung already. */
    public Optional<Trap.Strike> disarm() {
      return ask("disarm").strike();
    }

    /** Lets the node go on. Returns false if the trap had let go before, for lack of a lease. */
    public boolean release(Trap.Release how) {
      follower.interrupt();
      return !points.ask(Trap.State.class, "type", "release", "id", id, "how", how.name()).isOver();
    }
  }
}
