package io.mq.ctl.cluster.explain;

import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.FoundingFindings;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.fault.FaultList;
import io.mq.ctl.cluster.fault.Partition;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Why a cluster serves requests or does not.
 *
 * @param serves whether there is a leader that can commit
 * @param verdict the conclusion in one sentence
 * @param reasons sentences that explain it, the most important first
 */
public record Diagnosis(boolean serves, String verdict, List<String> reasons) {

  /** Followers that lack more entries are mentioned. */
  private static final long MAX_LAG = 1_000;

  private static final String RESCUE =
      " If too few disks are left, save what they hold: mqctl cluster down, then mqctl cluster"
          + " backup --offline FILE; on servers, stop the nodes and run mqnode backup FILE DIR."
          + " Then start a new cluster from it: mqctl cluster up --from FILE --name NEW.";

  /**
   * Diagnoses a cluster from the status and the active faults of its nodes, in words that fit it.
   */
  public static Diagnosis of(
      ClusterHealth health, Map<NodeId, List<FaultView>> faults, Vocabulary words) {
    return of(health, faults, words, Set.of());
  }

  /** Also knows the nodes that are down and cannot start, because they have lost their data. */
  public static Diagnosis of(
      ClusterHealth health,
      Map<NodeId, List<FaultView>> faults,
      Vocabulary words,
      Set<NodeId> wiped) {
    Reasoning reasoning = new Reasoning(health, faults, wiped);
    Diagnosis found =
        words.hasElections(health) ? reasoning.conclude() : reasoning.describe(words.hasRoles());
    return new Diagnosis(
        found.serves, words.renamer().in(found.verdict), words.renamer().in(found.reasons));
  }

  /** Returns a diagnosis of a few short sentences, for an error or a note on a wait. */
  public static Diagnosis brief(
      ClusterHealth health, Map<NodeId, List<FaultView>> faults, Vocabulary words) {
    Reasoning reasoning = new Reasoning(health, faults, Set.of());
    if (words.hasElections(health)) {
      return reasoning.summarize();
    }
    // Such a program may need no majority.
    return new Diagnosis(
        health.leader().isPresent(), reasoning.describe(false).verdict, reasoning.facts());
  }

  /** Returns the same diagnosis with a reason for each fault. */
  public Diagnosis with(FaultList faults, Vocabulary words) {
    List<String> all = new ArrayList<>(reasons);
    all.addAll(words.renamer().in(faults.sentences()));
    return new Diagnosis(serves, verdict, all);
  }

  /** Returns the verdict and the reasons as one paragraph. */
  public String paragraph() {
    return (verdict + " " + String.join(" ", reasons)).strip();
  }

  private static String names(Collection<NodeId> nodes) {
    return NodeNames.join(" ", nodes);
  }

  private static final class Reasoning {

    private final ClusterHealth health;
    private final Map<NodeId, List<FaultView>> faults;
    private final Set<NodeId> wiped;
    private final Connections connections;
    private final List<String> reasons = new ArrayList<>();
    private final TreeSet<NodeId> voters = new TreeSet<>();
    private final List<NodeId> repairing;
    private final List<NodeId> diverged;
    private final int majority;

    Reasoning(ClusterHealth health, Map<NodeId, List<FaultView>> faults, Set<NodeId> wiped) {
      this.health = health;
      this.wiped = wiped;
      this.faults = faults;
      this.connections = new Connections(health.nodes(), faults);
      this.repairing = those(NodeHealth::isRepairing);
      this.diverged = those(NodeHealth::hasDiverged);
      findVoters();
      this.majority = voters.size() / 2 + 1;
    }

    private List<NodeId> those(Predicate<NodeHealth> test) {
      return health.nodes().stream().filter(test).map(NodeHealth::id).toList();
    }

    /** Trusts the serving node with the highest term and commit. If none answers, all vote. */
    private void findVoters() {
      health
          .states()
          .max(
              Comparator.comparing((AdminState state) -> state.divergence() == null)
                  .thenComparingLong(AdminState::term)
                  .thenComparingLong(AdminState::commitIndex))
          .ifPresent(state ->
              state.members().stream()
                  .filter(member -> "voter".equals(member.suffrage()))
                  .flatMap(member -> NodeId.parse(member.node()).stream())
                  .forEach(voters::add));
      if (voters.isEmpty()) {
        voters.addAll(health.ids());
      }
    }

