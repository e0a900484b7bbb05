package io.mq.ctl.search.model;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.support.finding.FindingKey;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What one run has shown, as the rules of its verdict have put it.
 *
 * @param symptom present if the run was a violation
 * @param text a few words for the table
 * @param reason one sentence
 * @param run where its evidence is
 * @param failures runs of the tests, or requests, that failed until the system was back
 * @param backMillis from the end of the last fault until the system was back
 */
public record Outcome(
    Kind kind,
    Optional<Symptom> symptom,
    String text,
    String reason,
    Run run,
    long failures,
    long backMillis) {

  public static final Outcome UNTRIED =
      without(Kind.UNTRIED, "not tried", "It has not been tried.");

  public static final Outcome STOPPED =
      without(Kind.UNTRIED, "stopped", "Its trial was stopped before its end.");

  /** The text for an answer in HTTP from a service that speaks TLS or another protocol. */
  public static final String MISFIT = "does not apply";

  private static final String BLOCKED =
      "The tests block themselves: they also fail like this if one of their runs is cut off and the"
          + " system is left alone. Let each run clean up what an earlier one has left behind.";

  private static final int MAX_LINES = 5_000;

  public enum Kind {
    UNTRIED,
    BACK,
    /** The fault had nothing to act on: no traffic, or no data. */
    IDLE,
    /** The tests fail on what an interrupted run of theirs has left behind. */
    BLOCKED,
    /** The run proves nothing. */
    DOUBT,
    FAILED
  }

  /**
   * The evidence of a run.
   *
   * @param folder within that of the search; empty if there was no run
   * @param command repeats the run
   * @param details the last lines of the logs and of the tests
   * @param victims the ids of the nodes that its faults have hit
   * @param leads for the last of those faults
   * @param signature see {@link Outcome#signature}; empty until the outcome is signed
   */
  public record Run(
      String folder,
      String command,
      List<String> details,
      List<String> victims,
      List<Lead> leads,
      Optional<List<String>> signature,
      Notes notes) {

    public Run(
        String folder,
        String command,
        List<String> details,
        List<String> victims,
        List<Lead> leads) {
      this(
          folder,
          command,
          details,
          victims,
          leads,
          Optional.empty(),
          new Notes(details, "", false, List.of(), List.of(), false));
    }
  }

  /**
   * What else a run has shown.
   *
   * @param brief the few details that prove its failure
   * @param slowWait a blank and a sentence on what a slow comeback waited for, or empty
   * @param forgotTerm whether its reason warns of a forgotten term, or of answers that broke the
   *     API. Saved searches have this name
   * @param lastingErrors the kinds of those that services went on logging after the faults
   * @param needsNoFault whether it failed before its cluster had had any fault
   */
  public record Notes(
      List<String> brief,
      String slowWait,
      boolean forgotTerm,
      List<String> lastingErrors,
      List<Cued.Stormed> storms,
      boolean needsNoFault) {}

  public Notes notes() {
    return run.notes();
  }

  /** Returns true if both have failed in one way, and with some words in common. */
  public boolean isLike(Outcome other) {
    if (run.signature().isEmpty()
        || other.run.signature().isEmpty()
        || shows(Symptom.Kind.WRONG_RESULT::equals)) {
      return symptom.filter(own -> other.symptom.filter(own::isLike).isPresent()).isPresent();
    }
    return shows(kind -> other.shows(kind::equals))
        && !Collections.disjoint(
            signature().stream().map(StableText::of).toList(),
            other.signature().stream().map(StableText::of).toList());
  }

  /** Returns true if another run has shown nothing that this one has not. */
  public boolean covers(Outcome other) {
    if (shows(Symptom.Kind.WRONG_RESULT::equals)) {
      return isLike(other);
    }
    if (shows(Symptom.Kind.LOST_WORK::equals) != other.shows(Symptom.Kind.LOST_WORK::equals)) {
      return false; // A test says the same whether one job is lost or all jobs are stuck.
    }
    List<String> errors = other.notes().lastingErrors();
    List<String> own = FindingKey.failures(List.of(new FindingKey("here", signature())));
    return (errors.isEmpty()
            || notes().lastingErrors().isEmpty()
            || !Collections.disjoint(errors, notes().lastingErrors()))
        && new FindingKey("there", other.signature())
            .failures().stream()
                .allMatch(
                    line ->
                        own.stream().anyMatch(it -> FindingKey.matches(words(it), words(line))));
  }

  /** A test that says the same may be a doubt in one trial, and keep failing in another. */
  private static String words(String line) {
    return line.replaceFirst("^(NOT BACK|TEST FAILS|wrong answer|doubt):", "");
  }

  /** A point that a node reached just before or after an outage at no point struck it. */
  public record Lead(Outage outage, String node, String point) {}

  /** Returns the outcome of a cell that has no run. */
  public static Outcome without(Kind kind, String text, String reason) {
    return new Outcome(
        kind,
        Optional.empty(),
        text,
        reason,
        new Run("", "", List.of(), List.of(), List.of()),
        0,
        0);
  }

  /** Returns true if it has a symptom of such a kind. */
  public boolean shows(Predicate<Symptom.Kind> test) {
    return symptom.map(Symptom::kind).filter(test).isPresent();
  }

  /** Returns a line for each thing that was wrong or in doubt, by which a team can accept it. */
  public List<String> signature() {
    return run.signature()
        .orElseGet(() -> List.of(symptom.map(it -> line(text, "", it.clause())).orElse("unclear")));
  }

  /**
   * Returns a line of a signature, such as {@code NOT BACK: test_pay: assert 503 == 200}.
   *
   * @param name of a test; may be empty. It becomes one word, so that a wildcard can stand for it
   * @param words with which it has failed; may be empty
   */
  public static String line(String label, String name, String words) {
    return Stream.of(name.strip().replaceAll("\\s+", "_"), StableText.ofFailure(words))
        .filter(part -> !part.isEmpty())
        .reduce(label, (start, part) -> start + ": " + part);
  }

  /** Returns the same outcome with another signature. */
  public Outcome signed(List<String> lines) {
    Run signed =
        new Run(
            run.folder(),
            run.command(),
            run.details(),
            run.victims(),
            run.leads(),
            Optional.of(lines.stream().distinct().sorted().limit(MAX_LINES).toList()),
            run.notes());
    return new Outcome(kind, symptom, text, reason, signed, failures, backMillis);
  }

  /** Returns the same outcome, with the signature of another run of the same finding added. */
  public Outcome alsoSigned(Outcome other) {
    return signed(Stream.concat(signature().stream(), other.signature().stream()).toList());
  }

  /** Returns the same run for a service of which the tests say nothing by passing. */
  public Outcome unseen(String service) {
    String why = service + " runs, but mqctl has seen no test reach it, so it may no longer work.";
    return new Outcome(Kind.IDLE, symptom, "no test", why, run, failures, backMillis);
  }

  /** Returns the same run, whose tests have turned out to block themselves. */
  public Outcome blocked() {
    return new Outcome(
        Kind.BLOCKED, Optional.empty(), "tests block", BLOCKED, run, failures, backMillis);
  }

  /** Returns the same run as one that proves nothing. */
  public Outcome doubted(String why) {
    return new Outcome(Kind.DOUBT, Optional.empty(), "unclear", why, run, failures, backMillis);
  }

  /** Returns the same doubt, with the symptom of a run. */
  public Outcome suspecting(Outcome other) {
    return new Outcome(kind, other.symptom, text, reason, run, failures, backMillis);
  }
}
