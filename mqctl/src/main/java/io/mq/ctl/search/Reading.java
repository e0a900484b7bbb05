package io.mq.ctl.search;

import io.mq.ctl.chaos.RunResult;
import io.mq.ctl.chaos.evidence.Course;
import io.mq.ctl.chaos.evidence.Cued.FaultBegun;
import io.mq.ctl.chaos.evidence.Evidence;
import io.mq.ctl.chaos.evidence.ExitWatch.Exit;
import io.mq.ctl.chaos.evidence.FaultOutcome;
import io.mq.ctl.chaos.evidence.NodeWitness.MissingNode;
import io.mq.ctl.chaos.nemesis.Recovery;
import io.mq.ctl.chaos.tests.TestPlan;
import io.mq.ctl.chaos.verdict.ExitRules;
import io.mq.ctl.chaos.verdict.Facts;
import io.mq.ctl.chaos.verdict.Rules;
import io.mq.ctl.chaos.verdict.RunVerdict;
import io.mq.ctl.chaos.verdict.RunVerdict.Status;
import io.mq.ctl.chaos.workload.TestEnd;
import io.mq.ctl.chaos.workload.TestsWorkload;
import io.mq.ctl.chaos.workload.TestsWorkload.Phase;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.point.StableText;
import io.mq.ctl.search.Outcome.Kind;
import io.mq.shared.check.Verdict;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import io.mq.shared.history.Operation;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads a judged run as an answer to the question whether the system came back. */
final class Reading {

  private static final int LOG_LINES = 5;
  private static final int MAX_LOGS = 4;
  private static final int MAX_LINE = 200;
  private static final int MAX_NAMED = 4;

  /**
   * What is wrong with a system.
   *
   * @param clause follows "After db was killed, "
   * @param node whose log explains it best, if that is known
   * @param nanos when it began to show
   */
  private record Symptom(
      Kind kind, String text, String clause, Optional<String> node, long nanos) {}

  private final RunResult result;
  private final RunVerdict verdict;
  private final Facts facts;
  private final List<Service> services;
  private final List<Operation> tests;
  private final long lostMillis;

  /** Takes a run, during which mqctl did not get a processor for {@code lostMillis}. */
  Reading(RunResult result, List<Service> services, long lostMillis) throws IOException {
    this.lostMillis = lostMillis;
    this.result = result;
    this.verdict = result.verdict().without(Rules.MISSED_FAULT);
    this.facts = verdict.facts();
    this.services = services;
    this.tests = operations().filter(TestsWorkload.TEST::is).toList();
  }

  private Stream<Operation> operations() {
    return facts.history().history().operations().stream();
  }

  Evidence evidence() {
    return facts.evidence();
  }

  boolean isOk() {
    return verdict.status() == Status.OK;
  }

  String reason() {
    return verdict.reason();
  }

  Path folder() {
    return result.folder().path();
  }

  long endNanos() {
    return facts.evidence().last(Course.End.class).map(Course.End::time).orElse(0L);
  }

  /** Returns when the final reads of a built-in workload began, or else the end of the run. */
  long loadEndNanos() {
    return facts
        .evidence()
        .last(Recovery.Healed.class)
        .filter(_ -> tests.isEmpty())
        .map(healed -> healed.time() + healed.recovery().millis() * 1_000_000)
        .orElseGet(this::endNanos);
  }

  /** Returns true if the run reached its faults. */
  boolean hasFaults() {
    return !facts.faults().isEmpty();
  }

  /** Returns true if the system works at the end, so that it can serve another trial. */
  boolean isWell() {
    return verdict.status() != Status.VIOLATION
        && facts.recovery().filter(Recovery::succeeded).isPresent()
        && facts.evidence().last(Course.OwnFailure.class).isEmpty()
        && facts.faults().stream().allMatch(fault -> fault.escape().isEmpty())
        && (tests.isEmpty() || hasPassed(tests.getLast()));
  }

