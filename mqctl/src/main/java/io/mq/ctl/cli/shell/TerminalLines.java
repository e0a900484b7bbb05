package io.mq.ctl.cli.shell;

import io.mq.ctl.cli.complete.Completions;
import io.mq.ctl.cli.complete.Completions.Completion;
import io.mq.ctl.cluster.script.Keywords;
import io.mq.ctl.cluster.script.Words;
import io.mq.ctl.support.LocalFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jline.keymap.KeyMap;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.EndOfFileException;
import org.jline.reader.Highlighter;
import org.jline.reader.LineReader;
import org.jline.reader.LineReader.Option;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.Widget;
import org.jline.reader.impl.LineReaderImpl;
import org.jline.terminal.Terminal;
import org.jline.terminal.Terminal.Signal;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStringBuilder;
import org.jline.utils.AttributedStyle;
import org.jline.utils.InfoCmp.Capability;
import org.jline.utils.Signals;

/**
 * Reads lines that the user types. Ctrl-C at the prompt discards the line; during a command it
 * interrupts the thread that created this object. Not thread-safe, except for {@link #redraw}.
 */
public final class TerminalLines implements io.mq.ctl.cluster.script.LineReader {

  private static final int MAX_DESCRIBED = 20;
  private static final String REDRAW = "redraw-prompt";
  private static final AttributedStyle NORMAL = AttributedStyle.DEFAULT.bold();
  private static final AttributedStyle ALERT = NORMAL.foreground(AttributedStyle.RED);

  private final Settings settings;
  private final Terminal terminal;
  private final boolean dumb;
  private final LineReader reader;
  private final Paste paste;
  private final TerminalInput input;

  /**
   * Settings of the line editor.
   *
   * @param completions for Tab and for colors
   * @param prompt called whenever the prompt is drawn; must not block
   * @param refresh called before each line is read, because the last one may have changed the
   *     prompt
   * @param history file that keeps the history
   */
  public record Settings(
      Completions completions,
      Supplier<Prompt> prompt,
      Runnable refresh,
      Path history,
      boolean colored) {}

  /**
   * A prompt.
   *
   * @param alert whether to draw it in red, because the cluster has no leader
   */
  public record Prompt(String text, boolean alert) {}

  public TerminalLines(Tty tty, Settings settings) {
    this.terminal = tty.terminal();
    this.dumb = tty.isDumb();
    this.settings = settings;
    this.reader = reader(terminal, settings);
    // The cluster may change after readLine was given a prompt, but before redraw has an effect.
    reader.getWidgets().put(LineReader.CALLBACK_INIT, this::updatePrompt);
    reader.getWidgets().put(REDRAW, () -> updatePrompt() && redisplay());
    paste = new Paste((LineReaderImpl) reader);
    input = new TerminalInput(terminal, paste);
    Widget suspend = () -> suspend(tty);
    reader.getKeyMaps().values().forEach(keys -> keys.bind(suspend, KeyMap.ctrl('Z')));
    Thread thread = Thread.currentThread();
    terminal.handle(
        Signal.INT,
        _ -> {
          paste.discard();
          thread.interrupt();
        });
    if (dumb) {
      // JLine does not forward signals to dumb terminals.
      Signals.register("INT", thread::interrupt);
    }
  }

  /** Gives the terminal back as the system's shell expects it, and draws the line again later. */
  private boolean suspend(Tty tty) {
    terminal.writer().println(LineReaderImpl.BRACKETED_PASTE_OFF);
    tty.suspend();
    terminal.writer().print(LineReaderImpl.BRACKETED_PASTE_ON);
    reader.callWidget(LineReader.REDRAW_LINE);
    return updatePrompt();
  }

  private static LineReader reader(Terminal terminal, Settings settings) {
    Highlighter plain = (_, line) -> new AttributedString(line);
    LineReaderBuilder builder =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .appName("mqctl")
            .parser(new LineParser())
            .completer(completer(settings.completions()))
            .highlighter(settings.colored() ? new LineHighlighter(settings.completions()) : plain)
            // Exclamation marks are common in messages.
            .option(Option.DISABLE_EVENT_EXPANSION, true)
            .option(Option.HISTORY_REDUCE_BLANKS, false)
            .variable(LineReader.HISTORY_SIZE, Shell.HISTORY_LINES)
            .variable(LineReader.HISTORY_FILE_SIZE, Shell.HISTORY_LINES);
    if (createPrivateFile(settings.history())) {
      builder.variable(LineReader.HISTORY_FILE, settings.history());
    }
    return builder.build();
  }

