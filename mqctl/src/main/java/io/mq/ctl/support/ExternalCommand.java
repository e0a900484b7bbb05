package io.mq.ctl.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Runs a program to its end. At the time limit, kills it and its descendants. What a program leaves
 * behind when it exits is not killed, and has a few seconds to finish its output.
 */
public final class ExternalCommand {

  static final int MAX_OUTPUT_BYTES = 32 << 20;
  private static final long QUICK_MILLIS = 60_000;

  /** A wrapper may print through tee, which ends just after it. A daemon never closes the pipe. */
  private static final long LAST_OUTPUT_MILLIS = 5_000;

  /**
   * How a command ended, and the first 32 MiB of each stream that was not redirected.
   *
   * @param exitCode empty if it timed out
   */
  public record Result(OptionalInt exitCode, String output, String errors) {
    public boolean isSuccess() {
      return exitCode.equals(OptionalInt.of(0));
    }
  }

  /** Does what {@link ProcessBuilder#startPipeline} does. */
  public interface Starter {
    List<Process> start(List<ProcessBuilder> pipeline) throws IOException;
  }

  private final List<ProcessBuilder> pipeline;
  private String input = "";
  private Starter starter = ProcessBuilder::startPipeline;
  private Runnable beforeKill = () -> {};

  /** Takes one program, or a pipeline, which has the exit code of its first failure. */
  public ExternalCommand(ProcessBuilder... pipeline) {
    this.pipeline = List.of(pipeline);
  }

  /**
   * Runs a quick command of mqctl's own, such as {@code ps}, in English. A clean-up may need it, so
   * an interrupt only stays pending.
   */
  public static Result ask(ProcessBuilder command) throws IOException {
    command.environment().put("LC_ALL", "C");
    return new ExternalCommand(command).execute(QUICK_MILLIS, false);
  }

  public ExternalCommand input(String text) {
    input = text;
    return this;
  }

  /** Sets what starts the programs, for a caller that must know of them from their first moment. */
  public ExternalCommand startedBy(Starter other) {
    starter = other;
    return this;
  }

  /** Sets a gentler way to end the program, which is tried first. */
  public ExternalCommand beforeKill(Runnable action) {
    beforeKill = action;
    return this;
  }

  /**
   * Runs the command.
   *
   * @throws IOException if it cannot be started
   * @throws ClusterException if the thread is interrupted, which also kills the command
   */
  public Result run(long timeoutMillis) throws IOException {
    return execute(timeoutMillis, true);
  }

  private Result execute(long timeoutMillis, boolean isInterruptible) throws IOException {
    if (input.isEmpty() && pipeline.getFirst().redirectInput().equals(Redirect.PIPE)) {
      pipeline.getFirst().redirectInput(new File("/dev/null"));
    }
    List<Process> processes = starter.start(pipeline);
    Output output = new Output(processes.getLast().getInputStream());
    List<Output> errors = processes.stream().map(it -> new Output(it.getErrorStream())).toList();
    OptionalInt code = OptionalInt.of(0);
    try {

      if (!input.isEmpty()) {
        Thread.ofPlatform().daemon().name("command-input").start(() -> feed(processes.getFirst()));
      }
      Wait running = new Wait(timeoutMillis, isInterruptible);
      for (Process process : processes) {
        if (code.equals(OptionalInt.of(0))) {
          boolean hasEnded = running.until(nanos -> process.waitFor(nanos, TimeUnit.NANOSECONDS));
          code = hasEnded ? OptionalInt.of(process.exitValue()) : OptionalInt.empty();
        }
      }
    } finally {
      if (processes.stream().anyMatch(Process::isAlive)) {
        Threads.finish(() -> kill(processes));
      }
    }
    Wait ending = new Wait(LAST_OUTPUT_MILLIS, isInterruptible);
    return new Result(
        code,
        output.text(ending),
        errors.stream().map(it -> it.text(ending)).collect(Collectors.joining()));
  }

  /** A time limit that several waits share. */
  private static final class Wait {
    interface Condition {
      boolean await(long nanos) throws InterruptedException;
    }

    private final long startNanos = System.nanoTime();
    private final long limitNanos;
    private final boolean isInterruptible;

    Wait(long millis, boolean isInterruptible) {
      this.limitNanos = TimeUnit.MILLISECONDS.toNanos(millis);
      this.isInterruptible = isInterruptible;
    }

    /** Returns false if the time is over first. */
    boolean until(Condition condition) {
      try {
        return condition.await(limitNanos - (System.nanoTime() - startNanos));
      } catch (InterruptedException e) {
        try {
          if (isInterruptible) {
            throw ClusterException.failed("interrupted.");
          }
          return until(condition);
        } finally {
          Thread.currentThread().interrupt();
        }
      }
    }
  }

  /** Reads a stream to its end, and keeps the beginning. */
  private static final class Output {
    private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean isWanted = true;

    Output(InputStream stream) {
      if (stream instanceof BufferedInputStream pipe) {
        Thread.ofPlatform().daemon().name("command-output").start(() -> read(pipe));
      } else {
        ended.countDown(); // It is redirected.
      }
    }

    private void read(InputStream pipe) {
      // When the process exits, the JDK takes this lock and closes the pipe, even if a child is
      // still writing. Holding the lock keeps the pipe open.
      synchronized (pipe) {
        byte[] bytes = new byte[8 << 10];
        try (pipe) {
          for (int count = 0; count >= 0 && isWanted; count = pipe.read(bytes)) {
            kept.write(bytes, 0, Math.min(count, MAX_OUTPUT_BYTES - kept.size()));
          }
        } catch (IOException e) {
          // The program was killed, which the result says.
        }
      }
      ended.countDown();
    }

    String text(Wait wait) {
      wait.until(nanos -> ended.await(nanos, TimeUnit.NANOSECONDS));
      isWanted = false;
      return kept.toString(UTF_8);
    }
  }

  private void feed(Process process) {
    try (OutputStream pipe = process.getOutputStream()) {
      pipe.write(input.getBytes(UTF_8));
    } catch (IOException e) {
      // The program has ended, and its exit code says why.
    }
  }

  private void kill(List<Process> processes) {
    beforeKill.run();
    processes.forEach(ExternalCommand::killTree);
  }

  /** Kills a running process and its descendants. Leaves its pipes open, and so never blocks. */
  public static void killTree(Process process) {
    if (process.isAlive()) {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.toHandle().destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
