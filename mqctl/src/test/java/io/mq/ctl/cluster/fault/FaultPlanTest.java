package io.mq.ctl.cluster.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.Delay;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.Effect.SlowForce;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FaultPlanTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final FaultPlan.Options TERMS = FaultPlan.Options.lease(5_000);

  @Test
  void only_senders_inject_delays() {
    assertEquals(List.of("n1: delay 20 ms out n2 n3"), plan(new Delay(20, 0), List.of(N1), false));
    assertEquals(
        List.of("n1: delay 20 ms out n2 n3", "n2: delay 20 ms out n1", "n3: delay 20 ms out n1"),
        plan(new Delay(20, 0), List.of(N1), true));
  }

  @Test
  void a_delay_of_several_nodes_applies_once_to_each_of_their_links() {
    List<NodeId> all = List.of(N1, N2, N3);
    FaultSpec delay = FaultSpec.network(new Delay(20, 0), 5_000);
    for (List<NodeId> nodes : List.of(List.of(N1), List.of(N1, N2), all)) {
      FaultPlan plan = FaultPlan.of(delay, nodes, all);

      for (Link link : Link.between(all, all, true)) {
        long times =
            count(plan, link.from(), Direction.OUT, link.to())
                + count(plan, link.to(), Direction.IN, link.from());
        assertEquals(
            nodes.contains(link.from()) || nodes.contains(link.to()) ? 1 : 0,
            times,
            nodes + " " + link);
      }
    }
  }

  @Test
  void a_block_in_a_schedule_cuts_the_same_links_while_any_one_node_is_down() {
    List<NodeId> all = List.of(N1, N2, N3);
    for (Direction direction : Direction.values()) {
      for (List<NodeId> nodes : List.of(List.of(N1), List.of(N1, N2))) {
        FaultSpec block = FaultSpec.network(new Block(), 5_000).with(direction).between(all);
        List<String> cut = FaultPlan.of(block, nodes, all).directions(all, true);

        for (NodeId down : all) {
          TreeMap<NodeId, List<FaultSpec>> held =
              new TreeMap<>(FaultPlan.onBothEnds(block, nodes).specs());
          held.remove(down);
          assertEquals(cut, new FaultPlan(held).directions(all, true), direction + " " + down);
        }
      }
    }
  }

  private static long count(FaultPlan plan, NodeId node, Direction way, NodeId peer) {
    return plan.specs().getOrDefault(node, List.of()).stream()
        .filter(spec -> spec.touches(way, peer))
        .count();
  }

  @Test
  void both_ends_inject_blocks() {
    assertEquals(
        List.of("n1: block out n2 n3", "n2: block in n1", "n3: block in n1"),
        plan(new Block(), List.of(N1), false));
    assertEquals(
        List.of("n1: block both n2 n3", "n2: block both n1", "n3: block both n1"),
        plan(new Block(), List.of(N1), true));
  }

  @Test
  void a_node_injects_both_directions_of_its_link_to_the_clients() {
    SortedSet<Link> links = Link.between(List.of(NodeId.CLIENT), List.of(N1), true);
    FaultPlan slow = FaultPlan.ofLinks(new Delay(20, 0), links, TERMS);

    assertEquals(Set.of(N1), slow.specs().keySet());
    assertEquals("delay 20 ms both client", slow.specs().get(N1).getFirst().describe());
    assertEquals(List.of(N1), FaultPlan.ofLinks(new Block(), links, TERMS).missing(Set.of(N1)));
  }

  @Test
  void a_block_of_one_port_does_not_cut_its_link() {
    FaultPlan plan = FaultPlan.ofLinks(new Block(), List.of(new Link(N1, N2)), TERMS).onPort(80);

    assertEquals(List.of(), plan.directions(List.of(N1, N2), true));
    assertEquals(List.of("n1>n2"), plan.directions(List.of(N1, N2), false));
  }

  @Test
  void a_block_needs_only_one_end_of_each_link() {
    List<NodeId> nodes = List.of(N1, N2, N3);
    FaultPlan cut = FaultPlan.ofLinks(new Block(), Link.between(List.of(N1), nodes, true), TERMS);
    FaultPlan slow = FaultPlan.ofLinks(new Delay(20, 0), Link.between(nodes, nodes, true), TERMS);
    FaultPlan disks = FaultPlan.ofNodes(new SlowForce(20, 0), nodes, TERMS);

    assertEquals(List.of(), cut.missing(Set.of(N1)));
    assertEquals(List.of(), cut.missing(Set.of(N2, N3)));
    assertEquals(List.of(N1, N2), cut.missing(new TreeSet<>(Set.of(N1, N2))));
    assertEquals(List.of(N1), slow.missing(Set.of(N1)));
    assertEquals(List.of(N1), disks.missing(Set.of(N1)));
  }

  @Test
  void a_plan_tells_cut_links_from_slow_ones() {
    List<NodeId> nodes = List.of(N1, N2, N3);
    SortedSet<Link> fromN1 = Link.between(List.of(N1), nodes, false);
    List<String> directions = List.of("n1>n2", "n1>n3");
    FaultPlan cut = FaultPlan.ofLinks(new Block(), fromN1, TERMS);
    FaultPlan slow = FaultPlan.ofLinks(new Delay(20, 0), fromN1, TERMS);

    assertEquals(directions, cut.directions(nodes, true));
    assertEquals(List.of(), cut.directions(nodes, false));
    assertEquals(List.of(), slow.directions(nodes, true));
    assertEquals(directions, slow.directions(nodes, false));
  }

  @Test
  void each_node_injects_a_disk_fault() {
    assertEquals(
        List.of("n2: slow-force 7 ms", "n3: slow-force 7 ms"),
        lines(FaultPlan.ofNodes(new SlowForce(7, 0), List.of(N2, N3), TERMS)));
  }

  @Test
  void shapes_are_correct_in_clusters_of_all_sizes() {
    for (int last = 4; last <= 9; last++) {
      List<NodeId> nodes = IntStream.rangeClosed(1, last).mapToObj(NodeId::new).toList();
      int size = last;
      int majority = size / 2 + 1;
      for (int seed = 0; seed < 50; seed++) {
        SplittableRandom random = new SplittableRandom(seed);
        assertEquals(List.of(1, size - 1), groups(Shape.ISOLATE, nodes, random));
        assertEquals(List.of(size / 2, size - size / 2), groups(Shape.HALVES, nodes, random));
        assertEquals(
            List.of(size / 3, size - size / 3), groups(Shape.MINORITY_THIRD, nodes, random));

        assertEquals(List.of(size), groups(Shape.BRIDGE, nodes, random));
        SortedSet<Link> bridge = Shape.BRIDGE.links(List.of(), nodes, random);
        assertEquals(1, nodes.stream().filter(node -> heard(node, nodes, bridge) == size).count());

        SortedSet<Link> ring = Shape.MAJORITY_RING.links(List.of(), nodes, random);
        TreeSet<String> views = new TreeSet<>();
        for (NodeId node : nodes) {
          assertTrue(heard(node, nodes, ring) >= majority, ring.toString());
          views.add(nodes.stream().filter(o -> !ring.contains(new Link(o, node))).toList() + "");
        }
        assertEquals(size, views.size(), "everybody hears others: " + ring);
      }
    }
  }

  @Test
  void refuses_a_shape_that_needs_more_nodes() {
    List<NodeId> three = List.of(N1, N2, N3);
    ClusterException e =
        assertThrows(
            ClusterException.class,
            () -> Shape.MAJORITY_RING.links(List.of(), three, new SplittableRandom(1)));
    assertEquals("majority-ring needs at least 4 nodes; the cluster has 3.", e.getMessage());
  }

  @Test
  void the_random_shape_selects_some_links() {
    List<NodeId> nodes = IntStream.rangeClosed(1, 5).mapToObj(NodeId::new).toList();
    SortedSet<Link> links = Shape.RANDOM.links(List.of(), nodes, new SplittableRandom(3));
    assertTrue(links.size() > 4 && links.size() < 16, links.toString());
    assertEquals(links, Shape.RANDOM.links(List.of(), nodes, new SplittableRandom(3)));
  }

  /** Returns the sizes of the groups that are still connected, smallest first. */
  private static List<Integer> groups(Shape shape, List<NodeId> nodes, SplittableRandom random) {
    SortedSet<Link> cut = shape.links(List.of(), nodes, random);
    TreeSet<NodeId> left = new TreeSet<>(nodes);
    List<Integer> sizes = new ArrayList<>();
    while (!left.isEmpty()) {
      TreeSet<NodeId> group = new TreeSet<>(List.of(left.first()));
      int before = 0;
      while (group.size() > before) {
        before = group.size();
        for (NodeId other : left) {
          if (group.stream().anyMatch(node -> !cut.contains(new Link(node, other)))) {
            group.add(other);
          }
        }
      }
      left.removeAll(group);
      sizes.add(group.size());
    }
    return sizes.stream().sorted().toList();
  }

  private static long heard(NodeId node, List<NodeId> nodes, SortedSet<Link> cut) {
    return nodes.stream().filter(other -> !cut.contains(new Link(other, node))).count();
  }

  private static List<String> plan(NetworkEffect effect, List<NodeId> from, boolean both) {
    return lines(FaultPlan.ofLinks(effect, Link.between(from, List.of(N1, N2, N3), both), TERMS));
  }

  private static List<String> lines(FaultPlan plan) {
    List<String> lines = new ArrayList<>();
    plan.specs()
        .forEach((node, specs) -> {
          for (FaultSpec spec : specs) {
            assertEquals(5_000, spec.leaseMillis());
            lines.add(node + ": " + spec.describe());
          }
        });
    return lines;
  }
}
