package io.mq.ctl.crash.drive.worker;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.process.ChildProcess;
import io.mq.ctl.os.process.Newcomers;
import io.mq.ctl.support.ErrorCause;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A process of the user's that is not traced. Closing it kills all that it has started. */
public final class Job implements AutoCloseable {

  static final long MAX_OUTPUT_BYTES = 16L << 20;
  static final String FLOOD = "printed more than 16 MiB";

  private static final String MARK = "MQ_CRASH_JOB";
  private static final long POLL_MILLIS = 20;
  private static final long DRAIN_MILLIS = 10_000;
  private static final int CHUNK_BYTES = 8_192;
  private static final int TAIL_BYTES = 65_536;
  private static final int MAX_REASON_CHARS = 500;

  enum End {
    EXITED,
    TIMED_OUT,
    FLOODED
  }

  private final String id = UUID.randomUUID().toString();
  private final long forksBefore = Newcomers.forks();
  private final Process process;
  private final Predicate<Path> isOwn;
  private final List<Thread> copiers = new ArrayList<>();
  private volatile boolean isFlooded;
  private volatile IOException failure;
  private boolean isClosed;

  /**
   * Starts a job.
   *
   * @param isOwn knows a daemon that has overwritten its environment, by its folder in {@code
   *     /proc}
   */
  Job(ProcessBuilder builder, Predicate<Path> isOwn) throws IOException {
    this.isOwn = isOwn;
    builder.environment().put(MARK, id);
    process = builder.command(ChildProcess.inNewSession(builder.command())).start();
  }

  Process process() {
    return process;
  }

  /**
   * Waits for the end of a job, and ends what it has left running. Its output goes through pipes,
   * so that it cannot fill the disk even while mqctl gets no processor time.
   *
   * @param errors empty if they are part of the output
   */
  End await(File output, Optional<File> errors, long deadline)
      throws IOException, InterruptedException {
    copy(process.getInputStream(), output);
    if (errors.isPresent()) {
      copy(process.getErrorStream(), errors.get());
    }
    while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS) && !isFlooded) {
      if (System.nanoTime() - deadline > 0) {
        return End.TIMED_OUT;
      }
    }
    close();
    for (Thread copier : copiers) {
      copier.join(DRAIN_MILLIS);
    }
    if (failure != null) {
      throw failure;
    }
    return isFlooded ? End.FLOODED : End.EXITED;
  }

  private void copy(InputStream pipe, File file) throws IOException {
    OutputStream out = new FileOutputStream(file);
    copiers.add(Thread.ofPlatform().daemon().start(() -> copy(pipe, out)));
  }

  private void copy(InputStream pipe, OutputStream file) {
    byte[] chunk = new byte[CHUNK_BYTES];
    long total = 0;
    try (pipe;
        file) {
      for (int length = pipe.read(chunk); length >= 0 && !isFlooded; length = pipe.read(chunk)) {
        file.write(chunk, 0, length);
        total += length;
        if (total > MAX_OUTPUT_BYTES) {
          isFlooded = true;
        }
      }
    } catch (IOException e) {
      failure = e;
    }
  }

  /** Returns why a process has failed, from the end of its output; empty if it does not say. */
  static String cause(File output) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(output, "r")) {
      byte[] tail = new byte[(int) Math.min(file.length(), TAIL_BYTES)];
      file.seek(file.length() - tail.length);
      file.readFully(tail);
      List<String> lines =
          new String(tail, StandardCharsets.UTF_8).lines().map(Job::shortened).toList();
      return ErrorCause.ofCheck(lines).map(ErrorCause::identity).orElse("");
    }
  }

  static String shortened(String line) {
    return line.length() <= MAX_REASON_CHARS ? line : line.substring(0, MAX_REASON_CHARS) + "...";
  }

  /**
   * Says how a process ended, as in "exited with code 1: no such file". Accepted entries quote it.
   */
  public static String exit(int code, String lastLine) {
    return "exited with code " + code + (lastLine.isEmpty() ? "" : ": " + lastLine);
  }

  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    Linux.call("kill", -process.pid(), Linux.SIGKILL);
    ChildProcess.killWithOffspring(process, MARK + "=" + id, forksBefore, isOwn);
    process.onExit().join();
  }
}
