package io.mq.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Input;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.RaftStatus.FollowerStatus;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.link.MemberAddress;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** n1 leads n2 and n3; n4 is a former member. */
class MemberRulesTest {

  private final SortedSet<NodeId> voters = nodes(1, 2, 3);
  private final SortedSet<NodeId> learners = nodes();
  private final SortedSet<NodeId> silent = nodes();
  private final SortedSet<NodeId> empty = nodes();

  @Test
  void a_new_node_becomes_a_learner_with_its_address() throws Exception {
    Input.ChangeMembership change = plan(add(5));

    assertEquals(nodes(1, 2, 3), change.voters());
    assertEquals(nodes(5), change.learners());
    assertEquals(address(5).text(), change.addresses().get(new NodeId(5)));
  }

  @Test
  void node_numbers_are_never_reused() {
    assertEquals(
        refused(
            "n4 has been a member before, and node numbers are not reused; the next free one is"
                + " n5"),
        refusal(add(4)));
    assertEquals(
        refused("n2 is a member already, and node numbers are not reused; the next free one is n5"),
        refusal(new MemberChange.Add(map(new NodeId(2), address(9)))));
  }

  @Test
  void an_address_belongs_to_one_member() {
    assertEquals(
        refused("n2 has the address http://127.0.0.1:8002 http://127.0.0.1:9002"),
        refusal(new MemberChange.Add(map(new NodeId(5), address(2)))));
  }

  @Test
  void a_change_already_in_effect_changes_nothing() throws Exception {
    learners.add(new NodeId(5));

    for (MemberChange wanted :
        List.of(
            add(2),
            add(5),
            new MemberChange.Promote(nodes(2)),
            new MemberChange.Remove(nodes(4)))) {
      Input.ChangeMembership change = plan(wanted);
      assertEquals(voters, change.voters(), wanted.toString());
      assertEquals(learners, change.learners(), wanted.toString());
    }
  }

  @Test
  void only_active_learners_with_a_log_become_voters() throws Exception {
    learners.add(new NodeId(5));
    assertEquals(nodes(1, 2, 3, 5), plan(new MemberChange.Promote(nodes(5))).voters());

    silent.add(new NodeId(5));
    assertEquals(
        AdminOutcome.failed(ErrorCode.CHANGE_TOO_EARLY, "n5 does not answer, so it gets no vote"),
        refusal(new MemberChange.Promote(nodes(5))));

    silent.clear();
    empty.add(new NodeId(5));
    assertEquals(
        AdminOutcome.failed(ErrorCode.CHANGE_TOO_EARLY, "n5 is still receiving the messages"),
        refusal(new MemberChange.Promote(nodes(5))));
    assertEquals(
        refused("n6 is no member; add it first"), refusal(new MemberChange.Promote(nodes(6))));
  }

  @Test
  void a_change_must_leave_an_active_majority() throws Exception {
    silent.add(new NodeId(2));

    assertEquals(nodes(1, 3), plan(new MemberChange.Remove(nodes(2))).voters());
    assertEquals(
        refused("of the voters then, [n1, n2], most would have to answer, and [n2] does not"),
        refusal(new MemberChange.Remove(nodes(3))));
    assertEquals(
        refused("a cluster needs a voter, so one at least must stay"),
        refusal(new MemberChange.Remove(nodes(1, 2, 3))));
    assertEquals(refused("n7 has never been a member"), refusal(new MemberChange.Remove(nodes(7))));
  }

  @Test
  void the_number_of_members_is_limited() {
    TreeMap<NodeId, MemberAddress> many = new TreeMap<>();
    IntStream.rangeClosed(5, 33).forEach(i -> many.put(new NodeId(i), address(i)));

    assertEquals(refused("a cluster has at most 31 members"), refusal(new MemberChange.Add(many)));
  }

  @Test
  void a_move_changes_the_address_of_a_member_and_nothing_else() throws Exception {
    Input.ChangeMembership change = plan(new MemberChange.Move(map(new NodeId(2), address(9))));

    assertEquals(voters, change.voters());
    assertEquals(address(9).text(), change.addresses().get(new NodeId(2)));
    assertEquals(address(3).text(), change.addresses().get(new NodeId(3)));
    assertFalse(MemberRules.isGoal(change, leader().configuration()));
    assertEquals(
        refused("n4 is no member"), refusal(new MemberChange.Move(map(new NodeId(4), address(9)))));
  }

  private Input.ChangeMembership plan(MemberChange change) throws MemberRules.RefusedException {
    return new MemberRules(leader()).plan(change);
  }

  private AdminOutcome<Configuration> refusal(MemberChange change) {
    return assertThrows(MemberRules.RefusedException.class, () -> plan(change)).outcome();
  }

  private static AdminOutcome<Configuration> refused(String reason) {
    return AdminOutcome.failed(ErrorCode.CHANGE_REFUSED, reason);
  }

  private RaftStatus leader() {
    TreeMap<NodeId, String> addresses = new TreeMap<>();
    TreeSet<NodeId> members = new TreeSet<>(voters);
    members.addAll(learners);
    members.forEach(node -> addresses.put(node, address(node.number()).text()));
    LogIndex ten = new LogIndex(10);
    List<FollowerStatus> followers =
        members.stream()
            .filter(node -> node.number() != 1)
            .map(node ->
                new FollowerStatus(
                    node,
                    empty.contains(node) ? LogIndex.ZERO : ten,
                    ten.next(),
                    "replicate",
                    0,
                    !silent.contains(node),
                    0,
                    false))
            .toList();
    NodeId self = new NodeId(1);
    Term term = new Term(3);
    return new RaftStatus(
        self,
        RoleName.LEADER,
        term,
        Optional.of(self),
        Optional.of(self),
        new LogIndex(1),
        ten,
        term,
        ten,
        ten,
        ten,
        0,
        0,
        0,
        Optional.empty(),
        new Configuration(voters, nodes(), learners, addresses, 4),
        true,
        followers,
        false);
  }

  private static MemberChange add(int number) {
    return new MemberChange.Add(map(new NodeId(number), address(number)));
  }

  private static SortedMap<NodeId, MemberAddress> map(NodeId node, MemberAddress address) {
    TreeMap<NodeId, MemberAddress> map = new TreeMap<>();
    map.put(node, address);
    return map;
  }

  private static MemberAddress address(int number) {
    return new MemberAddress(
        "http://127.0.0.1:" + (8000 + number), "http://127.0.0.1:" + (9000 + number));
  }

  private static SortedSet<NodeId> nodes(int... numbers) {
    TreeSet<NodeId> nodes = new TreeSet<>();
    IntStream.of(numbers).forEach(number -> nodes.add(new NodeId(number)));
    return nodes;
  }
}
