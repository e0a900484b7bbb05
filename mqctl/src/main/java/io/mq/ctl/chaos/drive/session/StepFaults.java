package io.mq.ctl.chaos.drive.session;

import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.faults.AimedFault;
import io.mq.ctl.chaos.faults.Cue;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.chaos.faults.FormerMeaning;
import io.mq.ctl.chaos.faults.Injected;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.Settings;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.chaos.faults.Target;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Link;
import io.mq.ctl.os.point.PointPattern;
import io.mq.ctl.os.point.Trap;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.NodeNames;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.text.Suggestions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * The faults that a test begins and ends one by one. A fault that hits no node, or that a node has
 * escaped, is an error, so that a test does not pass for that reason. Thread-safe.
 */
final class StepFaults {

  private static final int MAX_ACTIVE = 1_000;
  private static final long POLL_MILLIS = 2;

  /** The selectors for which a schedule would take any node if there is no leader. */
  private static final Pattern NEEDS_LEADER =
      Pattern.compile("(?<![^\\s,|])(leader|followers?)(?![^\\s,|])");

  private record Active(String name, Injected injected, Optional<String> escape) {}

  /** A fault at a point, and the nodes that it has hit once it has struck. */
  private record Waiting(String name, AimedFault fault, CompletableFuture<List<NodeId>> victims) {}

  private final Nodes nodes;
  private final SystemUnderTest system;
  private final Target target;
  private final Map<Long, Active> active = new HashMap<>();
  private final Map<Long, Waiting> aimed = new HashMap<>();

  /** The nodes that faults have stopped since none was active. */
  private final Set<NodeId> stopped = new TreeSet<>();

  private long lastId;

  StepFaults(Nodes nodes, SystemUnderTest system) {
    this.nodes = nodes;
    this.system = system;
    this.target = Target.ofTest(system);
  }

  synchronized boolean isAnyActive() {
    return !active.isEmpty() || !aimed.isEmpty();
  }

  /** Injects a fault of schedules. */
  synchronized Map<String, Object> inject(
      String name, String selectors, Map<String, String> settings) {
    PlannedFault fault = plan(name, selectors, settings, Cue.NONE);
    return begin(++lastId, name + " of " + fault.nodes(), noteStop(fault, fault.inject(target)));
  }

  /** Has a fault of schedules wait for a point. A thread injects it when a node is held there. */
  synchronized Map<String, Object> arm(
      String name, String selectors, Map<String, String> settings, String point) {
    PlannedFault plan;
    try {
      plan = plan(name, selectors, settings, Cue.before(new PointPattern(point.strip())));
    } catch (IllegalArgumentException e) {
      throw ClusterException.usage(e.getMessage() + ".");
    }
    long id = ++lastId;
    Waiting waiting =
        new Waiting(
            "%s of %s before \"%s\"".formatted(name, plan.nodes(), point),
            AimedFault.arm(plan, target),
            new CompletableFuture<>());
    aimed.put(id, waiting);
    Runnable watch =
        () -> {
          while (!waiting.victims().isDone()) {
            waiting.fault().strike().ifPresent(at -> strike(id, plan, waiting, at));
            Threads.sleep(POLL_MILLIS);
          }
        };
    Thread.ofVirtual().name("point").start(watch);
    return Json.object("fault", id, "nodes", List.of());
  }

  private synchronized void strike(long id, PlannedFault plan, Waiting waiting, Trap.Strike at) {
    if (waiting.victims().isDone()) {
      return;
    }
    try {
      Injected injected = noteStop(plan, waiting.fault().inject(at));
      var _ = begin(id, waiting.name(), injected);
      waiting.victims().complete(injected.victims());
    } catch (RuntimeException e) {
      waiting.victims().completeExceptionally(e);
    }
  }

  /** Waits until a fault at a point has struck. Other requests are served meanwhile. */
  Map<String, Object> await(long id, long millis) throws InterruptedException {
    Waiting waiting;
    synchronized (this) {
      waiting = aimed.get(id);
    }
    if (waiting == null) {
      throw ClusterException.usage("the fault does not wait for a point, or has been closed.");
    }
    try {
      return Map.of("nodes", nodes.describe(waiting.victims().get(millis, TimeUnit.MILLISECONDS)));
    } catch (TimeoutException e) {
      throw ClusterException.failed(waiting.name() + " has not struck within " + millis + " ms.");
    } catch (ExecutionException e) {
      throw ClusterException.failed(e.getCause().getMessage());
    }
  }

