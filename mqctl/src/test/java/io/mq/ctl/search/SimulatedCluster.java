package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.Cued.FaultBegun;
import io.mq.ctl.chaos.events.Cued.FaultMissed;
import io.mq.ctl.chaos.events.Cued.PointReached;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.os.point.PointPattern;
import io.mq.ctl.search.Model.Effect;
import io.mq.ctl.search.Model.Hit;
import io.mq.ctl.search.Model.Occasion;
import io.mq.ctl.search.Model.Spot;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Observed;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Quote;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.search.model.Task;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** A cluster of a model. It answers a script as a run and its rules would, in virtual time. */
final class SimulatedCluster {

  static final long BACK_WITHIN_MILLIS = 60_000;
  static final long PATIENT_MILLIS = 190_000;

  /** Judging a run and writing its report. */
  private static final long OVERHEAD_MILLIS = 500;

  /** Starting the clients of a built-in workload, their final reads, and the check. */
  private static final long CLIENTS_MILLIS = 3_000;

  private static final long NEVER = Long.MAX_VALUE;

  private final Model model;
  private final Random random;
  private final List<Hit> hits = new ArrayList<>();
  private final Map<String, Long> upSince = new HashMap<>();

  /** The time since the cluster has started. */
  private long now;

  private long brokenAt = NEVER;
  private long lateUntil;
  private boolean hasPassed;

  SimulatedCluster(Model model, Random random) {
    this.model = model;
    this.random = random;
  }

  Result run(Task task, boolean hasCompany, boolean runsOnce) {
    Task.Script script = task.script();
    Run run = new Run(script, hasCompany);
    boolean keepsPass =
        task instanceof Task.Pair
            ? script.lingerMillis() == 0
            : hasPassed && !script.moves().isEmpty() && Pace.of(model.suiteMillis, 0).isSlowSuite();
    Result result = runsOnce ? run.playOnce() : run.play(keepsPass);
    hasPassed = result.isWell();
    return result;
  }

  /** The state of one run. */
  private final class Run {
    private final Task.Script script;
    private final boolean hasCompany;
    private final long start = now;
    private final long interval = Math.max(100, model.suiteMillis);
    private final List<FaultBegun> begun = new ArrayList<>();
    private final List<FaultMissed> missed = new ArrayList<>();
    private final Map<String, PointReached> points = new LinkedHashMap<>();
    private final Map<String, Integer> failedCases = new TreeMap<>();
    private final List<Cued.Stormed> storms = new ArrayList<>();
    private List<String> same = List.of();
    private Optional<Hit> previous = Optional.empty();
    private Optional<String> wrongAnswer = Optional.empty();
    private long servesAt;
    private long clearedAt = now;
    private int testRuns;
    private int timesOfLast = 1;
    private boolean lasts;
    private final List<Result.Start> restarts = new ArrayList<>();

    private long readyNanos;
    private final Map<String, Integer> starts = new HashMap<>();

    private long noticeMillis;
    private long usualMillis = model.suiteMillis;
    private long longestMillis = model.suiteMillis;

    Run(Task.Script script, boolean hasCompany) {
      this.script = script;
      this.hasCompany = hasCompany;
    }

    /** The faults meet an idle system, and the tests run when the limit has ended. */
    Result playOnce() {
      assertFalse(hasPassed, "the tests cannot run on a used cluster");
      for (int i = 0; i < script.moves().size(); i++) {
        play(i, script.moves().get(i));
      }
      now = Math.max(now + script.lingerMillis(), clearedAt) + limitMillis() + model.suiteMillis;
      return judge();
    }

