package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.CommandGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code mqctl bench}, a group of commands. */
@Command(
    name = "bench",
    description = "Measure a cluster's throughput and latency",
    footer = {"  mqctl bench put -c 64", "  mqctl bench get -c 8"})
public final class BenchCommand extends CommandGroup {

  /** Returns the command with its subcommands. */
  public static CommandLine create() {
    return group(new BenchCommand(), new BenchPutCommand(), new BenchGetCommand());
  }
}
