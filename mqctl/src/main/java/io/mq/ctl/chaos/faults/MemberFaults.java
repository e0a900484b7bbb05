package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Members;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Set;

/** Faults that change the {@link Members}. */
final class MemberFaults {

  private static final Setting<String> CHANGE = Setting.choice("change", List.of("remove", "add"));

  static final FaultKind WIPE =
      FaultKind.named("wipe", "Kill nodes, delete their data and let them rejoin")
          .needs(Need.WIPE, Need.PROCESSES)
          .impacts(Impact.RESTARTS, Impact.DAMAGES)
          .planner(MemberFaults::planWipe)
          .injector(MemberFaults::wipe)
          .build();

  static final FaultKind MEMBERSHIP =
      FaultKind.named("membership", "Add a node for a while, or replace one")
          .settings(CHANGE)
          .needs(Need.MEMBERS, Need.PROCESSES)
          .planner(MemberFaults::planMembership)
          .injector(MemberFaults::membership)
          .build();

  private MemberFaults() {}

  /** Returns true if a fault adds a node that the cluster did not have. */
  static boolean addsNode(PlannedFault fault) {
    return fault.name().equals(MEMBERSHIP.name()) && fault.settings().get(CHANGE).equals("add");
  }

  private static PlannedFault planWipe(RandomFault random) {
    boolean several = random.generator().nextInt(100) < 20;
    return several ? random.lasting("minority") : random.onLeaderOrNode();
  }

  private static PlannedFault planMembership(RandomFault random) {
    String change = random.system().isMqnode() ? random.oneOf(List.of("add", "remove")) : "remove";
    return (change.equals("add") ? random.lasting("new") : random.onLeaderOrNode())
        .with(CHANGE, change);
  }

  private static Injected wipe(PlannedFault fault, Target target) {
    Members members = target.system().members().orElseThrow();
    List<NodeId> nodes = target.select(fault.nodes());
    target.minority().require(nodes, "wiped");
    members.wipe(nodes);
    return new Injected("lost its disk", nodes, () -> nodes.forEach(members::rejoin));
  }

  /** Adds a node and removes it at the end, or removes nodes and adds new ones at the end. */
  private static Injected membership(PlannedFault fault, Target target) {
    Members members = target.system().members().orElseThrow();
    if (addsNode(fault)) {
      NodeId added = members.add();
      return new Injected("added", List.of(added), () -> members.remove(added));
    }
    List<NodeId> removed = target.select(fault.nodes());
    Set<NodeId> absentBefore = members.absent();
    try {
      removed.forEach(members::remove);
    } catch (ClusterException e) {
      // A command that has failed may have taken effect, so the history must show the attempt.
      List<NodeId> begun =
          members.absent().stream().filter(node -> !absentBefore.contains(node)).sorted().toList();
      if (begun.isEmpty()) {
        throw e;
      }
      String detail = "may have been removed: " + e.getMessage();
      return new Injected(detail, begun, () -> begun.forEach(members::replace))
          .countingIf(() -> begun.stream().noneMatch(members::mayBeMember));
    }
    return new Injected("removed", removed, () -> removed.forEach(members::replace));
  }
}
