package io.mq.ctl.power;

import java.nio.file.Path;
import java.util.List;

/** What a system call is about to do to files. One system call can be several of these. */
sealed interface FileCall {

  /**
   * A regular file or a directory.
   *
   * @param path leads to the file for as long as the call is held
   * @param key its device and inode
   */
  record Target(Path path, Object key, long size) {}

  /** A part of the caller's memory. */
  record Buffer(long address, long length) {}

  /**
   * Changes {@code [from, to)} of a file.
   *
   * @param source where the bytes come from; empty if not from memory
   */
  record Write(Target file, long from, long to, List<Buffer> source) implements FileCall {}

  /** Changes the size of a file. */
  record Resize(Target file, long size) implements FileCall {}

  /** Maps {@code [from, to)} of a file, so that stores to memory change it without any call. */
  record MapWritable(Target file, long from, long to) implements FileCall {}

  /** Changes the entries of directories: one name, or the two of a rename. */
  record ChangeNames(List<Path> names) implements FileCall {}

  /** Removes a directory. */
  record RemoveDirectory(Path name) implements FileCall {}

  /**
   * Syncs {@code [from, to)} of a file, or a directory.
   *
   * @param isWithChange whether the same system call changes the file first, as with {@code O_SYNC}
   */
  record Sync(Target file, long from, long to, boolean isWithChange) implements FileCall {

    static Sync whole(Target file, boolean isWithChange) {
      return new Sync(file, 0, Long.MAX_VALUE, isWithChange);
    }
  }

  /** Syncs all files. */
  record SyncAll() implements FileCall {}

  /** Sets up a way to write and sync that bypasses the filter. */
  record AsynchronousIo(String name) implements FileCall {}
}
