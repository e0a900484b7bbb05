package io.mq.node.server.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Message;
import io.mq.node.raft.RaftSettings;
import io.mq.node.replica.codec.MessageCodec;
import io.mq.node.replica.link.LinkEvents;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.Bandwidth;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.Delay;
import io.mq.shared.fault.Effect.Drop;
import io.mq.shared.fault.Effect.Duplicate;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.Effect.Reorder;
import io.mq.shared.fault.Effect.Reset;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FaultyLinksIT {

  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final long LEASE = 10_000;

  private final ManualTimers timers = new ManualTimers();
  private final FaultTable table =
      new FaultTable(() -> new TreeSet<>(List.of(N2, N3)), timers, line -> {});
  private final List<String> seen = new ArrayList<>();
  private final FaultyLinks links =
      new FaultyLinks(
          table,
          (to, message) -> seen.add("to " + to + " " + number(message)),
          (way, peer) -> seen.add("reset " + way + " " + peer),
          timers);
  private final LinkEvents incoming =
      links.incoming(
          new LinkEvents() {
            @Override
            public void received(NodeId from, ByteBuffer message) {
              seen.add("from " + from + " " + number(message));
            }

            @Override
            public void supports(NodeId peer, int newestFormat) {
              seen.add("format " + newestFormat + " " + peer);
            }

            @Override
            public void linkUp(NodeId peer) {
              seen.add("up " + peer);
            }

            @Override
            public void linkDown(NodeId peer) {
              seen.add("down " + peer);
            }
          });

  @Test
  void without_faults_all_messages_are_delivered() {
    exchangeWithBoth();

    assertEquals(List.of("to n2 1", "to n3 2", "from n2 3", "from n3 4", "up n2", "down n2"), seen);
  }

  @Test
  void block_drops_the_messages_of_one_peer() {
    add(FaultSpec.network(new Block(), LEASE).between(List.of(N2)));

    exchangeWithBoth();

    assertEquals(List.of("to n3 2", "from n3 4", "up n2", "down n2"), seen);
  }

  @Test
  void block_can_affect_one_direction() {
    add(FaultSpec.network(new Block(), LEASE).between(List.of(N2)).with(Direction.IN));
    add(FaultSpec.network(new Block(), LEASE).between(List.of(N3)).with(Direction.OUT));

    exchangeWithBoth();

    assertEquals(List.of("to n2 1", "from n3 4", "up n2", "down n2"), seen);
  }

  @Test
  void block_can_affect_one_message_type() {
    add(FaultSpec.network(new Block(), LEASE).only(List.of(MessageType.VOTE)));

    links.send(N2, MessageCodec.encode(new Message.TimeoutNow(new Term(1))));
    links.send(
        N2,
        MessageCodec.encode(new Message.VoteRequest(new Term(2), LogIndex.ZERO, Term.ZERO, false)));
    links.send(N2, MessageCodec.encode(new Message.VoteReply(new Term(3), true)));

    assertEquals(2, seen.size());
  }

  @Test
  void the_seed_determines_which_messages_are_dropped() {
    List<Integer> first = survivors(new Drop(0.1), 7, 1000);
    List<Integer> again = survivors(new Drop(0.1), 7, 1000);
    List<Integer> other = survivors(new Drop(0.1), 8, 1000);

    assertEquals(DROPPED_OF_1000_WITH_SEED_7, 1000 - first.size());
    assertEquals(first, again);
    assertNotEquals(first, other);
    assertEquals(List.of(), survivors(new Drop(1), 7, 10));
  }

  @Test
  void duplicates_follow_their_originals() {
    List<Integer> arrived = survivors(new Duplicate(0.25), 7, 400);

    assertEquals(400 + DOUBLED_OF_400_WITH_SEED_7, arrived.size());
    assertEquals(arrived.stream().sorted().toList(), arrived);
    assertEquals(400, arrived.stream().distinct().count());
  }

  @Test
  void delayed_messages_stay_in_order() {
    add(FaultSpec.network(new Delay(200, 150), LEASE).seeded(3));
    sendTo(N2, 1, 50);
    timers.passMillis(49);
    assertEquals(List.of(), seen);

    timers.passMillis(301);

    assertEquals(IntStream.rangeClosed(1, 50).mapToObj(i -> "to n2 " + i).toList(), seen);
  }

  @Test
  void delayed_messages_are_delivered_when_the_fault_is_cleared() {
    add(FaultSpec.network(new Delay(200, 0), LEASE));
    sendTo(N2, 1, 2);
    assertEquals(List.of(), seen);

    table.clearAll();
    sendTo(N2, 3, 3);

    assertEquals(List.of("to n2 1", "to n2 2", "to n2 3"), seen);
  }

  @Test
  void delayed_messages_are_delivered_when_the_lease_expires() {
    add(FaultSpec.network(new Delay(200, 0), 30));
    sendTo(N2, 1, 1);

    timers.passMillis(30);

    assertEquals(List.of("to n2 1"), seen);
  }

  @Test
  void clearing_only_the_delay_delivers_delayed_messages() {
    add(FaultSpec.network(new Drop(0.001), LEASE).seeded(1));
    add(FaultSpec.network(new Delay(200, 0), LEASE));
    sendTo(N2, 1, 1);

    table.clear("f2");

    assertEquals(List.of("to n2 1"), seen);
  }

  @Test
  void reorder_loses_no_messages() {
    add(FaultSpec.network(new Reorder(0.2, 30), LEASE).seeded(5));
    sendTo(N2, 1, 100);
    assertEquals(100 - HELD_OF_100_WITH_SEED_5, seen.size());

    timers.passMillis(30);

    assertEquals(100, seen.stream().distinct().count());
    assertNotEquals(IntStream.rangeClosed(1, 100).mapToObj(i -> "to n2 " + i).toList(), seen);
  }

  @Test
  void bandwidth_limits_the_bytes_per_second() {
    add(FaultSpec.network(new Bandwidth(4000), LEASE)); // a message of four bytes in 1 ms
    sendTo(N2, 1, 100);

    timers.passMillis(40);
    assertEquals(40, seen.size());
    timers.passMillis(60);
    assertEquals(100, seen.size());
    sendTo(N2, 101, 101);
    timers.passMillis(1);
    assertEquals(101, seen.size());
  }

  @Test
  void each_connection_has_the_full_bandwidth() {
    FaultyLinks snapshots =
        new FaultyLinks(
            table,
            (to, message) -> seen.add("piece to " + to + " " + number(message)),
            (way, peer) -> {},
            timers);
    add(FaultSpec.network(new Bandwidth(4000), LEASE));
    for (int i = 1; i <= 100; i++) {
      snapshots.send(N2, message(i));
    }
    sendTo(N2, 1, 1);

    timers.passMillis(1);

    assertEquals(List.of("piece to n2 1", "to n2 1"), seen);
  }

  @Test
  void a_slow_link_loses_nothing_that_a_leader_sends_before_it_awaits_a_reply() {
    add(FaultSpec.network(new Bandwidth(1_000_000), LEASE));
    RaftSettings raft = RaftSettings.DEFAULT;
    int messages = (int) (raft.maxInflightBytes() / raft.maxAppendBytes()) + 1;
    for (int i = 0; i < messages; i++) {
      links.send(N2, ByteBuffer.allocate(raft.maxAppendBytes()));
    }

    timers.passMillis(LEASE - 1);

    assertEquals(messages, seen.size());
  }

  @Test
  void messages_beyond_the_buffer_limit_are_dropped() {
    add(FaultSpec.network(new Delay(200, 0), LEASE));
    ByteBuffer large = ByteBuffer.allocate(FaultyLink.MAX_DELAYED_BYTES / 4);
    for (int i = 0; i < 6; i++) {
      links.send(N2, large);
    }
    sendTo(N3, 1, FaultyLink.MAX_DELAYED_MESSAGES + 10);

    timers.passMillis(200);

    assertEquals(4, seen.stream().filter(line -> line.startsWith("to n2")).count());
    assertEquals(
        FaultyLink.MAX_DELAYED_MESSAGES,
        seen.stream().filter(line -> line.startsWith("to n3")).count());
  }

  @Test
  void reset_drops_the_message_and_closes_the_connection() {
    add(FaultSpec.network(new Reset(1), LEASE).between(List.of(N2)));

    exchangeWithBoth();

    assertEquals(
        List.of("reset out n2", "to n3 2", "reset in n2", "from n3 4", "up n2", "down n2"), seen);
  }

  @Test
  void random_choices_for_a_peer_do_not_depend_on_other_traffic() {
    FaultSpec half = FaultSpec.network(new Drop(0.5), LEASE).seeded(11);
    add(half);
    sendTo(N2, 1, 50);
    List<String> alone = List.copyOf(seen);
    table.clearAll();
    seen.clear();

    add(half);
    for (int i = 1; i <= 50; i++) {
      sendTo(N3, i, i);
      sendTo(N2, i, i);
    }

    assertEquals(alone, seen.stream().filter(line -> line.startsWith("to n2")).toList());
    assertTrue(seen.stream().anyMatch(line -> line.startsWith("to n3")));
  }

  private static final int DROPPED_OF_1000_WITH_SEED_7 = 96;
  private static final int DOUBLED_OF_400_WITH_SEED_7 = 85;
  private static final int HELD_OF_100_WITH_SEED_5 = 18;

  private List<Integer> survivors(NetworkEffect effect, long seed, int messages) {
    seen.clear();
    add(FaultSpec.network(effect, LEASE).seeded(seed));
    sendTo(N2, 1, messages);
    table.clearAll();
    return seen.stream().map(line -> Integer.valueOf(line.substring(6))).toList();
  }

  private void exchangeWithBoth() {
    links.send(N2, message(1));
    links.send(N3, message(2));
    incoming.received(N2, message(3));
    incoming.received(N3, message(4));
    incoming.linkUp(N2);
    incoming.linkDown(N2);
  }

  private void sendTo(NodeId peer, int first, int last) {
    for (int i = first; i <= last; i++) {
      links.send(peer, message(i));
    }
  }

  private void add(FaultSpec spec) {
    table.add(List.of(spec));
  }

  private static ByteBuffer message(int number) {
    return ByteBuffer.allocate(4).putInt(0, number);
  }

  private static int number(ByteBuffer message) {
    return message.getInt(0);
  }
}
