package io.mq.ctl.os.sandbox.net;

import static io.mq.ctl.os.sandbox.net.TestNetwork.N1;
import static io.mq.ctl.os.sandbox.net.TestNetwork.N2;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.sidecar.FaultTables;
import io.mq.shared.fault.Effect.Bandwidth;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.Delay;
import io.mq.shared.fault.Effect.Drop;
import io.mq.shared.fault.Effect.Duplicate;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.Effect.Reorder;
import io.mq.shared.fault.Effect.Reset;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.fault.PacketCount;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The link from n1 to n2, at times that the test chooses. */
class FaultyLinkTest {

  private static final int NUMBER_AT = 24;

  private final FaultTables tables = new FaultTables(List.of(N1, N2), (_, _) -> {});
  private final Budget budget = Budget.ofSwitch();
  private final List<Integer> arrived = new ArrayList<>();
  private final FaultyLink link = new FaultyLink(N1, N2, budget, (_, packet) -> arrive(packet));
  private long now;
  private int sent;

  @AfterEach
  void closeTables() {
    tables.close();
  }

  @Test
  void drop_counts_exactly_the_packets_that_are_missing_and_repeats_with_its_seed() {
    String first = inject(new Drop(0.25));
    send(1_000, 100);

    assertEquals(count(1_000, 1_000 - arrived.size(), 0), evidence(first).links());
    assertTrue(arrived.size() > 700 && arrived.size() < 800, arrived.size() + " arrived");

    List<Integer> before = List.copyOf(arrived);
    clear(first);
    arrived.clear();
    sent = 0;
    inject(new Drop(0.25));
    send(1_000, 100);
    assertEquals(before, arrived);
  }

  @Test
  void a_packet_counts_only_for_the_first_fault_that_drops_it() {
    String delay = inject(new Delay(10, 0));
    String block = inject(new Block());
    String second = inject(new Block());
    send(3, 100);

    assertEquals("3 of 3 packets (n1>n2 3 of 3)", evidence(block).describe());
    assertFalse(evidence(second).hasActed());
    assertFalse(evidence(delay).hasActed());
  }

  @Test
  void a_fault_that_lets_all_packets_pass_has_not_acted() {
    String drop = inject(new Drop(1e-9));
    send(5, 100);

    assertEquals(count(5, 0, 0), evidence(drop).links());
    assertFalse(evidence(drop).hasActed());
  }

  @Test
  void delays_add_up_and_keep_the_order_despite_jitter() {
    inject(new Delay(100, 50));
    inject(new Delay(100, 0));
    send(100, 100);

    pass(149);
    assertEquals(List.of(), arrived);
    pass(101);
    assertEquals(numbers(100), arrived);
  }

  @Test
  void delays_that_end_together_let_their_packets_go_at_once_and_in_order() {
    inject(new Delay(10, 0));
    inject(new Delay(60_000, 0));
    send(2, 100);
    pass(10);
    send(2, 100);

    var _ = tables.of(N1).clearAll();
    updateFaults();

    assertEquals(numbers(4), arrived);
    assertTrue(budget.isUnused());
  }

  @Test
  void a_block_catches_the_packets_that_were_delayed_when_it_began() {
    inject(new Delay(10, 0));
    send(2, 100);
    String block = inject(new Block());
    pass(10);

    assertEquals(List.of(), arrived);
    assertEquals(count(2, 2, 0), evidence(block).links());
  }

  @Test
  void reorder_lets_later_packets_overtake_and_loses_none() {
    String reorder = inject(new Reorder(0.5, 20));
    send(100, 100);
    assertEquals(count(100, 100 - arrived.size(), 0), evidence(reorder).links());
    pass(20);

    assertNotEquals(numbers(100), arrived);
    assertEquals(numbers(100), arrived.stream().sorted().toList());
  }

