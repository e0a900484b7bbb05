package io.mq.shared.history;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** The entries of a history that another tool wrote, as maps of {@link Values}. */
public interface Entries {

  /**
   * Returns the next entry, or empty at the end.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  Optional<Map<?, ?>> next() throws IOException;

  /** Returns the number of the line that was read last. */
  long line();

  /** Returns true if the file ended within an entry, which is ignored. */
  boolean truncated();

  /** Returns a value that must be an entry. */
  static Map<?, ?> asMap(Object value) {
    if (value instanceof Map<?, ?> entry) {
      return entry;
    }
    throw new IllegalArgumentException("an entry must be a map; got " + Values.show(value));
  }
}