    Result play(boolean keepsPass) {
      if (model.passesOnce) {
        now += model.suiteMillis;
        return failure(Symptom.Kind.KEEPS_FAILING, "used", false);
      }
      now += keepsPass ? 0 : model.suiteMillis > 0 ? model.suiteMillis : CLIENTS_MILLIS;
      readyNanos = nanos();
      model.spots.stream()
          .filter(it -> it.occasion() == Occasion.FIRST_USE && start == 0)
          .forEach(it -> see(it, it.nodes().getFirst(), 0, 1, 0));
      if ((brokenAt <= now && !keepsPass) || lateUntil > now + limitMillis()) {
        now += model.effect == Effect.EXITS && brokenAt <= now ? 0 : limitMillis();
        usualMillis = 0;
        return result(Outcome.Kind.DOUBT, Optional.empty(), false);
      }
      now = Math.max(now, lateUntil);
      for (int i = 0; i < script.moves().size() && !hasEnded(); i++) {
        play(i, script.moves().get(i));
      }
      if (script.moves().isEmpty() && script.lingerMillis() <= model.suiteMillis) {
        now += script.lingerMillis();
        work(model.suiteMillis == 0 ? 0 : interval);
      } else if (!hasEnded()) {
        work(Math.max(script.lingerMillis(), clearedAt + script.lingerMillis() - now));
        // The run of the tests that is under way ends, and one more must pass.
        work(Math.max(0, servesAt - now));
        work(
            model.suiteMillis == 0 ? 0 : 2 * model.suiteMillis - (now - start) % model.suiteMillis);
      }
      return judge();
    }

    /** A checker sees damage only in the final reads, while tests and exits end a run at once. */
    private boolean hasEnded() {
      return wrongAnswer.isPresent()
          || (brokenAt <= now && (model.effect == Effect.EXITS || model.suiteMillis > 0));
    }

    private void play(int index, Move move) {
      if (!move.overlaps()) {
        work(Math.max(0, servesAt - now) + (index > 0 ? model.suiteMillis : 0));
        previous = Optional.empty();
      }
      work(move.delayMillis());
      List<String> nodes = select(move.nodes());
      if (hasEnded()) {
        return;
      }
      if (nodes.isEmpty()) {
        missed.add(new FaultMissed(nanos(), index, false, "it had no node"));
        return;
      }
      if (move.storm().isPresent()) {
        // The models know nothing of consensus, so here a storm only takes time from other trials.
        begun.add(new FaultBegun(nanos(), nanos(), index, "storm", nodes, "", Optional.empty()));
        work(move.forMillis());
        storms.add(
            new Cued.Stormed(
                nanos(),
                move.storm().get().situation(),
                1,
                model.failsOver ? 1 : 0,
                model.failsOver ? 2 : 0));
        return;
      }
      int misses = missed.size();
      for (int time = 0; time < move.times() && !hasEnded() && missed.size() == misses; time++) {
        if (time > 0 && move.outage().stopsNodes()) {
          work(Math.max(0, servesAt - now) + model.suiteMillis + move.delayMillis(time));
        }
        if (move.aim().isEmpty()) {
          strike(index, move, nodes, Optional.empty());
        } else {
          await(index, move, nodes);
        }
      }
    }

    private List<String> select(String selectors) {
      List<String> all = model.services.stream().map(Service::node).toList();
      return switch (selectors) {
        case Move.SAME -> same;
        case Move.OTHERS ->
            all.stream().filter(node -> !same.isEmpty() && !same.contains(node)).toList();
        case "all" -> all;
        case "leader" -> List.of(all.getFirst());
        case "follower" -> List.of(all.getLast());
        default -> {
          List<String> words = List.of(selectors.split(" "));
          yield model.services.stream()
              .filter(it -> words.contains(it.selector()))
              .map(Service::node)
              .toList();
        }
      };
    }

    private void await(int index, Move move, List<String> nodes) {
      Move.Aim aim = move.aim().orElseThrow();
      PointPattern pattern = aim.pattern();
      long from = Math.max(now, clearedAt);
      long first = from + aim.withinMillis();
      Optional<Spot> winner = Optional.empty();
      String victim = "";
      // A node that has begun to catch up before has fetched most of what it had missed.
      boolean hasFetched =
          move.nodes().equals(Move.SAME) && previous.filter(Hit::isCatchingUp).isPresent();
      for (Spot spot : model.spots) {
        if ((hasFetched ? 0 : spot.point().unsyncedBytes()) < aim.unsyncedBytes()) {
          continue;
        }
        for (String node : spot.nodes()) {
          long time =
              nodes.contains(node) ? nextMatch(spot, node, pattern, aim.times(), first) : NEVER;
          if (time < first) {
            first = time;
            winner = Optional.of(spot);
            victim = node;
          }
        }
      }
      work(first - now);
      if (hasEnded()) {
        return;
      }
      if (winner.isPresent()) {
        strike(index, move, List.of(victim), winner);
      } else {
        same = List.of();
        missed.add(new FaultMissed(nanos(), index, true, "the point did not come"));
      }
    }