  /** Returns true if the system is not back, and nothing shows that it will stay that way. */
  boolean mayNeedLonger() {
    return !isWell()
        && exit().isEmpty()
        && wrongAssertion().isEmpty()
        && (facts.recovery().filter(Recovery::succeeded).isEmpty()
            || !hasFaults()
            || TestEnd.of(tests.getLast()) != TestEnd.FAILED);
  }

  private static boolean hasPassed(Operation test) {
    return TestEnd.of(test) == TestEnd.PASSED;
  }

  /** Returns the median time of the tests that passed; 0 for a built-in workload. */
  long usualMillis() {
    List<Long> millis =
        tests.stream()
            .filter(Reading::hasPassed)
            .map(test -> Math.max(1, millis(test.endNanos() - test.callNanos())))
            .sorted()
            .toList();
    return millis.isEmpty() ? 0 : millis.get((millis.size() - 1) / 2);
  }

  /** Returns when the system was first seen to be broken, since the start of the run. */
  long brokenMillis() {
    return millis(symptom().nanos());
  }

  /**
   * Returns why a run without faults allows no search, if so.
   *
   * @param needsProof whether its history must be conclusive, which that of a template cannot be
   */
  Optional<Outcome> obstacle(boolean needsProof) throws IOException {
    Optional<String> doubt =
        facts.history().report().verdict() instanceof Verdict.Undecided(String why) && needsProof
            ? Optional.of(why)
            : Optional.empty();
    if (isWell() && doubt.isEmpty()) {
      return Optional.empty();
    }
    if (verdict.status() != Status.VIOLATION) {
      String why = isWell() ? doubt.orElseThrow() : verdict.reason();
      return Optional.of(
          outcome(
              Kind.DOUBT, "", "The search cannot begin: " + sentence(why), Optional.empty(), 0));
    }
    Symptom symptom = symptom();
    String hint =
        symptom.node().isEmpty() && symptom.kind() == Kind.BROKEN && !tests.isEmpty()
            ? " The tests must pass again and again on the same cluster."
            : "";
    return Optional.of(
        outcome(
            symptom.kind() == Kind.WRONG ? Kind.WRONG : Kind.DOUBT,
            "",
            "Without any fault, " + sentence(symptom.clause()) + hint,
            symptom.node(),
            0));
  }

  /** Returns the outcome of the trial of a cell. */
  Outcome of(Cell cell, Service victim, Pace pace) throws IOException {
    String after = cell.outage().after(cell.service());
    Optional<String> hit = Optional.of(victim.node().toString());
    if (verdict.status() == Status.VIOLATION && (hasActed() || symptom().kind() == Kind.WRONG)) {
      Symptom symptom = symptom();
      String reason = (hasActed() ? after : "Before a fault") + ", " + sentence(symptom.clause());
      Outcome finding =
          outcome(
              symptom.kind(), symptom.text(), reason, symptom.node().or(() -> hit), brokenMillis());
      return symptom.kind() == Kind.BROKEN && exit().isEmpty() && wasStarved()
          ? finding.doubted(reason + " But the machine was too busy to time that.")
          : finding;
    }
    if (verdict.status() == Status.OK) {
      long millis = backMillis(pace);
      String time = Math.max(1, Math.ceilDiv(millis, 1_000)) + " s";
      String text = "back in " + time + (failures() == 0 ? "" : " (" + failures() + ")");
      String restarts =
          facts.evidence().all(Exit.class).stream()
              .filter(Exit::isRestarted)
              .map(
                  exit ->
                      " "
                          + name(exit.node())
                          + " exited and was started again by its restart policy.")
              .distinct()
              .collect(Collectors.joining());
      return outcome(
          Kind.BACK,
          text,
          after + ", the system was back in " + time + "." + restarts,
          hit,
          millis);
    }
    if (isWell() && hasFaults() && facts.faults().stream().allMatch(Reading::metNoTraffic)) {
      String reason = "No packet of " + cell.service() + " met the fault.";
      return outcome(Kind.IDLE, "no traffic", reason, hit, 0);
    }
    return outcome(
        Kind.DOUBT,
        "unclear",
        cell.name() + " proves nothing: " + sentence(verdict.reason()),
        hit,
        0);
  }

