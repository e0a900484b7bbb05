package io.mq.ctl.cli.script;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.ScriptCluster;
import io.mq.ctl.script.Interpreter;
import io.mq.ctl.script.LineReader;
import io.mq.ctl.script.LineReader.Line;
import io.mq.ctl.script.Recording;
import io.mq.ctl.script.Script;
import io.mq.ctl.script.TextLines;
import io.mq.ctl.support.ClusterException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl run}. */
@Command(
    name = "run",
    description = {
      "Run a script of commands",
      "",
      "Stops at the first command that fails and prints its line, what was expected and",
      "what happened. Besides commands, a script may contain:",
      "",
      "  say TEXT, echo TEXT, sleep TIME     # starts a comment",
      "  let NAME COMMAND                    sets {NAME} to the output of the command;",
      "                                      {here} is the folder of the script",
      "  repeat N COMMAND                    {i} is the counter; also repeat 101..200",
      "  expect \"TEXT\" COMMAND               expects exactly this output; also expect",
      "                                      contains \"TEXT\", fail or exit N",
      "  within TIME COMMAND                 repeats the command until it succeeds",
      "  timeout TIME COMMAND                fails if the command takes longer",
      "  background COMMAND                  continues while the command runs",
      "  wait background                     waits for all background commands",
      "",
      "To record a script: asciinema rec -c 'mqctl run FILE' talk.cast"
    },
    footer = {
      "  mqctl run examples/demos/failover.mq",
      "  mqctl run --step examples/demos/partition.mq     waits before each command",
      "  mqctl run -                                      reads from stdin"
    })
public final class RunCommand extends BaseCommand {

  private static final String STDIN = "-";

  @Parameters(paramLabel = "SCRIPT", description = "File, or - for stdin")
  String script;

  @Option(
      names = "--step",
      description = "Wait for Enter before each command; q and Enter ends the script")
  boolean step;

  @Option(names = "--record", paramLabel = "FILE", hidden = true, description = "Deprecated")
  Path record;

  @Override
  protected ExitCode run() throws Exception {
    if (step && script.equals(STDIN)) {
      throw ClusterException.usage("--step reads from stdin; pass the script as a file.");
    }
    passOptionsOn();
    if (record == null) {
      return run(out(), err());
    }
    if (Files.exists(record)
        && Files.exists(Path.of(script))
        && Files.isSameFile(record, Path.of(script))) {
      throw ClusterException.usage("--record would overwrite the script " + script + ".");
    }
    note("--record is deprecated; use asciinema rec -c 'mqctl run FILE'.");
    try (Recording recording = new Recording(record, script, context().environment())) {
      return run(recording.tee(out()), recording.tee(err()));
    }
  }

  private ExitCode run(PrintWriter out, PrintWriter err) throws IOException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(context().in(), StandardCharsets.UTF_8));
    InputStream file =
        script.equals(STDIN) ? context().in() : Files.newInputStream(requireFile(Path.of(script)));
    Optional<PrintWriter> echo = isQuiet() && !step ? Optional.empty() : Optional.of(err);
    Script.Pause pause = line -> !step || waitForEnter(in, err, line);
    // Scripts run without confirmation.
    Function<String, Optional<String>> outerPrompt = context().setPrompt(Context.UNATTENDED);
    Optional<ScriptCluster> outerCluster = context().scriptCluster();
    try (ScriptCluster cluster = new ScriptCluster(context());
        LineReader lines = new TextLines(file, script);
        Interpreter interpreter =
            new Interpreter(commands(context()), out, err, style()::narration)) {
      context().setScriptCluster(Optional.of(cluster));
      interpreter.set("here", folder());
      new Script(interpreter, echo, pause).run(lines);
    } finally {
      context().setScriptCluster(outerCluster);
      context().setPrompt(outerPrompt);
      out.flush();
      err.flush();
    }
    return ExitCode.OK;
  }

  private String folder() {
    Path file = script.equals(STDIN) ? Path.of("stdin") : Path.of(script);
    return file.toAbsolutePath().getParent().toString();
  }

  private static boolean waitForEnter(BufferedReader in, PrintWriter err, Line line)
      throws IOException {
    String answer = in.readLine();
    boolean stop = answer == null || answer.strip().equals("q");
    if (stop) {
      err.println("Stopped before " + line.place() + ".");
    }
    return !stop;
  }
}
