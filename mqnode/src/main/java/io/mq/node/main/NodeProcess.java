package io.mq.node.main;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.util.Optional;
import picocli.CommandLine.ExitCode;

/** The standard error and the end of a process that runs a node. Thread-safe. */
final class NodeProcess {

  private static final long LAST_LINES_MILLIS = 1_000;

  /** Empty in the tools, and in tests that run nodes in their own JVM. */
  private static volatile Optional<LogBuffer> log = Optional.empty();

  private NodeProcess() {}

  /** Replaces {@link System#err}, so that the lines of libraries do not block either. */
  static void prepare() {
    LogBuffer buffer = LogBuffer.start(new FileOutputStream(FileDescriptor.err));
    log = Optional.of(buffer);
    System.setErr(new PrintStream(buffer, true, System.err.charset()));
    Thread.setDefaultUncaughtExceptionHandler(NodeProcess::onUncaught);
  }

  /**
   * The JVM exits by itself when the heap is full, but not when the host refuses a thread or a
   * buffer. Jetty and OkHttp lose tasks after that, and the node would look alive without serving.
   */
  private static void onUncaught(Thread thread, Throwable failure) {
    if (failure instanceof OutOfMemoryError) {
      System.err.println(
          "mqnode: stopping, because the host refuses a thread or memory ("
              + failure.getMessage()
              + "); raise the limit, such as TasksMax, pids.max or ulimit -u");
      halt(ExitCode.SOFTWARE);
    }
    System.err.print("Exception in thread \"" + thread.getName() + "\" ");
    failure.printStackTrace();
  }

  static long droppedLogLines() {
    return log.map(LogBuffer::droppedLines).orElse(0L);
  }

  /** Gives the last lines a moment to be written. */
  static void flushLog() {
    log.ifPresent(buffer -> buffer.drain(LAST_LINES_MILLIS));
  }

  /** Ends the process without running its shutdown hooks. */
  static void halt(int exitCode) {
    flushLog();
    Runtime.getRuntime().halt(exitCode);
  }
}
