package io.mq.ctl.cli.base;

import io.mq.ctl.cli.output.Printer;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The command {@code mqctl} itself, with the global options. */
@Command(
    name = "mqctl",
    description = {
      "mq is a distributed message queue and its orchestrator. The queue, mqnode, is",
      "durable, replicated by Raft, and speaks HTTP and Amazon SQS. The orchestrator,",
      "mqctl, starts a cluster, follows its leader, breaks it on purpose and proves",
      "what happened, also for your own system.",
      "",
      "Without a command, opens a shell, or runs the commands that are piped into it."
    },
    synopsisSubcommandLabel = "COMMAND",
    optionListHeading = "%nGlobal options:%n",
    commandListHeading = "",
    footerHeading = "%nExit codes:%n",
    sortOptions = false)
public final class Root {

  private final Context context;
  private final Function<Context, Commands> commands;

  @Option(
      names = "--cluster",
      paramLabel = "CLUSTER",
      scope = ScopeType.INHERIT,
      description = "Cluster (default: MQ_CLUSTER, else see cluster use)")
  String cluster;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      scope = ScopeType.INHERIT,
      description = "table, json, yaml or tsv (default: table)")
  Printer.Format output;

  @Option(
      names = "--no-color",
      scope = ScopeType.INHERIT,
      description = "Disable colors, like NO_COLOR")
  boolean noColor;

  @Option(names = "--no-input", scope = ScopeType.INHERIT, description = "Never prompt")
  boolean noInput;

  @Option(
      names = {"-y", "--yes"},
      scope = ScopeType.INHERIT,
      description = "Answer yes to all questions, even about harm to an attached cluster")
  boolean yes;

  @Option(
      names = {"-q", "--quiet"},
      scope = ScopeType.INHERIT,
      description = "Print only results and errors")
  boolean quiet;

  @Option(
      names = {"-v", "--verbose"},
      scope = ScopeType.INHERIT,
      description = "Print progress and stack traces")
  boolean verbose;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show help")
  boolean help;

  public Root(Context context, Function<Context, Commands> commands) {
    this.context = context;
    this.commands = commands;
  }

  Context context() {
    return context;
  }

  Commands commands(Context of) {
    return commands.apply(of);
  }
}
