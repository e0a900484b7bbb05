package io.mq.ctl.search;

import io.mq.ctl.chaos.faults.Cue;
import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.Settings;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.point.PointPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One fault of a search at points. It follows those before it, and has no time of its own, so lists
 * of moves can be joined and cut.
 *
 * @param overlaps whether it waits only until the moves before it have begun
 * @param delayMillis how long it waits after that
 * @param aim empty for a fault that does not wait for a point
 * @param dropsSome whether a power loss keeps a part of what was not synced
 */
public record Move(
    String kind,
    String nodes,
    boolean overlaps,
    long delayMillis,
    Optional<Aim> aim,
    long forMillis,
    boolean dropsSome) {

  static final String KILL = "kill";
  static final String POWER_LOSS = "power-loss";
  static final String PAUSE = "pause";
  static final List<String> DISK_ERRORS = List.of("disk-fail", "disk-full");

  /**
   * A pattern of points, the occurrence to strike at, what must be unsynced there, and how long to
   * wait for it.
   */
  public record Aim(String point, int times, int unsyncedBytes, long withinMillis) {}

  /** Returns a move that begins some time after the system has served again. */
  static Move after(long delayMillis, String kind, String nodes, long forMillis) {
    return new Move(kind, nodes, false, delayMillis, Optional.empty(), forMillis, false);
  }

  /** Returns a move that begins some time after the one before it has begun. */
  static Move during(long delayMillis, String kind, String nodes, long forMillis) {
    return new Move(kind, nodes, true, delayMillis, Optional.empty(), forMillis, false);
  }

  Move before(Aim other, boolean some) {
    return new Move(kind, nodes, overlaps, delayMillis, Optional.of(other), forMillis, some);
  }

  Move on(String other) {
    return new Move(kind, other, overlaps, delayMillis, aim, forMillis, dropsSome);
  }

  /** Returns the same move for a new cluster, which may need longer to get to the point. */
  Move waitingLonger(long moreMillis) {
    return aim.map(
            it ->
                new Aim(
                    it.point(), it.times(), it.unsyncedBytes(), 2 * it.withinMillis() + moreMillis))
        .map(longer -> before(longer, dropsSome))
        .orElse(this);
  }

  /**
   * Returns the same move for a later occurrence of its point. A point of a recovery may come only
   * once, so a move that waits for one stays as it is.
   */
  Move later(int occurrences) {
    return aim.filter(_ -> !overlaps)
        .map(
            it ->
                new Aim(
                    it.point(),
                    it.times() + occurrences,
                    it.unsyncedBytes(),
                    (1 + occurrences) * it.withinMillis()))
        .map(later -> before(later, dropsSome))
        .orElse(this);
  }

  private boolean isRelative() {
    return List.of(Cue.SAME, Cue.OTHERS).contains(nodes);
  }

  /**
   * Returns a list without one of its moves. Those that took their nodes from it go too, except for
   * a move at a point, which then takes any node. Empty if no such list is worth a run.
   */
  static Optional<List<Move>> without(List<Move> moves, int index) {
    List<Move> rest = new ArrayList<>(moves);
    Move dropped = rest.remove(index);
    while ((dropped.aim.isPresent() || !dropped.isRelative())
        && index < rest.size()
        && rest.get(index).isRelative()) {
      Move next = rest.remove(index);
      if (next.aim.isPresent()) {
        rest.add(index, next.on(next.nodes.equals(Cue.SAME) ? dropped.nodes : "all"));
        break;
      }
    }
    boolean hasAim = rest.stream().anyMatch(move -> move.aim.isPresent());
    return Optional.of(List.copyOf(rest))
        .filter(_ -> hasAim || (dropped.aim.isEmpty() && !rest.isEmpty()));
  }

  /** Returns the longest time that it takes, apart from the wait for the system to serve. */
  long millis() {
    return delayMillis + aim.map(Aim::withinMillis).orElse(0L) + forMillis;
  }

  /**
   * Returns an ordinary schedule.
   *
   * @param comebackMillis how long the system may take to serve after each move
   */
  static Schedule schedule(List<Move> moves, long comebackMillis, long lingerMillis) {
    long millis = moves.stream().mapToLong(move -> move.millis() + comebackMillis).sum();
    return new Schedule(
        OptionalLong.of(1),
        Math.ceilDiv(millis + lingerMillis, 1_000) * 1_000,
        moves.stream().map(Move::fault).toList(),
        OptionalLong.of(lingerMillis));
  }

  private PlannedFault fault() {
    FaultKind fault = FaultCatalog.find(kind).orElseThrow();
    OptionalLong delay = OptionalLong.of(delayMillis);
    Cue cue =
        new Cue(
            overlaps ? OptionalLong.empty() : delay,
            overlaps ? delay : OptionalLong.empty(),
            aim.map(
                it ->
                    new Cue.Aim(
                        new PointPattern(it.point()),
                        it.times(),
                        it.unsyncedBytes(),
                        OptionalLong.of(it.withinMillis()))));
    Settings settings = fault.read(dropsSome ? Map.of("drop", "some") : Map.of());
    return new PlannedFault(0, Optional.empty(), fault, kind, nodes, settings, forMillis, cue);
  }

  /** Returns the cell's outage that does the same to a node at no particular point. */
  static Outage plainOutage(String kind) {
    return switch (kind) {
      case POWER_LOSS -> Outage.POWER_LOSS;
      case PAUSE -> Outage.PAUSE;
      case "terminate" -> Outage.RESTART;
      case "isolate" -> Outage.CUT_OFF;
      case "reset" -> Outage.RESET;
      default -> Outage.KILL; // A node is killed and started again after an error of its disk.
    };
  }

  /** Returns what a kind of fault does, for a sentence about a node. */
  static String phrase(String kind) {
    return switch (kind) {
      case "disk-fail" -> "had one sync fail";
      case "disk-full" -> "found its disk full";
      case "reset" -> "had one connection reset";
      default -> plainOutage(kind).phrase();
    };
  }
}
