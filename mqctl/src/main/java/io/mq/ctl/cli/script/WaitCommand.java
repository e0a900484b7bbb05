package io.mq.ctl.cli.script;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * {@code mqctl wait}. Hidden, because {@code when} is the one command for waiting that we teach.
 */
@Command(
    name = "wait",
    hidden = true,
    description = "Wait for a leader that has committed in its term",
    footer = {"  mqctl wait leader", "  mqctl wait leader 30s"})
public final class WaitCommand extends BaseCommand {

  private static final long POLL_MILLIS = 30;

  @Parameters(index = "0", paramLabel = "leader", description = "The word leader")
  String what;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TIME",
      description = "Timeout (default: 10s)")
  TimeSpan timeout = TimeSpan.parse("10s");

  @Override
  protected ExitCode run() {
    if (!what.equals("leader")) {
      throw ClusterException.usage("expected wait leader; got \"wait " + what + "\".");
    }
    Cluster cluster = cluster();
    beginWait(cluster, "a leader");
    NodeHealth leader =
        Threads.poll(
                POLL_MILLIS,
                timeout.millis(),
                () -> cluster.pollHealth().leader().filter(cluster::servesReads))
            .orElseThrow(() ->
                ClusterException.unreachable(
                    "timed out after " + timeout + " waiting for a leader."));
    note(leader.id() + " leads term " + leader.term() + ".");
    return ExitCode.OK;
  }
}