  /** Returns the finding of a run whose faults were moves, if it has one. */
  Optional<Outcome> afterMoves() throws IOException {
    boolean brokeBefore = !hasFaults() && !tests.isEmpty() && !isWell();
    if (verdict.status() != Status.VIOLATION && !brokeBefore) {
      return Optional.empty();
    }
    Symptom symptom = symptom();
    boolean isOfTime = List.of("NOT BACK", "HANGS", "STALLED").contains(symptom.text());
    if (isOfTime && wasStarved()) {
      return Optional.empty();
    }
    List<FaultBegun> faults = facts.evidence().all(FaultBegun.class);
    return Optional.of(
        outcome(
            symptom.kind(),
            symptom.text(),
            story(faults) + ", " + sentence(symptom.clause()),
            symptom.node().or(() -> faults.stream().flatMap(it -> it.nodes().stream()).findFirst()),
            millis(endNanos())));
  }

  private String story(List<FaultBegun> faults) {
    if (faults.isEmpty()) {
      return "Before the next fault";
    }
    if (faults.size() <= MAX_NAMED) {
      return faults.stream()
          .map(this::clause)
          .collect(Collectors.joining(", and then ", "After ", ""));
    }
    List<FaultBegun> aimed = faults.stream().filter(fault -> !fault.point().isEmpty()).toList();
    return "After %d faults, %d of them at points".formatted(faults.size(), aimed.size())
        + (aimed.isEmpty() ? "" : " (the last: " + clause(aimed.getLast()) + ")");
  }

  private String clause(FaultBegun fault) {
    return String.join(" and ", fault.nodes().stream().map(this::name).toList())
        + " "
        + Move.phrase(fault.name()).replaceFirst("^was", fault.nodes().size() > 1 ? "were" : "was")
        + (fault.point().isEmpty() ? "" : " before \"" + fault.point() + '"');
  }

  String symptomText() {
    return symptom().text();
  }

  /** Returns a text that is the same for runs that fail alike. A checker has only its kinds. */
  String signature() {
    Symptom symptom = symptom();
    return tests.isEmpty() && symptom.node().isEmpty()
        ? symptom.text()
        : StableText.of(symptom.text() + " " + symptom.clause());
  }

  /** Returns true if the test that decided the run may only have passed on an error of a disk. */
  boolean hasFailedOnDiskError() {
    List<Long> times =
        facts.history().history().faults().stream()
            .filter(fault -> Move.DISK_ERRORS.contains(fault.action()))
            .map(FaultEvent::timeNanos)
            .toList();
    return !times.isEmpty()
        && exit().isEmpty()
        && wrongAssertion().isEmpty()
        && trustedFailure().filter(test -> test.callNanos() <= times.getLast()).isPresent();
  }

  private Optional<Operation> trustedFailure() {
    return tests.stream()
        .filter(_ -> facts.history().history().header().options().containsKey(TestPlan.FRAGILE))
        .filter(test -> TestEnd.of(test) == TestEnd.FAILED)
        .filter(test -> !Phase.BEFORE.has(test) || test.equals(tests.getLast()))
        .findFirst();
  }

  private Optional<Symptom> wrongAnswer() {
    return trustedFailure()
        .map(test -> symptom(Kind.BROKEN, "TEST FAILS", says(test) + lastWords(test)));
  }

  /** Quotes the line of a test's output that most likely says what was wrong. */
  private static String lastWords(Operation test) {
    List<String> lines = String.valueOf(test.error()).lines().skip(1).toList().reversed();
    return lines.stream()
        .filter(line -> line.toLowerCase(Locale.ROOT).matches(".*(assert|error|expected).*"))
        .findFirst()
        .or(() -> lines.stream().findFirst())
        .map(line -> ": \"" + cut(line.strip()).replace('"', '\'') + '"')
        .orElse("");
  }

