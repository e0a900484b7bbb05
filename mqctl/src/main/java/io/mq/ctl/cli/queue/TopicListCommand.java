package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.RequestException;
import io.mq.ctl.cli.output.Table;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.MqSession.TopicInfo;
import picocli.CommandLine.Command;

/** {@code mqctl topic list}. */
@Command(
    name = "list",
    description = "List topics in the order of their creation",
    footer = {"  mqctl topic list", "  mqctl topic list -o tsv"})
final class TopicListCommand extends ClientCommand {
  @Override
  ExitCode run(MqSession session) {
    Table table = new Table("topic", "ready", "leased", "bytes");
    for (TopicInfo topic : RequestException.require(session.topics())) {
      table.add(topic.topic(), known(topic.ready()), known(topic.leased()), known(topic.bytes()));
    }
    printer().rows(table);
    return ExitCode.OK;
  }

  /** Returns null for a number that the node does not report. */
  private static Object known(long number) {
    return number < 0 ? null : number;
  }
}
