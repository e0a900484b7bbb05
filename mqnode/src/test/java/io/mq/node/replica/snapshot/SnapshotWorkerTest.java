package io.mq.node.replica.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.FrozenState;
import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.codec.MessageCodec.UnreadableException;
import io.mq.node.replica.codec.SnapshotCodec;
import io.mq.node.replica.codec.SnapshotMessage;
import io.mq.node.replica.link.Links;
import io.mq.node.replica.link.SnapshotLinks;
import io.mq.node.storage.Damage;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.disk.FileDisk;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshot transfers over links that lose, duplicate and reorder messages. */
class SnapshotWorkerTest {

  private static final int TICKS_UNTIL_HOPELESS = 10_000 / SnapshotWorker.TICK_MILLIS;
  private static final Term TERM = new Term(5);
  private static final int MESSAGES = 30;

  private record Sent(NodeId from, NodeId to, ByteBuffer bytes) {}

  /** A node that only stores and transfers snapshots. */
  private final class Node {
    private final NodeId id;
    private final FileDisk disk;
    private final SnapshotStore store;
    private final SnapshotWorker worker;
    private final List<String> events = new ArrayList<>();
    private final List<SnapshotEvent.Received> received = new ArrayList<>();

    Node(int number) throws IOException {
      id = new NodeId(number);
      disk = FileDisk.open(Files.createDirectories(directory.resolve(id.toString())));
      store = SnapshotStore.open(disk, new Identity("test", id), LogSettings.DEFAULT);
      Links links = (to, bytes) -> network.add(new Sent(id, to, bytes));
      worker =
          new SnapshotWorker(
              store, SnapshotLinks.over(links), this::report, SnapshotWorker.PIECE_BYTES);
      nodes.put(id, this);
    }

    private void report(SnapshotEvent event) {
      events.add(
          switch (event) {
            case SnapshotEvent.Taken(LogIndex index, boolean _) -> "taken " + index;
            case SnapshotEvent.NotTaken() -> "not taken";
            case SnapshotEvent.Postponed() -> "postponed";
            case SnapshotEvent.Damaged(List<Damage> files) ->
                files.isEmpty() ? "repaired" : "damaged";
            case SnapshotEvent.Fetched() -> "fetched";
            case SnapshotEvent.Forwarded _ -> "forwarded";
            case SnapshotEvent.Sending(NodeId to, LogIndex index) ->
                "sending " + index + " to " + to;
            case SnapshotEvent.Sent(NodeId to, LogIndex index, boolean complete) ->
                "sent " + index + " to " + to + " " + complete;
            case SnapshotEvent.Unusable(NodeId from, String _) -> "unusable from " + from;
            case SnapshotEvent.Received snapshot -> {
              received.add(snapshot);
              yield "received " + snapshot.point().index() + " from " + snapshot.from();
            }
          });
    }
  }

  @TempDir private Path directory;
  private final ArrayDeque<Sent> network = new ArrayDeque<>();
  private final TreeMap<NodeId, Node> nodes = new TreeMap<>();
  private final List<Entry> entries = new ArrayList<>();
  private long bytesDelivered;

  @AfterEach
  void close() throws IOException {
    for (Node node : nodes.values()) {
      node.worker.close();
      node.disk.close();
    }
  }

  @Test
  void a_complete_snapshot_is_reported_on_both_sides() throws Exception {
    Node leader = new Node(1);
    Node follower = new Node(2);
    QueueState state = state(2_000_000);
    leader.worker.take(point(42), state.freeze(), entries);

    leader.worker.send(follower.id, TERM);
    deliverAll(_ -> true);

    assertEquals(List.of("taken 42", "sent 42 to n2 true"), leader.events);
    assertEquals(List.of("received 42 from n1"), follower.events);
    SnapshotEvent.Received received = follower.received.getFirst();
    assertEquals(state.stateHash(), received.state().stateHash());
    assertEquals(point(42), received.point());
    assertEquals(TERM, received.term());
    assertEquals(point(42), follower.store.newest().orElseThrow().point());
  }

  @Test
  void the_messages_arrive_before_the_state_that_refers_to_them() throws Exception {
    Node leader = new Node(1);
    Node follower = new Node(2);
    QueueState state = state(2_000_000);
    leader.worker.take(point(42), state.freeze(), entries);
    leader.worker.send(follower.id, TERM);
    deliverAll(_ -> true);

    try (KeptEntries.View kept = follower.store.kept().view()) {
      for (Entry entry : entries) {
        assertEquals(entry, kept.read(entry.index().value(), _ -> true));
      }
    }
  }

