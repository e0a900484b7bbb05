package io.mq.node.replica.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Input;
import io.mq.node.raft.Message;
import io.mq.node.raft.Output;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftSettings;
import io.mq.node.raft.Restored;
import io.mq.node.raft.Rules;
import io.mq.node.raft.SnapshotPoint;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Who counts, seen from n2. */
class StandingTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final DirectoryId OWN = new DirectoryId(7, List.of()).started(1);
  private static final Configuration MEMBERS = Configuration.of(List.of(N1, N2, N3));
  private static final Founding EMPTY = Founding.of(MEMBERS, Founding.NO_BACKUP);
  private static final Term T5 = new Term(5);

  private final List<Decision> decisions = new ArrayList<>();
  private Standing standing;
  private RaftCore core;

  @Test
  void an_empty_directory_gives_no_vote_to_a_candidate_with_a_log_although_no_peer_objects() {
    start(false, Bootstrap.MAJORITY);

    assertFalse(votes(new Term(4)));
    assertFalse(standing.hasJoined());
  }

  @Test
  void an_empty_directory_acknowledges_nothing_until_a_leader_has_repaired_it() {
    start(false, Bootstrap.MAJORITY);
    Message append =
        new Message.AppendRequest(T5, LogIndex.ZERO, Term.ZERO, List.of(), LogIndex.ZERO, 0, 0);

    Message.Repairing reply =
        assertInstanceOf(Message.Repairing.class, replies(N1, append).getFirst());
    replies(N1, new Message.Repaired(T5, reply.repair()));

    assertTrue(standing.hasJoined());
    assertInstanceOf(Message.AppendAccepted.class, replies(N1, append).getFirst());
  }

  @Test
  void a_server_votes_in_the_first_election_only_when_all_others_have_recorded_it() {
    start(false, Bootstrap.ALL);
    meet(met(N1, OWN.sighting(), 0));
    assertFalse(votes(Term.ZERO));
    assertEquals(List.of(N3), standing.awaitedFounders());

    meet(met(N3, OWN.sighting(), 0));

    assertTrue(votes(Term.ZERO));
    assertTrue(standing.hasJoined());
  }

  @Test
  void a_stranger_is_ignored_and_not_believed() {
    start(true, Bootstrap.MAJORITY);
    Meeting accusation = met(N1, new DirectoryId(8, List.of()).sighting(), 0);

    meet(meeting(N1, true, accusation.testimony(), accusation.status()));

    assertEquals(
        List.of(), replies(N1, new Message.VoteRequest(T5, LogIndex.ZERO, Term.ZERO, false)));
    assertEquals(Term.ZERO, core.term());
    assertEquals(Optional.empty(), refusal());
  }

  @Test
  void a_node_that_lacks_what_it_has_acknowledged_is_an_old_copy() {
    start(true, Bootstrap.MAJORITY);

    meet(met(N1, OWN.sighting(), 3));

    assertTrue(refusal().orElseThrow().contains("old copy"));
    assertFalse(votes(Term.ZERO));
  }

  @Test
  void a_server_votes_only_after_an_order_which_it_takes_only_when_all_others_are_empty() {
    start(false, Bootstrap.ORDERED);
    meet(greeted(N1, EMPTY, false));
    meet(greeted(N3, EMPTY, true));
    assertInstanceOf(Output.AdminAnswer.Refused.class, standing.found());
    meet(greeted(N3, EMPTY, false));
    assertFalse(votes(Term.ZERO));

    standing.found();

    assertTrue(votes(Term.ZERO));
  }

  @Test
  void a_node_that_starts_from_other_data_or_other_members_gets_no_vote() {
    for (Founding other :
        List.of(
            Founding.of(MEMBERS, 0xbac),
            Founding.of(Configuration.of(List.of(N1, N2)), Founding.NO_BACKUP))) {
      start(false, Bootstrap.MAJORITY);
      meet(greeted(N1, other, false));
      assertFalse(votes(Term.ZERO));

      meet(greeted(N1, EMPTY, false));

      assertTrue(votes(Term.ZERO));
    }
  }

  @Test
  void the_first_entry_names_the_founding_once_it_is_committed_and_shuts_out_another() {
    start(true, Bootstrap.MAJORITY);
    meet(greeted(N3, EMPTY.withId(43), true));
    replies(N1, firstEntry(42, LogIndex.ZERO));
    assertEquals(new Decision.Admitted(EMPTY), decisions.getLast());

    replies(N1, firstEntry(42, new LogIndex(1)));

    assertEquals(new Decision.Admitted(EMPTY.withId(42)), decisions.getLast());
    replies(N3, new Message.VoteRequest(new Term(9), new LogIndex(9), new Term(8), true));
    assertEquals(T5, core.term());
  }

  @Test
  void a_node_of_a_second_founding_stops_when_it_meets_one_that_knew_its_lost_disk() {
    Restored restored =
        new Restored(
            new HardState(T5, Optional.empty()), SnapshotPoint.initial(MEMBERS), List.of());
    start(true, Bootstrap.ALL, EMPTY.withId(42), restored);
    Optional<Greeting.Testimony> accusation =
        met(N1, new DirectoryId(8, List.of()).sighting(), 0).testimony();
    meet(meeting(N1, false, accusation, greeted(N1, EMPTY.withId(42), true).status()));
    assertEquals(Optional.empty(), standing.displacement());

    meet(meeting(N3, false, accusation, greeted(N3, EMPTY.withId(43), true).status()));

    assertTrue(standing.displacement().orElseThrow().contains("second cluster"));
    assertEquals(Optional.empty(), refusal());
  }

  @Test
  void a_founder_stays_when_a_disk_from_before_the_restore_remembers_another_directory() {
    start(true, Bootstrap.ORDERED);
    Optional<Greeting.Testimony> accusation =
        met(N1, new DirectoryId(8, List.of()).sighting(), 0).testimony();
    Founding earlier = Founding.of(MEMBERS, 0xbac).withId(43);

    meet(meeting(N1, false, accusation, greeted(N1, earlier, true).status()));

    assertEquals(Optional.empty(), refusal());
    assertFalse(standing.hears(N1));
  }

  @Test
  void a_restored_node_stays_when_a_disk_of_an_earlier_release_remembers_another_directory() {
    Optional<Greeting.Testimony> accusation =
        met(N1, new DirectoryId(8, List.of()).sighting(), 0).testimony();
    for (boolean hasJoined : List.of(false, true)) {
      start(hasJoined, Bootstrap.MAJORITY, Founding.of(MEMBERS, 0xbac));

      meet(meeting(N1, false, accusation, greeted(N1, Founding.UNKNOWN, true).status()));

      assertEquals(Optional.empty(), refusal().or(standing::displacement));
    }
  }

  @Test
  void a_cluster_gives_way_only_while_it_serves_and_only_to_one_with_more_or_newer_members() {
    start(true, Bootstrap.ORDERED);
    meetRival(N1, N2, N3, new NodeId(4));
    replies(N1, firstEntry(42, new LogIndex(1)));
    meetRival(N3);
    meetRival(N1, N2, N3);
    assertEquals(Optional.empty(), standing.displacement());

    meetRival(N3, new NodeId(4), new NodeId(5));

    assertTrue(standing.displacement().orElseThrow().contains("mqnode backup"));
  }

  @Test
  void an_upgraded_node_records_the_id_that_a_member_still_knows_and_else_a_new_one() {
    start(true, Bootstrap.ORDERED, Founding.UNKNOWN);
    assertEquals(OWN.sighting().start().nonce(), standing.idToRecord());

    meet(greeted(N3, EMPTY.withId(43), true));

    assertEquals(43, standing.idToRecord());
  }

  private void meetRival(NodeId... voters) {
    long rank = Founding.rank(Optional.of(N3), Configuration.of(List.of(voters)));
    Founding.Claim claim = new Founding.Claim(EMPTY.withId(43), true, true);
    standing.metRival(N3, new Greeting.Status(true, 1, claim, rank));
  }

  private static Message firstEntry(long id, LogIndex commit) {
    Entry entry =
        Entry.of(
            new LogIndex(1), T5, Entry.Kind.NO_OP, 0, ByteBuffer.allocate(8).putLong(id).flip());
    return new Message.AppendRequest(T5, LogIndex.ZERO, Term.ZERO, List.of(entry), commit, 0, 0);
  }

  private static Meeting greeted(NodeId peer, Founding founding, boolean hasData) {
    Greeting.Status status =
        new Greeting.Status(hasData, 1, new Founding.Claim(founding, hasData, true), 0);
    return meeting(peer, false, Optional.empty(), status);
  }

  private void start(boolean hasJoined, Bootstrap bootstrap) {
    start(hasJoined, bootstrap, EMPTY);
  }

  private void start(boolean hasJoined, Bootstrap bootstrap, Founding founding) {
    start(
        hasJoined,
        bootstrap,
        founding,
        new Restored(HardState.INITIAL, SnapshotPoint.initial(MEMBERS), List.of()));
  }

  private void start(boolean hasJoined, Bootstrap bootstrap, Founding founding, Restored found) {
    decisions.clear();
    standing = new Standing(OWN, hasJoined, bootstrap, founding, AdmissionRules.SOUND);
    core = standing.start(N2, RaftSettings.DEFAULT, found, new SplittableRandom(1), Rules.SOUND);
  }

  private void meet(Meeting meeting) {
    standing.met(meeting);
    standing.report(decisions::add);
  }

  private Optional<String> refusal() {
    return decisions.stream()
        .filter(Decision.Refused.class::isInstance)
        .map(Decision::describe)
        .findFirst();
  }

  private static Meeting meeting(
      NodeId peer,
      boolean isStranger,
      Optional<Greeting.Testimony> testimony,
      Greeting.Status status) {
    return new Meeting(peer, isStranger, testimony, status, Founding.Acquaintance.KNOWN);
  }

  private static Meeting met(NodeId peer, DirectoryId.Sighting seen, long acknowledged) {
    Term term = acknowledged == 0 ? Term.ZERO : T5;
    return meeting(
        peer,
        false,
        Optional.of(new Greeting.Testimony(seen, term, new LogIndex(acknowledged))),
        greeted(peer, EMPTY, true).status());
  }

  private boolean votes(Term lastTerm) {
    Message request = new Message.VoteRequest(T5, new LogIndex(lastTerm.value()), lastTerm, false);
    return replies(N1, request).contains(new Message.VoteReply(T5, true));
  }

  private List<Message> replies(NodeId from, Message message) {
    Output output = core.step(new Input.Receive(from, message));
    standing.report(decisions::add);
    return Stream.concat(output.sendNow().stream(), output.sendAfterPersist().stream())
        .map(Output.Envelope::message)
        .toList();
  }
}
