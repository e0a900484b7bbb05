package io.mq.ctl.search.drive;

import io.mq.ctl.chaos.drive.nemesis.Healing;
import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.Cued.FaultBegun;
import io.mq.ctl.chaos.events.Cued.FaultMissed;
import io.mq.ctl.chaos.events.Cued.PointReached;
import io.mq.ctl.chaos.events.DiskEvents;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.faults.OutagePart.Returns;
import io.mq.ctl.chaos.judge.Cause;
import io.mq.ctl.chaos.judge.Causes;
import io.mq.ctl.chaos.judge.Doubt;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.Occasion;
import io.mq.ctl.chaos.judge.Rules;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.judge.ServiceErrors;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.chaos.words.InvalidAnswers;
import io.mq.ctl.chaos.words.RaftText;
import io.mq.ctl.chaos.words.VerdictText;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.os.point.Point;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Quote;
import io.mq.ctl.search.model.Remark.Why;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.check.Verdict;
import io.mq.shared.history.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports a judged run to the loop, as values. Its verdict and its symptom are those of the trial.
 */
public final class Reading {

  /** Words a run after all its values are known. */
  public interface Quoter {
    Quote quote(RunResult run, Task.Script script, Result values) throws IOException;
  }

  private static final int MAX_UNDER_WAY = 8;

  private final RunResult result;
  private final RunVerdict verdict;
  private final Optional<Symptom> symptom;
  private final Task.Script script;
  private final Quoter quoter;
  private final Facts facts;
  private final Layout layout;
  private final List<Move> moves;

  private final Optional<Pace> pace;
  private final List<Operation> tests;
  private final Result.Faults faults;
  private final long lostMillis;
  private final Outcome outcome;

  /**
   * Takes a run of some moves.
   *
   * @param pace empty before the first run has passed
   * @param lostMillis in which mqctl did not get a processor
   */
  public Reading(
      RunResult result,
      Layout layout,
      Task.Script script,
      Optional<Pace> pace,
      long lostMillis,
      Quoter quoter) {

    RunVerdict judged = result.verdict().without(Rules.MISSED_FAULT, Rules.UNEXPLAINED_FAILURE);
    // A search begins with a run without faults, which proves that a single outage is needed.
    List<FaultSpan> earlier = judged.earlierFaults();
    boolean isOneOutage =
        script.moves().size() == 1
            && script.moves().getFirst().isWhole()
            && judged.occasion() instanceof Occasion.Preceded;
    this.verdict = isOneOutage ? judged.needing(earlier) : judged;
    this.result = result.with(verdict);
    this.symptom = new VerdictText(verdict).symptom();
    this.script = script;
    this.quoter = quoter;
    this.facts = verdict.facts();
    this.layout = layout;
    this.moves = script.moves();
    this.pace = pace;
    this.lostMillis = lostMillis;
    this.tests = facts.operations().stream().filter(TestsWorkload.TEST::is).toList();

    this.faults = faults();
    this.outcome = moves.isEmpty() ? withoutFaults() : afterFaults();
  }

  Outcome outcome() {
    return outcome;
  }

  /** Returns true if the system works at the end, so that it can serve another trial. */
  boolean isWell() {
    return (tests.isEmpty() || TestEnd.PASSED.has(tests.getLast()))
        && verdict.status() != Status.VIOLATION
        && facts.recovery().filter(Recovery::succeeded).isPresent()
        && facts.evidence().last(Course.OwnFailure.class).isEmpty()
        && facts.faults().stream().allMatch(fault -> fault.escape().isEmpty());
  }

