package io.mq.ctl.session;

import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.Injected;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.chaos.faults.Target;
import io.mq.ctl.chaos.system.SystemUnderTest;
import io.mq.ctl.fault.FaultPlan;
import io.mq.ctl.fault.Link;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The faults that a test begins and ends one by one. A fault that hits no node, or that a node has
 * escaped, is an error, so that a test does not pass for that reason. For one thread at a time.
 */
final class StepFaults {

  private static final int MAX_ACTIVE = 1_000;

  /** The selectors for which a schedule would take any node if there is no leader. */
  private static final Pattern NEEDS_LEADER =
      Pattern.compile("(?<![^\\s,|])(leader|followers)(?![^\\s,|])");

  private record Active(String name, Injected injected, Optional<String> escape) {}

  private final Nodes nodes;
  private final SystemUnderTest system;
  private final Target target;
  private final Map<Long, Active> active = new HashMap<>();

  /** The nodes that faults have stopped since none was active. */
  private final Set<NodeId> stopped = new TreeSet<>();

  private long lastId;

  StepFaults(Nodes nodes, SystemUnderTest system) {
    this.nodes = nodes;
    this.system = system;
    this.target = Target.ofTest(system);
  }

  boolean isAnyActive() {
    return !active.isEmpty();
  }

  /** Injects a fault of schedules. */
  Map<String, Object> inject(String name, String selectors, Map<String, String> settings) {
    FaultKind kind = new SupportedFaults(system.traits()).named(name);
    if (kind.has(Impact.CLIENTS)) {
      throw ClusterException.usage(name + " acts on the clients of a workload; use it in a run.");
    }
    requireRoom();
    String resolved =
        NEEDS_LEADER
            .matcher(selectors)
            .replaceAll(
                word ->
                    nodes.select(word.group()).stream()
                        .map(NodeId::toString)
                        .collect(Collectors.joining(" ")));
    PlannedFault fault;
    try {
      fault = new PlannedFault(0, Optional.empty(), kind, name, resolved, kind.read(settings), 0);
    } catch (IllegalArgumentException e) {
      throw ClusterException.usage(name + ": " + e.getMessage() + ".");
    }
    new SupportedFaults(system.traits()).require(List.of(fault));
    Injected injected = fault.inject(target);
    if (kind.has(Impact.RESTARTS)) {
      stopped.addAll(injected.victims());
    }
    return begin(name + " of " + resolved, injected);
  }

  /** Cuts links in one direction. */
  Map<String, Object> block(String from, String to) {
    requireRoom();
    FaultPlan plan =
        FaultPlan.ofLinks(
            new Block(),
            Link.between(hosts(from), hosts(to), false),
            FaultPlan.Options.lease(SystemUnderTest.LEASE_MILLIS));
    String name = "block from " + from + " to " + to;
    return begin(name, target.inject(plan, List.copyOf(plan.specs().keySet()), name));
  }

  /** Returns one end of some links, if the cluster has faults for them. */
  private List<NodeId> hosts(String selectors) {
    boolean isClient = selectors.equals(NodeId.CLIENT.toString());
    var _ = new SupportedFaults(system.traits()).named(isClient ? "client-cut" : "partition");
    return isClient ? List.of(NodeId.CLIENT) : nodes.select(selectors);
  }

  private void requireRoom() {
    if (active.size() == MAX_ACTIVE) {
      throw ClusterException.usage(MAX_ACTIVE + " faults are active; close some of them first.");
    }
  }

  private Map<String, Object> begin(String name, Injected injected) {
    if (injected.victims().isEmpty()) {
      injected.clear().run();
      throw ClusterException.failed(
          name + " had no effect: it matches no running node, or no link between two of them.");
    }
    active.put(++lastId, new Active(name, injected, target.takeEscape()));
    return Json.object("fault", lastId, "nodes", nodes.describe(injected.victims()));
  }

  /**
   * Ends a fault, if it is active. After the last one, waits until restarted nodes answer. Before
   * that they may be unable to, for lack of a quorum.
   */
  void clear(long id) {
    Active ended = active.get(id);
    if (ended == null) {
      return;
    }
    ended.injected().clear().run();
    active.remove(id);
    Optional<String> escape = target.takeEscape();
    Optional<String> doubt =
        ended
            .escape()
            .or(() -> escape)
            .or(() -> ended.injected().evidence().get().map(FaultEvidence::doubt))
            .filter(text -> !text.isEmpty());
    if (doubt.isPresent()) {
      throw ClusterException.failed(ended.name() + " is unproven: " + doubt.get() + ".");
    }
    if (active.isEmpty()) {
      List<NodeId> present = system.nodes().stream().filter(stopped::contains).toList();
      stopped.clear();
      nodes.cluster().start(present, Nodes.PATIENCE_MILLIS, Progress.NONE);
    }
  }
}
