package io.mq.ctl.cli;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi.Text;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The help of a command. It describes the global options only for {@code mqctl} itself. */
final class HelpPage extends Help {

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

  /** The commands that most people need. The help of {@code mqctl} itself begins with them. */
  private static final List<String> COMMON =
      List.of(
          "cluster up",
          "status",
          "kill-leader",
          "partition",
          "heal",
          "put",
          "get",
          "run",
          "chaos search",
          "cluster down");

  HelpPage(CommandSpec command, ColorScheme colors) {
    super(command, colors);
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

  @Override
  public String description(Object... params) {
    String description = super.description(params);
    return commandSpec().parent() == null ? description + commonCommands() : description;
  }

  private String commonCommands() {
    StringBuilder list = new StringBuilder("%nCommon commands:%n".formatted());
    for (String name : COMMON) {
      CommandLine command = commandSpec().commandLine();
      for (String word : name.split(" ", -1)) {
        command = command == null ? null : command.getSubcommands().get(word);
      }
      // A tree that was built for one command line has only that branch.
      if (command != null) {
        String summary = command.getCommandSpec().usageMessage().description()[0];
        list.append("  %-17s%s%n".formatted(name, summary));
      }
    }
    return list.toString();
  }

  @Override
  public String optionListHeading(Object... params) {
    return ownOptions().isEmpty() ? "" : super.optionListHeading(params);
  }

  @Override
  public String optionList() {
    String own = optionListExcludingGroups(ownOptions());
    return ownOptions().size() == commandSpec().options().size()
        ? own
        : own + "%nGlobal options such as --cluster and --output: see mqctl --help%n".formatted();
  }

  @Override
  public String commandList() {
    String list = super.commandList();
    if (commandSpec().parent() == null) {
      for (Map.Entry<String, String> heading : HEADINGS.entrySet()) {
        String line = "(?m)^(?=  (\\x1b\\[[0-9;]*m)*" + heading.getKey() + "(?![\\w-]))";
        list = list.replaceFirst(line, "%n%s:%n".formatted(heading.getValue()));
      }
    }
    return list;
  }
}
