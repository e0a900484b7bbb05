package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.ExitCode;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mqctl fault clear}. */
@Command(
    name = "clear",
    description = "Clear all faults on some or all nodes",
    footer = {"  mqctl fault clear", "  mqctl fault clear n2"})
final class FaultClearCommand extends ClearingCommand {

  @Parameters(
      arity = "0..*",
      paramLabel = "NODE",
      description = "Nodes or selectors (default: all)")
  List<String> nodes = List.of("all");

  @Override
  protected ExitCode run() {
    return clear(nodes);
  }
}
