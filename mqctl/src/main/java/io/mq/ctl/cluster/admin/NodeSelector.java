package io.mq.ctl.cluster.admin;

import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Resolves the words that select nodes: ids, {@code leader}, {@code follower}, {@code followers},
 * {@code all}, {@code random}, {@code minority} and {@code majority}. The minority is the largest
 * possible one and includes the leader; the majority is the rest.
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
  private boolean wantsLiveFollower;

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

  /**
   * Makes {@code follower} pass over nodes that are down, such as a leader that was just killed.
   */
  public NodeSelector withLiveFollower(boolean wants) {
    wantsLiveFollower = wants;
    return this;
  }

  /** Makes this selector accept the names that a function turns into nodes, such as n1,n2. */
  public NodeSelector withNames(UnaryOperator<String> nodesOfName) {
    names = nodesOfName;
    return this;
  }

  /**
   * Returns the selected nodes, sorted and without duplicates.
   *
   * @throws ClusterException if a word is unknown, or selects the leader of a cluster without one
   */
  public List<NodeId> resolve(Collection<String> words) {
    TreeSet<NodeId> nodes = new TreeSet<>();
    for (String word : words) {
      for (String part : word.split(",", -1)) {
        nodes.addAll(resolve(part));
      }
    }
    return List.copyOf(nodes);
  }

  private List<NodeId> resolve(String word) {
    return switch (word) {
      case "all" -> all;
      case "leader" -> List.of(leader());
      case "followers" -> {
        NodeId leader = leader();
        yield all.stream().filter(id -> !id.equals(leader)).toList();
      }
      case "random" -> List.of(any());
      case "minority" -> minority();
      case "majority" -> {
        List<NodeId> minority = minority();
        yield all.stream().filter(id -> !minority.contains(id)).toList();
      }
      // A service of that name comes first.
      case "follower" -> names.apply(word).equals(word) ? follower() : named(word);
      default -> named(word);
    };
  }

  private List<NodeId> named(String word) {
    return Stream.of(names.apply(word).split(",", -1)).map(this::node).toList();
  }

  private List<NodeId> follower() {
    return resolve("followers").reversed().stream()
        .sorted(Comparator.comparing(id -> wantsLiveFollower && !alive().contains(id)))
        .limit(1)
        .toList();
  }

  private List<NodeId> alive() {
    return status().nodes().stream()
        .filter(node -> node.condition() != Condition.DOWN)
        .map(NodeStatus::id)
        .filter(all::contains)
        .toList();
  }

  private NodeId node(String word) {
    NodeId id =
        NodeId.parseFromZero(word)
            .orElseThrow(
                () ->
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

  private NodeId any() {
    List<NodeId> candidates = alive().isEmpty() ? all : alive();
    return candidates.get(random.nextInt(candidates.size()));
  }

  private List<NodeId> minority() {
    List<NodeId> nodes = new ArrayList<>(all);
    Optional<NodeId> leader = status().leader().map(NodeStatus::id);
    leader.ifPresent(
        id -> {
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
