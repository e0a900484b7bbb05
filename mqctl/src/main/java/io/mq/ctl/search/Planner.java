package io.mq.ctl.search;

import io.mq.ctl.chaos.faults.AimedFault;
import io.mq.ctl.chaos.faults.Cue;
import io.mq.ctl.point.Point;
import io.mq.ctl.search.Attempt.Share;
import io.mq.ctl.search.KnownPoint.Origin;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Makes the attempts of a search from the points that it knows, and from what fits each node. */
final class Planner {

  /** Longer than the leases and timeouts of most programs. The second pass doubles it. */
  private static final long PAUSE_MILLIS = 5_000;

  private static final long LONG_MILLIS = 12_000;
  private static final long CATCH_UP_MILLIS = 5_000;
  private static final long SETTLE_MILLIS = 500;
  private static final int MAX_SEQUENCE = 3;
  private static final int MAX_TIMES = 8;

  /** A fault at a point, in the first pass or in the second, at a later occurrence. */
  record Slot(KnownPoint point, String fault, int rank, boolean isSecondPass) {
    String key() {
      return point.key() + "|" + fault + (isSecondPass ? "|2" : "");
    }

    Share share() {
      if (fault.equals(Move.PAUSE)) {
        return point.isRequest() ? Share.PAUSED_REQUESTS : Share.OTHER_PAUSES;
      }
      return switch (point.origin()) {
        case WORK -> Share.WORK;
        case RECOVERY -> Share.RECOVERY;
        case LONG_OUTAGE -> Share.LONG_OUTAGES;
        case FAULT_AT_POINT, TWO_FAULTS -> Share.SECOND_FAULTS;
      };
    }
  }

  private final Grid grid;
  private final Search.Settings settings;
  private final Pace pace;
  private final PlainOutages plain;
  private final Map<List<String>, Boolean> fits = new HashMap<>();

  Planner(Grid grid, Search.Settings settings, Pace pace, PlainOutages plain) {
    this.grid = grid;
    this.settings = settings;
    this.pace = pace;
    this.plain = plain;
  }

  private boolean fits(String node, String kind) {
    return fits.computeIfAbsent(
        List.of(node, kind),
        _ ->
            grid.fits(
                grid.service(node),
                Move.DISK_ERRORS.contains(kind) ? Outage.POWER_LOSS : Move.plainOutage(kind)));
  }

  /** Returns true if a fault may serve another: it fits, is not skipped, and is survived. */
  private boolean mayUse(String node, String kind) {
    return fits(node, kind)
        && !settings.selection().skips(grid.service(node), kind)
        && !plain.isBroken(grid.service(node), Move.plainOutage(kind));
  }

  /** Returns the nodes on which a fault is wanted at a point, even if they cannot stand it. */
  List<String> chosen(KnownPoint point, String fault) {
    return point.nodes().stream()
        .filter(node -> fits(node, fault))
        .filter(node -> settings.selection().includes(grid.service(node), fault, point.point()))
        .toList();
  }

  private List<String> victims(KnownPoint point, String fault) {
    return chosen(point, fault).stream().filter(node -> mayUse(node, fault)).toList();
  }

  /** Returns the faults to try at a point, the likeliest first. */
  List<String> faults(KnownPoint point) {
    // A pause lets others act in between. A single node has only its clients for that.
    boolean mayPause =
        point.origin() == Origin.WORK
            && (grid.services().size() > 1 || point.point().name().startsWith("reply"));
    return AimedFault.fitting(point.point()).stream()
        .filter(_ -> point.origin() != Origin.TWO_FAULTS)
        .filter(fault -> mayPause || !fault.equals(Move.PAUSE))
        // A kill before a sync leaves the same files as one after it.
        .sorted(Comparator.comparing(fault -> point.point().syncs() && fault.equals(Move.KILL)))
        .toList();
  }

  List<Slot> slots(KnownPoint point, boolean isSecondPass) {
    List<Slot> slots = new ArrayList<>();
    for (String fault : faults(point)) {
      if (!victims(point, fault).isEmpty()) {
        // A request is a step in a change of two nodes, so its reset is as telling as a kill.
        int rank = point.isRequest() || fault.equals(Move.PAUSE) ? 0 : slots.size();
        slots.add(new Slot(point, fault, rank, isSecondPass));
      }
    }
    return slots;
  }

