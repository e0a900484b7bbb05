package io.mq.ctl.chaos.search.judge;

import io.mq.ctl.chaos.evidence.SeenFailure;
import io.mq.ctl.chaos.evidence.SeenFailure.Absence;
import io.mq.ctl.chaos.evidence.SeenFailure.Sign;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.chaos.search.model.Attempt;
import io.mq.ctl.chaos.search.model.Outcome;
import io.mq.ctl.chaos.search.model.Result;
import io.mq.ctl.chaos.search.model.Topology;
import io.mq.ctl.os.point.StableText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * All failures of the tests in a search, and why each did not count. One that nothing explains may
 * be a bug, so the search asks about it and is not OK. Neither the order of the trials nor the
 * number of such failures changes that. Bounded.
 */
public final class Oddities {

  private static final int MAX_SHAPES = 500;
  private static final int MAX_SITES = 50;

  private static final String LOST_JOB =
      " The worker may have lost its job as it was stopped; if the job was only late, let the test"
          + " wait longer.";

  /** What a failure means for the verdict. Saved searches have these names. */
  public enum Standing {
    /** It also came without any fault, which explains all failures with its message. */
    FLAKY,
    /** An observation explains it, and so also a failure with its message that is in doubt. */
    EXPLAINED,
    /** It is only shown: it explains no other, and its trial may have a verdict of its own. */
    SHOWN,
    /** An outage may have caused it. That is believed if an explained one has the same message. */
    IN_DOUBT,
    UNEXPLAINED
  }

  /**
   * The failures that are alike.
   *
   * @param place of the first trial that showed one; empty for a run without faults
   * @param outcome of that trial, as a doubt; kept only if it may become one
   * @param doubts the same for each trial that showed one; none up to release 0.8.0
   */
  public record Seen(
      SeenFailure failure,
      Standing standing,
      String place,
      Optional<Outcome> outcome,
      List<Doubt> doubts) {

    private Seen plus(Seen other) {
      Map<Optional<Site>, Outcome> all = new LinkedHashMap<>();
      Stream.concat(placed().stream(), other.doubts.stream())
          .forEach(
              it ->
                  all.merge(
                      it.site()
                          .filter(
                              site ->
                                  site.point().isEmpty()
                                      || all.size() < MAX_SITES
                                      || all.containsKey(it.site())),
                      it.outcome(),
                      Outcome::alsoSigned));
      return new Seen(
          failure.plus(other.failure),
          standing,
          place,
          outcome,
          all.keySet().stream().map(it -> new Doubt(it, all.get(it))).toList());
    }

    private List<Doubt> placed() {
      return doubts.isEmpty()
          ? outcome.stream().map(it -> new Doubt(Optional.empty(), it)).toList()
          : doubts;
    }
  }

  /** An unexplained failure, and where it came, if that is known. */
  public record Doubt(Optional<Site> site, Outcome outcome) {}

  /**
   * A failure that nothing explains.
   *
   * @param cause the same for all that differ only in numbers and ids
   * @param outcome of the first trial that showed it
   */
  public record Oddity(String cause, Outcome outcome) {}

  /**
   * The saved form.
   *
   * @param usual the causes that releases up to 0.7 took for those of plain outages
   * @param odd the failures that those releases could not explain
   */
  public record Saved(List<String> usual, List<Oddity> odd, List<Seen> seen) {}

  /** A failure, and why it did not count; empty if nothing explains it. */
  public record Shown(SeenFailure failure, String place, Optional<String> excuse) {}

  private final Saved earlier;
  private final Map<String, List<Seen>> byShape = new LinkedHashMap<>();

  Oddities(Saved saved) {
    earlier = saved;
    saved.seen().forEach(this::add);
  }

  public Saved saved() {
    return new Saved(earlier.usual(), earlier.odd(), seen().toList());
  }

  private Stream<Seen> seen() {
    return byShape.values().stream().flatMap(List::stream);
  }

