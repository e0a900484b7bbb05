package io.mq.ctl.os.sandbox;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.sidecar.Hosts.Starter;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * One machine of a sandbox. It keeps its network for as long as the sidecar runs. Each boot gives
 * it new mounts and process ids, as after a restart of a real machine. Thread-safe.
 *
 * <p>Namespaces belong to threads, and a new thread inherits those of its creator. So the threads
 * here do only what needs the namespaces, and start no thread that others could get to use.
 */
final class Machine implements AutoCloseable {

  private static final long CLONE_NEWNS = 0x20000;
  private static final long CLONE_NEWUTS = 0x4000000;
  private static final long CLONE_NEWIPC = 0x8000000;
  private static final long CLONE_NEWNET = 0x40000000;
  private static final long WAIT_SECONDS = 20;
  private static final long POLL_NANOS = 500_000;

  /** Runs the rest as the first process of a pid namespace, which ends if this process does. */
  static final List<String> NEW_PIDS =
      List.of("unshare", "--pid", "--fork", "--kill-child", "--mount-proc");

  /**
   * Repeats a line to say that it is ready, and ends with the pipe from the sidecar. The kernel
   * reaps the orphans of a process that ignores SIGCHLD.
   */
  static final List<String> IDLE = List.of("env", "--ignore-signal=CHLD", "cat");

  /** The signal for the death of the parent does not come if the parent had died before. */
  private static final String UNLESS_ORPHANED = "[ $PPID = $0 ] && echo $$ >pid && exec \"$@\"";

  /**
   * The first process of a node. A command that succeeds may have started a daemon, and one that
   * was told to stop may be a script around a server that is still stopping: the node then lasts as
   * long as any of its processes. If the command fails, the helpers that it leaves end with it.
   */
  private static final String INIT =
      """
      stopping=
      trap stopping=yes TERM
      setpriv %s "$@"
      status=$?
      if [ $status = 0 ] || [ -n "$stopping" ]; then
        while kill -s 0 -- -1 2>/dev/null; do sleep 0.1; done
      fi
      exit $status
      """
          .formatted(Entrance.DROP_CAPABILITIES);

  /** Connects the network namespace of the calling thread. */
  interface Plug {
    void plugIn() throws IOException;
  }

  private final Path folder;

  /** Lives in the machine's network. It is the parent of the node, which ends if it does. */
  private final ExecutorService thread;

  private Process idle;
  private volatile Process node;

