package io.mq.ctl.search.plan;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.chaos.faults.OutagePart.Returns;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Attempt.Share;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.FaultVariant;
import io.mq.ctl.search.model.KnownPoint;
import io.mq.ctl.search.model.KnownPoint.Origin;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Place;
import io.mq.ctl.search.model.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans the faults at points. Each fault that fits a point is tried at its first occurrence. If
 * that passes, it is tried in a harsher form at a later one, because the first snapshot of a
 * cluster has no older one to lose.
 */
record AtPoints(Knowledge known, Plan plan) {

  /** Longer than the leases and timeouts of most programs. The second pass doubles it. */
  private static final long PAUSE_MILLIS = 5_000;

  /** The second pass takes as late an occurrence as is likely to come in this time. */
  private static final long LATER_MILLIS = 20_000;

  private static final int MAX_TIMES = 8;

  /** More connections than the common pools have by default, which is 5 to 15. */
  private static final int POOL = 16;

  /** Long enough for the code that handles an error, and too short for most retries. */
  private static final long AT_ONCE_MILLIS = 50;

  /** What a step gets, on top of its wait, to come again and to finish. */
  private static final long FINISH_MILLIS = 1_000;

  private record Slot(
      KnownPoint point, Outage outage, FaultVariant variant, List<String> victims, boolean isLead) {
    AttemptId key() {
      boolean isFirstError = FaultVariant.of(outage).getFirst() == variant;
      return new AttemptId(
          new Place.AtPoint(point.key(), outage),
          isFirstError ? Optional.empty() : variant.error(),
          false,
          1);
    }

    /** At a point that has no later occurrence, only a power loss can be harsher. */
    boolean hasSecondForm() {
      return (!point.comesOnce() && !outage.has(Open.DRAINED))
          || outage.has(Returns.WITH_ONLY_SYNCED);
    }
  }

  List<Attempt> attempts() {
    List<Slot> slots = new ArrayList<>();
    List<Outcome.Lead> leads = known.leads();
    for (KnownPoint point : plan.catalog.all()) {
      if (point.isOfFile() && !known.baseline.canSupervise()) {
        continue;
      }
      for (Outage outage : outages(point)) {
        boolean isLead =
            point.origin() == Origin.WORK
                && leads.stream().anyMatch(it -> leadsTo(it, point, outage));
        List<String> victims = usable(chosen(point, outage, isLead), outage);
        boolean isWanted =
            isLead || plan.samples().wants(point, outage) || wantsManyResets(point, outage);
        List<FaultVariant> wanted = isWanted ? plan.samples().variants(point, outage) : List.of();
        for (FaultVariant variant : FaultVariant.of(outage)) {
          Slot slot = new Slot(point, outage, variant, victims, isLead);
          if (known.outdated.hasFailed(slot.key())) {
            // The user has met this failure, so it runs again even on the files of a dependency.
            List<String> all = usable(selected(point, outage), outage);
            slot = new Slot(point, outage, variant, victims.isEmpty() ? all : victims, isLead);
          } else if (!wanted.contains(variant)) {
            continue;
          }
          if (!slot.victims().isEmpty()) {
            slots.add(slot);
          }
        }
      }
    }

    return Stream.of(
            slots.stream().map(slot -> attempt(slot, false)),
            slots.stream()
                .filter(slot -> wantsManyResets(slot.point(), slot.outage()))
                .map(this::leak),
            slots.stream().filter(this::wantsSecondPass).map(slot -> attempt(slot, true)))
        .flatMap(some -> some)
        .toList();
  }

  /** Returns true if a fault that fits a point, and is chosen, is left to a similar point. */
  boolean leavesOutFaults(KnownPoint point) {
    return outages(point).stream()
        .filter(outage -> plan.attempt(AttemptId.of(point.key(), outage)).isEmpty())
        .anyMatch(outage -> !usable(chosen(point, outage, false), outage).isEmpty());
  }

  private boolean wantsSecondPass(Slot slot) {
    return slot.hasSecondForm()
        && (plan.samples().wantsSecondPass(slot.point(), slot.outage())
            || known.outdated.hasFailed(slot.key().inPass(2)));
  }

