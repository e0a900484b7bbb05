package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.output.StandardStream;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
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

  private final String command;
  private final PrintWriter out;
  private final HeldMessages held;

  Handler(String command, PrintWriter out, HeldMessages held) {
    this.command = command;
    this.out = out;
    this.held = held;
  }

  /**
   * Runs the command and returns its exit code. Extends the lease as long as it runs. The command
   * writes to stdout itself, and so sees a full disk, unless a script wants the output.
   */
  int run(byte[] message) {
    out.flush();
    try {
      Process process =
          new ProcessBuilder("sh", "-c", IGNORE_INTERRUPT + command)
              .redirectOutput(out instanceof StandardStream ? Redirect.INHERIT : Redirect.PIPE)
              .redirectError(Redirect.INHERIT)
              .start();
      Thread.ofPlatform().daemon().name("stdin").start(() -> write(message, process));
      AtomicBoolean isCopied = new AtomicBoolean();
      Thread output =
          Thread.ofPlatform().daemon().name("stdout").start(() -> isCopied.set(copyText(process)));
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

  private Duration untilRenewal() {
    return Duration.ofMillis(held.millisUntilRenewal());
  }

  /** Copies the output, which is empty if it was inherited. Returns false if it is no text. */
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
