package io.mq.ctl.chaos.judge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.events.RunEvents;
import io.mq.ctl.chaos.judge.Timeline.Leader;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.events.ClusterEvent.Polled;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntFunction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes are polled each second for 20 seconds. n2 leads from the fifth on. */
class TimelineTest {

  private static final long SECOND = 1_000_000_000;

  /** A state is a role, or a condition in which the node does not answer. */
  private static Timeline timeline(IntFunction<String> n1, String others, List<FaultEvent> faults) {
    List<TimedEvent> events = new ArrayList<>();
    for (int second = 0; second < 20; second++) {
      events.add(poll(second, "n1", n1.apply(second)));
      events.add(poll(second, "n2", second < 5 ? "silent" : "leader"));
      events.add(poll(second, "n3", others));
    }
    return Timeline.of(new RunEvents(0, List.of("n1", "n2", "n3"), events), faults);
  }

  private static TimedEvent poll(int second, String node, String state) {
    NodeId id = NodeId.parse(node).orElseThrow();
    String word = state.toUpperCase(Locale.ROOT);
    NodeStatus status =
        state.equals("leader") || state.equals("follower")
            ? new NodeStatus(id, Condition.UP, Optional.of(new NodeStatus.State(word, 0)))
            : new NodeStatus(id, Condition.valueOf(word), Optional.empty());
    return new TimedEvent(second * SECOND, new Polled(status, Optional.empty()));
  }

  private static List<FaultEvent> fault(String kind, double from, double to) {
    return List.of(
        new FaultEvent(1, (long) (from * SECOND), 1, kind, "", "n1"),
        new FaultEvent(2, (long) (to * SECOND), 1, kind, "ended", "n1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"down", "silent"})
  void a_node_that_restarts_does_not_lead_its_old_term(String afterTheKill) {
    Timeline timeline =
        timeline(
            second -> second < 3 ? "leader" : second == 3 ? afterTheKill : "silent",
            "follower",
            fault("restart", 2.5, 2.6));

    assertEquals(
        List.of("n2"),
        timeline.leaders().stream()
            .filter(it -> it.toNanos() >= 4 * SECOND)
            .map(Leader::node)
            .toList());
  }
}