  /** Creates a machine with its network. It has the name of its folder. */
  Machine(Path folder, Plug network) throws IOException {
    this.folder = folder;
    String name = folder.getFileName().toString();
    thread = Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name(name).factory());
    inNetwork(() -> {
      Linux.require("unshare", CLONE_NEWNET);
      network.plugIn();
      return null;
    });
  }

  /** Runs a short task in the machine's network. A socket that it opens stays there. */
  <T> T inNetwork(Callable<T> task) throws IOException {
    return result(thread.submit(task));
  }

  /** Ends all processes, and sets the machine up as its {@link MachineSpec} says. */
  synchronized void boot() throws IOException {
    halt();
    MachineSpec spec = MachineSpec.read(folder);
    Path hostName = Files.writeString(folder.resolve("hostname"), spec.hostName() + "\n");
    SortedMap<Path, Layout.Entry> layout =
        Layout.of(spec, List.of(folder.resolveSibling(SandboxConfig.HOSTS), hostName));
    FutureTask<Process> start = new FutureTask<>(() -> startIdle(spec.hostName(), layout));
    thread.execute(() -> Thread.ofPlatform().daemon().start(start));
    idle = result(start);
    Files.writeString(folder.resolve(Entrance.IDLE), idle.pid() + "\n");
  }

  private Process startIdle(String hostName, SortedMap<Path, Layout.Entry> layout)
      throws IOException {
    Linux.require("unshare", CLONE_NEWNS | CLONE_NEWUTS | CLONE_NEWIPC);
    try (Arena arena = Arena.ofConfined()) {
      Linux.require("sethostname", arena.allocateFrom(hostName).address(), hostName.length());
    }
    Mounts.enter(layout, folder);
    List<String> command = new ArrayList<>(List.of("setsid"));
    command.addAll(NEW_PIDS);
    command.addAll(IDLE);
    Process started = new ProcessBuilder(command).redirectErrorStream(true).start();
    started.getOutputStream().write('\n');
    started.getOutputStream().flush();
    String answer = started.inputReader(StandardCharsets.UTF_8).readLine();
    if (!"".equals(answer)) {
      started.destroyForcibly();
      throw new IOException("cannot start " + hostName + " in the sandbox: " + answer);
    }
    return started;
  }

  /**
   * Boots the machine and starts its node. All processes of the node descend from the returned one,
   * and end with it. Its pid is written to the file {@code pid} in the command's folder.
   */
  synchronized Process start(ProcessBuilder builder, Optional<Starter> supervisor)
      throws IOException {
    boot();
    List<String> command = new ArrayList<>(supervisor.isEmpty() ? List.of("setsid") : List.of());
    command.addAll(List.of("setpriv", "--pdeathsig", "KILL", "/bin/sh", "-c", UNLESS_ORPHANED));
    command.add(Long.toString(ProcessHandle.current().pid()));
    command.addAll(List.of("nsenter", "-t", Long.toString(idle.pid()), "-n", "-u", "-i", "-m"));
    command.addAll(NEW_PIDS);
    command.addAll(List.of("/bin/sh", "-c", INIT, "init"));
    command.addAll(builder.command());
    builder.command(command);
    node = supervisor.isPresent() ? supervisor.get().start(builder) : inNetwork(builder::start);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
    while (node.isAlive() && !hasOwnPids(node) && System.nanoTime() - end < 0) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    Files.writeString(folder.resolve(Entrance.NODE), node.pid() + "\n");
    return node;
  }

  /**
   * Returns false from the end of the node or its container until the next start. Before its first
   * start, a node counts as up: Docker starts at once the containers that mqctl starts in turn.
   */
  boolean isUp(Path stopped) {
    Process last = node;
    return last == null || (last.isAlive() && !Files.exists(stopped));
  }

  /** Returns the process of the node, if that runs. */
  Optional<Process> running() {
    return Optional.ofNullable(node).filter(Process::isAlive);
  }

  /** Returns true once a process has started its child, and that has mounted its {@code /proc}. */
  private static boolean hasOwnPids(Process parent) {
    Path proc = Path.of("/proc", Long.toString(parent.pid()));
    try {
      Path pids = Files.readSymbolicLink(proc.resolve("ns/pid_for_children"));
      return !pids.equals(Files.readSymbolicLink(proc.resolve("ns/pid")))
          && pids.equals(Files.readSymbolicLink(proc.resolve("root/proc/1/ns/pid")));
    } catch (IOException e) {
      return false;
    }
  }

  private void halt() throws IOException {
    Files.deleteIfExists(folder.resolve(Entrance.NODE));
    Files.deleteIfExists(folder.resolve(Entrance.IDLE));
    end(node);
    end(idle);
  }

  /** Kills the first process of a namespace. Its parent ends when all others there have ended. */
  private void end(Process parent) throws IOException {
    if (parent == null || !parent.isAlive()) {
      return;
    }
    ProcessHandle.of(parent.pid()).stream()
        .flatMap(ProcessHandle::children)
        .forEach(ProcessHandle::destroyForcibly);
    Linux.call("kill", parent.pid(), Linux.SIGCONT); // It may be paused.
    try {
      if (!parent.waitFor(WAIT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("a process of " + folder.getFileName() + " has survived SIGKILL");
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static <T> T result(Future<T> task) throws IOException {
    try {
      return task.get();
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      throw new IOException(
          cause.getClass() == IOException.class ? cause.getMessage() : cause.toString(), e);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static IOException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return (IOException) new InterruptedIOException("interrupted").initCause(cause);
  }

  /** Kills all processes, and waits for their end. */
  @Override
  public synchronized void close() throws IOException {
    try {
      halt();
    } finally {
      thread.shutdown();
    }
  }
}