    Diagnosis conclude() {
      List<List<NodeId>> groups = groupsOfVoters();
      int answering = groups.stream().mapToInt(List::size).sum();
      health.pendingUpgrade().ifPresent(reasons::add);
      reasons.add(
          "%s of %s voters answer; a majority is %s."
              .formatted(answering, voters.size(), majority));
      health.nodes().forEach(this::addCondition);
      reasons.addAll(FoundingFindings.of(health));
      addConnections(groups);
      health.states().forEach(this::addOldAddresses);
      Optional<NodeHealth> leader = health.leader();
      boolean serves = serves();
      addOtherLeaders(leader.filter(_ -> serves));
      addLongestLog();
      if (serves) {
        leader.get().state().ifPresent(this::addLaggingFollowers);
        leader.get().state().ifPresent(this::addFullQueues);
      }
      String verdict =
          serves
              ? leader.get().id() + " leads term " + leader.get().term() + " and can commit."
              : withoutLeader(answering, groups);
      return new Diagnosis(serves, verdict, reasons);
    }

    /** Returns the voters that can reach each other, the largest group first. */
    private List<List<NodeId>> groupsOfVoters() {
      return connections.groups().stream()
          .map(group -> group.stream().filter(voters::contains).toList())
          .filter(group -> !group.isEmpty())
          .sorted(Comparator.comparingInt(group -> -group.size()))
          .toList();
    }

    Diagnosis summarize() {
      Diagnosis whole = conclude();
      List<List<NodeId>> groups = groupsOfVoters();
      int answering = groups.stream().mapToInt(List::size).sum();
      String count =
          "%s of %s %s answer%s"
              .formatted(
                  answering,
                  voters.size(),
                  voters.size() == health.nodes().size() ? "nodes" : "voters",
                  answering == 1 ? "s" : "");
      String verdict = whole.verdict.replace(RESCUE, "");
      if (!health.awaitsInit() && answering < majority) {
        verdict = count + ", but " + majority + (majority == 1 ? " is" : " are") + " needed.";
      } else if (!health.awaitsInit() && groups.getFirst().size() < majority) {
        verdict = count + ", but " + majority + " must also reach each other.";
      } else if (!whole.serves
          && diverged.isEmpty()
          && repairing.isEmpty()
          && health.leader().isPresent()) {
        verdict =
            "The leader, %s, reaches no majority, and has no successor yet."
                .formatted(health.leader().get().id());
      }
      return new Diagnosis(whole.serves, verdict, facts());
    }

    List<String> facts() {
      List<String> facts = new ArrayList<>();
      for (NodeHealth.Condition condition : NodeHealth.Condition.values()) {
        List<String> nodes =
            health.nodes().stream()
                .filter(node -> !node.answers() && node.condition() == condition)
                .map(node -> node.id().toString())
                .toList();
        if (!nodes.isEmpty()) {
          facts.add(
              String.join(", ", nodes)
                  + (nodes.size() == 1 ? " is " : " are ")
                  + condition.word()
                  + ".");
        }
      }
      partition(groupsOfVoters()).ifPresent(facts::add);
      if (!otherFaults().isEmpty()) {
        facts.add("These faults are active: " + String.join(", ", otherFaults()) + ".");
      }
      return facts;
    }

    private static Optional<String> partition(List<List<NodeId>> groups) {
      Partition sides =
          new Partition(groups.stream().sorted(Comparator.comparing(List::getFirst)).toList());
      return groups.size() > 1
          ? Optional.of("The network is partitioned: " + sides.describe() + ".")
          : Optional.empty();
    }

    /** Returns the kinds of the active faults that cut no link, whose effect cannot be foreseen. */
    private List<String> otherFaults() {
      return faults.values().stream()
          .flatMap(List::stream)
          .map(FaultView::spec)
          .filter(spec -> !spec.cutsAllTraffic())
          .map(spec -> spec.effect().type().toString())
          .distinct()
          .toList();
    }

    private boolean serves() {
      return health
          .leader()
          .filter(it -> !it.hasDiverged() && supporters(it) >= majority)
          .isPresent();
    }

