package io.mq.ctl.power;

import io.mq.ctl.power.Listener.Held;
import io.mq.ctl.power.Syscall.Architecture;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;

/** One start of a supervised program: its processes, and the filter that they share. */
final class Launch {

  private static final long KILL_TIMEOUT_SECONDS = 20;
  private static final int MAX_THREADS = 4096;

  /**
   * Kills the program when its standard input closes, which means that the supervisor has died. The
   * program would otherwise run on with every write failing.
   */
  private static final String GUARD = "trap '' INT TERM HUP; read -r _; kill -KILL \"-$0\"";

  private final SpawnedProcess process;
  private final CompletableFuture<Listener> listener = new CompletableFuture<>();

  /** The processes that have used the data folder, by thread. Some may have lost their parents. */
  private final ConcurrentMap<Integer, ProcessHandle> users = new ConcurrentHashMap<>();

  private volatile boolean isKilled;
  private volatile boolean isOver;

  Launch(ProcessBuilder builder) {
    process = new SpawnedProcess(builder);
  }

  /**
   * Starts the program.
   *
   * @param handler must answer each call, sooner or later
   * @param onEnd runs when the first process has ended
   */
  Process start(
      Architecture architecture,
      boolean withNames,
      BiConsumer<Launch, Held> handler,
      Runnable onEnd)
      throws IOException {
    Thread.ofPlatform().daemon().name("supervisor").start(() -> serve(handler));
    // Only platform threads wait for the filtered one: waking a virtual thread can start a thread.
    CompletableFuture<Void> started = new CompletableFuture<>();
    Thread.ofPlatform()
        .daemon()
        .name("supervised process")
        .start(() -> run(architecture, withNames, started, onEnd));
    try {
      started.join();
      return process;
    } catch (CompletionException e) {
      throw new IOException(e.getCause().getMessage(), e);
    }
  }

  private void serve(BiConsumer<Launch, Held> handler) {
    try {
      Listener calls = listener.join();
      if (calls != null) {
        calls.serve(call -> handler.accept(this, call));
      }
    } finally {
      isOver = true;
    }
  }

  private void run(
      Architecture architecture,
      boolean withNames,
      CompletableFuture<Void> started,
      Runnable onEnd) {
    Process guard = null;
    try {
      CompletableFuture.runAsync(
              () -> spawn(architecture, withNames),
              task -> Thread.ofPlatform().daemon().name("filtered").start(task))
          .join();
      guard =
          new ProcessBuilder("/bin/sh", "-c", GUARD, Long.toString(process.pid()))
              .redirectOutput(Redirect.DISCARD)
              .redirectError(Redirect.DISCARD)
              .start();
      started.complete(null);
    } catch (CompletionException e) {
      started.completeExceptionally(e.getCause());
      return;
    } catch (IOException e) {
      process.destroyForcibly();
      started.completeExceptionally(e);
    }
    process.reap(onEnd);
    if (guard != null) {
      guard.destroyForcibly();
    }
  }

  private void spawn(Architecture architecture, boolean withNames) {
    try {
      listener.complete(Listener.install(architecture, withNames));
      process.spawn();
    } catch (IOException e) {
      throw new CompletionException(e);
    } finally {
      listener.complete(null);
    }
  }

  Listener listener() {
    return listener.join();
  }

  /** Returns true if the first process runs or is paused. */
  boolean isRunning() {
    return process.pid() != 0 && process.isAlive() && !isKilled;
  }

  boolean isKilled() {
    return isKilled;
  }

  /** Returns true if no process is left. */
  boolean isOver() {
    return isOver;
  }

  /** Remembers the process of a thread that uses the data folder. */
  void noteUser(int thread) throws IOException {
    if (!users.containsKey(thread)) {
      if (users.size() >= MAX_THREADS) {
        users.keySet().removeIf(each -> new Caller(each).hasEnded());
      }
      if (users.size() < MAX_THREADS) {
        ProcessHandle.of(new Caller(thread).process())
            .filter(user -> !user.equals(ProcessHandle.current()))
            .ifPresent(user -> users.put(thread, user));
      }
    }
  }

  /** Returns the processes that are alive. */
  List<ProcessHandle> processes() {
    List<ProcessHandle> all = new ArrayList<>();
    if (process.pid() != 0 && process.isAlive()) {
      ProcessHandle.of(process.pid()).ifPresent(all::add);
      all.addAll(process.descendants().toList());
    }
    all.addAll(users.values());
    return all.stream().distinct().filter(ProcessHandle::isAlive).toList();
  }

  /** Kills a process that {@link #kill} has missed. */
  void killCaller(Held call) {
    if (Files.exists(Path.of("/proc/self/task/" + call.thread()))) {
      listener().proceed(call); // The thread that starts the program.
    } else if (listener().isWaiting(call)) {
      Linux.call("kill", call.thread(), Linux.SIGKILL);
    }
  }

  /**
   * Kills the processes and waits for their end. One that was missed must be killed at its next
   * call: see {@link #killCaller}.
   *
   * @throws IOException if a process does not end
   */
  void kill(List<ProcessHandle> processes) throws IOException {
    isKilled = true;
    if (process.pid() != 0) {
      process.destroyForcibly();
    }
    processes.forEach(ProcessHandle::destroyForcibly);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(KILL_TIMEOUT_SECONDS);
    for (ProcessHandle each : processes) {
      while (each.isAlive() && !new Caller(each.pid()).hasEnded()) {
        if (System.nanoTime() - end > 0) {
          throw new IOException("process " + each.pid() + " is still alive after SIGKILL");
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
      }
    }
  }
}
