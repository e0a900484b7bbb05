package io.mq.ctl.os.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.proxy.LinkFaults.Passage;
import io.mq.ctl.os.proxy.LinkFaults.Passage.Fate;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.Delay;
import io.mq.shared.fault.Effect.Drop;
import io.mq.shared.fault.Effect.Duplicate;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.Effect.Reset;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LinkFaultsTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);

  private final List<String> log = new ArrayList<>();
  private final LinkFaults faults =
      new LinkFaults(
          List.of(N1, N2, N3),
          false,
          (node, text) -> log.add(node + " " + text.replaceAll("seed -?\\d+", "seed")));

  private static FaultSpec fault(NetworkEffect effect) {
    return FaultSpec.network(effect, 60_000);
  }

  private boolean isBlocked(NodeId from, NodeId to) {
    return faults.next(from, to, 1).blocked();
  }

  @Test
  void a_one_way_block_affects_one_direction_of_one_link() {
    faults.add(N1, List.of(fault(new Block()).with(Direction.OUT).between(List.of(N2))));

    assertTrue(isBlocked(N1, N2));
    assertFalse(isBlocked(N2, N1));
    assertFalse(isBlocked(N1, N3));
  }

  @Test
  void a_two_way_block_affects_all_links_of_a_node() {
    faults.add(N1, List.of(fault(new Block())));

    assertTrue(isBlocked(N1, N2) && isBlocked(N2, N1) && isBlocked(N3, N1));
    assertFalse(isBlocked(N2, N3));
  }

  @Test
  void nodes_list_and_clear_only_their_own_faults() {
    faults.add(N1, List.of(fault(new Block())));
    faults.add(N2, List.of(fault(new Delay(5, 0))));

    assertEquals(List.of("f1"), faults.of(N1).list().stream().map(view -> view.id()).toList());
    assertEquals(1, faults.of(N1).clearAll().size());
    assertEquals(List.of(), faults.of(N1).list());
    assertEquals(1, faults.of(N2).clear("f1").size());
    assertEquals(
        List.of(
            "n1 fault f1 on: block both n2 n3, for 60000 ms",
            "n2 fault f1 on: delay 5 ms both n1 n3, for 60000 ms",
            "n1 fault f1 off: cleared",
            "n2 fault f1 off: cleared"),
        log);
  }

  @Test
  void a_fault_ends_when_its_lease_expires() throws Exception {
    long start = System.nanoTime();
    faults.add(N1, List.of(FaultSpec.network(new Block(), 60)));

    faults.awaitUnblocked(N1, N2, FaultEvidence.NONE);

    assertTrue(System.nanoTime() - start >= TimeUnit.MILLISECONDS.toNanos(60));
    assertEquals(List.of(), faults.of(N1).list());
    assertTrue(log.getLast().startsWith("n1 fault f1 has expired: "), log.getLast());
  }

  @Test
  void clearing_a_block_wakes_waiting_threads() throws Exception {
    faults.add(N1, List.of(fault(new Block())));
    CountDownLatch passed = new CountDownLatch(1);
    Thread waiting =
        Thread.ofVirtual()
            .start(() -> {
              try {
                faults.awaitUnblocked(N2, N1, FaultEvidence.NONE);
                passed.countDown();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });

    assertFalse(passed.await(50, TimeUnit.MILLISECONDS));
    faults.of(N1).clearAll();

    assertTrue(passed.await(120, TimeUnit.SECONDS));
    waiting.join();
  }

  @Test
  void a_few_callers_that_hung_up_unidentified_wait_for_the_end_of_the_fault() throws Exception {
    faults.add(N1, List.of(FaultSpec.network(new Block(), 600_000)));
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      CompletionService<Boolean> callers = new ExecutorCompletionService<>(threads);
      for (int i = 0; i <= LinkFaults.MAX_HELD; i++) {
        var _ = callers.submit(() -> faults.holdUntilUndisturbed(N2));
      }

      boolean first = callers.take().get();
      boolean areOthersHeld = callers.poll() == null;
      faults.of(N1).clearAll();

      assertFalse(first, "one too many");
      assertTrue(areOthersHeld);
      for (int i = 0; i < LinkFaults.MAX_HELD; i++) {
        assertTrue(callers.take().get());
      }
    }
  }

  @Test
  void faults_on_the_same_link_add_up() {
    faults.add(N1, List.of(fault(new Delay(20, 0)), fault(new Drop(1))));
    faults.add(N2, List.of(fault(new Delay(5, 0)), fault(new Reset(1))));

    assertEquals(new Passage(Fate.RESET, false, 25, 0), faults.next(N1, N2, 1));
    assertEquals(new Passage(Fate.LOST, false, 20, 0), faults.next(N1, N3, 1));
  }

  @Test
  void refuses_unsupported_faults() {
    IllegalArgumentException refused =
        assertThrows(
            IllegalArgumentException.class,
            () -> faults.add(N1, List.of(fault(new Block()), fault(new Duplicate(1)))));

    assertEquals(
        "links between other programs only support block, delay, drop, link-reset and bandwidth;"
            + " got duplicate",
        refused.getMessage());
    FaultSpec block = fault(new Block());
    for (FaultSpec narrow :
        List.of(
            block.only(List.of(MessageType.VOTE)),
            block.onPort(80),
            block.between(List.of(NodeId.CLIENT)))) {
      assertThrows(IllegalArgumentException.class, () -> faults.add(N1, List.of(narrow)));
    }
    assertEquals(List.of(), faults.of(N1).list());
  }
}
