package io.mq.node.storage;

import io.mq.node.raft.Frame;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Small files that are replaced atomically. Stateless. */
public final class SmallFile {

  private static final int MAX_BYTES = 1 << 20;

  private SmallFile() {}

  /** Replaces the file durably. A crash leaves the old or the new contents (lesson 13). */
  public static void replace(Disk disk, String name, ByteBuffer contents) throws IOException {
    String temporary = name + FileNames.TEMPORARY;
    if (disk.list().contains(temporary)) {
      disk.delete(temporary);
    }
    try (DiskFile file = disk.create(temporary)) {
      file.write(0, List.of(contents));
      file.force();
    }
    disk.rename(temporary, name);
    disk.forceDirectory();
  }

  /**
   * Returns the payload of the frame in the file. Returns empty if the file is missing or damaged,
   * or the frame has another type.
   */
  public static Optional<ByteBuffer> read(Disk disk, String name, byte type) throws IOException {
    if (!disk.list().contains(name)) {
      return Optional.empty();
    }
    try (DiskFile file = disk.open(name)) {
      if (file.size() > MAX_BYTES) {
        return Optional.empty();
      }
      return Frame.payloadOf(file.read(0, (int) file.size()), type);
    }
  }

  /** Returns the damage of a file that must consist of one frame. */
  static Optional<Damage> verify(Disk disk, String name) {
    try (DiskFile file = disk.open(name)) {
      ByteBuffer frame = file.read(0, (int) Math.min(file.size(), MAX_BYTES));
      return Frame.isValidAt(frame, 0)
          ? Optional.empty()
          : Optional.of(new Damage(name, 0, "the file cannot be read"));
    } catch (IOException e) {
      return Optional.of(Damage.unreadable(name, 0, e));
    }
  }

  /** Replaces a file if it is damaged, and returns the damage. */
  static List<Damage> restore(Disk disk, String name, ByteBuffer contents) throws IOException {
    Optional<Damage> damage = verify(disk, name);
    if (damage.isPresent()) {
      replace(disk, name, contents);
    }
    return damage.stream().toList();
  }

  /** Returns the damage of all small files in a directory. */
  public static List<Damage> verifyAll(Disk disk) throws IOException {
    List<String> names = disk.list();
    List<String> added =
        List.of(
            LogEnd.FILE,
            MirroredFile.copyOf(FileNames.ORIGIN),
            MirroredFile.copyOf(FileNames.PEERS));
    // Earlier releases wrote none of these.
    boolean hasAdded = added.stream().anyMatch(names::contains);
    List<String> expected = new ArrayList<>(List.of(FileNames.IDENTITY));
    if (hasAdded) {
      expected.add(LogEnd.FILE);
    }
    for (String name : List.of(FileNames.ORIGIN, FileNames.PEERS)) {
      String copy = MirroredFile.copyOf(name);
      // A node that has met a peer has an origin.
      if (names.contains(name) || names.contains(copy) || names.contains(FileNames.PEERS)) {
        expected.addAll(hasAdded ? List.of(name, copy) : List.of(name));
      }
    }
    return expected.stream().flatMap(name -> verify(disk, name).stream()).toList();
  }
}
