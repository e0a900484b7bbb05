package io.mq.node.storage;

import io.mq.node.storage.disk.Disk;
import io.mq.shared.id.LogIndex;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The segments of an open log: which entries they hold, and what is durable of them.
 *
 * <p>Thread rule: changed by the writer, and read by the {@link Scrubber} as well. No lock is held
 * while the disk works.
 */
final class SegmentList {

  private final Disk disk;

  /** The highest index ever written to each segment that has entries. */
  private final Map<Long, LogIndex> highestIndexes = new HashMap<>();

  /** Guarded by {@code this}. */
  private final TreeMap<Long, StoredFile> stored = new TreeMap<>();

  SegmentList(Disk disk, List<LogContents.Segment> found) {
    this.disk = disk;
    for (LogContents.Segment each : found) {
      highestIndexes.put(each.number(), each.last());
      stored.put(each.number(), new StoredFile(each.name(), each.tail().end(), each.sizeBytes()));
    }
  }

  /** Notes that a segment has received entries up to {@code highest}. */
  void written(Segment segment, LogIndex highest) {
    highestIndexes.merge(segment.number(), highest, LogIndex::max);
  }

  /** Notes a segment, new or not, in which everything has been forced. */
  synchronized void forced(Segment segment) {
    stored.put(segment.number(), segment.stored());
  }

  /** Returns the durable part of all segments. */
  synchronized List<StoredFile> files() {
    return List.copyOf(stored.values());
  }

  /** Deletes the oldest segments while they hold nothing after {@code upTo}, but never the last. */
  void deleteUpTo(LogIndex upTo) throws IOException {
    while (stored.size() > 1
        && !highestIndexes.getOrDefault(stored.firstKey(), LogIndex.ZERO).isAfter(upTo)) {
      deleteFirst();
    }
  }

  /** Deletes the segments before the one with this number. */
  void deleteBefore(long number) throws IOException {
    while (stored.firstKey() < number) {
      deleteFirst();
    }
  }

  private void deleteFirst() throws IOException {
    long number = stored.firstKey();
    highestIndexes.remove(number);
    // First, or the scrubber would miss the file.
    synchronized (this) {
      stored.remove(number);
    }
    disk.deleteIfExists(FileNames.segment(number));
    disk.forceDirectory();
  }
}
