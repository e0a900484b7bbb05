package io.mq.ctl.crash.judge.model;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.os.disk.Loss;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * When a crash happens and what it loses. {@link Replay#state} computes what it leaves.
 *
 * @param point how many calls have begun
 * @param cut the call from which on the journal is lost, or {@link #WHOLE}
 * @param names the calls in the journal that are lost out of order
 * @param files the files that are exceptions to {@code data}
 */
record Crash(
    int point,
    Loss loss,
    Set<FileSystemKind> fileSystems,
    Data data,
    int cut,
    List<UnsyncedNames.Change> names,
    Map<Integer, Version> files) {

  static final int WHOLE = Integer.MAX_VALUE;

  /** What becomes of unsynced data. */
  enum Data {
    /** The machine stays up. */
    CACHED,
    WRITTEN,
    LOST
  }

  /**
   * What is left of a file. It has lost the unsynced writes from call {@code firstLost} on that
   * touch the bytes between {@code from} and {@code to}.
   *
   * @param earliest the first point at which a crash can leave these bytes
   */
  record Version(Bytes bytes, int earliest, int firstLost, long from, long to) {

    boolean hasLost(int call, Call.OnBytes write) {
      return call >= firstLost && write.offset() < to && write.end() > from;
    }

    boolean isWholeFile() {
      return from == 0 && to == Long.MAX_VALUE;
    }
  }

  static Crash of(int point, Loss loss, Data data) {
    return new Crash(point, loss, loss.fileSystems(), data, WHOLE, List.of(), Map.of());
  }

  static Crash kill(int point) {
    return of(point, Loss.KILL, Data.CACHED);
  }

  /** Returns a power loss that damages one file, and finds all else written. */
  static Crash ofFile(int point, Loss loss, int inode, Version version) {
    return of(point, loss, Data.WRITTEN).withFiles(Map.of(inode, version));
  }

  Crash at(int newPoint) {
    return new Crash(newPoint, loss, fileSystems, data, cut, names, files);
  }

  Crash on(Set<FileSystemKind> kinds) {
    return new Crash(point, loss, kinds, data, cut, names, files);
  }

  Crash withCut(int call) {
    return new Crash(point, loss, fileSystems, data, call, names, files);
  }

  Crash withNames(List<UnsyncedNames.Change> lost) {
    return new Crash(point, loss, fileSystems, data, cut, lost, files);
  }

  Crash withFiles(Map<Integer, Version> versions) {
    return new Crash(point, loss, fileSystems, data, cut, names, versions);
  }

  /** Returns the first call in the journal that is lost, or {@link #WHOLE}. */
  int firstLostName() {
    return names.isEmpty() ? cut : names.getFirst().call();
  }

  boolean losesNames() {
    return cut != WHOLE || !names.isEmpty();
  }
}
