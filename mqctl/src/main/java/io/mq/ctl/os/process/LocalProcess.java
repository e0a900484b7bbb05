package io.mq.ctl.os.process;

import io.mq.ctl.os.sidecar.Sockets;
import io.mq.ctl.os.trace.Tracer;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.ExternalCommand;
import io.mq.ctl.support.Threads;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A process of this machine, which may have ended. */
public record LocalProcess(ProcessIdentity identity) {

  private static final Path PROC = Path.of("/proc");

  /** Position of the number of threads in {@code /proc/PID/stat}, counted from the state. */
  private static final int THREADS_FIELD = 17;

  private static final int START_FIELD = 19;
  private static final int MAX_FILE_BYTES = 1_024;

  private static final String BOOT_ID =
      read(PROC.resolve("sys/kernel/random/boot_id")).orElse("").strip();

  public long pid() {
    return identity.pid();
  }

  /** Returns a process; empty if it has ended. */
  public static Optional<LocalProcess> of(ProcessHandle handle) {
    Optional<String> ticks = stat(handle.pid()).map(LocalProcess::startTicks);
    return handle
        .info()
        .startInstant()
        .map(start ->
            new LocalProcess(new ProcessIdentity(handle.pid(), start.toEpochMilli(), ticks)));
  }

  /**
   * Returns the complete identity of this process; empty if it has ended. Pid files and earlier
   * releases record only a wall-clock time, so the process with this pid also counts if its output
   * goes to the log that it was started with.
   */
  public Optional<ProcessIdentity> recognize(Path log) {
    if (ownStat().isPresent()) {
      return Optional.of(identity);
    }
    return ProcessHandle.of(pid())
        .flatMap(LocalProcess::of)
        .map(LocalProcess::identity)
        .filter(now -> identity.isSame(now) || writesTo(log));
  }

