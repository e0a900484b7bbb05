package io.mq.ctl.cluster.script;

/** A script failed. The message has the line, what was expected and what happened. */
public final class ScriptException extends RuntimeException {

  private final boolean isUnmet;

  /** Reports a line that cannot be run as it is written, or that was interrupted. */
  public ScriptException(String message) {
    this(message, false);
  }

  private ScriptException(String message, boolean isUnmet) {
    super(message);
    this.isUnmet = isUnmet;
  }

  /** Reports a valid line that had another result than it asked for. */
  static ScriptException unmet(String message) {
    return new ScriptException(message, true);
  }

  /** Only such a failure satisfies {@code expect fail}, and is retried by {@code within}. */
  public boolean isUnmet() {
    return isUnmet;
  }

  /** Returns the same kind of failure, with a text before its message. */
  ScriptException after(String text) {
    return new ScriptException(text + getMessage(), isUnmet);
  }
}
