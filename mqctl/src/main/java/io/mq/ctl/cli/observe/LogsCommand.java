package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl logs}. */
@Command(
    name = "logs",
    description = {
      "Print the logs of nodes",
      "",
      "The lines of several nodes are merged by their times, and begin with their node."
    },
    footer = {"  mqctl logs leader -n 20", "  mqctl logs n1 n2", "  mqctl logs all -f"})
public final class LogsCommand extends BaseCommand {

  private static final long POLL_MILLIS = 100;

  @Parameters(arity = "1..*", paramLabel = "NODE", description = NodesCommand.SELECTORS)
  List<String> nodes;

  @Option(
      names = {"-f", "--follow"},
      description = "Follow new lines until interrupted")
  boolean follow;

  @Option(
      names = {"-n", "--lines"},
      paramLabel = "N",
      description = "Number of recent lines of each node (default: 100)")
  int lines = 100;

  @Override
  protected ExitCode run() throws InterruptedException {
    requireLines(lines);
    Cluster cluster = cluster();
    cluster.host().require(Ability.LOGS, "show the log of a node");
    List<NodeId> selected = select(cluster, nodes);
    if (selected.isEmpty()) {
      throw ClusterException.usage("\"" + String.join(" ", nodes) + "\" matches no node.");
    }
    SequencedMap<String, NodeLog> logs = new LinkedHashMap<>();
    Map<String, Long> offsets = new HashMap<>();
    SequencedMap<String, List<String>> tails = new LinkedHashMap<>();
    for (NodeId node : selected) {
      String service = Containers.nameOf(cluster.state(), node);
      String name = logs.containsKey(service) ? node.toString() : service;
      NodeLog log = cluster.log(node);
      logs.put(name, log);
      offsets.put(name, log.size());
      tails.put(name, log.tail(0, offsets.get(name), lines));
    }
    if (follow) {
      print(tails);
      var _ = whileRead(() -> follow(logs, offsets));
    } else {
      printer()
          .texts(
              "lines",
              MergedLogs.of(tails).stream().map(line -> marked(line, logs.keySet())).toList());
    }
    return ExitCode.OK;
  }

  private void follow(SequencedMap<String, NodeLog> logs, Map<String, Long> offsets) {
    while (!Thread.currentThread().isInterrupted()) {
      SequencedMap<String, List<String>> added = new LinkedHashMap<>();
      logs.forEach(
          (name, log) -> {
            NodeLog.Lines next = log.next(offsets.get(name));
            offsets.put(name, next.end());
            added.put(name, next.text().lines().toList());
          });
      print(added);
      if (added.values().stream().allMatch(List::isEmpty)) {
        Threads.sleep(POLL_MILLIS);
      }
    }
  }

  private void print(SequencedMap<String, List<String>> logs) {
    for (MergedLogs.Entry entry : MergedLogs.of(logs)) {
      String line = marked(entry, logs.keySet());
      if (isTable()) {
        out().println(style().data(line));
      } else {
        printer().item(Map.of("line", line));
      }
    }
    out().flush();
  }

  /** The log of a single node stays as it is. */
  private static String marked(MergedLogs.Entry line, Set<String> names) {
    int width = names.stream().mapToInt(String::length).max().orElseThrow();
    return names.size() == 1
        ? line.text()
        : line.node() + " ".repeat(width - line.node().length()) + " | " + line.text();
  }
}
