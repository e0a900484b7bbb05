package io.mq.ctl.chaos.verdict;

import io.mq.ctl.chaos.load.RunClock;
import io.mq.ctl.chaos.nemesis.DiskFaults;
import io.mq.ctl.chaos.nemesis.Nemesis;
import io.mq.ctl.chaos.nemesis.SystemUnderTest;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.power.DiskRecord;
import io.mq.ctl.power.PowerLoss;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * What happened on the disks in a run, and what that adds to its verdict.
 *
 * @param startMillis the beginning of the run on the wall clock
 * @param records of the nodes that ran under a supervisor
 * @param refusing the nodes that stayed down after a fault had changed their files, with the last
 *     line that each printed
 * @param problem why the records are missing, or empty
 */
public record DiskFindings(
    long startMillis,
    Map<NodeId, DiskRecord> records,
    Map<NodeId, String> refusing,
    String problem) {

  static final DiskFindings NONE = new DiskFindings(0, Map.of(), Map.of(), "");

  /** The losses of one fault. */
  record Blame(Map<NodeId, PowerLoss> losses) {

    /** Returns a text such as {@code After the power loss of n1 n2}. */
    String cause() {
      return "After the "
          + losses.values().iterator().next().cause()
          + " of "
          + Nemesis.names(List.copyOf(losses.keySet()));
    }

    /** Returns what the first node that lost something had not synced. */
    String explanation() {
      return losses.entrySet().stream()
          .filter(each -> !each.getValue().droppedNothing())
          .map(each -> each.getValue().describe(each.getKey().toString()))
          .findFirst()
          .orElse("It dropped nothing: all that had been written to files was synced.");
    }

    /** Returns a line for each node, and one for each of the other files that it lost bytes of. */
    List<String> details() {
      List<String> lines = new ArrayList<>();
      losses.forEach(
          (node, loss) -> {
            // Hints have no full stop; the report adds one.
            lines.add(loss.describe(node.toString()).replaceFirst("\\.$", ""));
            loss.listed().stream().skip(1).forEach(file -> lines.add("  " + file.describe()));
          });
      return lines;
    }
  }

  /** Asks the system, after it has had its time to recover. */
  public static DiskFindings collect(
      SystemUnderTest system, RunClock clock, List<Nemesis.Result> faults) {
    if (system.disks().isEmpty()) {
      return NONE;
    }
    Map<NodeId, String> refusing = refusing(system, faults);
    long startMillis = clock.start().toEpochMilli();
    try {
      return new DiskFindings(startMillis, system.disks().get().records(startMillis), refusing, "");
    } catch (ClusterException e) {
      return new DiskFindings(startMillis, Map.of(), refusing, e.getMessage());
    }
  }

  /**
   * Returns the nodes that have ended again after a fault changed their files, with their last
   * words.
   */
  public static Map<NodeId, String> refusing(SystemUnderTest system, List<Nemesis.Result> faults) {
    Map<NodeId, String> refusing = new TreeMap<>();
    List<NodeId> suspects =
        faults.stream()
            .filter(fault -> DiskFaults.changesFiles(fault.plan().kind()))
            .flatMap(fault -> fault.victims().stream())
            .toList();
    if (!suspects.isEmpty() && system.disks().isPresent()) {
      for (NodeStatus node : system.status().nodes()) {
        if (node.condition() == Condition.DOWN && suspects.contains(node.id())) {
          refusing.put(node.id(), system.lastOutput(node.id()));
        }
      }
    }
    return refusing;
  }

  private long nanos(PowerLoss loss) {
    return TimeUnit.MILLISECONDS.toNanos(loss.atMillis() + 1 - startMillis);
  }

  /**
   * Returns the fault that best explains a violation: one between its operations that dropped
   * something which was unsynced when the first of them was acknowledged, on most nodes, earliest.
   */
  Optional<Blame> blame(Violation violation, List<Nemesis.Result> faults) {
    LongSummaryStatistics answers =
        violation.operations().stream()
            .mapToLong(Operation::returnNanos)
            .filter(nanos -> nanos != Operation.NEVER)
            .summaryStatistics();
    long from = answers.getMin();
    long to = violation.kind() == Violation.Kind.LOST ? Long.MAX_VALUE : answers.getMax();
    List<Blame> suspects = new ArrayList<>();
    for (Nemesis.Result fault :
        faults.stream().sorted(Comparator.comparingLong(Nemesis.Result::nanos)).toList()) {
      Map<NodeId, PowerLoss> losses = losses(fault);
      if (losses.values().stream().anyMatch(loss -> nanos(loss) >= from && nanos(loss) <= to)) {
        suspects.add(new Blame(losses));
      }
    }
    Comparator<Blame> byNodes =
        Comparator.comparingLong(
            blame -> blame.losses().values().stream().filter(loss -> reaches(loss, from)).count());
    return suspects.stream().reduce((one, later) -> byNodes.compare(later, one) > 0 ? later : one);
  }

  /** Returns true if a loss includes a file that had not been synced since before a moment. */
  private boolean reaches(PowerLoss loss, long nanos) {
    long millis = TimeUnit.NANOSECONDS.toMillis(nanos(loss) - nanos);
    return loss.names() > 0
        || loss.listed().stream()
            .anyMatch(file -> file.unsyncedMillis() < 0 || file.unsyncedMillis() >= millis);
  }

  private Map<NodeId, PowerLoss> losses(Nemesis.Result fault) {
    Map<NodeId, PowerLoss> losses = new TreeMap<>();
    if (DiskFaults.dropsData(fault.plan().kind())) {
      for (NodeId node : fault.victims()) {
        Optional.ofNullable(records.get(node)).stream()
            .flatMap(record -> record.losses().stream())
            .filter(loss -> nanos(loss) >= fault.nanos())
            .findFirst()
            .ifPresent(loss -> losses.put(node, loss));
      }
    }
    return losses;
  }

  /**
   * Returns a sentence if a node refuses to start.
   *
   * @param isDataWhole whether all that was acknowledged was found on the other nodes
   */
  Optional<String> refusal(boolean isDataWhole) {
    return refusing.entrySet().stream()
        .findFirst()
        .map(
            first ->
                "%s %s to start on what the faults left of %s files: %s%s"
                    .formatted(
                        Nemesis.names(List.copyOf(refusing.keySet())),
                        refusing.size() == 1 ? "refuses" : "refuse",
                        refusing.size() == 1 ? "its" : "their",
                        isDataWhole
                            ? "availability is lost, not data"
                            : "availability is lost, and whether data is too cannot be told",
                        first.getValue().isEmpty()
                            ? ""
                            : "; the last log line of "
                                + first.getKey()
                                + ": "
                                + first.getValue()));
  }

  /** Returns why the faults of the disks prove less than they should, if so. */
  Optional<String> doubt(Schedule schedule) {
    if (!DiskFaults.needSupervisor(schedule)) {
      return Optional.empty();
    }
    return records.entrySet().stream()
        .flatMap(
            each ->
                each.getValue().unmodelled().stream()
                    .map(
                        reason ->
                            "not all unsynced data of "
                                + each.getKey()
                                + " could be dropped: "
                                + reason))
        .findFirst()
        .or(() -> Optional.of(problem).filter(text -> !text.isEmpty()));
  }

  /** Returns a text such as {@code the faults of the disks dropped 41 kB}, if there were any. */
  Optional<String> summary() {
    List<PowerLoss> all =
        records.values().stream().flatMap(record -> record.losses().stream()).toList();
    return all.isEmpty()
        ? Optional.empty()
        : Optional.of("the faults of the disks dropped " + PowerLoss.total(all));
  }

  /** Returns a line for each node. */
  List<String> counts() {
    List<String> lines = new ArrayList<>();
    records.forEach(
        (node, record) ->
            lines.add(
                "%s synced %d times, and lost %s in %d faults"
                    .formatted(
                        node,
                        record.syncs().stream().mapToLong(DiskRecord.Syncs::count).sum(),
                        PowerLoss.total(record.losses()),
                        record.losses().size())));
    return lines;
  }

  /** Returns the losses for {@code verdict.json}. */
  List<Map<String, Object>> lossesAsMaps() {
    List<Map<String, Object>> maps = new ArrayList<>();
    records.forEach(
        (node, record) -> {
          for (PowerLoss loss : record.losses()) {
            Map<String, Object> map = Json.object("node", node.toString(), "time", nanos(loss));
            map.putAll(
                Json.object(
                    "cause", loss.cause(), "bytes", loss.bytes(), "names", (long) loss.names()));
            map.put("files", loss.listed().stream().map(PowerLoss.File::name).toList());
            map.put("explanation", loss.describe(node.toString()));
            maps.add(map);
          }
        });
    return maps;
  }

  /** Returns the pairs of a time in milliseconds and a number of syncs, by node. */
  public Map<String, Object> syncs() {
    Map<String, Object> syncs = new LinkedHashMap<>();
    records.forEach(
        (node, record) ->
            syncs.put(
                node.toString(),
                record.syncs().stream()
                    .map(each -> List.of(each.atMillis() - startMillis, (long) each.count()))
                    .toList()));
    return syncs;
  }
}
