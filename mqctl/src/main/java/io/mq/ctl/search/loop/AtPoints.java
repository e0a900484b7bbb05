package io.mq.ctl.search.loop;

import io.mq.ctl.point.Point;
import io.mq.ctl.search.loop.Attempt.Share;
import io.mq.ctl.search.loop.KnownPoint.Origin;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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

  private record Slot(KnownPoint point, Outage outage, List<String> victims, int rank) {
    String key() {
      return point.key() + "|" + outage.word();
    }

    boolean comesOnce() {
      return KnownPoint.isOfStart(point.point());
    }

    /** At a point that has no later occurrence, only a power loss can be harsher. */
    boolean hasSecondForm() {
      return !comesOnce() || outage == Outage.POWER_LOSS;
    }
  }

  @Override
  public List<Attempt> attempts(Knowledge known) {
    List<Slot> slots = new ArrayList<>();
    for (KnownPoint point : known.catalog.all()) {
      if (point.point().kind() == Point.Kind.FILE && !known.calm.canSupervise()) {
        continue;
      }
      int rank = 0;
      for (Outage outage : outages(known, point)) {
        List<String> victims =
            chosen(known, point, outage).stream()
                .filter(node -> known.mayUse(node, outage))
                .toList();
        if (!victims.isEmpty()) {
          // A request is a step in a change of two nodes, so its reset is as telling as a kill.
          boolean isFirst = point.isRequest() || outage == Outage.PAUSE;
          slots.add(new Slot(point, outage, victims, isFirst ? 0 : rank++));
        }
      }
    }
    slots.sort(
        Comparator.comparingInt(
                (Slot it) -> known.options.uses(Heuristic.LIKELIEST_FAULT_FIRST) ? it.rank() : 0)
            .thenComparingInt(
                it -> known.options.uses(Heuristic.RAREST_FIRST) ? it.point().frequency() : 0));
    return Stream.concat(
            slots.stream().map(slot -> attempt(known, slot, false)),
            slots.stream().filter(Slot::hasSecondForm).map(slot -> attempt(known, slot, true)))
        .toList();
  }

  /** Returns the outages to try at a point, the likeliest first. */
  static List<Outage> outages(Knowledge known, KnownPoint point) {
    // A pause lets others act in between. A single node has only its clients for that.
    boolean mayPause =
        point.origin() == Origin.WORK
            && (known.layout.services().size() > 1 || point.point().name().startsWith("reply"));
    return Outage.at(point.point()).stream()
        .filter(
            outage -> point.origin() != Origin.TWO_FAULTS && (mayPause || outage != Outage.PAUSE))
        .toList();
  }

  /** Returns the nodes on which an outage is wanted at a point, even if they cannot stand it. */
  static List<String> chosen(Knowledge known, KnownPoint point, Outage outage) {
    return point.nodes().stream()
        .map(known.layout::service)
        .filter(service -> service.fits().contains(outage))
        .filter(service -> known.options.selection().includes(service, outage, point.point()))
        .map(Service::node)
        .toList();
  }

  private static Attempt attempt(Knowledge known, Slot slot, boolean isSecond) {
    KnownPoint point = slot.point();
    Share share = share(slot);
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
        hitsAll || point.selector().equals(Move.OTHERS) ? known.targets() : point.nodes(),
        isSecond ? slot.key() : "");
  }

  private static Move fault(Knowledge known, Slot slot, boolean isSecond) {
    KnownPoint point = slot.point();
    List<String> victims = slot.victims();
    int times = isSecond && !slot.comesOnce() ? 2 : 1;
    if (isSecond && point.origin() == Origin.WORK) {
      // The first pass has hit the node that gets there first, which tends to be the leader.
      victims = List.of(victims.get(Math.floorMod(slot.key().hashCode(), victims.size())));
      times = Math.clamp(2 * LATER_MILLIS / point.waitMillis(), 2, MAX_TIMES);
    }
    long forMillis = forMillis(known, slot.outage(), isSecond);
    Move move =
        point.prefix().isEmpty()
            ? Move.after(
                known.pace().settleMillis(), slot.outage(), known.selectors(victims), forMillis)
            : Move.during(0, slot.outage(), point.selector(), forMillis);
    // A partial loss of much unsynced data leaves holes in a file, so it is tried first there.
    boolean isPartial = slot.outage() == Outage.POWER_LOSS && isSecond == (point.stakeBytes() == 0);
    long waitMillis = point.waitMillis() * (times + 1) / 2;
    return move.before(new Move.Aim(point.point().name(), times, point.stakeBytes(), waitMillis))
        .in(isPartial ? Move.Form.PARTIAL : Move.Form.PLAIN);
  }

  private static long forMillis(Knowledge known, Outage outage, boolean isSecond) {
    if (outage == Outage.PAUSE) {
      long chosen = known.options.outageMillis();
      return (chosen > 0 ? chosen : PAUSE_MILLIS) * (isSecond ? 2 : 1);
    }
    return outage.has(Outage.Trait.FAILS_CALL) ? known.pace().afterErrorMillis() : 0;
  }

  private static Share share(Slot slot) {
    if (slot.outage() == Outage.PAUSE) {
      return slot.point().isRequest() ? Share.PAUSED_REQUESTS : Share.OTHER_PAUSES;
    }
    return switch (slot.point().origin()) {
      case WORK -> Share.WORK;
      case RECOVERY -> Share.RECOVERY;
      case LONG_OUTAGE -> Share.LONG_OUTAGES;
      case FAULT_AT_POINT, TWO_FAULTS -> Share.SECOND_FAULTS;
    };
  }
}
