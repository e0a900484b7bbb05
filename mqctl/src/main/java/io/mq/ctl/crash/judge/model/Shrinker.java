package io.mq.ctl.crash.judge.model;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.judge.model.Crash.Data;
import io.mq.ctl.crash.judge.model.Crash.Version;
import io.mq.ctl.os.disk.Loss;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * Makes a failing state smaller: fewer lost calls, and the earliest crash. A check may take
 * seconds, so the searches bisect. Every state that is tried is one that a crash can really leave.
 */
final class Shrinker {

  private final Replay replay;
  private final Predicate<CrashState> fails;
  private CrashState best;

  private Shrinker(CrashState state, Predicate<CrashState> fails) {
    this.replay = state.replay();
    this.fails = fails;
    this.best = state;
  }

  static CrashState shrink(CrashState state, Predicate<CrashState> fails) {
    Shrinker shrinker = new Shrinker(state, fails);
    if (!shrinker.isKill()) {
      shrinker.keepNames();
      shrinker.keepFiles();
      shrinker.keepWrites();
      shrinker.crashEarlier();
    }
    if (shrinker.isKill()) {
      shrinker.killEarlier();
    }
    return shrinker.best;
  }

  /** Tries whether a plain kill does the same harm, since nothing need be lost then. */
  private boolean isKill() {
    if (best.loss() == Loss.KILL) {
      return true;
    }
    List<Integer> lost = best.lost();
    int first = lost.isEmpty() ? best.point() : lost.getFirst();
    long before = replay.disk(first).running.identity();
    boolean isOneFile = best.crash().data() != Data.LOST && !best.crash().losesNames();
    return tryKill(best.point())
        || ((isOneFile || before == best.folder().identity()) && tryKill(first));
  }

  private boolean tryKill(int point) {
    return !replay.isBetweenStores(point) && attempt(Crash.kill(point));
  }

  /** Goes back, in growing steps, to the first kill of a row of failing ones. */
  private void killEarlier() {
    int floor = earliestWithOutput();
    int passing = floor - 1;
    for (int step = 1; best.point() - passing > 1; step *= 2) {
      int point = Math.max(best.point() - step, Math.ceilDiv(passing + best.point(), 2));
      if (!tryKill(point)) {
        passing = point;
      }
    }
  }

  private void keepNames() {
    Crash crash = best.crash();
    if (!crash.losesNames()
        || (crash.data() == Data.LOST
            && attempt(Crash.of(crash.point(), Loss.UNSYNCED_DATA, Data.LOST)))) {
      return;
    }
    if (crash.cut() == Crash.WHOLE) {
      List<UnsyncedNames.Change> names = crash.names();
      search(
          names.size() - 1,
          i -> crash.withNames(names.subList(names.size() - 1 - i, names.size())));
      return;
    }
    attempt(Crash.of(crash.point(), Loss.LATEST_NAMES, Data.WRITTEN).withCut(crash.cut()));
    Crash simplest = best.crash();
    List<Integer> later = replay.journal(crash.cut() + 1, crash.point()).reversed();
    search(later.size(), i -> simplest.withCut(later.get(i)));
  }

  /** Looks for one file whose loss is enough. */
  private void keepFiles() {
    Crash crash = best.crash();
    if (crash.losesNames() || crash.data() != Data.LOST) {
      return;
    }
    List<Integer> files =
        best.lost().reversed().stream()
            .map(call -> ((Call.OnBytes) replay.call(call)).inode())
            .distinct()
            .limit(16)
            .toList();
    for (int inode : files) {
      Version version = replay.syncedVersion(crash.point(), inode);
      if (attempt(Crash.ofFile(crash.point(), Loss.UNSYNCED_DATA, inode, version))) {
        return;
      }
    }
  }

  /** Lets the one damaged file keep as many of its writes as still fails. */
  private void keepWrites() {
    Crash crash = best.crash();
    if (crash.losesNames()
        || crash.data() != Data.WRITTEN
        || (crash.loss() != Loss.UNSYNCED_DATA && crash.loss() != Loss.SOME_FILES)) {
      return;
    }
    int inode = crash.files().keySet().iterator().next();
    int settled = replay.disk(crash.point()).settledAt(inode);
    List<Integer> later =
        best.lost().stream().skip(1).filter(call -> call > settled).toList().reversed();
    search(
        later.size(),
        i -> crash.withFiles(Map.of(inode, replay.versionBefore(later.get(i), inode))));
  }

  /** A state's last crash point asks the most of it, but its first shows what relied on it. */
  private void crashEarlier() {
    Crash crash = best.crash();
    List<Integer> lost = best.lost();
    int first =
        Math.max(earliestWithOutput(), lost.isEmpty() ? crash.point() : lost.getFirst() + 1);
    first = Math.max(first, crash.cut() == Crash.WHOLE ? 0 : crash.cut() + 1);
    first = Math.max(first, crash.names().isEmpty() ? 0 : crash.names().getLast().call() + 1);
    for (Version version : crash.files().values()) {
      first = Math.max(first, version.earliest());
    }
    int[] points = replay.points(first, crash.point()).toArray();
    search(points.length, i -> crash.at(points[i]));
  }

  /** A failure after the first output stays one, since it breaks a promise. */
  private int earliestWithOutput() {
    int point = 0;
    while (!best.isBeforeOutput() && replay.isBeforePromises(point)) {
      point++;
    }
    return point;
  }

  /** Takes the first candidate that fails. They are ordered from the smallest to the largest. */
  private void search(int count, IntFunction<Crash> candidate) {
    int passing = -1;
    int failing = count;
    while (failing - passing > 1) {
      int index = passing < 0 ? 0 : (passing + failing) / 2;
      if (attempt(candidate.apply(index))) {
        failing = index;
      } else {
        passing = index;
      }
    }
  }

  private boolean attempt(Crash crash) {
    CrashState state = replay.state(crash);
    // The smaller state must be possible wherever the larger is: only those were asked for.
    boolean isFailing = state.fileSystems().containsAll(best.fileSystems()) && fails.test(state);
    if (isFailing) {
      best = state;
    }
    return isFailing;
  }
}