    /** Says only what can be seen from outside, of a program that is not known to vote. */
    Diagnosis describe(boolean hasRoles) {
      health.nodes().forEach(this::addCondition);
      addConnections(connections.groups());
      long ready = health.nodes().stream().filter(NodeHealth::answers).count();
      String verdict =
          "%s of %s nodes %s ready."
              .formatted(ready, health.nodes().size(), ready == 1 ? "is" : "are");
      if (hasRoles) {
        reasons.addFirst(verdict);
        List<NodeId> leaders = those(NodeHealth::claimsToLead);
        verdict =
            leaders.isEmpty()
                ? "No node reports that it leads."
                : names(leaders)
                    + (leaders.size() == 1 ? " leads." : " each report that they lead.");
      }
      return new Diagnosis(serves(), verdict, reasons);
    }

    private String withoutLeader(int answering, List<List<NodeId>> groups) {
      if (health.awaitsInit()) {
        return "No leader is possible: the data directories are empty, and a new cluster waits for"
            + " mqctl cluster init.";
      }
      if (answering < majority) {
        if (mayHaveLostDisks()) {
          reasons.add(RESCUE.strip());
        }
        return "No leader is possible: a majority is %s of %s voters, and %s."
            .formatted(
                majority, voters.size(), answering + (answering == 1 ? " answers" : " answer"));
      }
      List<NodeId> largest = groups.getFirst();
      if (largest.size() < majority) {
        return "No leader is possible: %s voters must reach each other, and no group of them does."
            .formatted(majority);
      }
      if (!diverged.isEmpty()
          && largest.stream().filter(node -> !diverged.contains(node)).count() < majority) {
        return "No node serves: %s voters must have the same queues, and those of %s differ."
            .formatted(majority, names(diverged));
      }
      List<NodeId> empty = those(node -> node.state().filter(AdminState::awaitsInit).isPresent());
      if (largest.stream().filter(node -> !empty.contains(node)).count() < majority) {
        return ("No leader is possible: %s voters with data must reach each other, and %s none."
                + RESCUE)
            .formatted(majority, names(empty) + (empty.size() == 1 ? " has" : " have"));
      }
      if (largest.stream().filter(node -> !repairing.contains(node)).count() < majority) {
        return ("No leader is possible: %s undamaged voters must reach each other, and %s lost"
                + " data."
                + RESCUE)
            .formatted(majority, names(repairing) + (repairing.size() == 1 ? " has" : " have"));
      }
      List<NodeId> slow =
          those(node -> node.state().map(AdminState::slowForceMillis).orElse(0L) > 0);
      if (largest.stream().filter(node -> !slow.contains(node)).count() < majority) {
        return ("No leader is possible: %s voters must fsync their votes in time, and the disks of"
                + " %s are too slow.")
            .formatted(majority, names(slow));
      }
      if (!otherFaults().isEmpty()) {
        return "No leader yet: %s are a majority, but faults may keep them from electing one."
            .formatted(names(largest));
      }
      return ("No leader yet, but %s reach each other and are a majority: one of them should win an"
              + " election soon.")
          .formatted(names(largest));
    }

    /** A node that is only down or paused on this machine has its disk, and can simply go on. */
    private boolean mayHaveLostDisks() {
      long inReach =
          health.nodes().stream()
              .filter(node -> voters.contains(node.id()) && !wiped.contains(node.id()))
              .filter(node -> node.condition() != NodeHealth.Condition.UNREACHABLE)
              .count();
      return inReach < majority && (!wiped.isEmpty() || health.states().findAny().isPresent());
    }

    private void addCondition(NodeHealth node) {
      NodeId id = node.id();
      reasons.addAll(node.diskFindings());
      switch (node.condition()) {
        case UP -> {}
        case PAUSED -> reasons.add("%s is paused; mqctl resume %s.".formatted(id, id));
        case DOWN -> reasons.add(down(id));
        case SILENT ->
            reasons.add("%s runs, but does not answer: %s.".formatted(id, node.trouble()));
        case UNREACHABLE ->
            reasons.add(
                "%s does not answer at %s: %s."
                    .formatted(id, node.node().adminUrl(), node.trouble()));
      }
      addRefusal(id, node.state().map(AdminState::refuses).orElse(""));
    }

    /** A node with an empty disk does not start, and only a leader can add it again. */
    private String down(NodeId id) {
      if (!wiped.contains(id)) {
        return "%s is down; mqctl start %s.".formatted(id, id);
      }
      return health.leader().isPresent()
          ? "%s has lost its data; mqctl node rejoin %s.".formatted(id, id)
          : id + " has lost its data, and cannot rejoin without a leader.";
    }

