package io.mq.node.storage.disk;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;

/**
 * A flat directory of files. {@link FileDisk} is the real one; the simulator has one that loses
 * what was not forced.
 *
 * <p>Files are closed before they are renamed or deleted.
 *
 * <p>Thread rule: used by one thread at a time.
 */
public interface Disk {

  /** Returns the names of all files, sorted. */
  List<String> list() throws IOException;

  /**
   * Creates an empty file, open for reading and writing. The entry in the directory is durable only
   * after {@link #forceDirectory()} (lesson 13).
   *
   * @throws java.nio.file.FileAlreadyExistsException if it exists
   * @throws DiskFullException if there is no room for another file
   */
  DiskFile create(String name) throws IOException;

  /**
   * Opens an existing file for reading and writing.
   *
   * @throws java.nio.file.NoSuchFileException if it does not exist
   */
  DiskFile open(String name) throws IOException;

  /** Renames a file, replacing {@code to} if it exists; durable after {@link #forceDirectory()}. */
  void rename(String from, String to) throws IOException;

  /** Deletes a file; durable after {@link #forceDirectory()}. */
  void delete(String name) throws IOException;

  /** Deletes a file unless it is gone already, as a damaged one may be. */
  default void deleteIfExists(String name) throws IOException {
    try {
      delete(name);
    } catch (NoSuchFileException e) {
      // Nothing is left to do.
    }
  }

  /** Makes creations, renames and deletions durable. */
  void forceDirectory() throws IOException;

  /** Returns the approximate number of bytes that can still be written. */
  long usableBytes() throws IOException;

  /** Returns false while the disk is known to have no room for a file, as when it has no inodes. */
  default boolean canCreateFiles() throws IOException {
    return true;
  }
}
