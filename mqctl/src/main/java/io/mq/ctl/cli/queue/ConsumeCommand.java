package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.RequestException;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cli.output.Pipe;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.MqSession.LeasedAhead;
import io.mq.shared.client.Outcome;
import io.mq.shared.client.RetryPauses;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.ErrorCode.RetryRule;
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
      "the message is removed; if it fails, the message comes again after a pause.",
      "While the command runs, no other consumer gets its message. Ctrl-C lets the",
      "current command finish."
    },
    footer = {"  mqctl consume orders", "  mqctl consume orders --exec ./process-order"})
public final class ConsumeCommand extends ReceiveCommand {

  private static final long MAX_LEASE_MILLIS = TimeUnit.HOURS.toMillis(12);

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
  private RetryPauses pauses;
  private long startNanos;

  @Override
  long leaseMillis() {
    return lease.millis();
  }

  @Override
  void removalFailed(String message) {
    warn(message);
  }

  @Override
  ExitCode receiveAll() throws InterruptedException {
    checkOptions();
    remaining = count;
    pauses = new RetryPauses();
    startNanos = System.nanoTime();
    beginWait(cluster(), "a message in " + topic);
    if (!whileRead(() -> holding(this::consume)) && remaining > 0) {
      throw unread();
    }
    return ExitCode.OK;
  }

  private void checkOptions() {
    requireRange("-n", count, 1, Integer.MAX_VALUE);
    if (lease.millis() < 100 || lease.millis() > MAX_LEASE_MILLIS) {
      throw ClusterException.usage("--lease must be 100ms to 12h; got " + lease + ".");
    }
    if (command == null) {
      requireVisibleReader();
    } else if (command.isBlank()) {
      throw ClusterException.usage(
          "--exec is empty, and would remove every message unseen; name a command.");
    } else if (batch > 1) {
      throw ClusterException.usage(
          "--batch and --exec exclude each other; the command gets one message at a time.");
    }
  }

  private void consume() {
    try (OutageWatch outages = new OutageWatch(cluster().state(), this::warn)) {
      while (remaining > 0 && !Thread.currentThread().isInterrupted()) {
        List<LeasedAhead> messages = receive(outages);
        if (!messages.isEmpty() && !Thread.currentThread().isInterrupted()) {
          endWait();
          if (command == null) {
            Threads.finish(() -> printSome(messages), GRACE_MILLIS);
          } else {
            handle(messages.getFirst());
          }
        }
      }
    }
  }

  /** Waits for messages. Returns none after an error that may pass, such as an election. */
  private List<LeasedAhead> receive(OutageWatch outages) {
    int max = command == null ? Math.min(leaseSize(), remaining) : 1;
    Outcome<List<LeasedAhead>> outcome =
        outages.ask(() -> held().lease(max, OutageWatch.WAIT_MILLIS));
    boolean mayPass =
        switch (outcome) {
          case Outcome.Done<?> _ -> false;
          case Outcome.Refused<?>(ErrorCode code, String _) -> code.retryRule() != RetryRule.NEVER;
          case Outcome.Unknown<?> _ -> true;
        };
    if (mayPass && !Thread.currentThread().isInterrupted()) {
      outages.retrying(outcome);
    }
    return mayPass || isEmpty(outcome) ? List.of() : RequestException.require(topic, outcome);
  }

  private void printSome(List<LeasedAhead> messages) {
    int passedBefore = passedOver();
    remaining -= print(printable(messages), batch);
    if (isAtPassLimit()) {
      throw ClusterException.failed(notUtf8(passedOver()));
    }
    if (passedBefore == 0 && passedOver() > 0) {
      warn("passing over messages that are not UTF-8; to get them, " + HOW_TO_GET_BYTES);
    }
  }

  /** Lets the command finish even after Ctrl-C, but then gives the reader only a short time. */
  private void handle(LeasedAhead message) {
    if (isUnread()) {
      throw unread();
    }
    Handler handler = new Handler(command, out(), held());
    boolean[] succeeded = {false};
    Threads.finish(() -> succeeded[0] = held().start(message) && execute(handler, message));
    if (succeeded[0]) {
      Threads.finish(() -> removeOnceRead(message, handler.hasPrinted()), GRACE_MILLIS);
    }
  }

  /** Returns whether the command has succeeded. If not, the next messages get their turn. */
  private boolean execute(Handler handler, LeasedAhead message) {
    long began = System.nanoTime();
    int status = handler.run(message.bytes());
    if (status == 0 && !out().checkError()) {
      return true;
    }
    if (isUnread()) {
      throw unread(); // The message is not to blame for a broken pipe or a full disk.
    }
    long now = System.nanoTime();
    held().fail(message, pauses.pauseMillis(message.attempt(), now - began, now - startNanos));
    warn("the command failed with exit code " + status + "; returned the message.");
    return false;
  }

  /** What the command has printed may be the only copy of its message. */
  private void removeOnceRead(LeasedAhead message, boolean hasPrinted) {
    ReaderWait.Result result =
        hasPrinted && reader().isPresent()
            ? reader().get().send(new byte[0], Pipe.Progress::isDrained)
            : ReaderWait.Result.TAKEN;
    if (result == ReaderWait.Result.READER_ENDED) {
      throw unread();
    }
    if (result == ReaderWait.Result.TAKEN) {
      remaining--;
      if (!held().remove(List.of(message))) {
        warn(
            "could not remove the message after the command succeeded; it may be delivered again.");
      }
    }
  }
}
