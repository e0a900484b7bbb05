package io.mq.ctl.cli;

import io.mq.ctl.script.CommandRunner;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * All commands by name. Builds only the branch that the first word names, because building all of
 * them takes longer than most commands. Help and error messages get the whole tree.
 */
public final class CommandTree implements CommandRunner {

  private static final String ALL = "";

  /** All commands, in the order of the help. */
  private static final List<String> NAMES =
      List.of(
          ("cluster start stop restart node topic put get consume peek status watch ui logs events"
               + " explain doctor kill pause resume power-loss crash-loop wipe elect"
               + " transfer-leader kill-leader pause-leader isolate-leader isolate partition fault"
               + " heal chaos bench playground run repl wait when select help man completion"
               + " complete values proxies version")
              .split(" "));

  private final Context context;
  private final Map<String, CommandLine> built = new HashMap<>();

  public CommandTree(Context context) {
    this.context = context;
  }

  /**
   * Creates a command. The return type is Object because the JVM would otherwise load the classes
   * of all commands to verify this method.
   */
  private static Object create(String name) {
    return switch (name) {
      case "cluster" -> cluster();
      case "status" -> new StatusCommands.Status();
      case "wait" -> new StatusCommands.Wait();
      case "logs" -> new StatusCommands.Logs();
      case "watch" -> new WatchCommand();
      case "ui" -> new UiCommand();
      case "playground" -> new PlaygroundCommand();
      case "events" -> new StatusCommands.Events();
      case "explain" -> new StatusCommands.Explain();
      case "doctor" -> new StatusCommands.DoctorCommand();
      case "start" -> new NodeCommands.Start();
      case "stop" -> new NodeCommands.Stop();
      case "kill" -> new NodeCommands.Kill();
      case "pause" -> new NodeCommands.Pause();
      case "resume" -> new NodeCommands.Resume();
      case "restart" -> new NodeCommands.Restart();
      case "power-loss" -> new NodeCommands.PowerLoss();
      case "crash-loop" -> new NodeCommands.CrashLoop();
      case "wipe" -> new NodeCommands.Wipe();
      case "elect" -> new NodeCommands.Elect();
      case "kill-leader" -> new NodeCommands.KillLeader();
      case "pause-leader" -> new NodeCommands.PauseLeader();
      case "isolate" -> new FaultCommands.Isolate();
      case "isolate-leader" -> new FaultCommands.IsolateLeader();
      case "transfer-leader" -> new NodeCommands.TransferLeader();
      case "partition" -> new FaultCommands.PartitionCluster();
      case "heal" -> new FaultCommands.Heal();
      case "fault" ->
          group(
              new FaultCommands(),
              FaultAddCommand.create(),
              new FaultCommands.ListFaults(),
              new FaultCommands.Clear());
      case "node" -> group(new NodeCommands(), new NodeCommands.Rejoin());
      case "when" -> new CommandLine(new StatusCommands.When()).setStopAtPositional(true);
      case "select" -> new NodeCommands.Select();
      case "topic" -> topic();
      case "put" -> new TopicCommands.Put();
      case "get" -> new TopicCommands.Get();
      case "consume" -> new ConsumeCommand();
      case "peek" -> new TopicCommands.Peek();
      case "run" -> new RunCommand();
      case "repl" -> new ReplCommand();
      case "chaos" -> chaos();
      case "bench" -> group(new BenchCommands(), new BenchCommands.Put(), new BenchCommands.Get());
      case "completion" -> new HelpCommands.Completion();
      case "man" -> new HelpCommands.Man();
      case "complete" -> new HelpCommands.Complete();
      case "values" -> new ValuesCommand();
      case "proxies" -> new ProxiesCommand();
      case "version" -> new HelpCommands.PrintVersion();
      case "help" -> new HelpCommands.Help();
      default -> throw new IllegalArgumentException(name);
    };
  }

  private static CommandLine cluster() {
    return group(
        new ClusterCommands(),
        new ClusterUpCommand(),
        new ClusterCommands.Down(),
        new ClusterCommands.ListClusters(),
        new ClusterCommands.Use(),
        new ClusterCommands.Backup(),
        new ClusterCommands.Export(),
        new ClusterCommands.Restart(),
        new ClusterCommands.Add(),
        new ClusterCommands.Remove(),
        new ClusterCommands.Scale(),
        new AdoptCommand(),
        new StatusCommands.Status());
  }

