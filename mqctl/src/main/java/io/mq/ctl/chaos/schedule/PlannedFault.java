package io.mq.ctl.chaos.schedule;

import io.mq.ctl.support.ClusterException;
import io.mq.ctl.trigger.Condition;
import io.mq.shared.config.ConfigException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * One fault of a schedule.
 *
 * @param atMillis when it begins, since the clients were ready; with a trigger, the earliest time
 * @param kind the name of a {@code FaultKind}
 * @param nodes selectors of the victims, or groups such as {@code n1 n2 | rest}
 * @param settings specific to the kind, such as {@code delayMillis: 50}
 * @param forMillis how long it lasts; 0 if it ends at once
 */
public record PlannedFault(
    long atMillis,
    Optional<Trigger> trigger,
    String kind,
    String nodes,
    Map<String, String> settings,
    long forMillis) {

  /**
   * A condition that the fault waits for, such as {@code leader(n3) and lag(n2) > 50}.
   *
   * @param text the condition as written
   */
  public record Trigger(String text, Condition condition) {

    /**
     * Parses a condition.
     *
     * @throws ConfigException if it is invalid
     */
    public static Trigger parse(String text) throws ConfigException {
      try {
        return new Trigger(text.strip(), Condition.parse(text));
      } catch (ClusterException e) {
        throw new ConfigException(e.getMessage().replaceFirst("[.]$", ""));
      }
    }
  }

  /** Copies the map. */
  public PlannedFault {
    settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings));
  }

  /** Returns a fault without trigger and settings. */
  public static PlannedFault at(long atMillis, String kind, String nodes, long forMillis) {
    return new PlannedFault(atMillis, Optional.empty(), kind, nodes, Map.of(), forMillis);
  }

  /** Returns the same fault for other nodes. */
  public PlannedFault on(String selectors) {
    return new PlannedFault(atMillis, trigger, kind, selectors, settings, forMillis);
  }

  /** Returns the same fault with one more setting. */
  public PlannedFault with(String setting, String value) {
    Map<String, String> more = new LinkedHashMap<>(settings);
    more.put(setting, value);
    return new PlannedFault(atMillis, trigger, kind, nodes, more, forMillis);
  }

  /**
   * Returns a setting that is a whole number.
   *
   * @throws ClusterException if it is not, or out of range
   */
  public int number(String setting, int defaultValue, int min, int max) {
    String text = settings.getOrDefault(setting, Integer.toString(defaultValue));
    if (text.matches("[0-9]{1,9}")) {
      int number = Integer.parseInt(text);
      if (number >= min && number <= max) {
        return number;
      }
    }
    throw ClusterException.usage(
        setting + " of " + kind + " must be " + min + " to " + max + "; got " + text + ".");
  }

  /**
   * Returns a setting that is one of two words.
   *
   * @throws ClusterException if it is another one
   */
  public String choice(String setting, String defaultValue, String other) {
    String word = settings.getOrDefault(setting, defaultValue);
    if (!word.equals(defaultValue) && !word.equals(other)) {
      throw ClusterException.usage(
          "%s of %s must be %s or %s; got \"%s\"."
              .formatted(setting, kind, defaultValue, other, word));
    }
    return word;
  }

  /** Returns a short form for people. */
  public String describe() {
    return kind + " " + nodes + (settings.isEmpty() ? "" : " " + settings);
  }
}
