package io.mq.shared.config;

import io.mq.shared.json.Json;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * When a node takes a snapshot and compacts its log: as soon as one of the limits is reached.
 *
 * @param everyBytes of log since the last snapshot, 64 KiB to 1 GiB
 * @param everyEntries in the log since the last snapshot, 100 or more
 */
public record NodeSnapshots(int everyBytes, int everyEntries) {

  /** Every 32 MiB or 250,000 entries. */
  public static final NodeSnapshots DEFAULT = new NodeSnapshots(32 << 20, 250_000);

  /** Returns the fields in configuration files. */
  public Map<String, Object> fields() {
    return Json.fields(this);
  }

  public static NodeSnapshots read(ConfigValue snapshots, Consumer<String> warnings)
      throws ConfigException {
    snapshots.reportUnknown(List.of("everyBytes", "everyEntries"), warnings);
    return new NodeSnapshots(
        snapshots.number("everyBytes", 64 << 10, 1 << 30, DEFAULT.everyBytes),
        snapshots.number("everyEntries", 100, Integer.MAX_VALUE, DEFAULT.everyEntries));
  }
}
