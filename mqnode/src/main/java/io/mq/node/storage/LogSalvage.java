package io.mq.node.storage;

import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.LogRefusedException.Reason;
import io.mq.node.storage.disk.Disk;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Restarts a damaged log with what is left of it. The disk must carry a {@link RepairMarker} first:
 * the node may not vote with the resulting log until it is repaired.
 *
 * <p>A new segment is created after the old ones. From then on the old ones are ignored, and
 * opening the log sets them aside. Then the remaining entries are written. A crash in between may
 * lose more of them; the other nodes still have them.
 *
 * <p>Stateless.
 */
public final class LogSalvage {

  private LogSalvage() {}

  /** Keeps the hard state and the entries before the first damage. */
  public static Recovered.Intact restart(
      Disk disk, Identity identity, LogSettings settings, Recovered.Damaged damaged)
      throws IOException {
    return restart(disk, identity, settings, damaged.hardState(), damaged.mark(), damaged.before());
  }

  /**
   * Keeps only term and vote, for example because the snapshot that the log continues from is lost.
   */
  public static Recovered.Intact restart(
      Disk disk, Identity identity, LogSettings settings, HardState hardState) throws IOException {
    return restart(disk, identity, settings, hardState, Optional.empty(), List.of());
  }

  private static Recovered.Intact restart(
      Disk disk,
      Identity identity,
      LogSettings settings,
      HardState hardState,
      Optional<SnapshotPoint> mark,
      List<Entry> entries)
      throws IOException {
    deleteLeftovers(disk); // An earlier attempt may have crashed.
    List<Long> old = FileNames.segments(disk.list());
    // Also after the segments that are missing, so that the new log is not taken for their rest.
    long known = LogEnd.read(disk).map(LogEnd.Position::segment).orElse(0L);
    long number = Math.max(known, old.isEmpty() ? 0 : old.getLast()) + 1;
    SnapshotPoint start = mark.orElse(RecordCodec.NO_MARK);
    LogRecord.Header header =
        new LogRecord.Header(
            LogReader.owner(disk, identity).salt(),
            identity,
            number,
            0,
            start.index(),
            hardState,
            start);
    Segment.create(disk, settings, header).close();
    if (!(SegmentedLog.open(disk, identity, settings) instanceof Recovered.Intact intact)) {
      throw new IOException("cannot read back the restarted log");
    }
    if (!entries.isEmpty()) {
      intact.log().write(List.of(new Output.Write(1, Optional.empty(), entries)));
      intact.log().force();
    }
    return new Recovered.Intact(intact.log(), hardState, mark, List.copyOf(entries), 0);
  }

  /** Returns true if only the identity file is damaged. */
  public static boolean isOnlyIdentity(Recovered.Damaged damaged) {
    return damaged.damages().size() == 1
        && damaged.damages().getFirst().file().equals(FileNames.IDENTITY);
  }

  /**
   * Restores the identity file from the segment headers. Nothing is lost.
   *
   * @throws LogRefusedException if no header is readable either
   */
  public static void rewriteIdentity(Disk disk, Identity identity) throws IOException {
    LogRecord.Owner owner = LogReader.owner(disk, identity);
    SmallFile.replace(disk, FileNames.IDENTITY, RecordCodec.encode(owner));
  }

  static LogRefusedException unknownOwner() {
    return new LogRefusedException(
        Reason.MISSING_FILES,
        "neither the file '"
            + FileNames.IDENTITY
            + "' nor the header of any log segment can be read; put the original files back, or"
            + " remove this node from the cluster and let it join again");
  }

  /** Sets aside the segments before the one where the log restarts after damage. */
  static void setAsideBefore(Disk disk, long first) throws IOException {
    for (long number : FileNames.segments(disk.list())) {
      if (number < first) {
        RepairMarker.setAside(disk, FileNames.segment(number));
      }
    }
  }

  /** Deletes temporary files left by a crash. */
  static void deleteLeftovers(Disk disk) throws IOException {
    for (String name : disk.list()) {
      if (FileNames.isLeftover(name)) {
        disk.delete(name);
      }
    }
  }
}
