package io.mq.ctl.cluster.fault;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.OutageTimer;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.FaultFile;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.fault.FaultView;
import io.mq.shared.fault.RecordedFault;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * All faults of a cluster at one moment: what the nodes enforce, what is on record besides, and the
 * nodes that are paused or down. Every view of faults is made from this list, so they agree.
 *
 * @param parts the faults of each node
 * @param held the faults that another mqctl keeps in force
 * @param answered the nodes that have listed their faults
 * @param unreachable why each node has not answered, unless it is among the {@code absences}
 */
public record FaultList(
    List<NodeId> nodes,
    List<Part> parts,
    List<HeldFault> held,
    List<Absence> absences,
    Set<NodeId> answered,
    Map<NodeId, String> unreachable) {

  /** Whether a fault is in force. */
  public enum State {
    /** Its node enforces it. */
    ACTIVE,
    /** Its node is paused or down, and has it when it runs again. */
    WAITING,
    /** It was asked for and has not ended, but its node does not enforce it. */
    LAPSED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** One fault of one node. */
  public record Part(NodeId node, FaultView fault, State state) {}

  /**
   * A node that is paused or down.
   *
   * @param remainingMillis until it comes back by itself; empty if it does not
   */
  public record Absence(NodeId node, boolean isPaused, OptionalLong remainingMillis) {

    /** Returns the state of the node, as {@code status} calls it. */
    public String word() {
      return isPaused ? "paused" : "down";
    }

    public Row row() {
      return new Row(
          node + " is " + word(),
          State.ACTIVE,
          remainingMillis,
          Optional.empty(),
          Optional.empty());
    }
  }

  /**
   * A fault as a person sees it, such as a whole partition.
   *
   * @param remainingMillis empty if it does not end by itself
   * @param id empty unless it is a single fault of a node
   */
  public record Row(
      String text,
      State state,
      OptionalLong remainingMillis,
      Optional<FaultEvidence> evidence,
      Optional<String> id) {

    /** Returns the text with its state and its end, for one line of a screen. */
    public String line() {
      if (state == State.LAPSED) {
        return text + ", lapsed";
      }
      return remainingMillis.isEmpty()
          ? text
          : text + ", for another " + Durations.readable(remainingMillis.getAsLong());
    }
  }

  /** Asks the nodes that run, and waits for those that are slow. */
  public static FaultList of(Cluster cluster) {
    ClusterState state = cluster.currentState();
    return of(cluster, state, Host.of(state).states(state.nodes()), Set.of(), cluster.admin());
  }

  /** Does not wait again for an mqnode that has just not answered. */
  public static FaultList of(Cluster cluster, ClusterHealth health, AdminClient admin) {
    Map<NodeId, RunState> states = new TreeMap<>();
    List<NodeId> silent = new ArrayList<>();
    for (NodeHealth node : health.nodes()) {
      states.put(
          node.id(),
          switch (node.condition()) {
            case UP, SILENT -> RunState.RUNNING;
            case PAUSED -> RunState.PAUSED;
            case DOWN -> RunState.DOWN;
            case UNREACHABLE -> RunState.UNKNOWN;
          });
      if (!node.answers() && node.node().servesAdminApi()) {
        silent.add(node.id());
      }
    }
    return of(cluster, cluster.layout(), states, Set.copyOf(silent), admin);
  }

  private static FaultList of(
      Cluster cluster,
      ClusterState state,
      Map<NodeId, RunState> states,
      Set<NodeId> silent,
      AdminClient admin) {
    FaultFile file = new FaultFile(cluster.folder());
    List<RecordedFault> before = file.read();
    Set<NodeId> absent = Faults.absent(state, states);
    List<NodeRecord> asked =
        state.nodes().stream()
            .filter(node -> !absent.contains(node.id()) && !silent.contains(node.id()))
            .toList();
    Faults.Outcome listed = Faults.onAll(asked, admin::faults);
    List<Part> parts = new ArrayList<>();
    listed
        .succeeded()
        .forEach((node, own) -> own.forEach(it -> parts.add(new Part(node, it, State.ACTIVE))));
    // A fault that was injected, cleared or ended during the requests has not lapsed.
    for (RecordedFault fault : file.read()) {
      if (fault.status() != RecordedFault.Status.CLEARED && wasRecorded(fault, before)) {
        stateOf(fault, listed, absent, states)
            .ifPresent(it ->
                parts.add(new Part(fault.node(), fault.view(System.currentTimeMillis()), it)));
      }
    }
    parts.sort(Comparator.comparing(Part::node));
    List<Absence> absences = absences(cluster, state, states);
    Map<NodeId, String> unreachable = new TreeMap<>(listed.failed());
    absences.stream()
        .filter(it -> state.node(it.node()).servesAdminApi())
        .forEach(it -> unreachable.remove(it.node()));
    return new FaultList(
        state.nodeIds(),
        parts,
        HeldFault.all(cluster.folder()),
        absences,
        listed.succeeded().keySet(),
        unreachable);
  }

  private static boolean wasRecorded(RecordedFault fault, List<RecordedFault> before) {
    return before.stream().anyMatch(it -> it.until(fault.endMillis()).equals(fault));
  }

  /** Returns the state of a recorded fault; empty if its node lists it, or may have it. */
  private static Optional<State> stateOf(
      RecordedFault fault,
      Faults.Outcome listed,
      Set<NodeId> absent,
      Map<NodeId, RunState> states) {
    NodeId node = fault.node();
    if (listed.succeeded().containsKey(node)) {
      boolean isEnforced = listed.succeeded().get(node).stream().anyMatch(fault::matches);
      return isEnforced ? Optional.empty() : Optional.of(State.LAPSED);
    }
    if (absent.contains(node)) {
      boolean isKept = fault.outlivesProcess() || states.get(node) == RunState.PAUSED;
      return Optional.of(isKept ? State.WAITING : State.LAPSED);
    }
    return states.get(node) == RunState.DOWN ? Optional.of(State.LAPSED) : Optional.empty();
  }

  private static List<Absence> absences(
      Cluster cluster, ClusterState state, Map<NodeId, RunState> states) {
    List<Absence> absences = new ArrayList<>();
    for (NodeId node : state.nodeIds()) {
      boolean isPaused = states.get(node) == RunState.PAUSED;
      boolean isDown = states.get(node) == RunState.DOWN && !isCompletedJob(cluster, state, node);
      if (isPaused || isDown) {
        OutageTimer.Ending ending = isPaused ? OutageTimer.Ending.RESUME : OutageTimer.Ending.START;
        absences.add(
            new Absence(
                node, isPaused, OutageTimer.remainingMillis(cluster.folder(), node, ending)));
      }
    }
    return absences;
  }

  private static boolean isCompletedJob(Cluster cluster, ClusterState state, NodeId node) {
    return Containers.of(state, node).isPresent()
        && Containers.isCompleted(cluster.folder(), state, node);
  }

  /** Returns true if all nodes are down for good, which is no fault but a stopped cluster. */
  public boolean isOfStoppedCluster() {
    return answered.isEmpty()
        && parts.isEmpty()
        && held.isEmpty()
        && absences.size() == nodes.size()
        && absences.stream().allMatch(it -> !it.isPaused() && it.remainingMillis().isEmpty());
  }

  /** Returns the faults that each node has reported. */
  public Map<NodeId, List<FaultView>> enforced() {
    return byNode(answered, part -> part.state() == State.ACTIVE);
  }

  private Map<NodeId, List<FaultView>> byNode(Iterable<NodeId> keys, Predicate<Part> chosen) {
    Map<NodeId, List<FaultView>> faults = new TreeMap<>();
    keys.forEach(node -> faults.put(node, new ArrayList<>()));
    parts.stream()
        .filter(chosen)
        .forEach(it -> faults.computeIfAbsent(it.node(), _ -> new ArrayList<>()).add(it.fault()));
    return faults;
  }

  /** Returns the faults, and then the nodes that are paused or down. */
  public List<Row> rows() {
    List<Row> rows = new ArrayList<>(rowsOfFaults());
    absences.forEach(absence -> rows.add(absence.row()));
    return rows;
  }

  /** Returns the faults. A link is blocked if either end blocks it. */
  private List<Row> rowsOfFaults() {
    List<NodeId> known = new ArrayList<>(answered);
    absences.forEach(absence -> known.add(absence.node()));
    List<Row> rows = new ArrayList<>();
    held.forEach(fault -> rows.add(row(fault)));
    add(rows, State.ACTIVE, known, part -> part.state() == State.ACTIVE || holdsCut(part));
    add(rows, State.WAITING, known, part -> part.state() == State.WAITING && !holdsCut(part));
    add(rows, State.LAPSED, known, part -> part.state() == State.LAPSED && !isCutAnyway(part));
    return rows;
  }

  private void add(List<Row> rows, State state, List<NodeId> known, Predicate<Part> chosen) {
    for (FaultSummary fault : FaultSummary.of(byNode(known, chosen), nodes)) {
      rows.add(
          new Row(
              fault.text(),
              state,
              OptionalLong.of(fault.remainingMillis()),
              fault.evidence(),
              fault.id()));
    }
  }

  /** Nothing crosses the link of a node that does not run, so its block is in force already. */
  private boolean holdsCut(Part part) {
    return part.state() != State.LAPSED && !cutBy(part).isEmpty();
  }

  private boolean isCutAnyway(Part lapsed) {
    List<Link> cut =
        parts.stream().filter(this::holdsCut).flatMap(part -> cutBy(part).stream()).toList();
    return !cutBy(lapsed).isEmpty() && cut.containsAll(cutBy(lapsed));
  }

  private Set<Link> cutBy(Part part) {
    return FaultSummary.cutLinks(part.node(), part.fault(), nodes);
  }

  /** Returns a sentence for each node that comes back by itself, and each fault that has lapsed. */
  public List<String> surprises() {
    List<String> sentences = new ArrayList<>();
    for (HeldFault fault : held) {
      sentences.add(ending(row(fault)));
    }
    sentences.addAll(timersAndLapses());
    return sentences;
  }

  private static Row row(HeldFault fault) {
    return new Row(
        fault.kind() + " on " + String.join(" ", fault.nodes()),
        State.ACTIVE,
        OptionalLong.of(fault.remainingMillis()),
        Optional.empty(),
        Optional.empty());
  }

  private static String ending(Row row) {
    return "The fault \"%s\" ends in %s; mqctl heal clears it."
        .formatted(row.text(), Durations.readable(row.remainingMillis().orElseThrow()));
  }

  private List<String> timersAndLapses() {
    List<String> sentences = new ArrayList<>();
    for (Absence absence : absences) {
      absence
          .remainingMillis()
          .ifPresent(millis ->
              sentences.add(
                  "%s %s in %s."
                      .formatted(
                          absence.node(),
                          absence.isPaused() ? "resumes" : "starts again",
                          Durations.readable(millis))));
    }
    rowsOfFaults().stream()
        .filter(row -> row.state() == State.LAPSED)
        .forEach(row ->
            sentences.add(
                "The fault \"%s\" has lapsed; inject it again, or forget it with mqctl heal."
                    .formatted(row.text())));
    return sentences;
  }

  /** Returns a sentence for each fault in force, and for each timer and lapse. */
  public List<String> sentences() {
    List<String> sentences = new ArrayList<>();
    for (Row row : rowsOfFaults()) {
      if (row.state() != State.LAPSED) {
        sentences.add(ending(row));
      }
    }
    sentences.addAll(timersAndLapses());
    return sentences;
  }
}
