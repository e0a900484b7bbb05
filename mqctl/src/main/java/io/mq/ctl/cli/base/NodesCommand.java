package io.mq.ctl.cli.base;

import io.mq.ctl.cluster.Cluster;
import io.mq.shared.id.NodeId;
import java.util.List;
import picocli.CommandLine.Parameters;

/** Base class of commands that act on one or more nodes. */
public abstract class NodesCommand extends BaseCommand {

  public static final String SELECTORS =
      "n1, n2, ..., leader, follower, followers, all, random, minority (which includes the leader)"
          + " or majority";

  @Parameters(arity = "1..*", paramLabel = "NODE", description = SELECTORS)
  List<String> nodes;

  @Override
  protected final ExitCode run() throws Exception {
    Cluster cluster = cluster();
    return run(cluster, select(cluster, nodes));
  }

  protected abstract ExitCode run(Cluster cluster, List<NodeId> selected) throws Exception;

  /** Returns those of the nodes that the user has named by id, not by a selector such as all. */
  protected List<NodeId> namedById(List<NodeId> selected) {
    List<String> words = List.of(String.join(",", nodes).split(",", -1));
    return selected.stream().filter(node -> words.contains(node.toString())).toList();
  }

  protected static List<NodeId> without(List<NodeId> nodes, List<NodeId> others) {
    return nodes.stream().filter(node -> !others.contains(node)).toList();
  }

  /** Prints which nodes were affected. Fails if there are none. */
  protected ExitCode report(String done, List<NodeId> selected, List<NodeId> affected) {
    return report(done, selected, affected, "");
  }

  /** Does the same for a fault with a duration, such as {@code " for 5s"}. */
  protected ExitCode report(
      String done, List<NodeId> selected, List<NodeId> affected, String duration) {
    List<NodeId> missed = without(selected, affected);
    if (!affected.isEmpty()) {
      note(done + " " + names(affected) + duration + ".");
    }
    if (!missed.isEmpty()) {
      warn(names(missed) + (missed.size() == 1 ? " was" : " were") + " not running.");
    }
    if (selected.isEmpty()) {
      note("No node matches " + String.join(" ", nodes) + ".");
    }
    return affected.isEmpty() && !selected.isEmpty() ? ExitCode.FAILED : ExitCode.OK;
  }
}
