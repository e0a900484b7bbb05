package io.mq.node.storage;

import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A marker file: this disk has lost durable data and its node is not repaired yet. It is written
 * before any remaining data is changed, and deleted once the node has recovered everything from its
 * peers. Until then, every start counts as the start of a damaged node.
 *
 * <p>Damaged files are renamed, not deleted, until the repair is complete. If it fails, an operator
 * may still need them.
 *
 * <p>Stateless.
 */
public final class RepairMarker {

  private static final String NAME = "repair";
  private static final String ASIDE = "damaged-";
  private static final int MAX_BYTES = 4096;

  private RepairMarker() {}

  /** Returns what was lost, in one sentence. Returns empty for an undamaged disk. */
  public static Optional<String> read(Disk disk) throws IOException {
    if (!disk.list().contains(NAME)) {
      return LogEnd.read(disk)
          .filter(LogEnd.Position::isUnderRepair)
          .map(_ -> "an earlier repair has not finished");
    }
    try (DiskFile file = disk.open(NAME)) {
      ByteBuffer bytes = file.read(0, (int) Math.min(file.size(), MAX_BYTES));
      return Optional.of(StandardCharsets.UTF_8.decode(bytes).toString());
    }
  }

  /** Durably records that data is lost. */
  public static void write(Disk disk, String what) throws IOException {
    byte[] bytes = what.getBytes(StandardCharsets.UTF_8);
    SmallFile.replace(disk, NAME, ByteBuffer.wrap(bytes, 0, Math.min(bytes.length, MAX_BYTES)));
  }

  /** Deletes the marker and the files that were set aside, after the repair. */
  static void remove(Disk disk) throws IOException {
    if (disk.list().contains(NAME)) {
      disk.delete(NAME);
      disk.forceDirectory();
    }
    deleteSetAside(disk);
  }

  /** Deletes files left over from an earlier repair. */
  public static void deleteSetAside(Disk disk) throws IOException {
    for (String name : disk.list()) {
      if (name.startsWith(ASIDE)) {
        disk.delete(name);
      }
    }
  }

  /** Renames a damaged file so that it is no longer read. */
  public static void setAside(Disk disk, String name) throws IOException {
    if (disk.list().contains(name)) {
      disk.rename(name, ASIDE + name);
      disk.forceDirectory();
    }
  }

  public static boolean isSetAside(String name) {
    return name.startsWith(ASIDE);
  }
}
