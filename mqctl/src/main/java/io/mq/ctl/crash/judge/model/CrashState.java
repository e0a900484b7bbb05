package io.mq.ctl.crash.judge.model;

import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.os.disk.Loss;
import java.util.List;
import java.util.Set;

/** What a crash leaves. A check's answer depends only on the folder's identity and the output. */
public final class CrashState {

  /** All that a check can see of a state. */
  public record Key(long identity, int promised) {}

  private final Replay replay;
  private final Crash crash;
  private final Folder folder;
  private final Set<FileSystemKind> fileSystems;

  CrashState(Replay replay, Crash crash, Folder folder, Set<FileSystemKind> fileSystems) {
    this.replay = replay;
    this.crash = crash;
    this.folder = folder;
    this.fileSystems = fileSystems;
  }

  public Folder folder() {
    return folder;
  }

  /** Returns how many calls had begun. The last of them has returned, unless the loss cuts it. */
  public int point() {
    return crash.point();
  }

  /** Returns how many bytes the command had printed. */
  public int said() {
    return replay.disk(point()).said;
  }

  /** Returns true if the command had ended. */
  public boolean isAtEnd() {
    return point() == replay.end() && loss() != Loss.CUT_WRITE;
  }

  /** Returns a measure of what the command had promised. Its end promises more than any output. */
  public int promised() {
    return said() + (isAtEnd() ? 1 : 0);
  }

  /** Returns what a kill leaves of the same run, after some number of calls. */
  public CrashState killedAt(int point) {
    return replay.state(Crash.kill(point));
  }

  /** Returns the last path of the file on which a call is lost or fails, or an empty text. */
  public String file() {
    return replay
        .roles()
        .fileOf(replay.failures().isEmpty() ? Causes.culprit(this) : replay.failures().getFirst());
  }

  /** Returns what a check sees of this state of a run. */
  public Question in(Recorded run) {
    return run.at(folder, said(), isAtEnd());
  }

  public Loss loss() {
    return crash.loss();
  }

  /** Returns where it can happen: nowhere if only POSIX allows it. */
  public Set<FileSystemKind> fileSystems() {
    return fileSystems;
  }

  public boolean isOnlyPosix() {
    return fileSystems.isEmpty();
  }

  /** Returns true if the machine has gone down, and not just the command. */
  public boolean isAfterPowerLoss() {
    return crash.data() != Crash.Data.CACHED;
  }

  /**
   * Returns true if nothing was promised yet: the folder began empty, and all output is to come.
   */
  public boolean isBeforeOutput() {
    return replay.isBeforePromises(point());
  }

  /** Returns the calls that are lost, wholly or in part, in order. */
  public List<Integer> lost() {
    return replay.lost(crash, folder);
  }

  Replay replay() {
    return replay;
  }

  Crash crash() {
    return crash;
  }

  public Key key() {
    return new Key(folder.identity(), promised());
  }

  CrashState on(Set<FileSystemKind> kinds) {
    return new CrashState(replay, crash, folder, kinds);
  }

  @Override
  public String toString() {
    return loss().label() + " after " + point() + " calls, losing " + lost();
  }
}
