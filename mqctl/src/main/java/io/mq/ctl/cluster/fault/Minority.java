package io.mq.ctl.cluster.fault;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * The rule that faults destroy data only on a minority of the nodes. No system survives more, so a
 * loss would be no finding.
 *
 * @param nodes the size of the cluster
 * @param damaged the nodes that may lack data already
 * @param names what users call each node
 */
public record Minority(int nodes, Set<NodeId> damaged, Function<NodeId, String> names) {

  /** Returns the size of the largest minority. */
  public static int of(int nodes) {
    return (nodes - 1) / 2;
  }

  /**
   * Checks that these nodes may be damaged, too.
   *
   * @param done what the fault does to them, such as {@code wiped}
   * @throws ClusterException if they may not
   */
  public void require(Collection<NodeId> victims, String done) {
    Set<NodeId> all = new TreeSet<>(damaged);
    all.addAll(victims);
    if (all.size() > of(nodes)) {
      throw ClusterException.usage(
          ("not %s: a majority must keep its data, so faults may damage only a minority of the"
                  + " nodes, but that would make %d of %d: %s.")
              .formatted(
                  done,
                  all.size(),
                  nodes,
                  all.stream().map(names).collect(Collectors.joining(", "))));
    }
  }

  /**
   * Returns the nodes to damage in place of those wanted. Damage lasts, so once a minority has
   * some, these nodes stand in for any others.
   *
   * @param empty damaged nodes that cannot stand in, because they have no data left
   * @throws ClusterException if a node must be spared and no other can stand in
   */
  public List<NodeId> choose(List<NodeId> wanted, Set<NodeId> empty, RandomGenerator random) {
    List<NodeId> all = new ArrayList<>(new TreeSet<>(damaged));
    Set<NodeId> chosen = new TreeSet<>();
    for (NodeId node : wanted) {
      if (!all.contains(node) && all.size() < of(nodes)) {
        all.add(node);
      }
      List<NodeId> standIns = all.stream().filter(each -> !empty.contains(each)).toList();
      if (standIns.contains(node)) {
        chosen.add(node);
      } else if (!standIns.isEmpty()) {
        chosen.add(standIns.get(random.nextInt(standIns.size())));
      }
    }
    if (chosen.isEmpty()) {
      require(wanted, "damaged");
    }
    return List.copyOf(chosen);
  }
}
