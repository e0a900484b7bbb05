package io.mq.node.replica.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.queue.command.StoredPut;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.sim.machine.SimDisk;
import io.mq.node.storage.Damage;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.snapshot.KeptDamagedException;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.node.storage.snapshot.KeptFile;
import io.mq.node.storage.snapshot.KeptWriter;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A snapshot keeps only those messages of a put that are still needed. */
class TrimmedPutsTest {

  private static final int FILE_BYTES = 64 << 10;

  private final QueueState state = new QueueState();
  private final List<Entry> log = new ArrayList<>();
  private SimDisk disk = new SimDisk(new SplittableRandom(1));
  private SnapshotStore store;
  private long nowMillis;

  @BeforeEach
  void open() throws IOException {
    restart();
    apply(new Command.ChangeFormat(Formats.TRIMMED_PUTS - 1));
    apply(new Command.CreateTopic("t"));
  }

  @Test
  void given_one_message_left_of_each_put_then_only_those_are_written() throws IOException {
    upgrade();
    putBatches(20, 100, TrimmedPutsTest::plain);
    leaveOnly(id -> id % 100 == 37);

    assertFalse(snapshot());

    assertWithinBound();
    assertReadable();
  }

  @Test
  void given_messages_that_leave_in_any_order_then_the_files_follow_them() throws IOException {
    upgrade();
    SplittableRandom random = new SplittableRandom(1);
    putBatches(40, 100, i -> random.nextBoolean() ? plain(i) : Message.of(Body.of("" + i)));
    snapshot();

    while (state.messageCount() > 0) {
      leaveOnly(_ -> random.nextInt(3) > 0);
      settle();
      assertWithinBound();
      assertReadable();
    }
    assertEquals(List.of(), files());
  }

  @Test
  void given_an_older_format_then_puts_stay_whole_until_the_upgrade() throws IOException {
    putBatches(20, 100, TrimmedPutsTest::plain);
    leaveOnly(id -> id % 100 == 37);
    settle();
    try (KeptEntries.View kept = store.kept().view()) {
      assertEquals(log.subList(2, 22), kept.entriesAfter(0, Integer.MAX_VALUE));
    }

    restart();
    upgrade();
    settle();

    assertWithinBound();
    assertReadable();
  }

  @Test
  void given_messages_with_many_attributes_then_their_file_is_not_rewritten_again_and_again()
      throws IOException {
    upgrade();
    TreeMap<String, String> attributes = new TreeMap<>();
    IntStream.range(0, 30).forEach(i -> attributes.put("" + i, ""));
    putBatches(
        5,
        10,
        i ->
            new Message(
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty(),
                attributes,
                Body.of("" + i)));
    leaveOnly(id -> id % 2 == 0);
    snapshot();
    List<KeptFile> before = files();

    restart();
    snapshot();

    assertEquals(before, files());
    assertReadable();
  }

  @Test
  void given_a_put_with_thousands_of_messages_then_the_last_ones_stay() throws IOException {
    upgrade();
    putBatches(1, 3_000, i -> Message.of(Body.of("" + i)));
    leaveOnly(id -> id == 5 || id == 2_900);

    snapshot();

    assertReadable();
  }

  @Test
  void given_an_answer_that_a_session_remembers_then_its_messages_stay_until_the_session_expires()
      throws IOException {
    upgrade();
    putBatches(1, 10, TrimmedPutsTest::plain);
    long session = ((Result.SessionOpened) apply(new Command.OpenSession(1_000))).session();
    apply(new Command.InSession(session, 1, 0, Long.MAX_VALUE, new Command.Get("t", 3)));
    apply(new Command.Get("t", 7));
    snapshot();
    assertEquals(3, bodies().size());
    assertWithinBound();
    assertReadable();

    assertTrue(state.preview(new Command.RemoveExpired(), 1_000).isPresent());
    assertEquals(Optional.empty(), state.preview(new Command.RemoveExpired(), 1_001), "is logged");
    nowMillis = 1_001;
    apply(new Command.RemoveExpired());

    assertEquals(0, state.keptBytes());
  }

  @Test
  void given_a_copy_from_a_peer_that_is_ahead_then_it_replaces_a_file_only_when_it_is_enough()
      throws IOException {
    upgrade();
    putBatches(1, 10, TrimmedPutsTest::plain);
    leaveOnly(id -> id == 3 || id == 8);
    snapshot();
    KeptFile damaged = files().getFirst();
    try (DiskFile file = disk.open(damaged.name())) {
      file.write(100, List.of(ByteBuffer.allocate(8)));
    }
    assertThrows(KeptDamagedException.class, this::assertReadable);
    addCopyWithOnly(7, damaged);

    assertThrows(KeptDamagedException.class, this::assertReadable);
    snapshot();
    assertEquals(List.of(damaged), files());

    leaveOnly(id -> id == 8);
    snapshot();
    assertEquals(List.<Damage>of(), store.scrubber().damages());
    restart();
    assertReadable();
  }

