package io.mq.ctl.cli;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.ClusterException;
import io.mq.ctl.cluster.ClusterState;
import io.mq.ctl.fault.FaultPlan;
import io.mq.ctl.fault.Faults;
import io.mq.ctl.fault.Link;
import io.mq.ctl.fault.Partition;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.SortedSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Commands that inject, list and clear faults. The class itself is {@code mqctl fault}; {@link
 * FaultAddCommand} has the subcommands of {@code mqctl fault add}.
 */
@Command(
    name = "fault",
    description = "Inject, list and clear faults",
    footer = "  mqctl fault list")
final class FaultCommands extends CommandGroup {

  /** Base class of commands that inject a fault. */
  abstract static class Inject extends BaseCommand {

    @Option(
        names = "--lease",
        paramLabel = "TIME",
        description = "Time after which the nodes clear the fault (default: 10m, maximum: 60m)")
    TimeSpan lease = TimeSpan.parse("10m");

    final ExitCode inject(ClusterState cluster, FaultPlan plan, String done) {
      try (Faults faults = new Faults(cluster)) {
        Faults.Outcome result = faults.apply(plan);
        List<NodeId> missing = plan.missing(result.failed().keySet());
        missing.forEach(
            node -> warn(node + " did not inject it: " + result.failed().get(node) + "."));
        if (result.succeeded().isEmpty()) {
          return result.refused().isEmpty() ? ExitCode.UNREACHABLE : ExitCode.FAILED;
        }
        if (!missing.isEmpty()) {
          warn(
              names(List.copyOf(result.succeeded().keySet()))
                  + " did, for "
                  + lease
                  + ", or until mqctl heal.");
          return ExitCode.FAILED;
        }
        note(done + " for " + lease + ", or until mqctl heal.");
        return ExitCode.OK;
      }
    }

    final ExitCode isolate(Cluster cluster, List<NodeId> nodes) {
      List<NodeId> all = cluster.state().nodeIds();
      SortedSet<Link> links = Link.between(nodes, all, true);
      if (links.isEmpty()) {
        throw ClusterException.usage("a cluster of one node has no links to cut.");
      }
      FaultPlan plan =
          FaultPlan.ofLinks(new Block(), links, FaultPlan.Options.lease(lease.millis()));
      return inject(cluster.state(), plan, "Isolated " + names(nodes));
    }
  }

  @Command(
      name = "partition",
      description = "Split the cluster into groups that cannot communicate",
      footer = {
        "  mqctl partition \"n1 n2 | n3 n4 n5\"",
        "  mqctl partition \"minority | majority\"",
        "  mqctl partition \"leader | rest\" --lease 30s"
      })
  static final class PartitionCluster extends Inject {

    @Parameters(
        arity = "1..*",
        paramLabel = "GROUPS",
        description = "Nodes or selectors, groups separated by |; rest means all other nodes")
    List<String> groups;

    @Override
    ExitCode run() {
      Cluster cluster = cluster();
      List<NodeId> all = cluster.state().nodeIds();
      String text = String.join(" ", groups);
      Partition partition = Partition.parse(text, all, selectors(cluster)::resolve);
      return inject(cluster.state(), partition.plan(lease.millis()), "Cut " + partition.describe());
    }
  }

  @Command(
      name = "isolate",
      description = "Disconnect nodes from all others, but not from clients",
      footer = {"  mqctl isolate n3", "  mqctl when 'leader(n3) and lag(n2) > 50' isolate n3"})
  static final class Isolate extends Inject {

    @Parameters(arity = "1..*", paramLabel = "NODE", description = NodesCommand.SELECTORS)
    List<String> nodes;

    @Override
    ExitCode run() {
      Cluster cluster = cluster();
      return isolate(cluster, select(cluster, nodes));
    }
  }

  @Command(
      name = "isolate-leader",
      description = "Disconnect the leader from all others, but not from clients",
      footer = {"  mqctl isolate-leader", "  mqctl isolate-leader --lease 10s"})
  static final class IsolateLeader extends Inject {
    @Override
    ExitCode run() {
      Cluster cluster = cluster();
      return isolate(cluster, List.of(cluster.leader().id()));
    }
  }

  @Command(
      name = "heal",
      description = {
        "Clear all faults on all reachable nodes",
        "",
        "Lists the nodes that cannot be reached."
      },
      footer = "  mqctl heal")
  static final class Heal extends BaseCommand {
    @Override
    ExitCode run() {
      return clear(this, List.of("all"));
    }
  }

  @Command(
      name = "clear",
      description = "Clear all faults on some or all nodes",
      footer = {"  mqctl fault clear", "  mqctl fault clear n2"})
  static final class Clear extends BaseCommand {

    @Parameters(
        arity = "0..*",
        paramLabel = "NODE",
        description = "Nodes or selectors (default: all)")
    List<String> nodes = List.of("all");

    @Override
    ExitCode run() {
      return clear(this, nodes);
    }
  }

  private static ExitCode clear(BaseCommand command, List<String> nodes) {
    Cluster cluster = command.cluster();
    try (Faults faults = new Faults(cluster.state())) {
      Faults.Outcome result = faults.heal(command.select(cluster, nodes));
      result
          .failed()
          .forEach((node, why) -> command.warn("cannot reach " + node + ": " + why + "."));
      if (result.succeeded().isEmpty()) {
        return ExitCode.UNREACHABLE;
      }
      command.note("Cleared " + count(result.count(), "fault") + ".");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "list",
      description = "List active faults, as reported by the nodes",
      footer = {"  mqctl fault list", "  mqctl fault list -o json"})
  static final class ListFaults extends BaseCommand {
    @Override
    ExitCode run() {
      Table table = new Table("node", "id", "effect", "fault", "lease_ms", "remaining_ms");
      try (Faults faults = new Faults(cluster().state())) {
        Faults.Outcome result = faults.list();
        result.succeeded().forEach((node, views) -> views.forEach(view -> add(table, node, view)));
        printer().rows(table);
        result.failed().forEach((node, why) -> warn("cannot reach " + node + ": " + why + "."));
        return result.succeeded().isEmpty() ? ExitCode.UNREACHABLE : ExitCode.OK;
      }
    }

    private static void add(Table table, NodeId node, FaultView fault) {
      table.add(
          node.toString(),
          fault.id(),
          fault.spec().effect().type().toString(),
          fault.spec().describe(),
          fault.spec().leaseMillis(),
          fault.remainingMillis());
    }
  }
}
