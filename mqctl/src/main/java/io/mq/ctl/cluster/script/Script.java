package io.mq.ctl.cluster.script;

import io.mq.ctl.cluster.script.LineReader.Line;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;

/** Runs the lines of a script until one fails. */
public final class Script {

  private final Interpreter interpreter;
  private final Optional<PrintWriter> echo;
  private final Pause pause;

  /** Called before each command, for {@code --step}. */
  public interface Pause {

    /** Returns false to end the script before this line. */
    boolean proceed(Line line) throws IOException;
  }

  /**
   * Creates a script.
   *
   * @param echo where to print each command before it runs, if anywhere
   */
  public Script(Interpreter interpreter, Optional<PrintWriter> echo, Pause pause) {
    this.interpreter = interpreter;
    this.echo = echo;
    this.pause = pause;
  }

  /**
   * Runs all lines.
   *
   * @return false if {@link Pause} ended the script early
   * @throws ScriptException if a line fails
   */
  public boolean run(LineReader lines) throws IOException {
    String end = "";
    for (Optional<Line> next = lines.next(); next.isPresent(); next = lines.next()) {
      Line line = next.get();
      end = line.place().replaceFirst(":[0-9]+$", ", at its end: ");
      String text = line.text().strip();
      if (text.isEmpty() || text.startsWith("#")) {
        continue;
      }
      if (interpreter.isUnread()) {
        throw new ScriptException("stdout was closed; stopped before " + line.place() + ".");
      }
      if (!text.startsWith("echo ") && !text.startsWith("say ")) {
        echo.ifPresent(
            to -> {
              to.println("> " + text);
              to.flush();
            });
        if (!pause.proceed(line)) {
          return false;
        }
      }
      runLine(line.place().isEmpty() ? "" : line.place() + ": ", line.text());
    }
    try {
      interpreter.finish();
    } catch (ScriptException e) {
      throw new ScriptException(end + e.getMessage());
    }
    return true;
  }

  private void runLine(String place, String text) {
    // Only a warning, because scripts have always got such words as text.
    Operators.first(text)
        .ifPresent(
            word ->
                interpreter.warn(
                    "%sscripts have no pipes or redirections, so \"%s\" is an argument; quote it if you mean that."
                        .formatted(place, word)));
    int exitCode;
    try {
      exitCode = interpreter.run(text);
    } catch (ScriptException e) {
      throw new ScriptException(place + e.getMessage());
    }
    if (exitCode != 0) {
      throw new ScriptException(
          place + "expected \"" + text.strip() + "\" to succeed, got exit code " + exitCode);
    }
  }
}
