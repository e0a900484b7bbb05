package io.mq.ctl.crash.judge.model;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Trie;
import io.mq.ctl.os.disk.FileSystemKind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A sync after one call, and after all calls that seem to come from the same line of the program.
 * It knows the states that the log would leave with those syncs in it.
 */
final class Fix {

  private final Replay replay;
  private final int call;
  private final Replay fixed;

  /** For each call, its index in the log with the syncs. */
  private final int[] moved;

  /** For each folder that is still possible, the state with the most output. */
  private final Map<Long, CrashState> remaining = new HashMap<>();

  private final Map<Long, CrashState> remainingUnderPosix = new HashMap<>();

  Fix(Replay replay, int call) {
    this.replay = replay;
    this.call = call;
    String line = line(replay, call);
    List<Call> calls = new ArrayList<>();
    moved = new int[replay.end()];
    for (int i = 0; i < replay.end(); i++) {
      moved[i] = calls.size();
      calls.add(replay.call(i));
      if (replay.shape(i).equals(replay.shape(call)) && line(replay, i).equals(line)) {
        calls.addAll(syncsAfter(i));
      }
    }
    fixed = new Replay(new CallLog(replay.disk(0).running, calls));
    for (CrashState state :
        CrashStates.distinct(fixed, EnumSet.allOf(FileSystemKind.class), true)) {
      remainingUnderPosix.put(state.folder().identity(), state);
      if (!state.isOnlyPosix()) {
        remaining.put(state.folder().identity(), state);
      }
    }
  }

  int call() {
    return call;
  }

  /** Returns the state's folder as a crash can still leave it, perhaps with less output. */
  Optional<CrashState> remainder(CrashState state) {
    Map<Long, CrashState> states = state.isOnlyPosix() ? remainingUnderPosix : remaining;
    return Optional.ofNullable(states.get(state.folder().identity()));
  }

  /**
   * Returns what the same crash leaves with the syncs: it loses those of the state's lost calls
   * that they do not save. A sync that saves only some can turn one bad state into another.
   */
  CrashState again(CrashState state) {
    int point = state.isAtEnd() ? fixed.end() : moved[state.point() - 1] + 1;
    Disk disk = fixed.disk(point);
    List<Integer> lost = state.lost().stream().map(index -> moved[index]).toList();
    Map<Integer, Crash.Version> files = new HashMap<>();
    for (int index : lost) {
      if (fixed.call(index) instanceof Call.OnBytes write
          && !files.containsKey(write.inode())
          && Disk.Pending.calls(Trie.get(disk.pending, write.inode())).contains(index)) {
        files.put(
            write.inode(),
            index > disk.settledAt(write.inode())
                ? fixed.versionBefore(index, write.inode())
                : fixed.syncedVersion(point, write.inode()));
      }
    }
    Crash crash = Crash.of(point, state.loss(), Crash.Data.WRITTEN);
    if (state.crash().cut() != Crash.WHOLE) {
      int first = Math.max(disk.commits.earliest(state.fileSystems()), moved[state.crash().cut()]);
      List<Integer> journal = fixed.journal(first, point);
      if (!journal.isEmpty()) {
        return fixed.state(crash.withCut(journal.getFirst()));
      }
    }
    List<UnsyncedNames.Change> names =
        (state.isOnlyPosix() ? disk.names.underPosix() : disk.names.onBtrfs())
            .stream().filter(change -> lost.contains(change.call())).toList();
    boolean isOutOfOrder = !state.crash().names().isEmpty();
    return fixed.state(crash.withFiles(files).withNames(isOutOfOrder ? names : List.of()));
  }

  Advice advice() {
    return new Advice.Sync(
        call,
        isOfFile(),
        syncsAfter(call).stream()
            .map(sync -> replay.roles().target(sync.inode(), sync.path()))
            .toList());
  }

  boolean isOfFile() {
    return replay.disk(call).running.inode(syncsAfter(call).getFirst().inode())
        instanceof Inode.File;
  }

  /** Returns a key that is equal for the calls which seem to come from one line of the program. */
  static String line(Replay replay, int index) {
    return replay.shape(index) + ", " + place(replay, index);
  }

  /** Tells the last of a row of writes to a file from those within the row. */
  private static String place(Replay replay, int index) {
    if (replay.call(index) instanceof Call.Write write
        && replay.call(index + 1) instanceof Call.Write next
        && next.inode() == write.inode()) {
      return next.offset() == write.end() ? "before the next bytes" : "before other bytes";
    }
    return "last";
  }

  private List<Call.Sync> syncsAfter(int index) {
    return switch (replay.call(index)) {
      case Call.OnInode change -> List.of(Call.Sync.fsync(change.inode(), change.path()));
      case Call.Names names -> {
        Folder folder = replay.disk(index).running;
        List<Integer> all =
            names.changes().reversed().stream().map(Call.Name::directory).distinct().toList();
        // No state shows a directory outside, from which a file was moved in.
        List<Integer> inside = all.stream().filter(each -> !folder.paths(each).isEmpty()).toList();
        yield (inside.isEmpty() ? all : inside)
            .stream()
                .map(each -> Call.Sync.fsync(each, folder.shownPath(each).orElse(".")))
                .toList();
      }
      case Call.Sync _, Call.Print _, Call.Failed _ -> List.of();
    };
  }
}
