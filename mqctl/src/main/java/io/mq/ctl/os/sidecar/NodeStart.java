package io.mq.ctl.os.sidecar;

import io.mq.ctl.os.disk.Supervisor.Job;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * How the sidecar is to start a node. It is passed in a private file in the node's folder, so that
 * the admin token alone does not suffice to run a command.
 *
 * @param environment all variables of the process, as {@code NAME=value}
 * @param data the data folder
 * @param log the file to which its output is appended
 * @param hasPlainDisk whether it needs no faults of the disk
 * @param hasOwnClock whether it needs faults of the clock
 * @param isPosix whether a power loss may leave what only POSIX allows
 */
public record NodeStart(
    List<String> command,
    List<String> environment,
    String data,
    String log,
    boolean isStrict,
    boolean hasPlainDisk,
    boolean hasOwnClock,
    boolean isPosix) {

  /** The name of the file. */
  public static final String FILE = "start.json";

  /** The file beside it to which the parent of a node writes its exit code, if the file exists. */
  public static final String EXIT_FILE = "exit";

  /** Returns the jobs of its supervisor; without any, it needs none. */
  Set<Job> jobs() {
    Set<Job> jobs = EnumSet.noneOf(Job.class);
    if (!hasPlainDisk) {
      jobs.addAll(isStrict ? Set.of(Job.DISK, Job.NAMES) : Set.of(Job.DISK));
    }
    if (isPosix) {
      jobs.add(Job.POSIX);
    }
    if (hasOwnClock) {
      jobs.add(Job.CLOCK);
    }
    return jobs;
  }
}
