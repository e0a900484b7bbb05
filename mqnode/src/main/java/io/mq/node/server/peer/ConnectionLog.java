package io.mq.node.server.peer;

import java.util.function.Consumer;

/** A node's log, with a lower level for connections that open and close. */
@FunctionalInterface
public interface ConnectionLog extends Consumer<String> {

  /** Logs a routine line. */
  default void debug(String line) {
    accept(line);
  }

  /** Returns a log that marks the routine lines, so that {@code mqctl logs} can leave them out. */
  static ConnectionLog marking(Consumer<String> log) {
    return new ConnectionLog() {
      @Override
      public void accept(String line) {
        log.accept(line);
      }

      @Override
      public void debug(String line) {
        log.accept("debug: " + line);
      }
    };
  }
}
