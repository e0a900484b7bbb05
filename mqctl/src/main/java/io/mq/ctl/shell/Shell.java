package io.mq.ctl.shell;

import io.mq.ctl.script.Interpreter;
import io.mq.ctl.script.LineReader;
import io.mq.ctl.script.LineReader.Line;
import io.mq.ctl.script.ScriptException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;

/** Runs commands until the end of the input, {@code exit} or {@code quit}. */
public final class Shell {

  private static final int FAILED = 1;

  private final Interpreter interpreter;
  private final PrintWriter err;

  public Shell(Interpreter interpreter, PrintWriter err) {
    this.interpreter = interpreter;
    this.err = err;
  }

  /** Runs all lines. Returns the exit code of the last command that failed, or 0. */
  public int run(LineReader lines) throws IOException {
    int lastFailure = 0;
    for (Optional<Line> next = lines.next(); next.isPresent(); next = lines.next()) {
      String text = next.get().text().strip();
      if (text.equals("exit") || text.equals("quit")) {
        break;
      }
      int exitCode = run(next.get().text());
      if (Thread.interrupted()) {
        err.println("cancelled.");
        err.flush();
      }
      lastFailure = exitCode != 0 ? exitCode : lastFailure;
    }
    return lastFailure;
  }

  private int run(String text) {
    try {
      return interpreter.run(text);
    } catch (ScriptException e) {
      if (!Thread.currentThread().isInterrupted()) {
        err.println("mqctl: " + e.getMessage());
        err.flush();
      }
      return FAILED;
    }
  }
}
