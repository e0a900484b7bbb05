package io.mq.ctl.crash.drive.record;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Folder;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * Notices when the model, which has one journal, lacks states of folders on several file systems.
 * That is so if the command turns to one while the journal of another holds an unsynced change.
 */
final class SeparateJournals {

  private final IntFunction<String> deviceOfInode;

  /** The inodes whose sync commits the unsynced changes, which all lie on {@link #device}. */
  private final Set<Integer> unsynced = new HashSet<>();

  private String device = "";
  private boolean overlap;

  SeparateJournals(IntFunction<String> deviceOfInode) {
    this.deviceOfInode = deviceOfInode;
  }

  boolean overlap() {
    return overlap;
  }

  /** Takes a sync of one whole file system, which the model takes for a sync of all. */
  void noteSyncOfOne() {
    overlap = true;
  }

  void note(Call call) {
    switch (call) {
      case Call.Sync sync when sync.inode() == Folder.NONE -> unsynced.clear();
      case Call.Sync sync -> {
        turnTo(sync.inode());
        if (unsynced.contains(sync.inode())) {
          unsynced.clear();
        }
      }
      case Call.Write write -> turnTo(write.inode());
      case Call.OnInode change -> journal(List.of(change.inode()));
      case Call.Names names -> journal(names.changes().stream().map(Call.Name::directory).toList());
      case Call.Print _, Call.Failed _ -> {}
    }
  }

  private void journal(List<Integer> inodes) {
    turnTo(inodes.getFirst());
    unsynced.clear();
    unsynced.addAll(inodes);
  }

  private void turnTo(int inode) {
    String next = deviceOfInode.apply(inode);
    overlap |= !unsynced.isEmpty() && !next.equals(device);
    device = next;
  }
}
