package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.os.process.ChildProcess;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.json.Json;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A process that is the sidecar of one temporary sandbox after another. A new JVM for each would
 * spend nearly half of its life on loading and compiling code. Only that code is kept: each cluster
 * gets a new sidecar with new machines, networks and supervisors. The process ends with its input,
 * and so with this mqctl. For one cluster at a time.
 */
public final class KeptSidecar implements AutoCloseable {

  /** The file of {@code mqctl sidecar} that makes it take its orders from its input. */
  public static final String INPUT = "-";

  /** The line that it prints after each order. All others belong to its log. */
  public static final String DONE = "done";

  private static final long CLOSE_MILLIS = 5_000;

  /** What a {@link DetachedProcess} inherits, too. */
  private static final String SCRIPT = "umask 077; trap '' INT QUIT; exec \"$0\" \"$@\"";

  private static final ScopedValue<KeptSidecar> CURRENT = ScopedValue.newInstance();

  /** By the folders of their clusters, which any thread may remove. */
  private static final Map<Path, KeptSidecar> SERVING = new ConcurrentHashMap<>();

  /**
   * One start of the process.
   *
   * @param answers true for each order that it has carried out, and false once it has ended
   */
  private record Running(List<Object> settings, Process process, BlockingQueue<Boolean> answers) {}

  private Optional<Running> running = Optional.empty();
  private volatile Path log;

  /** Runs a task. The temporary sandbox that it starts on this thread gets this process. */
  public <T> T lendTo(ScopedValue.CallableOp<T, IOException> task) throws IOException {
    return ScopedValue.where(CURRENT, this).call(task);
  }

  /** Returns the one that was lent to this thread, unless it still has a cluster. */
  static Optional<KeptSidecar> lent() {
    return CURRENT.isBound() && !SERVING.containsValue(CURRENT.get())
        ? Optional.of(CURRENT.get())
        : Optional.empty();
  }

  /**
   * Orders the sidecar of a cluster; {@link #await} tells when it is ready.
   *
   * @param command of {@code mqctl sidecar} with {@link #INPUT}
   */
  synchronized ProcessIdentity open(
      List<String> command, Map<String, String> variables, ClusterFolder folder) {
    List<Object> settings = List.of(command, variables);
    if (running.filter(it -> it.settings().equals(settings) && it.process().isAlive()).isEmpty()) {
      kill();
    }
    try {
      log = folder.sidecarLogFile();
      if (!Files.exists(log)) {
        LocalFiles.createPrivately(log);
      }
      if (running.isEmpty()) {
        running = Optional.of(start(settings, command, variables));
      }
    } catch (IOException e) {
      throw ClusterException.failed("cannot start the sidecar: " + e.getMessage());
    }
    ProcessIdentity identity =
        ChildProcess.of(running.orElseThrow().process())
            .orElseThrow(() ->
                ClusterException.exited(
                    "the sidecar exited immediately; its output is in " + log + "."))
            .identity();
    SERVING.put(folder.path(), this);
    order(Json.quote(folder.sidecarConfigFile().toAbsolutePath().toString()));
    return identity;
  }

  private Running start(List<Object> settings, List<String> command, Map<String, String> variables)
      throws IOException {
    List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT));
    words.addAll(command);
    // In a session of its own, Ctrl-C leaves it to mqctl to end the trial in order.
    ProcessBuilder builder =
        new ProcessBuilder(ChildProcess.inNewSession(words))
            .directory(new File("/"))
            .redirectErrorStream(true);
    builder.environment().putAll(variables);
    Running started = new Running(settings, builder.start(), new LinkedBlockingQueue<>());
    Thread.ofPlatform().daemon().name("sidecar log").start(() -> read(started));
    return started;
  }

  private void read(Running sidecar) {
    try (var lines = sidecar.process().inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.equals(DONE)) {
          sidecar.answers().add(true);
        } else {
          append(line);
        }
      }
    } catch (IOException e) {
      // It has been killed.
    }
    sidecar.answers().add(false);
  }

  private void append(String line) {
    try {
      Files.writeString(log, line + "\n", StandardOpenOption.APPEND);
    } catch (IOException e) {
      // Its cluster has been removed, and the file must not come back.
    }
  }

  private void order(String line) {
    try {
      Process process = running.orElseThrow().process();
      process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
    } catch (IOException e) {
      // It has ended, which is its answer.
    }
  }

  /**
   * Returns true once the latest order is carried out. Otherwise it kills the process, whose state
   * is unknown then. An interrupt stays pending.
   */
  synchronized boolean await(long millis) {
    boolean isDone = false;
    try {
      isDone =
          Boolean.TRUE.equals(running.orElseThrow().answers().poll(millis, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (!isDone) {
      kill();
    }
    return isDone;
  }

  /** Ends the sidecar of a cluster. Returns false if that is no such process of this mqctl. */
  static boolean release(ClusterFolder folder) {
    KeptSidecar kept = SERVING.remove(folder.path());
    if (kept != null) {
      kept.endCluster();
    }
    return kept != null;
  }

  private synchronized void endCluster() {
    if (running.isPresent()) {
      order("");
      var _ = await(CLOSE_MILLIS);
    }
  }

  /** The processes of a sandbox end with their sidecar. */
  private void kill() {
    running.map(Running::process).ifPresent(it -> it.destroyForcibly().onExit().join());
    running = Optional.empty();
  }

  @Override
  public synchronized void close() {
    SERVING.values().remove(this);
    kill();
  }
}