    private void addRefusal(NodeId id, String code) {
      if (code.equals(ErrorCode.DISK_FULL.name())) {
        reasons.add(
            ("The disk of %s is nearly full: as leader it hands over to a node with room, or"
                 + " rejects puts with DISK_FULL until messages are taken or you free some space.")
                .formatted(id));
      } else if (code.equals(ErrorCode.BUSY.name())) {
        reasons.add(
            ("The log of %s has reached its memory limit: as leader it rejects requests with BUSY"
                    + " until a snapshot is written. Its disk is too slow or too full.")
                .formatted(id));
      }
    }

    private void addConnections(List<List<NodeId>> groups) {
      partition(groups).ifPresent(reasons::add);
      for (NodeId from : voters) {
        for (NodeId to : voters) {
          if (connections.passes(from, to)
              && !connections.passes(to, from)
              && !diverged.contains(from)) {
            reasons.add("%s reaches %s, but %s does not reach %s.".formatted(from, to, to, from));
          }
        }
      }
    }

    /** Finds peers that a node cannot reach, and expects at another address than they have. */
    private void addOldAddresses(AdminState node) {
      for (AdminState.Link link : node.links()) {
        Optional<String> expected = peerUrl(node, link.peer());
        health
            .states()
            .filter(peer -> peer.node().equals(link.peer()) && !link.outgoing())
            .flatMap(peer -> peerUrl(peer, peer.node()).stream())
            .filter(actual -> expected.isPresent() && !expected.get().equals(actual))
            .forEach(actual ->
                reasons.add(
                    ("%s expects %s at %s, but it is at %s: correct that in the configuration"
                            + " file of %1$s, and restart %1$s.")
                        .formatted(node.node(), link.peer(), expected.get(), actual)));
      }
    }

    private static Optional<String> peerUrl(AdminState state, String node) {
      return state.members().stream()
          .filter(member -> member.node().equals(node))
          .flatMap(member -> Stream.ofNullable(member.peerUrl()))
          .findFirst();
    }

    /** Counts the voters that are connected to a leader, including itself. */
    private long supporters(NodeHealth leader) {
      return voters.stream()
          .filter(voter -> !repairing.contains(voter) && !diverged.contains(voter))
          .filter(voter -> voter.equals(leader.id()) || connections.connected(voter, leader.id()))
          .count();
    }

    private void addOtherLeaders(Optional<NodeHealth> leader) {
      for (NodeHealth node : health.nodes()) {
        if (node.claimsToLead() && !node.hasDiverged() && leader.filter(node::equals).isEmpty()) {
          reasons.add(
              ("%s claims to lead term %s, but is connected to %s of %s voters (including itself):"
                      + " it cannot commit, and puts to it wait.")
                  .formatted(node.id(), node.term(), supporters(node), voters.size()));
        }
      }
    }

    private void addLongestLog() {
      if (health.leader().isEmpty()) {
        health
            .states()
            .max(
                Comparator.comparingLong(AdminState::lastTerm)
                    .thenComparingLong(AdminState::lastIndex))
            .ifPresent(state ->
                reasons.add(
                    ("%s has the most complete log (term %s, index %s); only nodes whose log is"
                            + " at least as complete as those of a majority can win.")
                        .formatted(state.node(), state.lastTerm(), state.lastIndex())));
      }
    }

    private void addFullQueues(AdminState leader) {
      if (leader.maxQueueBytes() > 0 && leader.queueBytes() >= leader.maxQueueBytes()) {
        reasons.add(
            ("The queues use %s MiB, the limit of %s's heap: puts are refused until messages are"
                    + " taken, or the nodes get a larger heap.")
                .formatted(leader.queueBytes() >> 20, leader.node()));
      }
    }

    private void addLaggingFollowers(AdminState leader) {
      for (AdminState.Follower follower : leader.followers()) {
        long lag = leader.commitIndex() - follower.matchIndex();
        if (lag > MAX_LAG && answers(follower.node())) {
          reasons.add("%s is %s entries behind the commit index.".formatted(follower.node(), lag));
        }
      }
    }

    private boolean answers(String node) {
      return health.nodes().stream()
          .anyMatch(view -> view.id().toString().equals(node) && view.answers());
    }
  }
}
