package io.mq.node.storage;

import io.mq.shared.wire.Formats;

/**
 * Disk usage of the log, and what it may contain.
 *
 * @param segmentBytes maximum size of a segment, unless a single batch is larger
 * @param growBytes segments are preallocated in steps of this size
 * @param reserveBytes free space that the log leaves on the disk; below that, writes fail with
 *     {@link DiskFullException}. Only snapshots and their marks may use it
 * @param newestFormat the newest format of commands and snapshots that this node can read
 */
public record LogSettings(int segmentBytes, int growBytes, long reserveBytes, int newestFormat) {

  /**
   * Segments of 16 MiB, because a starting node reads whole segments into its memory, and a reserve
   * of 16 MiB. Steps of 4 MiB take only a few milliseconds.
   */
  public static final LogSettings DEFAULT = new LogSettings(16 << 20, 4 << 20, 16 << 20);

  /**
   * Validates the sizes.
   *
   * @throws IllegalArgumentException if a size is out of range
   */
  public LogSettings {
    if (segmentBytes < 1024 || segmentBytes > 1 << 30) {
      throw new IllegalArgumentException(
          "a segment has 1 KiB to 1 GiB; got " + segmentBytes + " bytes");
    }
    if (growBytes < 512 || growBytes > segmentBytes) {
      throw new IllegalArgumentException(
          "a segment grows by 512 bytes up to its own size; got " + growBytes + " bytes");
    }
    if (reserveBytes < 0) {
      throw new IllegalArgumentException("the reserve is 0 or more; got " + reserveBytes);
    }
  }

  /** Creates settings for this version of mq. */
  public LogSettings(int segmentBytes, int growBytes, long reserveBytes) {
    this(segmentBytes, growBytes, reserveBytes, Formats.NEWEST);
  }

  /** Returns the settings with segments of another size. */
  public LogSettings withSegmentBytes(int bytes) {
    return new LogSettings(bytes, Math.min(growBytes, bytes), reserveBytes, newestFormat);
  }

  LogSettings withReserve(long bytes) {
    return new LogSettings(segmentBytes, growBytes, bytes, newestFormat);
  }

  /** Returns the settings for a node of another version. */
  public LogSettings withFormatsUpTo(int newest) {
    return new LogSettings(segmentBytes, growBytes, reserveBytes, newest);
  }
}
