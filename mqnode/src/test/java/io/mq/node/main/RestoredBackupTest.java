package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Result;
import io.mq.node.raft.Configuration;
import io.mq.node.replica.identity.AdmissionRules;
import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.replica.identity.DataDirectory;
import io.mq.node.replica.snapshot.SnapshotFiles;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.snapshot.KeptEntries;
import io.mq.shared.backup.BackupMessage;
import io.mq.shared.backup.BackupSummary;
import io.mq.shared.backup.BackupWriter;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RestoredBackupTest {

  private static final Identity N1 = new Identity("blue", new NodeId(1));
  private static final Configuration MEMBERS = Configuration.of(List.of(new NodeId(1)));
  private static final long MUCH = 1 << 20;

  @TempDir private Path folder;
  private Path backup;
  private Path data;

  @BeforeEach
  void write() throws IOException {
    write(false);
  }

  private void write(boolean isOpen) throws IOException {
    backup = folder.resolve("backup");
    data = folder.resolve("data");
    try (OutputStream out = Files.newOutputStream(backup)) {
      BackupWriter writer = new BackupWriter(out, Instant.EPOCH, isOpen);
      writer.topic("a", 1, Collections.emptySortedMap());
      writer.topic("b", 6, Collections.emptySortedMap());
      writer.message(message(2), new byte[] {1});
      writer.message(message(5), new byte[] {2});
      writer.finish();
    }
  }

  private static BackupMessage message(long id) {
    return new BackupMessage(id, 0, 0, Collections.emptySortedMap());
  }

  private Optional<BackupSummary> restore(long maxQueueBytes) throws IOException {
    return InitialData.restore(data, setup(Bootstrap.NEW), backup, maxQueueBytes, false);
  }

  private static DataDirectory.Setup setup(Bootstrap bootstrap) {
    return new DataDirectory.Setup(
        N1, MEMBERS, bootstrap, LogSettings.DEFAULT, AdmissionRules.SOUND);
  }

  private LockedDirectory open() throws IOException {
    return LockedDirectory.open(data, setup(Bootstrap.MAJORITY), true, disk -> disk, _ -> {});
  }

  @Test
  void a_backup_is_restored_only_once() throws Exception {
    assertEquals(2, restore(MUCH).orElseThrow().messages());
    assertEquals(Optional.empty(), restore(MUCH), "it has data of its own now");

    try (LockedDirectory opened = open()) {
      QueueState queues = opened.data().opened().queues();
      assertEquals(new LogIndex(5), opened.data().opened().restored().snapshot().index());
      assertEquals(MEMBERS, opened.data().opened().restored().snapshot().configuration());
      Result taken = queues.apply(new Command.Get("b", 9), 6, 0);
      assertEquals(
          List.of(2L, 5L),
          ((Result.References) taken)
              .messages().stream().map(message -> message.receipt().messageId()).toList());
      try (KeptEntries.View kept = opened.data().opened().snapshots().kept().view()) {
        List<BodyRef> refs = List.of(new BodyRef(3, 0, 1), new BodyRef(4, 0, 1));
        assertEquals(
            List.of(Body.of(new byte[] {1}), Body.of(new byte[] {2})),
            SnapshotFiles.readMessages(kept, refs).stream()
                .map(stored -> stored.message().body())
                .toList());
      }
      opened.data().opened().log().close();
    }
  }

  @Test
  void a_damaged_or_too_large_backup_creates_no_data() throws Exception {
    assertTrue(
        assertThrows(IOException.class, () -> restore(60)).getMessage().contains("larger heap"));
    byte[] whole = Files.readAllBytes(backup);
    Files.write(backup, Arrays.copyOf(whole, whole.length - 1));
    assertEquals(
        "backup " + backup + " cannot be used: truncated after 2 messages",
        assertThrows(IOException.class, () -> restore(MUCH)).getMessage());
    assertThrows(IOException.class, this::open);

    Files.write(backup, whole);
    restore(MUCH);
    try (LockedDirectory opened = open()) {
      assertEquals(2, opened.data().opened().queues().messageCount());
      opened.data().opened().log().close();
    }
  }

  @Test
  void a_node_without_data_and_backup_is_told_about_its_disk() throws IOException {
    Files.delete(backup);
    String message = assertThrows(IOException.class, () -> restore(MUCH)).getMessage();
    assertTrue(message.contains("mount its disk or replace it"), message);
  }

  private Optional<BackupSummary> restoreForAnyone() throws IOException {
    return InitialData.restore(data, setup(Bootstrap.NEW), backup, MUCH, true);
  }

  @Test
  void an_open_node_restores_only_the_backup_of_an_open_cluster() throws Exception {
    String refusal = assertThrows(IOException.class, this::restoreForAnyone).getMessage();
    assertTrue(refusal.contains("may have had users") && refusal.contains("MQ_OPEN"), refusal);

    write(true);

    assertEquals(
        new BackupSummary("1970-01-01T00:00:00Z", 2, 2, 2, true), restoreForAnyone().orElseThrow());
  }
}
