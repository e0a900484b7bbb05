package io.mq.ctl.cluster.script;

/** A script failed. The message has the line, what was expected and what happened. */
public final class ScriptException extends RuntimeException {

  public ScriptException(String message) {
    super(message);
  }
}
