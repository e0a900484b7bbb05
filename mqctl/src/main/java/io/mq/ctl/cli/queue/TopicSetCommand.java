package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.RequestException;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.MqSession;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code mqctl topic set}. */
@Command(
    name = "set",
    description = "Change settings of topics",
    footer = {"  mqctl topic set orders --ttl 24h", "  mqctl topic set orders --max-messages 0"})
final class TopicSetCommand extends TopicSettingsCommand {
  @Override
  String apply(MqSession session, String topic, Map<String, Object> settings) {
    if (settings.isEmpty()) {
      throw ClusterException.usage("specify at least one setting, such as --ttl 24h.");
    }
    RequestException.require(topic, session.changeTopic(topic, settings));
    return "Changed topic " + topic + ".";
  }
}
