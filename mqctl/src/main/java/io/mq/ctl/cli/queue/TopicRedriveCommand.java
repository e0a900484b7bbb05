package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.RequestException;
import io.mq.shared.client.MqSession;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl topic redrive}. */
@Command(
    name = "redrive",
    description = "Move dead letters back to where they were put",
    footer = {"  mqctl topic redrive failed", "  mqctl topic redrive failed --to orders"})
final class TopicRedriveCommand extends ClientCommand {

  /** Messages in one request. More would hold up other clients. */
  private static final int BATCH = 1_000;

  @Parameters(paramLabel = "TOPIC", description = "Topic with the dead letters")
  String topic;

  @Option(names = "--to", paramLabel = "TOPIC", description = "Move them to this topic instead")
  String target;

  @Override
  ExitCode run(MqSession session) {
    change(() -> redrive(session));
    return ExitCode.OK;
  }

  private void redrive(MqSession session) {
    long moved = 0;
    long last;
    do {
      last = RequestException.require(topic, session.redrive(topic, target, BATCH));
      moved += last;
    } while (last == BATCH);
    note("Moved " + count(moved, "message") + ".");
  }

  @Override
  String afterInterrupt(boolean mayTakeEffect) {
    return "some messages may have been moved; repeat the command to move the rest.";
  }
}
