package io.mq.ctl.cluster.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PartitionTest {

  private static final List<NodeId> FIVE =
      IntStream.rangeClosed(1, 5).mapToObj(NodeId::new).toList();

  private static Partition parse(String text) {
    return Partition.parse(text, FIVE, PartitionTest::ids);
  }

  private static List<NodeId> ids(Collection<String> words) {
    return words.stream().map(word -> NodeId.parse(word).orElseThrow()).toList();
  }

  @Test
  void bars_separate_groups() {
    assertEquals("n1 n2 | n3 n4 n5", parse("n1 n2 | n3 n4 n5").describe());
    assertEquals("n1 n2 | n3 n4 n5", parse("n1,n2|n3,n4,n5").describe());
    assertEquals("n1 | n2 | n3 n4 n5", parse("n1 | n2 | rest").describe());
    assertEquals("n1 n2 n4 n5 | n3", parse("rest | n3").describe());
  }

  @Test
  void cuts_all_links_between_groups() {
    List<String> cut = parse("n1 | n2 n3 n4 | n5").plan(1).directions(FIVE, true);
    List<String> open = List.of("n2>n3", "n2>n4", "n3>n2", "n3>n4", "n4>n2", "n4>n3");
    assertEquals(20 - open.size(), cut.size());
    assertTrue(Collections.disjoint(open, cut), cut.toString());
  }

  @Test
  void refuses_ambiguous_partitions() {
    complains("n1 n2", "at least two groups are needed");
    complains("n1 n2 | n3 n4", "these nodes are in no group: [n5]");
    complains("n1 n2 | n2 n3 n4 n5", "n2 is in two groups");
    complains("n1 | | rest", "a group is empty");
    complains("n1 n2 n3 n4 n5 | rest", "at least two groups are needed");
    complains("", "a group is empty");
  }

  private static void complains(String text, String what) {
    ClusterException refused = assertThrows(ClusterException.class, () -> parse(text), text);
    assertEquals(ClusterException.Kind.USAGE, refused.kind());
    assertTrue(refused.getMessage().contains(what), refused.getMessage());
  }
}