  /** Takes a run without faults. Beside another run, the tests may only have been in its way. */
  void calm(Result result, boolean wasAlone) {
    for (SeenFailure it : result.tests().failures()) {
      boolean isFlaky = wasAlone && !it.sign().isExcuse();
      add(new Seen(it, isFlaky ? Standing.FLAKY : Standing.SHOWN, "", Optional.empty(), List.of()));
    }
  }

  /**
   * Takes a trial.
   *
   * @param hasOwnVerdict whether its outcome already says what its failures mean
   */
  void tried(List<Attempt> attempts, Result result, Topology topology, boolean hasOwnVerdict) {
    Attempt last = attempts.getLast();
    for (SeenFailure it : result.tests().failures()) {
      boolean mayBeLost = mayHaveLostJob(it, last, topology);
      Standing standing;
      if (hasOwnVerdict) {
        standing = Standing.SHOWN;
      } else {
        standing = mayBeLost ? Standing.UNEXPLAINED : standing(it, attempts, topology);
      }
      String question = it.question() + (mayBeLost ? LOST_JOB : "");
      Optional<Outcome> doubt =
          standing.compareTo(Standing.IN_DOUBT) < 0
              ? Optional.empty()
              : Optional.of(
                  result
                      .outcome()
                      .doubted("In the trial " + last.place() + ", " + question)
                      .signed(
                          it.names().stream()
                              .map(name -> Outcome.line("doubt", name, it.quote()))
                              .toList()));
      Optional<Site> site = Optional.of(new Site(last.key(), last.point(), last.outage()));
      add(
          new Seen(
              it,
              standing,
              last.place(),
              doubt,
              doubt.stream().map(run -> new Doubt(site, run)).toList()));
    }
  }

  /**
   * A worker that is stopped gracefully and started at once is hardly away, so that does not
   * explain why a test has missed its work. Such a trial exists to find the job that gets lost.
   */
  private static boolean mayHaveLostJob(SeenFailure failure, Attempt attempt, Topology topology) {
    Sign sign = failure.sign();
    return attempt.outage() == Outage.plainest(Open.DRAINED)
        && !attempt.isPlain()
        && attempt.nodes().stream().allMatch(topology::isInBackground)
        && failure.absence() != Absence.THROUGHOUT
        && (sign == Sign.GAVE_UP
            || sign == Sign.WAITED
            || sign == Sign.ANSWERED
            || sign == Sign.UNREAD);
  }

  private static Standing standing(SeenFailure failure, List<Attempt> attempts, Topology topology) {
    boolean isPlain = attempts.stream().allMatch(it -> it.isCell() || it.isCounted());
    // Resets lose replies, so one of them may meet the very bug that a trial at a point looks for.
    boolean losesReplies = attempts.stream().anyMatch(it -> it.outage().has(Open.RESET));
    // While a service in the background is away, its work is only late.
    boolean isWorkLate =
        failure.absence() != Absence.NONE
            && attempts.stream()
                .flatMap(it -> it.nodes().stream())
                .allMatch(topology::isInBackground);
    Standing inOutage = isPlain ? Standing.EXPLAINED : Standing.IN_DOUBT;
    Standing inQuietOutage = isPlain && losesReplies ? Standing.SHOWN : inOutage;
    return switch (failure.sign()) {
      case NO_ANSWER, HTTP_ERROR -> Standing.EXPLAINED;
      case TOLERATED, BEFORE_FAULTS, PASSED_LATER, HUNG -> Standing.SHOWN;
      case DISTURBED -> inOutage;
      case GAVE_UP -> inQuietOutage;
      case UNCLEAR -> Standing.IN_DOUBT;
      case UNREAD -> isWorkLate ? inQuietOutage : Standing.UNEXPLAINED;
      case ANSWERED, UNUSUAL -> {
        boolean wasAway = failure.absence() == Absence.THROUGHOUT && !losesReplies;
        yield isWorkLate ? (wasAway ? inOutage : Standing.IN_DOUBT) : Standing.UNEXPLAINED;
      }
      case CUT_OFF, WAITED -> Standing.UNEXPLAINED;
    };
  }

