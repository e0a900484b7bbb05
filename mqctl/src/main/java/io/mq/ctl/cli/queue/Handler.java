package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.output.StandardStream;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/** The shell command of {@code consume --exec}. */
final class Handler {

  /** A terminal sends Ctrl-C to the command, too. Only mqctl must react to it. */
  private static final String IGNORE_INTERRUPT = "trap '' INT\n";

  private static final int BUFFER_BYTES = 1 << 16;

  private final String command;
  private final PrintWriter out;
  private final HeldMessages held;
  private volatile boolean hasPrinted;

  Handler(String command, PrintWriter out, HeldMessages held) {
    this.command = command;
    this.out = out;
    this.held = held;
  }

  /**
   * Runs the command and returns its exit code. Extends the lease as long as it runs.
   *
   * <p>Only a terminal is passed to the command. For any other output, mqctl copies the bytes, so
   * that it sees a full disk itself: Node's {@code console.log} ignores one, and exits with 0. A
   * command that opens {@code /dev/stdout} would also truncate a file, or fail on a socket.
   */
  int run(byte[] message) {
    out.flush();
    boolean isTerminal = out instanceof StandardStream stdout && stdout.isTerminal();
    try {
      Process process =
          new ProcessBuilder("sh", "-c", IGNORE_INTERRUPT + command)
              .redirectOutput(isTerminal ? Redirect.INHERIT : Redirect.PIPE)
              .redirectError(Redirect.INHERIT)
              .start();
      Thread.ofPlatform().daemon().name("stdin").start(() -> write(message, process));
      AtomicBoolean isCopied = new AtomicBoolean();
      Thread output =
          Thread.ofPlatform()
              .daemon()
              .name("stdout")
              .start(() -> isCopied.set(copyOutput(process)));
      while (!process.waitFor(untilRenewal()) || !output.join(untilRenewal())) {
        held.renewIfDue();
      }
      if (!isCopied.get()) {
        throw ClusterException.failed(
            "the command printed bytes that are not UTF-8, so its message stays in the topic; let"
                + " it write to a file.");
      }
      return process.exitValue();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run sh: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      throw new IllegalStateException("unexpected interrupt", e);
    }
  }

  /** Returns whether mqctl has passed on any output of the command. */
  boolean hasPrinted() {
    return hasPrinted;
  }

  private Duration untilRenewal() {
    return Duration.ofMillis(held.millisUntilRenewal());
  }

  /** Copies the output, which is empty if it was inherited. Returns false if it would change. */
  private boolean copyOutput(Process process) {
    if (!(out instanceof StandardStream stdout)) {
      return copyText(process);
    }
    byte[] buffer = new byte[BUFFER_BYTES];
    // After an error of stdout, the command gets a broken pipe.
    try (InputStream output = process.getInputStream()) {
      for (int n = output.read(buffer); n >= 0 && !stdout.checkError(); n = output.read(buffer)) {
        hasPrinted = true;
        stdout.writeBytes(buffer, 0, n);
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** A script keeps the output of its commands as text. */
  private boolean copyText(Process process) {
    try (Reader output =
        new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8.newDecoder())) {
      output.transferTo(out);
      out.flush();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static void write(byte[] message, Process process) {
    try (OutputStream stdin = process.getOutputStream()) {
      stdin.write(message);
    } catch (IOException e) {
      // The command need not read its input.
    }
  }
}