  private boolean wasStarved() {
    return Recovery.isStarved(lostMillis, millis(endNanos()));
  }

  private boolean hasActed() {
    return facts.faults().stream().anyMatch(FaultOutcome::hasActed);
  }

  private static boolean metNoTraffic(FaultOutcome fault) {
    return fault.traffic().isPresent() && !fault.hasActed() && fault.doubt().isEmpty();
  }

  /** Returns when the last fault ended. A node that it had stopped is starting by then. */
  private long healedNanos() {
    return facts.history().history().faults().stream()
        .mapToLong(FaultEvent::timeNanos)
        .max()
        .orElse(0);
  }

  /** The time that the passing test would have taken anyway is not part of the outage. */
  private long backMillis(Pace pace) {
    return tests.isEmpty()
        ? facts
            .evidence()
            .last(Recovery.Healed.class)
            .map(healed -> millis(healed.time() - healedNanos()) + healed.recovery().millis())
            .orElse(0L)
        : Math.max(0, millis(tests.getLast().endNanos() - healedNanos()) - pace.usualMillis());
  }

  private long failures() {
    return tests.isEmpty()
        ? operations().filter(each -> each.outcome() != Operation.Outcome.OK).count()
        : tests.stream()
            .filter(test -> !Phase.BEFORE.has(test) && !hasPassed(test))
            .filter(test -> TestEnd.of(test) != TestEnd.CANCELLED)
            .count();
  }

  private Symptom symptom() {
    return wrongAssertion()
        .or(this::exit)
        .or(this::hang)
        .or(this::wrongAnswer)
        .or(this::absence)
        .orElseGet(this::otherViolation);
  }

  private Optional<Symptom> wrongAssertion() {
    return facts.history().report().violations().stream()
        .filter(each -> each.kind().name().equals("ASSERTION_FAILED"))
        .findFirst()
        .map(each -> symptom(Kind.WRONG, "ASSERTION FAILS", named(each.explanation())));
  }

  private Optional<Symptom> exit() {
    return facts.evidence().all(Exit.class).stream()
        .filter(exit -> !exit.isRestarted())
        .min(Comparator.comparingLong(Exit::time))
        .map(
            exit ->
                new Symptom(
                    Kind.BROKEN,
                    name(exit.node()) + " EXITS",
                    named(ExitRules.explain(exit)),
                    Optional.of(exit.node()),
                    exit.time()));
  }

  private Optional<Symptom> hang() {
    return tests.stream()
        .filter(test -> TestEnd.of(test) == TestEnd.HUNG)
        .findFirst()
        .map(test -> symptom(Kind.BROKEN, "HANGS", says(test)));
  }

  private Optional<Symptom> absence() {
    String limit = facts.history().history().header().options().get(TestsWorkload.BACK_WITHIN);
    if (limit == null || (tests.isEmpty() && !facts.history().report().violations().isEmpty())) {
      return Optional.empty();
    }
    if (facts.recovery().filter(recovery -> !recovery.succeeded()).isPresent()) {
      Optional<String> node =
          facts.evidence().all(MissingNode.class).stream().map(MissingNode::node).findFirst();
      String clause =
          node.map(id -> name(id) + " was not ready within " + limit)
              .orElse(
                  "the system was not back within "
                      + limit
                      + ": "
                      + named(facts.recovery().get().problem()));
      return Optional.of(new Symptom(Kind.BROKEN, "NOT BACK", clause, node, healedNanos()));
    }
    return tests.stream()
        .reduce((_, later) -> later)
        .filter(last -> Phase.AFTER.has(last) && !hasPassed(last))
        .map(
            last ->
                symptom(
                    Kind.BROKEN,
                    "NOT BACK",
                    says(last) + " and did not pass again within " + limit));
  }

