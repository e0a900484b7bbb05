package io.mq.ctl.os.disk;

import io.mq.ctl.os.trace.Caller.Target;
import java.nio.file.Path;
import java.util.List;

/** What a system call will do to files if it succeeds. One system call can be several of these. */
public sealed interface FileCall {

  /** A call that concerns one file. */
  sealed interface OnFile extends FileCall {
    Target file();
  }

  /** How a write finds its place, and what its result means. */
  enum Extent {
    /** The call names an offset, and returns the number of bytes that it wrote. */
    AT_OFFSET,
    /**
     * The call writes at the file's position or end, which another thread's write can move first.
     * It returns the number of bytes.
     */
    AT_POSITION,
    /** The call names a range, and changes all of it or fails. */
    WHOLE_RANGE
  }

  /** What a call makes durable. */
  enum Scope {
    NOTHING,
    /** The data and what is needed to read it, as with {@code fdatasync} and {@code O_DSYNC}. */
    DATA,
    /** Also the other changes of the inode, as with {@code fsync} and {@code O_SYNC}. */
    INODE
  }

  /** Changes {@code [from, to)} of a file, or the start of that. */
  record Write(Target file, long from, long to, Extent extent, Scope syncs) implements OnFile {

    public boolean isSynchronous() {
      return syncs != Scope.NOTHING;
    }
  }

  /** Changes the size of a file. */
  record Resize(Target file, long size, boolean isSynchronous) implements OnFile {}

  /** Moves the contents of a file, by inserting or removing a range. */
  record Shift(Target file) implements OnFile {}

  /**
   * Maps {@code [from, to)} of a file, so that stores to memory change it without any call.
   *
   * @param isWritable false if that takes an {@code mprotect} first
   */
  record MapShared(Target file, long from, long to, boolean isWritable) implements OnFile {}

  /** Syncs {@code [from, to)} of a file, or a directory. */
  record Sync(Target file, long from, long to, Scope syncs) implements OnFile {}

  /** Makes mappings writable, or else makes them cover other parts of their files. */
  record ChangeMappings(boolean makesWritable) implements FileCall {}

  /** Changes the entries of directories: one name, or the two of a rename. */
  record ChangeNames(List<Path> names) implements FileCall {}

  /** Removes a directory. */
  record RemoveDirectory(Path name) implements FileCall {}

  /** Syncs all files. */
  record SyncAll() implements FileCall {}

  /** Sets up a way to write and sync that bypasses the filter. */
  record AsynchronousIo(String name) implements FileCall {}

  /** Calls {@code ptrace}, which fails because a process can have only one tracer. */
  record Trace() implements FileCall {}
}
