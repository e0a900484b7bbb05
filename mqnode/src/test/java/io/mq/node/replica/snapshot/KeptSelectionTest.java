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
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.FileDisk;
import io.mq.node.storage.disk.ForwardingDisk;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.node.storage.snapshot.KeptFile;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What stays on the disk of messages that came and went. */
class KeptSelectionTest {

  private static final int FILE_BYTES = 64 << 10;
  private static final int MESSAGE_BYTES = 1_000;

  private final QueueState state = new QueueState();
  private final List<Entry> sinceSnapshot = new ArrayList<>();
  private FileDisk disk;
  private SnapshotStore store;
  private long index;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    disk = FileDisk.open(directory);
    store = openStore(disk);
    apply(new Command.ChangeFormat(Formats.TRIMMED_PUTS - 1));
    apply(new Command.CreateTopic("t"));
    apply(new Command.CreateTopic("rare"));
  }

  @AfterEach
  void close() throws IOException {
    disk.close();
  }

  @Test
  void what_is_taken_before_a_snapshot_never_reaches_its_files() throws IOException {
    put("t", 100);
    take(60);
    snapshot();

    assertTrue(keptBytes() < 1.1 * 40 * MESSAGE_BYTES, keptBytes() + " bytes for 40 messages");
    assertReadable();
  }

  @Test
  void given_half_of_a_backlog_was_taken_then_its_files_are_gone() throws IOException {
    for (int i = 0; i < 20; i++) {
      put("t", 50);
      snapshot();
    }
    take(500);
    snapshot();

    assertTrue(keptBytes() < 1.1 * 500 * MESSAGE_BYTES, keptBytes() + " bytes for 500 messages");
    assertReadable();
  }

  @Test
  void given_every_other_message_was_acknowledged_then_sparse_files_are_rewritten_step_by_step()
      throws IOException {
    for (int i = 0; i < 20; i++) {
      put("t", 50);
      snapshot();
    }
    acknowledgeEveryOther(1_000);

    int snapshots = 1;
    while (snapshot()) {
      snapshots++;
      assertReadable();
    }

    assertTrue(snapshots > 3, "one snapshot rewrites only one file's worth: " + snapshots);
    assertTrue(keptBytes() < 1.3 * 500 * MESSAGE_BYTES, keptBytes() + " bytes for 500 messages");
    assertReadable();
  }

  @Test
  void given_a_file_of_tiny_messages_then_it_is_rewritten_once() throws IOException {
    for (int i = 0; i < 1_000; i++) {
      put("t", new byte[1]);
    }
    snapshot();
    long before = keptBytes();
    acknowledgeEveryOther(1_000);

    assertFalse(snapshot(), "nothing is left to rewrite");

    assertTrue(keptBytes() < 0.6 * before, keptBytes() + " bytes of " + before);
    assertReadable();
  }

  @Test
  void given_one_message_left_of_each_batch_then_the_files_are_rewritten_once() throws IOException {
    leaveOneMessageOfEachBatch();
    while (snapshot()) {
      assertReadable();
    }
    List<KeptFile> before = files();

    snapshot();

    assertEquals(before, files());
    assertReadable();
  }

  @Test
  void given_one_message_left_of_each_batch_then_a_snapshot_copies_less_than_two_files()
      throws IOException {
    leaveOneMessageOfEachBatch();

    boolean leavesSparse = true;
    while (leavesSparse) {
      List<KeptFile> before = files();
      leavesSparse = snapshot();
      long copied =
          files().stream()
              .filter(file -> !before.contains(file))
              .mapToLong(KeptFile::entryBytes)
              .sum();
      assertTrue(copied < 2 * FILE_BYTES, copied + " bytes copied");
      assertReadable();
    }
  }

  @Test
  void given_a_few_messages_that_stay_for_long_then_they_do_not_need_a_file_each()
      throws IOException {
    for (int i = 0; i < 200; i++) {
      put("rare", 1);
      put("t", 50);
      take(50);
      snapshot();
    }

    assertTrue(files().size() < 40, files().size() + " files");
    assertReadable();
  }

  @Test
  void given_a_log_that_lacks_a_needed_entry_then_there_is_no_snapshot() {
    put("t", 3);
    sinceSnapshot.remove(4);

    assertThrows(IllegalStateException.class, this::snapshot);
  }

  @Test
  void given_a_failure_right_after_a_snapshot_got_its_name_then_its_messages_stay()
      throws IOException {
    put("t", 3);
    store =
        openStore(
            new ForwardingDisk(disk) {
              @Override
              public void rename(String from, String to) throws IOException {
                super.rename(from, to);
                if (to.endsWith(".snap")) {
                  throw new IOException("the disk has failed");
                }
              }
            });
    assertThrows(IOException.class, this::snapshot);

    store = openStore(disk);

    assertEquals(1, files().size());
    assertReadable();
  }

  private static SnapshotStore openStore(Disk disk) throws IOException {
    return SnapshotStore.open(
        disk, new Identity("test", new NodeId(1)), new LogSettings(FILE_BYTES, 1 << 10, 0));
  }

  private Result apply(Command command) {
    index++;
    sinceSnapshot.add(
        Entry.of(
            new LogIndex(index), new Term(1), Entry.Kind.COMMAND, 0, CommandCodec.encode(command)));
    return state.apply(command, index, 0);
  }

  private void put(String topic, int messages) {
    for (int i = 0; i < messages; i++) {
      put(topic, new byte[MESSAGE_BYTES]);
    }
  }

  private void put(String topic, byte[] body) {
    body[0] = (byte) (index + 1);
    apply(Command.Put.of(topic, List.of(Body.of(body))));
  }

  private void acknowledgeEveryOther(int messages) {
    List<Receipt> done = new ArrayList<>();
    for (int i = 0; i < messages; i++) {
      Result.References leased = (Result.References) apply(new Command.Lease("t", 1, 1_000));
      if (i % 2 == 0) {
        done.add(leased.messages().getFirst().receipt());
      }
    }
    apply(new Command.Acknowledge("t", done));
  }

  private void leaveOneMessageOfEachBatch() throws IOException {
    for (int i = 0; i < 100; i++) {
      byte[] body = new byte[MESSAGE_BYTES];
      body[0] = (byte) (index + 1);
      apply(Command.Put.of("t", Collections.nCopies(10, Body.of(body))));
    }
    snapshot();
    List<Receipt> done = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      Result.References leased = (Result.References) apply(new Command.Lease("t", 1, 1_000));
      if (i % 10 > 0) {
        done.add(leased.messages().getFirst().receipt());
      }
    }
    apply(new Command.Acknowledge("t", done));
  }

  private void take(int messages) {
    for (int i = 0; i < messages; i++) {
      apply(new Command.Get("t", 1));
    }
  }

  /** Returns true if sparse files are left. */
  private boolean snapshot() throws IOException {
    SnapshotPoint point =
        new SnapshotPoint(
            new LogIndex(index), new Term(1), 0, Configuration.of(List.of(new NodeId(1))));
    boolean leavesSparse = SnapshotFiles.save(store, point, state.freeze(), sinceSnapshot);
    sinceSnapshot.clear();
    return leavesSparse;
  }

  private List<KeptFile> files() {
    return store.newest().orElseThrow().kept();
  }

  private long keptBytes() {
    return files().stream().mapToLong(KeptFile::sizeBytes).sum();
  }

  private void assertReadable() throws IOException {
    try (KeptEntries.View kept = store.kept().view()) {
      state
          .freeze()
          .forEachBody((entry, position, size) -> {
            BodyRef body = new BodyRef(entry, position, size);
            StoredMessage stored = SnapshotFiles.readMessages(kept, List.of(body)).getFirst();
            byte[] bytes = stored.message().body().bytes();
            assertEquals((byte) entry, bytes[0]);
            assertEquals(size, bytes.length);
          });
    }
  }
}
