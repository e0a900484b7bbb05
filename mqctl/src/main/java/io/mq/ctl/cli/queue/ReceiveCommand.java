package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.ShutdownGuard;
import io.mq.ctl.cli.output.Pipe;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.MqSession.LeasedAhead;
import io.mq.shared.client.Outcome;
import io.mq.shared.wire.ErrorCode;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Base class of commands that receive messages. They lease them, and remove them only after they
 * were processed, printed, or read from the pipe that they were printed into. All others go back to
 * the topic.
 */
abstract class ReceiveCommand extends ClientCommand {

  /** Time to print the messages in flight after Ctrl-C. */
  static final long GRACE_MILLIS = 2_000;

  static final String HOW_TO_GET_BYTES = "send the output to a file or pipe, without -o.";

  /** Each message that is passed over stays leased until the command ends. */
  private static final int MAX_PASSED_OVER = 10_000;

  @Parameters(paramLabel = "TOPIC", description = "Topic")
  String topic;

  @Option(
      names = "--batch",
      paramLabel = "N",
      description = "Messages in a pipe at once; a reader that exits may lose them (default: 1)")
  int batch = 1;

  private HeldMessages held;
  private MessagePrinter printer;
  private Optional<ReaderWait> reader;
  private int leaseSize;
  private int passedOver;

  abstract ExitCode receiveAll() throws InterruptedException;

  abstract long leaseMillis();

  /** Reacts to printed messages that could not be removed. */
  abstract void removalFailed(String message);

  @Override
  final ExitCode run(MqSession session) throws InterruptedException {
    requireRange("--batch", batch, 1, HeldMessages.BATCH);
    held = new HeldMessages(session, topic, leaseMillis());
    printer = new MessagePrinter(out(), format(), style());
    reader = Pipe.of(out()).map(pipe -> new ReaderWait(pipe, held, this::warn));
    leaseSize = reader.isPresent() ? batch : HeldMessages.BATCH;
    passedOver = 0;
    return receiveAll();
  }

  /** Refuses an output of which mqctl could never know whether it has reached its reader. */
  final void requireVisibleReader() {
    if (Pipe.hidesProgress(out())) {
      throw ClusterException.usage(
          "stdout is a socket or named pipe that does not tell what its reader has taken, so no"
              + " message was removed; send the output to a file or through |.");
    }
  }

  /** Runs work that leases messages, and then returns all that it has not removed. */
  final void holding(Work work) throws InterruptedException {
    try (ShutdownGuard _ = new ShutdownGuard()) {
      try {
        work.run();
      } finally {
        Threads.finish(held::giveBackAll, GRACE_MILLIS);
      }
    }
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedException();
    }
  }

  final HeldMessages held() {
    return held;
  }

  /** Returns the wait for the reader of stdout; empty unless that is a pipe. */
  final Optional<ReaderWait> reader() {
    return reader;
  }

  /** Returns how many messages to lease at once: about what the reader takes in a moment. */
  final int leaseSize() {
    return leaseSize;
  }

  final int passedOver() {
    return passedOver;
  }

  static boolean isEmpty(Outcome<?> outcome) {
    return outcome instanceof Outcome.Refused<?>(ErrorCode code, String _)
        && code == ErrorCode.QUEUE_EMPTY;
  }

  final ClusterException unread() {
    boolean isFile = reader.isEmpty() && out().checkError();
    String cause = isFile ? "cannot write to stdout" : "stdout was closed";
    if (held.lost() > 0) {
      return ClusterException.failed(
          "%s; lost %s, because the nodes have no leases."
              .formatted(cause, count(held.lost(), "message")));
    }
    return ClusterException.failed(
        "%s; the messages that were not %s stay in the topic."
            .formatted(cause, isFile ? "written" : "read from it"));
  }

  /**
   * Returns the first messages of a lease, as far as the output can take them unchanged. The binary
   * ones that follow stay leased, so that the next lease passes over them. The rest is returned:
   * only the node knows which of them must wait for a binary message of their group.
   */
  final List<LeasedAhead> printable(List<LeasedAhead> messages) {
    List<LeasedAhead> texts = messages.stream().takeWhile(this::canPrint).toList();
    int binary = (int) messages.stream().skip(texts.size()).takeWhile(it -> !canPrint(it)).count();
    held.giveBack(messages.subList(texts.size() + binary, messages.size()));
    passedOver += binary;
    return texts;
  }

  /** Returns whether the command cannot pass over any more binary messages. */
  final boolean isAtPassLimit() {
    return passedOver >= MAX_PASSED_OVER;
  }

  private boolean canPrint(LeasedAhead message) {
    return printer.canPrint(message.bytes());
  }

  /** Says that so many messages were passed over. */
  static String notUtf8(int messages) {
    return messages == 1
        ? "a message is not UTF-8, so it stays in the topic; " + HOW_TO_GET_BYTES
        : messages + " messages are not UTF-8, so they stay in the topic; " + HOW_TO_GET_BYTES;
  }

  /**
   * Prints messages, and removes them from the topic. Returns how many, because a slow reader gets
   * only the first ones.
   *
   * @param partSize how many may be in a pipe at once
   */
  final int print(List<LeasedAhead> messages, int partSize) {
    if (messages.isEmpty()) {
      return 0;
    }
    if (reader.isEmpty()) {
      printer.print(messages.stream().map(LeasedAhead::bytes).toList());
      if (out().checkError()) {
        throw unread();
      }
      checkRemoval(held.remove(messages));
      return messages.size();
    }
    Handover handover = new Handover(messages, held);
    ReaderWait.Result result = handover.run(partSize, printer, reader.get());
    checkRemoval(handover.isAllRemoved());
    if (result == ReaderWait.Result.READER_ENDED) {
      throw unread();
    }
    long next = handover.wasSlow() ? handover.read() : 2L * leaseSize;
    leaseSize = Math.clamp(next, batch, HeldMessages.BATCH);
    return handover.read();
  }

  private void checkRemoval(boolean isRemoved) {
    if (!isRemoved) {
      removalFailed(
          "printed the last messages, but could not remove all of them; some may be delivered"
              + " again.");
    }
  }
}
