package io.mq.node.server.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.ReplicaSettings.SnapshotSettings;
import io.mq.node.replica.identity.Founding;
import io.mq.node.replica.identity.Greeting;
import io.mq.node.replica.identity.Meeting;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/** Replicas that compact their logs after a hundred entries. */
@Execution(CONCURRENT)
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SnapshotsIT {

  private LocalCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    // Short ticks, because a leader keeps its log for a stopped follower for 1,000 of them.
    ReplicaSettings settings =
        LocalCluster.settings(5, 300_000).with(new SnapshotSettings(Long.MAX_VALUE, 100));
    cluster = new LocalCluster(directory, 3, settings);
    cluster.startAll();
  }

  @AfterEach
  void stop() throws Exception {
    cluster.stopAll();
  }

  @Test
  void given_many_entries_then_every_log_is_compacted_and_survives_a_restart() throws Exception {
    done(new Command.CreateTopic("t"));
    put(0, 350);
    for (NodeId id : cluster.ids()) {
      cluster.await(() -> firstIndex(id) > 200, id + " has shortened its log");
    }

    cluster.stopAll();
    cluster.startAll();

    assertEquals(350, topic().ready());
    put(350, 360);
    for (int i = 0; i < 360; i++) {
      Result.Messages messages = (Result.Messages) done(new Command.Get("t", 1));
      assertEquals("m" + i, messages.messages().getFirst().body().text());
    }
  }

  @Test
  void given_a_follower_that_needs_compacted_entries_then_it_gets_the_snapshot() throws Exception {
    done(new Command.CreateTopic("t"));
    NodeId behind = cluster.anyFollower().status().raft().self();
    cluster.stop(behind);
    cluster.await(() -> isGivenUp(behind), "the leader no longer keeps the log for it");
    put(0, 450);
    cluster.await(
        () -> leader().status().raft().firstIndex().value() > 300, "its entries are compacted");

    cluster.start(behind);
    put(450, 470);

    cluster.await(() -> applied(behind).equals(applied(leaderId())), "the follower has caught up");
    assertTrue(
        cluster.events().stream().anyMatch(e -> e.startsWith(behind + " installed snapshot")),
        cluster.events().toString());
    cluster.await(
        () ->
            cluster.node(behind).status().stateHash() == leader().status().stateHash()
                && applied(behind).equals(applied(leaderId())),
        "the follower has the same state");
    cluster.stop(behind);
    cluster.start(behind);
    cluster.await(() -> applied(behind).equals(applied(leaderId())), "also after a restart");
  }

  @Test
  void given_a_leader_on_a_wrong_disk_then_its_snapshot_is_not_stored() throws Exception {
    done(new Command.CreateTopic("t"));
    NodeId behind = cluster.anyFollower().status().raft().self();
    cluster.stop(behind);
    cluster.await(() -> isGivenUp(behind), "the leader no longer keeps the log for it");
    putTogether(350);
    cluster.await(
        () -> leader().status().raft().firstIndex().value() > 200, "its entries are compacted");
    cluster.loseSnapshots(true);
    cluster.start(behind);
    awaitEvent("sending the snapshot to " + behind);

    NodeLoop follower = cluster.node(behind);
    Greeting.Status status =
        new Greeting.Status(true, 99, new Founding.Claim(Founding.UNKNOWN, true, false), 0);
    follower.met(
        new Meeting(leaderId(), true, Optional.empty(), status, Founding.Acquaintance.KNOWN));
    cluster.await(() -> !follower.status().ignored().isEmpty(), "it ignores the leader");
    cluster.loseSnapshots(false);
    awaitEvent("to " + behind + " ");

    try (Stream<Path> files = Files.list(cluster.data(behind))) {
      assertEquals(List.of(), files.filter(it -> it.toString().contains("/snapshot-")).toList());
    }
  }

  @Test
  void given_new_snapshots_during_a_transfer_then_the_follower_needs_only_one() throws Exception {
    done(new Command.CreateTopic("t"));
    NodeId behind = cluster.anyFollower().status().raft().self();
    cluster.stop(behind);
    cluster.await(() -> isGivenUp(behind), "the leader no longer keeps the log for it");
    putTogether(350);
    cluster.await(
        () -> leader().status().raft().firstIndex().value() > 200, "its entries are compacted");

    cluster.loseSnapshots(true);
    cluster.start(behind);
    awaitEvent("sending the snapshot to " + behind);
    for (int i = 0; i < 4; i++) {
      long before = snapshotsOf(leaderId());
      putTogether(350);
      cluster.await(() -> snapshotsOf(leaderId()) > before, "another snapshot");
    }
    cluster.loseSnapshots(false);

    cluster.await(() -> applied(behind).equals(applied(leaderId())), "the follower has caught up");
    assertEquals(
        1,
        cluster.events().stream().filter(e -> e.startsWith(behind + " installed")).count(),
        cluster.events().toString());
  }

  @Test
  void given_nearly_full_disks_and_emptied_queues_then_every_log_is_compacted_early()
      throws Exception {
    done(new Command.CreateTopic("t"));
    Body large = Body.of("m".repeat(200_000));
    for (int i = 0; i < 40; i++) {
      done(Command.Put.of("t", List.of(large)));
    }
    cluster.fillDisks(true);
    awaitEvent("the disk is nearly full");
    for (int i = 0; i < 40; i++) {
      done(new Command.Get("t", 1));
    }

    for (NodeId id : cluster.ids()) {
      cluster.await(() -> firstIndex(id) > 40, id + " has shortened its log");
    }
  }

  private void awaitEvent(String text) {
    cluster.await(() -> cluster.events().stream().anyMatch(e -> e.contains(text)), text);
  }

  @Test
  void given_a_restart_and_a_snapshot_then_all_checkpoints_agree() throws Exception {
    done(new Command.CreateTopic("t"));
    NodeId behind = cluster.anyFollower().status().raft().self();
    put(0, 30);
    cluster.awaitMessages(30);
    cluster.stop(behind);
    cluster.await(() -> isGivenUp(behind), "the leader no longer keeps the log for it");
    put(30, 450);
    cluster.await(
        () -> leader().status().raft().firstIndex().value() > 200, "its entries are compacted");
    cluster.start(behind);
    put(450, 470);
    cluster.awaitMessages(470);
    cluster.stopAll();
    cluster.startAll();
    put(470, 530);
    cluster.await(() -> applied(behind).equals(applied(leaderId())), "the follower has caught up");

    Map<String, Set<String>> reported = new TreeMap<>();
    Map<String, Set<String>> reporters = new TreeMap<>();
    for (String event : cluster.events()) {
      String[] words = event.split(" ");
      if (words[1].equals("checkpoint")) {
        reported.computeIfAbsent(words[3], _ -> new TreeSet<>()).add(words[2] + " " + words[5]);
        if (!words[4].equals("?")) {
          reported.computeIfAbsent(words[3] + " entries", _ -> new TreeSet<>()).add(words[4]);
        }
        reporters.computeIfAbsent(words[3], _ -> new TreeSet<>()).add(words[0]);
      }
    }
    reported.forEach((block, each) -> assertEquals(1, each.size(), block + ": " + each));
    assertEquals(3, reporters.get("512").size(), reporters.toString());
    assertEquals(2, reporters.get("192").size(), "one of them got these by snapshot: " + reporters);
  }

  private void put(int from, int to) throws Exception {
    for (int i = from; i < to; i++) {
      done(Command.Put.of("t", List.of(Body.of("m" + i))));
    }
  }

  private long snapshotsOf(NodeId id) {
    return cluster.events().stream().filter(e -> e.startsWith(id + " snapshot up to")).count();
  }

  /** Puts messages concurrently, so that they share fsyncs. */
  private void putTogether(int count) throws Exception {
    NodeLoop leader = cluster.awaitLeader();
    List<CompletableFuture<Answer>> answers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      answers.add(
          leader.execute(Command.Put.of("t", List.of(Body.of("m"))), AnswerMemory.UNLIMITED));
    }
    for (CompletableFuture<Answer> answer : answers) {
      assertInstanceOf(Answer.Done.class, answer.get());
    }
  }

  private Result.TopicInfo topic() throws Exception {
    Answer answer =
        cluster.awaitLeader().query(new Query.ShowTopic("t"), AnswerMemory.UNLIMITED).get();
    return (Result.TopicInfo) ((Answer.Done) answer).result();
  }

  private long firstIndex(NodeId id) {
    return cluster.node(id).status().raft().firstIndex().value();
  }

  private boolean isGivenUp(NodeId id) {
    return leader().status().raft().followers().stream()
        .anyMatch(follower -> follower.node().equals(id) && follower.silentTicks() > 1_000);
  }

  private LogIndex applied(NodeId id) {
    return cluster.node(id).status().appliedIndex();
  }

  private NodeLoop leader() {
    return cluster.awaitLeader();
  }

  private NodeId leaderId() {
    return leader().status().raft().self();
  }

  private Result done(Command command) throws Exception {
    Answer answer = cluster.awaitLeader().execute(command, AnswerMemory.UNLIMITED).get();
    return switch (answer) {
      case Answer.Done(Result result, _) -> result;
      case Answer.Failed failed -> fail("expected an answer to " + command + "; got " + failed);
    };
  }
}