  @Test
  void each_duplicate_adds_one_copy_instead_of_doubling_the_copies() {
    IntStream.range(0, 40).forEach(_ -> inject(new Duplicate(1)));
    send(1, 100);

    assertEquals(41, arrived.size());
  }

  @Test
  void bandwidth_paces_packets_and_drops_those_that_would_wait_longer_than_a_second() {
    String limit = inject(new Bandwidth(10_000));
    send(20, 1_000);

    pass(500);
    assertEquals(numbers(5), arrived);
    pass(1_000);
    assertEquals(numbers(11), arrived);
    assertEquals(count(20, 20, 9), evidence(limit).links());
  }

  @Test
  void a_full_link_drops_and_counts_further_packets() {
    String delay = inject(new Delay(60_000, 0));
    send(2_000, Cable.MTU);
    PacketCount count = evidence(delay).links().getFirst();
    clear(delay);

    assertEquals(numbers(2_000 - (int) count.overflowed()), arrived);
    assertEquals(12, Math.ceilDiv(arrived.size() * Cable.MTU, 1 << 20));
  }

  @Test
  void the_links_of_a_switch_share_one_limit() {
    Packet packet = udp(Cable.MTU, 0);
    long held = 0;
    for (int i = 0; i < 20; i++) {
      for (Budget ofLink = budget.forLink(); ofLink.take(packet); ) {
        held += packet.size();
      }
    }
    assertTrue(held > 60 << 20 && held <= 64 << 20, held + " bytes");
  }

  @Test
  void reset_does_not_see_udp() {
    String reset = inject(new Reset(1));
    send(1, 100);

    assertEquals(numbers(1), arrived);
    assertEquals(FaultEvidence.NONE, evidence(reset));
  }

  @Test
  void headers_that_are_cut_short_have_no_ports_and_no_data() {
    for (int size = Packet.MIN_BYTES; size < 64; size++) {
      byte[] bytes = new byte[size];
      Arrays.fill(bytes, (byte) 0x1f); // Claims a header of 60 bytes.
      ByteBuffer.wrap(bytes).putShort(6, (short) 0).put(Packet.PROTOCOL_AT, (byte) 6);

      assertFalse(new Packet(bytes).hasPort(0x1f1f));
      assertFalse(new Packet(bytes).hasTcpData());
    }
  }

  private String inject(NetworkEffect effect) {
    FaultSpec spec = FaultSpec.network(effect, FaultSpec.MAX_LEASE_MILLIS).seeded(1);
    String id = tables.of(N1).add(List.of(spec)).getFirst().id();
    updateFaults();
    return id;
  }

  private void clear(String id) {
    var _ = tables.of(N1).clear(id);
    updateFaults();
  }

  private void updateFaults() {
    link.setFaults(tables.of(N1).withEffect(NetworkEffect.class), now);
  }

  private FaultEvidence evidence(String id) {
    return tables.of(N1).list().stream()
        .filter(view -> view.id().equals(id))
        .findFirst()
        .flatMap(FaultView::evidence)
        .orElseThrow();
  }

  private void send(int packets, int size) {
    for (int i = 0; i < packets; i++) {
      link.carry(udp(size, sent++), now);
    }
  }

  private void arrive(Packet packet) {
    arrived.add(ByteBuffer.wrap(packet.array()).getInt(NUMBER_AT));
  }

  private void pass(long millis) {
    long end = now + millis * 1_000_000;
    while (link.nextDue() <= end) {
      now = link.nextDue();
      link.advance(now);
    }
    now = end;
  }

  private static Packet udp(int size, int number) {
    byte[] bytes = new byte[size];
    ByteBuffer.wrap(bytes)
        .put((byte) 0x45)
        .put(Packet.PROTOCOL_AT, (byte) 17)
        .putInt(NUMBER_AT, number);
    return new Packet(bytes);
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  private static List<PacketCount> count(long seen, long affected, long overflowed) {
    return List.of(new PacketCount("n1", "n2", seen, affected, overflowed));
  }
}
