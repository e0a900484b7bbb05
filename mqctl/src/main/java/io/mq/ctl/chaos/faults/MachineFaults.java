package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.NodeExit;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.OutagePart.Lasts;
import io.mq.ctl.chaos.faults.OutagePart.Meets;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.chaos.faults.OutagePart.Returns;
import io.mq.ctl.cluster.fault.Machines;
import io.mq.ctl.cluster.fault.Tells;
import io.mq.ctl.os.sidecar.Conversation;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The faults that are built from the parts of an {@link Outage}, where no plain fault does it. */
final class MachineFaults {

  static final Setting<Tells> TELLS = Setting.choice("tells", List.of(Tells.values()));

  private static final Setting<String> ADDRESS =
      Setting.choice("address", List.of("same", "new"))
          .withOption("--address", Setting.Unit.WORD, "Address at which it returns: same or new");

  private static final Setting<List<String>> STARTING =
      Setting.list("starting", "names of nodes", word -> word)
          .withOption("--starting", Setting.Unit.WORD, "Callers to restart (default: all)");

  /** The sidecar records an exit a moment after it has happened. */
  private static final long EXIT_MILLIS = 2_000;

  private static final long POLL_MILLIS = 100;

  static final List<FaultKind> ALL =
      Stream.of(Outage.values()).filter(Outage::isOwnFault).map(MachineFaults::kind).toList();

  private MachineFaults() {}

  private static FaultKind kind(Outage outage) {
    FaultKind.Builder kind =
        FaultKind.named(outage.word(), summary(outage))
            .needs(Need.PROCESSES, Need.SANDBOX)
            .impacts(outage.stopsNodes() ? Impact.RESTARTS : Impact.LINKS)
            .injector((fault, target) ->
                outage.has(Lasts.FROM_THE_START)
                    ? beginBeforeCallers(outage, fault, target)
                    : begin(outage, fault, target.select(fault.nodes()), target));
    if (outage.endsInSilence()) {
      kind.settings(
          TELLS.withOption(
              "--tells",
              Setting.Unit.WORD,
              "Whose connections close at once: nobody, clients or all"));
    }
    if (outage.endsInSilence() && outage.has(Returns.RESTARTED)) {
      kind.settings(ADDRESS);
    }
    if (outage.has(Lasts.FROM_THE_START)) {
      kind.needs(Need.DATA).settings(STARTING);
    }
    if (outage.has(Open.FROZEN)) {
      // It stops its nodes only at its end, when others may be down too.
      kind.needs(Need.PAUSE, Need.DATA);
    }
    if (outage.has(Returns.AT_NEW_ADDRESS)) {
      kind.needs(Need.NAMES);
    }
    if (outage.has(Returns.WITH_ONLY_VOLUMES)) {
      kind.needs(Need.CONTAINERS);
    }
    if (outage.has(Lasts.OVER_A_MINUTE)) {
      kind.lasts(Outage.LONG_MILLIS);
    }
    return kind.build();
  }

  private static String summary(Outage outage) {
    String action;
    if (outage.status().isPresent()) {
      action = "Answer HTTP requests with " + outage.status().get();
    } else if (outage.has(Returns.WITH_ONLY_VOLUMES)) {
      action = "Replace a container, and keep only its volumes";
    } else if (outage.has(Open.FROZEN)) {
      action = "Freeze a node, then kill it and leave its connections open";
    } else if (outage.has(Open.CLOSED)) {
      action = "Kill a node" + (outage.has(Meets.SILENCE) ? " and ignore new connections" : "");
    } else {
      action = "Kill a node and leave its connections open";
    }
    return action
        + (outage.has(Lasts.FROM_THE_START) ? "; restart callers" : "")
        + (outage.has(Returns.AT_NEW_ADDRESS) ? "; move its IP" : "");
  }

  /** Returns true if a fault changes an address, although its kind does not always do so. */
  static boolean alsoMoves(PlannedFault fault) {
    return fault.kind().settings().contains(ADDRESS) && fault.settings().get(ADDRESS).equals("new");
  }

