package io.mq.ctl.cluster.trigger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConditionTest {

  /** n1 leads, n2 lags by 60, n3 has all, n4 does not answer. */
  private static final Facts FACTS =
      new Facts(
          Optional.of(new NodeId(1)),
          7,
          95,
          new TreeMap<>(Map.of(new NodeId(1), 100L, new NodeId(2), 40L, new NodeId(3), 100L)),
          3);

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
        "lag(n4) >= 0                              | false",
        "up(n2) and down(n4)                       | true",
        "not up(n4)                                | true",
        "leader(n2) or leader(n3) or leader(n1)    | true",
        "leader(n2) and leader(n3) or leader(n1)   | true",
        "leader(n2) and (leader(n3) or leader(n1)) | false",
        "not (leader(n1) and up(n4))               | true",
        "after elections(3)                        | true",
        "elections(4)                              | false",
        "elections < 4                             | true",
        "term != 7                                 | false",
        "commit <= 95                              | true",
        "nodes = 3                                 | true",
      })
  void evaluates_conditions(String text, boolean holds) {
    assertEquals(holds, Condition.parse(text).holds(FACTS));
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
    assertEquals("leader n1, term 7, commit 95, n2 behind by 60, elections 3", FACTS.describe());
  }
}
