package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.host.Host.Scaling;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl logs}. */
@Command(
    name = "logs",
    description = {
      "Print the logs of nodes",
      "",
      "The lines of several nodes are merged by their times. -v adds mqnode's routine",
      "lines about connections."
    },
    footer = {"  mqctl logs", "  mqctl logs leader -n 20", "  mqctl logs n1 n2 -f"})
public final class LogsCommand extends BaseCommand {

  private static final long POLL_MILLIS = 100;
  private static final long NEW_NODES_NANOS = 1_000_000_000;

  @Parameters(
      arity = "0..*",
      paramLabel = "NODE",
      description = NodesCommand.SELECTORS + " (default: all)")
  List<String> nodes = List.of("all");

  @Option(
      names = {"-f", "--follow"},
      description = "Follow new lines, also of added nodes, until interrupted")
  boolean follow;

  @Option(
      names = {"-n", "--lines"},
      paramLabel = "N",
      description = "Number of recent lines of each node (default: 100)")
  int lines = 100;

  /** The log of a node, and how far it has been read. */
  private record Source(NodeLog log, long offset) {}

  /** By the name that marks their lines. */
  private final SequencedMap<String, Source> sources = new LinkedHashMap<>();

  private boolean isMqnode;

  @Override
  protected ExitCode run() throws InterruptedException {
    requireLines(lines);
    Cluster cluster = cluster();
    cluster.host().require(Ability.LOGS, "show the log of a node");
    ClusterState state = cluster.currentState();
    List<NodeId> selected = select(cluster, nodes);
    if (selected.isEmpty()) {
      throw ClusterException.usage("\"" + String.join(" ", nodes) + "\" matches no node.");
    }
    isMqnode = state.runsMqnode();
    sources.clear();
    SequencedMap<String, List<String>> tails = new LinkedHashMap<>();
    for (NodeId node : selected) {
      String name = nameOf(state, node);
      NodeLog log = cluster.log(node);
      long size = log.size();
      sources.put(name, new Source(log, size));
      List<String> all = shown(log.tail(0, size, Integer.MAX_VALUE));
      tails.put(name, all.subList(Math.max(0, all.size() - lines), all.size()));
    }
    if (follow || isTable()) {
      print(tails);
    } else {
      printer().texts("lines", MergedLogs.of(tails).stream().map(this::marked).toList());
    }
    if (follow) {
      List<NodeId> known = new ArrayList<>(state.nodeIds());
      known.addAll(selected);
      var _ = whileRead(() -> follow(cluster, known));
    }
    return ExitCode.OK;
  }

  private String nameOf(ClusterState state, NodeId node) {
    String service = Containers.nameOf(state, node);
    return sources.containsKey(service) ? node.toString() : service;
  }

  private List<String> shown(List<String> all) {
    return isVerbose() || !isMqnode
        ? all
        : all.stream().filter(line -> !LogLines.isDebug(line)).toList();
  }

  private void follow(Cluster cluster, List<NodeId> known) {
    boolean takesNewNodes = nodes.contains("all") || nodes.contains("followers");
    long lookedNanos = System.nanoTime();
    while (!Thread.currentThread().isInterrupted()) {
      if (takesNewNodes && System.nanoTime() - lookedNanos > NEW_NODES_NANOS) {
        addNewNodes(cluster, known);
        lookedNanos = System.nanoTime();
      }
      SequencedMap<String, List<String>> added = new LinkedHashMap<>();
      sources.replaceAll((name, source) -> {
        NodeLog.Lines next = source.log().follow(source.offset());
        added.put(name, shown(next.text().lines().toList()));
        return new Source(source.log(), next.end());
      });
      print(added);
      if (added.values().stream().allMatch(List::isEmpty)) {
        Threads.sleep(POLL_MILLIS);
      }
    }
  }

  /** Follows each new node from its first line on. */
  private void addNewNodes(Cluster cluster, List<NodeId> known) {
    try {
      if (cluster.host().scaling() != Scaling.BY_MQCTL) {
        var _ = cluster.pollHealth(); // Saves the members that others have added.
      }
      ClusterState state = cluster.layout();
      for (NodeId node : state.nodeIds()) {
        if (!known.contains(node)) {
          sources.put(nameOf(state, node), new Source(cluster.log(node), 0));
          known.add(node);
        }
      }
    } catch (ClusterException e) {
      // The cluster is gone or out of reach for now, and the next look may find it again.
    }
  }

  private void print(SequencedMap<String, List<String>> logs) {
    LocalDate today = LocalDate.now(ZoneOffset.UTC);
    for (MergedLogs.Entry line : MergedLogs.of(logs)) {
      if (!isTable()) {
        printer().item(Map.of("line", marked(line)));
      } else if (isMqnode) {
        out().println(LogLines.forPeople(line, sources.keySet(), style(), today));
      } else {
        out().println(style().data(marked(line)));
      }
    }
    out().flush();
  }

  private String marked(MergedLogs.Entry line) {
    return LogLines.marked(line, sources.keySet());
  }
}
