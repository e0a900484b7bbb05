package io.mq.ctl.config;

import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import java.nio.file.FileSystems;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What a cluster file says about disk faults of another program; see {@code
 * docs/testing/power-loss.md}.
 *
 * @param isSupervised whether its nodes run under the supervisor, which power losses need
 * @param isStrict whether a power loss also drops names whose directory was not synced
 * @param damage a glob for the files in a data folder that {@code bit-flip} and {@code truncate}
 *     choose from
 */
public record DiskSettings(boolean isSupervised, boolean isStrict, Optional<String> damage) {

  /** The settings of a file that names none. */
  public static final DiskSettings NONE = new DiskSettings(false, false, Optional.empty());

  private static final int MAX_PATTERN_CHARS = 1_000;

  /** Returns a copy with the supervisor. */
  public DiskSettings supervised() {
    return new DiskSettings(true, isStrict, damage);
  }

  static DiskSettings read(ConfigValue root) throws ConfigException {
    Optional<ConfigValue> faults = root.field("disk_faults");
    Object mode = faults.map(ConfigValue::value).orElse(false);
    if (!(mode instanceof Boolean) && !mode.equals("strict")) {
      throw faults.orElseThrow().wrong("expected true, false or strict");
    }
    Optional<ConfigValue> damage = root.field("damage");
    return new DiskSettings(
        !mode.equals(false),
        mode.equals("strict"),
        damage.isPresent() ? Optional.of(pattern(damage.get())) : Optional.empty());
  }

  private static String pattern(ConfigValue value) throws ConfigException {
    String glob = value.text();
    String expected = "expected a pattern for files in the data folder, such as \"**/*.wal\"";
    if (glob.isEmpty()
        || glob.length() > MAX_PATTERN_CHARS
        || glob.startsWith("/")
        || glob.matches("(.*/)?\\.\\.?/.*")) {
      throw value.wrong(expected);
    }
    try {
      var _ = FileSystems.getDefault().getPathMatcher("glob:" + glob);
    } catch (IllegalArgumentException e) {
      throw value.wrong(expected);
    }
    return glob;
  }

  /** Returns the fields of a cluster file. */
  Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    if (isSupervised) {
      fields.put("disk_faults", isStrict ? "strict" : true);
    }
    damage.ifPresent(glob -> fields.put("damage", glob));
    return fields;
  }
}