  private void add(Seen seen) {
    SeenFailure failure = seen.failure();
    String shape = failure.shape();
    if (byShape.size() >= MAX_SHAPES && !byShape.containsKey(shape) && !shape.isEmpty()) {
      SeenFailure rest =
          new SeenFailure(0, failure.cases(), "", failure.sign(), Absence.NONE, failure.count());
      add(new Seen(rest, seen.standing(), seen.place(), seen.outcome(), seen.doubts()));
      return;
    }
    List<Seen> rows = byShape.computeIfAbsent(shape, _ -> new ArrayList<>());
    List<Seen> variants =
        rows.stream()
            .filter(it -> it.standing() == seen.standing() && it.failure().sign() == failure.sign())
            .toList();
    variants.stream()
        .filter(it -> it.failure().numbers().equals(failure.numbers()))
        .findFirst()
        .or(() -> variants.stream().skip(SeenFailure.MAX_VARIANTS - 1).findFirst())
        .ifPresentOrElse(old -> rows.set(rows.indexOf(old), old.plus(seen)), () -> rows.add(seen));
  }

  private Optional<String> excuse(String shape, Seen seen) {
    SeenFailure failure = seen.failure();
    Sign sign = failure.sign();
    boolean isOpen = seen.outcome().isPresent();
    if (seen.standing() == Standing.FLAKY || (isOpen && isLike(shape, seen, Standing.FLAKY))) {
      return Optional.of("it also fails like this without faults");
    }
    if (seen.standing() == Standing.EXPLAINED && (sign.isAnswered() || sign == Sign.UNREAD)) {
      return Optional.of("a service in the background was away, so its work was late");
    }
    if (!isOpen) {
      boolean isReason = sign.isExcuse() || sign == Sign.GAVE_UP || sign == Sign.DISTURBED;
      return Optional.of(isReason ? sign.clause : "the result of that run says what it means");
    }
    return Optional.of("it fails like this whenever an outage reaches it")
        .filter(_ -> seen.standing() == Standing.IN_DOUBT)
        .filter(_ -> isLike(shape, seen, Standing.EXPLAINED) || earlier.usual().contains(shape));
  }

  /** A test may print one message for all failures, so a wait or a good answer needs its equal. */
  private boolean isLike(String shape, Seen seen, Standing standing) {
    Sign sign = seen.failure().sign();
    boolean hasMetError = sign == Sign.UNCLEAR || sign == Sign.DISTURBED;
    List<List<String>> variants =
        byShape.get(shape).stream()
            .filter(it -> it.standing() == standing && !shape.isEmpty())
            .filter(it -> hasMetError || standing == Standing.FLAKY || it.failure().sign() == sign)
            .map(it -> it.failure().numbers())
            .distinct()
            .toList();
    return variants.contains(seen.failure().numbers())
        || (!hasMetError && variants.size() >= SeenFailure.MAX_VARIANTS);
  }

  /** Returns all failures, in the order in which their messages first came. */
  public List<Shown> shown() {
    List<Shown> all = new ArrayList<>();
    byShape.forEach(
        (shape, rows) ->
            rows.forEach(it -> all.add(new Shown(it.failure(), it.place(), excuse(shape, it)))));
    return all;
  }

  /** Returns the failures that nothing explains, once for each place. */
  public List<Doubt> doubts() {
    List<Doubt> all = new ArrayList<>();
    earlier.odd().forEach(it -> all.add(new Doubt(Optional.empty(), it.outcome())));
    byShape.forEach(
        (shape, rows) ->
            rows.stream()
                .filter(it -> it.outcome().isPresent() && excuse(shape, it).isEmpty())
                .forEach(it -> all.addAll(it.placed())));
    return all;
  }

  /** Returns the first trial of each of those failures. */
  Stream<Outcome> firstTrials() {
    Set<List<String>> seen = new HashSet<>();
    return doubts().stream()
        .map(Doubt::outcome)
        .filter(it -> seen.add(it.signature().stream().map(StableText::of).distinct().toList()));
  }
}