  @Test
  void while_messages_are_sent_a_newer_snapshot_replaces_the_offered_one() throws Exception {
    Node leader = new Node(1);
    Node follower = new Node(2);
    QueueState state = state(2_000_000);
    leader.worker.take(point(42), state.freeze(), entries);
    leader.worker.send(follower.id, TERM);
    while (bytesDelivered < 1_000_000) {
      deliver(network.poll());
    }

    Command get = new Command.Get("t", 1);
    state.apply(get, 43, 0);
    leader.worker.take(point(43), state.freeze(), List.of());
    deliverAll(_ -> true);

    assertEquals(
        List.of("taken 42", "taken 43", "sending 43 to n2", "sent 43 to n2 true"), leader.events);
    assertEquals(List.of("received 43 from n1"), follower.events);
    assertEquals(state.stateHash(), follower.received.getFirst().state().stateHash());
  }

  @Test
  void a_damaged_snapshot_is_reported_and_replaced_when_sent() throws Exception {
    Node leader = new Node(1);
    Node follower = new Node(2);
    QueueState state = state(2_000_000);
    leader.worker.take(point(42), state.freeze(), entries);
    Path file = directory.resolve("n1").resolve(leader.store.newest().orElseThrow().name());
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 40] ^= 1;
    Files.write(file, bytes);

    leader.worker.send(follower.id, TERM);
    deliverAll(_ -> true);
    assertEquals(List.of("taken 42", "damaged", "sent 42 to n2 false"), leader.events);

