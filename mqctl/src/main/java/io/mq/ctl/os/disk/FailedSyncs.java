package io.mq.ctl.os.disk;

import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Caller.Target;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/**
 * The descriptors whose next fsync must fail. Linux reports a failed write-back once to each
 * descriptor that was open at the time. Not thread-safe.
 */
public final class FailedSyncs {

  private record Unreported(long process, Path descriptor, Object file) {}

  private final Set<Unreported> unreported = new HashSet<>();

  /** Notes that the write-back of a file has failed. */
  public void add(Object file, Set<Long> processes) throws IOException {
    for (long process : processes) {
      for (Path descriptor : new Caller(process).descriptors(file)) {
        unreported.add(new Unreported(process, descriptor.getFileName(), file));
      }
    }
  }

  /** Returns true if a sync must report an error, which then counts as reported. */
  public boolean report(Caller caller, Target file) throws IOException {
    return !unreported.isEmpty()
        && unreported.remove(
            new Unreported(caller.process(), file.path().getFileName(), file.key()));
  }

  void clear() {
    unreported.clear();
  }
}
