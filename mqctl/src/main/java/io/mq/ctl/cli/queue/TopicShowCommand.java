package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.RequestException;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.MqSession.TopicInfo;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mqctl topic show}. */
@Command(
    name = "show",
    description = "Show the size and settings of a topic",
    footer = "  mqctl topic show orders")
final class TopicShowCommand extends ClientCommand {

  @Parameters(paramLabel = "TOPIC", description = "Topic")
  String topic;

  @Override
  ExitCode run(MqSession session) {
    TopicInfo info = RequestException.require(topic, session.topic(topic));
    Map<String, Object> record = new LinkedHashMap<>();
    record.put("topic", info.topic());
    record.put("ready", info.ready());
    record.put("leased", info.leased());
    record.put("delayed", info.delayed());
    record.put("bytes", info.bytes());
    record.put("next_message_id", info.nextMessageId());
    info.settings().forEach((name, value) -> record.put(snakeCase(name), value));
    printer().record(record);
    return ExitCode.OK;
  }

  private static String snakeCase(String name) {
    return name.replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT);
  }
}
