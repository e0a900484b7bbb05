package io.mq.ctl.cli.help;

import java.util.LinkedHashSet;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes the manual page in roff. It contains the whole help of every command. */
final class ManPage {

  private static final String ENVIRONMENT_AND_FILES =
      """
      .SH ENVIRONMENT
      .TP
      .B MQ_CLUSTER
      Cluster for commands without \\-\\-cluster
      .TP
      .B NO_COLOR
      Disables colors if set
      .TP
      .B MQ_JAVA_HOME, MQ_JAVA_OPTS
      JDK to use, and more options for it
      .TP
      .B MQNODE
      Program to start as a node
      .SH FILES
      .TP
      .I $XDG_STATE_HOME/mqctl
      Clusters with their data, and the shell history (default: ~/.local/state/mqctl)
      """;

  private final StringBuilder page = new StringBuilder();

  private ManPage() {}

  /** Returns the page. Removes the global options from all commands but {@code mqctl} itself. */
  static String of(CommandSpec root, String version) {
    ManPage man = new ManPage();
    man.page.append(".TH MQCTL 1 \"\" \"").append(escape(version)).append("\" \"\"\n.SH NAME\n");
    man.page.append("mqctl \\- start a cluster, break it on purpose and prove what happened\n");
    man.help("SH DESCRIPTION", root);
    man.page.append(".SH COMMANDS\n");
    man.commands(root);
    return man.page.append(ENVIRONMENT_AND_FILES).toString();
  }

  private void commands(CommandSpec parent) {
    for (CommandLine subcommand : new LinkedHashSet<>(parent.subcommands().values())) {
      CommandSpec command = subcommand.getCommandSpec();
      if (!command.usageMessage().hidden() && command.subcommands().isEmpty()) {
        List.copyOf(command.options()).stream()
            .filter(OptionSpec::inherited)
            .forEach(command::remove);
        help("SS " + escape(command.qualifiedName()), command);
      }
      commands(command);
    }
  }

  private void help(String heading, CommandSpec command) {
    page.append('.').append(heading).append("\n.nf\n");
    for (String line :
        HelpPage.whole(command.commandLine(), Help.defaultColorScheme(Ansi.OFF)).lines().toList()) {
      // Must not look like a roff request.
      page.append(line.startsWith(".") || line.startsWith("'") ? "\\&" : "");
      page.append(escape(line)).append('\n');
    }
    page.append(".fi\n");
  }

  private static String escape(String text) {
    return text.replace("\\", "\\e").replace("-", "\\-");
  }
}
