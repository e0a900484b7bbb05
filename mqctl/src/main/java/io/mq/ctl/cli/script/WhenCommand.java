package io.mq.ctl.cli.script;

import static io.mq.ctl.cluster.script.Keywords.UNDECIDED;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.FailureCause;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cli.output.Printer.Format;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.trigger.Condition;
import io.mq.ctl.cluster.trigger.Facts;
import io.mq.ctl.cluster.trigger.Observer;
import io.mq.ctl.cluster.trigger.Observer.Sight;
import io.mq.ctl.cluster.trigger.Truth;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import java.util.List;
import java.util.Optional;
import java.util.Stack;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl when}. */
@Command(
    name = "when",
    description = {
      "Wait until a condition holds, then run a command",
      "",
      "Conditions: leader, leader(n3), up(n3), down(n3), elections(3), agree (all logs",
      "are the same), agree(n1, n2), has(n1, MESSAGE) (in its log), or a figure with",
      "> >= < <= = != and a number; joined by and, or, not and ( ).",
      "Figures: lag(n2), term, term(n2), commit, commit(n2), nodes, elections.",
      "",
      "After the timeout, the exit code is 1 if the condition is false, and 5 if it is",
      "undecided, as when it is about a node that does not answer."
    },
    footer = {
      "  mqctl when leader --timeout 30s",
      "  mqctl when 'leader(n3) and lag(n2) > 50' partition 'n3 | rest'",
      "  mqctl when 'after elections(3)' heal",
      "  mqctl when 'agree and not has(n1, kiwis)' --timeout 10s"
    })
public final class WhenCommand extends BaseCommand {

  @Parameters(index = "0", paramLabel = "CONDITION", description = "Condition, in quotes")
  String condition;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "COMMAND",
      parameterConsumer = RestOfLine.class,
      description = "Command to run (default: none)")
  List<String> command = List.of();

  @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 10m)")
  TimeSpan timeout = TimeSpan.parse("10m");

  @Option(
      names = "--print",
      paramLabel = "FIGURE",
      description = "Print this figure once the condition holds, for let in a script")
  String printed;

  /** Options in front of the command belong to {@code when}, and all later ones to the command. */
  static final class RestOfLine implements IParameterConsumer {
    @Override
    public void consumeParameters(Stack<String> words, ArgSpec command, CommandSpec when) {
      command.setValue(List.copyOf(words.reversed()));
      words.clear();
    }
  }

  /** Returns the words of the command that follows the wait; none if it only waits. */
  public List<String> command() {
    return List.copyOf(command);
  }

  @Override
  protected ExitCode run() throws ConfigException {
    Condition wanted = Condition.parseWithLogs(condition);
    var figure = Optional.ofNullable(printed).map(Condition::parseFigure);
    Cluster cluster = cluster();
    try (Observer observer = new Observer(cluster)) {
      beginWait(cluster, "\"" + condition + "\"");
      Sight sight = observer.await(wanted, timeout.millis());
      Facts facts = sight.facts();
      if (sight.truth() != Truth.TRUE) {
        throw timedOut(sight, cluster);
      }
      note(
          facts
              .leader()
              .map(node -> "The condition holds; " + node + " is the leader.")
              .orElse("The condition holds; there is no leader."));
      if (figure.isPresent()) {
        String unknown = printed + " " + UNDECIDED + "; now: " + facts.describe() + ".";
        out()
            .println(
                figure.get().apply(facts).orElseThrow(() -> ClusterException.unknown(unknown)));
      }
    }
    if (command.isEmpty()) {
      return ExitCode.OK;
    }
    passOptionsOn();
    Format outer = context().setFormat(format());
    try {
      return ExitCode.of(commands(context()).run(command, out(), err()));
    } finally {
      var _ = context().setFormat(outer);
    }
  }

  private ClusterException timedOut(Sight sight, Cluster cluster) {
    String message =
        "timed out after %s waiting for \"%s\"; now: %s."
            .formatted(timeout, condition, sight.facts().describe());
    if (sight.truth() == Truth.UNKNOWN) {
      return ClusterException.unknown(
          message
              + " The condition "
              + UNDECIDED
              + ": a node that it needs does not exist, does not answer, does not report"
              + " its log, or has replaced a part of it with a snapshot.");
    }
    return ClusterException.failed(
        message + FailureCause.find(cluster.state()).map(it -> " " + it).orElse(""));
  }
}
