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
 * @param weight total {@link #weightOf} what was needed of it when it was written
 */
public record KeptFile(
    long number, long first, long last, int entryBytes, int sizeBytes, long weight) {

  /** Bytes that count as one unit of weight. */
  public static final int UNIT_BYTES = 256;

  private static final int ENCODED_BYTES = 4 * Long.BYTES + 2 * Integer.BYTES;

  /** Returns the weight of a message or an entry: small ones count, too. */
  public static long weightOf(int sizeBytes) {
    return 1L + sizeBytes / UNIT_BYTES;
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
      to.putInt(file.entryBytes).putInt(file.sizeBytes).putLong(file.weight);
    }
  }

  static List<KeptFile> get(ByteBuffer from) {
    List<KeptFile> files = new ArrayList<>();
    for (int left = from.getInt(); left > 0; left--) {
      files.add(
          new KeptFile(
              from.getLong(),
              from.getLong(),
              from.getLong(),
              from.getInt(),
              from.getInt(),
              from.getLong()));
    }
    return files;
  }
}
