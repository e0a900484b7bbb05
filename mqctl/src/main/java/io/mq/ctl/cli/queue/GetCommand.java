package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.RequestException;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.MqSession.LeasedAhead;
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

  /** The messages for a format that prints them all as one document. */
  private final List<LeasedAhead> document = new ArrayList<>();

  private int printed;
  private boolean hasEnded;

  @Override
  boolean showsAttempts() {
    return true;
  }

  @Override
  long leaseMillis() {
    return LEASE_MILLIS;
  }

  @Override
  void removalFailed(String message) {
    throw ClusterException.failed(message);
  }

  @Override
  ExitCode receiveAll() throws InterruptedException {
    requireRange("-n", count, 1, Integer.MAX_VALUE);
    requireVisibleReader();
    document.clear();
    printed = 0;
    hasEnded = false;
    if (wait.millis() == 0) {
      holding(this::receive);
    } else if (!whileRead(() -> holding(this::receive)) && printed < count) {
      throw unread();
    }
    if (passedOver() > 0) {
      if (printed == 0) {
        throw ClusterException.failed(notUtf8(passedOver()));
      }
      warn(notUtf8(passedOver()));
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

  private void receive() {
    if (wait.millis() > 0) {
      beginWait(cluster(), "a message in " + topic);
    }
    long start = System.nanoTime();
    while (missing() > 0 && !hasEnded && !Thread.currentThread().isInterrupted()) {
      long left = wait.millis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
      if (left > 0) {
        // Ctrl-C ends the wait at once.
        Outcome<List<LeasedAhead>> outcome = lease(left);
        boolean isCutShort = isEmpty(outcome) || Thread.currentThread().isInterrupted();
        if (outcome instanceof Outcome.Done || !isCutShort) {
          Threads.finish(() -> received(outcome), GRACE_MILLIS);
        }
      } else {
        Threads.finish(() -> received(lease(0)), GRACE_MILLIS);
      }
    }
    Threads.finish(this::printDocument, GRACE_MILLIS);
  }

  private int missing() {
    return count - printed - document.size();
  }

  private Outcome<List<LeasedAhead>> lease(long waitMillis) {
    // A document is printed at the end, so it says nothing about its reader's pace before.
    int max = isTable() ? leaseSize() : HeldMessages.BATCH;
    return held().lease(Math.min(max, missing()), waitMillis);
  }

  private void received(Outcome<List<LeasedAhead>> outcome) {
    if (outcome instanceof Outcome.Done<List<LeasedAhead>>(List<LeasedAhead> messages)) {
      endWait();
      if (isTable()) {
        printed += print(printable(messages), batch);
      } else {
        document.addAll(printable(messages));
      }
      hasEnded = isAtPassLimit();
      return;
    }
    hasEnded = true;
    printDocument();
    boolean hasFoundNone = printed == 0 && passedOver() == 0;
    if (hasFoundNone || !isEmpty(outcome)) {
      RequestException.require(topic, outcome);
    }
  }

  private void printDocument() {
    List<LeasedAhead> messages = List.copyOf(document);
    document.clear();
    printed += print(messages, messages.size());
  }
}
