package io.mq.ctl.chaos.search.loop;

import io.mq.ctl.chaos.search.loop.Attempt.Share;
import io.mq.ctl.chaos.search.loop.KnownPoint.Origin;
import io.mq.ctl.os.disk.Loss;
import io.mq.ctl.os.point.Point;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The source of faults at points. Each fault that fits a point is tried at its first occurrence. If
 * that passes, it is tried in a harsher form at a later one, because the first snapshot of a
 * cluster has no older one to lose.
 */
final class AtPoints implements Source {

  /** Longer than the leases and timeouts of most programs. The second pass doubles it. */
  private static final long PAUSE_MILLIS = 5_000;

  /** The second pass takes as late an occurrence as is likely to come in this time. */
  private static final long LATER_MILLIS = 20_000;

  private static final int MAX_TIMES = 8;

  /** Long enough for the code that handles an error, and too short for most retries. */
  private static final long AT_ONCE_MILLIS = 50;

  /** What a step gets, on top of its wait, to come again and to finish. */
  private static final long FINISH_MILLIS = 1_000;

  private record Slot(KnownPoint point, Outage outage, Manner manner, List<String> victims) {
    String key() {
      boolean isFirstForm = Manner.of(outage).getFirst() == manner;
      return point.key()
          + "|"
          + outage.word()
          + (isFirstForm ? "" : "|" + manner.error().orElseThrow());
    }

    /** At a point that has no later occurrence, only a power loss can be harsher. */
    boolean hasSecondForm() {
      return !point.comesOnce() || outage == Outage.POWER_LOSS;
    }

    /** A kill before a sync leaves the same files as one after it. */
    boolean addsLittle() {
      return outage == Outage.KILL && point.point().syncs();
    }

    /** Returns the order of magnitude of what a failed sync loses; 0 for other faults. */
    int riskedPages() {
      long pages =
          outage == Outage.DISK_FAIL ? Math.ceilDiv(point.point().syncedBytes(), Loss.PAGE) : 0;
      return Long.SIZE - Long.numberOfLeadingZeros(pages);
    }

    /** Returns the slots with which it shares a turn. */
    List<Object> line() {
      return List.of(share(this), outage, manner, addsLittle());
    }

    /** Returns how many turns its kind of fault gets for one of an error of the disk. */
    double turns() {
      return outage.has(Outage.Trait.FAILS_CALL)
          ? 1
          : addsLittle() ? 0.5 : outage == Outage.POWER_LOSS ? 2 : 4;
    }
  }

  @Override
  public List<Attempt> attempts(Knowledge known) {
    List<Slot> slots = new ArrayList<>();
    for (KnownPoint point : known.catalog.all()) {
      if (point.point().kind() == Point.Kind.FILE && !known.calm.canSupervise()) {
        continue;
      }
      for (Outage outage : outages(known, point)) {
        List<String> victims =
            chosen(known, point, outage).stream()
                .filter(node -> known.mayUse(node, outage))
                .toList();
        if (!victims.isEmpty()) {
          Manner.of(outage).forEach(manner -> slots.add(new Slot(point, outage, manner, victims)));
        }
      }
    }
    if (known.options.uses(Heuristic.RAREST_FIRST)) {
      slots.sort(Comparator.comparingInt(it -> it.point().frequency()));
    }
    if (known.options.uses(Heuristic.LARGEST_SYNC_FIRST)) {
      slots.sort(Comparator.comparingInt(Slot::riskedPages).reversed());
    }
    known
        .catalog
        .surestStake()
        .ifPresent(surest -> slots.sort(Comparator.comparing(it -> !surest.equals(it.point()))));
    List<Slot> ordered = known.options.uses(Heuristic.FAULTS_IN_TURN) ? inTurn(slots) : slots;
    return Stream.concat(
            ordered.stream().map(slot -> attempt(known, slot, false)),
            ordered.stream().filter(Slot::hasSecondForm).map(slot -> attempt(known, slot, true)))
        .toList();
  }

  private static List<Slot> inTurn(List<Slot> slots) {
    record Turn(Slot slot, double number) {}
    Map<List<Object>, Integer> lengths = new HashMap<>();
    List<Turn> turns = new ArrayList<>();
    for (Slot slot : slots) {
      turns.add(new Turn(slot, (lengths.merge(slot.line(), 1, Integer::sum) - 0.5) / slot.turns()));
    }
    return turns.stream().sorted(Comparator.comparingDouble(Turn::number)).map(Turn::slot).toList();
  }

  /** Returns the outages to try at a point. */
  static List<Outage> outages(Knowledge known, KnownPoint point) {
    // A pause lets others act in between. A single node has only its clients for that.
    boolean mayPause =
        point.origin() == Origin.WORK
            && (known.layout.services().size() > 1 || point.point().name().startsWith("reply"));
    return Outage.at(point.point()).stream()
        .filter(outage -> point.hasWay() && (mayPause || outage != Outage.PAUSE))
        .toList();
  }

  /** Returns the nodes on which an outage is wanted at a point, even if they cannot stand it. */
  static List<String> chosen(Knowledge known, KnownPoint point, Outage outage) {
    return nodes(known, point).stream()
        .map(known.layout::service)
        .filter(service -> service.fits().contains(outage))
        .filter(service -> known.options.selection().includes(service, outage, point.point()))
        .map(Service::node)
        .toList();
  }

