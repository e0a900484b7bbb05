package io.mq.ctl.cluster.config;

import java.util.Locale;

/**
 * How far a cluster uses TLS, in ascending order. Nodes that mqctl starts get the matching options.
 */
public enum Tls {
  OFF,
  /** Nodes start with optional TLS, but some may still run without, so mqctl uses plain text. */
  STARTING,
  /** All nodes accept both TLS and plain text. */
  OPTIONAL,
  REQUIRED,
  /** TLS is required, and so is a client certificate. */
  MUTUAL;

  /** Returns true if mqctl uses {@code https}. */
  public boolean isUsed() {
    return this != OFF && this != STARTING;
  }

  /** Returns the nearest mode that a cluster file can name: false, true or mutual. */
  public Tls inFile() {
    return this == STARTING || this == OPTIONAL ? REQUIRED : this;
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
