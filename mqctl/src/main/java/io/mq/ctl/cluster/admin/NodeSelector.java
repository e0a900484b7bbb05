package io.mq.ctl.cluster.admin;

import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Resolves the words that select nodes: ids, {@code leader}, {@code follower}, {@code followers},
 * {@code all}, {@code random}, {@code minority} and {@code majority}. The minority is the largest
 * possible one and includes the leader; the majority is the rest.
 *
 * <p>{@code follower} and {@code random} pick one node that the command would change. One selector
 * serves one command, and never picks the same node twice.
 */
public final class NodeSelector {

  /** All words except node ids. */
  public static final List<String> WORDS =
      List.of("leader", "follower", "followers", "all", "random", "minority", "majority");

  private final List<NodeId> all;
  private final Supplier<SystemStatus> look;
  private final Supplier<NodeId> awaitLeader;
  private final RandomGenerator random;
  private UnaryOperator<String> names = UnaryOperator.identity();
  private SystemStatus status;
  private Predicate<NodeId> wouldChange = _ -> true;
  private final Set<NodeId> reserved = new TreeSet<>();
  private final Set<NodeId> picked = new TreeSet<>();

  /**
   * Creates a selector.
   *
   * @param look called only if a word needs the current status
   * @param awaitLeader called only if a word needs the leader and that status shows none
   */
  public NodeSelector(
      List<NodeId> all,
      Supplier<SystemStatus> look,
      Supplier<NodeId> awaitLeader,
      RandomGenerator random) {
    this.all = all;
    this.look = look;
    this.awaitLeader = awaitLeader;
    this.random = random;
  }

  /** Picks only among the nodes that also pass this test. */
  public NodeSelector only(Predicate<NodeId> test) {
    wouldChange = wouldChange.and(test);
    return this;
  }

  /** Picks only among the nodes whose processes a command acts on. */
  public NodeSelector forCommand(ActsOn command) {
    return only(id ->
        switch (condition(id)) {
          case UP, SILENT -> command.actsOn(RunState.RUNNING);
          case PAUSED -> command.actsOn(RunState.PAUSED);
          case DOWN -> command.actsOn(RunState.DOWN);
          case UNREACHABLE -> true;
        });
  }

  /** Makes this selector accept the names that a function turns into nodes, such as n1,n2. */
  public NodeSelector withNames(UnaryOperator<String> nodesOfName) {
    names = nodesOfName;
    return this;
  }

  /**
   * Returns the selected nodes, sorted and without duplicates.
   *
   * @throws ClusterException if a word is unknown, needs a missing leader, or has no node to pick
   */
  public List<NodeId> resolve(Collection<String> words) {
    TreeSet<NodeId> nodes = new TreeSet<>(reserve(words));
    parts(words).filter(this::picks).forEachOrdered(word -> nodes.add(pick(word)));
    return List.copyOf(nodes);
  }

  /** Returns the nodes of those words that leave no choice. Picks avoid them if they can. */
  public List<NodeId> reserve(Collection<String> words) {
    List<NodeId> nodes =
        parts(words).filter(word -> !picks(word)).flatMap(word -> resolve(word).stream()).toList();
    reserved.addAll(nodes);
    return nodes;
  }

  private static Stream<String> parts(Collection<String> words) {
    return words.stream().flatMap(word -> Stream.of(word.split(",", -1)));
  }

  /** A service with the name follower comes first. */
  private boolean picks(String word) {
    return word.equals("random") || (word.equals("follower") && names.apply(word).equals(word));
  }

  private List<NodeId> resolve(String word) {
    return switch (word) {
      case "all" -> all;
      case "leader" -> List.of(leader());
      case "followers" -> {
        NodeId leader = leader();
        yield all.stream().filter(id -> !id.equals(leader)).toList();
      }
      case "minority" -> minority();
      case "majority" -> {
        List<NodeId> minority = minority();
        yield all.stream().filter(id -> !minority.contains(id)).toList();
      }
      default -> named(word);
    };
  }

  private List<NodeId> named(String word) {
    return Stream.of(names.apply(word).split(",", -1)).map(this::node).toList();
  }

  private NodeId pick(String word) {
    List<NodeId> nodes =
        all.stream().filter(id -> !picked.contains(id)).filter(wouldChange).toList();
    Predicate<NodeId> isStopped =
        id -> Set.of(Condition.DOWN, Condition.PAUSED).contains(condition(id));
    // No leader is needed to bring a node back, and the cluster may have none without it.
    if (word.equals("follower") && (nodes.isEmpty() || !nodes.stream().allMatch(isStopped))) {
      nodes = nodes.stream().filter(resolve("followers")::contains).toList();
    }
    if (nodes.isEmpty()) {
      throw ClusterException.failed(
          "\"%s\" matches no%s node that this command would change; see mqctl status and mqctl fault list."
              .formatted(word, picked.isEmpty() ? "" : " further"));
    }
    nodes = preferring(id -> !reserved.contains(id), nodes);
    NodeId node = nodes.getLast();
    if (word.equals("random")) {
      nodes = preferring(id -> condition(id) != Condition.DOWN, nodes);
      node = nodes.get(random.nextInt(nodes.size()));
    }
    picked.add(node);
    return node;
  }

  private static List<NodeId> preferring(Predicate<NodeId> test, List<NodeId> nodes) {
    return nodes.stream().anyMatch(test) ? nodes.stream().filter(test).toList() : nodes;
  }

  private Condition condition(NodeId id) {
    return status().nodes().stream()
        .filter(node -> node.id().equals(id))
        .map(NodeStatus::condition)
        .findFirst()
        .orElse(Condition.DOWN);
  }

  private NodeId node(String word) {
    NodeId id =
        NodeId.parseFromZero(word)
            .orElseThrow(() ->
                ClusterException.usage(
                    "a node is n1, n2, ... or one of %s; got \"%s\"."
                        .formatted(String.join(", ", WORDS), word)));
    if (!all.contains(id)) {
      throw ClusterException.usage(
          "there is no node " + id + ", only " + ClusterState.names(all) + ".");
    }
    return id;
  }

  private NodeId leader() {
    return status().leader().map(NodeStatus::id).orElseGet(awaitLeader);
  }

  private List<NodeId> minority() {
    List<NodeId> nodes = new ArrayList<>(all);
    Optional<NodeId> leader = status().leader().map(NodeStatus::id);
    leader.ifPresent(id -> {
      nodes.remove(id);
      nodes.addFirst(id);
    });
    return nodes.subList(0, (nodes.size() - 1) / 2);
  }

  private SystemStatus status() {
    if (status == null) {
      status = look.get();
    }
    return status;
  }
}