  /** Returns everything, with what only the cluster can tell; see {@link Result}. */
  public Result result(boolean keepFailing, List<String> ended, List<String> empty)
      throws IOException {
    Evidence evidence = facts.evidence();
    long endNanos = evidence.last(Course.End.class).map(Course.End::time).orElse(0L);
    long loadEndNanos =
        evidence
            .last(Recovery.Healed.class)
            .filter(_ -> tests.isEmpty())
            .map(healed -> healed.time() + healed.recovery().millis() * 1_000_000)
            .orElse(endNanos);
    Result values =
        new Result(
            outcome,
            isWell(),
            Healing.isStarved(lostMillis, millis(endNanos)),
            millis(endNanos),
            faults,
            new Result.Tests(
                usualMillis(),
                afterSetup()
                    .mapToLong(test -> millis(test.endNanos() - test.callNanos()))
                    .max()
                    .orElse(0),
                (int) afterSetup().count(),
                evidence.all(Course.FailedCase.class).stream()
                    .collect(
                        Collectors.toMap(
                            Course.FailedCase::name, Course.FailedCase::runs, Math::max)),
                evidence.all(SeenFailure.class),
                keepFailing,
                evidence.last(Course.SharedReports.class).isPresent(),
                evidence.last(Course.FailedRuns.class).orElse(Course.FailedRuns.NONE),
                evidence.last(Course.Asked.class).orElse(Course.Asked.NONE)),
            new Result.Sights(
                evidence.all(PointReached.class),
                evidence.last(Cued.PointsCutOff.class).isPresent(),
                starts(),
                readyNanos(),
                loadEndNanos,
                facts.timeline().leaders().stream()
                        .filter(it -> it.toNanos() == Long.MAX_VALUE)
                        .count()
                    == 1,
                ended,
                empty,
                Reach.of(evidence, layout)),
            new SideEvidence(result.folder(), facts, moves).read(outcome.symptom().isPresent()));
    return values.with(outcome.quoting(quoter.quote(result, script, values)));
  }

  /** A server may talk long before it serves, if only to say that it is starting. */
  private List<Result.Start> starts() {
    List<Operation> served =
        facts.operations().stream()
            .filter(it ->
                tests.isEmpty() ? it.outcome() == Operation.Outcome.OK : TestEnd.PASSED.has(it))
            .toList();
    return facts.evidence().all(DiskEvents.LastCalls.class).stream()
        .filter(end -> end.trail().isOfEnd())
        .map(end ->
            new Result.Start(
                end.node(),
                end.time(),
                served.stream()
                    .filter(it -> it.callNanos() > end.time())
                    // What the node does for that request or test is already its work.
                    .mapToLong(Operation::callNanos)
                    .min()
                    .orElse(end.time())))
        .toList();
  }

  private long readyNanos() {
    return tests.isEmpty()
        ? facts.operations().stream().mapToLong(Operation::callNanos).min().orElse(0)
        : tests.stream().filter(Phase.BEFORE::has).mapToLong(Operation::endNanos).max().orElse(0);
  }

  /** A move that strikes several times has begun with the first of them. */
  private Result.Faults faults() {
    List<FaultBegun> all = facts.evidence().all(FaultBegun.class);
    Map<Integer, FaultBegun> begun = new LinkedHashMap<>();
    for (FaultBegun it : all) {
      int move = script.moveOf(it.index());
      begun.putIfAbsent(
          move,
          new FaultBegun(
              it.time(), it.injected(), move, it.name(), it.nodes(), it.point(), it.near()));
    }
    List<FaultMissed> missed =
        facts.evidence().all(FaultMissed.class).stream()
            .map(it ->
                new FaultMissed(it.time(), script.moveOf(it.index()), it.wasArmed(), it.reason()))
            .toList();
    List<FaultBegun> firsts = List.copyOf(begun.values());
    long timesOfLast =
        all.stream().filter(it -> script.moveOf(it.index()) == firsts.getLast().index()).count();
    return new Result.Faults(
        firsts,
        missed,
        facts.faults().stream().anyMatch(FaultOutcome::hasActed),
        (int) timesOfLast);
  }

