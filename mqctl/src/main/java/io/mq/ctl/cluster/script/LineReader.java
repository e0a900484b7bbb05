package io.mq.ctl.cluster.script;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads the lines of a file, a pipe or a terminal. */
public interface LineReader extends AutoCloseable {

  /**
   * A line of input.
   *
   * @param place where it comes from, such as {@code demo.mq:12}; empty if typed
   */
  record Line(String place, String text) {}

  /** Returns the next line; empty at the end of the input. */
  Optional<Line> next() throws IOException;

  /** Returns the lines that were typed in earlier sessions, oldest first. */
  default List<String> history() {
    return List.of();
  }

  /** Returns true if a person types the lines at a terminal. */
  default boolean isTyped() {
    return false;
  }

  /** Clears the screen, if the lines come from a terminal. */
  default void clearScreen() {}

  @Override
  void close() throws IOException;
}
