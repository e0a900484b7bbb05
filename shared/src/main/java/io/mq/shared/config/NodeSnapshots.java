package io.mq.shared.config;

import io.mq.shared.json.Json;
import java.util.List;
import java.util.Map;

/**
 * When a node takes a snapshot and compacts its log: as soon as one of the limits is reached.
 *
 * @param everyBytes of log since the last snapshot, 64 KiB to 1 GiB
 * @param everyEntries in the log since the last snapshot, 100 or more
 * @param segmentBytes the size of the log's files, which compaction deletes whole; 4 KiB to 16 MiB
 */
public record NodeSnapshots(int everyBytes, int everyEntries, int segmentBytes) {

  /** Also the default. A starting node reads whole segments into its memory. */
  private static final int MAX_SEGMENT_BYTES = 16 << 20;

  /** Every 32 MiB or 250,000 entries. */
  public static final NodeSnapshots DEFAULT =
      new NodeSnapshots(32 << 20, 250_000, MAX_SEGMENT_BYTES);

  /** Takes a size of 0 for the default, since clusters of earlier releases have saved none. */
  public NodeSnapshots {
    segmentBytes = segmentBytes == 0 ? MAX_SEGMENT_BYTES : segmentBytes;
  }

  /** Returns the fields in configuration files. */
  public Map<String, Object> fields() {
    Map<String, Object> fields =
        Json.object("everyBytes", everyBytes, "everyEntries", everyEntries);
    // A saved search has a hash of these fields, in which the default size is left out.
    if (segmentBytes != MAX_SEGMENT_BYTES) {
      fields.put("segmentBytes", segmentBytes);
    }
    return fields;
  }

  public static NodeSnapshots read(ConfigValue snapshots) throws ConfigException {
    snapshots.requireOnly(List.of("everyBytes", "everyEntries", "segmentBytes"));
    return new NodeSnapshots(
        snapshots.number("everyBytes", 64 << 10, 1 << 30, DEFAULT.everyBytes),
        snapshots.number("everyEntries", 100, Integer.MAX_VALUE, DEFAULT.everyEntries),
        snapshots.number("segmentBytes", 4 << 10, MAX_SEGMENT_BYTES, DEFAULT.segmentBytes));
  }
}
