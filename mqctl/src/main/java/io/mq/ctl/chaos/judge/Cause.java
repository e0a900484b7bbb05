package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.judge.Timeline.Leader;
import io.mq.ctl.chaos.words.FaultSpan;
import io.mq.ctl.chaos.words.FaultText;
import io.mq.ctl.chaos.words.Headline.Occasion;
import io.mq.ctl.chaos.words.Headline.Remark;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * What the evidence links to a violation. A fault is a suspect only if it fits the {@link Scene} in
 * time and in place, and it is named only if it is the one suspect, or if more evidence singles it
 * out. Otherwise the verdict names no cause.
 *
 * <p>A suspect was active during the scene, or else ended shortly before it, and hit a leader, the
 * whole network, or a node that answered one of the operations.
 *
 * @param details lines for below the evidence
 */
record Cause(Occasion occasion, List<Remark> remarks, List<String> details) {

  /** The victim of a fault may act on what it knew before for so long after the fault has ended. */
  static final long AFTERMATH_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final int MAX_LISTED = 5;

  private static Cause of(Occasion occasion) {
    return new Cause(occasion, List.of(), List.of());
  }

  /** Finds the cause of a violation among the faults that have acted. */
  static Cause find(Scene scene, Timeline timeline, List<FaultSpan> faults, DiskFindings disks) {
    List<Leader> rivals = timeline.rivals();
    if (!rivals.isEmpty()
        && timeline.leadersDuring(scene.fromNanos(), scene.toNanos()).containsAll(rivals)) {
      return of(
          new Occasion.RivalLeaders(
              rivals.stream().map(Leader::node).distinct().toList(), rivals.getFirst().term()));
    }
    List<FaultSpan> earlier =
        faults.stream().filter(fault -> fault.fromNanos() <= scene.toNanos()).toList();
    if (earlier.isEmpty()) {
      // A value that is late on some node is lost only if it never arrives, which a later fault
      // may have prevented.
      return of(
          faults.isEmpty() || !scene.isLoss() ? Occasion.Plain.NO_FAULT : Occasion.Plain.UNKNOWN);
    }
    Optional<Leader> stale =
        timeline.staleLeader().filter(old -> hasAnsweredStale(old, scene, timeline, earlier));
    if (stale.isPresent()) {
      return of(new Occasion.StaleLeader(stale.get().node()));
    }
    List<FaultSpan> suspects = FaultSpan.withoutTwins(suspects(scene, timeline, earlier, disks));
    return disks
        .blame(scene, suspects, timeline.nodes().size())
        .orElseGet(() -> among(suspects, scene, timeline, earlier, disks));
  }

  /** Returns true if an old leader answered part of the evidence after the fault that ousted it. */
  private static boolean hasAnsweredStale(
      Leader old, Scene scene, Timeline timeline, List<FaultSpan> faults) {
    long replaced =
        timeline.leaders().stream()
            .filter(next -> !next.node().equals(old.node()) && next.fromNanos() > old.fromNanos())
            .mapToLong(Leader::fromNanos)
            .min()
            .orElse(Long.MAX_VALUE);
    long ousted =
        faults.stream()
            .mapToLong(FaultSpan::fromNanos)
            .filter(nanos -> nanos <= replaced)
            .max()
            .orElse(replaced);
    return scene.operations().stream()
        .filter(operation -> old.node().equals(operation.node()))
        .anyMatch(
            operation -> operation.endNanos() >= ousted && operation.callNanos() <= old.toNanos());
  }

  private static List<FaultSpan> suspects(
      Scene scene, Timeline timeline, List<FaultSpan> earlier, DiskFindings disks) {
    List<FaultSpan> near =
        earlier.stream()
            .filter(fault -> concerns(fault, scene, timeline))
            .filter(fault -> !scene.isLoss() || !hasSurvived(fault, scene, disks))
            .toList();
    List<FaultSpan> active =
        near.stream().filter(fault -> fault.toNanos() >= scene.fromNanos()).toList();
    return active.isEmpty()
        ? near.stream()
            .filter(fault -> fault.toNanos() >= scene.fromNanos() - AFTERMATH_NANOS)
            .toList()
        : active;
  }

  /**
   * Returns the suspects in the order in which to try them: by time, except that a single node
   * hardly loses data unless it is restarted.
   */
  static List<FaultSpan> likeliestFirst(
      Scene scene, Timeline timeline, List<FaultSpan> earlier, DiskFindings disks) {
    boolean needsRestart = scene.isLoss() && timeline.nodes().size() == 1;
    return suspects(scene, timeline, earlier, disks).stream()
        .sorted(Comparator.comparing(fault -> needsRestart && !disks.hasRestarted(fault)))
        .toList();
  }

  /** A fault concerns the nodes that answered, and a leader, which answers through the others. */
  private static boolean concerns(FaultSpan fault, Scene scene, Timeline timeline) {
    return fault.has(Impact.ALL_LINKS)
        || fault.victims().containsAll(timeline.nodes())
        || !Collections.disjoint(fault.victims(), scene.nodes())
        || !Collections.disjoint(fault.victims(), timeline.leadingBefore(fault.fromNanos()));
  }

  /** A restart has not destroyed a value that was still there after it. */
  private static boolean hasSurvived(FaultSpan fault, Scene scene, DiskFindings disks) {
    return disks.hasRestarted(fault) && fault.toNanos() < scene.lastSeen().callNanos();
  }

  private static Cause among(
      List<FaultSpan> suspects,
      Scene scene,
      Timeline timeline,
      List<FaultSpan> earlier,
      DiskFindings disks) {
    if (scene.isLoss() || scene.hasLostTopic()) {
      Set<String> restarted =
          earlier.stream()
              .filter(disks::hasRestarted)
              .filter(fault -> fault.fromNanos() >= scene.fromNanos())
              .flatMap(fault -> fault.victims().stream())
              .collect(Collectors.toSet());
      boolean isOneRestart = restarted.size() == 1 && suspects.size() == 1;
      if (!restarted.isEmpty() && !isOneRestart && restarted.containsAll(timeline.nodes())) {
        return of(Occasion.Plain.ALL_RESTARTED);
      }
      List<FaultSpan> cuts =
          suspects.stream()
              .filter(fault -> fault.has(Impact.LINKS))
              .filter(fault -> fault.overlaps(scene.fromNanos(), scene.first().endNanos()))
              .toList();
      if (cuts.size() == 1 && restarted.isEmpty()) {
        return of(new Occasion.During(cuts));
      }
    }
    if (FaultText.series(suspects).size() == 1) {
      return of(new Occasion.After(suspects));
    }
    return new Cause(
        Occasion.Plain.UNKNOWN,
        List.of(Remark.Plain.NO_SINGLE_FAULT),
        suspects.isEmpty() ? List.of() : List.of("possible causes: " + list(suspects)));
  }

  private static String list(List<FaultSpan> faults) {
    return faults.stream()
            .limit(MAX_LISTED)
            .map(FaultSpan::describe)
            .collect(Collectors.joining(", "))
        + (faults.size() > MAX_LISTED ? " and " + (faults.size() - MAX_LISTED) + " more" : "");
  }
}
