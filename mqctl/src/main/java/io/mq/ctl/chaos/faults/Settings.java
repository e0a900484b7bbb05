package io.mq.ctl.chaos.faults;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The values of the settings of one fault. {@link FaultKind#read} has checked those of a user.
 *
 * @param written the values as they were given, so that a saved schedule repeats them exactly
 */
public record Settings(Map<String, String> written) {

  /** The defaults of all settings. */
  public static final Settings NONE = new Settings(Map.of());

  /** Copies the map. */
  public Settings {
    written = Collections.unmodifiableMap(new LinkedHashMap<>(written));
  }

  /** Returns true if a setting was given. */
  public boolean has(Setting<?> setting) {
    return written.containsKey(setting.name());
  }

  /**
   * Returns the value of a setting.
   *
   * @throws IllegalArgumentException if it is invalid, or missing and required
   */
  public <T> T get(Setting<T> setting) {
    String text = written.get(setting.name());
    String rule = setting.name() + " must be " + setting.expected();
    if (text == null) {
      return setting
          .defaultValue()
          .orElseThrow(() -> new IllegalArgumentException(rule + "; it is missing"));
    }
    try {
      return setting.parser().apply(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(rule + "; got " + text, e);
    }
  }

  <T> Settings with(Setting<T> setting, T value) {
    Map<String, String> more = new LinkedHashMap<>(written);
    more.put(setting.name(), Setting.format(value));
    return new Settings(more);
  }
}
