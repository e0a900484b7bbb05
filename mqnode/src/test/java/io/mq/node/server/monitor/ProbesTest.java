package io.mq.node.server.monitor;

import static io.mq.node.server.monitor.Replicas.ELECTION_TICKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.mq.node.queue.command.Command;
import io.mq.node.raft.Message;
import io.mq.node.replica.Redundancy;
import io.mq.node.replica.StopVerdict;
import io.mq.node.replica.codec.MessageCodec;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When a replica is ready, and when it may stop. */
class ProbesTest {

  private static final StopVerdict SAFE = new StopVerdict.Safe();

  private Replicas cluster = new Replicas(3);

  @Test
  void in_a_healthy_cluster_every_node_is_ready_and_may_stop() {
    for (int number = 1; number <= 3; number++) {
      assertEquals(List.of(), whyNotReady(number));
      assertEquals(SAFE, checkStop(number));
    }
    assertEquals(1, spareVoters());
  }

  @Test
  void a_node_that_returns_is_ready_only_when_it_has_what_was_committed_meanwhile() {
    cluster.disconnect(3);
    cluster.node(3).tick();
    assertEquals(List.of("NO_LEADER"), whyNotReady(3));
    assertEquals(new StopVerdict.NoLeader(), checkStop(3));
    cluster.execute(new Command.CreateTopic("t"));

    // It hears of the leader first, with a commit index beyond its own log.
    LogIndex commit = cluster.node(1).core().commitIndex();
    heartbeat(3, 1, new Term(1), commit);
    assertEquals(List.of("CATCHING_UP"), whyNotReady(3));

    cluster.paused.remove(3);
    cluster.hungDisks.add(3);
    cluster.tick(ELECTION_TICKS / 4);
    assertEquals(commit, cluster.node(3).appliedIndex());
    assertEquals(List.of("CATCHING_UP"), whyNotReady(3), "applied, but not on its disk");

    cluster.hungDisks.clear();
    cluster.tick(1);
    assertEquals(List.of(), whyNotReady(3));
  }

  @Test
  void the_commit_index_of_a_leader_counts_only_when_it_has_committed_in_its_term() {
    heartbeat(3, 2, new Term(2), LogIndex.ZERO);

    assertEquals(List.of("CATCHING_UP"), whyNotReady(3));
  }

  @Test
  void a_follower_may_be_behind_for_a_moment_but_not_for_an_election_timeout() {
    cluster.hungDisks.add(3);
    cluster.execute(new Command.CreateTopic("t"));
    cluster.tick(ELECTION_TICKS / 4);
    assertEquals(List.of(), whyNotReady(3));
    assertEquals(SAFE, checkStop(2));

    cluster.tick(ELECTION_TICKS);

    // It still answers heartbeats, and lacks only one entry.
    assertEquals(List.of("CATCHING_UP"), whyNotReady(3));
    assertEquals(atRisk(3), checkStop(1));
    assertEquals(atRisk(3), checkStop(2));
    assertEquals(SAFE, checkStop(3));
  }

  @Test
  void a_closed_connection_counts_at_once() {
    cluster.disconnect(3);

    assertEquals(atRisk(3), checkStop(2));
    assertEquals(0, spareVoters());
  }

  @Test
  void a_silent_follower_counts_after_an_election_timeout() {
    cluster.paused.add(3);
    cluster.tick(ELECTION_TICKS);

    assertEquals(atRisk(3), checkStop(2));
  }

  @Test
  void five_nodes_can_spare_two() {
    cluster = new Replicas(5);
    cluster.disconnect(5);
    assertEquals(SAFE, checkStop(2));
    assertEquals(1, spareVoters());

    cluster.disconnect(4);
    assertEquals(atRisk(4, 5), checkStop(2));
  }

  @Test
  void one_or_two_nodes_can_spare_none() {
    for (int size = 1; size <= 2; size++) {
      cluster = new Replicas(size);

      assertEquals(List.of(), whyNotReady(size));
      assertEquals(atRisk(), checkStop(size));
    }
  }

  @Test
  void checks_without_a_reply_do_not_pile_up() {
    cluster.paused.add(1);
    List<StopVerdict> verdicts = new ArrayList<>();

    for (int i = 0; i < 100; i++) {
      cluster.node(2).checkStop(verdicts::add);
    }

    assertEquals(100 - 64, verdicts.size());
    verdicts.forEach(verdict -> assertInstanceOf(StopVerdict.Unknown.class, verdict));
  }

  private void heartbeat(int to, int from, Term term, LogIndex commit) {
    Message request = new Message.AppendRequest(term, commit, term, List.of(), commit, 0, 0);
    cluster.node(to).received(new NodeId(from), MessageCodec.encode(request));
    cluster.node(to).tick();
  }

  private List<String> whyNotReady(int number) {
    return Probes.whyNotReady(cluster.node(number).status()).stream()
        .map(line -> line.substring(0, line.indexOf(':')))
        .toList();
  }

  private StopVerdict checkStop(int number) {
    List<StopVerdict> verdicts = new ArrayList<>();
    cluster.node(number).checkStop(verdicts::add);
    cluster.tick(1);
    assertEquals(1, verdicts.size());
    return verdicts.getFirst();
  }

  private long spareVoters() {
    return new Redundancy(cluster.node(1).status()).spareVoters();
  }

  private static StopVerdict atRisk(int... missing) {
    return new StopVerdict.QuorumAtRisk(IntStream.of(missing).mapToObj(NodeId::new).toList());
  }
}
