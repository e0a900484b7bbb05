package io.mq.ctl.cli.script;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Escape;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl demo}. */
@Command(
    name = "demo",
    description = {
      "List the demos, or play one",
      "",
      "A demo starts a cluster of its own, breaks it, and explains what happens. It",
      "fails if the cluster does something else. Your clusters are left alone."
    },
    footer = {"  mqctl demo", "  mqctl demo figure8", "  mqctl demo partition --step"})
public final class DemoCommand extends ScriptCommand {

  private static final String FOLDER = "examples/demos";
  private static final String SUFFIX = ".mq";

  /** The names of the demos. */
  static final class Names implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return demos().iterator();
    }
  }

  /** The user has answered q. */
  private static final class Stopped extends RuntimeException {}

  @Parameters(
      arity = "0..1",
      paramLabel = "DEMO",
      completionCandidates = Names.class,
      description = "Demo to play (default: list them)")
  String name;

  @Option(
      names = "--step",
      description = "Wait for Enter before each command; q and Enter ends the demo")
  boolean step;

  /** Returns the checkout or the archive, which keeps its programs one folder further down. */
  private static Path top() {
    Path home = Path.of(System.getProperty("mq.home", "")).toAbsolutePath().normalize();
    return Files.isDirectory(home.resolve(FOLDER)) || !home.endsWith("lib")
        ? home
        : home.getParent();
  }

  private static List<String> demos() {
    return Stream.ofNullable(top().resolve(FOLDER).toFile().list())
        .flatMap(Stream::of)
        .filter(file -> file.endsWith(SUFFIX) && !file.startsWith("."))
        .map(file -> file.substring(0, file.length() - SUFFIX.length()))
        .sorted()
        .toList();
  }

  private static Path file(String demo) {
    return top().resolve(FOLDER).resolve(demo + SUFFIX);
  }

  @Override
  protected ExitCode run() throws IOException {
    List<String> demos = demos();
    if (demos.isEmpty()) {
      throw ClusterException.failed(
          "there are no demos in " + top().resolve(FOLDER) + "; copy that folder from a release.");
    }
    if (name == null) {
      list(demos);
    } else if (demos.contains(name)) {
      present();
    } else {
      throw ClusterException.usage(
          "there is no demo " + name + "; choose one of " + String.join(", ", demos) + ".");
    }
    return ExitCode.OK;
  }

  @Override
  boolean isDemo() {
    return true;
  }

  private void list(List<String> demos) throws IOException {
    Table table = new Table("demo", "shows");
    for (String demo : demos) {
      table.add(
          demo,
          Files.readString(file(demo)).lines().findFirst().orElse("").replaceFirst("^# *", ""));
    }
    printer().rows(table);
    if (isTable()) {
      note("To play one, run mqctl demo " + demos.getFirst() + ".");
    }
  }

  private void present() throws IOException {
    passOptionsOn();
    if (step) {
      note("Press Enter to run each command, or q and Enter to stop.\n");
    }
    BufferedReader keys = keys();
    Presenter presenter =
        new Presenter(commands(context()), words -> announce(words, keys), out(), err());
    // Of the transcript, only the gap before a narration remains.
    Consumer<String> gaps =
        line -> {
          if (line.isEmpty()) {
            out().println();
          }
        };
    try {
      var _ = play(file(name).toString(), presenter, gaps, presenter, out(), err());
    } catch (Stopped e) {
      note("Stopped the demo.");
    }
  }

  private void announce(List<String> words, BufferedReader keys) {
    out()
        .print(
            words.stream()
                .filter(word -> !word.equals("--temporary")) // Only a script can use it.
                .map(word -> Escape.shell(word.replace(top() + "/", "")))
                .collect(Collectors.joining(" ", "$ mqctl ", "")));
    // On a terminal, the user's Enter ends the line.
    out().print(step && context().terminals().in() && context().terminals().out() ? " " : "\n");
    out().flush();
    try {
      if (step && !proceeds(keys)) {
        throw new Stopped();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
