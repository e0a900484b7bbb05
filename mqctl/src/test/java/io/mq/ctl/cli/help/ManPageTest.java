package io.mq.ctl.cli.help;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cli.CommandTree;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Terminals;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class ManPageTest {

  private static final List<String> MACROS =
      List.of(".TH", ".SH", ".SS", ".TP", ".B", ".I", ".nf", ".fi");

  private static final CommandSpec MODEL = model();
  private static final String PAGE = ManPage.of(model(), "mqctl 1");

  private static CommandSpec model() {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    return new CommandTree(
            new Context(Map.of(), InputStream.nullInputStream(), nowhere, nowhere, Terminals.NONE))
        .model();
  }

  @Test
  void contains_every_visible_command() {
    check(MODEL, PAGE);
  }

  private static void check(CommandSpec command, String page) {
    for (CommandLine below : command.subcommands().values()) {
      CommandSpec spec = below.getCommandSpec();
      String heading = ".SS " + spec.qualifiedName().replace("-", "\\-") + "\n";
      boolean leaf = spec.subcommands().isEmpty();
      assertEquals(leaf && !spec.usageMessage().hidden(), page.contains(heading), heading);
      check(spec, page);
    }
  }

  @Test
  void text_never_looks_like_a_roff_request() {
    for (String line : PAGE.lines().toList()) {
      assertTrue(!line.startsWith("'"), line);
      assertTrue(!line.startsWith(".") || MACROS.contains(line.split(" ")[0]), line);
    }
  }

  @Test
  void contains_exit_codes_and_global_options() {
    for (ExitCode code : ExitCode.values()) {
      assertTrue(PAGE.contains("  " + code.status() + "  " + code.meaning()), code.meaning());
    }
    assertEquals(
        1, PAGE.split("\\\\-\\\\-output=FORMAT", -1).length - 1, "once, not in every command");
  }
}
