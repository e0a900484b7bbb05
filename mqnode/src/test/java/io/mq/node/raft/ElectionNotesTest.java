package io.mq.node.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What three nodes say about their elections, after n1 has won the first. */
class ElectionNotesTest implements TestCluster.Listener {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);

  private final List<String> said = new ArrayList<>();
  private TestCluster cluster;

  @Override
  public void stepped(NodeId node, RaftStatus before, Output output, RaftStatus after) {
    output.notes().forEach(note -> said.add(node + " " + note));
  }

  @Override
  public void delivered(TestCluster.Packet packet, RaftStatus receiver) {}

  @BeforeEach
  void n1_is_elected() {
    List<NodeId> ids = List.of(N1, N2, N3);
    TreeMap<NodeId, Restored> disks = new TreeMap<>();
    HardState blank = new HardState(Term.ZERO, Optional.empty());
    SnapshotPoint start = SnapshotPoint.initial(Configuration.of(ids));
    ids.forEach(id -> disks.put(id, new Restored(blank, start, List.of())));
    cluster =
        new TestCluster(
            disks, RaftSettings.DEFAULT, id -> new Random(id.number()), Rules.SOUND, this);
    step(N1, new Input.StartElection());
    assertEquals("n1 starts an election at the request of an operator", said.getFirst());
    said.clear();
  }

  private void step(NodeId node, Input input) {
    cluster.step(cluster.node(node), input);
    cluster.settle();
  }

  private void timeOut(NodeId node) {
    for (long left = cluster.node(node).core().ticksUntilElection(); left > 0; left--) {
      step(node, new Input.Tick());
    }
  }

  @Test
  void a_failover_shows_who_noticed_asked_voted_and_won() {
    cluster.crash(cluster.node(N1));
    step(N3, new Input.LinkDown(N1));
    timeOut(N2);

    assertLinesMatch(
        List.of(
            "n3 lost the connection to leader n1",
            "n2 has not heard from leader n1 for [3-6]\\d0ms",
            "n2 asks for pre-votes for t2",
            "n3 grants n2 a pre-vote for t2: n2's log is up to date",
            "n2 asks for votes for t2",
            "n3 grants n2 its vote for t2: n2's log is up to date",
            "n2 wins t2 with its own vote and that of n3"),
        said);
  }

  @Test
  void a_node_that_alone_misses_the_leader_is_refused() {
    timeOut(N2);
    timeOut(N2);

    assertEquals(
        List.of(
            "n1 refuses n2 a pre-vote for t2: it is the leader",
            "n3 refuses n2 a pre-vote for t2: it still hears leader n1",
            "n2 has no majority for t2 yet: no pre-votes from others"),
        said.subList(2, 5));
  }

  @Test
  void a_refused_vote_has_its_reason() {
    askN3(0, 1);
    askN3(1, 1);
    askN3(2, 0);

    assertEquals(
        List.of(
            "n3 refuses n2 its vote for t0: its own term is already t1",
            "n3 refuses n2 its vote for t1: it has voted for n1",
            "n3 refuses n2 its vote for t2: n2's log is behind (entry 0 of t0, against its own 1 of"
                + " t1)"),
        said);
  }

  private void askN3(long term, long last) {
    Message request =
        new Message.VoteRequest(new Term(term), new LogIndex(last), new Term(last), true);
    cluster.step(cluster.node(N3), new Input.Receive(N2, request));
  }
}
