package io.mq.ctl.chaos.events;

import io.mq.ctl.os.point.StableText;
import io.mq.ctl.support.Escape;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.Frame;
import io.mq.shared.json.Json;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One way in which the user's tests have failed, with what was observed about it.
 *
 * @param cases the first that failed like this; none for a command without a report
 * @param quote the line that says why; empty for the failures beyond the limit of a table
 * @param count how often a case failed like this
 * @param identity the quote with the context of its cause, if that has any
 */
public record SeenFailure(
    long time,
    List<String> cases,
    String quote,
    Sign sign,
    Absence absence,
    int count,
    Optional<String> identity)
    implements Observation {

  public SeenFailure(
      long time, List<String> cases, String quote, Sign sign, Absence absence, int count) {
    this(time, cases, quote, sign, absence, count, Optional.empty());
  }

  /** A message that comes with so many different small numbers has a counter in it. */
  public static final int MAX_VARIANTS = 3;

  /** An accepted doubt names each of its cases, so that it cannot hide another. */
  private static final int MAX_CASES = 200;

  private static final int MAX_NAMED = 3;

  /** A count or a status, as opposed to an id, a time or a part of an address. */
  private static final Pattern SMALL_NUMBER =
      Pattern.compile("(?<![\\w.:/-])\\d{1,3}(?![.:/-]?\\w)(?! ?(ms|s|(milli)?seconds?)\\b)");

  /** What was observed. Saved searches have these names. */
  public enum Sign {
    TOLERATED("you have allowed that"),
    BEFORE_FAULTS("that was before the faults"),
    PASSED_LATER("it passed when its runner repeated it"),
    HUNG("it did not end in time"),
    NO_ANSWER("its run lost a connection"),
    HTTP_ERROR("its run got an HTTP error"),
    GAVE_UP("its run gave up polling"),
    DISTURBED("the fault hit a node whose answers mqctl cannot follow"),
    UNCLEAR("its run met an error that it may have expected or retried"),
    CUT_OFF("it made more requests than mqctl can follow"),
    UNREAD("it got answers that mqctl cannot read"),
    UNUSUAL("an answer was slow, or unlike those without faults"),
    WAITED("its run slept, or got an answer late"),
    ANSWERED("each request got a good answer");

    public final String clause;

    Sign(String clause) {
      this.clause = clause;
    }

    /** Returns true if the failure can never count as a wrong answer. */
    public boolean isExcuse() {
      return compareTo(HTTP_ERROR) <= 0;
    }

    /** Returns true if each request got an answer with a good status. */
    public boolean isAnswered() {
      return this == ANSWERED || this == UNUSUAL;
    }
  }

  /** How the run has met the fault. Saved searches have these names. */
  public enum Absence {
    /** It talks to the victim itself. */
    NONE,
    /** It does not. */
    PARTLY,
    /** A fault of the network began while it waited for an answer, which then came. */
    AWAITED,
    /** An answer may only say that the victim is away. */
    THROUGHOUT,
    /** An answer changed by itself afterwards, so the test may have checked too early. */
    LATE_WORK
  }

  /** Returns the line by which a team accepts it. */
  public String key() {
    return identity.orElse(quote);
  }

  /** Returns the quote without any numbers and ids. */
  public String shape() {
    return StableText.of(quote);
  }

  /** Returns its small numbers, by which "got 0" differs from "got 2". */
  public List<String> numbers() {
    return SMALL_NUMBER.matcher(quote).results().map(MatchResult::group).toList();
  }

  /** Adds further failures of the same kind. If one has talked to its victim, the sum says so. */
  public SeenFailure plus(SeenFailure more) {
    List<String> names =
        Stream.concat(cases.stream(), more.cases.stream()).distinct().limit(MAX_CASES).toList();
    Absence met = more.absence == Absence.NONE ? Absence.NONE : absence;
    return new SeenFailure(time, names, quote, sign, met, count + more.count, identity);
  }

  /** Returns the quote with all its values, but without times and ids. */
  public String exact() {
    return StableText.ofFailure(quote);
  }

  /** Returns the names of its cases, or one empty name for a command without a report. */
  public List<String> names() {
    return cases.isEmpty() ? List.of("") : cases;
  }

  /** Returns a text such as {@code test_order} or {@code the test}. */
  public String subject() {
    return cases.isEmpty() ? "the test" : Excerpt.some(cases, MAX_NAMED);
  }

  /** Returns the quote for a sentence. */
  public String quoted() {
    return quote.isEmpty() ? "too many messages to list" : '"' + quote.replace('"', '\'') + '"';
  }

  /** Returns a text such as {@code test_order failed 3 times}. */
  public String counted() {
    return subject() + " failed " + (count == 1 ? "once" : count + " times");
  }

  /** Returns the question that only the user can answer. */
  public String question() {
    // A frame would excuse unrelated failures.
    String allowed = quote.isEmpty() || Frame.isFrame(quote) ? "REGEX" : Escape.shell(pattern());
    return "%s failed %s: %s. This may be a bug. If it is acceptable during an outage, add --tolerate %s."
        .formatted(
            cases.isEmpty()
                ? subject()
                : (cases.size() == 1 ? "the test \"" : "the tests \"") + subject() + '"',
            switch (sign) {
              case UNUSUAL -> "after a slow or unusual answer";
              case ANSWERED -> "although " + sign.clause;
              default -> "(" + sign.clause + ")";
            },
            quoted(),
            allowed);
  }

  /** Returns a regular expression for the quote, in which long numbers such as ids may vary. */
  private String pattern() {
    return quote
        .replaceFirst("\\.{3}$", "")
        .replaceAll("[\\\\.^$|?*+()\\[\\]{}]", "\\\\$0")
        .replaceAll("[0-9]{4,}", "[0-9]+");
  }

  /** Returns its fields for programs. The names are stable. */
  public Map<String, Object> asMap() {
    return Json.object(
        "cases",
        cases,
        "message",
        quote,
        "count",
        (long) count,
        "observed",
        sign.name().toLowerCase(Locale.ROOT));
  }
}
