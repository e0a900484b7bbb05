package io.mq.ctl.cli.script;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.base.ScriptCluster;
import io.mq.ctl.cli.output.Printer.Format;
import io.mq.ctl.cluster.script.CommandRunner;
import io.mq.ctl.cluster.script.Interpreter;
import io.mq.ctl.cluster.script.LineReader;
import io.mq.ctl.cluster.script.Script;
import io.mq.ctl.cluster.script.ScriptException;
import io.mq.ctl.cluster.script.TextLines;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Base class of the commands that run scripts. */
abstract class ScriptCommand extends BaseCommand {

  static final String STDIN = "-";

  boolean isDemo() {
    return false;
  }

  /** Checks and runs a script. Returns false if the user has ended it early. */
  final boolean play(
      String script,
      CommandRunner runner,
      Consumer<String> echo,
      Script.Pause pause,
      PrintWriter out,
      PrintWriter err)
      throws IOException {
    InputStream file =
        script.equals(STDIN) ? context().in() : Files.newInputStream(requireFile(Path.of(script)));
    // Scripts run without confirmation.
    Function<String, Optional<String>> outerPrompt = context().setPrompt(Context.UNATTENDED);
    Optional<ScriptCluster> outerCluster = context().scriptCluster();
    Format outerFormat = context().setFormat(Format.TABLE);
    try (ScriptCluster cluster = new ScriptCluster(context(), isDemo());
        LineReader lines = new TextLines(file, script);
        Interpreter interpreter = new Interpreter(runner, out, err, style()::narration)) {
      context().setScriptCluster(Optional.of(cluster));
      interpreter.set("here", folder(script));
      Script whole = new Script(interpreter, echo, pause);
      // A pipe can be read only once, and its writer may wait for the results of its first lines.
      if (!script.equals(STDIN) && Files.isRegularFile(Path.of(script))) {
        try (LineReader ahead = new TextLines(Files.newInputStream(Path.of(script)), script)) {
          whole.check(ahead);
        }
      }
      try {
        return whole.run(lines);
      } catch (ScriptException e) {
        if (!Thread.currentThread().isInterrupted()) {
          cluster.keepHistory().stream().flatMap(String::lines).forEach(this::note);
        }
        throw e;
      }
    } finally {
      context().setScriptCluster(outerCluster);
      context().setPrompt(outerPrompt);
      var _ = context().setFormat(outerFormat);
      out.flush();
      err.flush();
    }
  }

  private static String folder(String script) {
    Path file = script.equals(STDIN) ? Path.of("stdin") : Path.of(script);
    return file.toAbsolutePath().getParent().toString();
  }

  final BufferedReader keys() {
    return new BufferedReader(new InputStreamReader(context().in(), StandardCharsets.UTF_8));
  }

  /** Waits for Enter. Returns false after q, or at the end of the input. */
  static boolean proceeds(BufferedReader keys) throws IOException {
    String answer = keys.readLine();
    return answer != null && !answer.strip().equals("q");
  }
}