  private boolean wantsManyResets(KnownPoint point, Outage outage) {
    return known.layout.load() == Layout.Load.TESTS
        && outage.has(Open.RESET)
        && point.isRequest()
        && point.origin() == Origin.WORK
        && point.waitMillis() < LATER_MILLIS + 4 * known.pace().usualMillis()
        && plan.samples().wantsManyResets(point);
  }

  /** A pool that loses one connection to each reset hides that until it has none left. */
  private Attempt leak(Slot slot) {
    Attempt first = attempt(slot, false);
    Move resets = first.moves().get(first.aimed()).times(POOL);
    return new Attempt(slot.key().asSeries(), Share.LEAKS, List.of(resets), first.nodes());
  }

  /**
   * Whatever the outage was, it may have made a caller repeat a request that had taken effect. A
   * reset of the reply does only that, so a test that fails then has no outage as an excuse.
   */
  private boolean leadsTo(Outcome.Lead lead, KnownPoint point, Outage outage) {
    boolean losesReply =
        known.layout.hasTests() && outage.has(Open.RESET) && point.point().verb().equals("reply");
    return (losesReply || lead.outage().aimed().contains(outage))
        && point.nodes().contains(lead.node())
        && KnownPoint.general(lead.point()).equals(point.point().name());
  }

  /** Returns the outages to try at a point. */
  List<Outage> outages(KnownPoint point) {
    // A pause lets others act in between. A single node has only its clients for that.
    boolean mayPause =
        point.origin() == Origin.WORK
            && (known.layout.services().size() > 1 || point.point().verb().equals("reply"));
    // A deployment must not lose the work that the user's own code has in its hands.
    boolean mayDeploy =
        known.layout.hasTests()
            && point.origin() == Origin.WORK
            && !plan.isOfDependency(point)
            && point.point().kind() == Point.Kind.MESSAGE
            && (point.isRequest() || point.point().isToClient());
    Stream<Outage> deployment = Stream.of(Outage.RESTART).filter(_ -> mayDeploy);
    // Another shard may have met unsynced data at this call, and have left the power loss to this
    // one.
    Point seen = point.point();
    Point assumed =
        point.isOfFile() && !known.options.shard().isWhole()
            ? seen.merge(new Point("", false, false, 1))
            : seen;
    return Stream.concat(Outage.at(assumed).stream(), deployment)
        .filter(outage -> point.hasWay() && (mayPause || !outage.has(Open.FROZEN)))
        .toList();
  }

  /** Returns the nodes on which an outage is wanted at a point, even if they cannot stand it. */
  List<String> chosen(KnownPoint point, Outage outage, boolean isLead) {
    return selected(point, outage).stream()
        .filter(node -> !isSpared(point, node) || (isLead && !outage.needsDisk()))
        .toList();
  }

  private List<String> selected(KnownPoint point, Outage outage) {
    return nodes(point).stream()
        .map(known.layout::service)
        .filter(service -> service.fits().contains(outage))
        .filter(service -> known.options.selection().includes(service, outage, point.point()))
        .map(Service::node)
        .toList();
  }

  private List<String> usable(List<String> nodes, Outage outage) {
    return nodes.stream().filter(node -> plan.mayUse(node, outage)).toList();
  }

  /**
   * Returns true for a call on a file of a dependency. A lead may use it to time a kill or a pause,
   * but never to damage the file, since that would test the dependency.
   */
  private boolean isSpared(KnownPoint point, String node) {
    return point.isOfFile() && plan.sparesFiles(node);
  }

  /** Only the leader may reach a point, and on the next cluster another node leads. */
  private List<String> nodes(KnownPoint point) {
    return known.baseline.hasRoles() ? known.targets() : point.nodes();
  }

  private Attempt attempt(Slot slot, boolean isSecond) {
    KnownPoint point = slot.point();
    Share share = slot.isLead() && !isSecond ? Share.LEADS : share(slot);
    share = isSecond && share == Share.WORK ? Share.SECOND_PASS : share;
    List<Move> moves = new ArrayList<>(point.prefix());
    moves.add(fault(slot, isSecond));
    boolean hitsAll =
        isSecond
            && slot.outage().has(Returns.WITH_ONLY_SYNCED)
            && point.nodes().size() > 1
            && plan.mayUseAll(Outage.POWER_LOSS);
    if (hitsAll) {
      // Replicas hide a missing sync, unless they lose their power together.
      moves.add(Move.during(0, Outage.POWER_LOSS, Move.OTHERS, 0));
    }
    // Damage to files shows only at the next start.
    Stream.of(Outage.POWER_LOSS, Outage.KILL)
        .filter(_ -> checksFiles(slot))
        .filter(check -> slot.victims().stream().allMatch(node -> plan.mayUse(node, check)))
        .findFirst()
        .ifPresent(check ->
            moves.add(
                Move.after(
                    known.lingerMillis(point.origin() == Origin.LONG_OUTAGE),
                    check,
                    Move.SAME,
                    0)));
    return new Attempt(
        slot.key().inPass(isSecond ? 2 : 1),
        share,
        List.copyOf(moves),
        hitsAll || point.selector().equals(Move.OTHERS) ? known.targets() : nodes(point));
  }

