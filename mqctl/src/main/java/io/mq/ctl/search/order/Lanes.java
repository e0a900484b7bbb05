package io.mq.ctl.search.order;

import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Attempt.Share;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.Job.Step;
import io.mq.ctl.search.model.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The clusters of a search: which are up, what they have seen, and how many may work at once. */
public final class Lanes {

  /** Of the attempts that a cluster has seen, so many may be needed to repeat a finding. */
  private static final int MAX_PAST = 6;

  private static final double ROOM_BELOW = 0.75;
  private static final double FULL_ABOVE = 0.95;

  /** About half a minute, which is longer than most clusters need to start again. */
  private static final int MAX_IDLE_LOOKS = 15;

  /**
   * How many clusters may work at once.
   *
   * @param isFixed whether the user has chosen the number; if not, it follows the machine
   */
  public record Capacity(int most, boolean isFixed) {}

  /**
   * How the machine has been doing for the last seconds.
   *
   * @param busy the share of its processors that were in use, from 0 to 1
   * @param isStarved whether mqctl itself had to wait for one
   * @param hasMemory whether another cluster would fit
   */
  public record Machine(double busy, boolean isStarved, boolean hasMemory) {}

  /** What a job demands of its cluster. */
  enum Age {
    ANY,
    /** It has seen no fault. */
    UNHARMED,
    NEW
  }

  /**
   * A job apart from its lane.
   *
   * @param share pays for it
   * @param millis how long it is likely to take
   * @param isSupervised empty if either kind of cluster will do
   * @param isAlone whether no other job may run meanwhile
   */
  record Work(
      Task task,
      Share share,
      long millis,
      Age age,
      Optional<Boolean> isSupervised,
      boolean isAlone) {
    /** Such a job takes memory, but must not keep a busy machine from all other trials. */
    boolean mostlyWaits() {
      return task instanceof Task.Repeat repeat
          ? repeat.script().moves().stream()
              .anyMatch(it -> it.isSlowToEnd() && it.storm().isEmpty())
          : share == Share.LONG_CELLS || task instanceof Task.Watch;
    }
  }

  private static final class Lane {
    boolean isUp;
    boolean isSupervised;
    boolean wasAlone;

    /** How often the machine was looked at since its last job ended. */
    int looks;

    Optional<Work> work = Optional.empty();
    final List<Step> past = new ArrayList<>();
  }

  private final List<Lane> lanes;
  private final boolean isFixed;
  private int most;
  private int limit;
  private boolean sharesClusters = true;
  private boolean hasMemory = true;

  public Lanes(Capacity capacity) {
    lanes = Stream.generate(Lane::new).limit(capacity.most()).toList();
    isFixed = capacity.isFixed();
    most = capacity.most();
    limit = isFixed ? most : 1;
  }

  public int limit() {
    return limit;
  }

  public int most() {
    return most;
  }

  public boolean isFixed() {
    return isFixed;
  }

  /** Returns the jobs that run. Nothing else keeps a list of them. */
  Stream<Work> running() {
    return lanes.stream().flatMap(lane -> lane.work.stream());
  }

  Stream<Task> tasks() {
    return running().map(Work::task);
  }

  int busy() {
    return (int) running().count();
  }

  public int up() {
    return (int) lanes.stream().filter(lane -> lane.isUp).count();
  }

  public boolean isUp(int lane) {
    return lanes.get(lane).isUp;
  }

  public boolean wasAlone(Job job) {
    return lanes.get(job.lane()).wasAlone;
  }

  public List<Step> past(Job job) {
    return List.copyOf(lanes.get(job.lane()).past);
  }

  /** Adds a cluster while the machine has room, and takes one away when it is full. */
  public void sense(Machine machine) {
    hasMemory = machine.hasMemory();
    lanes.forEach(lane -> lane.looks++);
    int busy = working();
    if (isFixed || busy == 0 || most == 1) {
      return;
    }
    if (machine.isStarved() || machine.busy() > FULL_ABOVE) {
      limit = Math.max(1, Math.min(limit, busy - 1));
    } else if (machine.busy() < ROOM_BELOW && (machine.hasMemory() || up() > busy)) {
      limit = Math.max(limit, Math.min(most, busy + 1));
    }
    if (!machine.hasMemory()) {
      limit = Math.clamp(up(), 1, limit);
    }
    if (limit == 1 && tasks().anyMatch(Task.Try.class::isInstance)) {
      // Clusters that have long been idle may be what fills the machine: a service can come back
      // from a fault in a busy loop, and still pass the tests.
      dropIdle(MAX_IDLE_LOOKS);
    }
  }

