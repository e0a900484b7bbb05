package io.mq.ctl.chaos.judge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.judge.Timeline.Leader;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes are polled each second for 20 seconds. n2 leads from the fifth on. */
class TimelineTest {

  private static final long SECOND = 1_000_000_000;

  /** A state is a role, or a condition in which the node does not answer. */
  private static Timeline timeline(IntFunction<String> n1, String others, List<FaultEvent> faults)
      throws IOException {
    List<JsonObject> events =
        new ArrayList<>(List.of(Json.parse("{\"nodes\":[\"n1\",\"n2\",\"n3\"]}")));
    for (int second = 0; second < 20; second++) {
      events.add(poll(second, "n1", n1.apply(second)));
      events.add(poll(second, "n2", second < 5 ? "silent" : "leader"));
      events.add(poll(second, "n3", others));
    }
    return Timeline.of(events, faults);
  }

  private static JsonObject poll(int second, String node, String state) {
    Map<String, Object> event =
        Json.object("time", second * SECOND, "node", node, "condition", state);
    if (state.equals("leader") || state.equals("follower")) {
      event.putAll(Map.of("condition", "up", "role", state));
    }
    return new JsonObject(event);
  }

  private static List<FaultEvent> fault(String kind, double from, double to) {
    return List.of(
        new FaultEvent(1, (long) (from * SECOND), 1, kind, "", "n1"),
        new FaultEvent(2, (long) (to * SECOND), 1, kind, "ended", "n1"));
  }

  @Test
  void a_node_that_keeps_leading_beside_its_successor_is_stale() throws IOException {
    Timeline timeline = timeline(_ -> "leader", "follower", fault("isolate", 3, 7));

    assertEquals(Optional.of("n1"), timeline.staleLeader().map(Leader::node));
  }

  @Test
  void the_primary_of_another_shard_is_not_stale() throws IOException {
    List<JsonObject> events =
        new ArrayList<>(List.of(Json.parse("{\"nodes\":[\"n1\",\"n2\",\"n3\"]}")));
    for (int second = 0; second < 20; second++) {
      events.add(poll(second, "n1", "leader"));
      events.add(poll(second, "n2", second < 7 ? "leader" : "follower"));
      events.add(poll(second, "n3", second < 5 ? "follower" : "leader"));
    }

    assertEquals(Optional.empty(), Timeline.of(events, List.of()).staleLeader());
  }

  @Test
  void equal_nodes_are_not_stale() throws IOException {
    assertEquals(Optional.empty(), timeline(_ -> "leader", "leader", List.of()).staleLeader());
  }

  @Test
  void a_leader_that_is_paused_or_cut_off_is_not_stale() throws IOException {
    Timeline paused = timeline(second -> second < 3 ? "leader" : "paused", "follower", List.of());
    Timeline cutOff = timeline(_ -> "leader", "follower", fault("isolate", 3, 18));

    assertEquals(Optional.empty(), paused.staleLeader());
    assertEquals(Optional.empty(), cutOff.staleLeader());
  }

  @Test
  void a_leader_that_steps_down_late_is_not_said_to_have_never_done_so() throws IOException {
    Timeline timeline =
        timeline(second -> second < 15 ? "leader" : "follower", "follower", List.of());

    assertEquals(Optional.empty(), timeline.staleLeader());
  }

  @ParameterizedTest
  @ValueSource(strings = {"down", "silent"})
  void a_node_that_restarts_does_not_lead_its_old_term(String afterTheKill) throws IOException {
    Timeline timeline =
        timeline(
            second -> second < 3 ? "leader" : second == 3 ? afterTheKill : "silent",
            "follower",
            fault("restart", 2.5, 2.6));

    assertEquals(
        List.of("n2"),
        timeline.leadersDuring(4 * SECOND, 20 * SECOND).stream().map(Leader::node).toList());
  }
}
