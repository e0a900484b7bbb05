package io.mq.ctl.script;

/** A script failed. The message has the line, what was expected and what happened. */
public final class ScriptException extends RuntimeException {

  public ScriptException(String message) {
    super(message);
  }
}
