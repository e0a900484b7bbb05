package io.mq.ctl.cluster.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.cluster.events.EventFeed;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.wire.NodeEvent;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DigestTest {

  private final Vocabulary words = new Vocabulary(new NodeNames(Map.of()), true, true);

  private static NodeEvent event(int second, String node, String type, String text) {
    String at = Instant.ofEpochSecond(second).toString();
    return new NodeEvent(second, at, node, type, text, null, null, null, null);
  }

  private static NodeEvent role(String node, String role, String leader) {
    return new NodeEvent(1, Instant.EPOCH.toString(), node, "role", "", role, 2L, leader, null);
  }

  private List<String> shown(NodeEvent... events) {
    return Stream.of(events)
        .filter(new Digest(words)::shows)
        .map(event -> words.who(event) + " " + words.text(event))
        .toList();
  }

  @Test
  void a_partition_is_told_once_but_an_expiry_and_a_fault_from_elsewhere_are_news() {
    assertEquals(
        List.of("you partition n1 | n2", "n1 fault f1 has expired: block", "n2 fault f2 on: block"),
        shown(
            event(1, null, "action", "partition n1 | n2"),
            event(2, "n1", "fault", "fault f1 on: block"),
            event(3, "n1", "fault", "fault f1 has expired: block"),
            event(60, "n2", "fault", "fault f2 on: block")));
  }

  @Test
  void a_leader_that_steps_down_is_told_but_not_a_voter_between_two_leaders() {
    assertEquals(
        List.of("n1 is elected leader of term 2", "n1 is a follower without a leader in term 2"),
        shown(
            role("n1", "LEADER", "n1"),
            role("n2", "FOLLOWER", null),
            role("n1", "FOLLOWER", null)));
  }

  @Test
  void a_follower_that_finds_the_same_leader_again_is_told_only_after_a_restart() {
    assertEquals(
        List.of("n1 follows n2 in term 2", "you start n1", "n1 follows n2 in term 2"),
        shown(
            role("n1", "FOLLOWER", "n2"),
            role("n1", "FOLLOWER", null),
            role("n1", "FOLLOWER", "n2"),
            event(1, "n1", "action", "start n1"),
            role("n1", "FOLLOWER", "n2")));
  }

  @Test
  void a_silence_is_told_only_if_no_action_explains_it() {
    assertEquals(
        List.of("you kill n1", "n2 no longer answers", "n2 answers again"),
        shown(
            event(1, "n1", "action", "kill n1"),
            event(2, "n1", "process", EventFeed.GONE),
            event(3, "n2", "process", EventFeed.GONE),
            event(4, "n1", "process", EventFeed.BACK),
            event(5, "n2", "process", EventFeed.BACK)));
  }
}