  /** A trial that a deep search has seen fail may have needed that start, also on a dependency. */
  private boolean checksFiles(Slot slot) {
    boolean isOfFile = slot.point().isOfFile();
    return (isOfFile && known.outdated.hasFailed(slot.key()))
        || ((isOfFile || !known.isOfApplication())
            && slot.victims().stream().anyMatch(this::hasPlannedFiles));
  }

  private boolean hasPlannedFiles(String node) {
    return !plan.sparesFiles(node)
        && plan.catalog.all().stream().anyMatch(it -> it.isOfFile() && it.nodes().contains(node));
  }

  private Move fault(Slot slot, boolean isSecond) {
    KnownPoint point = slot.point();
    List<String> victims = slot.victims();
    // The first sync after a start often saves what the start has left, and not what the load
    // wrote.
    boolean isRetried =
        slot.variant() == FaultVariant.DROPS_BYTES_AND_RUNS_ON
            && point.origin() == Origin.WORK
            && point.waitMillis() < LATER_MILLIS;
    int times = (isSecond || isRetried) && !point.comesOnce() ? 2 : 1;
    if (isSecond && point.origin() == Origin.WORK) {
      // The first pass has hit the node that gets there first, which tends to be the leader.
      boolean mayNeedRole = known.baseline.hasRoles() && point.point().kind() == Point.Kind.MESSAGE;
      victims =
          mayNeedRole
              ? victims
              : List.of(
                  victims.get(Math.floorMod(slot.key().toString().hashCode(), victims.size())));
      times = Math.clamp(2 * LATER_MILLIS / point.waitMillis(), 2, MAX_TIMES);
    }
    FaultVariant variant = isSecond ? secondVariant(slot) : slot.variant();
    long forMillis = forMillis(slot, variant, isSecond);
    Move move =
        point.prefix().isEmpty()
            ? Move.after(
                known.pace().settleMillis(), slot.outage(), known.selectors(victims), forMillis)
            : Move.during(0, slot.outage(), point.selector(), forMillis);
    // A partial loss of much unsynced data leaves holes in a file, so it is tried first there.
    boolean isPartial =
        slot.outage().has(Returns.WITH_ONLY_SYNCED) && isSecond == (point.stakeBytes() == 0);
    long waitMillis = point.waitMillis() * (times + 1) / 2;
    return (isPartial ? move.with("drop", "some") : move)
        .before(new Move.Aim(point.point().name(), times, point.stakeBytes(), waitMillis, variant));
  }

  private static FaultVariant secondVariant(Slot slot) {
    if (slot.variant().error().isPresent()) {
      return slot.variant().flipped();
    }
    // Replicas that lose their power together must not pass on what the first of them loses.
    return slot.outage().has(Returns.WITH_ONLY_SYNCED) && slot.point().nodes().size() > 1
        ? FaultVariant.THREADS_STOP
        : FaultVariant.THREADS_RUN;
  }

  private long forMillis(Slot slot, FaultVariant variant, boolean isSecond) {
    if (slot.outage().has(Open.FROZEN)) {
      long chosen = known.options.outageMillis();
      return (chosen > 0 ? chosen : PAUSE_MILLIS) * (isSecond ? 2 : 1);
    }
    if (variant.runsOn()) {
      return (slot.point().comesOnce() ? known.pace().usualMillis() : slot.point().waitMillis())
          + FINISH_MILLIS;
    }
    return variant.error().isPresent() ? AT_ONCE_MILLIS : 0;
  }

  private static Share share(Slot slot) {
    if (slot.outage().has(Open.FROZEN)) {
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