  private static CommandLine chaos() {
    return group(
        new ChaosCommands(),
        new ChaosRunCommand(),
        new GradeCommand(),
        new ChaosCommands.Check(),
        new ChaosCommands.WriteReport(),
        new ChaosCommands.Shrink(),
        new ChaosCommands.Export());
  }

  private static CommandLine topic() {
    return group(
        new TopicCommands(),
        new TopicCommands.Create(),
        new TopicCommands.ListTopics(),
        new TopicCommands.Show(),
        new TopicCommands.SetTopic(),
        new TopicCommands.Purge(),
        new TopicCommands.Redrive(),
        new TopicCommands.Delete());
  }

  private static CommandLine group(Object group, Object... subcommands) {
    CommandLine line = new CommandLine(group);
    for (Object subcommand : subcommands) {
      line.addSubcommand(subcommand);
    }
    return line;
  }

  /** Returns the model of all commands, for help and completion. */
  CommandSpec model() {
    return build(ALL).getCommandSpec();
  }

  /** Returns the model of the command that a line begins with, or of all if that is not known. */
  CommandSpec model(List<String> words) {
    return build(words.isEmpty() ? ALL : branch(words.getFirst())).getCommandSpec();
  }

  /** Runs a command line on the streams of the context. */
  public int run(List<String> words) {
    return run(words, context.out(), context.err());
  }

  @Override
  public int run(List<String> words, PrintWriter out, PrintWriter err) {
    List<String> line = new ArrayList<>(words);
    if (line.isEmpty()) {
      line.add(context.terminals().in() && context.terminals().out() ? "repl" : "--help");
    }
    if (!context.enterCommand()) {
      err.println(
          "mqctl: commands are nested more than "
              + Context.MAX_NESTING
              + " deep; does a script run itself?");
      err.flush();
      return ExitCode.USAGE.status();
    }
    try {
      CommandLine root = built.computeIfAbsent(branch(line.getFirst()), this::build);
      root.setOut(out);
      root.setErr(err);
      return root.execute(line.toArray(String[]::new));
    } finally {
      context.leaveCommand();
      out.flush();
      err.flush();
    }
  }

  @Override
  public Optional<CommandRunner> forBackground() {
    return Optional.of(
        (words, out, err) -> {
          try (Context copy = context.copy()) {
            return new CommandTree(copy).run(words, out, err);
          }
        });
  }

  private String branch(String firstWord) {
    return NAMES.contains(firstWord) && !firstWord.equals("help") ? firstWord : ALL;
  }

  private CommandLine build(String branch) {
    CommandLine root = new CommandLine(new Root(context));
    for (String name : branch.equals(ALL) ? NAMES : List.of(branch)) {
      root.addSubcommand(name, create(name));
    }
    root.getSubcommands().values().forEach(CommandTree::setHeadings);
    if (branch.equals(ALL)) {
      root.getCommandSpec().usageMessage().footer(exitCodes());
    }
    ErrorHandler errors = new ErrorHandler();
    root.setExecutionExceptionHandler(errors);
    root.setParameterExceptionHandler(errors);
    root.registerConverter(TimeSpan.class, TimeSpan::parse);
    root.setCaseInsensitiveEnumValuesAllowed(true);
    root.setExpandAtFiles(false); // A word that begins with @ is that text.
    root.setUsageHelpAutoWidth(false);
    root.setHelpFactory(HelpPage::new);
    return root;
  }

  private static String[] exitCodes() {
    return Arrays.stream(ExitCode.values())
        .map(code -> "  " + code.status() + "  " + code.meaning())
        .toArray(String[]::new);
  }

  private static void setHeadings(CommandLine command) {
    UsageMessageSpec usage = command.getCommandSpec().usageMessage();
    usage.synopsisSubcommandLabel("COMMAND");
    usage.parameterListHeading("%nArguments:%n");
    usage.optionListHeading("%nOptions:%n");
    usage.commandListHeading("%nCommands:%n");
    if (usage.footerHeading().isEmpty()) {
      usage.footerHeading("%nExamples:%n");
    }
    command.getSubcommands().values().forEach(CommandTree::setHeadings);
  }
}
