package io.mq.ctl.cluster.fault;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.disk.DiskRecord;
import io.mq.ctl.os.disk.FileDamage;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class DisksTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final List<NodeId> ALL = List.of(N1, N2, N3);

  /** Three disks, of which none has finished losing its power before all have begun. */
  private static final class ThreeDisks extends Disks {

    private final Set<NodeId> cut = ConcurrentHashMap.newKeySet();
    private final Set<NodeId> damaged = ConcurrentHashMap.newKeySet();

    @Override
    protected List<NodeId> nodes() {
      return ALL;
    }

    @Override
    protected String nameOf(NodeId node) {
      return "db-" + (ALL.indexOf(node) + 1);
    }

    @Override
    protected boolean isSupervised() {
      return false;
    }

    @Override
    protected Optional<PowerLoss> losePowerOf(NodeId node, OptionalLong seed, Tells tells) {
      cut.add(node);
      waitFor("all nodes lose their power").until(() -> cut.containsAll(ALL));
      return Optional.of(new PowerLoss(0, "power loss", 0, 0, List.of(), 0, "", List.of()));
    }

    @Override
    protected void syncOf(NodeId node) {}

    @Override
    protected DiskRecord recordOf(NodeId node, long sinceMillis) {
      throw new AssertionError("only a supervisor keeps a record");
    }

    @Override
    protected Optional<String> damageOf(NodeId node, FileDamage damage, RandomGenerator random) {
      damaged.add(node);
      return Optional.of("had a file damaged");
    }

    @Override
    protected boolean isDamaged(NodeId node) {
      return damaged.contains(node);
    }

    @Override
    protected String noFiles() {
      return "no files";
    }
  }

  private final Disks disks = new ThreeDisks();
  private final Random random = new Random(1);

  @Test
  void no_node_waits_for_the_power_loss_of_another() {
    assertEquals(Set.copyOf(ALL), disks.losePower(ALL, OptionalLong.empty(), Tells.ALL).keySet());
  }

  @Test
  void one_of_three_nodes_can_be_damaged_again_and_again_but_no_second_one() {
    disks.damage(List.of(N2), FileDamage.TRUNCATE, random);
    disks.damage(List.of(N2), FileDamage.BIT_FLIP, random);

    ClusterException refused =
        assertThrows(
            ClusterException.class, () -> disks.damage(List.of(N1), FileDamage.BIT_FLIP, random));

    assertTrue(
        refused.getMessage().endsWith("would make 2 of 3: db-1, db-2."), refused.getMessage());
    assertEquals(Set.of(N2), disks.damaged());
  }

  @Test
  void a_damaged_minority_stands_in_for_other_victims_unless_it_has_no_data_left() {
    assertEquals(
        List.of(N1, N2), new Minority(5, Set.of(), NodeId::toString).choose(ALL, Set.of(), random));
    assertEquals(
        List.of(N1), new Minority(4, Set.of(), NodeId::toString).choose(ALL, Set.of(), random));
    Minority full = new Minority(3, Set.of(N3), NodeId::toString);
    assertEquals(List.of(N3), full.choose(List.of(N1), Set.of(), random));

    assertThrows(ClusterException.class, () -> full.choose(List.of(N1), Set.of(N3), random));
    assertThrows(
        ClusterException.class,
        () -> new Minority(2, Set.of(), NodeId::toString).choose(ALL, Set.of(), random));
  }
}
