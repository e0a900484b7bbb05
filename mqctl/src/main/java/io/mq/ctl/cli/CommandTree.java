package io.mq.ctl.cli;

import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.Commands;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.base.ErrorHandler;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.Root;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cli.base.UserWords;
import io.mq.ctl.cli.chaos.ChaosCommand;
import io.mq.ctl.cli.chaos.MaelstromCommand;
import io.mq.ctl.cli.chaos.SessionCommand;
import io.mq.ctl.cli.cluster.CleanUpCommand;
import io.mq.ctl.cli.cluster.ClusterCommand;
import io.mq.ctl.cli.cluster.SidecarCommand;
import io.mq.ctl.cli.cluster.TlsCommand;
import io.mq.ctl.cli.fault.BlockCommand;
import io.mq.ctl.cli.fault.FaultCommand;
import io.mq.ctl.cli.fault.HealCommand;
import io.mq.ctl.cli.fault.IsolateCommand;
import io.mq.ctl.cli.fault.PartitionCommand;
import io.mq.ctl.cli.fault.UnblockCommand;
import io.mq.ctl.cli.help.CompleteCommand;
import io.mq.ctl.cli.help.CompletionCommand;
import io.mq.ctl.cli.help.HelpCommand;
import io.mq.ctl.cli.help.HelpPage;
import io.mq.ctl.cli.help.ManCommand;
import io.mq.ctl.cli.help.VersionCommand;
import io.mq.ctl.cli.node.CrashLoopCommand;
import io.mq.ctl.cli.node.ElectCommand;
import io.mq.ctl.cli.node.ExecCommand;
import io.mq.ctl.cli.node.KillCommand;
import io.mq.ctl.cli.node.KillLeaderCommand;
import io.mq.ctl.cli.node.NodeCommand;
import io.mq.ctl.cli.node.PauseCommand;
import io.mq.ctl.cli.node.PowerLossCommand;
import io.mq.ctl.cli.node.RestartCommand;
import io.mq.ctl.cli.node.ResumeCommand;
import io.mq.ctl.cli.node.SelectCommand;
import io.mq.ctl.cli.node.StartCommand;
import io.mq.ctl.cli.node.StopCommand;
import io.mq.ctl.cli.node.TransferLeaderCommand;
import io.mq.ctl.cli.node.WipeCommand;
import io.mq.ctl.cli.observe.DoctorCommand;
import io.mq.ctl.cli.observe.EntriesCommand;
import io.mq.ctl.cli.observe.EventsCommand;
import io.mq.ctl.cli.observe.ExplainCommand;
import io.mq.ctl.cli.observe.LogsCommand;
import io.mq.ctl.cli.observe.PlaygroundCommand;
import io.mq.ctl.cli.observe.StatusCommand;
import io.mq.ctl.cli.observe.UiCommand;
import io.mq.ctl.cli.observe.WatchCommand;
import io.mq.ctl.cli.output.ReaderWatch;
import io.mq.ctl.cli.output.Style;
import io.mq.ctl.cli.queue.BenchCommand;
import io.mq.ctl.cli.queue.ConsumeCommand;
import io.mq.ctl.cli.queue.GetCommand;
import io.mq.ctl.cli.queue.PeekCommand;
import io.mq.ctl.cli.queue.PutCommand;
import io.mq.ctl.cli.queue.TopicCommand;
import io.mq.ctl.cli.script.DemoCommand;
import io.mq.ctl.cli.script.ReplCommand;
import io.mq.ctl.cli.script.RunCommand;
import io.mq.ctl.cli.script.WaitCommand;
import io.mq.ctl.cli.script.WhenCommand;
import io.mq.ctl.cli.user.UserCommand;
import io.mq.ctl.cluster.script.CommandRunner;
import io.mq.ctl.cluster.script.ScriptException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * All commands by name. Builds only the branch that a line names, because building all of them
 * takes longer than most commands. Help and error messages get the whole tree.
 */
public final class CommandTree implements Commands {

  private static final String ALL = "";

  /** All commands, in the order of the help. */
  private static final List<String> NAMES =
      List.of(
          ("cluster start stop restart node tls user topic put get consume peek status watch ui"
               + " logs entries exec events explain doctor kill pause resume power-loss crash-loop"
               + " wipe elect transfer-leader kill-leader isolate block unblock partition fault"
               + " heal chaos maelstrom bench playground run demo repl wait when select help man"
               + " completion complete sidecar clean-up session version")
              .split(" "));

  private final Context context;
  private final Map<String, CommandLine> built = new HashMap<>();
  private boolean ranInvalidScript;

  /** Whether an exit code of 2 from the last command would be no sign of a mistake in it. */
  private boolean isExcused;

  public CommandTree(Context context) {
    this.context = context;
  }

