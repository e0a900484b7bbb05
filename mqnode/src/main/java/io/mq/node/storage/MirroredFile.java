package io.mq.node.storage;

import io.mq.node.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A small file that is stored twice, because no other file and no other node could restore it.
 * Stateless.
 */
public final class MirroredFile {

  private MirroredFile() {}

  static String copyOf(String name) {
    return name + "-copy";
  }

  /** Replaces both files durably. After a crash in between, the copy is the older one. */
  public static void replace(Disk disk, String name, ByteBuffer contents) throws IOException {
    SmallFile.replace(disk, name, contents);
    SmallFile.replace(disk, copyOf(name), contents);
  }

  /** Returns the payload of the file or else of its copy, or empty if neither is intact. */
  public static Optional<ByteBuffer> read(Disk disk, String name, byte type) throws IOException {
    return SmallFile.read(disk, SmallFile.verify(disk, name).isEmpty() ? name : copyOf(name), type);
  }

  /** Replaces what is damaged of the two files, and returns the damage. */
  public static List<Damage> restore(Disk disk, String name, ByteBuffer contents)
      throws IOException {
    List<Damage> damages = new ArrayList<>(SmallFile.restore(disk, name, contents));
    damages.addAll(SmallFile.restore(disk, copyOf(name), contents));
    return damages;
  }
}
