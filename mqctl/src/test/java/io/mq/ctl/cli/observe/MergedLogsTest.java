package io.mq.ctl.cli.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MergedLogsTest {

  private static List<String> merged(List<String> one, List<String> other) {
    return MergedLogs.of(new TreeMap<>(Map.of("a", one, "b", other))).stream()
        .map(line -> line.node() + line.text().substring(line.text().lastIndexOf(' ')))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"2027-01-03T15:01:%sZ", "[INFO] 2027/01/03 15:01:%s", "15:01:%s"})
  void lines_come_in_the_order_of_their_times_and_a_stack_trace_stays_whole(String time) {
    assertEquals(
        List.of("b 1", "a 2", "a 3", "b 4", "a 5"),
        merged(
            List.of(time.formatted("45.25") + " 2", "  at 3", time.formatted("46") + " 5"),
            List.of(time.formatted("45") + " 1", time.formatted("45.5") + " 4")));
  }

  @Test
  void logs_without_times_follow_each_other() {
    assertEquals(List.of("a 2", "a 1", "b 0"), merged(List.of("x 2", "x 1"), List.of("x 0")));
  }
}