  private static Machines machines(Target target) {
    return target.system().machines().orElseThrow();
  }

  private static Injected begin(
      Outage outage, PlannedFault fault, List<NodeId> nodes, Target target) {
    boolean moves = outage.has(Returns.AT_NEW_ADDRESS) || alsoMoves(fault);
    String detail =
        outage.status().map(it -> "answering HTTP with " + it).orElse("away")
            + (moves ? ", to return at a new address" : "");
    if (outage.status().isPresent()) {
      return standIn(detail, outage.status().get(), nodes, machines(target));
    }
    List<NodeId> hit =
        outage.has(Open.FROZEN) ? target.system().pause(nodes) : stop(outage, fault, nodes, target);
    return new Injected(
        detail,
        hit,
        () -> {
          if (outage.has(Open.FROZEN)) {
            var _ = stop(outage, fault, hit, target);
          }
          if (moves) {
            hit.forEach(machines(target)::move);
          }
          if (outage.has(Returns.WITH_ONLY_VOLUMES)) {
            hit.forEach(machines(target)::recreate);
          }
          target.start(hit);
        });
  }

  private static List<NodeId> stop(
      Outage outage, PlannedFault fault, List<NodeId> nodes, Target target) {
    if (outage.endsInSilence()) {
      for (NodeId node : target.stoppable(nodes)) {
        machines(target).unplug(node, fault.settings().get(TELLS), outage.has(Open.CLOSED));
      }
    }
    return target.stop(nodes, outage.has(Open.DRAINED));
  }

  private static Injected standIn(
      String detail, int status, List<NodeId> nodes, Machines machines) {
    Map<NodeId, FaultEvidence> seen = new HashMap<>();
    nodes.forEach(node -> machines.standIn(node, status));
    return new Injected(
        FaultDetails.of(detail),
        nodes,
        () -> nodes.forEach(node -> seen.computeIfAbsent(node, machines::endStandIn)),
        () -> seen.values().stream().reduce(FaultEvidence::plus),
        () -> true);
  }

  /** The nodes that start are no victims: if one of them exits, that is its own doing. */
  private static Injected beginBeforeCallers(Outage outage, PlannedFault fault, Target target) {
    List<NodeId> late = target.select(fault.nodes());
    List<String> named = fault.settings().get(STARTING);
    List<NodeId> others =
        new ArrayList<>(named.isEmpty() ? callers(late, 0, target) : target.select(named));
    others.removeAll(late);
    if (others.isEmpty()) {
      throw ClusterException.failed("no other node has connected to " + target.names(late) + ".");
    }
    List<NodeId> starting = target.stop(others, false);
    Injected begun = begin(outage, fault, late, target);
    long sinceMillis = System.currentTimeMillis();
    starting.forEach(node -> startOrExit(node, sinceMillis, target));
    // The time of the fault counts from their first attempts, however long they take to start.
    var _ =
        Threads.await(
            POLL_MILLIS,
            Outage.ATTEMPT_MILLIS,
            () -> {
              Set<NodeId> done = new HashSet<>(callers(begun.victims(), sinceMillis, target));
              done.addAll(target.system().stopped());
              return done.containsAll(starting);
            });
    return new Injected(
        begun.details().whileStarting(starting),
        begun.victims(),
        begun.clear(),
        begun.evidence(),
        begun.hasActed());
  }

  /** A node that exits at once has started all the same. Any other failure is one of the fault. */
  private static void startOrExit(NodeId node, long sinceMillis, Target target) {
    try {
      target.start(List.of(node));
    } catch (ClusterException e) {
      Predicate<NodeExit> isNew =
          exit -> exit.node().equals(node) && exit.atMillis() >= sinceMillis;
      if (!Threads.await(
          POLL_MILLIS, EXIT_MILLIS, () -> target.system().exits().stream().anyMatch(isNew))) {
        throw e;
      }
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
}
