package io.mq.ctl.crash.judge.model;

import io.mq.ctl.os.disk.FileSystemKind;
import java.util.Collection;

/**
 * How far each file system has made its journal durable: for all calls before the one named.
 *
 * <p>A sync waits only for the commit that holds the last change of its inode. That commit usually
 * takes later changes along, but not if the kernel began it on its own before they were made.
 *
 * @param btrfs it logs single changes, so some calls before this one can be lost too
 */
record Commits(int ext4, int xfs, int btrfs) {

  static Commits upTo(int call) {
    return new Commits(call, call, call);
  }

  int on(FileSystemKind kind) {
    return switch (kind) {
      case EXT4 -> ext4;
      case XFS -> xfs;
      case BTRFS -> btrfs;
    };
  }

  /** Returns the first call from which on one of some file systems can lose the journal. */
  int earliest(Collection<FileSystemKind> kinds) {
    return kinds.stream().mapToInt(this::on).min().orElse(Math.min(ext4, xfs));
  }

  Commits and(Commits other) {
    return new Commits(
        Math.max(ext4, other.ext4), Math.max(xfs, other.xfs), Math.max(btrfs, other.btrfs));
  }
}
