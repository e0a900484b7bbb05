package io.mq.ctl.os.disk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Puts the data folder into a state that one power loss can leave, and keeps account of what is
 * lost. The program must be dead by then.
 */
final class PowerCut {

  /** Tears the write during which the power failed, and adds the kind of the tear. */
  interface LastWrite {
    List<PowerLoss.File> apply(Set<Loss> kinds) throws IOException;
  }

  private final PageCache cache;
  private final Journal journal;
  private final List<PowerLoss.File> files = new ArrayList<>();
  private final Set<Loss> kinds = EnumSet.noneOf(Loss.class);
  private List<String> undone = List.of();

  PowerCut(PageCache cache, Journal journal) {
    this.cache = cache;
    this.journal = journal;
  }

  /**
   * Drops the contents and the changes of names that were not synced.
   *
   * @param part chooses a part to drop; without it, all is dropped
   */
  void restoreFiles(Optional<RandomGenerator> part, LastWrite lastWrite) throws IOException {
    files.addAll(lastWrite.apply(kinds));
    boolean isAll = journal.cut(part) || part.isEmpty();
    boolean isPosix = journal.mode() == Journal.Mode.POSIX;
    PageCache.Drop partial =
        isAll
            ? file -> file.dropAll(part.get(), kinds::add)
            : file -> file.dropSome(part.get(), isPosix, kinds::add);
    PageCache.Drop drop =
        file -> {
          long unsynced = part.isEmpty() ? file.dropAll() : partial.apply(file);
          long unwritten = file.dropUnwritten();
          if (unwritten > 0) {
            kinds.add(Loss.FAILED_SYNC);
          }
          return unsynced + unwritten;
        };
    if (files.addAll(cache.loseAll(drop)) && isAll) {
      kinds.add(Loss.UNSYNCED_DATA);
    }
    cache.loseDeleted(journal.keys(), drop);
    undone = journal.undo(kinds::add);
  }

  /** Returns what has been lost, which is only a part if restoring the files failed halfway. */
  PowerLoss loss(String cause) {
    return PowerLoss.of(cause, files, undone, kinds);
  }
}
