package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Pipe;
import io.mq.ctl.cli.output.StandardStream;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.MqSession.LeasedBytes;
import io.mq.shared.client.Outcome;
import io.mq.shared.wire.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Gatherers;
import picocli.CommandLine.Parameters;

/**
 * Base class of commands that receive messages. They lease them, and remove them only after they
 * were processed, printed, or read from the pipe that they were printed into, so that none is lost.
 */
abstract class ReceiveCommand extends ClientCommand {

  /** The maximum number of messages in one request. */
  static final int BATCH = 256;

  /** Time to print the messages in flight after Ctrl-C. */
  static final long GRACE_MILLIS = 2_000;

  /** A reader that takes a batch within this time gets a larger one. */
  private static final long BRISK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long MIN_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(20);
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int PAUSES_PER_WAIT = 8;

  static final int EXTENSIONS_PER_LEASE = 3;

  @Parameters(paramLabel = "TOPIC", description = "Topic")
  String topic;

  private boolean isPiped;
  private int batchSize;
  private int lost;

  abstract ExitCode receiveAll(MqSession session) throws InterruptedException;

  abstract long leaseMillis();

  @Override
  final ExitCode run(MqSession session) throws InterruptedException {
    isPiped = Pipe.is(out());
    batchSize = isPiped ? 1 : BATCH;
    lost = 0;
    return receiveAll(session);
  }

  /**
   * Returns how many messages to lease at once. A slow reader gets few: it would keep them from
   * other consumers, and its death costs each of them a delivery.
   */
  final int batchSize() {
    return batchSize;
  }

  static boolean isEmpty(Outcome<?> outcome) {
    return outcome instanceof Outcome.Refused<?>(ErrorCode code, String _)
        && code == ErrorCode.QUEUE_EMPTY;
  }

  final ClusterException unread() {
    return ClusterException.failed(
        lost == 0
            ? "stdout was closed; the messages that were not read from it stay in the topic."
            : "stdout was closed; lost %s, because the nodes have no leases."
                .formatted(count(lost, "message")));
  }

  /** Prints messages and removes them from the topic. */
  final void print(MqSession session, List<LeasedBytes> messages) {
    if (!style().terminal() && out() instanceof StandardStream stdout) {
      Output output = render(session, messages);
      if (isPiped) {
        handOver(session, messages, new Pipe(stdout, output.bytes.toByteArray()), output.ends);
        return;
      }
      stdout.writeBytes(output.bytes.toByteArray(), 0, output.bytes.size());
    } else {
      printer().texts("messages", texts(session, messages));
    }
    if (out().checkError()) {
      keep(session, messages);
      throw unread();
    }
    remove(session, messages);
  }

  /** The bytes of some messages, and how many a reader must take to have each message. */
  private static final class Output {
    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    final List<Integer> ends = new ArrayList<>();
  }

  private Output render(MqSession session, List<LeasedBytes> messages) {
    Output output = new Output();
    if (isTable()) {
      for (LeasedBytes message : messages) {
        output.bytes.writeBytes(message.bytes());
        output.bytes.write('\n');
        output.ends.add(output.bytes.size());
      }
    } else {
      PrintWriter document = new PrintWriter(output.bytes, false, StandardCharsets.UTF_8);
      printer(document).texts("messages", texts(session, messages));
      document.flush();
      output.ends.addAll(Collections.nCopies(messages.size(), output.bytes.size()));
    }
    return output;
  }

  /** Removes the messages as the reader takes them, and extends the leases of the others. */
  private void handOver(
      MqSession session, List<LeasedBytes> messages, Pipe pipe, List<Integer> ends) {
    long start = System.nanoTime();
    long extended = start;
    int removed = 0;
    int read = 0;
    while (true) {
      pipe.refill();
      long waited = System.nanoTime() - start;
      boolean isSlow = waited > BRISK_NANOS;
      boolean isInterrupted = Thread.interrupted();
      // Asked first, because a reader may take the rest and end at any moment.
      boolean hasEnded = isInterrupted || out().checkError() || (isSlow && isUnread());
      int bytes = pipe.bytesRead();
      while (read < messages.size() && ends.get(read) <= bytes) {
        read++;
      }
      List<LeasedBytes> rest = messages.subList(read, messages.size());
      if (hasEnded) {
        keep(session, rest);
      }
      if (hasEnded || isSlow || rest.isEmpty()) {
        remove(session, messages.subList(removed, read));
        removed = read;
      }
      if (rest.isEmpty()) {
        batchSize = Math.clamp(isSlow ? batchSize / 2 : batchSize * 2L, 1, BATCH);
        return;
      }
      if (isInterrupted && !isUnread()) {
        warn(
            "interrupted; what the reader has not yet taken from the pipe may be delivered again.");
        return;
      }
      if (hasEnded) {
        throw unread();
      }
      if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - extended)
          >= leaseMillis() / EXTENSIONS_PER_LEASE) {
        extended = System.nanoTime();
        extend(session, rest);
      }
      LockSupport.parkNanos(Math.clamp(waited / PAUSES_PER_WAIT, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS));
    }
  }

  private void keep(MqSession session, List<LeasedBytes> unread) {
    lost += unread.size() - receipts(unread).size();
    giveBack(session, unread);
  }

  private void remove(MqSession session, List<LeasedBytes> printed) {
    if (!acknowledge(session, printed)) {
      throw ClusterException.failed(
          "printed the last messages, but could not remove all of them; some may be delivered"
              + " again.");
    }
  }

  /** Returns the messages to the topic if one is no text, because printing would destroy it. */
  private List<String> texts(MqSession session, List<LeasedBytes> messages) {
    List<String> texts = new ArrayList<>();
    try {
      for (LeasedBytes message : messages) {
        texts.add(
            StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(message.bytes()))
                .toString());
      }
      return texts;
    } catch (CharacterCodingException e) {
      giveBack(session, messages);
      throw ClusterException.failed(
          "a message is not UTF-8, so it stays in the topic; send the output to a file or pipe,"
              + " without -o.");
    }
  }

  /** Removes messages. Returns false if some may be delivered again. */
  final boolean acknowledge(MqSession session, List<LeasedBytes> messages) {
    return batches(messages).stream()
        .allMatch(batch ->
            session.acknowledge(topic, batch).equals(new Outcome.Done<>(List.<String>of())));
  }

  /** Extends leases. If this fails, the messages may be delivered again. */
  final void extend(MqSession session, List<LeasedBytes> messages) {
    for (List<String> batch : batches(messages)) {
      var _ = session.extend(topic, batch, leaseMillis());
    }
  }

  /** Returns messages to the topic. If this fails, they return when their leases expire. */
  final void giveBack(MqSession session, List<LeasedBytes> messages) {
    for (List<String> batch : batches(messages)) {
      var _ = session.returnMessages(topic, batch);
    }
  }

  private static List<List<String>> batches(List<LeasedBytes> messages) {
    return receipts(messages).stream().gather(Gatherers.windowFixed(BATCH)).toList();
  }

  /** Programs without leases give no receipts. */
  private static List<String> receipts(List<LeasedBytes> messages) {
    return messages.stream()
        .map(LeasedBytes::receipt)
        .filter(receipt -> !receipt.isEmpty())
        .toList();
  }
}