    leader.worker.take(point(42), state.freeze(), entries);
    leader.worker.send(follower.id, TERM);
    deliverAll(_ -> true);
    assertEquals("sent 42 to n2 true", leader.events.getLast());
    assertEquals(List.of("received 42 from n1"), follower.events);
  }

  @Test
  void a_snapshot_survives_lost_duplicated_and_reordered_messages() throws Exception {
    Node leader = new Node(1);
    Node follower = new Node(2);
    QueueState state = state(1_000_000);
    leader.worker.take(point(42), state.freeze(), entries);
    SplittableRandom random = new SplittableRandom(6);

    leader.worker.send(follower.id, TERM);
    for (int tick = 0; tick < 5_000 && leader.events.size() < 2; tick++) {
      int waiting = network.size();
      for (int i = 0; i < waiting; i++) {
        Sent next = network.poll();
        switch (random.nextInt(6)) {
          case 0 -> {}
          case 1 -> network.add(next);
          case 2 -> {
            deliver(next);
            network.add(next);
          }
          default -> deliver(next);
        }
      }
      leader.worker.tick();
      follower.worker.tick();
    }

    assertEquals(List.of("taken 42", "sent 42 to n2 true"), leader.events);
    assertEquals(List.of("received 42 from n1"), follower.events);
    assertEquals(state.stateHash(), follower.received.getFirst().state().stateHash());
  }

  @Test
  void an_unreadable_snapshot_is_not_committed_and_is_requested_again() throws Exception {
    Node leader = new Node(1);
    Node follower = new Node(2);
    QueueState state = state(100_000);
    leader.worker.take(point(42), state.freeze(), entries);

    leader.worker.send(follower.id, TERM);
    while (!network.isEmpty()) {
      Sent sent = network.poll();
      deliver(new Sent(sent.from(), sent.to(), withAnotherFirstByte(sent.bytes())));
    }
    assertEquals(List.of("unusable from n1"), follower.events);
    assertEquals(Optional.empty(), follower.store.newest());
    for (int i = 0; i <= TICKS_UNTIL_HOPELESS; i++) {
      leader.worker.tick();
      while (!network.isEmpty()) {
        Sent sent = network.poll();
        deliver(new Sent(sent.from(), sent.to(), withAnotherFirstByte(sent.bytes())));
      }
    }
    assertEquals(List.of("taken 42", "sent 42 to n2 false"), leader.events);
    assertEquals(List.of("unusable from n1"), follower.events);

    leader.worker.send(follower.id, TERM);
    deliverAll(_ -> true);

    assertEquals(List.of("unusable from n1", "received 42 from n1"), follower.events);
    assertEquals(state.stateHash(), follower.received.getFirst().state().stateHash());
    assertEquals("sent 42 to n2 true", leader.events.getLast());
  }

  /** Writes a snapshot with valid checksums but an unreadable state. */
  private static ByteBuffer withAnotherFirstByte(ByteBuffer message) throws UnreadableException {
    if (!(SnapshotCodec.decode(message.duplicate()) instanceof SnapshotMessage.Piece piece)
        || piece.offset() > 0
        || !piece.bytes().hasRemaining()) {
      return message;
    }
    ByteBuffer bytes = ByteBuffer.allocate(piece.bytes().remaining());
    bytes.put(piece.bytes().duplicate()).flip();
    bytes.put(0, (byte) ~bytes.get(0));
    return SnapshotCodec.encode(
        new SnapshotMessage.Piece(piece.term(), piece.point(), piece.totalBytes(), 0, bytes));
  }

  @Test
  void a_slow_link_carries_few_duplicate_pieces() throws Exception {
    Node leader = new Node(1);
    Node follower = new Node(2);
    QueueState state = state(2_000_000);
    leader.worker.take(point(42), state.freeze(), entries);
    int ticksForAPiece = 13;

    leader.worker.send(follower.id, TERM);
    for (int tick = 1; tick < 5_000 && leader.events.size() < 2; tick++) {
      // Only pieces are slow.
      for (Sent small = pollSmall(); small != null; small = pollSmall()) {
        deliver(small);
      }
      if (tick % ticksForAPiece == 0 && !network.isEmpty()) {
        deliver(network.poll());
      }
      leader.worker.tick();
      follower.worker.tick();
    }

    assertEquals(List.of("taken 42", "sent 42 to n2 true"), leader.events);
    assertEquals(state.stateHash(), follower.received.getFirst().state().stateHash());
    assertTrue(bytesDelivered < 2_000_000 * 1.3, "delivered in all: " + bytesDelivered);
  }

  @Test
  void an_interrupted_transfer_is_resumed() throws Exception {
    Node leader = new Node(1);
    Node follower = new Node(2);
    QueueState state = state(3_000_000);
    leader.worker.take(point(42), state.freeze(), entries);
    leader.worker.send(follower.id, TERM);
    deliverAll(_ -> bytesDelivered < 2_000_000);

    for (int i = 0; i <= TICKS_UNTIL_HOPELESS; i++) {
      leader.worker.tick();
      network.clear();
    }
    assertEquals("sent 42 to n2 false", leader.events.getLast());
    bytesDelivered = 0;
    leader.worker.send(follower.id, TERM);
    deliverAll(_ -> true);

    assertEquals("sent 42 to n2 true", leader.events.getLast());
    assertEquals(List.of("received 42 from n1"), follower.events);
    assertTrue(bytesDelivered < 1_500_000, "sent again: " + bytesDelivered);
  }

  @Test
  void a_node_that_rewrites_its_files_does_not_lose_what_it_receives() throws Exception {
    Node leader = new Node(1);
    Node follower = new Node(2);
    QueueState state = state(3_000_000);
    follower.worker.take(point(2), new QueueState().freeze(), List.of());
    leader.worker.take(point(42), state.freeze(), entries);
    leader.worker.send(follower.id, TERM);
    deliverAll(_ -> bytesDelivered < 2_000_000);
    network.clear();
    bytesDelivered = 0;

    follower.worker.take(point(2), new QueueState().freeze(), List.of());
    leader.worker.send(follower.id, TERM);
    deliverAll(_ -> true);

    assertEquals(List.of("taken 2", "taken 2", "received 42 from n1"), follower.events);
    assertTrue(bytesDelivered < 1_500_000, "sent again: " + bytesDelivered);
  }

  @Test
  void given_a_newer_snapshot_was_received_then_an_older_one_is_not_reported_as_taken()
      throws Exception {
    Node leader = new Node(1);
    Node follower = new Node(2);
    QueueState state = state(100_000);
    FrozenState older = state.freeze();
    state.apply(new Command.Get("t", 1), 43, 0);
    leader.worker.take(point(43), state.freeze(), entries);
    leader.worker.send(follower.id, TERM);
    deliverAll(_ -> true);

    // The core of the follower may have ignored the snapshot, because the leader had changed.
    follower.worker.take(point(42), older, entries);

    assertEquals(
        List.of("received 43 from n1", "postponed"),
        follower.events,
        "the first message was not kept, so the log must keep it");
  }

  @Test
  void a_snapshot_the_follower_already_has_is_not_sent_again() throws Exception {
    Node leader = new Node(1);
    Node other = new Node(2);
    Node follower = new Node(3);
    QueueState state = state(2_000_000);
    leader.worker.take(point(42), state.freeze(), entries);
    other.worker.take(point(40), state.freeze(), entries);
    leader.worker.send(follower.id, TERM);
    deliverAll(_ -> true);
    bytesDelivered = 0;

    other.worker.send(follower.id, new Term(6));
    deliverAll(_ -> true);

    assertEquals("sent 40 to n3 true", other.events.getLast());
    assertEquals(List.of("received 42 from n1", "received 42 from n2"), follower.events);
    assertEquals(new Term(6), follower.received.getLast().term());
    assertTrue(bytesDelivered < 1_000, "bytes were sent again: " + bytesDelivered);
  }

  @Test
  void a_snapshot_that_the_leader_keeps_offering_is_reported_again_later() throws Exception {
    Node leader = new Node(1);
    Node follower = new Node(2);
    leader.worker.take(point(42), state(1_000).freeze(), entries);
    for (int offer = 0; offer < 2; offer++) {
      leader.worker.send(follower.id, TERM);
      deliverAll(_ -> true);
    }
    assertEquals(1, follower.received.size());

    for (int i = 0; i < TICKS_UNTIL_HOPELESS; i++) {
      follower.worker.tick();
    }
    leader.worker.send(follower.id, TERM);
    deliverAll(_ -> true);

    assertEquals(2, follower.received.size());
  }

  @Test
  void messages_from_a_former_leader_are_ignored() throws Exception {
    Node past = new Node(1);
    Node present = new Node(2);
    Node follower = new Node(3);
    QueueState state = state(1_000_000);
    past.worker.take(point(40), state.freeze(), entries);
    present.worker.take(point(42), state.freeze(), entries);
    present.worker.send(follower.id, new Term(6));
    deliverAll(_ -> bytesDelivered < 300_000);

    past.worker.send(follower.id, TERM);
    deliverAll(_ -> true);
    for (int i = 0; i < 10; i++) {
      present.worker.tick();
    }
    deliverAll(_ -> true);

    assertEquals("sent 42 to n3 true", present.events.getLast());
    assertEquals(List.of("received 42 from n2"), follower.events);
  }

  @Test
  void a_former_leader_stops_sending_without_reporting_it() throws Exception {
    Node leader = new Node(1);
    Node follower = new Node(2);
    QueueState state = state(1_000_000);
    leader.worker.take(point(42), state.freeze(), entries);
    leader.worker.send(follower.id, TERM);

    leader.worker.stopSending();
    deliverAll(_ -> true);

    assertEquals(List.of("taken 42"), leader.events);
    assertEquals(List.of(), follower.events);
  }

  private void deliverAll(Predicate<Sent> whether) throws IOException, UnreadableException {
    while (!network.isEmpty() && whether.test(network.peek())) {
      deliver(network.poll());
    }
    network.clear();
  }

  private Sent pollSmall() {
    for (Sent sent : network) {
      if (sent.bytes().remaining() < 1_000) {
        network.remove(sent);
        return sent;
      }
    }
    return null;
  }

  private void deliver(Sent sent) throws IOException, UnreadableException {
    bytesDelivered += sent.bytes().remaining();
    nodes.get(sent.to()).worker.received(sent.from(), sent.bytes().duplicate());
  }

  /** Returns queues with messages of {@code bytes} together, and puts their log into entries. */
  private QueueState state(int bytes) {
    QueueState state = new QueueState();
    state.apply(new Command.CreateTopic("t"), 1, 0);
    SplittableRandom random = new SplittableRandom(1);
    entries.clear();
    for (int index = 2; index < 2 + MESSAGES; index++) {
      byte[] body = new byte[bytes / MESSAGES];
      random.nextBytes(body);
      Command put = Command.Put.of("t", List.of(Body.of(body)));
      state.apply(put, index, 0);
      ByteBuffer payload = CommandCodec.encode(put);
      entries.add(Entry.of(new LogIndex(index), new Term(1), Entry.Kind.COMMAND, 0, payload));
    }
    return state;
  }

  private static SnapshotPoint point(long index) {
    return new SnapshotPoint(
        new LogIndex(index), new Term(3), 17, Configuration.of(List.of(new NodeId(1))));
  }
}
