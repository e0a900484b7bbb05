package io.mq.ctl.chaos.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** n1 leads term 3, and n2 has just been restarted. */
class CatchUpTest {

  private static final NodeId N2 = new NodeId(2);

  private long nanos;
  private ClusterHealth health;
  private final CatchUp catchUp = new CatchUp(() -> SystemStatus.of(health), () -> nanos);

  @BeforeEach
  void restart() {
    catchUp.restarted(List.of(N2));
  }

  private static NodeHealth node(int number, String role, long term, long applied)
      throws IOException {
    AdminState state =
        new JsonObject(Json.object("role", role, "term", term, "appliedIndex", applied))
            .as(AdminState.class);
    return new NodeHealth(
        new NodeRecord(new NodeId(number), "127.0.0.1", 1, 2, Optional.empty()),
        Condition.UP,
        Optional.of(state),
        "");
  }

  private boolean isDoneAfter(int seconds, long leaderApplied, long term, long applied)
      throws IOException {
    nanos += TimeUnit.SECONDS.toNanos(seconds);
    health =
        new ClusterHealth(
            List.of(node(1, "LEADER", 3, leaderApplied), node(2, "FOLLOWER", term, applied)));
    catchUp.poll();
    return catchUp.isDone();
  }

  @Test
  void a_node_that_shows_its_position_gets_as_long_as_it_needs() throws IOException {
    assertFalse(isDoneAfter(1, 100, 3, 0));
    assertFalse(isDoneAfter(60, 500, 3, 99));
    assertTrue(isDoneAfter(1, 510, 3, 100));
    assertEquals(List.of(), catchUp.unconfirmed());
  }

  @Test
  void another_node_gets_five_seconds_in_the_term_of_the_leader_and_stays_unconfirmed()
      throws IOException {
    assertFalse(isDoneAfter(60, -1, 0, -1));
    assertFalse(isDoneAfter(60, -1, 3, -1));
    assertFalse(isDoneAfter(4, -1, 3, -1));
    assertTrue(isDoneAfter(1, -1, 3, -1));
    assertEquals(List.of(N2), catchUp.unconfirmed());
  }
}