  /** Tests show by passing that the system serves. Built-in clients need a moment to add data. */
  private long settleMillis() {
    return pace.usualMillis() > 0 ? 0 : SETTLE_MILLIS;
  }

  /** Returns how long a run continues after the last fault of an attempt. */
  long lingerMillis(Share share) {
    return share.isLong() ? CATCH_UP_MILLIS : settleMillis();
  }

  /** Returns the attempt of a slot; one that has waited in vain before waits longer. */
  Attempt attempt(Slot slot, boolean isRetry) {
    KnownPoint point = slot.point();
    List<String> victims = victims(point, slot.fault());
    Random random = new Random(slot.key().hashCode());
    int times = 1;
    if (slot.isSecondPass() && point.origin() == Origin.WORK) {
      victims = List.of(victims.get(random.nextInt(victims.size())));
      times = 2 + random.nextInt(MAX_TIMES - 1);
    } else if (slot.isSecondPass()) {
      times = 2;
    }
    long waitMillis = point.waitMillis() * (isRetry ? 2 : 1) * Math.min(times, 3);
    List<Move> moves = new ArrayList<>(point.prefix());
    Move fault =
        moves.isEmpty()
            ? Move.after(settleMillis(), slot.fault(), selectors(victims), forMillis(slot))
            : Move.during(0, slot.fault(), point.selector(), forMillis(slot));
    boolean isLaterLoss = slot.isSecondPass() && slot.fault().equals(Move.POWER_LOSS);
    int stakeBytes = point.stakeBytes() / (isRetry ? 4 : 1);
    // A partial loss of much unsynced data leaves holes in a file, so it is tried first there.
    boolean isFirstLoss = !slot.isSecondPass() && slot.fault().equals(Move.POWER_LOSS);
    boolean dropsSome = stakeBytes > 0 ? isFirstLoss : isLaterLoss;
    moves.add(
        fault.before(new Move.Aim(point.point().name(), times, stakeBytes, waitMillis), dropsSome));
    boolean hitsAll = isLaterLoss && point.nodes().size() > 1 && allMayUse(Move.POWER_LOSS);
    if (hitsAll) {
      // Replicas hide a missing sync, unless they lose their power together.
      moves.add(Move.during(0, Move.POWER_LOSS, Cue.OTHERS, 0));
    }
    // Damage to files shows only at the next start, and what was never synced only without power.
    List<String> hit = victims;
    Stream.of(Move.POWER_LOSS, Move.KILL)
        .filter(kind -> hit.stream().allMatch(node -> mayUse(node, kind)))
        .findFirst()
        .ifPresent(kind -> moves.add(Move.after(lingerMillis(slot.share()), kind, Cue.SAME, 0)));
    boolean isSecondFault = point.prefix().stream().anyMatch(move -> move.aim().isPresent());
    return new Attempt(
        slot.key(),
        point.key(),
        slot.fault(),
        slot.share(),
        moves,
        hitsAll || point.selector().equals(Cue.OTHERS) ? targets() : point.nodes(),
        isSecondFault ? Origin.TWO_FAULTS : Origin.FAULT_AT_POINT);
  }

  private long forMillis(Slot slot) {
    if (slot.fault().equals(Move.PAUSE)) {
      long millis = settings.outageMillis() > 0 ? settings.outageMillis() : PAUSE_MILLIS;
      return slot.isSecondPass() ? 2 * millis : millis;
    }
    // The program runs on after an error of its disk, so that it can acknowledge what it should
    // not.
    return Move.DISK_ERRORS.contains(slot.fault()) ? SETTLE_MILLIS / 2 + pace.usualMillis() : 0;
  }

  private List<String> targets() {
    return grid.targets().stream().map(service -> service.node().toString()).toList();
  }

  private boolean allMayUse(String kind) {
    return targets().stream().allMatch(node -> mayUse(node, kind));
  }

  private String selectors(List<String> nodes) {
    return String.join(" ", nodes.stream().map(node -> grid.service(node).selector()).toList());
  }