  /**
   * Returns true if the reads before the load have found more than the adds before them explain.
   */
  boolean hasFoundData() {
    List<Operation> setup =
        facts.operations().stream().filter(it -> it.process().startsWith("setup")).toList();
    long adds = setup.stream().filter(it -> !it.f().endsWith("read")).count();
    return setup.stream()
        .filter(it -> it.outcome() == Operation.Outcome.OK && it.f().endsWith("read"))
        .map(Operation::result)
        .anyMatch(found ->
            found instanceof List<?> elements
                ? elements.size() > adds
                : found instanceof Number sum && Math.abs(sum.longValue()) > adds);
  }

  private Stream<Operation> afterSetup() {
    return tests.stream()
        .filter(test -> !Phase.BEFORE.has(test) && TestEnd.of(test) != TestEnd.CANCELLED);
  }

  /** Returns the median time of the tests that passed; 0 for a built-in workload. */
  long usualMillis() {
    List<Long> millis =
        tests.stream()
            .filter(TestEnd.PASSED::has)
            .map(test -> Math.max(1, millis(test.endNanos() - test.callNanos())))
            .sorted()
            .toList();
    return millis.isEmpty() ? 0 : millis.get((millis.size() - 1) / 2);
  }

  /**
   * The rules doubt a run without faults, so only its history counts. A template's proves nothing.
   */
  private Outcome withoutFaults() {
    if (symptom.isPresent()) {
      return failed();
    }
    boolean isInDoubt =
        facts.history().report().verdict() instanceof Verdict.Undecided
            && layout.load() != Layout.Load.TEMPLATE;
    return isWell() && !isInDoubt ? outcome(Outcome.Kind.BACK, 0) : unclear();
  }

  private Outcome afterFaults() {
    if (symptom.isPresent()) {
      return failed();
    }
    if (verdict.status() == Status.OK) {
      return outcome(Outcome.Kind.BACK, backMillis());
    }
    if (hasLostFiles()) {
      return idle(Why.NO_VOLUME);
    }
    if (!isWell() || faults.begun().isEmpty()) {
      return unclear();
    }
    if (!faults.haveActed() && moves.getLast().outage().status().isPresent()) {
      return idle(Why.NO_REQUEST);
    }
    return facts.faults().stream().allMatch(Reading::metNoTraffic)
        ? idle(Why.NO_TRAFFIC)
        : unclear();
  }

  /** Returns true if the rules have voided a violation, because a new container began empty. */
  private boolean hasLostFiles() {
    return moves.getLast().outage().has(Returns.WITH_ONLY_VOLUMES)
        && verdict.worst().orElse(null) instanceof Doubt.Distorted;
  }

  private Outcome idle(Why why) {
    return outcome(Outcome.Kind.IDLE, 0).remarking(why.about(""));
  }

  private Outcome failed() {
    return outcome(Outcome.Kind.FAILED, 0).signed(lines());
  }

  private Outcome unclear() {
    List<String> signature = new ArrayList<>(lines());
    signature.add("unclear: " + verdict.code());
    return outcome(Outcome.Kind.DOUBT, 0).signed(signature);
  }

  private List<String> lines() {
    return Causes.of(verdict, new EntryNames(layout)).stream().map(Cause::line).toList();
  }

  /**
   * A fault of the network reports both ends of its links, so a named node is taken at its word.
   */
  private List<String> victims(FaultBegun fault) {
    return layout.services().stream()
        .filter(each -> each.selector().equals(moves.get(fault.index()).nodes()))
        .findFirst()
        .map(each -> List.of(each.node()))
        .orElse(fault.nodes());
  }

  private static boolean metNoTraffic(FaultOutcome fault) {
    return fault.traffic().isPresent() && !fault.hasActed() && fault.doubt().isEmpty();
  }