    /** Returns when a spot matches for a given time, unless that is after a limit. */
    private long nextMatch(Spot spot, String node, PointPattern pattern, int times, long limit) {
      if (model.naming.isEmpty()) {
        return pattern.matches(spot.point().name()) ? nextTime(spot, node, times) : NEVER;
      }
      return LongStream.iterate(
              nextTime(spot, node, 1), time -> time < limit, time -> time + spot.periodMillis())
          .filter(_ -> pattern.matches(model.nextName(spot)))
          .skip(times - 1L)
          .findFirst()
          .orElse(NEVER);
    }

    private long nextTime(Spot spot, String node, int times) {
      long up = upSince.getOrDefault(node, 0L);
      return switch (spot.occasion()) {
        case WORK ->
            up + (Math.max(0, now - up) / spot.periodMillis() + times) * spot.periodMillis();
        case RESTART, CATCH_UP -> times == 1 && up >= now && brings(spot, node) ? up : NEVER;
        case PHANTOM, FIRST_USE -> NEVER;
      };
    }

    private boolean brings(Spot spot, String node) {
      return previous.isPresent()
          && hits.reversed().stream()
              .filter(hit -> hit.node().equals(node))
              .findFirst()
              .filter(hit ->
                  hit.stops()
                      && (spot.occasion() == Occasion.RESTART
                          || hit.move().forMillis() >= 10_000
                          || hit.isCatchingUp()))
              .isPresent();
    }

    private void strike(int index, Move move, List<String> nodes, Optional<Spot> spot) {
      String point = spot.map(model::nextName).orElse("");
      timesOfLast++;
      if (begun.isEmpty() || begun.getLast().index() != index) {
        timesOfLast = 1;
        begun.add(
            new FaultBegun(
                nanos(), nanos(), index, move.outage().word(), nodes, point, Optional.empty()));
      }
      if (spot.isPresent() || !move.nodes().equals(Move.OTHERS)) {
        same = nodes;
      }
      boolean endsEarly =
          move.aim().filter(it -> it.manner().runsOn()).isPresent()
              && spot.orElseThrow().occasion() == Occasion.WORK;
      long end =
          now
              + Math.min(
                  move.forMillis(), endsEarly ? spot.orElseThrow().periodMillis() + 1_000 : NEVER);
      clearedAt = Math.max(clearedAt, end);
      servesAt = Math.max(servesAt, end);
      for (String node : nodes) {
        long occurrence =
            spot.filter(it -> it.periodMillis() > 0).map(it -> now / it.periodMillis()).orElse(1L);
        Hit hit = new Hit(move, node, spot, occurrence);
        if (model.trigger.fires(hit, hits, random)) {

          fire(end);
        }
        hits.add(hit);
        previous = Optional.of(hit);
        if (hit.stops()) {
          upSince.put(node, end + model.restartMillis);
          starts.merge(node, 1, Integer::sum);
          long upNanos = (end + model.restartMillis - start) * 1_000_000;
          restarts.add(new Result.Start(node, upNanos, upNanos + 1));
          servesAt = Math.max(servesAt, end + model.restartMillis);
          model.spots.stream()
              .filter(it -> it.occasion() == Occasion.RESTART || it.occasion() == Occasion.CATCH_UP)
              .filter(it -> it.nodes().contains(node) && brings(it, node))
              .forEach(
                  it -> see(it, node, end + model.restartMillis, 1, end + model.restartMillis));
        }
      }
      if (move.outage() == Outage.VANISH) {
        noticeMillis = model.noticeMillis;
      }
      if (Collections.disjoint(nodes, model.unused)) {
        longestMillis = Math.max(longestMillis, model.suiteMillis + move.forMillis());
      }
      if (model.failsInOutage
          && !model.unused.containsAll(nodes)
          && !model.speaksHttp
          && move.outage() != Outage.SLOW) {
        fail("", 1 + (int) (move.forMillis() / interval));
      }
    }

