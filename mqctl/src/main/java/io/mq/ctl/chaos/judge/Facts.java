package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.drive.nemesis.Recovery;
import io.mq.ctl.chaos.drive.system.Obstacle;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.judge.InvariantChecker.Breach;
import io.mq.ctl.chaos.judge.Timeline.Leader;
import io.mq.ctl.chaos.store.EvidenceFile;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.store.SentMessages;
import io.mq.ctl.chaos.words.FaultSpan;
import io.mq.ctl.chaos.words.HeadlineText;
import io.mq.ctl.chaos.words.Wording;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.Operation;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What the folder of a run says: all that a {@link Rule} may know.
 *
 * @param history with the result of the workload's checker
 * @param events of the nodes, from which the timeline is made
 * @param faults the outcome of each fault, in the order of their ends
 */
public record Facts(
    RunFolder folder,
    HistoryVerdict history,
    Evidence evidence,
    List<JsonObject> events,
    Timeline timeline,
    Course.Plan plan,
    List<FaultOutcome> faults,
    DiskFindings disks,
    RaftFindings raft) {

  private static final int MAX_LEADERS = 10;

  /**
   * Reads a folder, and checks its history.
   *
   * @throws IOException if a file cannot be read
   */
  public static Facts read(RunFolder folder) throws IOException {
    Evidence evidence = EvidenceFile.read(folder);
    Course.Plan plan =
        evidence.last(Course.Plan.class).orElseThrow(() -> evidence.damaged("it has no plan"));
    HistoryVerdict history =
        HistoryVerdict.check(folder.history(), CheckSettings.DEFAULT.withMinimum(plan.minimum()));
    List<JsonObject> events = folder.readEvents();
    return new Facts(
        folder,
        history,
        evidence,
        events,
        Timeline.of(events, history.history().faults()),
        plan,
        evidence.all(FaultOutcome.class),
        DiskFindings.of(evidence),
        RaftFindings.read(folder));
  }

  /** Returns the breaches that the run has recorded, except for those that its states show. */
  List<Breach> otherBreaches() {
    List<InvariantChecker.Kind> shown = raft.breaches().stream().map(Breach::kind).toList();
    return evidence.all(Breach.class).stream().filter(it -> !shown.contains(it.kind())).toList();
  }

  /** Returns which rules of Raft were checked; empty if the nodes report too little for any. */
  public Optional<RaftCoverage> raftCoverage() {
    return raft.coverage(evidence);
  }

  /** Returns the names by which users know the nodes. */
  public NodeNames names() {
    return Course.Name.all(evidence.all(Course.Name.class));
  }

  /** Returns how people refer to the nodes, the keys and the times of this run. */
  public Wording wording() {
    return new Wording(history.history(), names(), SentMessages.started(events));
  }

  HeadlineText words() {
    return new HeadlineText(wording());
  }

  /** Returns the faults that had begun by some time. */
  List<FaultSpan> spansUntil(long nanos) {
    return spans().stream().filter(fault -> fault.fromNanos() <= nanos).toList();
  }

  /** Returns a text with the names of services in the place of n1 and n2. */
  public String named(String text) {
    return names().in(text);
  }

  /** Returns the result of the last wait for a recovery, if the run got that far. */
  public Optional<Recovery> recovery() {
    return evidence
        .last(Recovery.Healed.class)
        .map(Recovery.Healed::recovery)
        .map(
            known ->
                partialService()
                    .filter(_ -> known.hasStalled() && areAllUp())
                    .map(
                        words ->
                            new Recovery(
                                known.millis(), false, Optional.of(Obstacle.of(words)), false))
                    .orElse(known));
  }

  /**
   * Returns how long the system took to work again after the faults. With the user's tests, that is
   * until they passed again, less the usual time of a run. Empty if they were not seen to do so.
   */
  Optional<Long> recoveryMillis() {
    Optional<Long> ready = recovery().map(Recovery::millis);
    if (!isOfTests() || ready.isEmpty()) {
      return ready;
    }
    long healed = evidence.last(Recovery.Healed.class).orElseThrow().time();
    List<Operation> tests =
        history.history().operations().stream()
            .filter(it -> TestsWorkload.TEST.is(it) && TestEnd.of(it) != TestEnd.CANCELLED)
            .toList();
    Map<Boolean, List<Operation>> byPass =
        tests.stream().collect(Collectors.partitioningBy(it -> TestEnd.of(it) == TestEnd.PASSED));
    long failing =
        byPass.get(false).stream().mapToLong(Operation::endNanos).reduce(healed, Math::max);
    return byPass.get(true).stream()
        .filter(it -> it.endNanos() > failing && !TestsWorkload.runsOnce(history.history()))
        .min(Comparator.comparingLong(Operation::endNanos))
        .map(pass -> pass.endNanos() - shortestNanos(byPass.get(true), pass.topic()))
        .map(back -> Math.max(ready.get(), (Math.max(back, failing) - healed) / 1_000_000));
  }

  private static long shortestNanos(List<Operation> passes, String command) {
    return passes.stream()
        .filter(it -> it.topic().equals(command))
        .mapToLong(it -> it.endNanos() - it.callNanos())
        .min()
        .orElseThrow();
  }

  /**
   * Returns a text such as {@code add is acknowledged, but no read}, if anything was acknowledged
   * after the faults were cleared.
   */
  Optional<String> partialService() {
    long healed =
        evidence.last(Recovery.Healed.class).map(Recovery.Healed::time).orElse(Long.MAX_VALUE);
    Set<String> served = new TreeSet<>();
    Set<String> unserved = new TreeSet<>();
    history.history().operations().stream()
        .filter(each -> each.callNanos() >= healed)
        .forEach(
            each -> (each.outcome() == Operation.Outcome.OK ? served : unserved).add(each.f()));
    unserved.removeAll(served);
    return served.isEmpty()
        ? Optional.empty()
        : Optional.of(
            String.join(" and ", served)
                + (served.size() == 1 ? " is" : " are")
                + " acknowledged, but "
                + (unserved.isEmpty()
                    ? "no client gets all the answers that it needs"
                    : "no " + String.join(" or ", unserved)));
  }

  /** Returns when the last fault ended. A node that it had stopped is starting by then. */
  public long clearedNanos() {
    return history.history().faults().stream().mapToLong(FaultEvent::timeNanos).max().orElse(0);
  }

  /** Returns the result of the final reads, if the run got that far. */
  public Optional<Course.Drain> drained() {
    return evidence.last(Course.Drain.class);
  }

  /** Returns true if the user has ended the run early. */
  public boolean wasInterrupted() {
    return evidence.last(Course.Interrupt.class).isPresent();
  }

  /** Returns true if the history is one of the user's own tests. */
  public boolean isOfTests() {
    return TestsWorkload.wrote(history.history());
  }

  /** Counts the faults that had an effect, by kind. */
  public Map<String, Integer> effectiveFaults() {
    Map<String, Integer> counts = new LinkedHashMap<>();
    plan.faults().forEach(name -> counts.putIfAbsent(name, 0));
    faults.forEach(fault -> counts.merge(fault.name(), fault.hadEffect() ? 1 : 0, Integer::sum));
    return counts;
  }

  /** Returns the network faults whose traffic was counted, in the order of their beginnings. */
  List<FaultOutcome> counted() {
    return faults.stream()
        .filter(fault -> fault.traffic().isPresent())
        .sorted(Comparator.comparingLong(FaultOutcome::time))
        .toList();
  }

  /** Returns the faults that have acted, each from its beginning to its end. */
  List<FaultSpan> spans() {
    return FaultSpan.of(history.history().faults(), faults, evidence);
  }

  /** Returns true if a server has kept serving although it was stopped or paused. */
  boolean hasEscape() {
    return faults.stream().anyMatch(fault -> !fault.escape().isEmpty());
  }

  /** Returns a line for each leader in a period. A single node has no others to lead. */
  List<String> leaders(long from, long to) {
    List<Leader> all = timeline.nodes().size() == 1 ? List.of() : timeline.leadersDuring(from, to);
    List<String> lines = new ArrayList<>();
    all.stream().limit(MAX_LEADERS).map(Leader::describe).forEach(lines::add);
    if (all.size() > MAX_LEADERS) {
      lines.add("and " + (all.size() - MAX_LEADERS) + " more leaders");
    }
    return lines;
  }

  /** Returns true if each node answered at the end of the run. */
  boolean areAllUp() {
    return evidence.all(MissingNode.class).isEmpty();
  }
}
