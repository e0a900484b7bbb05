package io.mq.ctl.cluster.script;

import io.mq.ctl.cluster.script.LineReader.Line;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs the lines of a script until one fails. */
public final class Script {

  private final Interpreter interpreter;
  private final Transcript transcript;
  private final Pause pause;

  /** Location of the first line that could not print its messages to a closed stdout, or null. */
  private String unread;

  /** Called before each command, for {@code --step}. */
  public interface Pause {

    /** Returns false to end the script before this line. */
    boolean proceed(Line line) throws IOException;
  }

  /**
   * Creates a script.
   *
   * @param echo prints the lines of the {@link Transcript}
   */
  public Script(Interpreter interpreter, Consumer<String> echo, Pause pause) {
    this.interpreter = interpreter;
    this.transcript = new Transcript(echo);
    interpreter.onExpected(transcript::expected);
    this.pause = pause;
  }

  /**
   * Looks for mistakes without running anything, so that a typo does not leave a cluster half
   * changed.
   *
   * @throws ScriptException for the first one
   */
  public void check(LineReader lines) throws IOException {
    try (Interpreter dry = interpreter.dryRun()) {
      for (Optional<Line> next = lines.next(); next.isPresent(); next = lines.next()) {
        try {
          var _ = dry.run(next.get().text());
        } catch (ScriptException e) {
          throw new ScriptException(
              next.get().place()
                  + ": nothing was run: "
                  + e.getMessage()
                  + Pitfalls.invisibleCause(next.get().text()));
        }
      }
    }
  }

  /**
   * Runs all lines, also if nothing reads their output.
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
      if (text.startsWith("say ")) {
        transcript.narration();
      } else if (!text.startsWith("echo ")) {
        transcript.command(interpreter.expanded(text));
        if (!pause.proceed(line)) {
          return false;
        }
      }
      runLine(line.place().isEmpty() ? "" : line.place() + ": ", line.text());
      transcript.endLine();
    }
    try {
      interpreter.finish();
    } catch (ScriptException e) {
      throw e.after(end);
    }
    if (unread != null) {
      throw new ScriptException(
          unread
              + "stdout was closed, so the messages stay in their topic. The other lines have"
              + " run.");
    }
    transcript.passed();
    return true;
  }

  private void runLine(String place, String text) {
    int exitCode;
    try {
      exitCode = interpreter.run(place, text);
    } catch (ScriptException e) {
      throw interpreter.classified(e.after(place));
    }
    if (exitCode == 1 && receives(text) && interpreter.isUnread()) {
      unread = unread == null ? place : unread;
    } else if (exitCode != 0) {
      String problem = "expected \"" + text.strip() + "\" to succeed, got exit code " + exitCode;
      throw interpreter.classified(ScriptException.unmet(place + problem));
    }
  }

  /**
   * Such a command fails without a reader, because it removes only the messages that it has
   * printed.
   */
  private static boolean receives(String line) {
    return List.of("get", "consume").contains(Keywords.commandName(Words.of(line)));
  }
}
