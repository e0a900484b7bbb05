package io.mq.ctl.cli.script;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.Commands;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.ScriptCluster;
import io.mq.ctl.cli.complete.Completions;
import io.mq.ctl.cli.complete.LiveValues;
import io.mq.ctl.cli.complete.LiveValues.Snapshot;
import io.mq.ctl.cli.shell.Shell;
import io.mq.ctl.cli.shell.TerminalLines;
import io.mq.ctl.cli.shell.TerminalLines.Prompt;
import io.mq.ctl.cli.shell.Tty;
import io.mq.ctl.cluster.script.CommandRunner;
import io.mq.ctl.cluster.script.Interpreter;
import io.mq.ctl.cluster.script.LineReader;
import io.mq.ctl.cluster.script.TextLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;

/** {@code mqctl repl}. */
@Command(
    name = "repl",
    description = {
      "Open a shell for mqctl commands",
      "",
      "On a terminal, ? shows how to begin, Tab completes commands, nodes and topics,",
      "Ctrl-C cancels the running command, and Ctrl-D or exit leaves the shell. Also",
      "reads commands from a pipe; the exit code is then that of the last command that",
      "failed."
    },
    footer = {"  mqctl repl", "  echo 'put orders hello' | mqctl repl"})
public final class ReplCommand extends BaseCommand {

  @Override
  protected ExitCode run() throws IOException {
    if (context().hasShell()) {
      note("This is the shell already.");
      return ExitCode.OK;
    }
    passOptionsOn();
    var _ = context().setFormat(format());
    Commands commands = commands(context());
    if (context().terminals().in()) {
      runOnTerminal(commands);
      return ExitCode.OK;
    }
    try (LineReader lines = new TextLines(context().in(), "")) {
      return ExitCode.of(run(commands, lines));
    }
  }

  private void runOnTerminal(Commands commands) throws IOException {
    try (LiveValues live = new LiveValues(context().clusters(), context()::cluster)) {
      TerminalLines.Settings settings =
          new TerminalLines.Settings(
              new Completions(commands.model(), live),
              () -> prompt(live.snapshot()),
              live::awaitRefresh,
              context().clusters().home().historyFile(),
              style().colored());
      try (Tty tty = Tty.open();
          TerminalLines lines = new TerminalLines(tty, settings)) {
        live.onChange(lines::redraw);
        context().setTty(tty, lines.input());
        context().setPrompt(lines::ask);
        note("Type ? for help, and exit to leave.");
        run(commands, lines);
      }
    }
  }

  private int run(CommandRunner runner, LineReader lines) throws IOException {
    Optional<ScriptCluster> outer = context().scriptCluster();
    try (ScriptCluster cluster = new ScriptCluster(context(), false);
        Interpreter interpreter = new Interpreter(runner, out(), err(), style()::narration)) {
      if (lines.isTyped()) { // So that a script can be pasted.
        context().setScriptCluster(Optional.of(cluster));
        interpreter.set("here", Path.of("").toAbsolutePath().toString());
      }
      return new Shell(interpreter, out(), err()).run(lines);
    } finally {
      context().setScriptCluster(outer);
    }
  }

  private static Prompt prompt(Snapshot snapshot) {
    if (snapshot.cluster().isEmpty()) {
      return new Prompt("mqctl", false);
    }
    String name = "mqctl " + snapshot.cluster().get();
    if (!snapshot.running()) {
      return new Prompt(name + " (down)", true);
    }
    return snapshot
        .leader()
        .map(leader -> new Prompt(name + " (" + leader.node() + ", t" + leader.term() + ")", false))
        .orElseGet(() -> new Prompt(name + " (no leader)", true));
  }
}
