package io.mq.ctl.chaos.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.Cases;
import io.mq.ctl.chaos.search.loop.Finding;
import io.mq.ctl.chaos.search.loop.Heuristic;
import io.mq.ctl.chaos.verdict.RunVerdict.Status;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Searches models of real systems in virtual time, and prints the figures. With {@code
 * -Dsearch.seeds=N}, each model gets N seeds, and is also searched without each heuristic.
 */
class SimulationTest {

  private static final int SEEDS = Integer.getInteger("search.seeds", 5);
  private static final long TIME_MILLIS = 600_000;

  /** A bug that is missed counts as found after twice the time. */
  private static final long MISSED_MILLIS = 2 * TIME_MILLIS;

  /** The times until the first violation, by the names of the models. */
  private record Figures(Map<String, List<Long>> millis) {

    static Figures of(List<Model> models, int seeds, Heuristic... without) {
      Map<String, List<Long>> millis = new LinkedHashMap<>();
      for (Model model : models) {
        millis.put(
            model.name,
            LongStream.range(0, seeds).mapToObj(seed -> timeToFind(model, seed, without)).toList());
      }
      return new Figures(millis);
    }

    private static long timeToFind(Model model, long seed, Heuristic... without) {
      SimulatedSearch search =
          new SimulatedSearch(model, seed, SimulatedSearch.options("", "", without));
      List<Finding> violations =
          search.callUntilViolation(TIME_MILLIS).progress().findings().stream()
              .filter(Finding::isProven)
              .toList();
      violations.forEach(
          it -> assertEquals("bug", it.outcome().symptom().orElseThrow().cause(), model.name));
      return violations.isEmpty() ? MISSED_MILLIS : search.millis();
    }

    List<Long> all() {
      return millis.values().stream().flatMap(List::stream).toList();
    }

    static double share(List<Long> some) {
      return some.stream().filter(each -> each <= TIME_MILLIS).count() / (double) some.size();
    }

    static double meanSeconds(List<Long> some) {
      return some.stream().mapToLong(each -> each).average().orElseThrow() / 1_000;
    }

    static String line(String name, List<Long> some) {
      long median = some.stream().sorted().toList().get(some.size() / 2) / 1_000;
      return "%-50s found %3.0f%%, median %4d s, mean %4.0f s"
          .formatted(name, 100 * share(some), median, meanSeconds(some));
    }
  }

  @Test
  void nine_of_ten_bugs_are_found_within_ten_minutes() {
    Figures figures = Figures.of(Models.all(), Math.max(1, Cases.of(SEEDS)));

    figures.millis().forEach((name, millis) -> System.out.println(Figures.line(name, millis)));
    System.out.println(Figures.line("all", figures.all()));

    assertTrue(Figures.share(figures.all()) >= 0.9, Figures.line("all", figures.all()));
  }

  @Test
  void no_fixed_system_is_accused() {
    Map<Status, Integer> verdicts = new EnumMap<>(Status.class);
    for (Model model : Models.all()) {
      boolean isHard =
          model.flakiness > 0
              || model.collisions > 0
              || model.otherLoad > 0
              || model.noticeMillis > 0;
      for (long seed = 0; seed < (isHard ? Cases.of(6 * SEEDS) : Math.ceilDiv(SEEDS, 5)); seed++) {
        SimulatedSearch search =
            new SimulatedSearch(model.fixed(), seed, SimulatedSearch.options("", ""));
        Status status = search.call(TIME_MILLIS).status();
        verdicts.merge(status, 1, Integer::sum);

        assertNotEquals(Status.VIOLATION, status, model.name + ", seed " + seed);
        assertTrue(isHard || search.progress().findings().isEmpty(), model.name + ", seed " + seed);
      }
    }
    System.out.println("fixed systems after ten minutes: " + verdicts);
  }

  @Test
  void each_heuristic_finds_some_kind_of_bug_sooner() {
    for (Heuristic heuristic : Cases.of(List.of(Heuristic.values()))) {
      Model model = Models.named(witness(heuristic));
      // This one helps only the unlucky searches, about one in ten.
      int seeds = heuristic == Heuristic.RETRY_SINGLE_FAILURE ? Math.max(SEEDS, 40) : SEEDS;
      double with = Figures.meanSeconds(Figures.of(List.of(model), seeds).all());
      double without = Figures.meanSeconds(Figures.of(List.of(model), seeds, heuristic).all());
      System.out.printf(
          "without %s: \"%s\" takes %.0f s instead of %.0f s%n",
          heuristic, model.name, without, with);
      if (System.getProperty("search.seeds") != null) {
        System.out.println(
            Figures.line("  all models", Figures.of(Models.all(), SEEDS, heuristic).all()));
      }

      assertTrue(without > 1.1 * with, heuristic + " does not pay");
    }
  }

  /** Returns a model on which a heuristic pays. */
  private static String witness(Heuristic heuristic) {
    return switch (heuristic) {
      case RAREST_FIRST -> "a test that fails once in 20 runs";
      case FAULTS_IN_TURN -> "empty newest log";
      case LARGEST_SYNC_FIRST -> "retried sync among the many of a checkpoint";
      case FOLDED_LOOPS -> "crash in recovery, after a scan of many files";
      case CHAINED_CATCH_UP -> "received snapshot has the name of a routine one";
      case SUSPECT_FIRST -> "empty newest log";
      case EARLIER_TRIALS -> "exits 15 s after a cut";
      case DEPENDENCIES_FIRST -> "keeps an old address, slow suite";
      case ROUNDS -> "segment removed before its copy is synced";
      case RESTART_TO_CHECK -> "damage that shows at the next start";
      case SHARED_CHECK -> "trusts a log that it never synced";
      case CONFIRM_FIRST, SHORT_FIRST_LIMIT -> "stops taking jobs after a pause, patient tests";
      case RETRY_SINGLE_FAILURE -> "charges twice, patient tests";
      case UNSYNCED_STAKE -> "catch-up without syncs";
      case MINUTE_OF_CALM -> "checkpoint retried once a minute";
      case WEIGHTED_SHARES, SHARED_CELLS -> "five replicas, exits when it is slow itself";
      case EXIT_WITHOUT_TESTS -> "exits when its database restarts, slow suite";
      case FILL_GAPS -> "often takes no task after a restart";
      case SIDE_BY_SIDE -> "paused lease holder";
    };
  }
}