  /** Creates the history file. Only the owner may read it, because messages can be secret. */
  private static boolean createPrivateFile(Path file) {
    try {
      Files.createDirectories(file.getParent());
      if (Files.notExists(file)) {
        LocalFiles.createPrivately(file);
      }
      repair(file);
      Files.setPosixFilePermissions(file, LocalFiles.PRIVATE_FILE);
      return true;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  /**
   * A full disk or a crash can cut the history anywhere. JLine throws for bytes that are not UTF-8,
   * and would append the next line to one that has no end.
   */
  private static void repair(Path history) throws IOException {
    byte[] bytes = Files.readAllBytes(history);
    String text = new String(bytes, StandardCharsets.UTF_8);
    byte[] whole =
        (text.isEmpty() || text.endsWith("\n") ? text : text + "\n")
            .getBytes(StandardCharsets.UTF_8);
    if (!Arrays.equals(bytes, whole)) {
      Files.write(history, whole);
    }
  }

  private static Completer completer(Completions completions) {
    return (_, line, candidates) -> {
      List<String> before = line.words().subList(0, line.wordIndex());
      int commandIndex = Shell.commandIndex(before);
      if (commandIndex > before.size()) {
        return;
      }
      if (before.isEmpty()) {
        Shell.COMMANDS.forEach(command -> candidates.add(new Candidate(command)));
      }
      if (commandIndex == before.size()) {
        Keywords.ALL.forEach(keyword -> candidates.add(new Candidate(keyword)));
      }
      List<Completion> found =
          completions.next(before.subList(commandIndex, before.size()), startOfWord(line));
      // With descriptions, each takes a line, and JLine would ask before it filled the screen.
      String typed = line.word().substring(0, line.wordCursor());
      boolean isShort =
          found.stream().filter(each -> each.word().startsWith(typed)).count() <= MAX_DESCRIBED;
      // More nodes follow within the quotes of a partition.
      boolean goesOn =
          before.contains("partition") && Words.scan(line.line()).openQuote().isPresent();
      found.forEach(completion -> candidates.add(candidate(completion, isShort, goesOn)));
    };
  }

  /**
   * Returns what was typed of a word that has several parts, such as {@code --output=json}. For
   * others returns nothing, because JLine itself filters the candidates and tolerates typos.
   */
  private static String startOfWord(ParsedLine line) {
    String typed = line.word().substring(0, line.wordCursor());
    return typed.chars().anyMatch(c -> "-,=/| ".indexOf(c) >= 0) ? typed : "";
  }

  private static Candidate candidate(Completion completion, boolean isDescribed, boolean goesOn) {
    String description =
        !isDescribed || completion.description().isEmpty() ? null : completion.description();
    boolean isComplete = completion.complete() && !goesOn;
    return new Candidate(
        completion.word(), completion.word(), null, description, null, null, isComplete);
  }

  @Override
  public Optional<Line> next() {
    settings.refresh().run();
    input.discard();
    while (true) {
      try {
        String typed = reader.readLine(promptText());
        return Optional.of(new Line("", LineParser.joined(typed)));
      } catch (UserInterruptException e) {
        Thread.interrupted(); // Discards the line.
        paste.discard();
      } catch (EndOfFileException e) {
        return Optional.empty();
      }
    }
  }

  /** Asks a question. The answer is not kept in the history. */
  public Optional<String> ask(String question) {
    try {
      return Optional.of(input.readLine(question, paste.takeAnswer()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns the standard input for commands. */
  public InputStream input() {
    return input;
  }

  /** Redraws the prompt if it is visible. Thread-safe. */
  public void redraw() {
    if (!dumb && reader.isReading()) {
      try {
        reader.callWidget(REDRAW);
      } catch (IllegalStateException e) {
        // The user has just pressed Enter; the next prompt will be up to date.
      }
    }
  }

  private boolean updatePrompt() {
    ((LineReaderImpl) reader).setPrompt(promptText());
    return true;
  }

  private boolean redisplay() {
    reader.callWidget(LineReader.REDISPLAY);
    return true;
  }

  @Override
  public boolean isTyped() {
    return true;
  }

  @Override
  public List<String> history() {
    reader.getHistory().attach(reader); // JLine would read the file only at the first prompt.
    List<String> lines = new ArrayList<>();
    reader.getHistory().forEach(entry -> lines.add(entry.line()));
    return lines;
  }

  @Override
  public void clearScreen() {
    terminal.puts(Capability.clear_screen);
    terminal.flush();
  }

  private String promptText() {
    Prompt prompt = settings.prompt().get();
    String text = prompt.text() + "> ";
    if (!settings.colored()) {
      return text;
    }
    return new AttributedStringBuilder()
        .append(text, prompt.alert() ? ALERT : NORMAL)
        .toAttributedString()
        .toAnsi(terminal);
  }

  /** Does nothing, because the caller closes the terminal. */
  @Override
  public void close() {}
}
