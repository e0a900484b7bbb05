package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.load.Load;
import io.mq.ctl.chaos.drive.system.Members;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeSelector;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Minority;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** What faults act on: the system under test and its clients. For one thread. */
public final class Target {

  private final SystemUnderTest system;
  private final Optional<Load> load;
  private final boolean mayLoseData;
  private final RandomGenerator random;
  private final Consumer<List<FaultPlan>> onChange;
  private final List<FaultPlan> active = new ArrayList<>();
  private final Set<NodeId> stopped = new TreeSet<>();

  /** The nodes that were restarted, with the time of the last acknowledgement before that. */
  private final Map<NodeId, Long> starting = new TreeMap<>();

  private final Set<NodeId> damaged = new TreeSet<>();
  private final CatchUp catchUp;
  private Optional<String> escape = Optional.empty();
  private Consumer<List<NodeId>> beforeStart = _ -> {};

  /**
   * Creates a target.
   *
   * @param load the built-in clients, if the run has any
   * @param mayLoseData whether it stops all nodes that are named, even if they lose their data
   * @param onChange receives all active plans after each change
   */
  public Target(
      SystemUnderTest system,
      Optional<Load> load,
      boolean mayLoseData,
      RandomGenerator random,
      Consumer<List<FaultPlan>> onChange) {
    this.mayLoseData = mayLoseData;
    this.system = system;
    this.catchUp = new CatchUp(system::status, System::nanoTime);
    this.load = load;
    this.random = random;
    this.onChange = onChange;
  }

  /**
   * Returns the target of a test that injects faults one by one. It has no load, and stops all
   * nodes that the test names, even if the system loses its data that way.
   */
  public static Target ofTest(SystemUnderTest system) {
    return new Target(system, Optional.empty(), true, RandomGenerator.getDefault(), _ -> {});
  }

  /** Names what to do with the nodes that a fault has stopped, before they start again. */
  public void beforeStart(Consumer<List<NodeId>> action) {
    beforeStart = action;
  }

  /** Returns the system under test. */
  public SystemUnderTest system() {
    return system;
  }

  /** Returns the built-in clients. Runs without them refuse the faults that call this. */
  public Load load() {
    return load.orElseThrow();
  }

  public boolean hasLoad() {
    return load.isPresent();
  }

  /** Returns the random numbers of the run. */
  public RandomGenerator random() {
    return random;
  }

  /** Returns the current nodes, without those that are spared. */
  public List<NodeId> all() {
    return system.targets();
  }

  /** Returns the names by which users know some nodes, with blanks between them. */
  public String names(Collection<NodeId> nodes) {
    return String.join(" ", nodes.stream().map(system::nameOf).toList());
  }

  /** Returns the selectors of a fault, with the name of each node in the place of its id. */
  public String selectors(PlannedFault fault) {
    return String.join(" ", Stream.of(fault.nodes().split(" ")).map(system.names()::name).toList());
  }

  /** Resolves selectors. Without a leader, {@code leader} and {@code follower} select any node. */
  public List<NodeId> select(String selectors) {
    return select(List.of(selectors.strip().split("[\\s,]+")));
  }

  List<NodeId> select(Collection<String> selectors) {
    List<String> words = selectors.stream().map(system::current).toList();
    try {
      return resolve(words);
    } catch (ClusterException e) {
      if (e.kind() != ClusterException.Kind.UNREACHABLE) {
        throw e;
      }
      return resolve(words.stream().map(word -> needsLeader(word) ? "random" : word).toList());
    }
  }

  private boolean needsLeader(String word) {
    return word.equals("leader") || (word.equals("follower") && system.nodesOf(word).equals(word));
  }

  private List<NodeId> resolve(List<String> words) {
    // A schedule does not wait for an election.
    return new NodeSelector(all(), system::status, Target::noLeader, random)
        .withNames(this::unspared)
        .resolve(words);
  }

  private String unspared(String name) {
    String nodes = system.nodesOf(name);
    List<String> words = List.of(nodes.split(",", -1));
    if (system.nodes().stream()
        .anyMatch(id -> words.contains(id.toString()) && !all().contains(id))) {
      throw ClusterException.usage(name + " is spared from faults; see x-mq in the compose file.");
    }
    return nodes;
  }

  private static NodeId noLeader() {
    throw ClusterException.unreachable("there is no leader.");
  }

  /** Injects a fault into nodes. */
  public Injected inject(FaultPlan plan, List<NodeId> victims, String detail) {
    return inject(plan, victims, FaultDetails.of(detail));
  }

