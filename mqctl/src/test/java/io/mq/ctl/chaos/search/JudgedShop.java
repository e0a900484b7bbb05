package io.mq.ctl.chaos.search;

import static io.mq.ctl.chaos.shops.Shop.FRONT;
import static io.mq.ctl.chaos.shops.Shop.PAYMENTS;
import static io.mq.ctl.chaos.shops.Shop.WORKER;

import io.mq.ctl.chaos.evidence.Cued.FaultBegun;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.search.model.Move;
import io.mq.ctl.chaos.search.model.Outcome;
import io.mq.ctl.chaos.search.model.Result;
import io.mq.ctl.chaos.search.model.Task;
import io.mq.ctl.chaos.search.model.Topology;
import io.mq.ctl.chaos.shops.Shop;
import io.mq.ctl.chaos.shops.Shop.Looks;
import io.mq.ctl.chaos.shops.ShopTrial;
import io.mq.ctl.chaos.shops.ShopTrial.Fault;
import io.mq.ctl.chaos.shops.ShopTrial.Sighting;
import io.mq.ctl.chaos.tests.Baseline;
import io.mq.ctl.chaos.verdict.Symptom;
import io.mq.ctl.chaos.workload.Availability;
import io.mq.ctl.chaos.workload.TestsWorkload;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.check.Verdict;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** The shop of a seed under {@code chaos run} or {@code chaos search}, and the verdict on it. */
final class JudgedShop {

  private static final List<Outage> OUTAGES =
      List.of(Outage.KILL, Outage.RESET, Outage.PAUSE, Outage.OVERLOADED);

  final Shop shop;
  final Looks looks;
  final boolean isSearch;
  Sighting sighting = Sighting.NONE;
  Status status;

  /** All that the user reads. */
  String words;

  /** All that the tests have printed. */
  final Set<String> messages = new TreeSet<>();

  private final long seed;
  private final SplittableRandom dice;
  private final Map<String, Baseline> baselines = new HashMap<>();

  /** The variants of a seed differ only in their looks. */
  JudgedShop(long seed, int variant) {
    this.seed = seed;
    dice = new SplittableRandom(seed);
    shop = Shop.draw(dice);
    looks = Looks.draw(new SplittableRandom(dice.nextLong() + variant));
    isSearch = dice.nextInt(5) > 0;
    Outage outage = OUTAGES.get(dice.nextInt(OUTAGES.size()));
    if (isSearch) {
      search(outage);
    } else {
      run(outage);
    }
  }

  /** The errors that a shop passes on would need --tolerate here, so the fault hits the shop. */
  private void run(Outage outage) {
    ShopTrial trial =
        new ShopTrial(shop, looks, Map.of(Availability.OPTION, "0"), baselines)
            .suffer(new Fault(FRONT, outage, dice.nextLong(100), 3_000));
    sighting = trial.sighting();
    status = Status.valueOf(trial.verdict().name());
    words = trial.verdict().reason();
  }

  private void search(Outage outage) {
    Model model =
        new Model("shop", shop.suite().startMillis())
            .service("payments", 1, false)
            .service("shop", 1, false)
            .at(PAYMENTS, 1_000, "reply POST /charges on 7401 to n2");
    if (shop.hasWorker()) {
      model.service("worker", 1, false);
    }
    List<String> uncalled = shop.hasWorker() ? List.of(FRONT, WORKER) : List.of(FRONT);
    List<String> background =
        shop.hasWorker() && !shop.suite().browses() ? List.of(PAYMENTS, WORKER) : List.of();
    model.topology =
        new Topology(uncalled, List.of(), List.of(), List.of(), false, List.of(), background);
    String only = outage == Outage.KILL ? "kill" : "kill," + outage.word();
    SimulatedSearch search =
        new SimulatedSearch(model, seed, SimulatedSearch.options(only, ""))
            .withJobs(looks.jobs())
            .rewriting(this::play)
            .callUntilViolation(Stories.HOURS);
    List<Finding> entries = search.result().entries();
    status = entries.getFirst().status();
    words = entries + " " + FailureList.asMaps(search.progress());
  }

  /** Takes the faults of a simulated run, and lets the tests of the shop meet them. */
  private Result play(Task.Script script, Result course) {
    Map<String, String> options = new HashMap<>(Map.of(TestsWorkload.BACK_WITHIN, "60s"));
    script.fragile().ifPresent(it -> options.put(TestsWorkload.FRAGILE, Trials.pattern(it)));
    ShopTrial trial = new ShopTrial(shop, looks, options, baselines);
    for (FaultBegun begun : course.faults().begun()) {
      Move move = script.moves().get(begun.index());
      String victim = begun.nodes().getFirst();
      // Most outages begin while an order is under way.
      long atMillis =
          begun.point().isEmpty() ? dice.nextLong(victim.equals(WORKER) ? 200 : 80) : -1;
      trial.suffer(new Fault(victim, move.outage(), atMillis, move.forMillis()));
    }
    sighting = Collections.max(List.of(sighting, trial.sighting()));
    messages.addAll(trial.messages);
    Result.Tests usual = course.tests();
    Outcome outcome = outcome(trial, course.outcome());
    return new Result(
        outcome,
        outcome.kind() == Outcome.Kind.BACK,
        false,
        course.tookMillis(),
        course.faults(),
        new Result.Tests(
            usual.usualMillis(),
            usual.longestMillis(),
            Math.max(usual.runs(), trial.runs()),
            trial.judged.failedCases(),
            trial.judged.failures(),
            false,
            false),
        course.sights());
  }

  /** Does what {@link Reading} does with the verdict on a run. */
  private static Outcome outcome(ShopTrial trial, Outcome good) {
    Verdict verdict = trial.verdict();
    if (verdict instanceof Verdict.Violated) {
      Symptom.Kind kind =
          trial.hasFailedTrustedCase() ? Symptom.Kind.TEST_FAILS : Symptom.Kind.KEEPS_FAILING;
      Symptom symptom = new Symptom(kind, "test", "FAILS", "it fails", Optional.empty(), 1_000);
      return new Outcome(
          Outcome.Kind.FAILED, Optional.of(symptom), "FAILS", verdict.reason(), good.run(), 1, 0);
    }
    return verdict instanceof Verdict.Undecided ? good.doubted(verdict.reason()) : good;
  }

  @Override
  public String toString() {
    return "seed %d: %s by a %s of %s, %s: %s"
        .formatted(seed, status, isSearch ? "search" : "run", shop, looks, words);
  }
}
