package io.mq.ctl.cli.queue;

import io.mq.ctl.cluster.bench.BenchPlan;
import picocli.CommandLine.Command;

/** {@code mqctl bench put}. */
@Command(
    name = "put",
    description = "Put messages as fast as the cluster acknowledges them",
    footer = "  mqctl bench put -c 64 -d 10s --size 100")
final class BenchPutCommand extends BenchmarkCommand {

  BenchPutCommand() {
    super(BenchPlan.Operation.PUT);
  }
}