  /** Gives up the idle clusters while only confirmations run, which never use an old cluster. */
  void dropIdleBesideConfirmations() {
    if (busy() > 0 && running().allMatch(it -> it.share() == Share.FINDINGS)) {
      dropIdle(0);
    }
  }

  private void dropIdle(int looks) {
    lanes.stream()
        .filter(it -> it.work.isEmpty() && it.looks >= looks)
        .forEach(it -> it.isUp = false);
  }

  /** From now on, there is one cluster at a time. Those that are up may have been spoilt. */
  public void keepOne() {
    most = 1;
    limit = 1;
    dropIdle(0);
  }

  /** From now on, each job gets a new cluster. */
  public void stopSharing() {
    sharesClusters = false;
  }

  boolean hasRoom() {
    return working() < limit && (hasSpare() || (busy() < limit && !isQuietDemanded()));
  }

  private int working() {
    return (int) running().filter(it -> !it.mostlyWaits()).count();
  }

  /** Returns true if one more job could work, although that may slow the others down. */
  boolean hasSpare() {
    return busy() < most && hasMemory && !isQuietDemanded();
  }

  private boolean isQuietDemanded() {
    return running().anyMatch(Work::isAlone);
  }

  /** Gives a job the idle cluster that suits it, or else a new one. */
  Job begin(Work work, boolean prefersSupervisors) {
    boolean adds = up() < limit || work.task() instanceof Task.Start;
    Lane lane =
        idle(each -> suits(each, work))
            .or(() -> idle(each -> each.isUp != adds))
            .or(() -> idle(_ -> true))
            .orElseThrow();
    boolean isFresh = !suits(lane, work);
    if (isFresh) {
      lane.isSupervised = work.isSupervised().orElse(prefersSupervisors);
      lane.past.clear();
    }
    lanes.forEach(other -> other.wasAlone &= other.work.isEmpty());
    lane.wasAlone = busy() == 0;
    lane.isUp = true;
    lane.work = Optional.of(work);
    return new Job(lanes.indexOf(lane), isFresh, lane.isSupervised, work.task());
  }

  /** Gives a job the cluster on which another has just ended, whatever state that is in. */
  Job resume(Job ended, Work work) {
    Lane lane = lanes.get(ended.lane());
    lane.isUp = true;
    lane.wasAlone = false;
    lane.work = Optional.of(work);
    return new Job(ended.lane(), false, lane.isSupervised, work.task());
  }

  private Optional<Lane> idle(Predicate<Lane> test) {
    return lanes.stream().filter(lane -> lane.work.isEmpty()).filter(test).findFirst();
  }

  private boolean suits(Lane lane, Work work) {
    return sharesClusters
        && lane.isUp
        && work.isSupervised().orElse(lane.isSupervised) == lane.isSupervised
        && switch (work.age()) {
          case ANY -> true;
          case UNHARMED -> lane.past.isEmpty();
          case NEW -> false;
        };
  }

  /** Ends a job. Its cluster is given up unless it can serve another. */
  Work end(Job job, List<Attempt> begun, long millis, boolean isKept) {
    Lane lane = lanes.get(job.lane());
    Work work = lane.work.orElseThrow();
    lane.work = Optional.empty();
    lane.looks = 0;
    lane.isUp = isKept && (most > 1 || up() == 1);
    begun.forEach(attempt -> lane.past.add(new Step(attempt, millis / begun.size())));
    if (begun.isEmpty() && !lane.past.isEmpty()) {
      Step last = lane.past.removeLast();
      lane.past.add(new Step(last.attempt(), last.millis() + millis));
    }
    lane.past.subList(0, Math.max(0, lane.past.size() - MAX_PAST)).clear();
    return work;
  }
}
