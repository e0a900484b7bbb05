package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.output.StandardStream;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.MqSession.LeasedBytes;
import io.mq.shared.client.Outcome;
import io.mq.shared.wire.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Parameters;

/**
 * Base class of commands that receive messages. They lease them, and remove them only after they
 * were printed or processed, so that none is lost.
 */
abstract class ReceiveCommand extends ClientCommand {

  /** The maximum number of messages in one request. */
  static final int BATCH = 256;

  @Parameters(paramLabel = "TOPIC", description = "Topic")
  String topic;

  static boolean isEmpty(Outcome<?> outcome) {
    return outcome instanceof Outcome.Refused<?>(ErrorCode code, String _)
        && code == ErrorCode.QUEUE_EMPTY;
  }

  static ClusterException unread() {
    return ClusterException.failed("stdout was closed; all other messages stay in the topic.");
  }

  /** Prints messages and removes them from the topic. */
  final void print(MqSession session, List<LeasedBytes> messages) {
    if (isTable() && !style().terminal() && out() instanceof StandardStream stdout) {
      stdout.printLines(messages.stream().map(LeasedBytes::bytes).toList());
    } else {
      printer().texts("messages", texts(session, messages));
    }
    if (out().checkError()) {
      giveBack(session, messages);
      throw ClusterException.failed(
          "stdout was closed; returned " + count(messages.size(), "message") + " to the topic.");
    }
    for (int from = 0; from < messages.size(); from += BATCH) {
      List<LeasedBytes> batch = messages.subList(from, Math.min(from + BATCH, messages.size()));
      if (!acknowledge(session, batch)) {
        throw ClusterException.failed(
            "printed the last messages, but could not remove all of them; some may be delivered"
                + " again.");
      }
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

  /** Removes up to {@value #BATCH} messages. Returns false if some may be delivered again. */
  final boolean acknowledge(MqSession session, List<LeasedBytes> messages) {
    List<String> receipts = receipts(messages);
    return receipts.isEmpty()
        || session.acknowledge(topic, receipts).equals(new Outcome.Done<>(List.<String>of()));
  }

  /** Extends leases. If this fails, the messages may be delivered again. */
  final void extend(MqSession session, List<LeasedBytes> messages, long leaseMillis) {
    List<String> receipts = receipts(messages);
    if (!receipts.isEmpty()) {
      var _ = session.extend(topic, receipts, leaseMillis);
    }
  }

  /** Returns messages to the topic. If this fails, they return when their leases expire. */
  final void giveBack(MqSession session, List<LeasedBytes> messages) {
    List<String> receipts = receipts(messages);
    for (int from = 0; from < receipts.size(); from += BATCH) {
      var _ =
          session.returnMessages(
              topic, receipts.subList(from, Math.min(from + BATCH, receipts.size())));
    }
  }

  /** Programs without leases give no receipts. */
  private static List<String> receipts(List<LeasedBytes> messages) {
    return messages.stream()
        .map(LeasedBytes::receipt)
        .filter(receipt -> !receipt.isEmpty())
        .toList();
  }
}
