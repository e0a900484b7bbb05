package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.RequestException;
import io.mq.shared.client.MqSession;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl peek}. */
@Command(
    name = "peek",
    description = "Print the first messages of a topic without taking them",
    footer = {"  mqctl peek orders", "  mqctl peek orders -n 10 -o json"})
public final class PeekCommand extends ClientCommand {

  private static final int MAX_COUNT = 256;

  @Parameters(paramLabel = "TOPIC", description = "Topic")
  String topic;

  @Option(
      names = {"-n", "--count"},
      paramLabel = "N",
      description = "Maximum number of messages, up to 256 (default: 1)")
  int count = 1;

  @Override
  ExitCode run(MqSession session) {
    requireRange("-n", count, 1, MAX_COUNT);
    printer().texts("messages", RequestException.require(topic, session.peek(topic, count)));
    return ExitCode.OK;
  }
}