    private void fire(long end) {
      if (model.effect == Effect.WRONG_ONCE) {
        fail("bug", 1);
      } else if (now - start >= model.lostAgeMillis) {
        brokenAt = Math.min(brokenAt, end + model.effectMillis);
      }
    }

    private void fail(String name, int runs) {
      failedCases.merge(name, runs, Integer::sum);
      if (script.fragile().filter(fragile -> !fragile.contains(name)).isPresent()) {
        wrongAnswer = wrongAnswer.or(() -> Optional.of(name));
      }
    }

    /** Lets the load run. */
    private void work(long millis) {
      long end =
          model.effect == Effect.EXITS
              ? Math.max(now, Math.min(now + millis, brokenAt))
              : now + millis;
      if (script.countsPoints()) {
        model.spots.forEach(spot -> spot.nodes().forEach(node -> seeAtWork(spot, node, end)));
      }
      long runs = model.suiteMillis == 0 ? 0 : end / interval - now / interval;
      for (int i = 0; i < runs && wrongAnswer.isEmpty(); i++) {
        testRuns++;
        if (random.nextDouble() < model.flakiness) {
          fail("flaky", 1);
        }
        if (hasCompany && random.nextDouble() < model.collisions) {
          fail("collides", 1);
        }
      }
      now = end;
    }

    private void seeAtWork(Spot spot, String node, long end) {
      if (spot.occasion() == Occasion.PHANTOM) {
        if (hits.isEmpty() && now < spot.periodMillis() && spot.periodMillis() <= end) {
          see(spot, node, spot.periodMillis(), 1, spot.periodMillis());
        }
      } else if (spot.occasion() == Occasion.WORK) {
        long first = nextTime(spot, node, 1);
        if (model.naming.isPresent()) {
          for (long time = first; time <= end; time += spot.periodMillis()) {
            see(spot, node, time, 1, time);
          }
        } else if (first <= end) {
          long count = 1 + (end - first) / spot.periodMillis();
          see(spot, node, first, count, first + (count - 1) * spot.periodMillis());
        }
      }
    }

    private void see(Spot spot, String node, long first, long count, long last) {
      String name = model.nextName(spot);
      points.merge(
          node + starts.get(node) + spot.occasion() + name,
          new PointReached(
              (first - start) * 1_000_000,
              node,
              spot.point().renamed(name),
              count,
              (last - start) * 1_000_000,
              count > 1 ? spot.periodMillis() : 0,
              spot.occasion() == Occasion.RESTART),
          (old, more) ->
              new PointReached(
                  old.time(),
                  node,
                  old.point().merge(more.point()),
                  old.count() + count,
                  more.lastTime(),
                  spot.periodMillis(),
                  old.isStarting()));
    }

    private Result judge() {
      boolean isBroken = brokenAt <= now;
      if (isBroken && model.effect == Effect.EXITS) {
        return failure(Symptom.Kind.EXIT, "bug", false);
      }
      if (isBroken && model.suiteMillis == 0) {
        return failure(Symptom.Kind.WRONG_RESULT, "bug", false);
      }
      if (isBroken && script.fragile().filter(fragile -> !fragile.contains("bug")).isPresent()) {
        failedCases.put("bug", 1);
        return failure(Symptom.Kind.TEST_FAILS, "bug", true);
      }
      if (wrongAnswer.isPresent()) {
        return failure(Symptom.Kind.TEST_FAILS, wrongAnswer.get(), false);
      }
      if (isBroken) {
        // A schedule waits in vain for the tests to pass before its next move.
        now += (script.moves().size() - begun.size() - missed.size()) * script.comebackMillis();
        return failure(Symptom.Kind.KEEPS_FAILING, "bug", false);
      }
      if (noticeMillis > limitMillis()) {
        lateUntil = now + noticeMillis;
        return failure(Symptom.Kind.NOT_BACK, "slow", false);
      }
      now += noticeMillis;
      if (!begun.isEmpty() && stalls()) {
        return failure(Symptom.Kind.NOT_BACK, "stall", false);
      }
      boolean proves = script.moves().isEmpty() || !begun.isEmpty();
      return result(proves ? Outcome.Kind.BACK : Outcome.Kind.DOUBT, Optional.empty(), true);
    }

