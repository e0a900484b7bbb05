package io.mq.ctl.cli;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.ClusterException;
import io.mq.ctl.cluster.NodeHealth;
import io.mq.ctl.cluster.ProgramDisks;
import io.mq.ctl.cluster.Threads;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that start, stop, crash and replace nodes. The class itself is {@code mqctl node}. */
@Command(name = "node", description = "Replace nodes", footer = "  mqctl node rejoin n3")
final class NodeCommands extends CommandGroup {

  /** How long a node may take to stop before it is killed. */
  static final long STOP_MILLIS = 8_000;

  @Command(
      name = "start",
      description = "Start nodes and wait until they respond",
      footer = {"  mqctl start n2", "  mqctl start all"})
  static final class Start extends NodesCommand {

    @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 60s)")
    TimeSpan timeout = TimeSpan.parse("60s");

    @Override
    ExitCode run(Cluster cluster, List<NodeId> selected) {
      cluster.start(selected, timeout.millis(), progress());
      note(names(selected) + (selected.size() == 1 ? " is running." : " are running."));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "stop",
      description = "Stop nodes gracefully (SIGTERM)",
      footer = {"  mqctl stop n2", "  mqctl stop leader"})
  static final class Stop extends NodesCommand {
    @Override
    ExitCode run(Cluster cluster, List<NodeId> selected) {
      return report("Stopped", selected, cluster.stop(selected, STOP_MILLIS, progress()));
    }
  }

  @Command(
      name = "restart",
      description = "Stop nodes gracefully and start them again",
      footer = {"  mqctl restart n2", "  mqctl restart all"})
  static final class Restart extends NodesCommand {

    @Option(
        names = "--timeout",
        paramLabel = "TIME",
        description = "Timeout of the start (default: 60s)")
    TimeSpan timeout = TimeSpan.parse("60s");

    @Override
    ExitCode run(Cluster cluster, List<NodeId> selected) {
      cluster.stop(selected, STOP_MILLIS, progress());
      cluster.start(selected, timeout.millis(), progress());
      note("Restarted " + names(selected) + ".");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "kill",
      description = "Kill nodes (SIGKILL), like a crash",
      footer = {"  mqctl kill n2", "  mqctl kill leader n3"})
  static final class Kill extends NodesCommand {
    @Override
    ExitCode run(Cluster cluster, List<NodeId> selected) {
      return report("Killed", selected, cluster.kill(selected));
    }
  }

  @Command(
      name = "pause",
      description = "Suspend nodes (SIGSTOP), as if they hung",
      footer = {"  mqctl pause n2", "  mqctl pause followers"})
  static final class Pause extends NodesCommand {
    @Override
    ExitCode run(Cluster cluster, List<NodeId> selected) {
      return report("Paused", selected, cluster.pause(selected));
    }
  }

  @Command(
      name = "resume",
      description = "Resume paused nodes (SIGCONT)",
      footer = {"  mqctl resume n2", "  mqctl resume all"})
  static final class Resume extends NodesCommand {
    @Override
    ExitCode run(Cluster cluster, List<NodeId> selected) {
      return report("Resumed", selected, cluster.resume(selected));
    }
  }

  @Command(
      name = "power-loss",
      description = {
        "Kill nodes and discard the data they had not fsynced",
        "",
        "After kill, by contrast, the operating system still writes that data."
      },
      footer = {"  mqctl power-loss n2", "  mqctl power-loss all"})
  static final class PowerLoss extends NodesCommand {

    @Option(
        names = "--seed",
        paramLabel = "NUMBER",
        description = "Discard only a random part, for other programs than mqnode")
    Long seed;

    @Override
    ExitCode run(Cluster cluster, List<NodeId> selected) {
      if (cluster.state().program().isEmpty()) {
        if (seed != null) {
          throw ClusterException.usage("mqnode always discards all unsynced data; omit --seed.");
        }
        return report("Cut the power of", selected, cluster.losePower(selected));
      }
      OptionalLong part = seed == null ? OptionalLong.empty() : OptionalLong.of(seed);
      var losses = new ProgramDisks(cluster).losePower(selected, part);
      ExitCode result = report("Cut the power of", selected, List.copyOf(losses.keySet()));
      losses.forEach((node, loss) -> note(loss.describe(node.toString())));
      return result;
    }
  }

  @Command(
      name = "crash-loop",
      description = "Kill and restart nodes several times in a row",
      footer = "  mqctl crash-loop leader --times 5 --every 2s")
  static final class CrashLoop extends NodesCommand {

    private static final long START_MILLIS = 60_000;

    @Option(names = "--times", paramLabel = "N", description = "Number of crashes (default: 3)")
    int times = 3;

    @Option(
        names = "--every",
        paramLabel = "TIME",
        description = "Time between a start and the next crash (default: 1s)")
    TimeSpan every = TimeSpan.parse("1s");

