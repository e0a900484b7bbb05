package io.mq.node.main;

import java.util.Locale;
import java.util.Optional;

/** How a node with an empty data directory comes to count; the value of {@value #VARIABLE}. */
enum Bootstrap {
  /** It founds a cluster with a majority of empty nodes, or a leader gives it the log. */
  MAJORITY,
  /** It founds a cluster only with all nodes of its file, or a leader gives it the log. */
  ALL,
  /** It counts at once: the program that starts it knows that it has never run. */
  NEW;

  static final String VARIABLE = "MQ_BOOTSTRAP";

  /** Reads the value of the variable. */
  static Bootstrap of(Optional<String> value) throws StartFailedException {
    try {
      return valueOf(value.orElse("majority").strip().toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw new StartFailedException(
          VARIABLE + " must be majority, all or new; got '" + value.orElseThrow() + "'", e);
    }
  }
}
