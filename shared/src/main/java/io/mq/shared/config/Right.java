package io.mq.shared.config;

import java.util.Locale;

/** What a user may do with a topic. No right implies another, but each lets the user see it. */
public enum Right {
  /** Put messages. */
  PRODUCE,
  /** Read, take, lease and acknowledge messages. */
  CONSUME,
  /** Create, change, purge and delete the topic. */
  MANAGE,
  /** Only see the topic, with its settings and counts. */
  MONITOR;

  /** Returns the name in lower case, as in the users file. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
