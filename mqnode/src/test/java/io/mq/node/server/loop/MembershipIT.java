package io.mq.node.server.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Result;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.RaftStatus;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.MemberChange;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.ReplicaSettings.SnapshotSettings;
import io.mq.node.replica.link.MemberAddress;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Adds and removes replicas. Logs are compacted after a hundred entries. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MembershipIT {

  private static final NodeId N4 = new NodeId(4);

  private LocalCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    ReplicaSettings settings =
        LocalCluster.SETTINGS.with(new SnapshotSettings(Long.MAX_VALUE, 100));
    cluster = new LocalCluster(directory, 3, settings);
    cluster.startAll();
    done(new Command.CreateTopic("t"));
  }

  @AfterEach
  void stop() throws Exception {
    cluster.stopAll();
  }

  @Test
  void given_a_compacted_log_then_a_new_node_gets_everything_from_the_snapshot() throws Exception {
    put(0, 450);
    cluster.await(() -> status(leader()).firstIndex().value() > 200, "the log is compacted");

    cluster.startJoining(N4);
    assertEquals("joining", status(cluster.node(N4)).membership());
    done(add());
    cluster.await(() -> isCaughtUp(N4), "the learner has caught up");
    assertEquals("learner", status(cluster.node(N4)).membership());
    assertTrue(
        cluster.events().stream().anyMatch(event -> event.startsWith("n4 installed snapshot")),
        cluster.events().toString());
    done(promote());
    put(450, 460);

    // The status is updated once per tick: wait until both nodes report all messages.
    cluster.await(() -> cluster.node(N4).status().messages() == 460, "all messages at n4");
    cluster.await(() -> leader().status().messages() == 460, "all messages at the leader");
    assertEquals(leader().status().stateHash(), cluster.node(N4).status().stateHash());
    assertEquals("voter", status(cluster.node(N4)).membership());
  }

  @Test
  void given_a_learner_that_lags_then_it_cannot_become_a_voter() throws Exception {
    done(add());
    put(0, 20);

    AdminOutcome<Configuration> outcome = change(promote());

    assertEquals(
        ErrorCode.CHANGE_TOO_EARLY,
        assertInstanceOf(AdminOutcome.Failed.class, outcome, "n4 has not even been started")
            .code());
  }

  @Test
  void given_a_leader_that_removes_itself_then_the_others_take_over() throws Exception {
    put(0, 10);
    NodeLoop old = leader();
    NodeId self = status(old).self();
    TreeSet<NodeId> gone = new TreeSet<>(List.of(self));
    // The puts needed only one follower, but the remaining majority needs both.
    cluster.await(
        () -> status(old).followers().stream().allMatch(it -> isCaughtUp(it.node())),
        "both followers have caught up");

    done(new MemberChange.Remove(gone));

    cluster.await(() -> status(old).membership().equals("removed"), "it knows that it was removed");
    cluster.stop(self);
    put(10, 20);
    assertEquals(2, status(leader()).configuration().voters().size());
  }

  private static MemberChange add() {
    TreeMap<NodeId, MemberAddress> learners = new TreeMap<>();
    learners.put(N4, new MemberAddress("http://127.0.0.1:4", "http://127.0.0.1:5"));
    return new MemberChange.Add(learners);
  }

  private static MemberChange promote() {
    return new MemberChange.Promote(new TreeSet<>(List.of(N4)));
  }

  private AdminOutcome<Configuration> change(MemberChange change) throws Exception {
    return leader().changeMembers(change).get();
  }

  private void done(MemberChange change) throws Exception {
    AdminOutcome<Configuration> outcome = change(change);
    assertInstanceOf(AdminOutcome.Done.class, outcome, outcome.toString());
  }

  /** A node has the entries before the leader hears of it, and only the leader's view counts. */
  private boolean isCaughtUp(NodeId node) {
    RaftStatus leader = status(leader());
    return leader.followers().stream()
            .filter(follower -> follower.node().equals(node) && follower.active())
            .anyMatch(follower -> follower.matchIndex().equals(leader.lastIndex()))
        && status(cluster.node(node)).lastIndex().equals(leader.lastIndex());
  }

  private static RaftStatus status(NodeLoop node) {
    return node.status().raft();
  }

  private NodeLoop leader() {
    return cluster.awaitLeader();
  }

  private void put(int from, int to) throws Exception {
    for (int i = from; i < to; i++) {
      done(Command.Put.of("t", List.of(Body.of("m" + i))));
    }
  }

  private void done(Command command) throws Exception {
    Answer answer = cluster.awaitLeader().execute(command, AnswerMemory.UNLIMITED).get();
    switch (answer) {
      case Answer.Done(Result ignored, _) -> {}
      case Answer.Failed failed -> fail("expected an answer to " + command + "; got " + failed);
    }
  }
}
