package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.base.RequestException;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.MqSession;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code mqctl topic set}. */
@Command(
    name = "set",
    description = "Change settings of topics",
    footer = {"  mqctl topic set orders --ttl 24h", "  mqctl topic set orders --max-messages 0"})
final class TopicSetCommand extends TopicSettingsCommand implements Destructive {

  /** These settings can remove messages that the topic already holds. */
  @Override
  public boolean destroys(Cluster cluster) {
    return (timeToLive != null && timeToLive.millis() > 0)
        || (maxMessages != null && maxMessages > 0)
        || (maxBytes != null && maxBytes > 0)
        || (whenFull != null && !whenFull.equals("refuse"));
  }

  @Override
  String apply(MqSession session, String topic, Map<String, Object> settings) {
    if (settings.isEmpty()) {
      throw ClusterException.usage("specify at least one setting, such as --ttl 24h.");
    }
    RequestException.require(topic, session.changeTopic(topic, settings));
    return "Changed topic " + topic + ".";
  }
}
