package io.mq.ctl.checker.workload;

import java.util.Locale;

/**
 * An optional part of the protocol of clients. A client program gets it only if its answer to
 * {@code init} lists it under {@code supports}, because an older one may crash on it.
 */
public enum ClientFeature {
  DELETE,
  /** Each change has the fields {@code client_id} and {@code serial}, and may be sent again. */
  REPEAT,
  /** Some writes have the field {@code padding}, which goes through the log with their value. */
  PADDING,
  TRANSFER_LEADER,
  SNAPSHOT;

  /** Returns its name in the protocol. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