  /** Only the leader may reach a point, and on the next cluster another node leads. */
  private static List<String> nodes(Knowledge known, KnownPoint point) {
    return known.calm.hasRoles() ? known.targets() : point.nodes();
  }

  private static Attempt attempt(Knowledge known, Slot slot, boolean isSecond) {
    KnownPoint point = slot.point();
    Share share = isSecond && share(slot) == Share.WORK ? Share.SECOND_PASS : share(slot);
    List<Move> moves = new ArrayList<>(point.prefix());
    moves.add(fault(known, slot, isSecond));
    boolean hitsAll =
        isSecond
            && slot.outage() == Outage.POWER_LOSS
            && point.nodes().size() > 1
            && known.mayUseAll(Outage.POWER_LOSS);
    if (hitsAll) {
      // Replicas hide a missing sync, unless they lose their power together.
      moves.add(Move.during(0, Outage.POWER_LOSS, Move.OTHERS, 0));
    }
    Stream.of(Outage.POWER_LOSS, Outage.KILL)
        .filter(_ -> known.options.uses(Heuristic.RESTART_TO_CHECK))
        .filter(check -> slot.victims().stream().allMatch(node -> known.mayUse(node, check)))
        .findFirst()
        .ifPresent(
            check ->
                moves.add(
                    Move.after(
                        known.lingerMillis(point.origin() == Origin.LONG_OUTAGE),
                        check,
                        Move.SAME,
                        0)));
    return new Attempt(
        slot.key() + (isSecond ? "|2" : ""),
        point.key(),
        share,
        List.copyOf(moves),
        hitsAll || point.selector().equals(Move.OTHERS) ? known.targets() : nodes(known, point),
        isSecond ? slot.key() : "");
  }

  private static Move fault(Knowledge known, Slot slot, boolean isSecond) {
    KnownPoint point = slot.point();
    List<String> victims = slot.victims();
    // The first sync after a start often saves what the start has left, and not what the load
    // wrote.
    boolean isRetried =
        slot.manner() == Manner.DROPS_BYTES_AND_RUNS_ON
            && point.origin() == Origin.WORK
            && point.waitMillis() < LATER_MILLIS;
    int times = (isSecond || isRetried) && !point.comesOnce() ? 2 : 1;
    if (isSecond && point.origin() == Origin.WORK) {
      // The first pass has hit the node that gets there first, which tends to be the leader.
      boolean mayNeedRole = known.calm.hasRoles() && point.point().kind() == Point.Kind.MESSAGE;
      victims =
          mayNeedRole
              ? victims
              : List.of(victims.get(Math.floorMod(slot.key().hashCode(), victims.size())));
      times = Math.clamp(2 * LATER_MILLIS / point.waitMillis(), 2, MAX_TIMES);
    }
    Manner manner = isSecond ? secondManner(slot) : slot.manner();
    long forMillis = forMillis(known, slot, manner, isSecond);
    Move move =
        point.prefix().isEmpty()
            ? Move.after(
                known.pace().settleMillis(), slot.outage(), known.selectors(victims), forMillis)
            : Move.during(0, slot.outage(), point.selector(), forMillis);
    // A partial loss of much unsynced data leaves holes in a file, so it is tried first there.
    boolean isPartial = slot.outage() == Outage.POWER_LOSS && isSecond == (point.stakeBytes() == 0);
    long waitMillis = point.waitMillis() * (times + 1) / 2;
    return move.before(
            new Move.Aim(point.point().name(), times, point.stakeBytes(), waitMillis, manner))
        .in(isPartial ? Move.Form.PARTIAL : Move.Form.PLAIN);
  }

  private static Manner secondManner(Slot slot) {
    if (slot.manner().error().isPresent()) {
      return slot.manner().flipped();
    }
    // Replicas that lose their power together must not pass on what the first of them loses.
    return slot.outage() == Outage.POWER_LOSS && slot.point().nodes().size() > 1
        ? Manner.THREADS_STOP
        : Manner.THREADS_RUN;
  }

  private static long forMillis(Knowledge known, Slot slot, Manner manner, boolean isSecond) {
    if (slot.outage() == Outage.PAUSE) {
      long chosen = known.options.outageMillis();
      return (chosen > 0 ? chosen : PAUSE_MILLIS) * (isSecond ? 2 : 1);
    }
    if (manner.runsOn()) {
      return (slot.point().comesOnce() ? known.pace().usualMillis() : slot.point().waitMillis())
          + FINISH_MILLIS;
    }
    return manner.error().isPresent() ? AT_ONCE_MILLIS : 0;
  }

  private static Share share(Slot slot) {
    if (slot.outage() == Outage.PAUSE) {
      return slot.point().isRequest() ? Share.PAUSED_REQUESTS : Share.OTHER_PAUSES;
    }
    return switch (slot.point().origin()) {
      case WORK, FIRST_USE -> Share.WORK;
      case RECOVERY -> Share.RECOVERY;
      case LONG_OUTAGE -> Share.LONG_OUTAGES;
      case NEW_CLUSTER, FAULT_AT_POINT, TWO_FAULTS -> Share.SECOND_FAULTS;
    };
  }
}
