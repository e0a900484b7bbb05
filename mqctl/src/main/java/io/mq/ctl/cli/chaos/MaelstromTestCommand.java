package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.adapters.maelstrom.Latency;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.checker.txn.Level;
import io.mq.ctl.checker.workload.Topology;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Escape;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;

/** {@code mqctl maelstrom test}. */
@Command(
    name = "test",
    description = {
      "Test a program with the options of Maelstrom",
      "",
      "Takes the command lines of Maelstrom's guide and of the Gossip Glomers, and",
      "translates them to chaos run. Exit code 4 for a violation, 5 if undecided."
    },
    footer = "  mqctl maelstrom test -w broadcast --bin ./broadcast --nemesis partition")
final class MaelstromTestCommand extends BaseCommand {

  private static final int MAX_SECONDS = 86_400;
  private static final int USUAL_INTERVAL_SECONDS = 10;

  @Option(
      names = {"-w", "--workload"},
      paramLabel = "NAME",
      description = "What the clients do (default: lin-kv)",
      completionCandidates = DriverOptions.WorkloadNames.class)
  String workload = "lin-kv";

  @Option(
      names = "--bin",
      required = true,
      paramLabel = "PROGRAM",
      description = "Program of a node")
  String bin;

  @Parameters(paramLabel = "ARGUMENT", description = "Arguments of the program")
  List<String> arguments = new ArrayList<>();

  @Option(names = "--node-count", paramLabel = "N", description = "Number of nodes (default: 5)")
  Integer nodeCount;

  @Option(
      names = "--nodes",
      paramLabel = "NAME",
      split = ",",
      description = "Names of nodes, of which only the number counts")
  List<String> nodes;

  @Option(
      names = "--time-limit",
      paramLabel = "SECONDS",
      description = "Duration of the load (default: 60)")
  int timeLimit = 60;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Requests per second, at least 1 (default: 5)")
  double rate = 5;

  @Option(
      names = "--concurrency",
      paramLabel = "N",
      description = "Number of clients; 2n is two for each node (default: 1n)")
  String concurrency = "1n";

  @Option(
      names = "--latency",
      paramLabel = "MILLIS",
      description = "Mean delay of messages between nodes (default: 0)")
  int latency;

  @Option(
      names = "--latency-dist",
      paramLabel = "NAME",
      description = "Distribution of the delay: ${COMPLETION-CANDIDATES} (default: constant)")
  Latency.Distribution distribution = Latency.Distribution.CONSTANT;

  @Option(
      names = "--topology",
      paramLabel = "NAME",
      description = "Neighbors in a broadcast: ${COMPLETION-CANDIDATES} (default: grid)")
  Topology topology;

  @Option(
      names = "--nemesis",
      paramLabel = "FAULTS",
      description = "Faults, such as partition (default: none)")
  String nemesis = "none";

  @Option(
      names = "--nemesis-interval",
      paramLabel = "SECONDS",
      description = "Duration of a fault, and of the pause after it (default: 10)")
  double nemesisInterval = USUAL_INTERVAL_SECONDS;

  @Option(
      names = "--availability",
      paramLabel = "SHARE",
      description = "Requests that must succeed: total, or a number from 0 to 1")
  String availability;

  @Option(
      names = "--consistency-models",
      paramLabel = "LEVEL",
      split = ",",
      description = "Isolation of transactions (default: strict-serializable)",
      completionCandidates = WorkloadOptions.Levels.class)
  List<String> models = new ArrayList<>();

  @Option(
      names = "--key-count",
      paramLabel = "N",
      description = "Keys in use at a time (default: 3)")
  Integer keyCount;

  @Option(
      names = "--max-txn-length",
      paramLabel = "N",
      description = "Most reads and writes in a transaction (default: 4)")
  Integer maxTxnLength;

  @Option(
      names = "--max-writes-per-key",
      paramLabel = "N",
      description = "Writes after which a new key is used (default: 16)")
  int maxWritesPerKey = 16;

  @Option(names = "--test-count", paramLabel = "N", description = "Number of runs (default: 1)")
  int testCount = 1;

  @Option(
      names = "--runs",
      paramLabel = "DIR",
      description = "Parent of the folders of the runs (default: runs)")
  Path runs;

  // Maelstrom prints these, but a run always keeps them.
  @Option(names = "--log-stderr", description = "Say where the output of the nodes is")
  boolean logsOutput;

  @Option(names = "--log-net-send", description = "Say where the messages are")
  boolean logsSent;

  @Option(names = "--log-net-recv", description = "Say where the messages are")
  boolean logsReceived;