  /** Returns the plain outages that show the points of recovery and of catching up. */
  List<Attempt> learning(Collection<KnownPoint> known) {
    List<Attempt> attempts = new ArrayList<>();
    List<String> replicas = replicas(known);
    for (String node : targets()) {
      Stream.of(Move.KILL, Move.POWER_LOSS, "terminate")
          .filter(kind -> mayUse(node, kind))
          .filter(kind -> kind.equals(Move.KILL) || isOwnKind(node, replicas, known))
          .map(kind -> Move.after(settleMillis(), kind, selectors(List.of(node)), 0))
          .forEach(move -> attempts.add(outages(Share.LEARNING, List.of(move), List.of(node))));
    }
    if (!replicas.isEmpty() && mayUse(replicas.getLast(), Move.KILL)) {
      List<Move> moves = new ArrayList<>();
      // Killing a follower causes no election, so it misses more writes than a leader would.
      String behind =
          replicas.equals(targets()) && allMayUse(Move.KILL)
              ? "follower"
              : selectors(List.of(replicas.getLast()));
      moves.add(Move.after(0, Move.KILL, behind, longMillis()));
      List<String> others = replicas.subList(0, replicas.size() - 1);
      if (replicas.equals(targets()) && others.stream().allMatch(it -> mayUse(it, "terminate"))) {
        // Many programs take a snapshot when they stop, and then cannot send their log any more.
        moves.add(Move.during(2 * longMillis() / 3, "terminate", Cue.OTHERS, 0));
      }
      attempts.add(outages(Share.LONG_OUTAGES, moves, replicas));
    }
    return attempts;
  }

  /** A node without files recovers in one way, and one replica stands for all. */
  private static boolean isOwnKind(String node, List<String> replicas, Collection<KnownPoint> all) {
    return (!replicas.contains(node) || replicas.getLast().equals(node))
        && all.stream()
            .anyMatch(it -> it.point().kind() == Point.Kind.FILE && it.nodes().contains(node));
  }

  /** Returns three or more nodes that write the same files, or none. */
  private static List<String> replicas(Collection<KnownPoint> known) {
    Map<String, SortedSet<String>> nodes = new HashMap<>();
    known.stream()
        .filter(each -> each.origin() == Origin.WORK && each.point().kind() == Point.Kind.FILE)
        .forEach(
            it ->
                nodes.computeIfAbsent(it.point().name(), _ -> new TreeSet<>()).addAll(it.nodes()));
    return nodes.values().stream()
        .filter(all -> all.size() >= 3)
        .max(Comparator.comparingInt(Set::size))
        .map(List::copyOf)
        .orElse(List.of());
  }

  private long longMillis() {
    return Math.max(LONG_MILLIS, 2 * pace.forMillis());
  }

  /** Returns the sequences that are one long outage longer than some moves. */
  List<Attempt> sequences(List<Move> start, Collection<KnownPoint> known) {
    List<Move> next = new ArrayList<>();
    boolean hasRoles = replicas(known).equals(targets());
    for (String kind : List.of(Move.KILL, "isolate", Move.PAUSE)) {
      if (hasRoles && allMayUse(kind)) {
        next.add(Move.after(settleMillis(), kind, "leader", longMillis()));
        if (!start.isEmpty()) {
          next.add(Move.after(settleMillis(), kind, Cue.SAME, longMillis()));
        }
      } else if (grid.services().size() > 1 && !kind.equals(Move.PAUSE)) {
        targets().stream()
            .filter(node -> mayUse(node, kind))
            .map(node -> Move.after(settleMillis(), kind, selectors(List.of(node)), longMillis()))
            .forEach(next::add);
      }
    }
    if (hasRoles && allMayUse(Move.POWER_LOSS)) {
      next.add(Move.after(settleMillis(), Move.POWER_LOSS, "all", 0));
    }
    return next.stream()
        .filter(_ -> start.size() < MAX_SEQUENCE && settings.selection().isOfAllPoints())
        .map(move -> Stream.concat(start.stream(), Stream.of(move)).toList())
        .map(moves -> outages(Share.SEQUENCES, moves, targets()))
        .toList();
  }

  private static Attempt outages(Share share, List<Move> moves, List<String> nodes) {
    String key =
        String.join(", ", moves.stream().map(move -> move.kind() + " " + move.nodes()).toList());
    return new Attempt(
        (share.isLong() ? "long " : "") + key,
        "",
        moves.getLast().kind(),
        share,
        moves,
        nodes,
        share.isLong() ? Origin.LONG_OUTAGE : Origin.RECOVERY);
  }
}
