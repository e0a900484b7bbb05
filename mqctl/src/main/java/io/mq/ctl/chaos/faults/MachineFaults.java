package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.system.Need;
import io.mq.ctl.cluster.fault.Machines;
import io.mq.ctl.cluster.fault.Tells;
import io.mq.ctl.os.sidecar.Conversation;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Faults in which a node goes away, or comes back, in another way than by a plain restart. */
final class MachineFaults {

  static final Setting<Tells> TELLS = Setting.choice("tells", List.of(Tells.values()));

  private static final Setting<String> ADDRESS = Setting.choice("address", List.of("same", "new"));

  private static final Setting<List<String>> STARTING =
      Setting.list("starting", "names of nodes", word -> word);

  /** A service may connect only when it gets a request, and none may come. */
  private static final long ATTEMPT_MILLIS = 30_000;

  /** The sidecar records an exit a moment after it has happened. */
  private static final long EXIT_MILLIS = 2_000;

  private static final long POLL_MILLIS = 100;

  static final FaultKind VANISH =
      replacing("vanish", "Kill nodes without closing their connections")
          .settings(TELLS, ADDRESS)
          .injector(MachineFaults::vanish)
          .build();

  static final FaultKind NEW_ADDRESS =
      replacing("new-address", "Kill nodes and bring them back at new addresses")
          .needs(Need.NAMES)
          .injector(MachineFaults::newAddress)
          .build();

  static final FaultKind LATE_START =
      replacing("late-start", "Keep nodes down while those that use them start")
          .needs(Need.DATA)
          .settings(STARTING)
          .injector(MachineFaults::lateStart)
          .build();

  static final FaultKind RECREATE =
      replacing("recreate", "Replace containers with new ones on the same volumes")
          .needs(Need.CONTAINERS)
          .injector(MachineFaults::recreate)
          .build();

  private MachineFaults() {}

  private static FaultKind.Builder replacing(String name, String summary) {
    return FaultKind.named(name, summary)
        .needs(Need.PROCESSES, Need.SANDBOX)
        .impacts(Impact.RESTARTS)
        .planner(RandomFault::onLeaderOrNode);
  }

  /** Returns true if a fault changes an address, although its kind does not always do so. */
  static boolean alsoMoves(PlannedFault fault) {
    return fault.kind().equals(VANISH) && fault.settings().get(ADDRESS).equals("new");
  }

  private static Machines machines(Target target) {
    return target.system().machines().orElseThrow();
  }

  private static Injected vanish(PlannedFault fault, Target target) {
    List<NodeId> nodes = target.stoppable(target.select(fault.nodes()));
    nodes.forEach(node -> machines(target).unplug(node, fault.settings().get(TELLS)));
    List<NodeId> stopped = target.stop(nodes, false);
    return alsoMoves(fault)
        ? returning("vanished, to return at a new address", stopped, machines(target)::move, target)
        : new Injected("vanished", stopped, () -> target.start(stopped));
  }

  private static Injected newAddress(PlannedFault fault, Target target) {
    List<NodeId> stopped = target.stop(target.select(fault.nodes()), false);
    return returning("killed, to return at a new address", stopped, machines(target)::move, target);
  }

  private static Injected recreate(PlannedFault fault, Target target) {
    List<NodeId> stopped = target.stop(target.select(fault.nodes()), true);
    return returning("removed, to be created again", stopped, machines(target)::recreate, target);
  }

  private static Injected returning(
      String detail, List<NodeId> stopped, Consumer<NodeId> change, Target target) {
    return new Injected(
        detail,
        stopped,
        () -> {
          stopped.forEach(change);
          target.start(stopped);
        });
  }

  /** The nodes that start are no victims: if one of them exits, that is its own doing. */
  private static Injected lateStart(PlannedFault fault, Target target) {
    List<NodeId> late = target.select(fault.nodes());
    List<String> named = fault.settings().get(STARTING);
    List<NodeId> others =
        new ArrayList<>(named.isEmpty() ? callers(late, 0, target) : target.select(named));
    others.removeAll(late);
    if (others.isEmpty()) {
      throw ClusterException.failed("no other node has connected to " + names(late) + ".");
    }
    List<NodeId> starting = target.stop(others, false);
    List<NodeId> stopped = target.stop(late, false);
    long sinceMillis = System.currentTimeMillis();
    starting.forEach(node -> startOrExit(node, sinceMillis, target));
    // The time of the fault counts from their first attempts, however long they take to start.
    var _ =
        Threads.poll(
            POLL_MILLIS,
            ATTEMPT_MILLIS,
            () -> {
              Set<NodeId> done = new HashSet<>(callers(stopped, sinceMillis, target));
              done.addAll(target.system().stopped());
              return Optional.of(done).filter(all -> all.containsAll(starting));
            });
    return new Injected(
        "down while " + names(starting) + " started", stopped, () -> target.start(stopped));
  }

  /** A node that exits at once has started all the same. Any other failure is one of the fault. */
  private static void startOrExit(NodeId node, long sinceMillis, Target target) {
    try {
      target.start(List.of(node));
    } catch (ClusterException e) {
      var _ =
          Threads.poll(
                  POLL_MILLIS,
                  EXIT_MILLIS,
                  () ->
                      target.system().exits().stream()
                          .filter(
                              exit -> exit.node().equals(node) && exit.atMillis() >= sinceMillis)
                          .findAny())
              .orElseThrow(() -> e);
    }
  }

  /** Returns the nodes that have tried to connect to some others since a time. */
  private static List<NodeId> callers(List<NodeId> called, long sinceMillis, Target target) {
    List<String> names = called.stream().map(NodeId::toString).toList();
    List<String> callers =
        machines(target).conversations().orElse(List.of()).stream()
            .filter(each -> names.contains(each.to()) && each.openedMillis() > sinceMillis)
            .map(Conversation::from)
            .toList();
    return target.all().stream().filter(node -> callers.contains(node.toString())).toList();
  }

  private static String names(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::toString).collect(Collectors.joining(" "));
  }
}
