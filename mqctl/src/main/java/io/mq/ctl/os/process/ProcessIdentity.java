package io.mq.ctl.os.process;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A process, identified by its pid and start time, so that it is never confused with a later
 * process of the same pid. Only a host asks the system about it.
 *
 * @param startMillis by the wall clock. Linux derives it from the time of boot, so it moves when
 *     the clock is set or the machine has slept. Earlier releases saved nothing else
 * @param startTicks the id of the boot and the clock ticks from then to the start, which never
 *     change; empty without {@code /proc}
 */
public record ProcessIdentity(long pid, long startMillis, Optional<String> startTicks) {

  /** Pids are not reused within this time. */
  private static final long START_TOLERANCE_MILLIS = 2_000;

  /** Creates the identity of a process of which only the wall-clock time of its start is known. */
  public ProcessIdentity(long pid, long startMillis) {
    this(pid, startMillis, Optional.empty());
  }

  /** Returns true if both are the same process. */
  public boolean isSame(ProcessIdentity other) {
    if (startTicks.isPresent() && other.startTicks.isPresent()) {
      return pid == other.pid && startTicks.equals(other.startTicks);
    }
    return pid == other.pid && Math.abs(startMillis - other.startMillis) <= START_TOLERANCE_MILLIS;
  }

  /** Returns the shell command that stops processes, such as {@code kill 42 43}. */
  public static String killCommand(List<ProcessIdentity> processes) {
    return processes.stream()
        .map(process -> " " + process.pid)
        .collect(Collectors.joining("", "kill", ""));
  }
}
