package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.RequestException;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.MqSession.PeekedBytes;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl peek}. */
@Command(
    name = "peek",
    description = "Print the first messages of a topic without taking them",
    footer = {"  mqctl peek orders", "  mqctl peek orders -n 10 -o json"})
public final class PeekCommand extends ClientCommand {

  private static final int MAX_COUNT = 100_000;

  /** The most messages that a node returns at once. */
  private static final int PAGE = 256;

  /** A document is printed whole, so its messages have to fit into the memory. */
  private static final long MAX_DOCUMENT_BYTES = 16_000_000;

  @Parameters(paramLabel = "TOPIC", description = "Topic")
  String topic;

  @Option(
      names = {"-n", "--count"},
      paramLabel = "N",
      description = "Maximum number of messages, up to 100000 (default: 1)")
  int count = 1;

  @Override
  ExitCode run(MqSession session) {
    requireRange("-n", count, 1, MAX_COUNT);
    MessagePrinter printer = new MessagePrinter(out(), format(), style());
    // A person sees where a terminal shows U+FFFD. A program would take it for the message.
    boolean showsAll = isTable() && style().terminal();
    List<byte[]> document = new ArrayList<>();
    long bytes = 0;
    int seen = 0;
    int shown = 0;
    List<PeekedBytes> page = next(session, 0, 0);
    while (!page.isEmpty()) {
      endWait();
      List<byte[]> messages =
          page.stream()
              .map(PeekedBytes::bytes)
              .filter(it -> showsAll || printer.canPrint(it))
              .toList();
      seen += page.size();
      shown += messages.size();
      if (isTable()) {
        printer.print(messages);
      } else {
        document.addAll(messages);
        bytes += messages.stream().mapToLong(it -> it.length).sum();
      }
      if (shown >= count || seen >= MAX_COUNT || isUnread()) {
        break;
      }
      if (bytes > MAX_DOCUMENT_BYTES) {
        warn(
            "stopped after "
                + count(shown, "message")
                + ", because -o holds at most 16 MB; leave it out to see all.");
        break;
      }
      page = next(session, page.getLast().id(), shown);
    }
    reportBinary(seen - shown, shown);
    if (!isTable()) {
      printer.print(document);
    }
    return ExitCode.OK;
  }

  private void reportBinary(int leftOut, int shown) {
    if (leftOut > 0) {
      String message =
          "left out %s, because this output takes only UTF-8; %s"
              .formatted(count(leftOut, "binary message"), ReceiveCommand.HOW_TO_GET_BYTES);
      if (shown == 0) {
        throw ClusterException.failed(message);
      }
      warn(message);
    }
  }

  /** Returns the messages behind one, or the first ones for 0, or none at the end of the topic. */
  private List<PeekedBytes> next(MqSession session, long id, int shown) {
    List<PeekedBytes> page =
        RequestException.require(
            topic, session.peekBytes(topic, id, Math.min(count - shown, PAGE)));
    // Another program than mqnode may ignore the position, and answer with its first messages.
    return id == 0 || page.isEmpty() || page.getFirst().id() > id ? page : List.of();
  }
}
