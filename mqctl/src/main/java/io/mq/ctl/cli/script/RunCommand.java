package io.mq.ctl.cli.script;

import io.mq.ctl.cli.base.ErrorHandler;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Style;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.cluster.script.LineReader.Line;
import io.mq.ctl.cluster.script.Script;
import io.mq.ctl.cluster.script.ScriptException;
import io.mq.ctl.support.ClusterException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.PatternSyntaxException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl run}. */
@Command(
    name = "run",
    description = {
      "Run scripts of commands",
      "",
      "Checks a file for typos first. Stops at the first command that fails, and prints",
      "its line, what was expected and what happened.",
      "",
      "Besides commands, a script may contain:",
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
      "Several scripts run in turn, even if one fails. A table then says which passed.",
      "To record a script: asciinema rec -c 'mqctl run FILE' talk.cast"
    },
    footer = {
      "  mqctl run examples/demos/failover.mq",
      "  mqctl run examples/demos/*.mq",
      "  mqctl run --step examples/demos/partition.mq     waits before each command",
      "  mqctl run -                                      reads from stdin"
    })
public final class RunCommand extends ScriptCommand {

  @Parameters(arity = "1..*", paramLabel = "SCRIPT", description = "Files, or - for stdin")
  List<String> names;

  @Option(
      names = "--step",
      description = "Wait for Enter before each command; q and Enter ends the script")
  boolean step;

  @Override
  protected ExitCode run() throws Exception {
    List<String> scripts = new ArrayList<>();
    for (String name : names) {
      scripts.addAll(expand(context().expandHome(name)));
    }
    if (step && scripts.contains(STDIN)) {
      throw ClusterException.usage("--step reads from stdin; pass the script as a file.");
    }
    if (scripts.size() > 1 && scripts.contains(STDIN)) {
      throw ClusterException.usage("stdin must be the only script; got " + scripts.size() + ".");
    }
    passOptionsOn();
    BufferedReader keys = keys();
    if (scripts.size() > 1) {
      return runAll(scripts, keys);
    }
    var _ = run(scripts.getFirst(), keys);
    return ExitCode.OK;
  }

  /** Returns the scripts that a name stands for. Our own shell leaves a star to this command. */
  private static List<String> expand(String name) throws IOException {
    Path path = Path.of(name);
    if (name.equals(STDIN) || Files.exists(requireFile(path))) {
      return List.of(name);
    }
    List<String> found = new ArrayList<>();
    Path folder = path.resolveSibling("");
    if (name.contains("*") && Files.isDirectory(folder)) {
      try (DirectoryStream<Path> files =
          Files.newDirectoryStream(folder, path.getFileName().toString())) {
        files.forEach(file -> found.add(file.toString()));
      } catch (PatternSyntaxException e) {
        throw new NoSuchFileException(name);
      }
    }
    found.removeIf(file -> Path.of(file).getFileName().toString().startsWith("."));
    if (found.isEmpty()) {
      throw new NoSuchFileException(name);
    }
    return found.stream().sorted().toList();
  }

  private ExitCode runAll(List<String> scripts, BufferedReader keys) throws InterruptedException {
    Optional<String> cluster = context().cluster();
    Table table = new Table("script", "result");
    int passed = 0;
    boolean hasFailed = false;
    boolean isStopped = false;
    for (String script : scripts) {
      String result = "not run";
      if (!isStopped) {
        note("== " + script);
        context().setCluster(cluster); // The previous script may have selected another one.
        try {
          isStopped = !run(script, keys);
          result = isStopped ? "stopped" : "passed";
          passed += isStopped ? 0 : 1;
        } catch (ScriptException | ClusterException | IOException e) {
          if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedException();
          }
          ErrorHandler.print(e, err());
          result = "failed";
          hasFailed = true;
        }
      }
      table.add(script, result);
    }
    printer().rows(table);
    note(passed + " of " + count(scripts.size(), "script") + " passed.");
    return hasFailed ? ExitCode.FAILED : ExitCode.OK;
  }

  /** Returns false if the user has ended the script early. */
  private boolean run(String script, BufferedReader keys) throws IOException {
    PrintWriter err = err();
    Consumer<String> echo =
        line -> {
          if (step || !isQuiet()) {
            err.println(forAudience(Style.escaped(line)));
            err.flush();
          }
        };
    Script.Pause pause = line -> !step || waitForEnter(keys, err, line);
    return play(script, commands(context()), echo, pause, out(), err);
  }

  private static boolean waitForEnter(BufferedReader in, PrintWriter err, Line line)
      throws IOException {
    boolean stop = !proceeds(in);
    if (stop) {
      err.println("Stopped before " + line.place() + ".");
    }
    return !stop;
  }
}