    /** On a busy machine, a node now and then does not start in time. */
    private boolean stalls() {
      return model.otherLoad > 0 && random.nextDouble() < 0.03;
    }

    private Result failure(Symptom.Kind kind, String cause, boolean keepFailing) {
      long began = kind == Symptom.Kind.KEEPS_FAILING ? Math.max(brokenAt, clearedAt) : now;
      Symptom symptom =
          new Symptom(kind, cause, kind.name(), cause, Optional.empty(), began - start);
      now +=
          switch (kind) {
            case KEEPS_FAILING, NOT_BACK -> limitMillis();
            case TEST_FAILS -> keepFailing ? 2_500 : OVERHEAD_MILLIS;
            default -> 0;
          };
      lasts = keepFailing;
      return result(Outcome.Kind.FAILED, Optional.of(symptom), false);
    }

    private long limitMillis() {
      return script.limitMillis() > 0
          ? script.limitMillis()
          : SimulatedSearch.options("", "").limitMillis(script.moves());
    }

    private Result result(Outcome.Kind kind, Optional<Symptom> symptom, boolean isWell) {
      long loadEndNanos = nanos();
      now += OVERHEAD_MILLIS;
      List<String> victims = begun.stream().flatMap(it -> it.nodes().stream()).toList();
      String text = symptom.map(Symptom::label).orElse(kind.name());
      long failures = failedCases.values().stream().mapToLong(runs -> runs).sum();
      Outcome.Run evidence =
          new Outcome.Run(
              "run-" + ++model.runs,
              victims,
              leads(),
              Optional.of(List.of("TEST FAILS: bug: expected 1, got 2"))
                  .filter(_ -> wrongAnswer.equals(Optional.of("bug"))),
              new Outcome.Notes(false, List.of(), storms, false));
      return new Result(
          new Outcome(kind, symptom, evidence, failures, model.restartMillis + noticeMillis)
              .quoting(
                  new Quote(
                      text + " of " + symptom.map(Symptom::cause).orElse("nothing") + ".",
                      "repeat",
                      List.of(),
                      List.of())),
          isWell,
          symptom.filter(it -> it.cause().equals("stall")).isPresent(),
          now - start,
          new Result.Faults(begun, missed, !begun.isEmpty(), timesOfLast),
          new Result.Tests(
              usualMillis,
              longestMillis,
              testRuns,
              failedCases,
              quotes(),
              lasts,
              false,
              Course.FailedRuns.NONE,
              Course.Asked.NONE),
          new Result.Sights(
              script.countsPoints() ? List.copyOf(points.values()) : List.of(),
              false,
              restarts,
              readyNanos,
              loadEndNanos,
              model.elects,
              List.of(),
              List.of(),
              model.topology),
          Observed.NOTHING);
    }

    /** All that the victim of a plain outage does at work is near. */
    private List<Outcome.Lead> leads() {
      return previous.filter(hit -> hit.spot().isEmpty() && script.countsPoints()).stream()
          .flatMap(hit ->
              model.spots.stream()
                  .filter(it -> it.occasion() == Occasion.WORK && it.nodes().contains(hit.node()))
                  .limit(8)
                  .map(it -> new Outcome.Lead(hit.move().outage(), hit.node(), it.point().name())))
          .toList();
    }

    /** Each case fails in its own words. An outage is said to be one, and so is not quoted. */
    private List<SeenFailure> quotes() {
      return failedCases.entrySet().stream()
          .filter(it -> it.getKey().equals("bug"))
          .map(it ->
              new SeenFailure(
                  0,
                  List.of("bug"),
                  "expected 1, got 2",
                  SeenFailure.Sign.ANSWERED,
                  SeenFailure.Absence.NONE,
                  it.getValue()))
          .toList();
    }

    private long nanos() {
      return (now - start) * 1_000_000;
    }
  }
}
