package io.mq.ctl.crash.drive.record;

import io.mq.ctl.crash.drive.record.LiveFolder.Node;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.events.Failure.Kind;
import java.io.IOException;
import java.util.Optional;

/** Decides which calls of one run fail, and logs them. */
final class FailingCalls {

  private final LiveFolder folder;
  private final Optional<Failure> failure;
  private int seen;
  private int matching;
  private boolean hasFailed;

  /** Null until a call has failed for lack of space, or was made short. */
  private FullDisk full;

  FailingCalls(LiveFolder folder, Optional<Failure> failure) {
    this.folder = folder;
    this.failure = failure;
  }

  boolean hasFailed() {
    return hasFailed;
  }

  boolean lasts() {
    return failure.orElseThrow().lasts();
  }

  /** Returns true for the first call to fail. If that needs space, the disk is full from now on. */
  boolean begins(Kind kind, Node file) {
    return begins(kind, file, kind.attempt(folder.path(file)));
  }

  private boolean begins(Kind kind, Node node, String attempt) {
    if (hasFailed || failure.filter(it -> it.matches(kind, attempt)).isEmpty()) {
      return false;
    }
    for (; seen < folder.callCount(); seen++) {
      matching += failure.get().matches(folder.call(seen)) ? 1 : 0;
    }
    boolean isDue = matching >= failure.get().earlier();
    if (isDue && kind != Kind.SYNC) {
      full = new FullDisk(node.number, lasts());
      folder.noteFull(node);
    }
    return isDue;
  }

  boolean isFullFor(Node file) {
    return full != null && full.isFullFor(file.number);
  }

  /** Returns true if a disk that is full already refuses a call that needs space for a file. */
  boolean refuses(Kind kind, Node file) throws IOException {
    return refuses(file, kind.verb(), kind.attempt(folder.path(file)));
  }

  /** Each file is logged once. */
  private boolean refuses(Node node, String verb, String attempt) throws IOException {
    if (full == null) {
      return false;
    }
    boolean isLogged = hasFailed && full.hasHit(node.number);
    boolean isRefused = full.refuses(node.number, System.nanoTime());
    if (isRefused && !isLogged) {
      log(node, verb, attempt);
    }
    return isRefused;
  }

  /** Returns true if there is no space for the name that a call would add to a directory. */
  boolean refusesName(Node directory, String verb, String text) throws IOException {
    return (begins(Kind.NAME, directory, text)
            || (full != null && failure.orElseThrow().alsoStops(Kind.NAME, verb)))
        && refuses(directory, verb, text);
  }

  void log(Kind kind, Node file) throws IOException {
    log(file, kind.verb(), kind.attempt(folder.path(file)));
  }

  private void log(Node node, String verb, String attempt) throws IOException {
    hasFailed = true;
    Failure.Errno errno = failure.orElseThrow().errno();
    folder.add(new Call.Failed(verb, errno, node.number, folder.path(node), attempt));
  }
}
