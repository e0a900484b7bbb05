package io.mq.node.replica;

import io.mq.node.raft.Entry;
import io.mq.node.raft.Output;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.WriteAheadLog;
import io.mq.shared.id.LogIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A task for the log writer. Tasks run in the order in which they were submitted. */
public sealed interface LogTask {

  /** Makes a write durable, then has {@link Replica#persisted} called. */
  record Append(Output.Write write) implements LogTask {}

  /**
   * Deletes the log up to a durable snapshot.
   *
   * @param keepsSuffix whether to keep the later entries; if false, deletes the whole log
   */
  record StartAfter(SnapshotPoint point, boolean keepsSuffix) implements LogTask {}

  /** Writes a damaged log again from the entries in memory. */
  record Rewrite(List<Entry> entries) implements LogTask {}

  /** Records that the disk is repaired. */
  record Repaired() implements LogTask {}

  /** Returns the writes before the first other task. They share one fsync. */
  static List<Output.Write> firstWrites(List<LogTask> waiting) {
    List<Output.Write> writes = new ArrayList<>();
    for (LogTask task : waiting) {
      if (!(task instanceof Append(Output.Write write))) {
        break;
      }
      writes.add(write);
    }
    return writes;
  }

  /**
   * Carries out the first task, or all of the {@link #firstWrites}, and removes them from {@code
   * waiting} unless that fails.
   *
   * @return the writes, which the caller must force; any other task is durable already
   */
  static List<Output.Write> carryOutFirst(List<LogTask> waiting, WriteAheadLog log)
      throws IOException {
    List<Output.Write> writes = firstWrites(waiting);
    switch (waiting.getFirst()) {
      case Append _ -> log.write(writes);
      case StartAfter(SnapshotPoint point, boolean keepsSuffix) ->
          log.startAfter(point, keepsSuffix);
      case Rewrite(List<Entry> entries) -> log.rewrite(entries);
      case Repaired() -> log.repaired();
    }
    waiting.subList(0, Math.max(1, writes.size())).clear();
    return writes;
  }

  /**
   * Moves the first {@link StartAfter} to the front while writes wait for disk space: deleting the
   * segments that the snapshot covers may be the only way to free some. Drops entries that the
   * snapshot covers.
   */
  static void putSnapshotFirst(List<LogTask> waiting) {
    // Its entries may no longer be those of the log when its turn comes. It is requested again.
    waiting.removeIf(Rewrite.class::isInstance);
    for (int i = 0; i < waiting.size(); i++) {
      if (waiting.get(i) instanceof StartAfter(SnapshotPoint point, boolean keepsSuffix)) {
        waiting.remove(i);
        boolean keepsLog = dropCovered(waiting.subList(0, i), point.index(), keepsSuffix);
        waiting.addFirst(new StartAfter(point, keepsLog));
        return;
      }
    }
  }

  /**
   * Removes entries up to {@code covered} from {@code tasks}.
   *
   * @param keepsSuffix false to remove the later entries, too
   * @return true if the log on disk may keep its entries after {@code covered}; false if these
   *     tasks replace them
   */
  private static boolean dropCovered(List<LogTask> tasks, LogIndex covered, boolean keepsSuffix) {
    boolean keeps = keepsSuffix;
    for (int i = tasks.size() - 1; i >= 0; i--) {
      if (tasks.get(i) instanceof Append(Output.Write write) && !write.entries().isEmpty()) {
        boolean keepsEntries = keeps;
        List<Entry> entries =
            write.entries().stream()
                .filter(entry -> keepsEntries && entry.index().isAfter(covered))
                .toList();
        tasks.set(i, new Append(new Output.Write(write.sequence(), write.hardState(), entries)));
        keeps &= write.entries().getFirst().index().isAfter(covered);
      }
    }
    return keeps;
  }
}
