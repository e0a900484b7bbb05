package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.DiskEvents;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.judge.InvariantChecker.Breach;
import io.mq.ctl.chaos.words.FaultSpan;
import io.mq.ctl.chaos.words.Headline.Occasion;
import io.mq.ctl.chaos.words.Headline.Remark;
import io.mq.ctl.os.disk.DiskRecord;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.shared.check.Sentence;
import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What happened on the disks in a run, and what that adds to its verdict.
 *
 * @param isManaged whether mqctl injects the faults of the disks, as it does for other programs
 * @param records of the nodes that ran under a supervisor, with times since the start of the run
 * @param refusing the nodes that stayed down after a fault had changed their files, with the last
 *     line that each printed
 * @param problem why the records are missing, or empty
 */
public record DiskFindings(
    boolean isManaged,
    Map<String, DiskRecord> records,
    Map<String, String> refusing,
    String problem) {

  static final DiskFindings NONE = new DiskFindings(false, Map.of(), Map.of(), "");

  /** A supervisor gives the time of a loss in whole milliseconds; operations have nanoseconds. */
  private static final long ROUNDING_MILLIS = 2;

  static DiskFindings of(Evidence evidence) {
    Optional<DiskEvents.ManagedDisks> managed = evidence.last(DiskEvents.ManagedDisks.class);
    if (managed.isEmpty()) {
      return NONE;
    }
    List<DiskEvents.Syncs> syncs = evidence.all(DiskEvents.Syncs.class);
    List<DiskEvents.Loss> losses = evidence.all(DiskEvents.Loss.class);
    Map<String, DiskRecord> records = new LinkedHashMap<>();
    for (DiskEvents.SupervisedDisk disk : evidence.all(DiskEvents.SupervisedDisk.class)) {
      records.put(
          disk.node(),
          new DiskRecord(
              syncs.stream()
                  .filter(each -> each.node().equals(disk.node()))
                  .map(
                      each ->
                          new DiskRecord.Syncs(
                              TimeUnit.NANOSECONDS.toMillis(each.time()), each.count()))
                  .toList(),
              losses.stream()
                  .filter(each -> each.node().equals(disk.node()))
                  .map(DiskEvents.Loss::loss)
                  .toList(),
              List.of(),
              disk.unmodelled(),
              List.of()));
    }
    Map<String, String> refusing =
        refusing(evidence.all(MissingNode.class), evidence.all(FaultOutcome.class));
    return new DiskFindings(true, records, refusing, managed.get().problem());
  }

  /** Returns the last output of each node that has exited after a fault changed its files. */
  public static Map<String, String> refusing(List<MissingNode> missing, List<FaultOutcome> faults) {
    Map<String, String> refusing = new LinkedHashMap<>();
    for (MissingNode node : missing) {
      boolean wasHit =
          faults.stream()
              .filter(fault -> fault.has(Impact.DROPS_UNSYNCED, Impact.DAMAGES))
              .anyMatch(fault -> fault.victims().contains(node.node()));
      if (wasHit && node.hasExited() && !node.isExcused()) {
        refusing.put(node.node(), node.lastOutput());
      }
    }
    return refusing;
  }

  /** Returns true if a fault has restarted its victims. */
  boolean hasRestarted(FaultSpan fault) {
    return fault.has(Impact.RESTARTS) || (fault.has(Impact.RESTARTS_OTHER_PROGRAMS) && isManaged);
  }

  private long nanos(PowerLoss loss) {
    return TimeUnit.MILLISECONDS.toNanos(loss.atMillis() + 1);
  }

  /**
   * Returns the fault that caused a violation by dropping data, if one did. Among several suspects,
   * it is the first that hit a majority of the nodes while the affected data was still unsynced.
   */
  Optional<Cause> blame(Scene scene, List<FaultSpan> suspects, int nodes) {
    for (FaultSpan fault : suspects) {
      Map<String, PowerLoss> losses = losses(fault);
      losses.values().removeIf(loss -> nanos(loss) < scene.fromNanos());
      long reached = losses.values().stream().filter(loss -> reaches(loss, scene)).count();
      if (!losses.isEmpty() && (suspects.size() == 1 || 2 * reached > nodes)) {
        return Optional.of(
            new Cause(new Occasion.After(List.of(fault)), explain(losses, scene), details(losses)));
      }
    }
    return Optional.empty();
  }

  /** Names a file only if it is the one that can have held what was acknowledged. */
  private List<Remark> explain(Map<String, PowerLoss> losses, Scene scene) {
    if (!scene.isLoss() || scene.first().f().endsWith("read")) {
      return List.of(); // Only an acknowledgement promises that something was written.
    }
    return List.of(
        losses.entrySet().stream()
            .filter(each -> hasOneCandidate(each.getKey(), each.getValue(), scene))
            .<Remark>map(each -> new Remark.Unsynced(each.getKey(), each.getValue()))
            .findFirst()
            .orElse(new Remark.Dropped(List.copyOf(losses.values()))));
  }

  /**
   * A file that is never synced, while its node syncs others, is as likely to be a pid file or a
   * text log as to hold data.
   */
  private boolean hasOneCandidate(String node, PowerLoss loss, Scene scene) {
    if (loss.files() == 0) {
      return loss.names() > 0;
    }
    long fromMillis = TimeUnit.NANOSECONDS.toMillis(scene.fromNanos());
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
  static List<String> details(Map<String, PowerLoss> losses) {
    List<String> lines = new ArrayList<>();
    losses.forEach(
        (node, loss) -> {
          // Hints have no full stop; the report adds one.
          lines.add(loss.describe(node).replaceFirst("\\.$", ""));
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

  /**
   * Returns a hint if most replicas never sync, and had lost data by some time. Their losses add
   * up, so no single one need be close enough to a violation to be blamed for it.
   */
  Optional<Sentence> missingSyncs(long millis) {
    List<String> nodes = new ArrayList<>();
    List<PowerLoss> losses = new ArrayList<>();
    records.forEach(
        (node, record) -> {
          List<PowerLoss> own =
              record.losses().stream()
                  .filter(loss -> loss.atMillis() <= millis && loss.files() > 0)
                  .toList();
          if (record.syncs().isEmpty() && !own.isEmpty()) {
            nodes.add(node);
            losses.addAll(own);
          }
        });
    if (records.size() == 1 || 2 * nodes.size() <= records.size()) {
      return Optional.empty();
    }
    PowerLoss.File largest =
        losses.stream()
            .flatMap(loss -> loss.listed().stream())
            .max(Comparator.comparingLong(PowerLoss.File::bytes))
            .orElseThrow();
    return Optional.of(
        Sentence.of(
            "%s never synced in this run, and had lost %s by then; the largest loss was in `%s`. A"
                + " write that must outlive a power loss needs a sync before it is acknowledged",
            Sentence.nodes(" ", nodes), PowerLoss.total(losses), largest.name()));
  }

  /** Returns what each victim of a fault has lost by it. */
  Map<String, PowerLoss> losses(FaultSpan fault) {
    Map<String, PowerLoss> losses = new LinkedHashMap<>();
    records.forEach(
        (node, record) ->
            record.losses().stream()
                .filter(_ -> fault.has(Impact.DROPS_UNSYNCED))
                .filter(_ -> fault.victims().contains(node))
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
  boolean isUnrecoverable(int nodes, List<FaultOutcome> faults) {
    return refusing.size() == nodes
        && problem.isEmpty()
        && records.values().stream().allMatch(record -> record.unmodelled().isEmpty())
        && faults.stream()
            .filter(FaultOutcome::hasActed)
            .noneMatch(fault -> fault.has(Impact.DAMAGES));
  }

  /** Returns the finding that no node starts, if {@link #isUnrecoverable}. */
  Breach unrecoverable() {
    long nanos =
        records.values().stream()
            .flatMap(record -> record.losses().stream())
            .mapToLong(this::nanos)
            .max()
            .orElse(0);
    return new Breach(
        InvariantChecker.Kind.UNRECOVERABLE,
        Sentence.of(
            "no node starts again after a power loss, so acknowledged data can no longer be read%s",
            logged()),
        nanos);
  }

  /** Returns what each node that refuses to start lost last. */
  List<String> lastLosses() {
    Map<String, PowerLoss> last = new LinkedHashMap<>();
    records.forEach((node, record) -> record.losses().forEach(loss -> last.put(node, loss)));
    last.keySet().retainAll(refusing.keySet());
    return details(last);
  }

  private Sentence logged() {
    return lastWords()
        .map(it -> Sentence.of("; %s logged: %s", Sentence.node(it.node()), it.line()))
        .orElse(Sentence.EMPTY);
  }

  /** Returns what the first node said that refuses to start. */
  Optional<Remark.LastWords> lastWords() {
    return refusing.entrySet().stream()
        .filter(each -> !each.getValue().isEmpty())
        .map(each -> new Remark.LastWords(each.getKey(), each.getValue()))
        .findFirst();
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
                String.join(" ", refusing.keySet()),
                refusing.size() == 1 ? "refuses" : "refuse",
                refusing.size() == 1 ? "its" : "their",
                isDataWhole
                    ? "availability is lost, not data"
                    : "availability is lost, and data may be lost too",
                logged()));
  }

  /** Returns why the faults of the disks prove less than they should, if so. */
  Optional<String> doubt() {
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
            Map<String, Object> map = Json.object("node", node, "time", nanos(loss));
            map.putAll(
                Json.object(
                    "cause", loss.cause(), "bytes", loss.bytes(), "names", (long) loss.names()));
            map.put("files", loss.listed().stream().map(PowerLoss.File::name).toList());
            map.put("explanation", loss.describe(node));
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
                node,
                record.syncs().stream()
                    .map(each -> List.of(each.atMillis(), (long) each.count()))
                    .toList()));
    return syncs;
  }
}
