package io.mq.ctl.cli.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.events.ClusterEvent;
import io.mq.ctl.cluster.events.ClusterEvent.Note;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.explain.Connections;
import io.mq.ctl.cluster.explain.Diagnosis;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.os.sidecar.ProgramStatus;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jline.utils.AttributedString;
import org.junit.jupiter.api.Test;

class FrameTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);

  static AdminState state(NodeId node, String role, long last, long applied, long put, int faults) {
    return new AdminState(
        node.toString(),
        "c",
        "1",
        1,
        "",
        role,
        3,
        "n1",
        "n1",
        1,
        last,
        3,
        last,
        0,
        90,
        applied,
        "",
        0,
        0,
        put / 2,
        put,
        0,
        0,
        null,
        "voter",
        false,
        0,
        List.of(),
        List.of(),
        List.of(),
        faults,
        "",
        null,
        List.of(),
        null,
        null,
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty());
  }

  static NodeHealth view(NodeId node, Condition condition, Optional<AdminState> state) {
    NodeRecord record =
        new NodeRecord(
            node, "127.0.0.1", 1, 2, Optional.of(new ProcessIdentity(100 + node.number(), 0)));
    return new NodeHealth(record, condition, state, "");
  }

  /** Returns a leader, a lagging follower that blocks it, and a node that is down. */
  private static Snapshot snapshot(int events, Optional<NodeId> selected, int scrolledBack) {
    List<NodeHealth> nodes =
        List.of(
            view(N1, Condition.UP, Optional.of(state(N1, "LEADER", 92, 90, 20, 0))),
            view(N2, Condition.UP, Optional.of(state(N2, "FOLLOWER", 80, 75, 18, 1))),
            view(N3, Condition.DOWN, Optional.empty()));
    FaultSpec spec = FaultSpec.network(new Block(), 60_000).with(Direction.IN).between(List.of(N1));
    FaultView block = new FaultView("f1", spec, 900);
    List<TimedEvent> list = new ArrayList<>();
    for (int i = 1; i <= events; i++) {
      String at = String.format(Locale.ROOT, "2026-01-01T00:%02d:00Z", i);
      list.add(
          TimedEvent.of(
              Instant.parse(at), new Note(ClusterEvent.Type.ROLE, Optional.of(N1), "event " + i)));
    }
    return new Snapshot(
        "demo",
        new Vocabulary(new NodeNames(Map.of()), true, true),
        "12:34:56",
        new ClusterHealth(nodes),
        new Connections(nodes, Map.of(N2, List.of(block))),
        List.of(),
        new Traffic(List.of(0.0, 50.0, 100.0), List.of(8.0)),
        list,
        scrolledBack,
        selected,
        "Killed n3.");
  }

  private static String text(Snapshot snapshot, int width, int height) {
    return Frame.of(snapshot, width, height).stream()
        .map(AttributedString::toString)
        .map(String::stripTrailing)
        .collect(Collectors.joining("\n"));
  }

  @Test
  void of_services_without_a_leader_it_shows_only_what_is_known() {
    ProgramStatus ready = new ProgramStatus("LEADER", 0, Optional.empty(), 0);
    NodeRecord web = view(N1, Condition.UP, Optional.empty()).node();
    List<NodeHealth> nodes =
        List.of(
            new NodeHealth(web, Condition.UP, Optional.empty(), Optional.of(ready), ""),
            view(N2, Condition.DOWN, Optional.empty()));
    Vocabulary words =
        new Vocabulary(new NodeNames(Map.of("n1", "web", "n2", "redis")), false, false);
    TimedEvent event =
        new TimedEvent(0, new RoleChanged(N1, "LEADER", 0, Optional.empty(), "leader"));
    ClusterHealth health = new ClusterHealth(nodes);
    Snapshot snapshot =
        new Snapshot(
            "shop",
            words,
            "12:34:56",
            health,
            new Connections(nodes, Map.of()),
            List.of(),
            new Traffic(List.of(), List.of()),
            List.of(event),
            0,
            Optional.empty(),
            "");

    assertEquals(
        """
        shop   1 of 2 nodes up   12:34:56

        NODE   STATE  FAULTS  PID
        web    up          0  101
        redis  down        -    -

        FROM \\ TO  web  redis    o not cut  x cut  . unknown
        web             .
        redis      .

        EVENTS
        TIME  web    role     ready\
        """,
        text(snapshot, 80, 24).replaceAll("[0-9:]{8}\\.000", "TIME"));
    Diagnosis explained = Diagnosis.of(health, Map.of(), words);
    assertEquals("1 of 2 nodes is ready.", explained.verdict());
    assertEquals(List.of("redis is down; mqctl start redis."), explained.reasons());
  }

  @Test
  void shows_nodes_traffic_links_and_events() {
    String expected =
        """
        demo   n1 leads term 3   2 of 3 nodes up   12:34:56

        NODE  STATE  ROLE      TERM  VOTE  LAST  COMMIT  APPLIED  LAG  QUEUE  FAULTS  PID
        n1    up     leader       3  n1      92      90       90    0     10       0  101
        n2    up     follower     3  n1      80      90       75   15      9       1  102
        n3    down   -            -  -        -       -        -    -      -       -    -

        puts/s    100 ▁▅█                              gets/s      8 █

        FROM \\ TO  n1  n2  n3    o works  x cut  . unknown
        n1             x   .
        n2         o       .
        n3         .   .

        EVENTS
        """;
    assertEquals(expected.strip(), text(snapshot(0, Optional.empty(), 0), 200, 40));
  }

  @Test
  void marks_the_selected_node_and_shows_the_keys() {
    List<String> lines = text(snapshot(2, Optional.of(N2), 0), 120, 30).lines().toList();
    assertEquals(30, lines.size());
    assertTrue(lines.get(4).startsWith(">  n2"), lines.get(4));
    assertTrue(lines.get(3).startsWith("   n1"), lines.get(3));
    assertEquals("Killed n3.", lines.get(28));
    assertEquals(
        "1-9 select  k kill  r restart  p pause  i isolate  h heal  ? help  q quit", lines.get(29));
  }

  @Test
  void fits_into_the_screen_and_keeps_the_newest_events() {
    for (int height = 1; height < 40; height++) {
      for (int width : new int[] {1, 20, 80}) {
        List<AttributedString> lines = Frame.of(snapshot(50, Optional.of(N1), 0), width, height);
        assertTrue(lines.size() <= height, height + " lines");
        for (AttributedString line : lines) {
          assertTrue(line.columnLength() <= width, line + " in " + width);
        }
      }
    }
    String small = text(snapshot(50, Optional.of(N1), 0), 80, 14);
    assertTrue(small.contains("event 50") && !small.contains("event 46"), small);
    assertFalse(small.contains("FROM"), small);
  }

  @Test
  void scrolls_back_to_older_events() {
    String back = text(snapshot(50, Optional.of(N1), 10), 80, 30);
    assertTrue(back.contains("event 40") && !back.contains("event 41"), back);
    String beginning = text(snapshot(50, Optional.of(N1), 300), 80, 30);
    assertTrue(beginning.contains("event 1\n"), beginning);
  }

  @Test
  void measures_rates_once_a_second_and_never_below_zero() {
    Traffic.Meter meter = new Traffic.Meter();
    meter.measure(health(100, 20), 0);
    meter.measure(health(400, 20), 500_000_000L);
    assertEquals(List.of(), meter.traffic().puts());
    meter.measure(health(500, 20), 2_000_000_000L);
    assertEquals(List.of(200.0), meter.traffic().puts());
    assertEquals(List.of(100.0), meter.traffic().gets());
    meter.measure(health(10, 20), 4_000_000_000L);
    assertEquals(List.of(200.0, 0.0), meter.traffic().puts());
  }

  private static ClusterHealth health(long put, long applied) {
    return new ClusterHealth(
        List.of(view(N1, Condition.UP, Optional.of(state(N1, "LEADER", 92, applied, put, 0)))));
  }

  @Test
  void scales_sparklines_to_the_highest_rate() {
    assertEquals("▁▅█", Traffic.sparkline(List.of(0.0, 5.0, 10.0), 10));
    assertEquals("▅█", Traffic.sparkline(List.of(100.0, 5.0, 10.0), 2));
    assertEquals("▁▁", Traffic.sparkline(List.of(0.0, 0.0), 10));
    assertEquals("", Traffic.sparkline(List.of(), 10));
  }

  @Test
  void a_small_screen_loses_whole_columns_and_still_says_how_to_quit() {
    for (int width : List.of(80, 60, 40)) {
      for (int height : List.of(24, 10, 6)) {
        String screen = text(snapshot(0, Optional.of(N1), 0), width, height);
        assertTrue(screen.endsWith("q quit"), screen);
        assertTrue(screen.lines().skip(1).noneMatch(line -> line.contains("…")), screen);
      }
    }
  }
}