  /**
   * Too few passes, a failed command of a template, or whatever the checker of a workload finds.
   */
  private Symptom otherViolation() {
    String kind = verdict.kinds().stream().findFirst().orElse("FAILS");
    String clause =
        named(
            facts.history().report().violations().stream()
                .findFirst()
                .map(each -> each.explanation())
                .orElse(verdict.reason()));
    boolean hasLimit =
        facts.history().history().header().options().containsKey(TestsWorkload.BACK_WITHIN);
    return switch (kind) {
      case "TEST_FAILED" -> symptom(Kind.BROKEN, hasLimit ? "UNAVAILABLE" : "TEST FAILS", clause);
      case "UNAVAILABLE", "STALLED", "FAILS" -> symptom(Kind.BROKEN, kind, clause);
      default -> symptom(Kind.WRONG, kind.replace('_', ' '), clause);
    };
  }

  private Symptom symptom(Kind kind, String text, String clause) {
    long nanos =
        facts.faults().stream().mapToLong(FaultOutcome::time).min().orElse(0)
            + facts.plan().durationMillis() * 1_000_000;
    return new Symptom(kind, text, clause, Optional.empty(), nanos);
  }

  private static String says(Operation test) {
    return "the test \"" + test.topic() + "\" " + TestEnd.describe(test);
  }

  private Outcome outcome(Kind kind, String text, String reason, Optional<String> node, long millis)
      throws IOException {
    boolean isGood = kind == Kind.BACK || kind == Kind.IDLE;
    return new Outcome(
        kind,
        text,
        reason,
        isGood ? List.of() : details(node),
        result.folder().path().getFileName().toString(),
        Json.parse(Files.readString(result.folder().verdict())).object("run").text("command"),
        failures(),
        millis,
        facts.evidence().all(Course.FailedCase.class).stream()
            .collect(
                Collectors.toMap(Course.FailedCase::name, Course.FailedCase::runs, Math::max)));
  }

  /** Returns the last lines of the services that have logged any, and what the verdict rests on. */
  private List<String> details(Optional<String> first) {
    List<String> lines = new ArrayList<>();
    services.stream()
        .sorted(Comparator.comparing(each -> !first.equals(Optional.of(each.node().toString()))))
        .map(this::lastLines)
        .filter(log -> !log.isEmpty())
        .limit(MAX_LOGS)
        .forEach(lines::addAll);
    List<String> output =
        tests.stream()
            .filter(test -> !hasPassed(test) && TestEnd.of(test) != TestEnd.CANCELLED)
            .reduce((_, later) -> later)
            .map(test -> String.valueOf(test.error()).lines().skip(1).toList())
            .orElse(List.of());
    output.stream()
        .skip(Math.max(0, output.size() - LOG_LINES))
        .forEach(line -> lines.add("test | " + cut(line)));
    if (tests.isEmpty()) {
      verdict.evidence().stream().limit(2 * LOG_LINES).map(this::named).forEach(lines::add);
    }
    return lines;
  }

  private List<String> lastLines(Service service) {
    return new NodeLog(result.folder().logs().resolve(service.node() + ".log"))
        .tail(0, LOG_LINES).stream().map(line -> service.name() + " | " + cut(line)).toList();
  }

  private String name(String node) {
    return services.stream()
        .filter(each -> each.node().toString().equals(node))
        .map(Service::name)
        .findFirst()
        .orElse(node);
  }

  private String named(String text) {
    return facts.named(text);
  }

  private static String cut(String line) {
    return line.codePointCount(0, line.length()) <= MAX_LINE
        ? line
        : line.substring(0, line.offsetByCodePoints(0, MAX_LINE)) + "...";
  }

  private static String sentence(String text) {
    return text.endsWith(".") ? text : text + ".";
  }

  private static long millis(long nanos) {
    return nanos / 1_000_000;
  }
}
