package io.mq.ctl.cluster.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.cluster.config.Durations;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FaultSummaryTest {

  private static final List<NodeId> ALL = nodes(1, 2, 3, 4, 5);

  private final Map<NodeId, List<FaultView>> faults = new TreeMap<>();

  private static List<NodeId> nodes(int... numbers) {
    return IntStream.of(numbers).mapToObj(NodeId::new).toList();
  }

  private void block(List<NodeId> from, List<NodeId> to, boolean bothWays, long millis) {
    ALL.forEach(node -> faults.putIfAbsent(node, new ArrayList<>()));
    FaultPlan.ofLinks(
            new Effect.Block(), Link.between(from, to, bothWays), FaultPlan.Options.lease(millis))
        .specs()
        .forEach((node, specs) ->
            specs.forEach(spec -> faults.get(node).add(new FaultView("f", spec, millis))));
  }

  private List<String> summaries() {
    return FaultSummary.of(faults, ALL).stream()
        .map(it -> it.text() + ", " + Durations.readable(it.remainingMillis()))
        .toList();
  }

  @Test
  void a_partition_and_each_link_within_its_sides_are_one_thing() {
    block(nodes(1, 2), nodes(3, 4, 5), true, 596_773);
    block(nodes(3), nodes(4), true, 60_000);
    block(nodes(2), nodes(1), false, 900);

    assertEquals(
        List.of(
            "partition n1 n2 | n3 n4 n5, 9m57s", "n3 <-> n4 blocked, 1m", "n2 -> n1 blocked, 1s"),
        summaries());
  }

  @Test
  void a_fault_of_all_peers_does_not_list_them() {
    FaultSpec web = FaultSpec.network(new Effect.Block(), 1_000).onPort(80);
    faults.put(ALL.get(0), List.of(new FaultView("f", web.between(nodes(2, 3, 4, 5)), 1_000)));
    faults.put(ALL.get(1), List.of(new FaultView("f", web.between(nodes(3, 4, 5)), 1_000)));

    assertEquals(
        List.of("n1: block both all port 80, 1s", "n2: block both n3 n4 n5 port 80, 1s"),
        summaries());
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void nodes_that_do_not_answer_stay_on_their_sides(int second) {
    block(nodes(1, 2), nodes(3, 4, 5), true, 5_000);
    nodes(1, second).forEach(faults::remove);

    assertEquals(List.of("partition n1 n2 | n3 n4 n5, 5s"), summaries());
  }

  @Test
  void a_bridge_is_no_partition_and_a_partition_ends_with_its_first_link() {
    block(nodes(1), nodes(2, 3, 4), true, 9_000);
    assertEquals(List.of("n1 <-> n2 n3 n4 blocked, 9s"), summaries());

    block(nodes(1), nodes(5), true, 2_000);
    assertEquals(List.of("partition n1 | n2 n3 n4 n5, 2s"), summaries());
  }
}
