package io.mq.ctl.cli.help;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi.Text;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The help of a command: brief for {@code --help}, and whole for {@code help --all} and the manual
 * page. It describes the global options only in the whole help of {@code mqctl} itself.
 */
public final class HelpPage extends Help {

  private static final String LEARN_MORE =
      """

      Learn more:
        help COMMAND     Describe a command
        help faults      List the faults, and which of them work on this cluster
        help --all       List all commands, global options and exit codes
      """;

  /** Headings in the list of all commands, by the command that follows each. */
  private static final Map<String, String> HEADINGS =
      Map.of(
          "cluster", "Run a cluster",
          "topic", "Use its queues",
          "status", "Watch it",
          "kill", "Break its nodes",
          "elect", "Change or break its leader",
          "isolate", "Break its network and disks",
          "chaos", "Test and measure it",
          "run", "Write scripts",
          "help", "Learn more");

  private final boolean isBrief;

  private HelpPage(CommandSpec command, ColorScheme colors, boolean isBrief) {
    super(command, colors);
    this.isBrief = isBrief;
  }

  /** Returns the help with only the {@link Everyday} commands and options. */
  public static Help brief(CommandSpec command, ColorScheme colors) {
    return new HelpPage(command, colors, true);
  }

  /** Returns the text of the help that leaves nothing out. */
  static String whole(CommandLine command, ColorScheme colors) {
    command.setHelpFactory((spec, scheme) -> new HelpPage(spec, scheme, false));
    try {
      return command.getUsageMessage(colors);
    } finally {
      command.setHelpFactory(HelpPage::brief);
    }
  }

  private boolean isFrontPage() {
    return isBrief && commandSpec().parent() == null;
  }

  private List<OptionSpec> ownOptions() {
    return commandSpec().options().stream().filter(option -> !option.inherited()).toList();
  }

  /** Lists only the required options, because the others follow below. */
  @Override
  protected Text createDetailedSynopsisOptionsText(
      Collection<ArgSpec> done, Comparator<OptionSpec> order, boolean clusterFlags) {
    List<OptionSpec> required = ownOptions().stream().filter(OptionSpec::required).toList();
    String others = required.size() < ownOptions().size() ? " [OPTIONS]" : "";
    return ansi().new Text(others, colorScheme())
        .concat(super.createDetailedSynopsisOptionsText(done, required, order, clusterFlags));
  }

  /** Leaves out the other names of a fault. */
  @Override
  public Text commandNamesText(String separator) {
    return colorScheme().commandText(commandSpec().name());
  }

  /** Picocli measures the column by the keys, which include the other names. */
  @Override
  public String commandList(Map<String, Help> commands) {
    Map<String, Help> byName = new LinkedHashMap<>();
    commands.values().forEach(help -> byName.put(help.commandSpec().name(), help));
    return super.commandList(byName);
  }

  @Override
  public String description(Object... params) {
    return super.description(params) + (isFrontPage() ? everydayCommands() : "");
  }

  private String everydayCommands() {
    StringBuilder list = new StringBuilder();
    for (Everyday.Group group : Everyday.COMMANDS) {
      list.append("%n%s:%n".formatted(group.heading()));
      for (String name : group.commands()) {
        CommandLine command = commandSpec().commandLine();
        for (String word : name.split(" ", -1)) {
          command = command == null ? null : command.getSubcommands().get(word);
        }
        // A tree that was built for one command line has only that branch.
        if (command != null) {
          list.append(row(command.getCommandSpec()));
        }
      }
    }
    return list.toString();
  }

  @Override
  public String optionListHeading(Object... params) {
    return isFrontPage() || ownOptions().isEmpty() ? "" : super.optionListHeading(params);
  }

  @Override
  public String optionList() {
    if (isFrontPage()) {
      return "";
    }
    List<OptionSpec> visible = ownOptions().stream().filter(option -> !option.hidden()).toList();
    List<OptionSpec> shown = isBrief ? Everyday.among(visible, commandSpec()) : visible;
    String list = optionListExcludingGroups(shown);
    if (commandSpec().parent() == null) {
      return list;
    }
    String path = commandSpec().qualifiedName().replaceFirst("^mqctl ", "");
    int more = visible.size() - shown.size();
    return list
        + (more == 0 ? "" : "%n%d more options: see mqctl help --all %s".formatted(more, path))
        + "%nGlobal options such as --cluster and --output: see mqctl help --all%n".formatted();
  }

  @Override
  public String footerHeading(Object... params) {
    return isFrontPage() ? "" : super.footerHeading(params);
  }

  @Override
  public String footer(Object... params) {
    return isFrontPage() ? LEARN_MORE : super.footer(params);
  }

  @Override
  public String commandList() {
    if (commandSpec().parent() != null) {
      return super.commandList();
    }
    StringBuilder list = new StringBuilder();
    for (CommandSpec command : isBrief ? List.<CommandSpec>of() : visibleBelow(commandSpec())) {
      if (HEADINGS.containsKey(command.name())) {
        list.append("%n%s:%n".formatted(HEADINGS.get(command.name())));
      }
      list.append(row(command));
      visibleBelow(command).forEach(subcommand -> list.append(row(subcommand)));
    }
    return list.toString();
  }

  private static List<CommandSpec> visibleBelow(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(command -> !command.usageMessage().hidden())
        .toList();
  }

  private static String row(CommandSpec command) {
    return "  %-15s  %s%n"
        .formatted(
            command.qualifiedName().replaceFirst("^mqctl ", ""),
            command.usageMessage().description()[0]);
  }
}