  /**
   * Creates a command. The return type is Object because the JVM would otherwise load the classes
   * of all commands to verify this method.
   */
  private static Object create(String name) {
    return switch (name) {
      case "cluster" -> ClusterCommand.create();
      case "tls" -> TlsCommand.create();
      case "status" -> new StatusCommand();
      case "wait" -> new WaitCommand();
      case "logs" -> new LogsCommand();
      case "entries" -> new EntriesCommand();
      case "watch" -> new WatchCommand();
      case "ui" -> new UiCommand();
      case "playground" -> new PlaygroundCommand();
      case "events" -> new EventsCommand();
      case "explain" -> new ExplainCommand();
      case "doctor" -> new DoctorCommand();
      case "start" -> new StartCommand();
      case "stop" -> new StopCommand();
      case "kill" -> new KillCommand();
      case "pause" -> new PauseCommand();
      case "resume" -> new ResumeCommand();
      case "restart" -> new RestartCommand();
      case "power-loss" -> new PowerLossCommand();
      case "crash-loop" -> new CrashLoopCommand();
      case "exec" -> new ExecCommand();
      case "wipe" -> new WipeCommand();
      case "elect" -> new ElectCommand();
      case "kill-leader" -> new KillLeaderCommand();
      case "isolate" -> new IsolateCommand();
      case "transfer-leader" -> new TransferLeaderCommand();
      case "partition" -> new PartitionCommand();
      case "block" -> new BlockCommand();
      case "unblock" -> new UnblockCommand();
      case "heal" -> new HealCommand();
      case "fault" -> FaultCommand.create();
      case "node" -> NodeCommand.create();
      case "when" -> new WhenCommand();
      case "select" -> new SelectCommand();
      case "user" -> UserCommand.create();
      case "topic" -> TopicCommand.create();
      case "put" -> new PutCommand();
      case "get" -> new GetCommand();
      case "consume" -> new ConsumeCommand();
      case "peek" -> new PeekCommand();
      case "run" -> new RunCommand();
      case "demo" -> new DemoCommand();
      case "repl" -> new ReplCommand();
      case "chaos" -> ChaosCommand.create();
      case "maelstrom" -> MaelstromCommand.create();
      case "bench" -> BenchCommand.create();
      case "completion" -> new CompletionCommand();
      case "man" -> new ManCommand();
      case "version" -> new VersionCommand();
      case "help" -> new HelpCommand();
      default -> createHidden(name);
    };
  }

  /** Creates a command that only programs call. */
  private static Object createHidden(String name) {
    return switch (name) {
      case "complete" -> new CompleteCommand();
      case "sidecar" -> new SidecarCommand();
      case "clean-up" -> new CleanUpCommand();
      case "session" -> new SessionCommand();
      default -> throw new IllegalArgumentException(name);
    };
  }

  @Override
  public CommandSpec model() {
    return build(ALL).getCommandSpec();
  }

  @Override
  public CommandSpec model(List<String> words) {
    return build(branch(words)).getCommandSpec();
  }

  /** Runs a command line on the streams of the context. */
  public int run(List<String> words) {
    List<String> line = new ArrayList<>(words);
    if (!context.isShared() && skipGlobalOptions(words) == words.size() && hasCommandsOnStdin()) {
      line.add("repl");
    }
    return run(line, context.out(), context.err());
  }

  private boolean hasCommandsOnStdin() {
    return context.terminals().in() ? context.terminals().out() : context.hasInput();
  }

  @Override
  public boolean isUnread(PrintWriter out) {
    return ReaderWatch.hasEnded(out);
  }

  @Override
  public Optional<String> mistake(List<String> words, boolean isWhole) {
    List<String> line = usualForm(words);
    try {
      ParseResult parsed =
          built.computeIfAbsent(branch(line), this::build).parseArgs(line.toArray(String[]::new));
      checkArguments(parsed);
      return parsed.asCommandLineList().getLast().getCommand() instanceof WhenCommand waiting
              && !waiting.command().isEmpty()
          ? mistake(waiting.command(), isWhole)
          : Optional.empty();
    } catch (ParameterException e) {
      return isWhole || e instanceof UnmatchedArgumentException
          ? Optional.of(ErrorHandler.message(e))
          : Optional.empty();
    }
  }

  @Override
  public boolean wasMistaken(int exitCode) {
    return ranInvalidScript || (exitCode == ExitCode.USAGE.status() && !isExcused);
  }

  private List<String> usualForm(List<String> words) {
    List<String> line = new ArrayList<>(words);
    // Hints and examples begin with the name of the program, and people paste them into the shell.
    if (!line.isEmpty() && line.getFirst().equals("mqctl")) {
      line.removeFirst();
    }
    if (line.isEmpty() || line.equals(List.of("--version"))) {
      return List.of(line.isEmpty() ? "--help" : "version");
    }
    int first = line.contains("fault") ? skipGlobalOptions(line) : line.size();
    if (first + 2 < line.size() && line.subList(first, first + 2).equals(List.of("fault", "add"))) {
      FaultNames.ownCommand(line.get(first + 2))
          .ifPresent(command -> {
            line.subList(first, first + 3).clear();
            line.add(first, command);
          });
    }
    return List.copyOf(line);
  }

