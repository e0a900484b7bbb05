package io.mq.ctl.cli.help;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.cli.CommandTree;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.help.CompletionCommand.Shell;
import io.mq.ctl.cli.output.Terminals;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the scripts in their shells. */
class CompletionScriptTest {

  @TempDir private Path folder;

  private static String script(Shell shell) {
    StringWriter printed = new StringWriter();
    PrintWriter out = new PrintWriter(printed);
    Context context =
        new Context(Map.of(), InputStream.nullInputStream(), out, out, Terminals.NONE);
    assertEquals(0, new CommandTree(context).run(List.of("completion", shell.name())));
    return printed.toString();
  }

  private String run(String... command) throws Exception {
    Path output = folder.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    assertTrue(process.waitFor(120, TimeUnit.SECONDS), "does not end");
    return Files.readString(output, StandardCharsets.UTF_8).strip();
  }

  /** Creates a fake mqctl that answers the queries of the scripts. */
  private void mqctl() throws Exception {
    Path program = folder.resolve("mqctl");
    Files.writeString(
        program,
        """
        #!/bin/sh
        case "$*" in
          'complete -- cluster u') printf 'up\\tStart: all\\nuse\\tSet\\n' ;;
          'complete -- status --output = js') printf 'json\\t\\n' ;;
          'complete -- status --output=js') printf -- '--output=json\\t\\n' ;;
          'complete -- kill n1,l') printf 'n1,leader\\tselector\\n' ;;
          'complete -- get ') printf 'orders\\ttopic\\ntwo words\\ttopic\\n' ;;
          'complete -- run st') printf ':files\\t\\n' ;;
        esac
        """);
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    Files.createFile(folder.resolve("story.mq"));
  }

  /** Returns the completions of bash for a line, given as bash splits it. */
  private String offered(String... words) throws Exception {
    StringBuilder line = new StringBuilder("./mqctl");
    for (String word : words) {
      line.append(" '").append(word).append("'");
    }
    Path test = folder.resolve("test.bash");
    Files.writeString(
        test,
        "set -u\n"
            + script(Shell.BASH)
            + "COMP_WORDS=("
            + line
            + ")\n"
            + "COMP_CWORD=$((${#COMP_WORDS[@]} - 1))\n"
            + "_mqctl\n"
            + "printf '%s\\n"
            + "' \"${COMPREPLY[@]-}\"\n");
    return run("bash", "--norc", test.toString()).replace('\n', ' ');
  }

  @Test
  void bash_asks_mqctl() throws Exception {
    mqctl();
    assertEquals("up use", offered("cluster", "u"));
    assertEquals("json", offered("status", "--output", "=", "js"));
    assertEquals("n1,leader", offered("kill", "n1,l"));
    assertEquals("orders two\\ words", offered("get", ""));
    assertEquals("story.mq", offered("run", "st"));
    assertEquals("", offered("put", "orders", "x"));
  }

  @ParameterizedTest
  @EnumSource(Shell.class)
  void scripts_are_valid_in_every_shell(Shell shell) throws Exception {
    String name = shell.name().toLowerCase(Locale.ROOT);
    RequiredProgram.find(name);
    Path file = folder.resolve("script." + name);
    Files.writeString(file, script(shell));
    assertEquals("", run(name, "-n", file.toString()));
  }

  @Test
  void fish_completes_the_same() throws Exception {
    RequiredProgram.find("fish");
    mqctl();
    Path file = folder.resolve("script.fish");
    Files.writeString(file, script(Shell.FISH));
    String ask =
        "set PATH . $PATH; source script.fish; complete -C 'mqctl cluster u'; complete -C 'mqctl"
            + " kill n1,l'; complete -C 'mqctl status --output=js'; complete -C 'mqctl get ';"
            + " complete -C 'mqctl run st'";
    assertEquals(
        List.of("up", "use", "n1,leader", "--output=json", "orders", "two words", "story.mq"),
        run("fish", "--no-config", "-c", ask)
            .lines()
            .map(line -> line.replaceFirst("\t.*", ""))
            .toList());
  }
}
