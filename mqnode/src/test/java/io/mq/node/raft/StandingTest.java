package io.mq.node.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Who counts, seen from the core of n2. */
class StandingTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final Storage OWN = new Storage(7, List.of()).started(1);
  private static final Term T5 = new Term(5);

  @Test
  void an_empty_directory_gives_no_vote_to_a_candidate_with_a_log_although_no_peer_objects() {
    RaftCore core = core(false, false);

    assertFalse(votes(core, new Term(4)));
    assertFalse(core.hasJoined());
  }

  @Test
  void an_empty_directory_acknowledges_nothing_until_a_leader_has_repaired_it() {
    RaftCore core = core(false, false);
    Message append =
        new Message.AppendRequest(T5, LogIndex.ZERO, Term.ZERO, List.of(), LogIndex.ZERO, 0, 0);

    Message.Repairing reply =
        assertInstanceOf(Message.Repairing.class, replies(core, N1, append).getFirst());
    replies(core, N1, new Message.Repaired(T5, reply.repair()));

    assertTrue(core.hasJoined());
    assertInstanceOf(Message.AppendAccepted.class, replies(core, N1, append).getFirst());
  }

  @Test
  void a_server_votes_in_the_first_election_only_when_all_others_have_recorded_it() {
    RaftCore core = core(false, true);
    core.step(met(N1, OWN.sighting(), 0));
    assertFalse(votes(core, Term.ZERO));
    assertEquals(List.of(N3), core.awaitedFounders());

    core.step(met(N3, OWN.sighting(), 0));

    assertTrue(votes(core, Term.ZERO));
    assertTrue(core.hasJoined());
  }

  @Test
  void a_stranger_is_ignored_and_not_believed() {
    RaftCore core = core(true, false);
    Input.Met accusation = met(N1, new Storage(8, List.of()).sighting(), 0);

    core.step(new Input.Met(N1, true, accusation.testimony()));

    assertEquals(
        List.of(), replies(core, N1, new Message.VoteRequest(T5, LogIndex.ZERO, Term.ZERO, false)));
    assertEquals(Term.ZERO, core.term());
    assertEquals(Optional.empty(), core.refusal());
  }

  @Test
  void a_node_that_lacks_what_it_has_acknowledged_is_an_old_copy() {
    RaftCore core = core(true, false);

    core.step(met(N1, OWN.sighting(), 3));

    assertTrue(core.refusal().orElseThrow().contains("old copy"));
    assertFalse(votes(core, Term.ZERO));
  }

  private static RaftCore core(boolean hasJoined, boolean needsAllFounders) {
    Restored restored =
        Restored.fresh(Configuration.of(List.of(N1, N2, N3)))
            .with(new Credentials(OWN, hasJoined, needsAllFounders));
    return new RaftCore(N2, RaftSettings.DEFAULT, restored, new SplittableRandom(1), Rules.SOUND);
  }

  private static Input.Met met(NodeId peer, Storage.Sighting seen, long acknowledged) {
    Term term = acknowledged == 0 ? Term.ZERO : T5;
    return new Input.Met(
        peer, false, Optional.of(new Greeting.Testimony(seen, term, new LogIndex(acknowledged))));
  }

  private static boolean votes(RaftCore core, Term lastTerm) {
    Message request = new Message.VoteRequest(T5, new LogIndex(lastTerm.value()), lastTerm, false);
    return replies(core, N1, request).contains(new Message.VoteReply(T5, true));
  }

  private static List<Message> replies(RaftCore core, NodeId from, Message message) {
    Output output = core.step(new Input.Receive(from, message));
    return Stream.concat(output.sendNow().stream(), output.sendAfterPersist().stream())
        .map(Output.Envelope::message)
        .toList();
  }
}
