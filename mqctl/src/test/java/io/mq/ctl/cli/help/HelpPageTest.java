package io.mq.ctl.cli.help;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.cli.CommandTree;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.complete.Completions;
import io.mq.ctl.cli.output.Terminals;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Help is short, and the rest is one command away. */
class HelpPageTest {

  private final StringWriter printed = new StringWriter();
  private CommandTree tree;

  @BeforeEach
  void build_the_commands(@TempDir Path state) {
    PrintWriter out = new PrintWriter(printed);
    Map<String, String> environment = Map.of("XDG_STATE_HOME", state.toString());
    tree =
        new CommandTree(
            new Context(environment, InputStream.nullInputStream(), out, out, Terminals.NONE));
  }

  private String mqctl(String line) {
    printed.getBuffer().setLength(0);
    int _ = tree.run(List.of(line.strip().split(" +", -1)));
    return printed.toString();
  }

  private static Stream<CommandSpec> below(CommandSpec command) {
    return Stream.concat(
        Stream.of(command),
        command.subcommands().values().stream()
            .distinct()
            .flatMap(each -> below(each.getCommandSpec())));
  }

  @Test
  void the_front_page_fits_40_lines_of_80_columns() {
    String help = mqctl("--help");

    assertTrue(help.lines().count() <= 40, help);
    assertTrue(help.lines().allMatch(line -> line.length() <= 80), help);
  }

  @Test
  void every_help_fits_55_lines_and_says_how_to_see_what_it_leaves_out() {
    for (CommandSpec command : below(tree.model()).toList()) {
      String path = command.qualifiedName().substring("mqctl".length());
      String whole = mqctl("help --all" + path);
      String brief = mqctl("help" + path);

      assertTrue(brief.lines().count() <= 55, brief);
      assertTrue(brief.equals(whole) || brief.contains("help --all" + path), brief);
      command.options().stream()
          .filter(option -> !option.hidden() && !option.inherited())
          .forEach(option -> assertTrue(whole.contains(option.longestName()), whole));
    }
  }

  @Test
  void the_list_of_all_commands_has_subcommands_but_no_aliases() {
    String help = mqctl("help --all");

    assertTrue(help.contains("\n  cluster up  ") && help.contains("\n  chaos shrink  "), help);
    assertFalse(help.contains("sidecar") || help.contains("cluster status"), help);
    assertTrue(help.contains("\n  when  ") && !help.contains("\n  wait  "), help);
  }

  @Test
  void the_everyday_commands_and_options_exist() {
    String help = mqctl("--help");
    Everyday.COMMANDS.stream()
        .flatMap(group -> group.commands().stream())
        .forEach(name -> assertTrue(help.contains("\n  " + name + "  "), name));
    Everyday.OPTIONS.forEach((name, options) -> {
      CommandSpec command =
          below(tree.model())
              .filter(each -> each.qualifiedName().equals(name))
              .findFirst()
              .orElseThrow();
      List<OptionSpec> shown = Everyday.among(command.options(), command);
      assertEquals(options.split(" ", -1).length, shown.size(), name);
      assertTrue(command.options().stream().filter(OptionSpec::required).allMatch(shown::contains));
    });
  }

  @Test
  void lists_help_and_completion_have_one_name_for_each_fault() {
    List<String> offered =
        new Completions(tree.model(), new Completions.Names() {})
            .next(List.of("fault", "add"), "").stream().map(Completions.Completion::word).toList();
    String lists = mqctl("fault add --help") + mqctl("fault add") + mqctl("help faults") + offered;

    assertEquals(offered.stream().distinct().toList(), offered);
    for (FaultKind kind : FaultCatalog.all()) {
      assertTrue(lists.contains("\n  " + kind + " "), kind.name());
      FaultNames.others(kind).stream()
          .filter(other -> other.contains("-"))
          .forEach(other -> assertFalse(lists.contains(other), other));
    }
  }

  @Test
  void the_list_of_faults_begins_with_those_that_work() {
    String[] parts = mqctl("help faults").split("Faults for other clusters:", -1);

    assertTrue(parts[0].contains("  partition ") && !parts[0].contains("  vanish "), parts[0]);
    assertTrue(parts[1].contains("  vanish "), parts[1]);
  }
}