  /** The time that the passing test would have taken anyway is not part of the outage. */
  private long backMillis() {
    if (tests.isEmpty() || TestsWorkload.runsOnce(facts.history().history())) {
      return facts
          .evidence()
          .last(Recovery.Healed.class)
          .map(healed -> millis(healed.time() - facts.clearedNanos()) + healed.recovery().millis())
          .orElse(0L);
    }
    return Math.max(
        0,
        millis(firstUndisturbed().endNanos() - facts.clearedNanos())
            - pace.map(Pace::usualMillis).orElse(0L));
  }

  /**
   * Returns the run by which the system was back. That is the last one, unless it had to wait its
   * turn behind a run of a slow suite which passed, and then took no longer than usual. Nor is it a
   * second pass after the faults, which only ends a wait for lost work.
   */
  private Operation firstUndisturbed() {
    Operation last = tests.getLast();
    long tookMillis = millis(last.endNanos() - last.callNanos());
    boolean isUsual =
        pace.filter(it -> it.outlastsOutage() && tookMillis < it.usualMillis() * 5 / 4).isPresent();
    Operation before = tests.get(Math.max(0, tests.size() - 2));
    boolean wasBack = TestEnd.PASSED.has(before) && before.endNanos() > facts.clearedNanos();
    return wasBack && (isUsual || Phase.AFTER.has(before)) ? before : last;
  }

  private long failures() {
    if (moves.isEmpty() && !tests.isEmpty()) {
      // A run that waits for another to release a lock fails only before its first pass. One that
      // has lost a connection to its own cluster was not disturbed by another run.
      return tests.stream()
          .map(TestEnd::of)
          .filter(
              end -> !Set.of(TestEnd.PASSED, TestEnd.CANCELLED, TestEnd.UNREACHABLE).contains(end))
          .count();
    }
    return tests.isEmpty()
        ? facts.operations().stream().filter(each -> each.outcome() != Operation.Outcome.OK).count()
        : afterSetup().filter(test -> !TestEnd.PASSED.has(test)).count();
  }

  private Outcome outcome(Outcome.Kind kind, long backMillis) {
    Outcome.Run run =
        new Outcome.Run(
            result.folder().path().getFileName().toString(),
            faults.begun().stream().flatMap(it -> victims(it).stream()).toList(),
            leads(),
            Optional.empty(),
            new Outcome.Notes(
                RaftText.advice(facts).isPresent() || InvalidAnswers.describe(facts).isPresent(),
                new ServiceErrors(facts).lasting(),
                facts.evidence().all(Cued.Stormed.class),
                verdict.occasion() == Occasion.Plain.NO_FAULT));
    return new Outcome(kind, symptom, run, failures(), backMillis);
  }

  private List<Outcome.Lead> leads() {
    List<Outcome.Lead> leads = new ArrayList<>();
    if (!faults.begun().isEmpty() && (symptom.isPresent() || failures() > 0)) {
      FaultBegun last = faults.begun().getLast();
      for (String node : victims(last)) {
        Stream.concat(last.near().orElse(List.of()).stream(), underWay(last, node))
            .distinct()
            .forEach(point ->
                leads.add(new Outcome.Lead(moves.get(last.index()).outage(), node, point)));
      }
    }
    return leads;
  }

  /**
   * Returns the messages that a node first sent after an outage at no point had begun. They belong
   * to the requests that met the outage, if it struck before the tests had used the node.
   */
  private Stream<String> underWay(FaultBegun fault, String node) {
    if (tests.isEmpty() || fault.near().isEmpty()) {
      return Stream.empty();
    }
    return facts.evidence().all(PointReached.class).stream()
        .filter(it -> it.node().equals(node) && it.point().kind() == Point.Kind.MESSAGE)
        .filter(it -> it.time() > fault.time())
        .sorted(Comparator.comparingLong(PointReached::time))
        .map(it -> it.point().name())
        .limit(MAX_UNDER_WAY);
  }

  private static long millis(long nanos) {
    return nanos / 1_000_000;
  }
}
