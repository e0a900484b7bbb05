package io.mq.ctl.cluster.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.fault.FaultList;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DiagnosisTest {

  private static final int NODES = 5;

  private final Vocabulary ofMqnode = new Vocabulary(new NodeNames(Map.of()), true, true);
  private final TreeMap<Integer, NodeHealth> nodes = new TreeMap<>();
  private final TreeMap<NodeId, List<FaultView>> faults = new TreeMap<>();
  private long queueBytes;
  private long slowForceMillis;
  private String version = "0.1.0 (format 4)";
  private String refuses;
  private List<String> damagedFiles = List.of();
  private String repairedDamage;
  private String divergence;
  private Optional<AdminState.Founding> founding = Optional.empty();
  private List<AdminState.Link> broken = List.of();

  DiagnosisTest() {
    for (int number = 1; number <= NODES; number++) {
      up(number, "FOLLOWER", 4, 100);
    }
  }

  private void up(int number, String role, long term, long lastIndex) {
    up(number, role, term, lastIndex, null);
  }

  private void up(int number, String role, long term, long lastIndex, String damage) {
    List<AdminState.Member> members = new ArrayList<>();
    List<AdminState.Link> links = new ArrayList<>();
    List<AdminState.Follower> followers = new ArrayList<>();
    for (int i = 1; i <= NODES; i++) {
      members.add(new AdminState.Member("n" + i, null, null, "voter"));
      if (i != number) {
        links.add(linkTo("n" + i));
        if (role.equals("LEADER")) {
          followers.add(new AdminState.Follower("n" + i, i == 5 ? 100 : lastIndex, 0, true, false));
        }
      }
    }
    AdminState state =
        new AdminState(
            "n" + number,
            "c",
            version,
            1,
            "",
            role,
            term,
            null,
            null,
            1,
            lastIndex,
            term,
            lastIndex,
            slowForceMillis,
            lastIndex,
            lastIndex,
            "",
            0,
            0,
            0,
            0,
            queueBytes,
            100 << 20,
            refuses,
            "voter",
            false,
            0,
            members,
            followers,
            links,
            0,
            "",
            damage,
            damagedFiles,
            repairedDamage,
            divergence,
            Optional.empty(),
            Optional.empty(),
            false,
            founding);
    put(number, Condition.UP, Optional.of(state), "");
  }

  private AdminState.Link linkTo(String peer) {
    return broken.stream()
        .filter(link -> link.peer().equals(peer))
        .findAny()
        .orElse(new AdminState.Link(peer, true, true, Optional.empty(), Optional.empty()));
  }

  private void put(int number, Condition condition, Optional<AdminState> state, String trouble) {
    NodeId id = new NodeId(number);
    NodeRecord record = new NodeRecord(id, "127.0.0.1", 1, 2, Optional.empty());
    nodes.put(number, new NodeHealth(record, condition, state, trouble));
  }

  private void block(int number, String direction, int... peers) {
    List<NodeId> others = IntStream.of(peers).mapToObj(NodeId::new).toList();
    FaultSpec block =
        FaultSpec.network(new Block(), 60_000)
            .with(Direction.valueOf(direction.toUpperCase(Locale.ROOT)))
            .between(others);
    faults.put(new NodeId(number), List.of(new FaultView("f1", block, 59_001)));
  }

  private Diagnosis diagnose() {
    return Diagnosis.of(new ClusterHealth(List.copyOf(nodes.values())), faults, ofMqnode);
  }

  @Test
  void a_leader_that_has_given_way_to_another_founding_does_not_count_for_all_its_terms() {
    founding = Optional.of(new AdminState.Founding("a1", "ordered", true));
    broken =
        List.of(new AdminState.Link("n1", false, false, Optional.empty(), Optional.of("other")));
    up(2, "LEADER", 4, 100);
    founding = Optional.of(new AdminState.Founding("b2", "ordered", true));
    broken = List.of();
    divergence = "it is in a second cluster";
    up(1, "LEADER", 9, 100);

    Diagnosis diagnosis = diagnose();

    assertEquals("n2 leads term 4 and can commit.", diagnosis.verdict());
    String reasons = diagnosis.reasons().toString();
    assertTrue(reasons.contains("n1 has diverged: it is in a second cluster."), reasons);
    assertTrue(reasons.contains("run mqctl cluster configure"), reasons);
    assertTrue(reasons.contains("own messages: n1 (founding b2), n2 (founding a1)."), reasons);
    assertFalse(reasons.contains("cannot talk") || reasons.contains("does not reach"), reasons);
  }

  @Test
  void members_that_cannot_talk_are_named_once_with_the_reason() {
    Optional<String> secret = Optional.of("the proof of the cluster secret is missing or wrong");
    Optional<String> none = Optional.empty();
    broken = List.of(new AdminState.Link("n1", false, false, secret, none));
    up(2, "FOLLOWER", 4, 100);
    broken =
        List.of(
            new AdminState.Link("n2", false, false, secret, none),
            new AdminState.Link("n4", false, false, Optional.of("no answer"), none),
            new AdminState.Link("n5", false, false, none, Optional.of("n5 is an old copy")));
    up(1, "FOLLOWER", 4, 100);
    put(4, Condition.DOWN, Optional.empty(), "not running");
    put(5, Condition.DOWN, Optional.empty(), "not running");

    assertEquals(
        List.of(
            "n1 cannot talk to n2: " + secret.get() + ".",
            "n1 cannot talk to n5: n5 is an old copy."),
        diagnose().reasons().stream().filter(reason -> reason.contains("cannot talk")).toList());
  }

  @Test
  void a_node_that_has_just_started_is_reached_over_the_connection_that_it_has_opened() {
    broken = List.of(new AdminState.Link("n1", false, true, Optional.empty(), Optional.empty()));
    up(2, "LEADER", 4, 100);

    assertEquals("n2 leads term 4 and can commit.", diagnose().verdict());
    assertFalse(diagnose().reasons().toString().contains("does not reach"));
  }

  @Test
  void a_connected_leader_can_commit() {
    up(2, "LEADER", 4, 100);
    assertEquals(
        new Diagnosis(
            true,
            "n2 leads term 4 and can commit.",
            List.of("5 of 5 voters answer; a majority is 3.")),
        diagnose());
  }

  @Test
  void explains_why_too_few_voters_answer() {
    put(3, Condition.PAUSED, Optional.empty(), "paused");
    put(4, Condition.DOWN, Optional.empty(), "not running");
    put(5, Condition.SILENT, Optional.empty(), "no answer within 1000 ms");
    Diagnosis diagnosis = diagnose();
    assertFalse(diagnosis.serves());
    assertEquals(
        "No leader is possible: a majority is 3 of 5 voters, and 2 answer.", diagnosis.verdict());
    assertEquals(
        List.of(
            "2 of 5 voters answer; a majority is 3.",
            "n3 is paused; mqctl resume n3.",
            "n4 is down; mqctl start n4.",
            "n5 runs, but does not answer: no answer within 1000 ms."),
        diagnosis.reasons().subList(0, 4));
    assertFalse(diagnosis.paragraph().contains("backup"), diagnosis.paragraph());
  }

  @Test
  void advises_a_rescue_only_if_the_disks_of_a_majority_may_be_gone() {
    for (int number = 3; number <= 5; number++) {
      put(number, Condition.UNREACHABLE, Optional.empty(), "connection refused");
    }
    assertTrue(diagnose().reasons().getLast().contains("backup --offline"));
  }

  @Test
  void explains_that_full_queues_refuse_puts() {
    queueBytes = 100 << 20;
    up(2, "LEADER", 4, 100);

    assertEquals(
        List.of(
            "5 of 5 voters answer; a majority is 3.",
            "The queues use 100 MiB, the limit of n2's heap: puts are refused until messages are"
                + " taken, or the nodes get a larger heap."),
        diagnose().reasons());
  }

  @Test
  void names_disks_that_are_too_slow_for_elections() {
    slowForceMillis = 4_100;
    for (int number = 1; number <= 3; number++) {
      up(number, "CANDIDATE", 4, 100);
    }
    Diagnosis diagnosis = diagnose();
    assertEquals(
        "No leader is possible: 3 voters must fsync their votes in time, and the disks of n1"
            + " n2 n3 are too slow.",
        diagnosis.verdict());
    assertEquals(
        "The disk of n1 takes 4100 ms for an fsync, too long for elections: replace it, or if it is"
            + " always that slow, set timing.electionMaxMillis to 4100 or more on all nodes.",
        diagnosis.reasons().get(1));
  }

  @Test
  void names_a_nearly_full_disk_and_a_full_log() {
    refuses = "DISK_FULL";
    up(2, "LEADER", 4, 100);
    refuses = "BUSY";
    up(3, "FOLLOWER", 4, 100);

    List<String> reasons = diagnose().reasons();
    assertTrue(reasons.get(1).startsWith("The disk of n2 is nearly full"), reasons.toString());
    assertTrue(reasons.get(2).startsWith("The log of n3 has reached its"), reasons.toString());
  }

  @Test
  void names_a_damaged_node_while_the_others_serve() {
    up(1, "FOLLOWER", 4, 3, "the log is damaged");
    up(2, "LEADER", 4, 100);
    Diagnosis diagnosis = diagnose();
    assertTrue(diagnosis.serves());
    assertEquals(
        "n1 has lost data and does not vote until a leader has repaired it: the log is damaged.",
        diagnosis.reasons().get(1));
  }

  @Test
  void damaged_files_are_named_while_their_node_still_votes() {
    damagedFiles = List.of("kept-0000000002.log at byte 0: the file is missing");
    repairedDamage = "origin at byte 0: the file is missing";
    up(1, "LEADER", 4, 100);

    assertTrue(diagnose().serves());
    assertEquals(
        List.of(
            "n1 has a damaged file, which it repairs from its memory or from another node:"
                + " kept-0000000002.log at byte 0: the file is missing.",
            "n1 has repaired damage since it started, so check its disk: origin at byte 0: the file"
                + " is missing."),
        diagnose().reasons().subList(1, 3));
  }

  @Test
  void a_damaged_majority_needs_a_backup() {
    for (int number = 1; number <= 3; number++) {
      up(number, "FOLLOWER", 4, 3, "the log is damaged");
    }
    assertEquals(
        "No leader is possible: 3 undamaged voters must reach each other, and n1 n2 n3 have lost"
            + " data. If too few disks are left, save what they hold: mqctl cluster down, then"
            + " mqctl cluster backup --offline FILE; on servers, stop the nodes and run mqnode"
            + " backup FILE DIR. Then start a new cluster from it: mqctl cluster up --from FILE"
            + " --name NEW.",
        diagnose().verdict());
  }

  @Test
  void names_the_nodes_that_an_upgrade_waits_for() {
    version = "0.1.1 (format 4)";
    up(2, "FOLLOWER", 4, 100);
    assertFalse(diagnose().toString().contains("version"), "the same format fits");

    version = "0.2.0 (formats 4 to 5)";
    for (int number = 1; number <= 3; number++) {
      up(number, "FOLLOWER", 4, 100);
    }
    put(5, Condition.DOWN, Optional.empty(), "not running");
    assertEquals(
        "New features of mq 0.2.0 (formats 4 to 5) wait until it runs on n4.",
        diagnose().reasons().getFirst());
  }

  @Test
  void a_node_that_is_merely_down_is_not_told_to_upgrade() {
    version = "0.2.0 (formats 4 to 5)";
    for (int number = 1; number <= 4; number++) {
      up(number, "FOLLOWER", 4, 100);
    }
    put(5, Condition.DOWN, Optional.empty(), "not running");
    assertFalse(diagnose().toString().contains("New features"), diagnose().toString());

    up(1, "LEADER", 4, 100);

    assertEquals(
        "New features of mq 0.2.0 (formats 4 to 5) wait until the leader has heard from n5.",
        diagnose().reasons().getFirst());
  }

  @Test
  void advises_a_stop_and_a_start_if_a_node_is_from_before_the_last_release() {
    version = "0.13.0 (formats 13 to 15)";
    for (int number = 1; number <= 4; number++) {
      up(number, "FOLLOWER", 4, 100);
    }

    assertEquals(
        "The release on n5 is too old to run beside mq 0.13.0 (formats 13 to 15); stop all nodes,"
            + " then start them with the new version.",
        diagnose().reasons().getFirst());
  }

  @Test
  void names_a_node_that_is_too_old_for_the_cluster() {
    version = "0.2.0 (format 5)";
    for (int number = 1; number <= 4; number++) {
      up(number, "FOLLOWER", 4, 100);
    }
    assertEquals(
        "The cluster refuses n5 until it runs mq 0.2.0 (format 5).",
        diagnose().reasons().getFirst());

    put(5, Condition.DOWN, Optional.empty(), "not running");
    assertFalse(diagnose().toString().contains("0.2.0"), "the upgrade is complete");
  }

  @Test
  void names_the_faults_that_partition_the_cluster() {
    block(1, "both", 3, 4, 5);
    block(2, "both", 3, 4, 5);
    block(5, "both", 1, 2, 3, 4);
    Diagnosis diagnosis = diagnose();
    assertFalse(diagnosis.serves());
    assertEquals(
        "No leader is possible: 3 voters must reach each other, and no group of them does.",
        diagnosis.verdict());
    assertTrue(
        diagnosis.reasons().contains("The network is partitioned: n1 n2 | n3 n4 | n5."),
        diagnosis.toString());
    List<NodeId> all = nodes.keySet().stream().map(NodeId::new).toList();
    List<FaultList.Part> parts = new ArrayList<>();
    faults.forEach((node, own) ->
        own.forEach(fault -> parts.add(new FaultList.Part(node, fault, FaultList.State.ACTIVE))));
    FaultList active = new FaultList(all, parts, List.of(), List.of(), Set.copyOf(all), Map.of());
    assertEquals(
        "The fault \"partition n1 n2 | n3 n4 | n5\" ends in 1m; mqctl heal clears it.",
        diagnosis.with(active, ofMqnode).reasons().getLast());
  }

  @Test
  void expects_an_election_when_the_leader_is_isolated() {
    up(1, "LEADER", 4, 100);
    block(1, "both", 2, 3, 4, 5);
    Diagnosis diagnosis = diagnose();
    assertFalse(diagnosis.serves());
    assertEquals(
        "No leader yet, but n2 n3 n4 n5 reach each other and are a majority: one of them should"
            + " win an election soon.",
        diagnosis.verdict());
    assertTrue(
        diagnosis
            .reasons()
            .contains(
                "n1 claims to lead term 4, but is connected to 1 of 5 voters (including itself):"
                    + " it cannot commit, and puts to it wait."),
        diagnosis.toString());
  }

  @Test
  void trusts_the_leader_with_the_highest_term() {
    up(1, "LEADER", 4, 100);
    block(1, "both", 2, 3, 4, 5);
    up(2, "LEADER", 5, 120);
    Diagnosis diagnosis = diagnose();
    assertTrue(diagnosis.serves());
    assertEquals("n2 leads term 5 and can commit.", diagnosis.verdict());
    assertTrue(diagnosis.reasons().toString().contains("n1 claims to lead term 4"));
  }

  @Test
  void names_one_way_blocks() {
    up(2, "LEADER", 4, 100);
    block(5, "out", 2);
    assertTrue(
        diagnose().reasons().contains("n2 reaches n5, but n5 does not reach n2."),
        diagnose().toString());
  }

  @Test
  void names_followers_that_lag_far_behind() {
    up(2, "LEADER", 4, 5_100);
    assertTrue(
        diagnose().reasons().contains("n5 is 5000 entries behind the commit index."),
        diagnose().toString());
    put(5, Condition.DOWN, Optional.empty(), "");
    assertFalse(diagnose().reasons().toString().contains("entries behind"));
  }

  @Test
  void counts_all_nodes_as_voters_if_none_answers() {
    for (int number = 1; number <= NODES; number++) {
      put(number, Condition.DOWN, Optional.empty(), "");
    }
    assertEquals(
        "No leader is possible: a majority is 3 of 5 voters, and 0 answer.", diagnose().verdict());
    assertEquals(Map.of(), faults);
  }
}