  @Test
  void given_a_power_loss_at_any_step_of_a_rewrite_then_no_message_is_lost() throws IOException {
    upgrade();
    putBatches(6, 100, TrimmedPutsTest::plain);
    snapshot();
    leaveOnly(id -> id % 10 == 3);
    SimDisk original = disk;

    boolean isDone = false;
    for (int steps = 0; !isDone; steps++) {
      disk = original.copy();
      restart();
      disk.losePowerAfter(steps);
      try {
        settle();
        isDone = true;
      } catch (SimDisk.PowerLost e) {
        disk.losePower();
        restart();
      }
      assertReadable();
    }
    assertWithinBound();
  }

  private void addCopyWithOnly(int position, KeptFile file) throws IOException {
    Entry put = log.get((int) file.first() - 1);
    BitSet positions = new BitSet();
    positions.set(position);
    ByteBuffer trimmed = StoredPut.trim(put.payload(), positions);
    try (KeptWriter copy = store.beginKept()) {
      copy.append(Entry.of(put.index(), put.term(), put.kind(), put.timeMillis(), trimmed));
      store.kept().addCopy(file, 0, copy.finish());
      copy.commit();
    }
  }

  private void restart() throws IOException {
    store =
        SnapshotStore.open(
            disk, new Identity("test", new NodeId(1)), new LogSettings(FILE_BYTES, 1 << 10, 0));
  }

  private void upgrade() {
    apply(new Command.ChangeFormat(Formats.TRIMMED_PUTS));
  }

  private Result apply(Command command) {
    LogIndex index = new LogIndex(log.size() + 1);
    log.add(
        Entry.of(index, new Term(1), Entry.Kind.COMMAND, nowMillis, CommandCodec.encode(command)));
    return state.apply(command, index.value(), nowMillis);
  }

  private static Message plain(int number) {
    return Message.of(Body.of(number + "x".repeat(300)));
  }

  private void putBatches(int batches, int size, IntFunction<Message> message) {
    for (int i = 0; i < batches; i++) {
      nowMillis++;
      apply(
          new Command.Put(
              "t", IntStream.range(i * size, (i + 1) * size).mapToObj(message).toList()));
    }
  }

  /** Acknowledges the other messages, and returns those with these ids. */
  private void leaveOnly(LongPredicate stays) {
    List<Receipt> done = new ArrayList<>();
    List<Receipt> returned = new ArrayList<>();
    while (apply(new Command.Lease("t", 100, 1_000)) instanceof Result.References(var leased)) {
      for (Result.Reference message : leased) {
        (stays.test(message.receipt().messageId()) ? returned : done).add(message.receipt());
      }
    }
    apply(new Command.Acknowledge("t", done));
    apply(new Command.Return("t", returned));
  }

  /** Returns true if sparse files are left. */
  private boolean snapshot() throws IOException {
    SnapshotPoint point =
        new SnapshotPoint(
            log.getLast().index(), new Term(1), 0, Configuration.of(List.of(new NodeId(1))));
    return SnapshotFiles.save(store, point, state.freeze(), log);
  }

  private void settle() throws IOException {
    for (int snapshots = 1; snapshot(); snapshots++) {
      assertTrue(snapshots < 100, "the rewriting does not end");
    }
  }

  private List<KeptFile> files() {
    return store.newest().orElseThrow().kept();
  }

  private List<BodyRef> bodies() {
    List<BodyRef> bodies = new ArrayList<>();
    state.freeze().forEachBody((index, at, size) -> bodies.add(new BodyRef(index, at, size)));
    return bodies;
  }

  private void assertWithinBound() {
    long bytes = files().stream().mapToLong(KeptFile::entryBytes).sum();
    assertTrue(3 * bytes <= 4 * state.keptBytes(), bytes + " bytes for " + state.keptBytes());
  }

  private void assertReadable() throws IOException {
    try (KeptEntries.View kept = store.kept().view()) {
      for (BodyRef body : bodies()) {
        Entry entry = log.get((int) body.index() - 1);
        Command.Put put = (Command.Put) CommandCodec.decode(entry.payload());
        assertEquals(
            new StoredMessage(put.messages().get(body.position()), entry.timeMillis()),
            SnapshotFiles.readMessage(kept, body));
      }
    }
  }
}
