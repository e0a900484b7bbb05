package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.fault.FaultList;
import io.mq.ctl.cluster.fault.FaultSummary;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl fault clear}. */
@Command(
    name = "clear",
    description = "Clear one or all faults on some or all nodes",
    footer = {
      "  mqctl fault clear",
      "  mqctl fault clear n2",
      "  mqctl fault clear n2 --id f3    one fault, as mqctl fault list names it"
    })
final class FaultClearCommand extends ClearingCommand {

  @Parameters(
      arity = "0..*",
      paramLabel = "NODE",
      description = "Nodes or selectors (default: all)")
  List<String> nodes = List.of();

  @Option(
      names = "--id",
      split = ",",
      paramLabel = "ID",
      description = "Clear only these faults; each node numbers its own")
  List<String> ids;

  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    if (nodes.isEmpty() && ids == null) {
      endHeldFaults(cluster);
    }
    List<NodeId> selected =
        selectors(cluster)
            .only(node -> Faults.has(cluster, node, _ -> true))
            .resolve(nodes.isEmpty() ? List.of("all") : nodes);
    return ids == null ? clear(cluster, selected, true) : clearById(cluster, selected);
  }

  private ExitCode clearById(Cluster cluster, List<NodeId> selected) {
    try (Faults faults = new Faults(cluster)) {
      FaultList listed = FaultList.of(cluster);
      Map<NodeId, List<FaultView>> chosen = new TreeMap<>();
      for (FaultList.Part part : listed.parts()) {
        if (selected.contains(part.node()) && ids.contains(part.fault().id())) {
          chosen.computeIfAbsent(part.node(), _ -> new ArrayList<>()).add(part.fault());
        }
      }
      Map<NodeId, String> failed = new TreeMap<>(listed.unreachable());
      failed.keySet().retainAll(selected);
      if (listed.isOfStoppedCluster()) {
        selected.forEach(node -> failed.put(node, "it is down"));
      }
      if (failed.isEmpty()) {
        ids.forEach(id -> requireKnown(id, chosen));
        failed.putAll(faults.clear(chosen).failed());
        chosen.keySet().removeAll(failed.keySet());
        chosen.forEach((node, all) -> all.forEach(it -> noteCleared(node, it)));
      }
      failed.forEach((node, why) -> warn("cannot reach " + node + ": " + why + "."));
      return failed.isEmpty() ? ExitCode.OK : ExitCode.UNREACHABLE;
    }
  }

  private void noteCleared(NodeId node, FaultView fault) {
    String text = FaultSummary.forPeople(fault.spec().describe());
    note("Cleared the fault \"" + node + ": " + text + "\".");
  }

  private void requireKnown(String id, Map<NodeId, List<FaultView>> chosen) {
    List<NodeId> owners =
        chosen.keySet().stream()
            .filter(node -> chosen.get(node).stream().anyMatch(it -> it.id().equals(id)))
            .toList();
    if (owners.isEmpty()) {
      throw ClusterException.usage(
          "there is no active fault %s%s, so nothing was cleared; see mqctl fault list."
              .formatted(id, nodes.isEmpty() ? "" : " on " + String.join(", ", nodes)));
    }
    if (owners.size() > 1 && nodes.isEmpty()) {
      throw ClusterException.usage(
          "%s each have a fault %s; name the node, as in mqctl fault clear %s --id %s."
              .formatted(names(owners), id, owners.getFirst(), id));
    }
  }
}
