package io.mq.node.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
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
  private static final Configuration MEMBERS = Configuration.of(List.of(N1, N2, N3));
  private static final Founding EMPTY = Founding.of(MEMBERS, Founding.NO_BACKUP);
  private static final Term T5 = new Term(5);

  @Test
  void an_empty_directory_gives_no_vote_to_a_candidate_with_a_log_although_no_peer_objects() {
    RaftCore core = core(false, Bootstrap.MAJORITY);

    assertFalse(votes(core, new Term(4)));
    assertFalse(core.hasJoined());
  }

  @Test
  void an_empty_directory_acknowledges_nothing_until_a_leader_has_repaired_it() {
    RaftCore core = core(false, Bootstrap.MAJORITY);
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
    RaftCore core = core(false, Bootstrap.ALL);
    core.step(met(N1, OWN.sighting(), 0));
    assertFalse(votes(core, Term.ZERO));
    assertEquals(List.of(N3), core.awaitedFounders());

    core.step(met(N3, OWN.sighting(), 0));

    assertTrue(votes(core, Term.ZERO));
    assertTrue(core.hasJoined());
  }

  @Test
  void a_stranger_is_ignored_and_not_believed() {
    RaftCore core = core(true, Bootstrap.MAJORITY);
    Input.Met accusation = met(N1, new Storage(8, List.of()).sighting(), 0);

    core.step(new Input.Met(N1, true, accusation.testimony(), Optional.empty()));

    assertEquals(
        List.of(), replies(core, N1, new Message.VoteRequest(T5, LogIndex.ZERO, Term.ZERO, false)));
    assertEquals(Term.ZERO, core.term());
    assertEquals(Optional.empty(), core.refusal());
  }

  @Test
  void a_node_that_lacks_what_it_has_acknowledged_is_an_old_copy() {
    RaftCore core = core(true, Bootstrap.MAJORITY);

    core.step(met(N1, OWN.sighting(), 3));

    assertTrue(core.refusal().orElseThrow().contains("old copy"));
    assertFalse(votes(core, Term.ZERO));
  }

  @Test
  void a_server_votes_only_after_an_order_which_it_takes_only_when_all_others_are_empty() {
    RaftCore core = core(false, Bootstrap.ORDERED);
    core.step(greeted(N1, EMPTY, false));
    core.step(greeted(N3, EMPTY, true));
    assertInstanceOf(
        Output.AdminAnswer.Refused.class, core.step(new Input.Found()).admin().orElseThrow());
    core.step(greeted(N3, EMPTY, false));
    assertFalse(votes(core, Term.ZERO));

    core.step(new Input.Found());

    assertTrue(votes(core, Term.ZERO));
  }

  @Test
  void a_node_that_starts_from_other_data_or_other_members_gets_no_vote() {
    for (Founding other :
        List.of(
            Founding.of(MEMBERS, 0xbac),
            Founding.of(Configuration.of(List.of(N1, N2)), Founding.NO_BACKUP))) {
      RaftCore core = core(false, Bootstrap.MAJORITY);
      core.step(greeted(N1, other, false));
      assertFalse(votes(core, Term.ZERO));

      core.step(greeted(N1, EMPTY, false));

      assertTrue(votes(core, Term.ZERO));
    }
  }

  @Test
  void the_first_entry_names_the_founding_once_it_is_committed_and_shuts_out_another() {
    RaftCore core = core(true, Bootstrap.MAJORITY);
    core.step(greeted(N3, EMPTY.withId(43), true));
    replies(core, N1, firstEntry(42, LogIndex.ZERO));
    assertEquals(Optional.of(EMPTY), core.admittedTo());

    replies(core, N1, firstEntry(42, new LogIndex(1)));

    assertEquals(Optional.of(EMPTY.withId(42)), core.admittedTo());
    replies(core, N3, new Message.VoteRequest(new Term(9), new LogIndex(9), new Term(8), true));
    assertEquals(T5, core.term());
  }

  @Test
  void a_node_of_a_second_founding_stops_when_it_meets_one_that_knew_its_lost_disk() {
    Restored restored =
        new Restored(new HardState(T5, Optional.empty()), SnapshotPoint.initial(MEMBERS), List.of())
            .with(new Credentials(OWN, true, Bootstrap.ALL, EMPTY.withId(42)));
    RaftCore core =
        new RaftCore(N2, RaftSettings.DEFAULT, restored, new SplittableRandom(1), Rules.SOUND);
    Optional<Greeting.Testimony> accusation =
        met(N1, new Storage(8, List.of()).sighting(), 0).testimony();
    core.step(new Input.Met(N1, false, accusation, greeted(N1, EMPTY.withId(42), true).status()));
    assertEquals(Optional.empty(), core.displacement());

    core.step(new Input.Met(N3, false, accusation, greeted(N3, EMPTY.withId(43), true).status()));

    assertTrue(core.displacement().orElseThrow().contains("second cluster"));
    assertEquals(Optional.empty(), core.refusal());
  }

  @Test
  void a_founder_stays_when_a_disk_from_before_the_restore_remembers_another_directory() {
    RaftCore core = core(true, Bootstrap.ORDERED);
    Optional<Greeting.Testimony> accusation =
        met(N1, new Storage(8, List.of()).sighting(), 0).testimony();
    Founding earlier = Founding.of(MEMBERS, 0xbac).withId(43);

    core.step(new Input.Met(N1, false, accusation, greeted(N1, earlier, true).status()));

    assertEquals(Optional.empty(), core.refusal());
    assertFalse(core.hears(N1));
  }

  @Test
  void a_restored_node_stays_when_a_disk_of_an_earlier_release_remembers_another_directory() {
    Optional<Greeting.Testimony> accusation =
        met(N1, new Storage(8, List.of()).sighting(), 0).testimony();
    for (boolean hasJoined : List.of(false, true)) {
      RaftCore core = core(hasJoined, Bootstrap.MAJORITY, Founding.of(MEMBERS, 0xbac));

      core.step(new Input.Met(N1, false, accusation, greeted(N1, Founding.UNKNOWN, true).status()));
      core.step(new Input.Met(N3, false, accusation, Optional.empty()));

      assertEquals(Optional.empty(), core.refusal().or(core::displacement));
    }
  }

  @Test
  void a_cluster_gives_way_only_while_it_serves_and_only_to_one_with_more_or_newer_members() {
    RaftCore core = core(true, Bootstrap.ORDERED);
    Input larger = rival(N1, N2, N3, new NodeId(4));
    core.step(larger);
    replies(core, N1, firstEntry(42, new LogIndex(1)));
    core.step(rival(N3));
    core.step(rival(N1, N2, N3));
    assertEquals(Optional.empty(), core.displacement());

    core.step(rival(N3, new NodeId(4), new NodeId(5)));

    assertTrue(core.displacement().orElseThrow().contains("mqnode backup"));
  }

  @Test
  void an_upgraded_node_records_the_id_that_a_member_still_knows_and_else_a_new_one() {
    RaftCore core = core(true, Bootstrap.ORDERED, Founding.UNKNOWN);
    assertEquals(OWN.sighting().start().nonce(), core.foundingId());

    core.step(greeted(N3, EMPTY.withId(43), true));

    assertEquals(43, core.foundingId());
  }

  private static Input rival(NodeId... voters) {
    long rank = Founding.rank(Optional.of(N3), Configuration.of(List.of(voters)));
    return new Input.Rival(N3, EMPTY.withId(43), rank);
  }

  private static Message firstEntry(long id, LogIndex commit) {
    Entry entry =
        Entry.of(
            new LogIndex(1), T5, Entry.Kind.NO_OP, 0, ByteBuffer.allocate(8).putLong(id).flip());
    return new Message.AppendRequest(T5, LogIndex.ZERO, Term.ZERO, List.of(entry), commit, 0, 0);
  }

  private static Input.Met greeted(NodeId peer, Founding founding, boolean hasData) {
    Greeting.Status status =
        new Greeting.Status(hasData, 1, new Founding.Claim(founding, hasData, true), 0);
    return new Input.Met(peer, false, Optional.empty(), Optional.of(status));
  }

  private static RaftCore core(boolean hasJoined, Bootstrap bootstrap) {
    return core(hasJoined, bootstrap, EMPTY);
  }

  private static RaftCore core(boolean hasJoined, Bootstrap bootstrap, Founding founding) {
    Restored restored =
        Restored.fresh(MEMBERS).with(new Credentials(OWN, hasJoined, bootstrap, founding));
    return new RaftCore(N2, RaftSettings.DEFAULT, restored, new SplittableRandom(1), Rules.SOUND);
  }

  private static Input.Met met(NodeId peer, Storage.Sighting seen, long acknowledged) {
    Term term = acknowledged == 0 ? Term.ZERO : T5;
    return new Input.Met(
        peer,
        false,
        Optional.of(new Greeting.Testimony(seen, term, new LogIndex(acknowledged))),
        Optional.empty());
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
