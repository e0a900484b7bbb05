package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.RequestException;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.MqSession.PeekedMessage;
import io.mq.shared.client.Outcome;
import io.mq.shared.wire.ErrorCode;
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
  private static final long MAX_DOCUMENT_CHARS = 16_000_000;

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
    List<String> document = new ArrayList<>();
    long chars = 0;
    int shown = 0;
    List<PeekedMessage> page =
        RequestException.require(topic, session.peekAfter(topic, 0, Math.min(count, PAGE)));
    while (!page.isEmpty()) {
      endWait();
      List<String> texts = page.stream().map(PeekedMessage::text).toList();
      shown += texts.size();
      if (isTable()) {
        printer().texts("messages", texts);
      } else {
        document.addAll(texts);
        chars += texts.stream().mapToLong(String::length).sum();
      }
      if (shown >= count || isUnread()) {
        break;
      }
      if (chars > MAX_DOCUMENT_CHARS) {
        warn(
            "stopped after "
                + count(shown, "message")
                + ", because -o holds at most 16 MB; leave it out to see all.");
        break;
      }
      page = next(session, page.getLast().id(), shown);
    }
    if (!isTable()) {
      printer().texts("messages", document);
    }
    return ExitCode.OK;
  }

  /** Returns the messages behind one, or none at the end of the topic. */
  private List<PeekedMessage> next(MqSession session, long id, int shown) {
    Outcome<List<PeekedMessage>> answer =
        session.peekAfter(topic, id, Math.min(count - shown, PAGE));
    // That is how nodes of release 0.11.0 end the pages.
    if (answer instanceof Outcome.Refused<?> refused && refused.code() == ErrorCode.QUEUE_EMPTY) {
      return List.of();
    }
    List<PeekedMessage> page = RequestException.require(topic, answer);
    // Another program than mqnode may ignore the position, and answer with its first messages.
    return page.isEmpty() || page.getFirst().id() > id ? page : List.of();
  }
}
