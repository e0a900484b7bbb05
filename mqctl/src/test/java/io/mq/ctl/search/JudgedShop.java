package io.mq.ctl.search;

import static io.mq.ctl.search.shops.Shop.FRONT;
import static io.mq.ctl.search.shops.Shop.PAYMENTS;
import static io.mq.ctl.search.shops.Shop.WORKER;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.tests.LateWork;
import io.mq.ctl.chaos.events.Cued.FaultBegun;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.judge.RunVerdict;
import io.mq.ctl.chaos.judge.tests.Baseline;
import io.mq.ctl.chaos.words.VerdictText;
import io.mq.ctl.checker.workload.Availability;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.search.drive.Reading;
import io.mq.ctl.search.drive.Trials;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Observed;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.model.Topology;
import io.mq.ctl.search.shops.Shop;
import io.mq.ctl.search.shops.Shop.Looks;
import io.mq.ctl.search.shops.ShopTrial;
import io.mq.ctl.search.shops.ShopTrial.Fault;
import io.mq.ctl.search.shops.ShopTrial.Sighting;
import io.mq.ctl.support.finding.Finding;
import io.mq.ctl.support.finding.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The shop of a seed under {@code chaos run} or {@code chaos search}, and the verdict on it. */
final class JudgedShop {

  private static final List<Outage> OUTAGES =
      List.of(Outage.KILL, Outage.RESET, Outage.PAUSE, Outage.OVERLOADED);

  private static final String DOWNLOAD = "continue reply GET /charges on 7401 to n2";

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
  private final Path folder;
  private final SplittableRandom dice;
  private final Map<String, Baseline> baselines = new HashMap<>();
  private final LateWork lateWork = new LateWork();

  /** The variants of a seed differ only in their looks. */
  JudgedShop(long seed, int variant, Path folder) throws IOException {
    this(seed, variant, folder, UnaryOperator.identity());
  }

  /** Judges a shop that differs from the one which the seed draws. */
  JudgedShop(long seed, int variant, Path folder, UnaryOperator<Shop> change) throws IOException {
    this.folder = folder;
    this.seed = seed;
    dice = new SplittableRandom(seed);
    shop = change.apply(Shop.draw(dice));
    looks = Looks.draw(new SplittableRandom(dice.nextLong() + variant));
    isSearch = dice.nextInt(5) > 0;
    Outage outage = OUTAGES.get(dice.nextInt(OUTAGES.size()));
    if (isSearch) {
      search();
    } else {
      run(outage);
    }
  }

  /** The errors that a shop passes on would need --tolerate here, so the fault hits the shop. */
  private void run(Outage outage) throws IOException {
    ShopTrial trial =
        new ShopTrial(shop, looks, Map.of(Availability.OPTION, "0"), baselines)
            .suffer(new Fault(FRONT, outage, dice.nextLong(100), 3_000));
    sighting = trial.sighting();
    RunVerdict verdict = trial.judge(folder, List.of(), List.of()).verdict();
    status = verdict.status();
    words = new VerdictText(verdict).reason();
  }

  /** Tries each outage that the shops can suffer, as a default search would. */
  private void search() {
    Model model =
        new Model("shop", shop.suite().startMillis())
            .service("payments", 1, false)
            .service("shop", 1, false)
            .at(PAYMENTS, 1_000, "reply POST /charges on 7401 to n2");
    if (shop.downloads()) {
      model.at(PAYMENTS, 1_000, DOWNLOAD);
    }
    if (shop.hasWorker()) {
      model.service("worker", 1, false);
    }
    List<String> uncalled = shop.hasWorker() ? List.of(FRONT, WORKER) : List.of(FRONT);
    List<String> background =
        shop.hasWorker() && !shop.suite().browses() && !shop.downloads()
            ? List.of(PAYMENTS, WORKER)
            : List.of();
    model.topology =
        new Topology(uncalled, List.of(), List.of(), List.of(), false, List.of(), background);
    String only = OUTAGES.stream().map(Outage::word).collect(Collectors.joining(","));
    SimulatedSearch search =
        new SimulatedSearch(model, seed, SimulatedSearch.options(only, ""))
            .withJobs(looks.jobs())
            .rewriting(
                (script, course) -> assertDoesNotThrow(() -> play(model.layout(), script, course)))
            .callUntilViolation(Stories.HOURS);
    List<Finding> entries = search.result().entries();
    status = entries.getFirst().status();
    words = entries + " " + search.result().asMap().get("test_failures");
  }

  /** Takes the faults of a simulated run, and lets the tests of the shop meet them. */
  private Result play(Layout layout, Task.Script script, Result course) throws IOException {
    Map<String, String> options = new HashMap<>(Map.of(TestsWorkload.BACK_WITHIN, "60s"));
    script.fragile().ifPresent(it -> options.put(TestsWorkload.FRAGILE, Trials.pattern(it)));
    ShopTrial trial = new ShopTrial(shop, looks, options, baselines).sharing(lateWork);
    for (FaultBegun begun : course.faults().begun()) {
      Move move = script.moves().get(begun.index());
      String victim = begun.nodes().getFirst();
      // Most outages begin while an order is under way.
      long atMillis =
          switch (begun.point()) {
            case "" -> dice.nextLong(victim.equals(WORKER) ? 200 : 80);
            case DOWNLOAD -> Fault.AT_DOWNLOAD;
            default -> Fault.AT_PAYMENT;
          };
      trial.suffer(new Fault(victim, move.outage(), atMillis, move.forMillis()));
    }
    sighting = Collections.max(List.of(sighting, trial.sighting()));
    messages.addAll(trial.messages);
    RunResult run = trial.judge(folder, course.faults().begun(), course.faults().missed());

    Task.Script once =
        new Task.Script(
            script.moves().stream().map(it -> it.times(1)).toList(),
            0,
            0,
            script.fragile(),
            0,
            false,
            false);
    Result read =
        new Reading(run, layout, once, Optional.empty(), 0, Stories.quoter(layout))
            .result(false, List.of(), List.of());
    // The simulated cluster knows the points, and how many passes fit between the faults.
    Result.Tests own = read.tests();
    return new Result(
        read.outcome(),
        read.isWell(),
        false,
        Math.max(course.tookMillis(), read.tookMillis()),
        read.faults(),
        new Result.Tests(
            course.tests().usualMillis(),
            own.longestMillis(),
            Math.max(course.tests().runs(), own.runs()),
            own.failedCases(),
            own.failures(),
            false,
            false,
            own.failedRuns(),
            own.asked()),
        course.sights(),
        Observed.NOTHING);
  }

  boolean isInReach() {
    boolean isRepeatable = looks.paths() != Shop.Paths.ONE_FOR_ALL && !shop.suite().cleansUp();
    return shop.bug() == Shop.Bug.STAYS_BROKEN
        || (shop.isHttp() && (shop.suite().check() != Shop.Check.POLLS || isRepeatable));
  }

  @Override
  public String toString() {
    return "seed %d: %s by a %s of %s, %s: %s"
        .formatted(seed, status, isSearch ? "search" : "run", shop, looks, words);
  }
}
