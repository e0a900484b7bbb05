package io.mq.shared.config;

/**
 * The one setting that lets clients without credentials reach a node from other machines, or read a
 * restored backup. It is a variable, because the release before ignores those that it does not
 * know, so it can be set before an upgrade.
 */
public final class OpenAccess {

  public static final String VARIABLE = "MQ_OPEN";

  private OpenAccess() {}

  /** Returns true if a value of the variable, which may be null, allows that. */
  public static boolean isAllowed(String value) {
    return value != null && value.strip().equalsIgnoreCase("true");
  }
}
