package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.DiskEvents;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.words.FaultSpan;
import io.mq.ctl.os.disk.DiskError;
import io.mq.ctl.os.disk.DiskRecord;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.os.point.Point;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the supervisor of a node saw of the fault that most likely caused a violation.
 *
 * @param fromNanos when that fault began
 * @param lines the fault, the last calls before it, what it lost, and on which file systems
 * @param calls the lines about those calls, if the fault failed a call or struck at one on a file;
 *     none if another node has exited, which cannot read those files
 */
public record FaultStory(String node, long fromNanos, List<String> lines, List<String> calls) {

  /** The times of a supervisor are whole milliseconds of another clock. */
  private static final long ROUNDING_NANOS = 5_000_000;

  /** Returns the faults to which the evidence points, the likeliest first. */
  static List<FaultSpan> suspects(Facts facts, Symptom symptom) {
    Optional<Scene> scene =
        facts
            .history()
            .worst()
            .filter(_ -> symptom.kind() == Symptom.Kind.WRONG_RESULT && !facts.isOfTests())
            .map(worst -> Scene.of(worst, facts.history().history()));
    long nanos = scene.map(Scene::toNanos).orElse((symptom.millis() + 1) * 1_000_000);
    List<FaultSpan> earlier =
        facts.spans().stream().filter(fault -> fault.fromNanos() <= nanos).toList();
    return scene
        .map(it -> Cause.likeliestFirst(it, facts.timeline(), earlier, facts.disks()))
        .filter(found -> !found.isEmpty())
        .orElse(earlier.reversed().stream().limit(1).toList());
  }

  /**
   * Returns the fault to name for a suspect. A plain restart that follows a crash or a disk error
   * at a point usually only brings its damage to light. A reset or a pause leaves none in the
   * files.
   */
  static FaultSpan origin(FaultSpan suspect, List<FaultSpan> all, DiskFindings disks) {
    FaultSpan before = all.get(Math.max(0, all.indexOf(suspect) - 1));
    boolean isCheck =
        suspect.point().isEmpty()
            && !before.point().isEmpty()
            && disks.hasRestarted(before)
            // A power loss that drops data can do the harm by itself.
            && (!before.has(Impact.RESTARTS)
                || disks.losses(suspect).values().stream().allMatch(PowerLoss::droppedNothing))
            && suspect.victims().containsAll(before.victims());
    return isCheck ? before : suspect;
  }

  /** Returns the story of a violation; empty if no supervisor has seen its fault. */
  static Optional<FaultStory> of(Facts facts, Symptom symptom) {
    return suspects(facts, symptom).stream()
        .findFirst()
        .flatMap(
            suspect -> {
              FaultSpan fault = origin(suspect, facts.spans(), facts.disks());
              return trail(facts, fault)
                  .map(
                      calls ->
                          tell(
                              facts,
                              Stream.of(fault, suspect).distinct().toList(),
                              calls,
                              symptom));
            });
  }

  /** A trap springs about when its fault begins, and any other trail ends while the fault lasts. */
  private static Optional<DiskEvents.LastCalls> trail(Facts facts, FaultSpan fault) {
    List<DiskEvents.LastCalls> own =
        facts.evidence().all(DiskEvents.LastCalls.class).stream()
            .filter(
                it ->
                    fault.victims().contains(it.node()) && it.trail().point().equals(fault.point()))
            .toList();
    return fault.point().isEmpty()
        ? own.stream()
            .filter(it -> fault.overlaps(it.time() - ROUNDING_NANOS, it.time() + ROUNDING_NANOS))
            .findFirst()
        : own.stream().min(Comparator.comparingLong(it -> Math.abs(it.time() - fault.fromNanos())));
  }

  private static FaultStory tell(
      Facts facts, List<FaultSpan> faults, DiskEvents.LastCalls seen, Symptom symptom) {
    FaultSpan fault = faults.getFirst();
    DiskRecord.Trail trail = seen.trail();
    boolean isAtFile = Point.Kind.of(trail.point()).equals(Optional.of(Point.Kind.FILE));
    List<String> lines =
        new ArrayList<>(
            List.of(
                facts.named(
                    faults.stream()
                        .map(FaultSpan::describe)
                        .collect(Collectors.joining(", and then ", "the fault: ", "")))));
    if (!trail.calls().isEmpty()) {
      lines.add(facts.named("the last calls of " + seen.node() + ":"));
      trail.calls().forEach(call -> lines.add("  " + call));
      if (trail.error().isPresent() || isAtFile) {
        lines.add(
            lines.removeLast()
                + (trail.error().isPresent() ? "  <- failed" : "  <- the fault came before this"));
      }
    }
    trail.error().map(DiskError::describe).ifPresent(lines::add);
    List<String> calls = List.copyOf(lines.subList(1, lines.size()));
    List<String> losses = new ArrayList<>();
    boolean namesFileSystems = trail.error().isPresent();
    for (FaultSpan each : faults) {
      Map<String, PowerLoss> lost = facts.disks().losses(each);
      lost.values().removeIf(PowerLoss::droppedNothing);
      namesFileSystems |= lost.values().stream().anyMatch(PowerLoss::needsSomeFileSystems);
      DiskFindings.details(lost).forEach(line -> losses.add(facts.named(line)));
    }
    lines.addAll(losses);
    if (!namesFileSystems && fault.has(Impact.RESTARTS)) {
      lines.add(
          losses.isEmpty()
              ? "No written data was dropped, so this can happen on any file system."
              : "This can happen on "
                  + FileSystemKind.describe(List.of(FileSystemKind.values()))
                  + ".");
    }
    boolean hasHitOther =
        symptom.kind() == Symptom.Kind.EXIT
            && symptom.node().filter(fault.victims()::contains).isEmpty();
    return new FaultStory(
        seen.node(),
        fault.fromNanos(),
        lines,
        !hasHitOther && (trail.error().isPresent() || isAtFile) ? calls : List.of());
  }
}