  Injected inject(FaultPlan plan, List<NodeId> victims, FaultDetails details) {
    if (plan.specs().isEmpty()) {
      return new Injected(details.words(), List.of(), () -> {});
    }
    SystemUnderTest.Injection injection = system.inject(plan);
    active.add(plan);
    onChange.accept(active);
    return new Injected(
        details,
        victims,
        () -> {
          injection.clear().run();
          active.remove(plan);
          onChange.accept(active);
        },
        injection.evidence(),
        () -> true);
  }

  /** Returns false while another stopped node could make the system lose data. */
  public boolean mayStopNodes() {
    return system.traits().keepsData() || (stopped.isEmpty() && catchUp.isDone());
  }

  /** Returns what is known about nodes that have lost their data in a restart. */
  public CatchUp catchUp() {
    return catchUp;
  }

  /** Stops nodes. In a schedule, stops only a minority if they do not keep their data. */
  List<NodeId> stop(List<NodeId> nodes, boolean gracefully) {
    return noteStopped(system.stop(stoppable(nodes), gracefully));
  }

  /** Stops nodes gracefully; see {@link SystemUnderTest#terminate}. */
  List<NodeId> terminate(List<NodeId> nodes, Runnable afterSignal) {
    return noteStopped(system.terminate(stoppable(nodes), afterSignal));
  }

  private List<NodeId> noteStopped(List<NodeId> ended) {
    stopped.addAll(ended);
    lookForEscape(ended);
    return ended;
  }

  /** Returns those of some nodes that {@link #stop} would stop. */
  List<NodeId> stoppable(List<NodeId> nodes) {
    boolean mayStopAll = system.traits().keepsData() || mayLoseData;
    int most = mayStopAll ? nodes.size() : Minority.of(all().size());
    return nodes.subList(0, Math.min(most, nodes.size()));
  }

  /** Returns the limit for faults that destroy data. */
  Minority minority() {
    Set<NodeId> all = new TreeSet<>(damaged);
    all.retainAll(all());
    all.addAll(system.damaged());
    all.addAll(wiped());
    return new Minority(all().size(), all, system::nameOf);
  }

  private Set<NodeId> wiped() {
    return system.members().map(Members::wiped).orElse(Set.of());
  }

  /** Returns the victims of a fault that damages data, or those that stand in for them. */
  List<NodeId> chooseForDamage(PlannedFault fault) {
    return minority().choose(select(fault.nodes()), wiped(), random);
  }

  /** Counts nodes as damaged until they are replaced, because they may not have noticed it yet. */
  void markDamaged(List<NodeId> nodes) {
    damaged.addAll(nodes);
  }

  /** Resumes paused nodes. */
  void resume(List<NodeId> nodes) {
    lookForEscape(nodes);
    system.resume(nodes);
  }

  private void lookForEscape(List<NodeId> nodes) {
    escape =
        escape.or(() ->
            nodes.stream()
                .filter(system::hasEscaped)
                .findFirst()
                .map(node ->
                    "the server of %s kept running, because it has detached from its command; run it in the foreground"
                        .formatted(system.nameOf(node))));
  }

  /** Returns why a node that was stopped or paused since the last call kept serving, if one did. */
  public Optional<String> takeEscape() {
    Optional<String> found = escape;
    escape = Optional.empty();
    return found;
  }

  /**
   * Returns the nodes that a fault has restarted, and that have not served since: they are not up,
   * or the built-in clients have had nothing acknowledged.
   */
  public Set<NodeId> starting() {
    if (!starting.isEmpty()) {
      system.status().nodes().stream()
          .filter(node -> node.condition() == NodeHealth.Condition.UP)
          .map(NodeStatus::id)
          .filter(node -> load.isEmpty() || starting.getOrDefault(node, 0L) != lastDoneNanos())
          .forEach(starting::remove);
    }
    return Set.copyOf(starting.keySet());
  }

  private long lastDoneNanos() {
    return load.map(clients -> clients.counts().lastDoneNanos()).orElse(0L);
  }

  /** Starts the nodes that a fault has stopped before it failed. */
  public void startStopped() {
    start(List.copyOf(stopped));
  }

  /** Starts nodes without waiting for them: the recovery reports those that stay down. */
  void start(List<NodeId> nodes) {
    beforeStart.accept(nodes);
    system.start(nodes);
    nodes.forEach(stopped::remove);
    nodes.forEach(node -> starting.put(node, lastDoneNanos()));
    if (!system.traits().keepsData()) {
      catchUp.restarted(nodes);
    }
  }
}
