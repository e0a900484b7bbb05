package io.mq.node.server.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.CountedMemory;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replicas with real threads and log files, connected in memory. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NodeLoopIT {

  @TempDir private Path directory;
  private LocalCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = new LocalCluster(directory, 3);
    cluster.startAll();
  }

  @AfterEach
  void stop() throws Exception {
    cluster.stopAll();
  }

  @Test
  void given_three_nodes_then_one_leads_and_messages_are_delivered_in_order() throws Exception {
    NodeLoop leader = cluster.awaitLeader();
    done(leader, new Command.CreateTopic("t"));
    for (int i = 0; i < 100; i++) {
      done(leader, Command.Put.of("t", List.of(Body.of("m" + i))));
    }

    List<String> got = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      Result.Messages messages = (Result.Messages) done(leader, new Command.Get("t", 1));
      got.add(messages.messages().getFirst().body().text());
    }

    for (int i = 0; i < 100; i++) {
      assertEquals("m" + i, got.get(i));
    }
    assertEquals(
        new Result.Refused(Result.Refusal.QUEUE_EMPTY), done(leader, new Command.Get("t", 1)));
  }

  @Test
  void given_full_disks_then_puts_fail_and_gets_succeed_until_there_is_space() throws Exception {
    NodeLoop leader = cluster.awaitLeader();
    done(leader, new Command.CreateTopic("t"));
    done(leader, Command.Put.of("t", List.of(Body.of("m"))));

    cluster.fillDisks(true);
    Command.Put put = Command.Put.of("t", List.of(Body.of("n")));
    Answer.Failed full = new Answer.Failed(ErrorCode.DISK_FULL, Optional.empty());
    cluster.await(() -> full.equals(quietly(leader, put)), "puts fail");
    assertInstanceOf(Result.Messages.class, done(leader, new Command.Get("t", 1)));

    cluster.fillDisks(false);
    cluster.await(() -> quietly(leader, put) instanceof Answer.Done, "puts succeed again");
    cluster.await(
        () ->
            cluster.events().stream().anyMatch(event -> event.endsWith("the disk has room again")),
        "the event is reported");
  }

  private void restartWithElectionTimeout(int millis) throws Exception {
    cluster.stopAll();
    cluster = new LocalCluster(directory, 3, LocalCluster.settings(10, millis));
    cluster.startAll();
  }

  private static Answer quietly(NodeLoop node, Command command) {
    return node.execute(command, AnswerMemory.UNLIMITED).join();
  }

  @Test
  void given_a_follower_then_local_queries_return_its_applied_state() throws Exception {
    NodeLoop leader = cluster.awaitLeader();
    done(leader, new Command.CreateTopic("t"));
    NodeLoop follower = cluster.anyFollower();

    cluster.await(
        () ->
            follower.queryLocally(new Query.ShowTopic("t"), AnswerMemory.UNLIMITED).join()
                instanceof Answer.Done(Result.TopicInfo _, _),
        "the follower has applied it");
  }

  @Test
  void given_no_memory_for_the_answer_then_a_peek_is_refused() throws Exception {
    NodeLoop leader = cluster.awaitLeader();
    done(leader, new Command.CreateTopic("t"));
    done(leader, Command.Put.of("t", List.of(Body.of("abc"), Body.of("de"))));
    Query peek = new Query.Peek("t", 10);

    assertEquals(
        new Answer.Failed(ErrorCode.BUSY, Optional.empty()),
        leader.query(peek, new CountedMemory(4)).get());
    CountedMemory enough = new CountedMemory(5);
    assertInstanceOf(Answer.Done.class, leader.query(peek, enough).get());
    assertEquals(5, enough.reservedBytes());
  }

  @Test
  void given_a_requested_snapshot_then_the_log_is_compacted() throws Exception {
    NodeLoop leader = cluster.awaitLeader();
    done(leader, new Command.CreateTopic("t"));

    AdminOutcome<LogIndex> outcome = leader.takeSnapshot().get();

    LogIndex taken = (LogIndex) assertInstanceOf(AdminOutcome.Done.class, outcome).result();
    assertTrue(taken.value() >= 2, outcome.toString());
    assertEquals(outcome, leader.takeSnapshot().get(), "no new entries, no new snapshot");
    done(leader, Command.Put.of("t", List.of(Body.of("m"))));
    assertTrue(
        leader.takeSnapshot().get() instanceof AdminOutcome.Done<LogIndex>(LogIndex later)
            && later.isAfter(taken));
  }

  @Test
  void given_a_follower_then_requests_are_redirected_to_the_leader() throws Exception {
    NodeLoop leader = cluster.awaitLeader();
    NodeLoop follower = cluster.anyFollower();

    Answer answer = answer(follower, new Command.CreateTopic("t"));

    assertEquals(
        new Answer.Failed(
            ErrorCode.NOT_LEADER, java.util.Optional.of(leader.status().raft().self())),
        answer);
  }

  @Test
  void given_a_lost_leader_then_the_others_keep_everything_acknowledged() throws Exception {
    NodeLoop leader = cluster.awaitLeader();
    done(leader, new Command.CreateTopic("t"));
    done(leader, Command.Put.of("t", List.of(Body.of("kept"))));

    cluster.stop(leader.status().raft().self());

    NodeLoop next = cluster.awaitLeader();
    Result.Messages messages = (Result.Messages) done(next, new Command.Get("t", 1));
    assertEquals("kept", messages.messages().getFirst().body().text());
  }

  @Test
  void given_all_nodes_restart_then_nothing_acknowledged_is_lost() throws Exception {
    NodeLoop leader = cluster.awaitLeader();
    done(leader, new Command.CreateTopic("t"));
    done(leader, Command.Put.of("t", List.of(Body.of("a"), Body.of("b"))));

    cluster.stopAll();
    cluster.startAll();

    Result.TopicInfo topic =
        (Result.TopicInfo) query(cluster.awaitLeader(), new Query.ShowTopic("t"));
    assertEquals(2, topic.ready());
  }

  @Test
  void given_no_majority_then_a_held_request_fails() throws Exception {
    restartWithElectionTimeout(300);
    NodeLoop leader = cluster.awaitLeader();
    NodeLoop survivor = cluster.anyFollower();
    for (var id : cluster.ids()) {
      if (!id.equals(survivor.status().raft().self())) {
        cluster.stop(id);
      }
    }
    assertTrue(leader.status().raft().role() != null);
    cluster.await(() -> survivor.status().raft().leader().isEmpty(), "no leader is known");

    Answer answer = answer(survivor, new Command.CreateTopic("t"));

    assertEquals(new Answer.Failed(ErrorCode.NO_LEADER, java.util.Optional.empty()), answer);
    assertTrue(survivor.status().raft().role() != RoleName.LEADER);
  }

  @Test
  void given_a_stopped_node_then_requests_fail() throws Exception {
    NodeLoop leader = cluster.awaitLeader();
    cluster.stop(leader.status().raft().self());

    assertEquals(
        new Answer.Failed(ErrorCode.STOPPING, java.util.Optional.empty()),
        answer(leader, new Command.CreateTopic("t")));
  }

  @Test
  void given_a_transfer_then_the_target_leads_and_no_request_is_lost() throws Exception {
    NodeLoop leader = cluster.awaitLeader();
    NodeLoop successor = cluster.anyFollower();
    NodeId target = successor.status().raft().self();
    done(leader, new Command.CreateTopic("t"));
    List<CompletableFuture<Answer>> before = putAll(leader, 100);

    AdminOutcome<NodeId> outcome = leader.transfer(Optional.of(target)).get();
    List<CompletableFuture<Answer>> after = putAll(leader, 100);

    assertEquals(new AdminOutcome.Done<>(target), outcome);
    for (CompletableFuture<Answer> put : before) {
      assertInstanceOf(Answer.Done.class, put.get());
    }
    int done = before.size();
    for (CompletableFuture<Answer> put : after) {
      switch (put.get()) {
        case Answer.Done ignored -> done++;
        case Answer.Failed failed ->
            assertEquals(new Answer.Failed(ErrorCode.NOT_LEADER, Optional.of(target)), failed);
      }
    }
    cluster.await(() -> successor.status().raft().role() == RoleName.LEADER, "the target leads");
    Result.TopicInfo topic = (Result.TopicInfo) query(successor, new Query.ShowTopic("t"));
    assertEquals(done, topic.ready());
  }

  @Test
  void given_a_transfer_to_a_dead_node_then_the_leader_resumes_and_answers_held_requests()
      throws Exception {
    restartWithElectionTimeout(3_000); // The transfer lasts for the longest election timeout.
    NodeLoop leader = cluster.awaitLeader();
    NodeId dead = cluster.anyFollower().status().raft().self();
    cluster.stop(dead);

    assertEquals(new AdminOutcome.Done<>(dead), leader.transfer(Optional.of(dead)).get());

    assertEquals(new Result.TopicChanged(), done(leader, new Command.CreateTopic("t")));
    assertEquals(leader, cluster.awaitLeader());
  }

  @Test
  void given_a_follower_then_a_transfer_names_the_leader() throws Exception {
    NodeId leader = cluster.awaitLeader().status().raft().self();

    AdminOutcome<NodeId> outcome = cluster.anyFollower().transfer(Optional.empty()).get();

    assertEquals(AdminOutcome.notLeader(Optional.of(leader)), outcome);
  }

  @Test
  void given_a_leader_that_hands_over_then_it_follows_another_in_time() throws Exception {
    NodeLoop leader = cluster.awaitLeader();

    assertTrue(leader.handOver(120_000, _ -> true));

    assertTrue(cluster.awaitLeader() != leader);
    assertTrue(cluster.anyFollower().handOver(0, _ -> true), "a follower has nothing to hand over");
  }

  private static List<CompletableFuture<Answer>> putAll(NodeLoop node, int count) {
    List<CompletableFuture<Answer>> puts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      puts.add(
          node.execute(Command.Put.of("t", List.of(Body.of("m" + i))), AnswerMemory.UNLIMITED));
    }
    return puts;
  }

  private static Result done(NodeLoop node, Command command) throws Exception {
    return switch (answer(node, command)) {
      case Answer.Done(Result result, _) -> result;
      case Answer.Failed failed -> fail("expected an answer to " + command + "; got " + failed);
    };
  }

  private static Answer answer(NodeLoop node, Command command) throws Exception {
    return node.execute(command, AnswerMemory.UNLIMITED).get();
  }

  private static Result query(NodeLoop node, Query query) throws Exception {
    return ((Answer.Done) node.query(query, AnswerMemory.UNLIMITED).get()).result();
  }
}
