package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.RequestException;
import io.mq.shared.client.MqSession;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mqctl topic purge}. */
@Command(
    name = "purge",
    description = "Remove all messages of topics",
    footer = "  mqctl topic purge orders")
final class TopicPurgeCommand extends ClientCommand implements Destructive {

  @Parameters(arity = "1..*", paramLabel = "TOPIC", description = "Topics to empty")
  List<String> topics;

  @Override
  ExitCode run(MqSession session) {
    for (String topic : topics) {
      change(() -> {
        long removed = RequestException.require(topic, session.purge(topic));
        note("Removed " + count(removed, "message") + " from " + topic + ".");
      });
    }
    return ExitCode.OK;
  }
}
