package io.mq.ctl.os.disk;

import static io.mq.ctl.os.disk.FileSystemKind.BTRFS;
import static io.mq.ctl.os.disk.FileSystemKind.EXT4;
import static io.mq.ctl.os.disk.FileSystemKind.XFS;

import java.util.List;

/**
 * The forms in which a disk fails a call. The crashes of one command and the faults of running
 * clusters both draw from this list, as they do from that of the {@link Loss losses}.
 */
public enum DiskError {
  /** The pages are marked clean, so they reach the disk only if they are written again. */
  SYNC_KEEPS_BYTES(
      "a sync fails, and its bytes stay readable until the machine goes down", EXT4, XFS),
  /** btrfs goes back to the old pages at once. The others do when the clean pages are evicted. */
  SYNC_DROPS_BYTES("a sync fails, and its bytes are gone", EXT4, XFS, BTRFS),
  /** The sync of a directory fails only along with the journal. */
  READ_ONLY("a sync fails, and the file system refuses all further changes", EXT4, XFS, BTRFS),
  /** Another process frees space, or the file system frees what it had reserved. */
  FULL_ONCE("the disk is full for one call", EXT4, XFS, BTRFS),
  STAYS_FULL("the disk stays full", EXT4, XFS, BTRFS);

  private final String description;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
  private final List<FileSystemKind> fileSystems;

  DiskError(String description, FileSystemKind... fileSystems) {
    this.description = description;
    this.fileSystems = List.of(fileSystems);
  }

  /** Returns a sentence that says what happens, and on which file systems. */
  public String describe() {
    return "As can happen on " + FileSystemKind.describe(fileSystems) + ", " + description + ".";
  }

  /** Returns true for {@code EIO} from a sync, and false for {@code ENOSPC}. */
  public boolean failsSync() {
    return this != FULL_ONCE && this != STAYS_FULL;
  }

  /** Returns true if later calls fail too. */
  public boolean lasts() {
    return this == READ_ONLY || this == STAYS_FULL;
  }
}
