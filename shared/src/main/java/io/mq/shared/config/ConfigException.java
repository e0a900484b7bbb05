package io.mq.shared.config;

/**
 * An invalid configuration. The message is one sentence for the user that names the location, what
 * was expected, and the actual value.
 */
public final class ConfigException extends Exception {

  /** Takes the message. */
  public ConfigException(String message) {
    super(message);
  }
}
