package io.mq.shared.files;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * New content for a file. Readers see the old content or all of the new one, never a part. Write to
 * {@link #draft}, then commit; closing without a commit deletes the draft and keeps the file.
 *
 * @param draft in the same folder as {@code target}
 */
public record AtomicFile(Path target, Path draft) implements Closeable {

  /**
   * Creates an empty draft that only its owner can read. Its name is random, because a fixed one
   * might be that of a user's file.
   */
  public static AtomicFile replacing(Path target) throws IOException {
    Path folder = target.toAbsolutePath().getParent();
    return new AtomicFile(
        target, Files.createTempFile(folder, "." + target.getFileName() + ".", ".part"));
  }

  /** Gives the draft the name of the target. Content and name survive a power loss. */
  public void commit() throws IOException {
    force(draft);
    commitWithoutSync();
    force(target.toAbsolutePath().getParent());
  }

  /** Gives the draft the name of the target, without waiting for the disk. */
  public void commitWithoutSync() throws IOException {
    Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(draft);
  }

  /** Waits until the content of a file, or the names in a folder, are on disk. */
  public static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