  @Override
  protected ExitCode run() {
    List<String> words = translate();
    note("Running mqctl " + words.stream().map(Escape::shell).collect(Collectors.joining(" ")));
    if (logsOutput) {
      note("What the nodes print is in the folder of the run, as logs/n0.log and so on.");
    }
    if (logsSent || logsReceived) {
      note("All messages are in the folder of the run, as logs/messages.jsonl.");
    }
    words.addAll(0, globalOptions());
    return ExitCode.of(commands(context()).run(words, out(), err()));
  }

  private List<String> translate() {
    workload = Workloads.named(workload).name();
    int size = nodeCount != null ? nodeCount : nodes != null ? nodes.size() : 5;
    requireRange("--node-count", size, 1, Integer.MAX_VALUE);
    requireRange("--time-limit", timeLimit, 1, MAX_SECONDS);
    requireRange("--rate", (long) Math.floor(rate), 0, Integer.MAX_VALUE);
    requireRange("--latency", latency, 0, Integer.MAX_VALUE);
    requireRange("--nemesis-interval", (long) Math.ceil(nemesisInterval), 1, MAX_SECONDS);
    requireRange("--test-count", testCount, 1, Integer.MAX_VALUE);
    List<String> words = new ArrayList<>(List.of("chaos", "run"));
    add(
        words,
        "--maelstrom",
        Stream.concat(Stream.of(bin), arguments.stream())
            .map(Escape::shell)
            .collect(Collectors.joining(" ")));
    add(words, "--workload", workload);
    add(words, "-n", size);
    add(words, "-c", clients(size));
    add(words, "--duration", timeLimit + "s");
    add(words, "--rate", Math.max(1, Math.round(rate)));
    add(words, "--faults", size == 1 && nemesis.equals("partition") ? "none" : nemesis);
    if (nemesisInterval != USUAL_INTERVAL_SECONDS) {
      add(words, "--interval", Math.round(2_000 * nemesisInterval) + "ms");
      add(words, "--for", Math.round(1_000 * nemesisInterval) + "ms");
    }
    if (latency > 0) {
      add(words, "--latency", latency + "ms");
      add(words, "--latency-dist", distribution);
    }
    add(words, "--availability", availability);
    add(words, "--topics", keyCount);
    addOptionsOfWorkload(words);
    add(words, "--runs", runs);
    add(words, "--seed", testCount == 1 ? null : "1.." + testCount);
    // Maelstrom gives all clients five seconds, and judges a run of any size.
    words.addAll(List.of("--sessions", "all", "--minimum", "1"));
    return words;
  }

  /** Leaves out the options of other workloads, which Maelstrom ignores. */
  private void addOptionsOfWorkload(List<String> words) {
    boolean isTxn = WorkloadOptions.isOfTransactions(workload);
    if (isTxn) {
      add(words, "--consistency", strongestModel());
      add(words, "--max-txn-length", maxTxnLength);
    }
    if (isTxn || workload.equals("kafka")) {
      add(words, "--max-writes-per-key", maxWritesPerKey);
    }
    if (workload.equals("broadcast")) {
      add(words, "--topology", topology);
    }
  }

  private Level strongestModel() {
    List<Level> levels =
        models.stream()
            .map(name -> WorkloadOptions.level("--consistency-models", name.strip()))
            .toList();
    Level strongest =
        levels.stream().max(Comparator.naturalOrder()).orElse(Level.STRICT_SERIALIZABLE);
    if (!levels.stream().allMatch(strongest::implies)) {
      throw ClusterException.usage(
          "one of --consistency-models must imply the others; got %s. Run a test for each."
              .formatted(String.join(",", models)));
    }
    return strongest;
  }

  private long clients(int size) {
    if (!concurrency.matches("[0-9]{1,9}n?")) {
      throw ClusterException.usage(
          "--concurrency must be a number, or a multiple of the nodes such as 2n; got \""
              + concurrency
              + "\".");
    }
    long clients =
        Long.parseLong(concurrency.replace("n", "")) * (concurrency.endsWith("n") ? size : 1);
    requireRange("--concurrency", clients, 1, WorkloadPlan.MAX_CLIENTS);
    return clients;
  }

  private static void add(List<String> words, String option, Object value) {
    if (value != null) {
      words.addAll(List.of(option, value.toString()));
    }
  }

  /** Returns the options of mqctl itself, such as the format of the output. */
  private List<String> globalOptions() {
    List<String> words = new ArrayList<>();
    for (ParseResult level = spec.root().commandLine().getParseResult();
        level != null;
        level = level.subcommand()) {
      for (OptionSpec option : level.matchedOptionsSet()) {
        if (spec.root().findOption(option.longestName()) != null) {
          words.add(
              option.longestName()
                  + (option.arity().max() == 0
                      ? ""
                      : "=" + option.originalStringValues().getLast()));
        }
      }
    }
    return words;
  }
}