    @Override
    ExitCode run(Cluster cluster, List<NodeId> selected) {
      requireRange("--times", times, 1, Integer.MAX_VALUE);
      for (int round = 0; round < times; round++) {
        if (round > 0) {
          Threads.sleep(every.millis());
        }
        cluster.kill(selected);
        cluster.start(selected, START_MILLIS, progress());
      }
      note("Crashed " + names(selected) + " " + count(times, "time") + ".");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "wipe",
      description = {
        "Kill nodes and delete their data, like a dead disk",
        "",
        "Wiped nodes refuse to start because they no longer know their votes. Replace",
        "them with mqctl node rejoin."
      },
      footer = "  mqctl wipe n3")
  static final class Wipe extends NodesCommand {
    @Override
    ExitCode run(Cluster cluster, List<NodeId> selected) {
      confirm("Delete all data of " + names(selected) + "?");
      cluster.wipe(selected, progress());
      note("Wiped " + names(selected) + ".");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "rejoin",
      description = {
        "Replace a node that has lost its data",
        "",
        "Removes the node and adds it again on the same ports, with an empty disk and a",
        "new id, because its votes are lost with its data."
      },
      footer = "  mqctl node rejoin n3")
  static final class Rejoin extends BaseCommand {

    @Parameters(paramLabel = "NODE", description = "Node to replace, such as n3")
    String node;

    @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 10m)")
    TimeSpan timeout = TimeSpan.parse("10m");

    @Override
    ExitCode run() {
      Cluster cluster = cluster();
      Optional<NodeId> resumed =
          NodeId.parse(node)
              .flatMap(gone -> cluster.resumeRejoin(gone, timeout.millis(), progress()));
      if (resumed.isPresent()) {
        note(node + " is back as " + resumed.get() + ".");
        return ExitCode.OK;
      }
      NodeId old = selectOne(cluster, node);
      NodeId replacement = cluster.rejoin(old, STOP_MILLIS, timeout.millis(), progress());
      note(old + " is back as " + replacement + ".");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "elect",
      description = {
        "Make nodes start an election now",
        "",
        "Several nodes start at the same moment and split the vote."
      },
      footer = {"  mqctl elect n2", "  mqctl elect followers"})
  static final class Elect extends NodesCommand {
    @Override
    ExitCode run(Cluster cluster, List<NodeId> selected) {
      Map<NodeId, String> failed = cluster.startElections(selected);
      failed.forEach((node, why) -> warn(node + " did not start an election: " + why + "."));
      List<NodeId> started = selected.stream().filter(node -> !failed.containsKey(node)).toList();
      if (started.isEmpty()) {
        return ExitCode.FAILED;
      }
      note(names(started) + " started an election.");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "kill-leader",
      description = "Kill the leader (SIGKILL)",
      footer = "  mqctl kill-leader")
  static final class KillLeader extends BaseCommand {
    @Override
    ExitCode run() {
      Cluster cluster = cluster();
      NodeHealth leader = cluster.leader();
      cluster.kill(List.of(leader.id()));
      note("Killed " + leader.id() + ", leader of term " + leader.term() + ".");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "pause-leader",
      description = "Suspend the leader (SIGSTOP)",
      footer = "  mqctl pause-leader")
  static final class PauseLeader extends BaseCommand {
    @Override
    ExitCode run() {
      Cluster cluster = cluster();
      NodeHealth leader = cluster.leader();
      cluster.pause(List.of(leader.id()));
      note("Paused " + leader.id() + ", leader of term " + leader.term() + ".");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "transfer-leader",
      description = "Transfer leadership to another node",
      footer = {"  mqctl transfer-leader", "  mqctl transfer-leader n3"})
  static final class TransferLeader extends BaseCommand {

    @Parameters(
        arity = "0..1",
        paramLabel = "NODE",
        description = "New leader (default: the follower with the most complete log)")
    String node;

    @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 5s)")
    TimeSpan timeout = TimeSpan.parse("5s");

    @Override
    ExitCode run() {
      Cluster cluster = cluster();
      Optional<NodeId> target =
          node == null ? Optional.empty() : Optional.of(selectOne(cluster, node));
      NodeHealth leader = cluster.transferLeader(target, timeout.millis());
      note(leader.id() + " leads term " + leader.term() + ".");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "select",
      description = "Print the nodes that a selector such as followers matches",
      footer = {"  mqctl select leader", "  mqctl kill $(mqctl select random)"})
  static final class Select extends NodesCommand {
    @Override
    ExitCode run(Cluster cluster, List<NodeId> selected) {
      printer().texts("nodes", selected.stream().map(NodeId::toString).toList());
      return ExitCode.OK;
    }
  }
}
