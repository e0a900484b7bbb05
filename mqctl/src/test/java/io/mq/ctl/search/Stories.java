package io.mq.ctl.search;

import static io.mq.ctl.search.SimulatedSearch.options;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.Model.Effect;
import io.mq.ctl.search.drive.Reading;
import io.mq.ctl.search.loop.Conclusions;
import io.mq.ctl.search.loop.Entry;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Observed;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Outdated;
import io.mq.ctl.search.model.Place;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.words.TrialText;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The searches and the made-up results that the stories about simulated systems share. */
public final class Stories {

  static final long HOURS = 10 * 3_600_000L;

  private Stories() {}

  static SimulatedSearch search(Model model, String only, String skip) {
    return new SimulatedSearch(model, 1, options(only, skip));
  }

  /** A database and a web service, with a suite of a second. */
  public static Model shop(Effect effect, Model.Trigger trigger) {
    return Models.named("gives up after 10 s").bug(effect, trigger);
  }

  public static Model soundShop() {
    return Models.named("gives up after 10 s").fixed();
  }

  /** A shop whose bug shows only after a fault at a file of its database. */
  static Model shopWithBugInDatabase() {
    return shop(Effect.EXITS, (hit, _, _) -> hit.crashesAt("write wal"));
  }

  /** Returns the default options with {@code --deep}, apart from those given. */
  static Options deepOptions(String only, String skip, int confirmations) {
    Options usual = options(only, skip);
    return new Options(
        usual.selection(),
        0,
        usual.longMillis(),
        confirmations,
        usual.backWithinMillis(),
        usual.patientMillis(),
        true);
  }

  /** Returns a search in which only these trials have run before a change, and have failed. */
  public static Conclusions afterFailures(String... keys) {
    Map<AttemptId, Place> places =
        Stream.of(keys)
            .map(AttemptId::parse)
            .collect(Collectors.toMap(key -> key, AttemptId::place));
    return Conclusions.of(
        new Entry.Inherited(Outdated.NONE.plus(List.of(), List.of(), places), List.of()));
  }

  /** Returns the name of a service, and its cells without their times and counts. */
  public static List<String> column(SimulatedSearch search, int service) {
    return search.parts().column(service).stream()
        .map(it -> it.replaceFirst("^back in .*", "back"))
        .toList();
  }

  /** Lets each run with a fault have one failure. */
  static UnaryOperator<Result> failing(
      String words, SeenFailure.Sign sign, SeenFailure.Absence absence) {
    List<SeenFailure> failures =
        List.of(new SeenFailure(0, List.of("test_pay"), words, sign, absence, 1));
    return it ->
        it.faults().haveActed()
            ? new Result(
                it.outcome(),
                it.isWell(),
                false,
                it.tookMillis(),
                it.faults(),
                new Result.Tests(
                    1_000,
                    1_000,
                    5,
                    it.tests().failedCases(),
                    failures,
                    false,
                    false,
                    Course.FailedRuns.NONE,
                    Course.Asked.NONE),
                it.sights(),
                Observed.NOTHING)
            : it;
  }

  static Result changed(Result result, Outcome outcome, boolean isStarved) {
    return new Result(
        outcome,
        false,
        isStarved,
        result.tookMillis(),
        result.faults(),
        result.tests(),
        result.sights(),
        Observed.NOTHING);
  }

  static Outcome failure(Result result, Symptom.Kind kind) {
    Symptom symptom = new Symptom(kind, "it", "FAILS", "it fails", Optional.empty(), 1_000);
    return new Outcome(Outcome.Kind.FAILED, Optional.of(symptom), result.outcome().run(), 0, 0)
        .quoting(result.outcome().quote())
        .because("It fails.");
  }

  /** Makes the first run with a fault fail in this way, and no other. */
  static UnaryOperator<Result> failingOnce(Symptom.Kind kind) {
    Set<Symptom.Kind> left = EnumSet.of(kind);
    return result ->
        result.faults().haveActed() && left.remove(kind)
            ? changed(result, failure(result, kind), false)
            : result;
  }

  /** Words a judged run as the command does. */
  static Reading.Quoter quoter(Layout layout) {
    return (run, script, values) -> new TrialText(run, layout, script, values).quote();
  }
}
