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
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a program to its end. At the time limit, kills it and its descendants. What a program leaves
 * behind when it exits is neither awaited nor killed.
 */
public final class ExternalCommand {

  static final int MAX_OUTPUT_BYTES = 32 << 20;
  private static final long QUICK_MILLIS = 60_000;
  private static final long POLL_MILLIS = 20;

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

  private final List<ProcessBuilder> pipeline;
  private String input = "";
  private Consumer<Process> onStart = _ -> {};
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

  public ExternalCommand onStart(Consumer<Process> listener) {
    onStart = listener;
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
    List<Process> processes = ProcessBuilder.startPipeline(pipeline);
    InputStream output = processes.getLast().getInputStream();
    InputStream errors = processes.getLast().getErrorStream();
    // When a process exits, the JDK locks each pipe and reads it into memory until it is empty,
    // which a process that was left behind can prevent. So the pipes stay locked until closed.
    synchronized (output instanceof BufferedInputStream ? output : this) {
      synchronized (errors instanceof BufferedInputStream ? errors : this) {
        try (output;
            errors) {
          return await(processes, timeoutMillis, isInterruptible);
        }
      }
    }
  }

  private Result await(List<Process> processes, long timeoutMillis, boolean isInterruptible)
      throws IOException {
    long start = System.nanoTime();
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    boolean isInterrupted = false;
    try {
      processes.forEach(onStart);
      if (!input.isEmpty()) {
        Thread.ofPlatform().daemon().name("command-input").start(() -> feed(processes.getFirst()));
      }
      while (true) {
        // Asked before the pipes are read, so that they hold all that an ended program has written.
        OptionalInt code = exitCode(processes);
        int count = read(processes.getLast().getInputStream(), output);
        for (Process process : processes) {
          count += read(process.getErrorStream(), errors);
        }
        if (code.isPresent() || (System.nanoTime() - start) / 1_000_000 >= timeoutMillis) {
          return new Result(code, output.toString(UTF_8), errors.toString(UTF_8));
        }
        try {
          for (Process process : processes) {
            process.waitFor(count > 0 ? 1 : POLL_MILLIS, TimeUnit.MILLISECONDS);
          }
        } catch (InterruptedException e) {
          isInterrupted = true;
          if (isInterruptible) {
            throw ClusterException.failed("interrupted.");
          }
        }
      }
    } finally {
      if (processes.stream().anyMatch(Process::isAlive)) {
        Threads.finish(() -> kill(processes));
      }
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static OptionalInt exitCode(List<Process> processes) {
    for (Process process : processes) {
      if (process.isAlive()) {
        return OptionalInt.empty();
      } else if (process.exitValue() != 0) {
        return OptionalInt.of(process.exitValue());
      }
    }
    return OptionalInt.of(0);
  }

  /** Never blocks: a process that was left behind may keep the pipe open forever. */
  private static int read(InputStream pipe, ByteArrayOutputStream kept) throws IOException {
    byte[] bytes = pipe.readNBytes(pipe.available());
    kept.write(bytes, 0, Math.min(bytes.length, MAX_OUTPUT_BYTES - kept.size()));
    return bytes.length;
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
