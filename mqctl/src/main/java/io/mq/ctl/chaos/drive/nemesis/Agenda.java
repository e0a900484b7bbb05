package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.faults.Cue;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongPredicate;

/** Says which faults of a schedule are next, by their {@link Cue}. Times are those of the run. */
final class Agenda {

  enum State {
    WAITING,
    /** It waits for its point. */
    ARMED,
    ACTIVE,
    /** It has ended, or will never begin. */
    OVER
  }

  /** A fault of the schedule, and how far it has come. */
  static final class Item {
    final int index;
    final PlannedFault plan;
    State state = State.WAITING;
    boolean isCalledOff;

    /** Whether it has met any traffic or node. That is known once it has ended. */
    boolean hasActed;

    List<NodeId> victims = List.of();

    /** When the system was first seen to serve after the faults above it. */
    private OptionalLong servedMillis = OptionalLong.empty();

    /** A fault of a storm is in no schedule, and lasts until the storm calls it off. */
    static Item ofStorm(PlannedFault plan) {
      return new Item(-1, plan.lasting(Integer.MAX_VALUE));
    }

    private Item(int index, PlannedFault plan) {
      this.index = index;
      this.plan = plan;
    }

    boolean isCued() {
      return !plan.cue().equals(Cue.NONE);
    }
  }

  private final List<Item> items = new ArrayList<>();
  private final List<Item> byTime;
  private long begunMillis;
  private OptionalLong endedMillis = OptionalLong.empty();

  Agenda(List<PlannedFault> faults) {
    faults.forEach(fault -> items.add(new Item(items.size(), fault)));
    byTime = items.stream().sorted(Comparator.comparingLong(item -> item.plan.atMillis())).toList();
  }

  /** Takes the time at which the schedule starts. */
  void start(long millis) {
    begunMillis = millis;
  }

  List<Item> waiting() {
    return byTime.stream().filter(item -> item.state == State.WAITING).toList();
  }

  void begun(Item item, List<NodeId> victims, long millis) {
    item.state = State.ACTIVE;
    item.victims = victims;
    begunMillis = millis;
  }

  void ended(Item item, long millis) {
    if (item.state == State.ACTIVE) {
      endedMillis = OptionalLong.of(millis);
    }
    item.state = State.OVER;
  }

  /** Returns true once all faults have been over for some time. */
  boolean hasLingered(long lingerMillis, long nowMillis) {
    return items.stream().allMatch(item -> item.state == State.OVER)
        && nowMillis >= endedMillis.orElse(begunMillis) + lingerMillis;
  }

  /** Returns true if no fault will begin or end until the system serves again. */
  boolean awaitsService() {
    return items.stream()
        .filter(item -> item.state != State.OVER)
        .findFirst()
        .filter(item -> item.state == State.WAITING && item.servedMillis.isEmpty())
        .filter(item -> item.plan.cue().afterMillis().isPresent())
        .isPresent();
  }

  /**
   * Returns true if the faults above an item allow it to begin.
   *
   * @param hasServedSince tests whether the system has served since a time
   */
  boolean isDue(Item item, long nowMillis, LongPredicate hasServedSince) {
    Cue cue = item.plan.cue();
    List<Item> above = items.subList(0, item.index);
    if (!item.isCued()) {
      return true;
    }
    if (cue.afterMillis().isEmpty()) {
      return above.stream().allMatch(each -> each.state.compareTo(State.ACTIVE) >= 0)
          && nowMillis >= begunMillis + cue.duringMillis().orElse(0);
    }
    if (item.servedMillis.isEmpty()
        && above.stream().allMatch(each -> each.state == State.OVER)
        && (endedMillis.isEmpty() || hasServedSince.test(endedMillis.getAsLong()))) {
      item.servedMillis = OptionalLong.of(nowMillis);
    }
    return item.servedMillis.isPresent()
        && nowMillis >= item.servedMillis.getAsLong() + cue.afterMillis().getAsLong();
  }

  /**
   * Returns the fault of an item with nodes in the place of {@code same} or {@code others}. Empty
   * if there are none, as after a fault that never struck.
   */
  Optional<PlannedFault> resolve(Item item, List<NodeId> all) {
    if (!isRelative(item)) {
      return Optional.of(item.plan);
    }
    List<NodeId> same =
        items.subList(0, item.index).reversed().stream()
            .filter(each -> !isRelative(each) || each.plan.cue().aim().isPresent())
            .findFirst()
            .map(each -> each.victims)
            .orElse(List.of());
    boolean isSame = item.plan.nodes().equals(Cue.SAME);
    List<NodeId> nodes = all.stream().filter(node -> same.contains(node) == isSame).toList();
    return same.isEmpty() || nodes.isEmpty()
        ? Optional.empty()
        : Optional.of(item.plan.on(NodeNames.join(" ", nodes)));
  }

  /** Only with a cue, since a service may have such a name. */
  private static boolean isRelative(Item item) {
    return item.isCued() && List.of(Cue.SAME, Cue.OTHERS).contains(item.plan.nodes());
  }
}
