package io.mq.shared.config;

import java.util.Optional;

/** The parts of a YAML or JSON text, in their order. */
interface Tokens {

  enum Kind {
    MAP,
    LIST,
    /** Ends the innermost map or list. */
    END,
    /** A name in a map, or a single value. */
    SCALAR
  }

  /**
   * One part.
   *
   * @param written a scalar as the file spells it
   * @param value of a scalar, with the types of {@link ConfigValue}
   * @param hasTag whether it has a tag of YAML other than {@code !!str}
   */
  record Token(Kind kind, int line, String written, Object value, boolean hasTag) {}

  /** Returns the next part, or empty at the end of the text. */
  Optional<Token> next() throws ConfigException;

  /** Returns the line that has been reached. */
  int line();
}
