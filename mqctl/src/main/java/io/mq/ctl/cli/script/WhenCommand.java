package io.mq.ctl.cli.script;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.FailureCause;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.trigger.Condition;
import io.mq.ctl.cluster.trigger.Facts;
import io.mq.ctl.cluster.trigger.Observer;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl when}. */
@Command(
    name = "when",
    description = {
      "Wait until a condition holds, then run a command",
      "",
      "Conditions: leader, leader(n3), up(n3), down(n3), lag(n2) > 50, term, commit,",
      "nodes and elections with > >= < <= = !=, elections(3); joined by and, or, not",
      "and ( )."
    },
    footer = {
      "  mqctl when 'leader(n3) and lag(n2) > 50' partition 'n3 | rest'",
      "  mqctl when 'after elections(3)' heal"
    })
public final class WhenCommand extends BaseCommand {

  @Parameters(index = "0", paramLabel = "CONDITION", description = "Condition, in quotes")
  String condition;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "COMMAND",
      description = "Command to run (default: none)")
  List<String> command = List.of();

  @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 10m)")
  TimeSpan timeout = TimeSpan.parse("10m");

  /** Returns the words of the command that follows the wait; none if it only waits. */
  public List<String> command() {
    return List.copyOf(command);
  }

  @Override
  protected ExitCode run() throws ConfigException {
    Condition wanted = Condition.parse(condition);
    Cluster cluster = cluster();
    try (Observer observer = new Observer(cluster)) {
      beginWait(cluster, "\"" + condition + "\"");
      Optional<Facts> facts = observer.await(wanted, timeout.millis());
      if (facts.isEmpty()) {
        throw ClusterException.failed(
            "timed out after %s waiting for \"%s\"; now: %s.%s"
                .formatted(
                    timeout,
                    condition,
                    observer.look().describe(),
                    FailureCause.find(cluster.state()).map(it -> " " + it).orElse("")));
      }
      note(
          facts
              .get()
              .leader()
              .map(node -> "The condition holds; " + node + " is the leader.")
              .orElse("The condition holds; there is no leader."));
    }
    if (command.isEmpty()) {
      return ExitCode.OK;
    }
    passOptionsOn();
    return ExitCode.of(commands(context()).run(command, out(), err()));
  }
}
