package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.LogEvents.BugLine;
import io.mq.ctl.chaos.events.LogEvents.NewError;
import io.mq.ctl.chaos.events.LogLine.Severity;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.judge.Cause.Label;
import io.mq.ctl.chaos.judge.tests.Quote;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.support.ErrorCause;
import io.mq.shared.history.Operation;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Lists everything that was wrong in a run. A verdict names only the worst, and accepting that
 * would hide the rest.
 */
public final class Causes {

  /** How a cause names what may differ between two runs. By default, all nodes are alike. */
  public interface Names {
    default String service(String node) {
      return "a node";
    }

    /** Returns the name of a command of the user, or nothing if there is only one. */
    default String command(String name) {
      return name;
    }

    /** Returns a program's own words without the folders of this machine. */
    default String portable(String text) {
      return text;
    }
  }

  private static final Set<String> TOLD_IN_DETAIL =
      Set.of("TEST_FAILED", "ASSERTION_FAILED", "EXITED", "BUG_LOGGED");

  private final RunVerdict verdict;
  private final Facts facts;
  private final Names names;
  private final List<Operation> ended;
  private final SortedMap<String, Cause> byLine = new TreeMap<>();

  private Causes(RunVerdict verdict, Names names) {
    this.verdict = verdict;
    this.facts = verdict.facts();
    this.names = names;
    ended = facts.endedTests();
  }

  /** Returns the causes of a violation, or the wrong answers in a run that is none. */
  public static List<Cause> of(RunVerdict verdict, Names names) {
    Causes causes = new Causes(verdict, names);
    verdict.symptom().ifPresent(causes::addViolations);
    causes.addWrongAnswers();
    return causes.byLine.values().stream().map(causes::withDeadThread).toList();
  }

  /**
   * Returns what a violation has broken, and nothing for another verdict. Other faults make a test
   * print other orders and keys, so this leaves out all words.
   */
  public static List<Cause> broken(RunVerdict verdict) {
    Causes causes = new Causes(verdict, new Names() {});
    verdict.symptom().ifPresent(causes::addViolations);
    return causes.byLine.values().stream().map(Cause::withoutWords).toList();
  }

  private void add(Cause cause) {
    byLine.put(cause.line(), cause);
  }

  /**
   * A test says the same of all bugs that leave a service running but deaf. An exception that has
   * ended one of its threads tells them apart. One that was handled comes and goes by chance.
   */
  private Cause withDeadThread(Cause cause) {
    Optional<ErrorCause> death =
        facts.evidence().all(NewError.class).stream()
            .filter(it -> it.severity() == Severity.UNCAUGHT)
            .min(Comparator.comparingLong(NewError::time))
            .map(it -> ErrorCause.ofReport(it.line(), List.of(it.place())));
    return death.isPresent()
            && cause instanceof Cause.Failed failed
            && failed.label() != Label.WRONG_ANSWER
        ? new Cause.Failed(
            failed.label(),
            failed.test(),
            failed.words(),
            stable("[" + death.get().asEarlier() + "]"))
        : cause;
  }

  private void addViolations(Symptom symptom) {
    List<Exit> exits =
        facts.evidence().all(Exit.class).stream().filter(it -> !it.isRestarted()).toList();
    exits.forEach(this::addExit);
    verdict.kinds().stream()
        .filter(kind -> !TOLD_IN_DETAIL.contains(kind))
        .forEach(kind -> add(new Cause.Named(kind.replace('_', ' '))));
    facts.history().report().violations().stream()
        .filter(it -> TestsWorkload.ASSERT.is(it.operations().getFirst()))
        .forEach(it -> add(new Cause.Assertion(names.portable(it.topic()))));
    List<BugLine> bugs = facts.evidence().all(BugLine.class);
    bugs.forEach(it -> add(new Cause.LoggedBug(names.service(it.node()), stable(it.words()))));
    // A trial ends at either, so it is chance what else is missing or failing at that moment.
    if (exits.isEmpty() && bugs.isEmpty()) {
      facts.evidence().all(MissingNode.class).stream()
          .filter(it -> !it.isExcused())
          .map(it -> names.service(it.node()) + " is not ready")
          .forEach(words -> add(new Cause.Failed(Label.NOT_BACK, "", words, "")));
      addTests(symptom);
    }
    if (byLine.isEmpty() || symptom.kind() == Symptom.Kind.UNAVAILABLE) {
      add(Cause.parse(symptom.label()));
    }
  }

  private void addExit(Exit exit) {
    add(
        new Cause.Exited(
            names.service(exit.node()),
            Optional.of(exit.code()).filter(it -> it != Exit.UNKNOWN),
            exit.cause().map(this::stable)));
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
    String command = names.command(test.topic());
    if (TestEnd.of(test) == TestEnd.HUNG) {
      add(Label.HANGS.of(command, ""));
      return;
    }
    Label label = isAnswer ? Label.TEST_FAILS : Label.NOT_BACK;
    boolean isLatest =
        ended.stream()
            .filter(it -> it.topic().equals(test.topic()) && it.op() > test.op())
            .allMatch(it -> Set.of(TestEnd.PASSED, TestEnd.HUNG).contains(TestEnd.of(it)));
    List<Cause> cases =
        facts.evidence().all(Course.CaseQuote.class).stream()
            .filter(it -> it.command().equals(test.topic()) && it.isLatest() == isLatest)
            .map(it -> failed(label, it.name(), it.quote()))
            .toList();
    if (cases.isEmpty()) {
      add(failed(label, command, words(test)));
    }
    cases.forEach(this::add);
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
    List<String> known = List.copyOf(byLine.keySet());
    facts.evidence().all(SeenFailure.class).stream()
        .filter(it -> it.sign().isAnswered())
        .flatMap(it -> it.names().stream().map(name -> failed(Label.WRONG_ANSWER, name, it.key())))
        .filter(cause ->
            known.stream()
                .noneMatch(
                    it -> it.endsWith(cause.line().substring(Label.WRONG_ANSWER.key.length()))))
        .forEach(this::add);
  }

  private Cause failed(Label label, String test, String words) {
    return label.of(names.portable(test), names.portable(words));
  }

  private String stable(String words) {
    return StableText.ofFailure(names.portable(words));
  }
}
