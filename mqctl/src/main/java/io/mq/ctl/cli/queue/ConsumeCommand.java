package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.FailureCause;
import io.mq.ctl.cli.base.RequestException;
import io.mq.ctl.cli.base.ShutdownGuard;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.MqSession.LeasedBytes;
import io.mq.shared.client.Outcome;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.ErrorCode.RetryRule;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl consume}: receives messages as they arrive. */
@Command(
    name = "consume",
    description = {
      "Receive messages as they arrive",
      "",
      "Prints each message, or runs a command that gets it on stdin. If it succeeds,",
      "the message is removed; if it fails, the message returns to the topic. While the",
      "command runs, no other consumer gets its message. Ctrl-C lets the current",
      "command finish."
    },
    footer = {"  mqctl consume orders", "  mqctl consume orders --exec ./process-order"})
public final class ConsumeCommand extends ReceiveCommand {

  private static final long MAX_LEASE_MILLIS = TimeUnit.HOURS.toMillis(12);
  private static final long WAIT_MILLIS = TimeUnit.HOURS.toMillis(1);

  /** Keeps a message that always fails from using all of a processor. */
  private static final long PAUSE_AFTER_FAILURE_MILLIS = 1_000;

  /** A terminal sends Ctrl-C to the command, too. Only mqctl must react to it. */
  private static final String IGNORE_INTERRUPT = "trap '' INT\n";

  @Option(
      names = "--exec",
      paramLabel = "COMMAND",
      description = "Shell command that processes a message")
  String command;

  @Option(
      names = "--lease",
      paramLabel = "TIME",
      description = "Time until others get a message if mqctl stops responding (default: 30s)")
  TimeSpan lease = TimeSpan.parse("30s");

  @Option(
      names = {"-n", "--count"},
      paramLabel = "N",
      description = "Exit after N messages (default: unlimited)")
  int count = Integer.MAX_VALUE;

  private int remaining;

  @Override
  long leaseMillis() {
    return lease.millis();
  }

  @Override
  ExitCode receiveAll(MqSession session) throws InterruptedException {
    requireRange("-n", count, 1, Integer.MAX_VALUE);
    if (lease.millis() < 100 || lease.millis() > MAX_LEASE_MILLIS) {
      throw ClusterException.usage("--lease must be 100ms to 12h; got " + lease + ".");
    }
    remaining = count;
    beginWait(cluster(), "a message in " + topic);
    if (!whileRead(() -> consume(session)) && remaining > 0) {
      throw unread();
    }
    return ExitCode.OK;
  }

  private void consume(MqSession session) throws InterruptedException {
    try (ShutdownGuard _ = new ShutdownGuard()) {
      while (remaining > 0 && !Thread.currentThread().isInterrupted()) {
        int max = command == null ? Math.min(batchSize(), remaining) : 1;
        List<LeasedBytes> messages = receive(session, max);
        if (Thread.currentThread().isInterrupted()) {
          Threads.finish(() -> giveBack(session, messages));
        } else if (!messages.isEmpty()) {
          endWait();
          boolean[] succeeded = {true};
          Threads.finish(
              () -> succeeded[0] = process(session, messages),
              command == null ? GRACE_MILLIS : Long.MAX_VALUE);
          if (succeeded[0]) {
            remaining -= messages.size();
          } else {
            Thread.sleep(PAUSE_AFTER_FAILURE_MILLIS);
          }
        }
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedException();
      }
    }
  }

  /** Waits for messages. Returns none after an error that may pass, such as an election. */
  private List<LeasedBytes> receive(MqSession session, int max) {
    Outcome<List<LeasedBytes>> outcome =
        session.leaseBytes(topic, max, lease.millis(), WAIT_MILLIS);
    boolean mayPass =
        switch (outcome) {
          case Outcome.Done<?> _ -> false;
          case Outcome.Refused<?>(ErrorCode code, String _) -> code.retryRule() != RetryRule.NEVER;
          case Outcome.Unknown<?> _ -> true;
        };
    if (mayPass && !Thread.currentThread().isInterrupted()) {
      ClusterState state = cluster().state();
      warn(
          FailureCause.find(state)
              .map(why -> "no leader answers; retrying. " + why)
              .orElse(FailureCause.withNames(outcome.detail(), state) + "; retrying."));
    }
    return mayPass || isEmpty(outcome) ? List.of() : RequestException.require(topic, outcome);
  }

  /** Returns false if the message was returned to the topic. */
  private boolean process(MqSession session, List<LeasedBytes> messages) {
    if (command == null) {
      print(session, messages);
      return true;
    }
    int status = execute(session, messages.getFirst());
    if (status != 0) {
      giveBack(session, messages);
      warn("the command failed with exit code " + status + "; returned the message.");
    } else if (!acknowledge(session, messages)) {
      warn("could not remove the message after the command succeeded; it may be delivered again.");
    }
    return status == 0;
  }

  /** Runs the command and returns its exit code. Extends the lease as long as it runs. */
  private int execute(MqSession session, LeasedBytes message) {
    long periodMillis = lease.millis() / EXTENSIONS_PER_LEASE;
    try {
      Process process =
          new ProcessBuilder("sh", "-c", IGNORE_INTERRUPT + command)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      Thread.ofPlatform().daemon().name("stdin").start(() -> write(message.bytes(), process));
      Thread output = Thread.ofPlatform().daemon().name("stdout").start(() -> copyOutput(process));
      while (!process.waitFor(periodMillis, TimeUnit.MILLISECONDS)
          || !output.join(Duration.ofMillis(periodMillis))) {
        extend(session, List.of(message));
      }
      return process.exitValue();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run sh: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      throw new IllegalStateException("unexpected interrupt", e);
    }
  }

  private void copyOutput(Process process) {
    try (Reader output = process.inputReader(StandardCharsets.UTF_8)) {
      output.transferTo(out());
      out().flush();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the output of the command", e);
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