  @Override
  public int run(List<String> words, PrintWriter out, PrintWriter err) {
    List<String> line = usualForm(words);
    ranInvalidScript = false;
    isExcused = false;
    if (!context.enterCommand()) {
      err.println(
          "mqctl: commands are nested more than "
              + Context.MAX_NESTING
              + " deep; does a script run itself?");
      err.flush();
      return ExitCode.USAGE.status();
    }
    try {
      String branch = branch(line);
      isExcused = branch.equals("exec"); // Unless it throws, its exit code is that of its program.
      CommandLine root = built.computeIfAbsent(branch, this::build);
      root.setOut(out);
      root.setErr(err);
      boolean colored = context.style(out, line.contains("--no-color")).colored();
      root.setColorScheme(Help.defaultColorScheme(colored ? Ansi.ON : Ansi.OFF));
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
        new CommandRunner() {
          private volatile boolean wasMistaken;

          @Override
          public int run(List<String> words, PrintWriter out, PrintWriter err) {
            try (Context copy = context.copy()) {
              CommandTree tree = new CommandTree(copy);
              int exitCode = tree.run(words, out, err);
              wasMistaken = tree.wasMistaken(exitCode);
              return exitCode;
            }
          }

          @Override
          public boolean wasMistaken(int exitCode) {
            return wasMistaken;
          }

          @Override
          public Optional<String> mistake(List<String> words, boolean isWhole) {
            return new CommandTree(context).mistake(words, isWhole);
          }

          @Override
          public Optional<CommandRunner> forBackground() {
            return CommandTree.this.forBackground();
          }
        });
  }

  private String branch(List<String> words) {
    int first = skipGlobalOptions(words);
    String name = first < words.size() ? words.get(first) : ALL;
    return NAMES.contains(name) && !name.equals("help") ? name : ALL;
  }

  /** Returns the position of the first word that is no global option, or asks for help. */
  private int skipGlobalOptions(List<String> words) {
    if (words.isEmpty() || !words.getFirst().startsWith("-")) {
      return 0;
    }
    Map<String, OptionSpec> options =
        CommandSpec.forAnnotatedObject(new Root(context, CommandTree::new)).optionsMap();
    int position = 0;
    while (position < words.size()) {
      String[] parts = words.get(position).split("=", 2);
      OptionSpec option = options.get(parts[0]);
      if (option == null || option.usageHelp()) {
        break;
      }
      position += 1 + (parts.length == 1 ? option.arity().min() : 0);
    }
    return position;
  }

  private CommandLine build(String branch) {
    CommandLine root = new CommandLine(new Root(context, CommandTree::new));
    for (String name : branch.equals(ALL) ? NAMES : List.of(branch)) {
      root.addSubcommand(name, create(name));
    }
    root.getSubcommands().values().forEach(CommandTree::setHeadings);
    if (branch.equals(ALL)) {
      root.getCommandSpec().usageMessage().footer(exitCodes());
    }
    ErrorHandler errors = new ErrorHandler();
    root.setExecutionExceptionHandler((thrown, command, parsed) -> {
      ranInvalidScript =
          thrown instanceof ScriptException e
              && !e.isUnmet()
              && !Thread.currentThread().isInterrupted();
      // A line can be right although no cluster exists. Behind expect fail, it gets a warning.
      isExcused = command.getCommand() instanceof BaseCommand failed && failed.lacksCluster();
      return errors.handleExecutionException(thrown, command, parsed);
    });
    root.setParameterExceptionHandler(errors);
    root.setExecutionStrategy(CommandTree::execute);
    root.registerConverter(TimeSpan.class, TimeSpan::parse);
    root.registerConverter(Path.class, file -> Path.of(context.expandHome(file)));
    root.setCaseInsensitiveEnumValuesAllowed(true);
    root.setExpandAtFiles(false); // A word that begins with @ is that text.
    root.setUsageHelpAutoWidth(false);
    root.setHelpFactory(HelpPage::brief);
    Map<String, IHelpSectionRenderer> sections = new LinkedHashMap<>(root.getHelpSectionMap());
    sections.replaceAll((_, section) -> help -> Style.ownColors(section.render(help)));
    root.setHelpSectionMap(sections);
    return root;
  }

  /** With {@code --help}, picocli ignores an unknown command and describes its parent instead. */
  private static int execute(ParseResult parsed) {
    CommandLine last = parsed.asCommandLineList().getLast();
    List<String> unknown = last.getUnmatchedArguments();
    if (!last.getSubcommands().isEmpty()
        && !unknown.isEmpty()
        && !unknown.getFirst().startsWith("-")) {
      throw new UnmatchedArgumentException(last, unknown);
    }
    checkArguments(parsed);
    return new RunLast().execute(parsed);
  }

  /** Checks what the annotations of a command cannot say. */
  private static void checkArguments(ParseResult parsed) {
    UserWords.check(parsed);
    List<CommandLine> path = parsed.asCommandLineList();
    if (path.stream().noneMatch(CommandLine::isUsageHelpRequested)
        && path.getLast().getCommand() instanceof PutCommand put) {
      put.checkSource();
    }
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
