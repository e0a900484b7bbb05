package io.mq.ctl.search.loop;

import io.mq.ctl.search.judge.Judge;
import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.judge.Round;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Place;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.plan.Plan;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * What a search knows during one call. Only {@link #apply} changes it, so the same events always
 * lead to the same state, whether they happen now or are read from a file.
 */
final class State {

  final Knowledge known;
  final Plan plan;

  /** By the names of the shares. */
  final Map<String, Long> spentMillis;

  private final Judge judge;
  private Observations observations;
  private int lastRun;

  /** Begins a call with the conclusions of those before it. */
  State(Layout layout, Options options, Conclusions before) {
    known = new Knowledge(layout, options, before);
    plan = new Plan(known, before.catalog());
    judge = new Judge(known, plan);
    spentMillis = new TreeMap<>(before.spentMillis());
    observations = before.observations().forNextCall();
    lastRun = before.lastRun();
  }

  /** Says which failures the team has accepted. The caller does so before the first event. */
  void accept(BiPredicate<Place, Outcome> test) {
    known.findings.accept(test);
    plan.changed();
  }

  /** Returns the number of the run that ends next. */
  int nextRun() {
    return lastRun + 1;
  }

  void apply(Entry.Event event) {
    switch (event) {
      case Entry.Ran run -> ran(run);
      case Entry.NotStarted failure -> notStarted(failure);
      case Entry.Stopped run -> stopped(run);
      case Entry.Spent(Attempt.Share share, long millis) ->
          spentMillis.merge(share.name(), millis, Long::sum);
    }
  }

  private void ran(Entry.Ran run) {
    Task task = run.job().task();
    Result result = run.result();
    Round round = new Round(task.attempts(), result);
    lastRun = run.number();
    observations =
        observations.plus(result.observed()).plusStorms(result.outcome().notes().storms());
    plan.forgetLookups();
    if (task instanceof Task.Baseline && result.outcome().kind() == Outcome.Kind.BACK) {
      plan.catalog.addBaseline(result, judge::forgetMisses);
      if (result.tests().shareReports() && !run.hasFixedJobs()) {
        judge.testsShareFiles();
      }
    }
    if (task instanceof Task.Try
        && !task.attempts().getFirst().isCell()
        && !task.attempts().getFirst().isStorm()) {
      plan.catalog.add(round);
    }
    judge.take(run.number(), run.job(), round, run.past(), run.wasAlone());
    plan.changed();
  }

  private void notStarted(Entry.NotStarted failure) {
    observations = observations.plus(failure.start());
    switch (failure.remedy()) {
      case NONE -> {}
      case ONE_CLUSTER -> judge.secondClusterFailed();
      case NO_SUPERVISORS -> {
        judge.supervisorsFailed(failure.start().problem());
        plan.changed();
      }
    }
  }

  private void stopped(Entry.Stopped event) {
    Result result = event.result();
    Outcome outcome = result.outcome();
    Observations.Stopped run =
        new Observations.Stopped(
            event.name(),
            event.struck(),
            outcome.run().folder(),
            outcome.symptom().map(_ -> outcome.quote().headline()),
            result.observed().silence());
    observations = observations.plus(result.observed());
    if (!result.faults().begun().isEmpty() || run.hasSeenSomething()) {
      observations = observations.plus(run);
    }
  }

  Progress progress() {
    return new Progress(known, plan, observations);
  }

  Conclusions conclusions() {
    return new Conclusions(
        known.baseline.conclusions(),
        known.safety.answer(),
        plan.catalog.conclusions(),
        known.ledger.all(),
        known.trust.conclusions(),
        known.oddities.conclusions(),
        known.findings.all(),
        known.slowestMillis(),
        new TreeMap<>(spentMillis),
        Optional.of(known.outdated).filter(_ -> known.hasChanged),
        observations,
        lastRun,
        known.ledger.allMisses());
  }
}
