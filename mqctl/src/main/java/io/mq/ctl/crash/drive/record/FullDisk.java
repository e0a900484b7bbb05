package io.mq.ctl.crash.drive.record;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A disk that has just filled up. Either it refuses one call, or it stays full. Space then comes
 * back only for a command that keeps trying, because that one would otherwise never end.
 */
final class FullDisk {

  private static final int MAX_REFUSALS = 1_000;
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int first;
  private final boolean stays;
  private final Map<Integer, Long> firstRefused = new HashMap<>();
  private int refusals;
  private boolean hasSpace;

  /** Takes the number of the file whose write has used up the space. */
  FullDisk(int first, boolean stays) {
    this.first = first;
    this.stays = stays;
  }

  boolean isFullFor(int file) {
    return !hasSpace && (stays || file == first);
  }

  /** Returns true if a call that needs space for a file fails, and counts it. */
  boolean refuses(int file, long nanos) {
    if (!isFullFor(file)) {
      return false;
    }
    long waited = nanos - firstRefused.computeIfAbsent(file, _ -> nanos);
    hasSpace = !stays || ++refusals == MAX_REFUSALS || waited > PATIENCE_NANOS;
    return true;
  }

  /** Returns true if a call for this file has been refused, or made short. */
  boolean hasHit(int file) {
    return file == first || firstRefused.containsKey(file);
  }
}
