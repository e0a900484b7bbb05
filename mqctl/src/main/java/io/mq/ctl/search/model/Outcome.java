package io.mq.ctl.search.model;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.judge.Cause;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.search.model.Remark.Why;
import io.mq.ctl.support.finding.FindingKey;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What one run has shown, as the rules of its verdict have put it, and what the search makes of
 * that.
 *
 * @param symptom present if the run was a violation
 * @param text a few words, as the run has given them
 * @param reason one sentence of the run; empty if there was none
 * @param run where its evidence is
 * @param failures runs of the tests, or requests, that failed until the system was back
 * @param backMillis from the end of the last fault until the system was back
 * @param remark present if the search has overruled the run, or needed none
 */
public record Outcome(
    Kind kind,
    Optional<Symptom> symptom,
    String text,
    String reason,
    Run run,
    long failures,
    long backMillis,
    Optional<Remark> remark) {

  public static final Outcome UNTRIED = of(Why.UNTRIED.about(""));
  public static final Outcome STOPPED = of(Why.STOPPED.about(""));

  /** Creates the outcome of a run. */
  public Outcome(
      Kind kind,
      Optional<Symptom> symptom,
      String text,
      String reason,
      Run run,
      long failures,
      long backMillis) {
    this(kind, symptom, text, reason, run, failures, backMillis, Optional.empty());
  }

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
          new Notes(details, false, List.of(), List.of(), false));
    }
  }

  /**
   * What else a run has shown.
   *
   * @param brief the few details that prove its failure
   * @param forgotTerm whether its reason warns of a forgotten term, or of answers that broke the
   *     API. Saved searches have this name
   * @param lastingErrors the kinds of those that services went on logging after the faults
   * @param needsNoFault whether it failed before its cluster had had any fault
   */
  public record Notes(
      List<String> brief,
      boolean forgotTerm,
      List<String> lastingErrors,
      List<Cued.Stormed> storms,
      boolean needsNoFault) {}

  public Notes notes() {
    return run.notes();
  }

  /** Returns true if both have failed in one way, and with some words in common. */
  public boolean isLike(Outcome other) {
    boolean isNamed =
        run.signature().isEmpty()
            || other.run.signature().isEmpty()
            || shows(Symptom.Kind.WRONG_RESULT::equals);
    return shows(kind -> other.shows(kind::equals))
        && (isNamed
            ? Cause.overlap(worstCause(), other.worstCause())
            : Cause.overlap(causes(), other.causes()));
  }

  /** One bug of a replicated system breaks many rules, so only the worst one tells bugs apart. */
  private List<Cause> worstCause() {
    return symptom.stream()
        .<Cause>map(it -> new Cause.Named(it.cause().replace('_', ' ')))
        .toList();
  }

  private List<Cause> causes() {
    return signature().stream().map(Cause::parse).toList();
  }

  /** Returns true if another run has shown nothing that an entry for this one would not name. */
  public boolean covers(Outcome other) {
    if (shows(Symptom.Kind.WRONG_RESULT::equals)) {
      return isLike(other);
    }
    if (shows(Symptom.Kind.LOST_WORK::equals) != other.shows(Symptom.Kind.LOST_WORK::equals)) {
      return false; // A test says the same whether one job is lost or all jobs are stuck.
    }
    List<String> errors = other.notes().lastingErrors();
    List<String> own =
        identities(FindingKey.failures(List.of(new FindingKey("here", signature()))));
    return (errors.isEmpty()
            || notes().lastingErrors().isEmpty()
            || !Collections.disjoint(errors, notes().lastingErrors()))
        && identities(new FindingKey("there", other.signature()).failures()).stream()
            .allMatch(cause -> own.stream().anyMatch(it -> FindingKey.matches(it, cause)));
  }

  private static List<String> identities(List<String> lines) {
    return lines.stream().map(Cause::parse).map(Cause::identity).toList();
  }

  /** A point that a node reached just before or after an outage at no point struck it. */
  public record Lead(Outage outage, String node, String point) {}

  /** Returns an outcome that needs no run, or can have none. */
  public static Outcome of(Remark remark) {
    return unclear("").remarking(remark);
  }

  /** Returns the outcome of a run that has left no evidence but this sentence. */
  public static Outcome unclear(String reason) {
    Run none = new Run("", "", List.of(), List.of(), List.of());
    return new Outcome(Kind.DOUBT, Optional.empty(), "unclear", reason, none, 0, 0);
  }

  public boolean is(Why why) {
    return remark.filter(it -> it.why() == why).isPresent();
  }

  /** Returns true if it has a symptom of such a kind. */
  public boolean shows(Predicate<Symptom.Kind> test) {
    return symptom.map(Symptom::kind).filter(test).isPresent();
  }

  /** Returns the line of each {@link Cause} that was wrong or in doubt. */
  public List<String> signature() {
    return run.signature().orElseGet(() -> List.of(symptom.map(this::line).orElse("unclear")));
  }

  /** The oldest saved searches have no lines, but only these words. */
  private String line(Symptom only) {
    String words = StableText.ofFailure(only.clause());
    return words.isEmpty() ? text : text + ": " + words;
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
    return new Outcome(kind, symptom, text, reason, signed, failures, backMillis, remark);
  }

  /** Returns the same outcome, with the signature of another run of the same finding added. */
  public Outcome alsoSigned(Outcome other) {
    return signed(Stream.concat(signature().stream(), other.signature().stream()).toList());
  }

  /** Returns the same run, overruled. It has no symptom then. */
  public Outcome remarking(Remark other) {
    return new Outcome(
        other.why().kind,
        Optional.empty(),
        text,
        reason,
        run,
        failures,
        backMillis,
        Optional.of(other));
  }

  /** Returns the same outcome with another symptom, and the label of that. */
  public Outcome suspecting(Symptom other) {
    return new Outcome(kind, Optional.of(other), other.label(), reason, run, failures, 0, remark);
  }

  /** Returns the same outcome with another sentence of its run. */
  public Outcome because(String other) {
    return new Outcome(kind, symptom, text, other, run, failures, backMillis, remark);
  }
}
