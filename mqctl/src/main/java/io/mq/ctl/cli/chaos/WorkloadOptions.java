package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.adapters.maelstrom.Latency;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.checker.txn.Level;
import io.mq.ctl.checker.workload.Options;
import io.mq.ctl.checker.workload.Topology;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.support.ClusterException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;

/** The options of {@code chaos run} that only some workloads or systems have. */
final class WorkloadOptions {

  private static final int MAX_TXN_LENGTH = 1_000;
  private static final long MAX_LATENCY_MILLIS = 60_000;

  @Option(
      names = "--consistency",
      paramLabel = "LEVEL",
      description = "Isolation of transactions: ${COMPLETION-CANDIDATES} (default: the last)",
      completionCandidates = Levels.class)
  String consistency;

  @Option(
      names = "--max-txn-length",
      paramLabel = "N",
      description = "Most reads and writes in a transaction (default: 4)")
  Integer maxTxnLength;

  @Option(
      names = "--max-writes-per-key",
      paramLabel = "N",
      description = "Writes after which a new key is used (default: 16; kafka: 1024)")
  Integer maxWritesPerKey;

  @Option(
      names = "--negative-balances",
      paramLabel = "RULE",
      description = "Overdrafts in a bank: ${COMPLETION-CANDIDATES} (default: forbidden)")
  Overdrafts negativeBalances;

  @Option(names = "--linearizable", description = "Forbid stale reads in set-full")
  Boolean linearizable;

  @Option(
      names = "--topology",
      paramLabel = "NAME",
      description = "Neighbors in a broadcast: ${COMPLETION-CANDIDATES} (default: grid)")
  Topology topology;

  @Option(
      names = "--latency",
      paramLabel = "TIME",
      description = "Mean delay of messages between Maelstrom nodes (default: none)")
  TimeSpan latency;

  @Option(
      names = "--latency-dist",
      paramLabel = "NAME",
      description = "Distribution of the delay: ${COMPLETION-CANDIDATES} (default: constant)")
  Latency.Distribution distribution;

  /** The values of --negative-balances. */
  enum Overdrafts {
    ALLOWED,
    FORBIDDEN;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The values of --consistency, for help and completion. */
  static final class Levels extends ArrayList<String> {
    Levels() {
      super(Level.names());
    }
  }

  static Level level(String option, String name) {
    return Level.named(name)
        .orElseThrow(() ->
            ClusterException.usage(
                "%s must be one of %s; got \"%s\"."
                    .formatted(option, String.join(", ", Level.names()), name)));
  }

  static boolean isOfTransactions(String workload) {
    return workload.startsWith("txn-");
  }

  /** Returns the options that were given, after checking that they fit the run. */
  List<WorkloadPlan.Option> of(String workload, boolean isMaelstrom) {
    if (consistency != null) {
      level("--consistency", consistency);
    }
    DriverOptions.inRange("--max-txn-length", maxTxnLength, 1, MAX_TXN_LENGTH);
    DriverOptions.inRange("--max-writes-per-key", maxWritesPerKey, 1, Integer.MAX_VALUE);
    if (latency != null && latency.millis() > MAX_LATENCY_MILLIS) {
      throw ClusterException.usage("--latency must be 1m or less; got " + latency + ".");
    }
    boolean isTxn = isOfTransactions(workload);
    String txn = "the workload txn-list-append or txn-rw-register";
    boolean hasKeys = isTxn || workload.equals("kafka");
    boolean isBank = workload.equals("bank");
    boolean isSet = workload.equals("set-full");
    boolean isBroadcast = isMaelstrom && workload.equals("broadcast");
    String mean = latency == null ? null : latency.millis() + "ms";
    List<WorkloadPlan.Option> given = new ArrayList<>();
    add(given, Options.CONSISTENCY, consistency, isTxn, txn);
    add(given, Options.MAX_TXN_LENGTH, maxTxnLength, isTxn, txn);
    add(given, Options.MAX_WRITES_PER_KEY, maxWritesPerKey, hasKeys, txn + ", or kafka");
    add(given, Options.NEGATIVE_BALANCES, negativeBalances, isBank, "the workload bank");
    add(given, Options.LINEARIZABLE, linearizable, isSet, "the workload set-full");
    add(given, Options.TOPOLOGY, topology, isBroadcast, "--maelstrom and the workload broadcast");
    add(given, Latency.MEAN, mean, isMaelstrom, "--maelstrom");
    add(given, Latency.DISTRIBUTION, distribution, latency != null, "--latency");
    return given;
  }

  private static void add(
      List<WorkloadPlan.Option> given, String name, Object value, boolean fits, String needs) {
    if (value != null && !fits) {
      throw ClusterException.usage("--" + name + " needs " + needs + ".");
    }
    if (value != null) {
      given.add(new WorkloadPlan.Option(name, value.toString()));
    }
  }
}
