package io.mq.ctl.chaos.verdict;

import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.load.RunClock;
import io.mq.ctl.chaos.nemesis.Nemesis;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.chaos.system.Need;
import io.mq.ctl.chaos.system.SystemUnderTest;
import io.mq.ctl.chaos.verdict.InvariantChecker.Breach;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.disk.DiskRecord;
import io.mq.ctl.disk.PowerLoss;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

  /** Losses are timed in whole milliseconds of the wall clock, operations by another clock. */
  private static final long ROUNDING_MILLIS = 2;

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
    Set<NodeId> absent = system.absent();
    List<NodeId> suspects =
        faults.stream()
            .filter(
                fault ->
                    FaultCatalog.has(fault.plan().name(), Impact.DROPS_UNSYNCED, Impact.DAMAGES))
            .flatMap(fault -> fault.victims().stream())
            .filter(node -> !absent.contains(node))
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

  /** Returns true if a fault has restarted its victims. Only mqnode has no findings at all. */
  boolean hasRestarted(FaultSpan fault) {
    return fault.has(Impact.RESTARTS)
        || (fault.has(Impact.RESTARTS_OTHER_PROGRAMS) && !equals(NONE));
  }

  private long nanos(PowerLoss loss) {
    return TimeUnit.MILLISECONDS.toNanos(loss.atMillis() + 1 - startMillis);
  }

  /**
   * Returns the cause of a violation if that is a fault which dropped data: the only suspect, or
   * else the first that dropped, on a majority, data that was unsynced when the evidence began.
   */
  Optional<Cause> blame(Scene scene, List<FaultSpan> suspects, int nodes) {
    for (FaultSpan fault : suspects) {
      Map<NodeId, PowerLoss> losses = losses(fault);
      losses.values().removeIf(loss -> nanos(loss) < scene.fromNanos());
      long reached = losses.values().stream().filter(loss -> reaches(loss, scene)).count();
      if (!losses.isEmpty() && (suspects.size() == 1 || 2 * reached > nodes)) {
        String phrase =
            "After the %s of %s"
                .formatted(
                    losses.values().iterator().next().cause(),
                    Nemesis.names(List.copyOf(losses.keySet())));
        return Optional.of(new Cause(phrase, explain(losses, scene), details(losses)));
      }
    }
    return Optional.empty();
  }

  /** Names a file only if it is the one that can have held what was acknowledged. */
  private String explain(Map<NodeId, PowerLoss> losses, Scene scene) {
    if (!scene.isLoss() || scene.first().f().endsWith("read")) {
      return ""; // Only an acknowledgement promises that something was written.
    }
    if (losses.values().stream().allMatch(PowerLoss::droppedNothing)) {
      return "mqctl found no unsynced data to drop.";
    }
    return losses.entrySet().stream()
        .filter(each -> hasOneCandidate(each.getKey(), each.getValue(), scene))
        .map(each -> each.getValue().describe(each.getKey().toString()))
        .findFirst()
        .orElse("It dropped unsynced data: " + PowerLoss.total(losses.values()) + ".");
  }

  /**
   * A file that is never synced, while its node syncs others, is as likely to be a pid file or a
   * text log as to hold data.
   */
  private boolean hasOneCandidate(NodeId node, PowerLoss loss, Scene scene) {
    if (loss.files() == 0) {
      return loss.names() > 0;
    }
    long fromMillis = startMillis + TimeUnit.NANOSECONDS.toMillis(scene.fromNanos());
    boolean hasSyncedSince =
        records.get(node).syncs().stream()
            .anyMatch(
                syncs ->
                    syncs.atMillis() + DiskRecord.PERIOD_MILLIS > fromMillis
                        && syncs.atMillis() < loss.atMillis());
    List<PowerLoss.File> candidates =
        loss.listed().stream().filter(file -> isUnsynced(file, loss, scene)).toList();
    return loss.files() == loss.listed().size()
        && candidates.equals(List.of(loss.listed().getFirst()))
        && !(hasSyncedSince && candidates.getFirst().unsyncedMillis() < 0);
  }

  /** Returns a line for each node, and one for each of the other files that it lost bytes of. */
  private static List<String> details(Map<NodeId, PowerLoss> losses) {
    List<String> lines = new ArrayList<>();
    losses.forEach(
        (node, loss) -> {
          // Hints have no full stop; the report adds one.
          lines.add(loss.describe(node.toString()).replaceFirst("\\.$", ""));
          loss.listed().stream().skip(1).forEach(file -> lines.add("  " + file.describe()));
        });
    return lines;
  }

  private boolean reaches(PowerLoss loss, Scene scene) {
    return loss.names() > 0
        || loss.listed().stream().anyMatch(file -> isUnsynced(file, loss, scene));
  }

  /** Returns true if a file had not been synced since the first operation of the evidence ended. */
  private boolean isUnsynced(PowerLoss.File file, PowerLoss loss, Scene scene) {
    long millis = TimeUnit.NANOSECONDS.toMillis(nanos(loss) - scene.first().endNanos());
    // A truncation endangers even what was synced before it.
    return file.wasTruncated()
        || file.unsyncedMillis() < 0
        || file.unsyncedMillis() + ROUNDING_MILLIS >= millis;
  }

  private Map<NodeId, PowerLoss> losses(FaultSpan fault) {
    Map<NodeId, PowerLoss> losses = new TreeMap<>();
    records.forEach(
        (node, record) ->
            record.losses().stream()
                .filter(_ -> fault.has(Impact.DROPS_UNSYNCED))
                .filter(_ -> fault.victims().contains(node.toString()))
                .filter(
                    loss ->
                        fault.overlaps(
                            nanos(loss) - TimeUnit.MILLISECONDS.toNanos(ROUNDING_MILLIS),
                            nanos(loss)))
                .findFirst()
                .ifPresent(loss -> losses.put(node, loss)));
    return losses;
  }

  /**
   * Returns true if all nodes refuse to start, although their files suffered nothing worse than
   * power losses that were simulated completely.
   */
  public boolean isUnrecoverable(int nodes, List<Nemesis.Result> faults) {
    return refusing.size() == nodes
        && problem.isEmpty()
        && records.values().stream().allMatch(record -> record.unmodelled().isEmpty())
        && faults.stream()
            .filter(Nemesis.Result::hasActed)
            .noneMatch(fault -> fault.plan().kind().has(Impact.DAMAGES));
  }

  /** Returns the finding that no node starts, if {@link #isUnrecoverable}. */
  public Breach unrecoverable() {
    long nanos =
        records.values().stream()
            .flatMap(record -> record.losses().stream())
            .mapToLong(this::nanos)
            .max()
            .orElse(0);
    return new Breach(
        InvariantChecker.Kind.UNRECOVERABLE,
        "no node starts again after a power loss, so acknowledged data can no longer be read"
            + lastWords(),
        nanos);
  }

  /** Returns what each node that refuses to start lost last. */
  List<String> lastLosses() {
    Map<NodeId, PowerLoss> last = new TreeMap<>();
    records.forEach((node, record) -> record.losses().forEach(loss -> last.put(node, loss)));
    last.keySet().retainAll(refusing.keySet());
    return details(last);
  }

  private String lastWords() {
    return refusing.entrySet().stream()
        .filter(each -> !each.getValue().isEmpty())
        .map(each -> "; the last log line of " + each.getKey() + ": " + each.getValue())
        .findFirst()
        .orElse("");
  }

  /**
   * Returns a sentence if a node refuses to start.
   *
   * @param isDataWhole whether all that was acknowledged was found on the other nodes
   */
  Optional<String> refusal(boolean isDataWhole) {
    if (refusing.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "%s %s to start on what the faults left of %s files: %s%s"
            .formatted(
                Nemesis.names(List.copyOf(refusing.keySet())),
                refusing.size() == 1 ? "refuses" : "refuse",
                refusing.size() == 1 ? "its" : "their",
                isDataWhole
                    ? "availability is lost, not data"
                    : "availability is lost, and data may be lost too",
                lastWords()));
  }

  /** Returns why the faults of the disks prove less than they should, if so. */
  Optional<String> doubt(Schedule schedule) {
    if (!schedule.needs(Need.DISKS)) {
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
                "%s synced %d times, and lost %s in %d %s"
                    .formatted(
                        node,
                        record.syncs().stream().mapToLong(DiskRecord.Syncs::count).sum(),
                        PowerLoss.total(record.losses()),
                        record.losses().size(),
                        record.losses().size() == 1 ? "fault" : "faults")));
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
