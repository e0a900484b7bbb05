package io.mq.ctl.search.model;

import io.mq.ctl.chaos.faults.Cue;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.Sight;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.os.point.PointPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * One outage in a trial. It follows those before it, and has no time of its own, so lists of moves
 * can be joined and cut.
 *
 * @param outage by which {@code --only} and {@code --skip} select it
 * @param kind the fault of the catalog that it injects: its outage, a part of that, or a storm
 * @param settings of that fault
 * @param nodes selectors, as in a schedule
 * @param overlaps whether it waits only until the moves before it have begun
 * @param delayMillis how long it waits after that
 * @param aim empty for a move that does not wait for a point
 * @param isProlonged whether it lasts longer than its outage, to outlast the timeouts of clients
 * @param count see {@link #times}; absent for once
 * @param storm present if it is a series of faults, of which its outage is the harshest
 */
public record Move(
    Outage outage,
    String kind,
    Map<String, String> settings,
    String nodes,
    boolean overlaps,
    long delayMillis,
    Optional<Aim> aim,
    long forMillis,
    boolean isProlonged,
    Optional<Integer> count,
    Optional<Storm> storm) {

  public static final String SAME = Cue.SAME;
  public static final String OTHERS = Cue.OTHERS;

  /** Closes the connections of a node that loses power, as a kill does. */
  private static final Map.Entry<String, String> TELLS_ALL = Map.entry("tells", "all");

  /**
   * A pattern of points, the occurrence to strike at, what must be unsynced there, and how long to
   * wait for it.
   */
  public record Aim(
      String point, int times, int unsyncedBytes, long withinMillis, FaultVariant manner) {

    private static final long MAX_EXTRA_MILLIS = 15_000;

    /** Returns what a fault waits for. Another route or table is another point. */
    public PointPattern pattern() {
      return PointPattern.exactly(point);
    }

    /** Waits longer, and for less data, since the amount differs from run to run. */
    public Aim relaxed() {
      return new Aim(
          point,
          times,
          unsyncedBytes / 4,
          withinMillis + Math.min(withinMillis, MAX_EXTRA_MILLIS),
          manner);
    }

    /** A new cluster may need longer to get to the point. */
    public Aim onNewCluster(long startMillis) {
      return new Aim(point, times, unsyncedBytes, 2 * withinMillis + startMillis, manner);
    }
  }

  /** Returns the outage of a cell, which begins some time after the system has served again. */
  public static Move ofCell(long delayMillis, Outage outage, String nodes, long forMillis) {
    Move move = plain(outage, nodes, false, delayMillis, forMillis, Optional.empty());
    // The tests are told, since a test that waits for ever is no fault of the system.
    return outage.endsInSilence() ? move.with("tells", "clients") : move;
  }

  /** Returns another move that begins some time after the system has served again. */
  public static Move after(long delayMillis, Outage outage, String nodes, long forMillis) {
    return plain(outage, nodes, false, delayMillis, forMillis, Optional.empty()).endingQuickly();
  }

  /** Returns a move that begins some time after the one before it has begun. */
  public static Move during(long delayMillis, Outage outage, String nodes, long forMillis) {
    return plain(outage, nodes, true, delayMillis, forMillis, Optional.empty()).endingQuickly();
  }

  /** Such a power loss is about the files. Dead connections would only make each of them slow. */
  private Move endingQuickly() {
    return outage == Outage.POWER_LOSS ? with(TELLS_ALL.getKey(), TELLS_ALL.getValue()) : this;
  }

  /**
   * The settings of a storm.
   *
   * @param steps the kinds of its faults, the mildest first; present for the random storm
   * @param aims the situations that the random storm aims at; empty for all
   */
  public record Storm(
      Situation situation, long variant, Optional<List<String>> steps, List<Sight> aims) {

    public Storm(Situation situation, long variant) {
      this(situation, variant, Optional.empty(), List.of());
    }

    /** Returns the entry of a schedule with these settings. */
    public PlannedFault configure(PlannedFault storm) {
      PlannedFault fault =
          storm.with(StormFault.SITUATION, situation).with(StormFault.VARIANT, variant);
      PlannedFault aimed = aims.isEmpty() ? fault : fault.with(StormFault.AIMS, aims);
      return steps
          .map(it -> aimed.with(StormFault.STEPS, it.stream().map(StormFault::step).toList()))
          .orElse(aimed);
    }

    private Outage harshest() {
      return steps
          .map(it -> StormFault.outage(StormFault.step(it.getLast())))
          .orElse(situation.outages().getFirst());
    }
  }

  public static Move of(Storm storm, long forMillis) {
    return plain(storm.harshest(), "all", false, Pace.SETTLE_MILLIS, forMillis, Optional.of(storm))
        .injecting(StormFault.KIND.name());
  }

  private static Move plain(
      Outage outage,
      String nodes,
      boolean overlaps,
      long delayMillis,
      long forMillis,
      Optional<Storm> storm) {
    return new Move(
        outage,
        outage.word(),
        Map.of(),
        nodes,
        overlaps,
        delayMillis,
        Optional.empty(),
        forMillis,
        false,
        Optional.empty(),
        storm);
  }

  public Move before(Aim other) {
    return new Move(
        outage,
        kind,
        settings,
        nodes,
        overlaps,
        delayMillis,
        Optional.of(other),
        forMillis,
        isProlonged,
        count,
        storm);
  }

  /** Returns the same move with a fault that its outage {@link Outage#including includes}. */
  public Move injecting(String other) {
    return new Move(
        outage,
        other,
        settings,
        nodes,
        overlaps,
        delayMillis,
        aim,
        forMillis,
        isProlonged,
        count,
        storm);
  }

  public Move with(String setting, String value) {
    Map<String, String> more = new TreeMap<>(settings);
    more.put(setting, value);
    return new Move(
        outage,
        kind,
        more,
        nodes,
        overlaps,
        delayMillis,
        aim,
        forMillis,
        isProlonged,
        count,
        storm);
  }

  public Move prolongedTo(long millis) {
    return new Move(
        outage, kind, settings, nodes, overlaps, delayMillis, aim, millis, true, count, storm);
  }

  public Move on(String other) {
    return new Move(
        outage,
        kind,
        settings,
        other,
        overlaps,
        delayMillis,
        aim,
        forMillis,
        isProlonged,
        count,
        storm);
  }

  public Move times(int other) {
    return new Move(
        outage,
        kind,
        settings,
        nodes,
        overlaps,
        delayMillis,
        aim,
        forMillis,
        isProlonged,
        Optional.of(other),
        storm);
  }

  /**
   * Returns how often it strikes. At a point, it takes so many occurrences in a row. Otherwise the
   * system serves again in between, and each time has another {@link #delayMillis(int) delay}.
   */
  public int times() {
    return count.orElse(1);
  }

  /** Spreads the times evenly around its delay, so that they meet different moments of a test. */
  public long delayMillis(int time) {
    return delayMillis * (2L * time + 1) / times();
  }

  /** Returns true if it is just what a cell of the table injects. */
  public boolean isWhole() {
    return aim.isEmpty() && kind.equals(outage.word()) && !settings.entrySet().contains(TELLS_ALL);
  }

  /** Returns the same move with a changed aim, if it has one. */
  public Move aiming(UnaryOperator<Aim> change) {
    return aim.map(change).map(this::before).orElse(this);
  }

  /** Returns true if it kills a node while one of its threads is held at a call. */
  public boolean hasThreads() {
    return outage.stopsNodes() && outage.error().isEmpty() && isAtCall();
  }

  /** Returns true for an error of the disk that ends as soon as its step has come again. */
  public boolean runsOn() {
    return aim.filter(it -> it.manner().runsOn()).isPresent();
  }

  private boolean isAtCall() {
    return aim.flatMap(it -> Point.Kind.of(it.point()))
        .filter(kind -> kind != Point.Kind.MESSAGE)
        .isPresent();
  }

  /** Returns true if it needs a cluster under supervisors. */
  public boolean needsDisk() {
    return outage.needsDisk() || isAtCall();
  }

  /** Returns the longest time that it takes, apart from the wait for the system to serve. */
  public long millis() {
    return times()
        * (delayMillis + aim.map(Aim::withinMillis).orElse(0L) + outage.beginMillis() + forMillis);
  }

  /** Returns true if the system gets the longer limit for coming back from it. */
  public boolean isSlowToEnd() {
    // A storm cuts links until a leader is replaced, which can take as long as a long outage.
    return storm.isPresent() || isProlonged || (isWhole() && outage.isSlowToEnd());
  }

  boolean isRelative() {
    return nodes.equals(SAME) || nodes.equals(OTHERS);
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
        rest.add(index, next.on(next.nodes.equals(SAME) ? dropped.nodes : "all"));
        break;
      }
    }
    boolean hasAim = rest.stream().anyMatch(move -> move.aim.isPresent());
    return Optional.of(List.copyOf(rest))
        .filter(_ -> hasAim || (dropped.aim.isEmpty() && !rest.isEmpty()));
  }
}
