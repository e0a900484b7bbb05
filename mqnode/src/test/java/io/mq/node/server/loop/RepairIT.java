package io.mq.node.server.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Result;
import io.mq.node.raft.Configuration;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.ReplicaSettings.SnapshotSettings;
import io.mq.node.replica.snapshot.DiskRecovery;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogRefusedException;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.FileDisk;
import io.mq.node.storage.inspect.LogInspector;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas whose files are damaged. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RepairIT {

  private static final String SEGMENT = "segment-0000000001.log";

  @TempDir private Path directory;
  private LocalCluster cluster;

  @AfterEach
  void stop() throws Exception {
    if (cluster != null) {
      cluster.stopAll();
    }
  }

  @Test
  void given_a_flipped_bit_in_the_log_then_the_node_is_repaired_and_votes_again() throws Exception {
    start(SnapshotSettings.NEVER);
    NodeId victim = cluster.anyFollower().status().raft().self();
    put(0, 100);
    cluster.stop(victim);
    put(100, 120);
    flipIn(victim, SEGMENT, "m-50-");

    cluster.start(victim);

    cluster.await(() -> reported(victim, "repaired in"), "it is repaired: " + cluster.events());
    assertTrue(
        reported(victim, "DAMAGED: the log is damaged in " + SEGMENT), "the damage is reported");
    cluster.await(() -> !isMarked(victim), "the repair note is removed");
    put(120, 130);
    onlyWith(victim);
    for (int i = 0; i < 130; i++) {
      assertEquals("m-" + i + "-", get());
    }
  }

  @Test
  void given_a_damaged_snapshot_then_the_node_gets_another_and_votes_again() throws Exception {
    start(new SnapshotSettings(Long.MAX_VALUE, 100));
    NodeId victim = cluster.anyFollower().status().raft().self();
    put(0, 250);
    cluster.await(() -> cluster.node(victim).status().raft().firstIndex().value() > 150, "a mark");
    cluster.stop(victim);
    flipIn(victim, snapshot(victim), "test-cluster");

    cluster.start(victim);

    cluster.await(() -> reported(victim, "repaired in"), "it is repaired: " + cluster.events());
    assertTrue(reported(victim, "DAMAGED: the snapshot is damaged in"), "the damage is reported");
    cluster.await(() -> !isMarked(victim), "the repair note is removed");
    onlyWith(victim);
    for (int i = 0; i < 250; i++) {
      assertEquals("m-" + i + "-", get());
    }
  }

  @Test
  void given_a_damaged_snapshot_then_its_messages_are_kept_until_the_repair_is_complete()
      throws Exception {
    start(new SnapshotSettings(Long.MAX_VALUE, 100));
    NodeId victim = cluster.anyFollower().status().raft().self();
    put(0, 250);
    cluster.await(() -> cluster.node(victim).status().raft().firstIndex().value() > 150, "a mark");
    cluster.stopAll();
    List<String> kept = files(victim, "kept-");
    assertFalse(kept.isEmpty());
    flipIn(victim, snapshot(victim), "test-cluster");

    cluster.start(victim);

    assertEquals(
        kept.stream().map(name -> "damaged-" + name).toList(), files(victim, "damaged-kept-"));
  }

  @Test
  void given_a_damaged_node_and_a_stopped_one_then_there_is_no_leader() throws Exception {
    start(SnapshotSettings.NEVER);
    put(0, 100);
    cluster.stopAll();
    NodeId victim = new NodeId(1);
    flipIn(victim, SEGMENT, "m-50-");
    cluster.start(victim);
    cluster.start(new NodeId(2));

    Term before = cluster.node(new NodeId(2)).status().raft().term();
    cluster.await(
        () -> cluster.node(victim).status().raft().term().isAfter(before),
        "n2 has asked for its vote");
    TimeUnit.MILLISECONDS.sleep(300); // A vote would have arrived by now.

    assertTrue(cluster.node(new NodeId(2)).status().raft().leader().isEmpty());
    assertTrue(cluster.node(victim).status().raft().repairing());
    // The node stays under repair after a restart, although the remaining files are intact.
    cluster.stop(victim);
    cluster.start(victim);
    assertTrue(cluster.node(victim).status().raft().repairing());
    cluster.start(new NodeId(3));
    cluster.await(() -> !isMarked(victim), "the repair note is removed");
    assertEquals("m-0-", get());
  }

  @Test
  void given_a_damaged_identity_file_then_it_is_restored_from_the_log() throws Exception {
    start(SnapshotSettings.NEVER);
    put(0, 10);
    NodeId victim = cluster.anyFollower().status().raft().self();
    cluster.stop(victim);
    flipIn(victim, "identity", "test-cluster");

    cluster.start(victim);

    assertFalse(cluster.node(victim).status().raft().repairing(), "nothing is lost");
    cluster.await(() -> reported(victim, "replaced the damaged file identity"), "it is reported");
    assertTrue(reported(victim, "DAMAGED: identity at byte 0: the file cannot be read"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"segment-", "snapshot-", "kept-", "identity"})
  void given_a_missing_file_then_the_node_is_repaired(String prefix) throws Exception {
    startWithKeptMessages();
    NodeId victim = cluster.anyFollower().status().raft().self();
    cluster.stop(victim);
    Files.delete(cluster.data(victim).resolve(files(victim, prefix).getFirst()));
    assertFalse(isIntact(victim));

    cluster.start(victim);

    cluster.await(() -> reported(victim, "DAMAGED: "), "it is reported");
    cluster.await(() -> isIntact(victim), "it is repaired");
    takeAllFrom(victim);
  }

  @Test
  void given_messages_that_are_each_intact_on_only_one_node_then_all_nodes_are_repaired()
      throws Exception {
    startWithKeptMessages();
    cluster.stopAll();
    for (NodeId node : cluster.ids()) {
      for (NodeId other : cluster.ids()) {
        if (!other.equals(node)) {
          flipIn(node, files(node, "kept-").getFirst(), "m-" + 10 * other.number() + "-");
        }
      }
    }

    cluster.startAll();

    cluster.await(() -> cluster.ids().stream().allMatch(this::isIntact), "all are repaired");
    takeAllFrom(new NodeId(1));
  }

  @Test
  void given_a_leader_that_reads_damage_then_it_delivers_a_peers_copy_and_hands_over()
      throws Exception {
    start(SnapshotSettings.NEVER);
    put(0, 10);
    NodeLoop leader = cluster.awaitLeader();
    NodeId victim = leader.status().raft().self();
    leader.takeSnapshot().get(); // The others have the messages only in their logs.
    cluster.await(() -> leader.status().raft().firstIndex().value() > 10, "a compacted log");
    flipIn(victim, files(victim, "kept-").getFirst(), "m-0-");

    assertEquals("m-0-", get());

    cluster.await(() -> reported(victim, "handing over to"), "it hands over");
    cluster.await(() -> isIntact(victim), "it is repaired");
    assertTrue(reported(victim, "DAMAGED: kept-"));
  }

  @Test
  void given_a_message_that_no_node_can_read_then_none_is_taken_until_it_is_purged()
      throws Exception {
    cluster = new LocalCluster(directory, 1);
    cluster.startAll();
    put(0, 10);
    NodeId alone = new NodeId(1);
    cluster.awaitLeader().takeSnapshot().get();
    cluster.stopAll();
    flipIn(alone, files(alone, "kept-").getFirst(), "m-0-");
    cluster.startAll();
    NodeLoop leader = cluster.awaitLeader();
    cluster.await(() -> !leader.status().disk().damaged().isEmpty(), "the damage is reported");

    Answer answer = leader.execute(new Command.Get("t", 1), AnswerMemory.UNLIMITED).get();

    assertEquals(ErrorCode.BUSY, assertInstanceOf(Answer.Failed.class, answer).code());
    assertEquals(10, leader.status().messages());
    done(new Command.Purge("t"));
    cluster.await(() -> leader.status().disk().damaged().isEmpty(), "the file is gone");
  }

  @Test
  void given_a_leader_with_a_nearly_full_disk_then_it_hands_over_to_the_node_with_room()
      throws Exception {
    start(SnapshotSettings.NEVER);
    put(0, 1);
    NodeId roomy = cluster.anyFollower().status().raft().self();

    cluster.fillDisks(cluster.ids().stream().filter(id -> !id.equals(roomy)).toList());

    cluster.await(
        () -> cluster.node(roomy).status().raft().leader().equals(Optional.of(roomy)), "it leads");
    put(1, 2);
    assertEquals(
        List.of(),
        cluster.events().stream()
            .filter(event -> event.contains("handing over") && !event.contains("to " + roomy))
            .toList());
  }

  /** Puts 150 messages, of which each node has about 100 in a kept file. */
  private void startWithKeptMessages() throws Exception {
    start(new SnapshotSettings(Long.MAX_VALUE, 100));
    put(0, 150);
    cluster.await(
        () ->
            cluster.ids().stream()
                .allMatch(
                    id -> inspect(id).filter(report -> report.mark().isPresent()).isPresent()),
        "all nodes have a snapshot");
  }

  /** A node that was damaged a moment ago may still hand over, and then has to lead again. */
  private void takeAllFrom(NodeId node) throws Exception {
    makeLeader(node);
    for (int taken = 0; taken < 150; ) {
      Answer answer =
          cluster.node(node).execute(new Command.Get("t", 1), AnswerMemory.UNLIMITED).get();
      if (answer instanceof Answer.Done(Result.Messages messages, _)) {
        assertEquals("m-" + taken++ + "-", messages.messages().getFirst().body().text());
      } else {
        assertTrue(
            answer instanceof Answer.Failed failed && failed.code() == ErrorCode.NOT_LEADER,
            answer.toString());
        makeLeader(node);
      }
    }
  }

  private void makeLeader(NodeId node) {
    cluster.await(
        () -> {
          cluster.awaitLeader().transfer(Optional.of(node)).join();
          return cluster.awaitLeader() == cluster.node(node);
        },
        node + " leads");
  }

  private boolean isIntact(NodeId node) {
    NodeLoop running = cluster.node(node);
    return inspect(node).filter(LogInspector.Report::isIntact).isPresent()
        && (running == null || running.status().disk().damaged().isEmpty());
  }

  private Optional<LogInspector.Report> inspect(NodeId node) {
    try (FileDisk disk = FileDisk.openReadOnly(cluster.data(node))) {
      return Optional.of(LogInspector.report(disk));
    } catch (IOException e) {
      return Optional.empty(); // The node has just deleted a file.
    }
  }

  @Test
  void given_a_damaged_single_node_then_it_explains_what_to_do_and_changes_nothing()
      throws Exception {
    NodeId alone = new NodeId(1);
    cluster = new LocalCluster(directory, 1);
    cluster.startAll();
    put(0, 100);
    cluster.stopAll();
    flipIn(alone, SEGMENT, "m-50-");
    byte[] before = Files.readAllBytes(cluster.data(alone).resolve(SEGMENT));

    try (FileDisk disk = FileDisk.open(cluster.data(alone))) {
      DiskRecovery recovery =
          new DiskRecovery(
              disk,
              new Identity("test-cluster", alone),
              LogSettings.DEFAULT,
              Configuration.of(List.of(alone)),
              _ -> false,
              line -> {});
      LogRefusedException refused = assertThrows(LogRefusedException.class, () -> recovery.open(1));

      assertTrue(
          refused
              .getMessage()
              .endsWith(
                  "no other node has a copy: start a new cluster from a backup (mqctl cluster up"
                      + " --from), or start with an empty directory and lose what this one held"),
          refused.getMessage());
    }
    assertEquals(
        -1,
        java.util.Arrays.mismatch(
            before, Files.readAllBytes(cluster.data(alone).resolve(SEGMENT))));
  }

  @Test
  void given_an_undamaged_directory_then_files_set_aside_earlier_are_deleted() throws Exception {
    Path data = Files.createDirectories(directory.resolve("n1"));
    Identity identity = new Identity("test-cluster", new NodeId(1));
    try (FileDisk disk = FileDisk.open(data)) {
      SegmentedLog.create(disk, identity, LogSettings.DEFAULT, 42);
      Files.createFile(data.resolve("damaged-" + SEGMENT));

      new DiskRecovery(
              disk,
              identity,
              LogSettings.DEFAULT,
              Configuration.of(List.of(new NodeId(1))),
              _ -> false,
              line -> {})
          .open(1)
          .log()
          .close();
    }
    assertFalse(Files.exists(data.resolve("damaged-" + SEGMENT)));
  }

  private void start(SnapshotSettings snapshots) throws IOException {
    cluster = new LocalCluster(directory, 3, LocalCluster.SETTINGS.with(snapshots));
    cluster.startAll();
  }

  /** Stops all nodes, then starts the victim and one other node. */
  private void onlyWith(NodeId victim) throws Exception {
    cluster.stopAll();
    cluster.start(victim);
    cluster.start(
        cluster.ids().stream().filter(id -> !id.equals(victim)).findFirst().orElseThrow());
    assertFalse(cluster.node(victim).status().raft().repairing());
  }

  private void flipIn(NodeId node, String name, String text) throws IOException {
    Path file = cluster.data(node).resolve(name);
    byte[] bytes = Files.readAllBytes(file);
    int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text);
    assertTrue(at > 0, "no " + text + " in " + file);
    bytes[at] ^= 1;
    Files.write(file, bytes);
  }

  private String snapshot(NodeId node) throws IOException {
    return files(node, "snapshot-").stream()
        .filter(name -> name.endsWith(".snap"))
        .findFirst()
        .orElseThrow();
  }

  private List<String> files(NodeId node, String prefix) throws IOException {
    try (Stream<Path> files = Files.list(cluster.data(node))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.startsWith(prefix))
          .sorted()
          .toList();
    }
  }

  private boolean reported(NodeId node, String what) {
    return cluster.events().stream().anyMatch(event -> event.startsWith(node + " " + what));
  }

  private boolean isMarked(NodeId node) {
    return Files.exists(cluster.data(node).resolve("repair"));
  }

  private void put(int from, int to) throws Exception {
    if (from == 0) {
      done(new Command.CreateTopic("t"));
    }
    for (int i = from; i < to; i++) {
      done(Command.Put.of("t", List.of(Body.of("m-" + i + "-"))));
    }
    cluster.awaitMessages(to);
  }

  private String get() throws Exception {
    Result.Messages messages = (Result.Messages) done(new Command.Get("t", 1));
    return messages.messages().getFirst().body().text();
  }

  private Result done(Command command) throws Exception {
    Answer answer = cluster.awaitLeader().execute(command, AnswerMemory.UNLIMITED).get();
    return switch (answer) {
      case Answer.Done(Result result, _) -> result;
      case Answer.Failed failed -> fail("expected an answer to " + command + "; got " + failed);
    };
  }
}
