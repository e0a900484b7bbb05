package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.RequestException;
import io.mq.shared.client.MqSession;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mqctl topic delete}. */
@Command(
    name = "delete",
    description = "Delete topics with all their messages",
    footer = "  mqctl topic delete orders")
final class TopicDeleteCommand extends ClientCommand implements Destructive {

  @Parameters(arity = "1..*", paramLabel = "TOPIC", description = "Topics to delete")
  List<String> topics;

  @Override
  ExitCode run(MqSession session) {
    for (String topic : topics) {
      change(() -> RequestException.require(topic, session.deleteTopic(topic)));
      note("Deleted topic " + topic + ".");
    }
    return ExitCode.OK;
  }
}
