package io.mq.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Follows this JVM and the processes that come from it, by reading Linux's {@code /proc}. Elsewhere
 * it finds none.
 *
 * <p>Nodes outlive the command that starts them, so the kernel's totals for children miss them.
 * They are recognized by a variable that they inherit. A process that begins and ends between two
 * looks is not counted, so the count of JVMs may be too low, but never too high.
 */
final class Offspring {

  /** The processor time and the starts of JVMs so far. */
  record Totals(double cpuSeconds, int jvms) {}

  /** One reading of a process. Its ticks include those of the children that it has waited for. */
  private record Stat(String program, long parent, long ticks) {}

  private static final double TICKS_PER_SECOND = 100;

  private final long self = ProcessHandle.current().pid();
  private final Path proc;
  private final String mark;
  private final Set<Long> strangers = new HashSet<>();
  private final Set<Long> runningJvms = new HashSet<>();
  private Map<Long, Stat> running = new HashMap<>();
  private long ticksOfEnded;
  private int jvms;

  /** Takes an entry of the environment, as {@code NAME=VALUE}, that no other test's JVM has. */
  Offspring(String mark) {
    this(Path.of("/proc"), mark);
  }

  /** Reads another folder in place of {@code /proc}. */
  Offspring(Path proc, String mark) {
    this.proc = proc;
    this.mark = mark + '\0';
  }

  /** Reads all processes again. */
  synchronized Totals look() {
    List<Long> pids = pids();
    strangers.retainAll(new HashSet<>(pids));
    Map<Long, Stat> unsorted = new HashMap<>();
    for (long pid : pids) {
      if (!strangers.contains(pid)) {
        stat(pid).ifPresent(stat -> unsorted.put(pid, stat));
      }
    }
    Map<Long, Stat> now = new HashMap<>();
    pids.forEach(pid -> sort(pid, unsorted, now));
    running.forEach((pid, last) -> {
      if (!now.containsKey(pid) && !hasHeir(last, now)) {
        ticksOfEnded += last.ticks();
      }
    });
    running = now;
    runningJvms.retainAll(now.keySet());
    long ticks = ticksOfEnded + now.values().stream().mapToLong(Stat::ticks).sum();
    return new Totals(ticks / TICKS_PER_SECOND, jvms);
  }

  /** The ticks of a process that has ended move to its parent, and from there to the next. */
  private boolean hasHeir(Stat ended, Map<Long, Stat> now) {
    Stat parent = running.get(ended.parent());
    return now.containsKey(ended.parent()) || (parent != null && hasHeir(parent, now));
  }

  /** Sorts the parent first, because its pid may be the higher one after pids have wrapped. */
  private void sort(long pid, Map<Long, Stat> unsorted, Map<Long, Stat> ours) {
    Stat stat = unsorted.remove(pid);
    if (stat == null) {
      return;
    }
    sort(stat.parent(), unsorted, ours);
    boolean isOurs =
        pid == self
            || running.containsKey(pid)
            || ours.containsKey(stat.parent())
            || running.containsKey(stat.parent()) // It may have ended since its child was read.
            || read(pid, "environ").orElse("").contains(mark);
    if (!isOurs) {
      strangers.add(pid);
      return;
    }
    ours.put(pid, stat);
    if (pid != self && stat.program().equals("java") && runningJvms.add(pid)) {
      jvms++;
    }
  }

  private List<Long> pids() {
    List<Long> pids = new ArrayList<>();
    String[] names = proc.toFile().list();
    for (String name : names == null ? new String[0] : names) {
      if (Character.isDigit(name.charAt(0))) {
        pids.add(Long.valueOf(name));
      }
    }
    return pids;
  }

  /** Parses a line such as {@code 7 (java) S 1 ...}, whose fields proc_pid_stat(5) lists. */
  private Optional<Stat> stat(long pid) {
    return read(pid, "stat")
        .filter(line -> !line.isEmpty())
        .map(line -> {
          int end = line.lastIndexOf(')');
          String[] fields = line.substring(end + 2).split(" ", 16);
          long ticks = 0;
          for (int i = 11; i <= 14; i++) { // utime, stime, cutime and cstime
            ticks += Long.parseLong(fields[i]);
          }
          return new Stat(
              line.substring(line.indexOf('(') + 1, end), Long.parseLong(fields[1]), ticks);
        });
  }

  private Optional<String> read(long pid, String name) {
    try (InputStream file = new FileInputStream(proc + "/" + pid + "/" + name)) {
      return Optional.of(new String(file.readAllBytes(), ISO_8859_1));
    } catch (IOException e) {
      return Optional.empty(); // It has ended, or belongs to another user.
    }
  }
}
