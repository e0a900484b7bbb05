package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.RequestException;
import io.mq.shared.client.MqSession;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code mqctl topic create}. */
@Command(
    name = "create",
    description = "Create topics",
    footer = {
      "  mqctl topic create orders returns",
      "  mqctl topic create invoices --source orders",
      "  mqctl topic create jobs --dead-letters failed --max-deliveries 3"
    })
final class TopicCreateCommand extends TopicSettingsCommand {
  @Override
  String apply(MqSession session, String topic, Map<String, Object> settings) {
    RequestException.require(topic, session.createTopic(topic, settings));
    return "Created topic " + topic + ".";
  }
}
