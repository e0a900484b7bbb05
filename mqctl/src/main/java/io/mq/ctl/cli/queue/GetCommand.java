package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.RequestException;
import io.mq.ctl.cli.base.ShutdownGuard;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.MqSession.LeasedBytes;
import io.mq.shared.client.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl get}. */
@Command(
    name = "get",
    description = {
      "Take the first messages of a topic and print them",
      "",
      "Prints one message per line. Exit code 1 if the topic is empty."
    },
    footer = {"  mqctl get orders", "  mqctl get orders -n 100", "  mqctl get orders --wait 20s"})
public final class GetCommand extends ReceiveCommand {

  /** Messages that were not printed return to the topic after this time at the latest. */
  private static final long LEASE_MILLIS = 60_000;

  @Option(
      names = {"-n", "--count"},
      paramLabel = "N",
      description = "Maximum number of messages (default: 1)")
  int count = 1;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      description = "Wait for messages while the topic is empty (default: 0s)")
  TimeSpan wait = TimeSpan.parse("0s");

  private final List<LeasedBytes> leased = new ArrayList<>();
  private int remaining;
  private boolean isComplete;

  @Override
  boolean showsAttempts() {
    return true;
  }

  @Override
  long leaseMillis() {
    return LEASE_MILLIS;
  }

  @Override
  ExitCode receiveAll(MqSession session) throws InterruptedException {
    requireRange("-n", count, 1, Integer.MAX_VALUE);
    leased.clear();
    remaining = count;
    isComplete = false;
    if (wait.millis() == 0) {
      receive(session);
    } else if (!whileRead(() -> receive(session)) && !isComplete) {
      throw unread();
    }
    return ExitCode.OK;
  }

  @Override
  protected String unconfirmed() {
    // Only mqnode has leases. Another program removes a message at once.
    return cluster().state().runsMqnode()
        ? "the get was not confirmed. It may still lease messages, which return to the topic after"
            + " a minute."
        : "the get was not confirmed, and may still take a message.";
  }

  private void receive(MqSession session) throws InterruptedException {
    if (wait.millis() > 0) {
      beginWait(cluster(), "a message in " + topic);
    }
    long start = System.nanoTime();
    try (ShutdownGuard _ = new ShutdownGuard()) {
      while (remaining > 0 && !Thread.currentThread().isInterrupted()) {
        long left = wait.millis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        if (left > 0) {
          // Ctrl-C ends the wait at once.
          Outcome<List<LeasedBytes>> outcome = lease(session, left);
          if (outcome instanceof Outcome.Done || !Thread.currentThread().isInterrupted()) {
            Threads.finish(() -> received(session, outcome), GRACE_MILLIS);
          }
        } else {
          Threads.finish(() -> received(session, lease(session, 0)), GRACE_MILLIS);
        }
      }
      if (Thread.currentThread().isInterrupted()) {
        Threads.finish(() -> printAll(session), GRACE_MILLIS);
        throw new InterruptedException();
      }
    }
  }

  private Outcome<List<LeasedBytes>> lease(MqSession session, long waitMillis) {
    // A document is printed at the end, so it says nothing about its reader's pace before.
    int max = isTable() ? batchSize() : BATCH;
    return session.leaseBytes(topic, Math.min(max, remaining), LEASE_MILLIS, waitMillis);
  }

  private void received(MqSession session, Outcome<List<LeasedBytes>> outcome) {
    if (outcome instanceof Outcome.Done<List<LeasedBytes>>(List<LeasedBytes> messages)) {
      endWait();
      leased.addAll(messages);
      remaining -= messages.size();
      // Other formats print all messages as one document.
      if (isTable() || remaining == 0) {
        printAll(session);
      }
      isComplete = remaining == 0;
      return;
    }
    boolean first = remaining == count;
    remaining = 0;
    printAll(session);
    if (first || !isEmpty(outcome)) {
      RequestException.require(topic, outcome);
    }
  }

  private void printAll(MqSession session) {
    if (!leased.isEmpty()) {
      List<LeasedBytes> messages = List.copyOf(leased);
      leased.clear();
      print(session, messages);
    }
  }
}
