package io.mq.node.tools.offline;

import static io.mq.node.tools.offline.ReleaseFiles.damage;
import static io.mq.node.tools.offline.ReleaseFiles.file;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.StoredPut;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Frame;
import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.replica.identity.Founding;
import io.mq.node.replica.identity.KnownPeers;
import io.mq.node.replica.identity.Origin;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.backup.BackupContent;
import io.mq.shared.backup.BackupId;
import io.mq.shared.backup.BackupMessage;
import io.mq.shared.backup.BackupReader;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Makes backups from directories of release 0.2, and compares them with its own backup. */
final class OfflineBackupTest {

  @TempDir private Path folder;
  private Path n1;
  private Path n2;
  private Path n3;
  private List<String> expected;
  private final StringWriter out = new StringWriter();

  /** The messages whose deduplication ids are in the backup that was read last. */
  private final List<Long> recentIds = new ArrayList<>();

  @BeforeEach
  void unpack() throws IOException {
    List<Path> nodes = ReleaseFiles.unpack("0.2", folder);
    n1 = nodes.get(0);
    n2 = nodes.get(1);
    n3 = nodes.get(2);
    expected = content("backup");
  }

  private int backUp(Path... directories) throws IOException {
    Map<String, Integer> before = ReleaseFiles.checksums(folder.resolve("cluster"));
    List<String> arguments =
        new ArrayList<>(List.of("--force", folder.resolve("saved").toString()));
    Stream.of(directories).forEach(directory -> arguments.add(directory.toString()));
    out.getBuffer().setLength(0);
    int status =
        new CommandLine(new BackupCommand())
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(out))
            .execute(arguments.toArray(String[]::new));
    assertEquals(before, ReleaseFiles.checksums(folder.resolve("cluster")));
    return status;
  }

  /** Returns the topics and messages of a backup. */
  private List<String> content(String name) throws IOException {
    List<String> lines = new ArrayList<>();
    recentIds.clear();
    try (InputStream in = Files.newInputStream(folder.resolve(name))) {
      BackupReader.read(
          in,
          new BackupContent<IOException>() {
            private String topic;

            @Override
            public void recentId(BackupId id) {
              recentIds.add(id.messageId());
            }

            @Override
            public void time(long logMillis) {}

            @Override
            public void topic(String next, long nextId, SortedMap<String, String> settings) {
              topic = next;
              lines.add(topic + " " + nextId + " " + settings);
            }

            @Override
            public void message(BackupMessage message, byte[] body) {
              lines.add(topic + ": " + new String(body, StandardCharsets.UTF_8) + " " + message);
            }
          });
    }
    return lines;
  }

  private void assertComplete(int status) throws IOException {
    assertEquals(0, status, out.toString());
    assertEquals(expected, content("saved"));
  }

  private void assertSays(String text) {
    assertTrue(out.toString().contains(text), out.toString());
  }

  @Test
  void whole_directories_give_the_backup_that_the_running_cluster_gave() throws IOException {
    assertComplete(backUp(n3, n2, n1));
    assertEquals("", out.toString());
    assertEquals(List.of(1L, 2L, 3L, 4L), recentIds);
  }

  @Test
  void a_majority_is_enough_and_entries_that_only_one_has_are_named() throws IOException {
    assertComplete(backUp(n3, n2));
    assertSays("may never have been acknowledged");
  }

  @Test
  void a_single_directory_cannot_vouch_for_what_the_others_had() throws IOException {
    assertEquals(5, backUp(n3));

    assertSays("may have been only on n1, n2");
    assertFalse(content("saved").toString().contains("not on n3"));
    assertEquals(expected.size() - 1, content("saved").size());
  }

  @Test
  void a_directory_that_replaces_a_lost_one_does_not_complete_a_majority() throws IOException {
    try (FileDisk disk = FileDisk.open(n2)) {
      new Origin(7, Origin.read(disk).orElseThrow().initial()).create(disk);
    }

    assertEquals(5, backUp(n3, n2));
    assertSays("may have been only on n1, n2");
  }

  @Test
  void a_directory_that_has_not_joined_does_not_complete_a_majority() throws IOException {
    try (FileDisk disk = FileDisk.open(n2)) {
      KnownPeers.create(disk, Bootstrap.ORDERED, Founding.UNKNOWN);
    }

    assertEquals(5, backUp(n3, n2));
    assertSays("it has not joined its cluster");
  }

  @Test
  void messages_that_are_damaged_on_one_node_come_from_another() throws IOException {
    forgetLogBeforeSnapshots();
    damage(file(n1, "kept-"), "returned");
    damage(file(n2, "kept-"), "job 3");
    damage(file(n2, "snapshot-"), "jobs");

    backUp(n1, n2);

    assertEquals(expected, content("saved"));
    assertSays(n2 + ": snapshot-");
  }

  @Test
  void messages_that_one_node_has_trimmed_away_come_from_another() throws IOException {
    forgetLogBeforeSnapshots();
    keepOnlyFirstMessages(file(n1, "kept-"));

    backUp(n1, n2);

    assertEquals(expected, content("saved"));
  }

  private static void keepOnlyFirstMessages(Path kept) throws IOException {
    ByteBuffer whole = ByteBuffer.wrap(Files.readAllBytes(kept));
    BitSet first = BitSet.valueOf(new byte[] {1});
    try (FileChannel file = FileChannel.open(kept, WRITE, TRUNCATE_EXISTING)) {
      for (int at = 0; Frame.typeAt(whole, at) == Entry.FRAME_TYPE; at += Frame.sizeAt(whole, at)) {
        Entry put = Entry.read(whole, at);
        ByteBuffer trimmed = StoredPut.trim(put.payload(), first);
        file.write(
            Entry.of(put.index(), put.term(), put.kind(), put.timeMillis(), trimmed).frame());
      }
    }
  }

  @Test
  void messages_that_no_node_has_are_left_out_and_named() throws IOException {
    forgetLogBeforeSnapshots();
    damage(file(n1, "kept-"), "job 3");
    Files.delete(file(n2, "kept-"));

    assertEquals(5, backUp(n1, n2));

    assertSays("no directory has 4 of the messages of topic \"jobs\", with ids from 2 to 5");
    expected.removeIf(line -> line.matches("(jobs|copies|dead): .*")); // They came in one put.
    assertEquals(expected, content("saved"));
    assertEquals(List.of(1L), recentIds);
  }

  /** The logs are so short that they still have the entries of the kept files. */
  private void forgetLogBeforeSnapshots() throws IOException {
    for (Path node : List.of(n1, n2)) {
      damage(file(node, "segment-"), "job 3");
    }
  }

  @Test
  void logs_with_damage_in_different_places_complete_each_other() throws IOException {
    damage(file(n1, "segment-"), "acknowledged");
    damage(file(n2, "segment-"), "not on n3");
    Files.delete(n2.resolve("identity"));

    assertEquals(5, backUp(n1, n2));

    assertEquals(expected, content("saved"));
    assertSays(n1 + ": segment-0000000001.log at byte");
  }

  @Test
  void files_that_a_node_has_set_aside_are_used() throws IOException {
    for (String prefix : List.of("segment-", "snapshot-", "kept-")) {
      Path file = file(n1, prefix);
      Files.move(file, n1.resolve("damaged-" + file.getFileName()));
    }

    assertEquals(5, backUp(n1));

    assertEquals(expected, content("saved"));
  }

  @Test
  void after_a_lost_put_no_get_takes_another_message_in_its_place() throws IOException {
    damage(file(n1, "segment-"), "acknowledged");

    assertEquals(5, backUp(n1));

    assertSays("no directory has the log entry ");
    assertSays("messages that were taken may be back");
    assertEquals(2, content("saved").stream().filter(line -> line.startsWith("in-log: ")).count());
  }

  @Test
  void a_log_whose_snapshot_is_lost_is_replayed_from_its_start() throws IOException {
    Files.delete(file(n1, "snapshot-"));
    Files.delete(file(n2, "snapshot-"));

    backUp(n1, n2, n3);

    assertEquals(expected, content("saved"));
  }

  @Test
  void directories_of_another_release_and_files_inside_a_directory_are_refused()
      throws IOException {
    assertEquals(1, backUp(n1, ReleaseFiles.unpack("0.1", folder.resolve("old")).getFirst()));
    assertSays("mqnode convert");
    assertEquals(2, backUp(n1, folder));
    assertFalse(Files.exists(folder.resolve("saved")));
  }

  @Test
  void after_a_gap_a_send_of_sqs_is_saved_even_behind_a_backlog() {
    QueueState queues = new QueueState();
    queues.apply(new Command.ChangeFormat(Formats.NEWEST), 1, 0);
    queues.apply(new Command.CreateTopic("t", TopicSettings.DEFAULT.with("delayMillis", 1)), 2, 0);
    queues.apply(Command.Put.of("t", Collections.nCopies(3_000, Body.of("old"))), 3, 0);

    OfflineBackup.applyAfterGap(
        queues, new Command.RetriablePut(Command.Put.of("t", List.of(Body.of("new")))), 9, 9);

    assertEquals(3_001, queues.messageCount());
  }
}
