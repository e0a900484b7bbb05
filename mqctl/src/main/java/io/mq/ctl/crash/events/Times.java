package io.mq.ctl.crash.events;

import java.nio.file.attribute.FileTime;

/**
 * The times of one inode during a run. They are no part of a state's identity, but build tools act
 * on them. A version is known by its {@link #contents}.
 *
 * @param between the time of all versions but the first and the last
 */
public record Times(
    FileTime accessed,
    long firstVersion,
    FileTime first,
    FileTime between,
    long lastVersion,
    FileTime last) {

  public static Times of(Inode inode, FileTime accessed, FileTime modified) {
    return new Times(accessed, contents(inode), modified, modified, contents(inode), modified);
  }

  /** Returns the times after a run that has left this version. */
  public Times endingWith(Inode inode, FileTime lastWrite, FileTime modified) {
    return new Times(accessed, firstVersion, first, lastWrite, contents(inode), modified);
  }

  /** Returns when a version was last modified. */
  public FileTime modified(Inode inode) {
    long version = contents(inode);
    return version == firstVersion ? first : version == lastVersion ? last : between;
  }

  private static long contents(Inode inode) {
    return inode instanceof Inode.File file ? file.bytes().hash() : inode.hash();
  }
}
