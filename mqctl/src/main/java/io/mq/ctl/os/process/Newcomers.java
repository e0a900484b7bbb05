package io.mq.ctl.os.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Finds the processes that may be younger than a given one. Tests end many times a second, and the
 * hunt for what they leave behind would otherwise read a file of each process of the machine.
 *
 * <p>Linux hands out pids in a circle, so the younger ones lie between that pid and the latest one,
 * unless there were enough forks for a whole round.
 */
public final class Newcomers {

  private static final Path PROC = Path.of("/proc");

  /** A round takes fewer forks than there are pids, since those in use are skipped. */
  private static final long SAFE_FORKS = number("sys/kernel/pid_max", "") / 8;

  private Newcomers() {}

  /** Returns how many processes and threads Linux has made; 0 if it does not tell. */
  public static long forks() {
    return number("stat", "processes ");
  }

  /**
   * Returns their folders in {@code /proc}; those of all processes if that is not certain.
   *
   * @param forksBefore the {@link #forks} before the process was started
   */
  static List<Path> since(long pid, long forksBefore) {
    String[] names = new File("/proc").list();
    LongPredicate isYounger =
        between(pid, number("sys/kernel/ns_last_pid", ""), forks() - forksBefore, SAFE_FORKS);
    return Stream.of(names == null ? new String[0] : names)
        .filter(name -> Character.isDigit(name.charAt(0)) && isYounger.test(Long.parseLong(name)))
        .map(PROC::resolve)
        .toList();
  }

  static LongPredicate between(long first, long last, long forks, long safeForks) {
    if (last <= 0 || forks <= 0 || forks >= safeForks) {
      return _ -> true;
    }
    return pid -> first <= last ? first <= pid && pid <= last : first <= pid || pid <= last;
  }

  private static long number(String file, String label) {
    try {
      return Files.readAllLines(PROC.resolve(file)).stream()
          .filter(line -> line.startsWith(label))
          .mapToLong(line -> Long.parseLong(line.substring(label.length()).strip()))
          .findFirst()
          .orElse(0);
    } catch (IOException | NumberFormatException e) {
      return 0;
    }
  }
}
