package io.mq.ctl.cli.shell;

import io.mq.ctl.cluster.script.Interpreter;
import io.mq.ctl.cluster.script.Keywords;
import io.mq.ctl.cluster.script.LineReader;
import io.mq.ctl.cluster.script.LineReader.Line;
import io.mq.ctl.cluster.script.Pitfalls;
import io.mq.ctl.cluster.script.ScriptException;
import io.mq.ctl.cluster.script.Words;
import io.mq.ctl.support.Resources;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Runs commands until the end of the input, {@code exit} or {@code quit}. */
public final class Shell {

  /** What only the shell understands, besides the commands and the keywords of scripts. */
  static final List<String> COMMANDS = List.of("?", "history", "clear", "exit", "quit");

  static final int HISTORY_LINES = 2_000;

  private static final int HISTORY_LINE_LENGTH = 1_000;
  private static final int FAILED = 1;

  /** Fits a screen of 80 by 24, unlike the list of all commands. */
  private static final String HELP_FILE = "help.txt";

  private final Interpreter interpreter;
  private final PrintWriter out;
  private final PrintWriter err;
  private final Deque<String> history = new ArrayDeque<>();

  public Shell(Interpreter interpreter, PrintWriter out, PrintWriter err) {
    this.interpreter = interpreter;
    this.out = out;
    this.err = err;
  }

  /** Like {@link Keywords#commandIndex}, for a line that may begin with one of the shell's own. */
  static int commandIndex(List<String> words) {
    boolean isOwn = !words.isEmpty() && COMMANDS.contains(words.getFirst());
    return isOwn ? Integer.MAX_VALUE : Keywords.commandIndex(words);
  }

  /** Runs all lines. Returns the exit code of the last command that failed, or 0. */
  public int run(LineReader lines) throws IOException {
    lines.history().forEach(this::remember);
    int lastFailure = 0;
    for (Optional<Line> next = lines.next(); next.isPresent(); next = lines.next()) {
      String text = next.get().text().strip();
      // With the spellings of psql and k9s.
      if (List.of("exit", "quit", "\\q", ":q").contains(text)) {
        break;
      }

      remember(text);
      int exitCode = run(next.get().text(), lines);
      out.flush();
      if (Thread.interrupted()) {
        err.println("cancelled.");
        err.flush();
      }
      lastFailure = exitCode != 0 ? exitCode : lastFailure;
    }
    if (interpreter.hasBackground()) {
      err.println(
          "mqctl: background commands are cancelled, and their results are ignored; to check them,"
              + " end with wait background.");
      err.flush();
    }
    return lastFailure;
  }

  private void remember(String line) {
    if (!line.isEmpty()) {
      boolean isLong = line.length() > HISTORY_LINE_LENGTH;
      history.add(isLong ? line.substring(0, HISTORY_LINE_LENGTH) + "..." : line);
    }
    if (history.size() > HISTORY_LINES) {
      history.remove();
    }
  }

  private void printHistory(String count) {
    if (!count.matches("[0-9]{0,9}")) {
      throw new ScriptException("usage: history [N], such as: history 10");
    }
    int skipped = count.isEmpty() ? 0 : history.size() - Integer.parseInt(count);
    int number = 0;
    for (String line : history) {
      if (++number > skipped) {
        out.printf("%4d  %s%n", number, line);
      }
    }
  }

  /** Alt-Enter makes such entries, and the history may have some. A quoted line feed is text. */
  private static boolean hasSeveralLines(String text) {
    StringBuilder between = new StringBuilder(text.strip());
    Words.scan(text.strip()).words().reversed().forEach(it -> between.delete(it.start(), it.end()));
    return between.indexOf("\n") >= 0;
  }

  private void checkTyped(String text) {
    if (LineLimit.mayBeCut(text)) {
      throw new ScriptException(LineLimit.REFUSAL + ".");
    }
    if (hasSeveralLines(text)) {
      throw new ScriptException(
          "this entry has several lines, so nothing was done; enter them one by one.");
    }
    Pitfalls.operator(text)
        .ifPresent(word -> {
          throw new ScriptException(
              "this shell has no pipes, redirections or lists, so nothing was done.\n"
                  + "Run the line in your system's shell, or quote \"%s\" if it is text."
                      .formatted(word));
        });
    Pitfalls.changesOfMessages(text).forEach(warning -> err.println("mqctl: " + warning));
    err.flush();
  }

  private int run(String text, LineReader lines) {
    try {
      // Only a person is likely to mistake this shell for that of the system.
      if (lines.isTyped()) {
        checkTyped(text);
      }
      String[] words = text.strip().split("\\s+", 2);
      String rest = words.length == 1 ? "" : words[1];
      switch (words[0]) {
        case "?", "\\?" -> {
          if (!rest.isEmpty()) {
            return interpreter.run("help " + rest);
          }
          out.print(Resources.text(Shell.class, HELP_FILE));
        }
        case "history" -> printHistory(rest);
        case "clear" -> {
          if (!rest.isEmpty()) {
            return interpreter.run(text); // Its error suggests fault clear.
          }
          lines.clearScreen();
        }
        case "exit", "quit" -> throw new ScriptException(words[0] + " takes no arguments.");
        default -> {
          return interpreter.run(text);
        }
      }
      return 0;
    } catch (ScriptException e) {
      if (!Thread.currentThread().isInterrupted()) {
        err.println("mqctl: " + e.getMessage());
        err.flush();
      }
      return FAILED;
    }
  }
}
