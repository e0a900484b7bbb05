package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.state.NodeLog;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl logs}. */
@Command(
    name = "logs",
    description = "Print a node's log",
    footer = {"  mqctl logs leader -n 20", "  mqctl logs n2 -f"})
public final class LogsCommand extends BaseCommand {

  @Parameters(paramLabel = "NODE", description = "n1, n2, ... or leader")
  String node;

  @Option(
      names = {"-f", "--follow"},
      description = "Follow new lines until interrupted")
  boolean follow;

  @Option(
      names = {"-n", "--lines"},
      paramLabel = "N",
      description = "Number of recent lines (default: 100)")
  int lines = 100;

  @Override
  protected ExitCode run() throws InterruptedException {
    requireLines(lines);
    Cluster cluster = cluster();
    cluster.host().require(Ability.LOGS, "show the log of a node");
    NodeLog log = cluster.log(selectOne(cluster, node));
    long size = log.size();
    List<String> tail = log.tail(0, lines);
    if (!follow) {
      printer().texts("lines", tail);
      return ExitCode.OK;
    }
    tail.forEach(this::print);
    out().flush();
    var _ =
        whileRead(
            () ->
                log.follow(
                    size,
                    text -> {
                      text.lines().forEach(this::print);
                      out().flush();
                    },
                    () -> Thread.currentThread().isInterrupted()));
    return ExitCode.OK;
  }

  private void print(String line) {
    if (isTable()) {
      out().println(style().data(line));
    } else {
      printer().item(Map.of("line", line));
    }
  }
}
