package io.mq.ctl.cli.help;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The manual's list of all commands is made from their help, below an introduction of its own. */
class CommandListTest {

  private static final Path PAGE = Path.of("../docs/start/mqctl.md");

  @Test
  void the_manual_lists_every_command_as_its_help_describes_it() throws IOException {
    String page = Files.readString(PAGE);
    StringBuilder expected = new StringBuilder(page.substring(0, page.indexOf("\n## ")));
    for (CommandSpec command : visibleBelow(ManPageTest.model())) {
      String heading = HelpPage.HEADINGS.get(command.name());
      if (heading != null) {
        expected.append("\n## %s\n\n| command | what it does |\n|---|---|\n".formatted(heading));
      }
      addRows(command, expected);
    }

    if (Boolean.getBoolean("commands.write")) {
      Files.writeString(PAGE, expected);
    }
    assertEquals(
        expected.toString(), Files.readString(PAGE), "write it with -Dcommands.write=true");
  }

  private static void addRows(CommandSpec command, StringBuilder table) {
    List<CommandSpec> below = visibleBelow(command);
    if (below.isEmpty()) {
      String summary = command.usageMessage().description()[0].formatted().replace("|", "\\|");
      table.append("| `%s` | %s |\n".formatted(command.qualifiedName(), summary));
    }
    below.forEach(it -> addRows(it, table));
  }

  private static List<CommandSpec> visibleBelow(CommandSpec command) {
    return command.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(it -> !it.usageMessage().hidden())
        .toList();
  }
}
