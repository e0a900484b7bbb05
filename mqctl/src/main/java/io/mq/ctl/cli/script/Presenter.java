package io.mq.ctl.cli.script;

import io.mq.ctl.cluster.script.CommandRunner;
import io.mq.ctl.cluster.script.Interpreter;
import io.mq.ctl.cluster.script.Keywords;
import io.mq.ctl.cluster.script.LineReader.Line;
import io.mq.ctl.cluster.script.Script;
import io.mq.ctl.cluster.script.Words;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs the commands of a demo, and shows them as if a person typed them. The audience sees the
 * command behind an {@code expect} and its result, but not the lines that only wait or set a
 * variable.
 */
final class Presenter implements CommandRunner, Script.Pause {

  private static final Set<String> UNSEEN = Set.of("let", "within", "when", "wait", "select");

  private final CommandRunner commands;
  private final Consumer<List<String>> announce;
  private final PrintWriter screen;
  private final PrintWriter messages;
  private boolean isShown;

  /** Creates a presenter that calls {@code announce} before each command that it shows. */
  Presenter(
      CommandRunner commands,
      Consumer<List<String>> announce,
      PrintWriter screen,
      PrintWriter messages) {
    this.commands = commands;
    this.announce = announce;
    this.screen = screen;
    this.messages = messages;
  }

  @Override
  public boolean proceed(Line line) {
    List<String> words = Words.of(line.text()).stream().map(Words.Word::text).toList();
    isShown = words.stream().limit(Keywords.commandIndex(words) + 1L).noneMatch(UNSEEN::contains);
    return true;
  }

  @Override
  public int run(List<String> words, PrintWriter out, PrintWriter err) {
    if (isShown) {
      announce.accept(words);
    }
    if (isShown && out.equals(screen)) {
      return commands.run(words, screen, messages);
    }
    StringWriter printed = new StringWriter();
    StringWriter said = new StringWriter();
    int exitCode =
        commands.run(
            words, new Interpreter.CapturedOutput(printed, isShown), new PrintWriter(said));
    pass(printed, out, screen, exitCode);
    pass(said, err, messages, exitCode);
    return exitCode;
  }

  /** A keyword that captures the output always gets it. So does the audience, if a line fails. */
  private void pass(StringWriter text, PrintWriter target, PrintWriter audience, int exitCode) {
    boolean isCaptured = !target.equals(audience);
    if (isCaptured) {
      target.print(text);
      target.flush();
    }
    if (isShown || (!isCaptured && exitCode != 0)) {
      audience.print(text);
      audience.flush();
    }
  }

  @Override
  public Optional<String> mistake(List<String> words, boolean isWhole) {
    return commands.mistake(words, isWhole);
  }

  @Override
  public boolean wasMistaken(int exitCode) {
    return commands.wasMistaken(exitCode);
  }

  @Override
  public boolean isUnread(PrintWriter out) {
    return commands.isUnread(out);
  }

  @Override
  public Optional<CommandRunner> forBackground() {
    return commands.forBackground();
  }
}