  private boolean writesTo(Path log) {
    try {
      return Files.isSameFile(PROC.resolve(pid() + "/fd/2"), log);
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the process if it is alive. */
  public Optional<ProcessHandle> find() {
    return ProcessHandle.of(pid()).filter(_ -> isAlive());
  }

  /** Returns true if the process runs or is paused. */
  public boolean isAlive() {
    if (identity.startTicks().isPresent()) {
      return ownStat().filter(fields -> state(fields) != 'Z').isPresent();
    }
    return ProcessHandle.of(pid())
        .flatMap(LocalProcess::of)
        .filter(now -> identity.isSame(now.identity) && state() != 'Z')
        .isPresent();
  }

  /**
   * Returns the {@link #stat} of this very process, if its ticks are known. Runs poll this, and
   * {@link ProcessHandle#info} would also read the command line and look up the user.
   */
  private Optional<String[]> ownStat() {
    return identity
        .startTicks()
        .flatMap(ticks -> stat(pid()).filter(fields -> startTicks(fields).equals(ticks)));
  }

  private static String startTicks(String[] stat) {
    return BOOT_ID + "/" + stat[START_FIELD];
  }

  /**
   * Returns the processes whose folders in {@code /proc} pass a test. {@link
   * ProcessHandle#allProcesses} would read the status of all others, too.
   */
  public static Stream<ProcessHandle> where(List<Path> among, Predicate<Path> test) {
    return among.stream()
        .filter(test)
        .flatMap(folder ->
            ProcessHandle.of(Long.parseLong(folder.getFileName().toString()))
                .filter(_ -> test.test(folder)) // The pid may have been reused meanwhile.
                .stream());
  }

  /** Returns true if the process is stopped by SIGSTOP. */
  public boolean isPaused() {
    char state = state();
    return state == 'T' || (state == 't' && Tracer.isPaused(pid()));
  }

  /**
   * Returns the process, followed by its descendants; empty if it has ended. A cluster file's
   * command may be a script around the real program.
   */
  public List<ProcessHandle> tree() {
    return find().stream()
        .flatMap(root -> Stream.concat(Stream.of(root), root.descendants()))
        .toList();
  }

  /**
   * Returns the children of a process that has one thread and keeps its child, such as the parent
   * of a node in a sandbox. {@link ProcessHandle#children} reads all processes of the machine.
   */
  public static Stream<ProcessHandle> children(ProcessHandle parent) {
    List<ProcessHandle> listed =
        read(PROC.resolve(parent.pid() + "/task/" + parent.pid() + "/children")).stream()
            .flatMap(text -> Stream.of(text.split(" ")))
            .filter(pid -> !pid.isBlank())
            .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.strip())).stream())
            .toList();
    return listed.isEmpty() ? parent.children() : listed.stream();
  }

  /**
   * Does the same as {@link #tree} without reading all processes of the machine. Linux's lists of
   * children are exact only while nothing runs, and whatever runs need not be resumed.
   */
  private List<ProcessHandle> pausedTree() {
    if (!isAlive() || !Files.exists(PROC.resolve(pid() + "/task/" + pid() + "/children"))) {
      return tree();
    }
    return where(Sockets.tree(pid()).toList(), _ -> true).toList();
  }

  /**
   * Sends a signal to the process and its descendants.
   *
   * @return false if the process had ended
   */
  public boolean signal(Signal signal) {
    List<ProcessHandle> tree = signal == Signal.CONT ? pausedTree() : tree();
    if (tree.isEmpty()) {
      return false;
    }
    boolean sent = send(signal, List.of(tree.getFirst()));
    Set<ProcessHandle> reached = new HashSet<>(List.of(tree.getFirst()));
    List<ProcessHandle> rest = tree.subList(1, tree.size());
    while (!rest.isEmpty()) {
      send(signal, rest);
      reached.addAll(rest);
      // A process may have started another one before it was stopped.
      rest =
          signal == Signal.STOP
              ? tree().stream().filter(each -> !reached.contains(each)).toList()
              : List.of();
    }
    return sent;
  }

  /**
   * Kills what the process has started and left behind. Call it right after the end of a process
   * that led its process group, before the system can reuse the pid.
   */
  public void killGroup() {
    kill(Signal.KILL, "-" + pid());
  }

  private static boolean send(Signal signal, List<ProcessHandle> processes) {
    Stream<ProcessHandle> all = processes.stream();
    return switch (signal) {
      case TERM -> all.map(ProcessHandle::destroy).reduce(true, Boolean::logicalAnd);
      case KILL -> all.map(ProcessHandle::destroyForcibly).reduce(true, Boolean::logicalAnd);
      case STOP, CONT ->
          kill(signal, all.map(each -> "" + each.pid()).collect(Collectors.joining(" ")));
    };
  }

  private static boolean kill(Signal signal, String target) {
    try {
      // The kill built into sh: small images lack the program.
      ProcessBuilder kill = new ProcessBuilder("sh", "-c", "kill -" + signal + " " + target);
      return ExternalCommand.ask(kill).isSuccess();
    } catch (IOException e) {
      throw ClusterException.failed("kill -" + signal + " cannot be run: " + e.getMessage());
    }
  }

  /**
   * Waits until the process has ended.
   *
   * @return false if it is still alive after the timeout
   */
  public boolean awaitEnd(long timeoutMillis) {
    return Threads.await(5, timeoutMillis, () -> !isAlive());
  }

  /** The state that {@code ps} shows, or a space. A process with threads is no zombie. */
  private char state() {
    if (Files.isDirectory(PROC.resolve("self"))) {
      return stat(pid()).map(LocalProcess::state).orElse(' ');
    }
    try {
      ProcessBuilder ps = new ProcessBuilder("ps", "-o", "state=", "-p", Long.toString(pid()));
      String text = ExternalCommand.ask(ps).output().strip();
      return text.isEmpty() ? ' ' : text.charAt(0);
    } catch (IOException e) {
      return ' ';
    }
  }

  private static char state(String[] stat) {
    // A killed process keeps its ports until its last thread has ended.
    boolean hasThreads = Integer.parseInt(stat[THREADS_FIELD]) > 1;
    return stat[0].equals("Z") && hasThreads ? 'R' : stat[0].charAt(0);
  }

  /** Returns the fields of {@code /proc/PID/stat} from the state on. */
  private static Optional<String[]> stat(long pid) {
    return read(PROC.resolve(pid + "/stat"))
        .map(line -> line.substring(line.lastIndexOf(')') + 1).strip().split(" "))
        .filter(fields -> fields.length > START_FIELD);
  }

  private static Optional<String> read(Path file) {
    // Runs poll these small files, for which a channel would cost more than the reading.
    try (InputStream in = new FileInputStream(file.toFile())) {
      return Optional.of(new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
