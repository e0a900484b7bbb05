package io.mq.node.server.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.Command;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.MemberChange;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Replicas compare their queues, and those that differ stop serving. */
class DivergenceTest {

  private static final int SECOND = 100;

  private Replicas cluster = new Replicas(3);
  private int topics;

  @Test
  void an_idle_follower_that_differs_redirects_and_takes_no_more_entries() {
    spoil(3);
    cluster.tick(2 * SECOND);
    assertEquals(List.of(3), diverged(3));
    long last = cluster.node(3).core().lastIndex().value();

    assertInstanceOf(Answer.Done.class, create(1));
    cluster.tick(10 * SECOND);

    assertEquals(Answer.notLeader(Optional.of(new NodeId(1))), create(3));
    assertEquals(last, cluster.node(3).core().lastIndex().value());
    assertEquals(List.of(3), diverged(3));
    String objection = Probes.whyNotReady(cluster.node(3).status()).getFirst();
    assertTrue(objection.matches("DIVERGED: .* those of n1 n2, .* rejoin n3"), objection);
    cluster.node(3).takeSnapshot(outcome -> assertInstanceOf(AdminOutcome.Failed.class, outcome));
  }

  @Test
  void a_busy_leader_that_differs_gives_way() {
    spoil(1);
    for (int i = 0; i < 3 * SECOND; i++) {
      cluster.execute(new Command.CreateTopic("busy" + i));
    }
    cluster.tick(2 * SECOND);

    assertEquals(List.of(1), diverged(3));
    assertFalse(cluster.node(1).core().role() == RoleName.LEADER);
    NodeId leader = cluster.node(2).core().leader().orElseThrow();
    assertEquals(Answer.notLeader(Optional.of(leader)), create(1));
    assertInstanceOf(Answer.Done.class, create(leader.number()));
  }

  @Test
  void two_nodes_that_differ_both_stop_until_one_is_removed() {
    cluster = new Replicas(2);
    spoil(2);
    cluster.tick(8 * SECOND);
    assertEquals(List.of(1, 2), diverged(2));
    assertEquals(ErrorCode.NO_LEADER, assertInstanceOf(Answer.Failed.class, create(1)).code());

    MemberChange remove = new MemberChange.Remove(new TreeSet<>(Set.of(new NodeId(2))));
    cluster.node(1).changeMembers(remove, _ -> {});
    cluster.tick(2 * SECOND);

    assertInstanceOf(Answer.Done.class, create(1));
    assertEquals(List.of(2), diverged(2));
  }

  @Test
  void a_voter_that_returns_settles_a_dispute() {
    cluster.disconnect(3);
    cluster.execute(new Command.CreateTopic("missed"));
    spoil(2);
    cluster.tick(100 * SECOND);
    assertEquals(List.of(1, 2), diverged(3));

    cluster.paused.clear();
    cluster.node(1).linkUp(new NodeId(3));
    cluster.tick(5 * SECOND);

    assertEquals(List.of(2), diverged(3));
    assertInstanceOf(Answer.Done.class, create(cluster.node(3).core().leader().get().number()));
  }

  @Test
  void three_different_states_stop_all_nodes() {
    spoil(2);
    spoil(3);
    cluster.tick(8 * SECOND);

    assertEquals(List.of(1, 2, 3), diverged(3));
  }

  @Test
  void a_node_that_lags_for_long_raises_no_alarm() {
    cluster.disconnect(3);
    for (int i = 0; i < 60; i++) {
      assertInstanceOf(Answer.Done.class, create(1));
      cluster.tick(SECOND);
    }
    cluster.paused.clear();
    cluster.node(1).linkUp(new NodeId(3));
    cluster.tick(10 * SECOND);

    assertEquals(cluster.node(1).appliedIndex(), cluster.node(3).appliedIndex());
    assertEquals(List.of(), diverged(3));
  }

  /** Changes the queues of one node behind the back of Raft, while an entry is applied. */
  private void spoil(int node) {
    cluster.node(node).queues().apply(new Command.CreateTopic("only-" + node), 1, 0);
    create(1);
  }

  private Answer create(int node) {
    List<Answer> answers = new ArrayList<>();
    cluster
        .node(node)
        .execute(new Command.CreateTopic("t" + topics++), AnswerMemory.UNLIMITED, answers::add);
    cluster.tick(10);
    return answers.getFirst();
  }

  private List<Integer> diverged(int nodes) {
    return IntStream.rangeClosed(1, nodes)
        .filter(node -> cluster.node(node).status().divergence().isPresent())
        .boxed()
        .toList();
  }
}
