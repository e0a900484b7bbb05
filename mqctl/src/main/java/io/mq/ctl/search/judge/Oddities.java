package io.mq.ctl.search.judge;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.events.SeenFailure.Absence;
import io.mq.ctl.chaos.judge.Cause.Label;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Remark.Why;
import io.mq.ctl.search.model.Result;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * All failures of the tests in a search. Those that met no error are questions, and all others are
 * only listed. Bounded.
 */
public final class Oddities {

  private static final int MAX_SHAPES = 500;
  private static final int MAX_PLACES = 50;

  /** What a failure means for the verdict. Saved searches have these names. */
  public enum Standing {
    /** It came without any fault, so no failure with its message is a question. */
    FLAKY,
    /** It is not judged. */
    SHOWN,
    /** It is a question. */
    UNEXPLAINED
  }

  /**
   * The failures that are alike.
   *
   * @param place of the first trial that showed one; empty for a run without faults
   * @param doubts each trial that showed one, as a doubt; kept only if it may become one
   */
  public record Seen(SeenFailure failure, Standing standing, String place, List<Doubt> doubts) {

    public Seen plus(Seen other) {
      Map<Optional<AttemptId>, Outcome> all = new LinkedHashMap<>();
      Stream.concat(doubts.stream(), other.doubts.stream())
          .forEach(it ->
              all.merge(
                  it.attempt()
                      .filter(key ->
                          key.point().isEmpty()
                              || all.size() < MAX_PLACES
                              || all.containsKey(it.attempt())),
                  it.outcome(),
                  Outcome::alsoSigned));
      return new Seen(
          failure.plus(other.failure),
          standing,
          place,
          all.keySet().stream().map(it -> new Doubt(it, all.get(it))).toList());
    }
  }

  /** A question, and where it came, if that is known. */
  public record Doubt(Optional<AttemptId> attempt, Outcome outcome) {}

  /** What it knows between two calls. */
  public record Conclusions(List<Seen> seen, Course.Asked asked) {}

  private final Map<String, List<Seen>> byShape = new LinkedHashMap<>();

  private Course.Asked asked;

  Oddities(Conclusions earlier) {
    asked = earlier.asked();
    earlier.seen().forEach(this::add);
  }

  public Conclusions conclusions() {
    return new Conclusions(seen().toList(), asked);
  }

  public Course.Asked asked() {
    return asked;
  }

  /** Returns all failures, in the order in which their messages first came. */
  public Stream<Seen> seen() {
    return byShape.values().stream().flatMap(List::stream);
  }

  /** Takes a run without faults. Beside another run, the tests may only have been in its way. */
  void calm(Result result, boolean wasAlone) {
    for (SeenFailure it : result.tests().failures()) {
      boolean isFlaky = wasAlone && !it.sign().isExcuse();
      add(new Seen(it, isFlaky ? Standing.FLAKY : Standing.SHOWN, "", List.of()));
    }
  }

  /** Takes a trial that has ended with an attempt. */
  void tried(Attempt last, String place, Result result, Predicate<SeenFailure> isQuestion) {
    asked = asked.plus(result.tests().asked());

    for (SeenFailure it : result.tests().failures()) {
      if (isQuestion.test(it)) {
        Outcome doubt =
            result
                .outcome()
                .remarking(Why.QUESTION.about(place, it))
                .signed(lines(Label.DOUBT, it));
        add(
            new Seen(
                it,
                Standing.UNEXPLAINED,
                last.name(),
                List.of(new Doubt(Optional.of(last.key()), doubt))));
      } else {
        add(new Seen(it, Standing.SHOWN, last.name(), List.of()));
      }
    }
  }

  static List<String> lines(Label label, SeenFailure failure) {
    return failure.names().stream().map(name -> label.of(name, failure.key()).line()).toList();
  }

  private void add(Seen seen) {
    SeenFailure failure = seen.failure();
    String shape = failure.shape();
    if (byShape.size() >= MAX_SHAPES && !byShape.containsKey(shape) && !shape.isEmpty()) {
      SeenFailure rest =
          new SeenFailure(0, failure.cases(), "", failure.sign(), Absence.NONE, failure.count());
      add(new Seen(rest, seen.standing(), seen.place(), seen.doubts()));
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

  /** A message that came with several different numbers without faults stands for all numbers. */
  public boolean isQuestion(Seen seen) {
    if (seen.standing() != Standing.UNEXPLAINED) {
      return false;
    }
    List<List<String>> flaky =
        byShape.get(seen.failure().shape()).stream()
            .filter(it -> it.standing() == Standing.FLAKY && !it.failure().quote().isEmpty())
            .map(it -> it.failure().numbers())
            .distinct()
            .toList();
    return !flaky.contains(seen.failure().numbers()) && flaky.size() < SeenFailure.MAX_VARIANTS;
  }

  /**
   * Returns true if a run that met an error has failed with the same message. An outage behind the
   * node that the tests call says nothing about one of that node.
   */
  boolean cameWithError(SeenFailure failure) {
    return byShape.getOrDefault(failure.shape(), List.of()).stream()
        .map(Seen::failure)
        .filter(it -> failure.absence() != Absence.NONE || it.absence() == Absence.NONE)
        .anyMatch(it -> it.sign().isExcuse() && it.numbers().equals(failure.numbers()));
  }

  /** Returns the questions, once for each place. */
  public List<Doubt> doubts() {
    return seen().filter(this::isQuestion).flatMap(it -> it.doubts().stream()).toList();
  }

  /** Returns the first trial of each of those failures. */
  Stream<Outcome> firstTrials() {
    Set<List<String>> seen = new HashSet<>();
    return doubts().stream()
        .map(Doubt::outcome)
        .filter(it -> seen.add(it.signature().stream().map(StableText::of).distinct().toList()));
  }
}
