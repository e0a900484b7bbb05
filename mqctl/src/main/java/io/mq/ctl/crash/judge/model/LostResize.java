package io.mq.ctl.crash.judge.model;

import static io.mq.ctl.os.disk.Loss.PAGE;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Call;
import java.util.Optional;

/**
 * A call that has set the size or the blocks of a file, and that the journal loses. The file need
 * not be as it was before the call, because what came later does not all wait for the journal.
 */
record LostResize(Replay replay, int call, int inode) {

  static Optional<LostResize> of(Replay replay, int call) {
    return switch (replay.call(call)) {
      case Call.Resize resize -> Optional.of(new LostResize(replay, call, resize.inode()));
      case Call.Remap remap -> Optional.of(new LostResize(replay, call, remap.inode()));
      default -> Optional.empty();
    };
  }

  private Bytes at(int point) {
    return replay.disk(point).written.bytes(inode);
  }

  /** ext4 and XFS zero the rest of the last page in place when they cut a file. */
  Bytes withZeroedTail() {
    long size = at(call + 1).size();
    return replay.call(call) instanceof Call.Resize && size % PAGE != 0 && size < at(call).size()
        ? at(call).withPageOf(at(call + 1), size / PAGE)
        : at(call);
  }

  /** They also overwrite in place, so later writes show wherever their blocks were before. */
  Bytes withOverwrites(int point) {
    Bytes after = at(call + 1);
    Bytes later = at(point).resize(Math.ceilDiv(after.size(), PAGE) * PAGE);
    Bytes left = withZeroedTail();
    for (long page : later.pagesChangedFrom(after)) {
      long old = pageBefore(page);
      if (old >= 0 && !left.isZero(old)) {
        left = left.write(old * PAGE, later.copyOfPage(page)).resize(left.size());
      }
    }
    return left;
  }

  /** Returns the page that a block held before the call, or -1 if the call took it away. */
  private long pageBefore(long page) {
    if (!(replay.call(call) instanceof Call.Remap remap) || page * PAGE < remap.offset()) {
      return page;
    } else if (remap.movesRest()) {
      long old = page + (at(call).size() - remap.result().size()) / PAGE;
      return old * PAGE >= remap.offset() ? old : -1;
    }
    return (page + 1) * PAGE > remap.end() ? page : -1;
  }

  /** btrfs logs a smaller size along with a new name of the file, but keeps the old contents. */
  Bytes withSizeOfLastName(int point) {
    Bytes old = replay.disk(call).synced.bytes(inode);
    for (int later : replay.journal(call, point).reversed()) {
      if (replay.call(later) instanceof Call.Names names
          && names.changes().stream().anyMatch(name -> name.inode() == inode)) {
        return old.resize(Math.min(old.size(), at(later).size()));
      }
    }
    return old;
  }
}
