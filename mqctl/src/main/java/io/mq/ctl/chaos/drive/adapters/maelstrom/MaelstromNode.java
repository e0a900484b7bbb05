package io.mq.ctl.chaos.drive.adapters.maelstrom;

import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.os.process.ChildProcess;
import io.mq.ctl.os.process.Signal;
import io.mq.ctl.support.ErrorCause;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A process that reads messages from its standard input and writes messages to its output. */
final class MaelstromNode {

  /** More messages are dropped, as a network does if a node does not read them. */
  private static final int MAX_UNREAD = 10_000;

  /** Most languages print the reason for a crash first, and stack traces and hints after it. */
  private static final int MAX_TRACE_LINES = 100;

  private static final long STOP_MILLIS = 8_000;

  /** A node may wait for others before it answers init, so their messages are not held longer. */
  private static final long MAX_HOLD_MILLIS = 10_000;

  private final NodeId id;
  private final List<String> command;
  private final Path log;
  private final Consumer<String> output;
  private final Consumer<String> flooded;
  private final Consumer<String> crashed;
  private volatile Process process;
  private volatile OutputLines printed = new OutputLines();
  private volatile BlockingQueue<String> unread;

  /**
   * Prepares a node.
   *
   * @param output gets each line that it writes
   * @param flooded gets the reason when a line is too long
   * @param crashed gets the reason when the process ends without being stopped
   */
  MaelstromNode(
      NodeId id,
      List<String> command,
      Path log,
      Consumer<String> output,
      Consumer<String> flooded,
      Consumer<String> crashed) {
    this.id = id;
    this.command = command;
    this.log = log;
    this.output = output;
    this.flooded = flooded;
    this.crashed = crashed;
  }

  /** Returns the line of the node's log that probably says why it ended, or the last one. */
  String lastOutput() {
    return ErrorCause.ofExit(new NodeLog(log).tail(0, MAX_TRACE_LINES))
        .map(ErrorCause::message)
        .orElse("");
  }

  void start(MaelstromDisks disks) throws IOException {
    Process started =
        disks.start(id, new ProcessBuilder(command).redirectError(Redirect.appendTo(log.toFile())));
    BlockingQueue<String> lines = new ArrayBlockingQueue<>(MAX_UNREAD);
    unread = lines;
    printed = new OutputLines();
    process = started;
    CountDownLatch spoke = new CountDownLatch(1);
    // Not virtual threads: one that waits for a pipe takes up one of at most 256 carriers.
    Thread writer = Threads.daemon(id + " input", () -> write(started, lines, spoke));
    Threads.daemon(id + " output", () -> read(started, spoke));
    var _ = started.onExit().thenRun(writer::interrupt).thenRun(() -> noteEnd(started));
  }

  private void noteEnd(Process ended) {
    if (ended.equals(process)) {
      String last = lastOutput();
      String words = last.isEmpty() ? " and printed nothing" : "; it printed: " + last;
      crashed.accept(id + " ended with exit code " + ended.exitValue() + words);
    }
  }

  /**
   * Writes the first message, which is init, and the others once the node has printed something.
   * Many programs handle each message in a thread, and would answer a quicker node before they know
   * their own name.
   */
  private static void write(Process process, BlockingQueue<String> lines, CountDownLatch spoke)
      throws InterruptedException {
    try (OutputStream in = process.getOutputStream()) {
      while (true) {
        in.write((lines.take() + "\n").getBytes(StandardCharsets.UTF_8));
        in.flush();
        var _ = spoke.await(MAX_HOLD_MILLIS, TimeUnit.MILLISECONDS);
        spoke.countDown();
      }
    } catch (IOException e) {
      // The process has ended.
    }
  }

  private void read(Process process, CountDownLatch spoke) {
    try (InputStream in = process.getInputStream()) {
      if (!printed.read(in, output.andThen(_ -> spoke.countDown()))) {
        flooded.accept(
            "%s printed more than %d MiB without a newline"
                .formatted(id, OutputLines.MAX_LINE_BYTES >> 20));
      }
    } catch (IOException e) {
      // The process has ended.
    }
  }

  /** Returns true if the node seems to have printed a whole message, but no newline after it. */
  boolean lacksNewline() {
    return printed.unfinished().strip().endsWith("}");
  }

  /** Delivers a message. It is lost if the node is down or does not read. */
  void send(String line) {
    if (isRunning()) {
      var _ = unread.offer(line);
    }
  }

  boolean isRunning() {
    Process current = process;
    return current != null && current.isAlive();
  }

  /** Stops the process, waits for its end, and returns true if it ran. */
  boolean stop(boolean gracefully) {
    Process stopped = process;
    Optional<ChildProcess> running = process();
    process = null;
    if (running.isEmpty()) {
      return false;
    }
    try {
      if (!gracefully
          || !running.get().signal(Signal.TERM)
          || !stopped.waitFor(STOP_MILLIS, TimeUnit.MILLISECONDS)) {
        running.get().signal(Signal.KILL);
        stopped.waitFor(STOP_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      running.get().signal(Signal.KILL);
      Thread.currentThread().interrupt();
    }
    return true;
  }

  /** Pauses or resumes the process and returns true if it ran. */
  boolean signal(Signal signal) {
    return process().filter(running -> running.signal(signal)).isPresent();
  }

  /** Returns the process, if it runs. */
  Optional<ChildProcess> process() {
    return Optional.ofNullable(process).flatMap(ChildProcess::of);
  }
}
