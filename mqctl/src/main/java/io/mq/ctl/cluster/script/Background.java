package io.mq.ctl.cluster.script;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The background commands of a script. Their output is buffered until the script waits for them.
 * Not thread-safe.
 */
final class Background {

  private static final int MAX_COMMANDS = 16;
  private static final long CANCEL_MILLIS = 5_000;

  private static final class Task {
    final String text;
    final StringWriter output = new StringWriter();
    final Thread thread;

    /** Stays as it is if the thread dies of an unexpected exception. */
    private volatile ScriptException failure = new ScriptException("an internal error");

    Task(String text, Consumer<PrintWriter> command) {
      this.text = text;
      this.thread = Thread.ofPlatform().daemon().name("background").start(() -> run(command));
    }

    private void run(Consumer<PrintWriter> command) {
      try (PrintWriter out = new PrintWriter(output)) {
        command.accept(out);
        failure = null;
      } catch (ScriptException e) {
        failure = e;
      }
    }
  }

  private final List<Task> tasks = new ArrayList<>();

  /** Starts a command, which prints to the given writer and throws if it fails. */
  void start(String text, Consumer<PrintWriter> command) {
    if (tasks.size() == MAX_COMMANDS) {
      throw new ScriptException(
          "too many background commands (maximum: " + MAX_COMMANDS + "); use wait background");
    }
    tasks.add(new Task(text, command));
  }

  /**
   * Waits for all commands and prints their output.
   *
   * @throws ScriptException if a command fails or does not finish in time
   */
  void await(long millis, PrintWriter out) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (!tasks.isEmpty()) {
      Task task = tasks.getFirst();
      try {
        task.thread.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new ScriptException("interrupted");
      }
      if (task.thread.isAlive()) {
        throw ScriptException.unmet(
            "expected background \"" + task.text + "\" to end within " + millis + " ms");
      }
      tasks.removeFirst();
      out.print(task.output);
      out.flush();
      if (task.failure != null) {
        throw task.failure.after("expected background \"" + task.text + "\" to succeed, got ");
      }
    }
  }

  boolean isEmpty() {
    return tasks.isEmpty();
  }

  /** Interrupts all running commands. */
  void cancel() {
    tasks.forEach(task -> task.thread.interrupt());
    for (Task task : tasks) {
      try {
        task.thread.join(CANCEL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
    tasks.clear();
  }
}
