package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.ExitCode;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code mqctl heal}. */
@Command(
    name = "heal",
    description = {
      "Clear all faults on all reachable nodes",
      "",
      "Nodes that are paused or down stay so; use mqctl resume and mqctl start."
    },
    footer = "  mqctl heal")
public final class HealCommand extends ClearingCommand {
  @Override
  protected ExitCode run() {
    return clear(List.of("all"));
  }
}