  /** Ends the wait of a fault at a point. One that has never struck has tested nothing. */
  private void requireStruck(Waiting waiting) {
    ClusterException missed =
        ClusterException.failed(waiting.name() + " never struck, because the point did not come.");
    if (waiting.victims().completeExceptionally(missed)) {
      waiting.fault().cancel();
    }
    if (waiting.victims().isCompletedExceptionally()) {
      throw ClusterException.failed(waiting.victims().exceptionNow().getMessage());
    }
  }

  private Injected noteStop(PlannedFault fault, Injected injected) {
    if (fault.kind().has(Impact.RESTARTS)
        || (fault.kind().has(Impact.RESTARTS_OTHER_PROGRAMS) && !fault.cue().equals(Cue.NONE))) {
      stopped.addAll(injected.victims());
    }
    return injected;
  }

  private PlannedFault plan(String name, String selectors, Map<String, String> settings, Cue cue) {
    FaultKind kind = new SupportedFaults(system.traits()).named(name);
    Optional<FormerMeaning> former =
        FormerMeaning.of(name, settings.keySet(), cue.aim().isPresent(), system::traits);
    if (former.isPresent()) {
      throw ClusterException.usage(former.get().advice() + ".");
    }
    if (kind.has(Impact.CLIENTS)) {
      throw ClusterException.usage(name + " acts on the clients of a workload; use it in a run.");
    }
    requireRoom();
    String resolved =
        NEEDS_LEADER
            .matcher(selectors)
            .replaceAll(word -> NodeNames.join(" ", nodes.select(word.group())));
    for (String field : settings.keySet()) {
      if (kind.setting(field).isEmpty()) {
        throw ClusterException.usage(
            name
                + " has no setting "
                + field
                + Suggestions.ending(Suggestions.of(field, kind.settingNames())));
      }
    }
    PlannedFault fault;
    try {
      Settings values = kind.read(settings);
      fault =
          new PlannedFault(
              0, Optional.empty(), kind, FaultNames.inCatalog(name), resolved, values, 0, cue);
    } catch (IllegalArgumentException e) {
      throw ClusterException.usage(name + ": " + e.getMessage() + ".");
    }
    new SupportedFaults(system.traits()).require(List.of(fault));
    return fault;
  }

  /** Cuts links in one direction. */
  synchronized Map<String, Object> block(String from, String to) {
    requireRoom();
    FaultPlan plan =
        FaultPlan.ofLinks(
            new Block(),
            Link.between(hosts(from), hosts(to), false),
            FaultPlan.Options.lease(SystemUnderTest.LEASE_MILLIS));
    String name = "block from " + from + " to " + to;
    return begin(++lastId, name, target.inject(plan, List.copyOf(plan.specs().keySet()), name));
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

  private Map<String, Object> begin(long id, String name, Injected injected) {
    if (injected.victims().isEmpty()) {
      injected.clear().run();
      throw ClusterException.failed(
          name + " had no effect: it matches no running node, or no link between two of them.");
    }
    active.put(id, new Active(name, injected, target.takeEscape()));
    return Json.object("fault", id, "nodes", nodes.describe(injected.victims()));
  }

  /**
   * Ends a fault, if it is active. After the last one, waits until restarted nodes answer. Before
   * that they may be unable to, for lack of a quorum.
   */
  synchronized void clear(long id) {
    Optional<Waiting> waited = Optional.ofNullable(aimed.remove(id));
    waited.ifPresent(this::requireStruck);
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
            .or(() -> waited.filter(each -> !each.fault().wasExact()).map(_ -> "it struck late"))
            .or(() -> ended.injected().evidence().get().map(FaultEvidence::doubt))
            .filter(text -> !text.isEmpty());
    if (doubt.isPresent()) {
      throw ClusterException.failed(ended.name() + " is unproven: " + doubt.get() + ".");
    }
    if (!isAnyActive()) {
      List<NodeId> present = system.nodes().stream().filter(stopped::contains).toList();
      stopped.clear();
      nodes.cluster().start(present, Nodes.PATIENCE_MILLIS, Progress.NONE);
    }
  }
}
