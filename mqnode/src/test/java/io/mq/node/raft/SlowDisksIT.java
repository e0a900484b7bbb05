package io.mq.node.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three nodes with the default timing (election timeout 300 to 600 ms), whose forces take long. */
class SlowDisksIT {

  private static final int SEEDS = 20;
  private static final int SECOND = 100;

  /** A pending force of some writes. */
  private record Force(int writes, long doneTick) {}

  private static final class SlowCluster {
    private final TestCluster cluster;
    private final int[] forceTicks;
    private final Map<NodeId, Force> forces = new HashMap<>();
    private long now;

    SlowCluster(long seed, int... forceTicks) {
      this.forceTicks = forceTicks;
      List<NodeId> ids = LongStream.rangeClosed(1, 3).mapToObj(id -> new NodeId((int) id)).toList();
      TreeMap<NodeId, Restored> disks = new TreeMap<>();
      for (NodeId id : ids) {
        disks.put(
            id,
            new Restored(
                new HardState(Term.ZERO, Optional.empty()),
                SnapshotPoint.initial(Configuration.of(ids)),
                List.of()));
      }
      cluster =
          new TestCluster(
              disks,
              RaftSettings.DEFAULT,
              id -> new Random(31 * seed + id.number()),
              Rules.SOUND,
              new TestCluster.Listener() {
                @Override
                public void stepped(
                    NodeId node, RaftStatus before, Output output, RaftStatus after) {}

                @Override
                public void delivered(TestCluster.Packet packet, RaftStatus receiver) {}
              });
      cluster.nodes().forEach(node -> node.slowDisk = true);
    }

    /** One tick; messages arrive in the next one. */
    void tick() {
      now++;
      List.copyOf(cluster.network).forEach(cluster::deliver);
      for (TestNode node : up()) {
        cluster.step(node, new Input.Tick());
        Force force = forces.get(node.id);
        if (force != null && force.doneTick() <= now) {
          forces.remove(node.id);
          cluster.force(node, force.writes());
        }
        if (node.hasUnforced() && !forces.containsKey(node.id)) {
          long done = now + forceTicks[node.id.number() - 1];
          forces.put(node.id, new Force(node.unforced(), done));
        }
      }
    }

    List<TestNode> up() {
      return cluster.nodes().stream().filter(TestNode::isUp).toList();
    }

    Optional<TestNode> leader() {
      return up().stream()
          .filter(node -> node.core().role() == RaftStatus.RoleName.LEADER)
          .filter(node -> node.core().status().commitIndex().equals(node.core().lastIndex()))
          .findFirst();
    }

    long ticksUntilLeader() {
      long start = now;
      while (leader().isEmpty() && now - start < 120 * SECOND) {
        tick();
      }
      return now - start;
    }
  }

  @ParameterizedTest(name = "forces of {0}, {1} and {2} ticks")
  @CsvSource({
    "30, 30, 30, 200, 150",
    "50, 50, 50, 600, 250",
    "100, 100, 100, 1200, 500",
    "0, 100, 100, 600, 500",
    "0, 0, 100, 100, 400",
    "250, 250, 250, 2000, 1200"
  })
  void a_leader_is_elected_replaced_and_stays(
      int n1, int n2, int n3, int maxFirstTicks, int maxNextTicks) {
    List<Long> first = new ArrayList<>();
    List<Long> next = new ArrayList<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      SlowCluster slow = new SlowCluster(seed, n1, n2, n3);
      first.add(slow.ticksUntilLeader());

      TestNode leader = slow.leader().orElseThrow();
      RaftStatus before = leader.core().status();
      for (int i = 0; i < 20 * SECOND; i++) {
        if (i % 7 == 0) {
          slow.cluster.step(leader, new Input.Propose(List.of(ByteBuffer.allocate(10))));
        }
        slow.tick();
      }
      assertEquals(before.term(), leader.core().term(), "seed " + seed + " deposed its leader");

      slow.cluster.crash(leader);
      slow.forces.remove(leader.id);
      slow.up().forEach(node -> slow.cluster.step(node, new Input.LinkDown(leader.id)));
      next.add(slow.ticksUntilLeader());
    }
    assertTrue(Collections.max(first) <= maxFirstTicks, "first leader after " + first);
    assertTrue(Collections.max(next) <= maxNextTicks, "next leader after " + next);
  }
}
