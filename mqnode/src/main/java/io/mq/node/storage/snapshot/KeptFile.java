package io.mq.node.storage.snapshot;

import io.mq.node.storage.FileNames;
import io.mq.node.storage.StoredFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A file with log entries that are still needed although a snapshot covers them (see {@link
 * KeptEntries}).
 *
 * @param number part of its name
 * @param first index of its first entry
 * @param last index of its last entry
 * @param entryBytes size of the entries; the rest of the file is an index of them
 * @param sizeBytes size of the file
 * @param neededBytes what was needed of it when it was written
 * @param isTrimmed whether its entries were trimmed to the messages that were needed then
 */
public record KeptFile(
    long number,
    long first,
    long last,
    int entryBytes,
    int sizeBytes,
    long neededBytes,
    boolean isTrimmed) {

  /**
   * One stored number holds the last two fields. Without trimming, it counts units of this size, as
   * in the releases that cannot trim and may still read it. With trimming, it is the negated bytes.
   */
  private static final int UNIT_BYTES = 256;

  private static final int ENCODED_BYTES = 4 * Long.BYTES + 2 * Integer.BYTES;

  /** Rounds {@code neededBytes} down to what can be stored. */
  public KeptFile {
    neededBytes -= isTrimmed ? 0 : neededBytes % UNIT_BYTES;
  }

  /** Returns this new file with what is known about its messages. */
  public KeptFile writtenFor(long needed, boolean trimmed) {
    return new KeptFile(number, first, last, entryBytes, sizeBytes, needed, trimmed);
  }

  /** Returns true if more than a quarter of some bytes is not needed. */
  public static boolean isSparse(long needed, long bytes) {
    return 4 * needed < 3 * bytes;
  }

  /**
   * Returns true if the file is sparse, and writing it again can change that. This is false for a
   * file that was just written, even if it is larger than {@code needed} suggests.
   *
   * @param trims whether its entries would be trimmed
   */
  public boolean isWorthRewriting(long needed, boolean trims) {
    return isSparse(needed, entryBytes) && (isSparse(needed, neededBytes) || (trims && !isTrimmed));
  }

  /** Returns the position of the first of these files that ends at {@code index} or later. */
  public static int search(List<KeptFile> files, long index) {
    int low = 0;
    int high = files.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (files.get(middle).last() < index) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Returns whether an entry would be in this file. */
  public boolean covers(long index) {
    return index >= first && index <= last;
  }

  /** Returns the file name. */
  public String name() {
    return FileNames.kept(number);
  }

  public StoredFile stored() {
    return new StoredFile(name(), sizeBytes, sizeBytes);
  }

  static int encodedBytes(List<KeptFile> files) {
    return Integer.BYTES + files.size() * ENCODED_BYTES;
  }

  static void put(ByteBuffer to, List<KeptFile> files) {
    to.putInt(files.size());
    for (KeptFile file : files) {
      to.putLong(file.number).putLong(file.first).putLong(file.last);
      to.putInt(file.entryBytes).putInt(file.sizeBytes);
      to.putLong(file.isTrimmed ? -file.neededBytes : file.neededBytes / UNIT_BYTES);
    }
  }

  static List<KeptFile> get(ByteBuffer from) {
    List<KeptFile> files = new ArrayList<>();
    for (int left = from.getInt(); left > 0; left--) {
      long number = from.getLong();
      long first = from.getLong();
      long last = from.getLong();
      int entryBytes = from.getInt();
      int sizeBytes = from.getInt();
      long stored = from.getLong();
      long needed = stored < 0 ? -stored : stored * UNIT_BYTES;
      files.add(new KeptFile(number, first, last, entryBytes, sizeBytes, needed, stored < 0));
    }
    return files;
  }
}
