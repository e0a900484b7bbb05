package io.mq.ctl.search.drive;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.LogEvents.BugLine;
import io.mq.ctl.chaos.events.LogEvents.NewError;
import io.mq.ctl.chaos.events.LogLine.Severity;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.chaos.judge.TestSymptom;
import io.mq.ctl.chaos.judge.tests.Quote;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.support.ErrorCause;
import io.mq.shared.history.Operation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Lists everything that was wrong in a trial, in the lines that a team accepts. A verdict names
 * only the worst, and accepting that would hide the rest.
 *
 * <p>Teams keep these lines in their repositories, so a later release must write the same ones.
 * They consist of a label and the system's own words, without times, limits or the advice of mqctl.
 */
final class Signature {

  private static final Set<String> TOLD_IN_DETAIL =
      Set.of("TEST_FAILED", "ASSERTION_FAILED", "EXITED", "BUG_LOGGED");
  private static final Set<String> OF_TESTS = Set.of("NOT BACK", "TEST FAILS", "HANGS");

  private final RunVerdict verdict;
  private final Facts facts;
  private final Layout layout;
  private final List<Operation> ended;
  private final SortedSet<String> lines = new TreeSet<>();

  private Signature(RunVerdict verdict, Layout layout) {
    this.verdict = verdict;
    this.facts = verdict.facts();
    this.layout = layout;
    ended = facts.endedTests();
  }

  /** Returns the lines of a violation, or the wrong answers in a run that is none. */
  static List<String> of(RunVerdict verdict, Layout layout) {
    Signature signature = new Signature(verdict, layout);
    verdict.symptom().ifPresent(signature::addViolations);
    signature.addWrongAnswers();
    return signature.lines.stream().map(signature::withDeadThread).toList();
  }

  /**
   * A test says the same of all bugs that leave a service running but deaf. An exception that has
   * ended one of its threads tells them apart. One that was handled comes and goes by chance.
   */
  private String withDeadThread(String line) {
    Optional<ErrorCause> death =
        facts.evidence().all(NewError.class).stream()
            .filter(it -> it.severity() == Severity.UNCAUGHT)
            .min(Comparator.comparingLong(NewError::time))
            .map(it -> ErrorCause.ofReport(it.line(), List.of(it.place())));
    return death.isPresent() && OF_TESTS.stream().anyMatch(line::startsWith)
        ? line + " " + stable("[" + death.get().asEarlier() + "]")
        : line;
  }

  private void addViolations(Symptom symptom) {
    List<Exit> exits =
        facts.evidence().all(Exit.class).stream().filter(it -> !it.isRestarted()).toList();
    exits.forEach(this::addExit);
    verdict.kinds().stream()
        .filter(kind -> !TOLD_IN_DETAIL.contains(kind))
        .forEach(kind -> lines.add(kind.replace('_', ' ')));
    facts.history().report().violations().stream()
        .filter(it -> TestsWorkload.ASSERT.is(it.operations().getFirst()))
        .forEach(it -> lines.add("ASSERTION FAILS: " + portable(it.topic())));
    List<BugLine> bugs = facts.evidence().all(BugLine.class);
    bugs.forEach(it -> lines.add(service(it.node()) + " LOGS A BUG: " + stable(it.words())));
    // A trial ends at either, so it is chance what else is missing or failing at that moment.
    if (exits.isEmpty() && bugs.isEmpty()) {
      facts.evidence().all(MissingNode.class).stream()
          .filter(it -> !it.isExcused())
          .forEach(it -> lines.add("NOT BACK: " + service(it.node()) + " is not ready"));
      addTests(symptom);
    }
    if (lines.isEmpty() || symptom.kind() == Symptom.Kind.UNAVAILABLE) {
      lines.add(symptom.label());
    }
  }

  private void addExit(Exit exit) {
    lines.add(
        service(exit.node())
            + " EXITS"
            + (exit.code() == Exit.UNKNOWN ? "" : " with " + exit.code())
            + exit.cause().map(words -> ": " + stable(words)).orElse(""));
  }

  /** It is chance which of some equal nodes fails first. */
  private String service(String node) {
    return layout.hasOneProgram() && layout.services().size() > 1
        ? "a node"
        : layout.service(node).group();
  }

  private void addTests(Symptom symptom) {
    boolean isAnswer =
        symptom.kind() == Symptom.Kind.TEST_FAILS
            || symptom.kind() == Symptom.Kind.LOST_WORK
            || symptom.kind().isWrongResult();
    // It is also chance which run is the first to miss a share of availability.
    facts.history().report().violations().stream()
        .filter(_ -> symptom.kind() != Symptom.Kind.UNAVAILABLE)
        .map(it -> it.operations().getFirst())
        .filter(TestsWorkload.TEST::is)
        .forEach(test -> addTest(test, isAnswer || !Phase.AFTER.has(test)));
    ended.reversed().stream()
        .limit(1)
        .filter(test -> Phase.AFTER.has(test) && TestEnd.of(test) != TestEnd.PASSED)
        .forEach(test -> addTest(test, isAnswer));
  }

  private void addTest(Operation test, boolean isAnswer) {
    String command = layout.load() == Layout.Load.TEMPLATE ? test.topic() : "";
    if (TestEnd.of(test) == TestEnd.HUNG) {
      lines.add(Outcome.line("HANGS", command, ""));
      return;
    }
    String label = isAnswer ? "TEST FAILS" : "NOT BACK";
    boolean isLatest =
        ended.stream()
            .filter(it -> it.topic().equals(test.topic()) && it.op() > test.op())
            .allMatch(it -> Set.of(TestEnd.PASSED, TestEnd.HUNG).contains(TestEnd.of(it)));
    List<String> cases =
        facts.evidence().all(Course.CaseQuote.class).stream()
            .filter(it -> it.command().equals(test.topic()) && it.isLatest() == isLatest)
            .map(it -> line(label, it.name(), it.quote()))
            .toList();
    lines.addAll(cases.isEmpty() ? List.of(line(label, command, words(test))) : cases);
  }

  private String words(Operation test) {
    return TestSymptom.quote(test, facts)
        .or(() ->
            facts.evidence().all(Course.TestExit.class).stream()
                .filter(it -> it.op() == test.op())
                .map(it -> Quote.ofExit(it.code()))
                .findFirst())
        .orElse("");
  }

  /** A wrong answer during the outage is another bug than the failure that follows it. */
  private void addWrongAnswers() {
    List<String> known = new ArrayList<>(lines);
    facts.evidence().all(SeenFailure.class).stream()
        .filter(it -> it.sign().isAnswered())
        .flatMap(it -> it.names().stream().map(name -> line("", name, it.key())))
        .filter(words -> known.stream().noneMatch(it -> it.endsWith(words)))
        .forEach(words -> lines.add("wrong answer" + words));
  }

  private static String line(String label, String name, String words) {
    return Outcome.line(label, portable(name), portable(words));
  }

  private static String stable(String words) {
    return StableText.ofFailure(portable(words));
  }

  /** Replaces the folders that differ between two checkouts or machines. */
  private static String portable(String text) {
    String result = replaced(text, Path.of("").toAbsolutePath().toString(), ".");
    result =
        replaced(
            result,
            Optional.ofNullable(System.getenv("XDG_STATE_HOME")).orElse(""),
            "~/.local/state");
    return replaced(result, System.getProperty("user.home"), "~");
  }

  private static String replaced(String text, String folder, String name) {
    return folder.length() < 2
        ? text
        : text.replaceAll("(?<![\\w.])" + Pattern.quote(folder) + "(?![\\w.-])", name);
  }
}
