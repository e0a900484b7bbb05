package io.mq.ctl.chaos.drive.watch;

import java.util.HashSet;
import java.util.Set;

/**
 * The kinds of errors that services log without any fault. Equal clusters may share one. When it is
 * full, further kinds count as new. Thread-safe.
 */
public final class UsualErrors {

  private static final int MAX_KINDS = 2_000;

  private final Set<String> kinds = new HashSet<>();
  private final Set<String> ofStart = new HashSet<>();

  synchronized void add(String kind, boolean isOfStart) {
    if (kinds.size() + ofStart.size() < MAX_KINDS) {
      (isOfStart ? ofStart : kinds).add(kind);
    }
  }

  /** What a service logs while it waits for the others to start is usual only at a start. */
  synchronized boolean has(String kind, boolean wasRestarted) {
    return kinds.contains(kind) || (wasRestarted && ofStart.contains(kind));
  }
}
