package io.mq.ctl.cluster.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.RecordedFault;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The cases that no cluster can show, because it adds no node without a majority or in no time. */
class InheritedFaultsTest {

  private static List<NodeId> nodes(int... numbers) {
    return IntStream.of(numbers).mapToObj(NodeId::new).toList();
  }

  private static RecordedFault block(int node, List<NodeId> peers, long endMillis) {
    FaultSpec spec = FaultSpec.network(new Effect.Block(), 1_000).between(peers);
    return new RecordedFault(
        new NodeId(node), "f1", spec, endMillis, endMillis, RecordedFault.Status.ASKED);
  }

  private static List<String> inherited(List<NodeId> nodes, RecordedFault... faults) {
    return new InheritedFaults(nodes, List.of(faults))
        .of(new NodeId(9)).stream()
            .map(fault -> fault.spec().describe() + " until " + fault.endMillis())
            .toList();
  }

  @Test
  void a_new_node_joins_neither_of_two_equal_sides() {
    assertEquals(
        List.of("block both n1 n2 n3 n4 until 50"),
        inherited(nodes(1, 2, 3, 4), block(1, nodes(3, 4), 50), block(2, nodes(3, 4), 50)));
  }

  @Test
  void a_node_that_two_blocks_isolate_is_cut_off_from_a_new_one_until_the_first_ends() {
    assertEquals(
        List.of("block both n1 until 50"),
        inherited(nodes(1, 2, 3), block(1, nodes(2), 70), block(3, nodes(1), 50)));
  }
}
