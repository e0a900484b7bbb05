package io.mq.node.replica.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.sim.machine.SimDisk;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.ForwardingDisk;
import io.mq.node.storage.snapshot.KeptDamagedException;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.backup.BackupWriter;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An ordered topic is read group by group, and so in another order than that of its files. Each
 * reader may verify the files once, and must otherwise read only the messages that it wants.
 */
final class ReadCostTest {

  /** Together more than the blocks that a node keeps in memory. */
  private static final int MESSAGES = 8_000;

  private static final int GROUPS = 100;
  private static final int SIZE = 900;

  private final QueueState state = new QueueState();
  private final List<Entry> log = new ArrayList<>();
  private long readBytes;
  private long nowMillis;
  private SnapshotStore store;

  private final Disk disk =
      new ForwardingDisk(new SimDisk(new SplittableRandom(1))) {
        @Override
        protected DiskFile wrap(DiskFile file) {
          return new ForwardingFile(file) {
            @Override
            public int read(long position, ByteBuffer target) throws IOException {
              readBytes += target.remaining();
              return super.read(position, target);
            }
          };
        }
      };

  @ParameterizedTest
  @ValueSource(ints = {1, 1_000})
  void each_reader_costs_what_its_messages_cost(int messagesPerPut) throws IOException {
    fill(messagesPerPut);

    backUp();
    assertCost("backup", MESSAGES);

    assertCost("peek", read(state.query(new Query.Peek("t", 1_000), nowMillis)).size());

    List<Receipt> leased = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      leased.addAll(read(apply(new Command.Lease("t", 800, 1_000))));
    }
    assertCost("lease", leased.size());

    apply(new Command.Acknowledge("t", leased.subList(0, 2_400)));
    nowMillis += 2_000;
    apply(new Command.Lease("t", 800, 1_000));
    assertCost("dead letters", read(apply(new Command.Get("dead", 800))).size());

    snapshot();
    assertTrue(readBytes > 0, "the file was sparse enough to be rewritten");
    assertCost("compaction", 1);
  }

  @Test
  void a_message_that_is_damaged_after_its_put_was_verified_is_not_delivered() throws IOException {
    fill(1_000);
    backUp();
    try (DiskFile file = disk.open(store.newest().orElseThrow().kept().getFirst().name())) {
      file.write(500, List.of(ByteBuffer.allocate(1)));
    }

    assertThrows(KeptDamagedException.class, () -> read(apply(new Command.Get("t", 1))));
    assertEquals(1, store.kept().damagedFiles().size());
  }

  private void fill(int messagesPerPut) throws IOException {
    restart();
    Map<String, String> settings =
        Map.of("ordered", "true", "deadLetterTopic", "dead", "maxDeliveries", "1");
    apply(new Command.ChangeFormat(Formats.NEWEST));
    apply(new Command.CreateTopic("dead"));
    apply(new Command.CreateTopic("t", TopicSettings.ofTexts(new TreeMap<>(settings))));
    for (int i = 0; i < MESSAGES; i += messagesPerPut) {
      apply(
          new Command.Put(
              "t",
              IntStream.range(i, i + messagesPerPut).mapToObj(ReadCostTest::message).toList()));
    }
    snapshot();
    restart();
  }

  private static Message message(int number) {
    return new Message(
        Optional.of("g" + number % GROUPS),
        Optional.empty(),
        OptionalLong.empty(),
        new TreeMap<>(),
        Body.of(number + "x".repeat(SIZE)));
  }

  private void backUp() throws IOException {
    try (KeptEntries.View kept = store.kept().view()) {
      BackupWriter writer = new BackupWriter(OutputStream.nullOutputStream(), Instant.EPOCH, false);
      state.freeze().writeTo(writer, body -> SnapshotFiles.readMessage(kept, body));
    }
  }

  private List<Receipt> read(Result result) throws IOException {
    List<Result.Reference> messages = ((Result.References) result).messages();
    try (KeptEntries.View kept = store.kept().view()) {
      for (Result.Reference message : messages) {
        BodyRef body = message.body();
        StoredMessage put = SnapshotFiles.messageIn(log.get((int) body.index() - 1), body);
        assertEquals(put, SnapshotFiles.readMessage(kept, body));
      }
    }
    return messages.stream().map(Result.Reference::receipt).toList();
  }

  /** Also empties the memory, so that the next reader gains nothing from this one. */
  private void assertCost(String reader, int messages) throws IOException {
    assertTrue(
        readBytes <= (MESSAGES + messages) * (SIZE + 100L),
        reader + " of " + messages + " messages has read " + readBytes + " bytes");
    restart();
  }

  private void restart() throws IOException {
    store =
        SnapshotStore.open(
            disk, new Identity("test", new NodeId(1)), new LogSettings(16 << 20, 1 << 10, 0));
    readBytes = 0;
  }

  private Result apply(Command command) {
    LogIndex index = new LogIndex(log.size() + 1);
    log.add(
        Entry.of(index, new Term(1), Entry.Kind.COMMAND, nowMillis, CommandCodec.encode(command)));
    return state.apply(command, index.value(), nowMillis);
  }

  private void snapshot() throws IOException {
    SnapshotPoint point =
        new SnapshotPoint(
            log.getLast().index(), new Term(1), 0, Configuration.of(List.of(new NodeId(1))));
    var _ = SnapshotFiles.save(store, point, state.freeze(), log);
  }
}
