package io.mq.ctl.cli.help;

import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The commands and options that most people need. {@code --help} shows only these. */
final class Everyday {

  record Group(String heading, List<String> commands) {}

  static final List<Group> COMMANDS =
      List.of(
          new Group(
              "Run a cluster", List.of("cluster up", "kill-leader", "run", "demo", "cluster down")),
          new Group(
              "Watch it, and use its queues",
              List.of("status", "explain", "logs", "watch", "topic", "put", "get")),
          new Group("Break it", List.of("kill", "start", "partition", "fault add", "heal")),
          new Group("Test a system", List.of("chaos search", "chaos run", "chaos crash")));

  /** The options by command. Other commands have so few that they show all. */
  static final Map<String, String> OPTIONS =
      Map.of(
          "mqctl cluster up", "--nodes --file --tls --users --dry-run",
          "mqctl chaos run",
              "--nodes --file --faults --schedule --duration --interval --seed --workload --junit",
          "mqctl chaos search",
              "--nodes --file --only --skip --time --back-within --workload --fail-fast --junit",
          "mqctl chaos points", "--file --duration --workload",
          "mqctl chaos crash", "--data --setup --read --check --only --skip --time --junit",
          "mqctl maelstrom test",
              "--bin --workload --node-count --time-limit --rate --concurrency --nemesis");

  private Everyday() {}

  /** Returns the everyday ones among the options of a command. */
  static List<OptionSpec> among(List<OptionSpec> options, CommandSpec command) {
    String names = OPTIONS.get(command.qualifiedName());
    return options.stream()
        .filter(it -> names == null || List.of(names.split(" ", -1)).contains(it.longestName()))
        .toList();
  }
}
