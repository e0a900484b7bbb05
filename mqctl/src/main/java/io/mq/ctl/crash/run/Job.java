package io.mq.ctl.crash.run;

import io.mq.ctl.cluster.host.ChildProcess;
import io.mq.ctl.linux.Linux;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** A process of the user's that is not traced. Closing it kills all that it has started. */
final class Job implements AutoCloseable {

  static final long MAX_OUTPUT_BYTES = 16L << 20;
  static final String FLOOD = "printed more than 16 MiB";

  private static final String MARK = "MQ_CRASH_JOB";
  private static final long POLL_MILLIS = 20;
  private static final int TAIL_BYTES = 8_192;
  private static final int MAX_REASON_CHARS = 500;

  enum End {
    EXITED,
    TIMED_OUT,
    FLOODED
  }

  private final String id = UUID.randomUUID().toString();
  private final Process process;

  Job(ProcessBuilder builder) throws IOException {
    builder.environment().put(MARK, id);
    process = builder.command(ChildProcess.inNewSession(builder.command())).start();
  }

  Process process() {
    return process;
  }

  /** Waits for the end of a job whose output goes to a file. */
  End await(File output, long deadline) throws InterruptedException {
    while (true) {
      boolean hasExited = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
      if (output.length() > MAX_OUTPUT_BYTES) {
        return End.FLOODED;
      } else if (hasExited) {
        return End.EXITED;
      } else if (System.nanoTime() - deadline > 0) {
        return End.TIMED_OUT;
      }
    }
  }

  /** Returns the last line of a file that is not blank, or an empty text. */
  static String lastLine(File output) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(output, "r")) {
      byte[] tail = new byte[(int) Math.min(file.length(), TAIL_BYTES)];
      file.seek(file.length() - tail.length);
      file.readFully(tail);
      String text = new String(tail, StandardCharsets.UTF_8).strip();
      return shortened(text.substring(text.lastIndexOf('\n') + 1).strip());
    }
  }

  static String shortened(String line) {
    return line.length() <= MAX_REASON_CHARS ? line : line.substring(0, MAX_REASON_CHARS) + "...";
  }

  /** Says how a process ended, as in "exited with 1: no such file". */
  static String exit(int code, String lastLine) {
    return "exited with " + code + (lastLine.isEmpty() ? "" : ": " + lastLine);
  }

  @Override
  public void close() {
    Linux.call("kill", -process.pid(), Linux.SIGKILL);
    ChildProcess.killWithOffspring(process, MARK + "=" + id);
    process.onExit().join();
  }
}
