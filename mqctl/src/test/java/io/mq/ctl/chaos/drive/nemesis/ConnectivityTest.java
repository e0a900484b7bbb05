package io.mq.ctl.chaos.drive.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.nemesis.Connectivity.Fault;
import io.mq.ctl.chaos.faults.DiskFaults;
import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.PartitionFaults;
import io.mq.ctl.chaos.faults.ProcessFaults;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Progress is demanded only of nodes that really have what they need for it. */
class ConnectivityTest {

  private static final List<FaultKind> COMPLETE =
      List.of(
          PartitionFaults.PARTITION,
          PartitionFaults.ISOLATE,
          ProcessFaults.KILL,
          DiskFaults.POWER_LOSS);

  private static boolean isLinkAlive(NodeId one, NodeId other, List<Fault> faults) {
    return faults.stream()
        .noneMatch(it ->
            it.kind().equals(PartitionFaults.PARTITION)
                ? it.nodes().contains(one) != it.nodes().contains(other)
                : it.nodes().contains(one) || it.nodes().contains(other));
  }

  /** Tries each set of nodes: all its links must work, and none to another node. */
  private static Optional<List<NodeId>> byDefinition(List<NodeId> all, List<Fault> faults) {
    return IntStream.range(1, 1 << all.size())
        .mapToObj(bits -> all.stream().filter(it -> (bits >> all.indexOf(it) & 1) == 1).toList())
        .filter(group -> 2 * group.size() > all.size())
        .filter(group ->
            group.stream()
                .allMatch(one ->
                    all.stream()
                        .allMatch(
                            other -> isLinkAlive(one, other, faults) == group.contains(other))))
        .findFirst();
  }

  @Test
  void a_majority_is_connected_exactly_if_its_own_links_work_and_no_others() {
    Random random = new Random(1);
    int connected = 0;
    for (int i = 0; i < 3_000; i++) {
      List<NodeId> all =
          IntStream.rangeClosed(1, random.nextInt(3, 8)).mapToObj(NodeId::new).toList();
      List<Fault> faults = new ArrayList<>();
      for (int left = random.nextInt(4); left > 0; left--) {
        faults.add(
            new Fault(
                COMPLETE.get(random.nextInt(COMPLETE.size())),
                all.stream().filter(_ -> random.nextInt(4) == 0).toList()));
      }

      Optional<List<NodeId>> majority = Connectivity.majority(all, faults);

      assertEquals(byDefinition(all, faults), majority, faults::toString);
      connected += majority.isPresent() ? 1 : 0;
    }
    assertTrue(connected > 500 && connected < 2_500, connected + " had a majority");
  }

  @Test
  void nothing_is_demanded_under_any_other_fault() {
    List<NodeId> all = IntStream.rangeClosed(1, 5).mapToObj(NodeId::new).toList();
    for (FaultKind kind : FaultCatalog.all()) {
      assertEquals(
          COMPLETE.contains(kind),
          Connectivity.majority(all, List.of(new Fault(kind, all.subList(0, 1)))).isPresent(),
          kind.name());
    }
  }
}
