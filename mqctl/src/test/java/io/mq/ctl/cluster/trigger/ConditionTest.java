package io.mq.ctl.cluster.trigger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConditionTest {

  /**
   * n1 leads, n2 lags by 60, n3 has all, n4 does not answer, and n5 is a deposed leader whose log
   * is as long as that of n1. n2 has compacted its log.
   */
  private static final Facts FACTS =
      new Facts(
          new SystemStatus(
              List.of(
                  node(1, "LEADER", 7, 100),
                  node(2, "FOLLOWER", 7, 40),
                  node(3, "FOLLOWER", 7, 100),
                  silent(4),
                  node(5, "LEADER", 6, 100))),
          3,
          (node, message) ->
              node.equals(new NodeId(2))
                  ? Optional.empty()
                  : Optional.of(List.of("Kiwis-1", "a, (b)").contains(message)));

  private static NodeStatus node(int id, String role, long term, long last) {
    var state = new NodeStatus.State(role, term, last, term, last - 5, 0, null, Optional.empty());
    return new NodeStatus(new NodeId(id), NodeHealth.Condition.UP, Optional.of(state));
  }

  private static NodeStatus silent(int id) {
    return new NodeStatus(new NodeId(id), NodeHealth.Condition.DOWN, Optional.empty());
  }

  private static Truth evaluate(String text, NodeStatus... nodes) {
    return Condition.parse(text).evaluate(Facts.of(new SystemStatus(List.of(nodes)), 0));
  }

  @Test
  void a_lone_follower_cannot_tell_who_leads_or_how_far_it_lags() {
    NodeStatus[] nodes = {node(1, "FOLLOWER", 2, 9), silent(2), silent(3)};
    assertEquals(Truth.UNKNOWN, evaluate("lag(n1) = 0", nodes));
    assertEquals(Truth.UNKNOWN, evaluate("not leader(n2)", nodes));
    assertEquals(Truth.TRUE, evaluate("not leader and not leader(n1) and down(n2)", nodes));
  }

  @Test
  void a_lone_leader_may_be_deposed_and_so_cannot_tell_how_far_it_lags() {
    assertEquals(
        Truth.UNKNOWN, evaluate("lag(n1) = 0", node(1, "LEADER", 2, 9), silent(2), silent(3)));
  }

  @Test
  void a_minority_can_tell_that_the_cluster_has_moved_on_but_not_that_it_has_not() {
    NodeStatus[] nodes = {silent(1), silent(2), node(3, "FOLLOWER", 1, 9)};
    for (String text : List.of("commit = 4", "not commit > 4", "commit < 50", "term = 1")) {
      assertEquals(Truth.UNKNOWN, evaluate(text, nodes), text);
    }
    assertEquals(Truth.TRUE, evaluate("commit > 3 and commit != 3 and term >= 1", nodes));
    assertEquals(Truth.TRUE, evaluate("commit(n3) = 4", nodes));
    assertEquals(
        Optional.empty(),
        Condition.parseFigure("commit").apply(Facts.of(new SystemStatus(List.of(nodes)), 0)));
  }

  @Test
  void a_dead_leader_may_have_committed_all_that_its_followers_have_stored() {
    NodeStatus[] nodes = {silent(1), node(2, "FOLLOWER", 1, 9), node(3, "FOLLOWER", 1, 9)};
    assertEquals(Truth.UNKNOWN, evaluate("commit = 4", nodes));
    assertEquals(Truth.UNKNOWN, evaluate("commit != 7", nodes));
    assertEquals(Truth.TRUE, evaluate("commit <= 9 and term = 1", nodes));
  }

  @Test
  void the_commit_index_is_exact_if_all_nodes_answer() {
    assertEquals(
        Truth.TRUE, evaluate("commit = 4", node(1, "LEADER", 1, 9), node(2, "FOLLOWER", 1, 7)));
  }

  @Test
  void a_figure_that_no_node_tells_is_unknown() {
    assertEquals(Truth.UNKNOWN, evaluate("commit < 5 or term < 5", silent(1)));
    var program = Optional.of(new NodeStatus.State("LEADER", 1));
    assertEquals(
        Truth.UNKNOWN,
        evaluate(
            "lag(n1) = 0 or agree or commit = 0",
            new NodeStatus(new NodeId(1), NodeHealth.Condition.UP, program)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "leader                                    | true",
        "leader(n1)                                | true",
        "leader(n2)                                | false",
        "lag(n2) > 59                              | true",
        "lag(n2)>60                                | false",
        "lag(n3) = 0                               | true",
        "lag(n4) >= 0                              | unknown",
        "not lag(n4) > 0                           | unknown",
        "lag(n4) = 0 or leader                     | true",
        "not (lag(n4) = 0 and leader)              | unknown",
        "lag(n5) = 0                               | false",
        "leader and not leader(n4)                 | true",
        "agree                                     | unknown",
        "agree(n1, n3)                             | true",
        "agree(n1, n3, n5)                         | false",
        "not agree(n1, n2, n4)                     | unknown",
        "has(n1, Kiwis-1)                          | true",
        "has(n1,\"a, (b)\") and not has(n1, figs)  | true",
        "not has(n2, figs)                         | unknown",
        "not has(n4, figs)                         | unknown",
        "commit(n2) = 35 and term(n5) = 6          | true",
        "commit(n4) != 35                          | unknown",
        "up(n2) and down(n4)                       | true",
        "not up(n4)                                | true",
        "down(n9) or not up(n9) or not leader(n9)  | unknown",
        "leader(n2) or leader(n3) or leader(n1)    | true",
        "leader(n2) and leader(n3) or leader(n1)   | true",
        "leader(n2) and (leader(n3) or leader(n1)) | false",
        "not (leader(n1) and up(n4))               | true",
        "after elections(3)                        | true",
        "elections(4)                              | false",
        "elections < 4                             | true",
        "term != 7                                 | false",
        "commit <= 95                              | unknown",
        "commit >= 95 and commit <= 100            | true",
        "nodes = 4                                 | true",
      })
  void evaluates_conditions(String text, String value) {
    assertEquals(
        Truth.valueOf(value.toUpperCase(Locale.ROOT)),
        Condition.parseWithLogs(text).evaluate(FACTS));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "leader(             | unexpected end",
        "leader(x)           | expected a node such as n3, got \"x\"",
        "lag(n1)             | unexpected end",
        "lag(n1) ~ 3         | unexpected \"~ 3\"",
        "lag(n1) and 3       | expected > >= < <= = or !=, got \"and\"",
        "agree(n1)           | expected \",\", got \")\"",
        "has(n1, figs)       | only mqctl when can look",
        "leader leader       | unexpected \"leader\"",
        "sunny               | lag, term, commit, nodes or elections, got \"sunny\"",
        "(leader             | expected \")\", got the end",
        "term > x            | expected a number, got \"x\"",
      })
  void reports_syntax_errors(String text, String complaint) {
    ClusterException e = assertThrows(ClusterException.class, () -> Condition.parse(text));
    assertTrue(e.getMessage().contains(complaint), e.getMessage());
  }

  @Test
  void describes_the_figures() {
    assertEquals(
        "leader n1, term 7, commit 95, n2 behind by 60, n4 does not answer, n5 behind by 1,"
            + " elections 3",
        FACTS.describe());
  }
}
