package io.mq.ctl.os.disk;

import static io.mq.ctl.os.disk.FileSystemKind.BTRFS;
import static io.mq.ctl.os.disk.FileSystemKind.EXT4;
import static io.mq.ctl.os.disk.FileSystemKind.XFS;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * What a crash or a failed call can lose, likeliest first, and on which file systems. The crashes
 * of one command and the power losses of running clusters both draw from this list.
 *
 * <p>The list assumes blocks of 4 KiB and a disk that honours flushes. {@code RealFileSystemsIT}
 * checks it against copies of real images, which have shown every loss on each of its file systems,
 * except for a cut write and a torn page. POSIX allows every loss.
 */
public enum Loss {
  KILL("the process is killed between two calls", EXT4, XFS, BTRFS),
  /** The kernel looks for a fatal signal before each page that it copies. */
  CUT_WRITE("a kill cuts a write at a page boundary", EXT4, XFS, BTRFS),
  SHORT_WRITE("a full disk makes a write short", EXT4, XFS, BTRFS),
  /** The pages are marked clean, so no later sync writes them. */
  FAILED_SYNC("the data of a failed sync never reaches the disk", EXT4, XFS, BTRFS),
  UNSYNCED_DATA("unsynced data is lost", EXT4, XFS, BTRFS),
  /** Names and truncations go through one journal, log or transaction. */
  LATEST_NAMES("the latest changes of names and sizes are lost, in order", EXT4, XFS, BTRFS),
  SOME_FILES("some files lose their unsynced data, and others keep it", EXT4, XFS, BTRFS),
  LATER_PAGES("a file is written only up to some page", EXT4, XFS, BTRFS),
  /**
   * ext4 raises the size on disk when it submits the data, not when the data has arrived. btrfs
   * does when any other change of the file arrives.
   */
  ZEROED_APPEND("an append has its size, but reads as zeros", EXT4, BTRFS),
  /** XFS and btrfs need the parts of the append to complete out of order. */
  HOLE("an append has a hole", EXT4, XFS, BTRFS),
  /** On btrfs only if the pages are in separate extents. */
  OLD_PAGE("an overwritten page is old, and later ones are new", EXT4, XFS, BTRFS),
  /** Only on disks whose sectors are smaller than a page. btrfs never overwrites in place. */
  TORN_PAGE("an overwritten page tears between sectors", EXT4, XFS),
  /** The zeros are written in place, and do not wait for the journal. */
  ZEROED_TAIL("a truncation is lost, but has zeroed the rest of its page", EXT4, XFS),
  /** btrfs writes those zeros like other data, and a commit does not wait for them. */
  STALE_TAIL("a file is truncated and grows again, and the rest of that page is back", BTRFS),
  /** On ext4, fdatasync commits the journal only up to the file's last new size or block. */
  DATA_SYNCED_NAME("a change of a file's name is lost, although fdatasync followed", EXT4),
  /** ext4 commits everything for the sync of any directory. */
  OTHER_DIRECTORY("a change of a name is lost, although another directory was synced", XFS, BTRFS),
  /** btrfs logs the synced file with its own names and new parents, and nothing else. */
  UNRELATED_NAMES("a change of a name is lost, although another file was synced later", BTRFS),
  REORDERED_NAMES("a change of a name or size is lost, and a later one stays"),
  SYNCED_FILE_NAME("a new file is synced, but its name is lost"),
  PARTIAL_APPEND("an append ends inside a block, and not where a write ended");

  public static final int PAGE = 4096;
  public static final int SECTOR = 512;

  private final String description;

  @SuppressWarnings("ImmutableEnumChecker") // The set cannot be changed.
  private final Set<FileSystemKind> fileSystems;

  Loss(String description, FileSystemKind... fileSystems) {
    this.description = description;
    this.fileSystems = Set.copyOf(List.of(fileSystems));
  }

  public String description() {
    return description;
  }

  /** Returns the file systems on which it can happen: none if only POSIX allows it. */
  public Set<FileSystemKind> fileSystems() {
    return fileSystems;
  }

  public boolean isOnlyPosix() {
    return fileSystems.isEmpty();
  }

  /** Returns the name for files and JSON, such as "zeroed-append". */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
