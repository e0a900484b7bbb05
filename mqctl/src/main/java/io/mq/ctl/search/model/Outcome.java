package io.mq.ctl.search.model;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.judge.Cause;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.search.model.Remark.Why;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What one run has shown, as the rules of its verdict have put it, and what the search makes of
 * that.
 *
 * @param symptom present if the run was a violation
 * @param failures runs of the tests, or requests, that failed until the system was back
 * @param backMillis from the end of the last fault until the system was back
 * @param remark present if the search has overruled the run, or needed none
 */
public record Outcome(
    Kind kind,
    Optional<Symptom> symptom,
    Run run,
    long failures,
    long backMillis,
    Optional<Remark> remark,
    Quote quote) {

  public static final Outcome UNTRIED = of(Why.UNTRIED.about(""));
  public static final Outcome STOPPED = of(Why.STOPPED.about(""));

  private static final int MAX_LINES = 5_000;

  /** Creates the outcome of a run that has yet to be {@link #quoting quoted}. */
  public Outcome(Kind kind, Optional<Symptom> symptom, Run run, long failures, long backMillis) {
    this(kind, symptom, run, failures, backMillis, Optional.empty(), Quote.NONE);
  }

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
   * @param victims the ids of the nodes that its faults have hit
   * @param leads for the last of those faults
   * @param signature see {@link Outcome#signature}; empty until the outcome is signed
   */
  public record Run(
      String folder,
      List<String> victims,
      List<Lead> leads,
      Optional<List<String>> signature,
      Notes notes) {

    public Run(String folder, List<String> victims) {
      this(
          folder,
          victims,
          List.of(),
          Optional.empty(),
          new Notes(false, List.of(), List.of(), false));
    }
  }

  /**
   * What else a run has shown.
   *
   * @param hasWarning whether a node has forgotten its term, or answers have broken the API
   * @param lastingErrors the kinds of those that services went on logging after the faults
   * @param needsNoFault whether it failed before its cluster had had any fault
   */
  public record Notes(
      boolean hasWarning,
      List<String> lastingErrors,
      List<Cued.Stormed> storms,
      boolean needsNoFault) {}

  public Notes notes() {
    return run.notes();
  }

  /**
   * Returns true if both have failed in one way, and with a cause in common, apart from numbers.
   */
  public boolean isLike(Outcome other) {
    // One bug of a replicated system breaks many rules, so only the worst one tells bugs apart.
    boolean isOnlyWorst =
        shows(Symptom.Kind.WRONG_RESULT::equals)
            || run.signature().isEmpty()
            || other.run.signature().isEmpty();
    Function<Outcome, List<Cause>> compared =
        it ->
            (isOnlyWorst ? it.worstCause() : it.causes())
                .stream().map(Cause::withoutNumbers).toList();
    return shows(kind -> other.shows(kind::equals))
        && Cause.overlap(compared.apply(this), compared.apply(other));
  }

  private List<Cause> worstCause() {
    return symptom.stream()
        .<Cause>map(it -> new Cause.Named(it.cause().replace('_', ' ')))
        .toList();
  }

  /** Returns all that was wrong or in doubt. */
  public List<Cause> causes() {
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
    List<String> own = notes().lastingErrors();
    List<String> others = other.notes().lastingErrors();
    boolean haveOtherErrors =
        !own.isEmpty() && !others.isEmpty() && Collections.disjoint(own, others);
    return !haveOtherErrors && Cause.cover(causes(), other.causes());
  }

  /** A point that a node reached just before or after an outage at no point struck it. */
  public record Lead(Outage outage, String node, String point) {}

  /** Returns an outcome that needs no run, or can have none. */
  public static Outcome of(Remark remark) {
    return unclear("").remarking(remark);
  }

  /** Returns the outcome of a run that has left no evidence but this sentence. */
  public static Outcome unclear(String reason) {
    return new Outcome(Kind.DOUBT, Optional.empty(), new Run("", List.of()), 0, 0).because(reason);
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
    return run.signature().orElseGet(() -> List.of(symptom.map(Outcome::line).orElse("unclear")));
  }

  /** The oldest saved searches have no lines, but only these words. */
  private static String line(Symptom only) {
    String words = StableText.ofFailure(only.clause());
    return words.isEmpty() ? only.label() : only.label() + ": " + words;
  }

  /** Returns the same outcome with another signature. */
  public Outcome signed(List<String> lines) {
    List<String> signature = lines.stream().distinct().sorted().limit(MAX_LINES).toList();
    Run signed =
        new Run(run.folder(), run.victims(), run.leads(), Optional.of(signature), run.notes());
    return new Outcome(kind, symptom, signed, failures, backMillis, remark, quote);
  }

  /** Returns the same outcome, with the signature of another run of the same finding added. */
  public Outcome alsoSigned(Outcome other) {
    return signed(Stream.concat(signature().stream(), other.signature().stream()).toList());
  }

  /** Returns the same run, overruled. It has no symptom then. */
  public Outcome remarking(Remark other) {
    return new Outcome(
        other.why().kind, Optional.empty(), run, failures, backMillis, Optional.of(other), quote);
  }

  public Outcome suspecting(Symptom other) {
    return new Outcome(kind, Optional.of(other), run, failures, 0, remark, quote);
  }

  public Outcome quoting(Quote other) {
    return new Outcome(kind, symptom, run, failures, backMillis, remark, other);
  }

  /** Returns the same outcome with another sentence of its run. */
  public Outcome because(String headline) {
    return quoting(quote.withHeadline(headline));
  }
}
