package io.mq.ctl.cluster.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.cluster.events.ClusterEvent;
import io.mq.ctl.cluster.events.ClusterEvent.Commanded;
import io.mq.ctl.cluster.events.ClusterEvent.Contact;
import io.mq.ctl.cluster.events.ClusterEvent.ContactChanged;
import io.mq.ctl.cluster.events.ClusterEvent.FaultBegan;
import io.mq.ctl.cluster.events.ClusterEvent.FaultReported;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.ClusterEvent.Verb;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.id.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DigestTest {

  private final Vocabulary words = new Vocabulary(new NodeNames(Map.of()), true, true);

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);

  private static TimedEvent at(int second, ClusterEvent event) {
    return TimedEvent.of(Instant.ofEpochSecond(second), event);
  }

  private static TimedEvent role(NodeId node, String role, NodeId leader) {
    return at(0, new RoleChanged(node, role, 2, Optional.ofNullable(leader), ""));
  }

  private List<String> shown(TimedEvent... events) {
    EventText text = new EventText(words);
    return Stream.of(events)
        .filter(new Digest(words)::shows)
        .map(timed -> text.who(timed.event()) + " " + text.text(timed))
        .toList();
  }

  @Test
  void a_partition_is_told_once_but_an_expiry_and_a_fault_from_elsewhere_are_news() {
    assertEquals(
        List.of(
            "you partition n1 | n2 for 1m",
            "n1 fault f1 has expired: block",
            "n2 fault f2 on: block"),
        shown(
            at(1, new FaultBegan("partition n1 | n2", 60_000, List.of())),
            at(2, new FaultReported(N1, false, "fault f1 on: block")),
            at(3, new FaultReported(N1, true, "fault f1 has expired: block")),
            at(60, new FaultReported(N2, false, "fault f2 on: block"))));
  }

  @Test
  void a_leader_that_steps_down_is_told_but_not_a_voter_between_two_leaders() {
    assertEquals(
        List.of("n1 is elected leader of term 2", "n1 is a follower without a leader in term 2"),
        shown(role(N1, "LEADER", N1), role(N2, "FOLLOWER", null), role(N1, "FOLLOWER", null)));
  }

  @Test
  void a_follower_that_finds_the_same_leader_again_is_told_only_after_a_restart() {
    assertEquals(
        List.of("n1 follows n2 in term 2", "you start n1", "n1 follows n2 in term 2"),
        shown(
            role(N1, "FOLLOWER", N2),
            role(N1, "FOLLOWER", null),
            role(N1, "FOLLOWER", N2),
            at(1, new Commanded(N1, Verb.START)),
            role(N1, "FOLLOWER", N2)));
  }

  @Test
  void a_silence_is_told_only_if_no_action_explains_it() {
    assertEquals(
        List.of("you kill n1", "n2 no longer answers", "n2 answers again"),
        shown(
            at(1, new Commanded(N1, Verb.KILL)),
            at(2, new ContactChanged(N1, Contact.LOST)),
            at(3, new ContactChanged(N2, Contact.LOST)),
            at(4, new ContactChanged(N1, Contact.REGAINED)),
            at(5, new ContactChanged(N2, Contact.REGAINED))));
  }
}
