package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.base.RequestException;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.bench.BenchPlan;
import io.mq.shared.client.MqSession;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl bench get}. */
@Command(
    name = "get",
    description = "Take messages as fast as possible until none is left",
    footer = "  mqctl bench get -c 8 --prefill 200000")
final class BenchGetCommand extends BenchmarkCommand implements Destructive {

  private static final int MAX_PREFILL = 100_000_000;

  /** Well below the largest request that a node accepts. */
  private static final int BATCH_BYTES = 256 << 10;

  @Option(
      names = "--prefill",
      paramLabel = "N",
      description = "Messages to put before the measurement (default: 100000)")
  int prefill = 100000;

  BenchGetCommand() {
    super(BenchPlan.Operation.GET);
  }

  /** A topic that the user names may have messages, or get some during the measurement. */
  @Override
  public boolean destroys(Cluster cluster) {
    return isTopicNamed();
  }

  @Override
  void prepare(MqSession session) {
    requireRange("--prefill", prefill, 0, MAX_PREFILL);
    super.prepare(session);
    int batchSize = Math.clamp(BATCH_BYTES / Math.max(1, size), 1, 1_000);
    List<String> messages = Collections.nCopies(batchSize, "x".repeat(size));
    for (int left = prefill; left > 0; left -= batchSize) {
      List<String> next = messages.subList(0, Math.min(left, batchSize));
      RequestException.require(patiently(() -> session.putAll(topic, next)));
    }
  }
}
