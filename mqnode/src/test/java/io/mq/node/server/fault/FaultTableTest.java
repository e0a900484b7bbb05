package io.mq.node.server.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.fault.ActiveFault;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.Drop;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class FaultTableTest {

  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);

  private final ManualTimers timers = new ManualTimers();
  private final List<String> log = new ArrayList<>();
  private final FaultTable table =
      new FaultTable(() -> new TreeSet<>(List.of(N2, N3)), timers, log::add);

  @Test
  void an_expired_lease_clears_the_fault() {
    List<String> changes = new ArrayList<>();
    table.onChange(() -> changes.add(table.list().size() + " active"));
    table.add(List.of(block(10, N2, N3)));
    timers.passMillis(9);
    assertEquals(1, table.list().getFirst().remainingMillis());

    timers.passMillis(1);

    assertEquals(
        List.of(
            "fault f1 on: block both n2 n3, for 10 ms", "fault f1 has expired: block both n2 n3"),
        log);
    assertEquals(List.of("1 active", "0 active"), changes);
    assertEquals(List.of(), table.list());
  }

  @Test
  void a_table_with_a_lower_limit_refuses_a_longer_lease_and_a_longer_renewal() {
    table.limitLeasesTo(100);
    table.add(List.of(block(100, N2)));

    assertThrows(IllegalArgumentException.class, () -> table.add(List.of(block(101, N2))));
    assertThrows(IllegalArgumentException.class, () -> table.renew(List.of("f1"), 101));
    assertEquals(100, table.list().getFirst().remainingMillis());
  }

  @Test
  void a_renewed_fault_stays_active() {
    table.add(List.of(FaultSpec.network(new Drop(0.5), 10), block(10, N2)));
    List<ActiveFault> before = table.affecting(Direction.OUT, N3, Optional.empty());
    for (int i = 0; i < 5; i++) {
      timers.passMillis(8);
      assertEquals(10, table.renew(List.of("f1"), 10).getFirst().remainingMillis());
    }

    assertEquals(before, table.affecting(Direction.OUT, N3, Optional.empty()));
    assertEquals(List.of("f1"), table.list().stream().map(FaultView::id).toList());

    timers.passMillis(10);

    assertTrue(log.getLast().startsWith("fault f1 has expired: drop 50%"), log.getLast());
    assertEquals(List.of(), table.renew(List.of("f1", "f2"), 10));
    assertEquals(List.of(), table.list());
  }

  @Test
  void a_renewal_never_shortens_a_lease() {
    table.add(List.of(block(1_000, N2)));

    assertEquals(1_000, table.renew(List.of("f1"), 10).getFirst().remainingMillis());
  }

  @Test
  void faults_are_cleared_one_by_one() {
    table.add(List.of(block(1000, N2), block(1000, N3)));

    assertEquals("f1", table.clear("f1").getFirst().id());
    assertEquals(List.of(), table.clear("f1"));
    assertEquals(List.of("f2"), table.list().stream().map(FaultView::id).toList());
    assertEquals(1, table.clearAll().size());
    assertEquals(List.of(), table.list());
  }

  @Test
  void missing_peers_and_seeds_are_filled_in() {
    FaultView added =
        table.add(List.of(FaultSpec.network(new Drop(0.5), 100).with(Direction.OUT))).getFirst();

    assertEquals(new TreeSet<>(List.of(N2, N3)), added.spec().peers());
    assertEquals(
        "fault f1 on: drop 50% out n2 n3 seed "
            + added.spec().seed().orElseThrow()
            + ", for 100 ms",
        log.getFirst());
  }

  @Test
  void unknown_peers_are_rejected() {
    List<FaultSpec> specs = List.of(block(5, N2), block(5, new NodeId(4)));
    IllegalArgumentException e =
        assertThrows(IllegalArgumentException.class, () -> table.add(specs));

    assertEquals("peers must be among [n2, n3]; got n4", e.getMessage());
    assertEquals(List.of(), table.list());
  }

  @Test
  void the_number_of_active_faults_is_limited() {
    for (int i = 0; i < FaultTable.MAX_FAULTS; i++) {
      table.add(List.of(block(5, N2)));
    }
    List<FaultSpec> more = List.of(block(5, N2));
    assertThrows(IllegalArgumentException.class, () -> table.add(more));

    timers.passMillis(5);
    table.add(more);

    assertEquals(1, table.list().size());
  }

  private static FaultSpec block(long leaseMillis, NodeId... peers) {
    return FaultSpec.network(new Block(), leaseMillis).between(List.of(peers));
  }
}
