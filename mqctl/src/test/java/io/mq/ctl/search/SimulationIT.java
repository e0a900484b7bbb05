package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.support.finding.Status;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Searches models of real systems in virtual time, and prints the figures. With {@code
 * -Dsearch.seeds=N}, each model gets N seeds.
 */
class SimulationIT {

  private static final int SEEDS = Integer.getInteger("search.seeds", 5);
  private static final long TIME_MILLIS = 600_000;
  private static final long SLOW_MILLIS = 10_000;

  /** A bug that is missed counts as found after twice the time. */
  private static final long MISSED_MILLIS = 2 * TIME_MILLIS;

  /** The times until the first violation, by the names of the models. */
  private record Figures(Map<String, List<Long>> millis) {

    static Figures of(List<Model> models, int seeds) {
      Map<String, List<Long>> millis = new LinkedHashMap<>();
      for (Model model : models) {
        millis.put(
            model.name,
            LongStream.range(0, seeds).mapToObj(seed -> timeToFind(model, seed)).toList());
      }
      return new Figures(millis);
    }

    private static long timeToFind(Model model, long seed) {
      SimulatedSearch search = new SimulatedSearch(model, seed, SimulatedSearch.options("", ""));
      // With a slow suite, the everyday outages of all services take two of these minutes.
      long timeMillis = TIME_MILLIS + (model.suiteMillis >= SLOW_MILLIS ? 120_000 : 0);
      List<Suspicion> violations =
          search.callUntilViolation(timeMillis).progress().findings().stream()
              .filter(Suspicion::isProven)
              .toList();
      Recount.check(search);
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

  /**
   * Returns the written models and some drawn ones, whose suites take ten seconds or more, or do
   * not.
   */
  private static List<Model> models(boolean areSlow) {
    return Stream.concat(
            Models.all().stream().filter(it -> (it.suiteMillis >= SLOW_MILLIS) == areSlow),
            LongStream.range(0, areSlow ? 8 : 16)
                .mapToObj(seed -> DrawnSystems.draw(seed, areSlow)))
        .toList();
  }

  private static List<Long> times(String title, List<Model> models) {
    Figures figures = Figures.of(models, Math.max(1, SEEDS));
    figures.millis().forEach((name, millis) -> System.out.println(Figures.line(name, millis)));
    System.out.println(Figures.line(title, figures.all()));
    return figures.all();
  }

  @Test
  void nine_of_ten_bugs_are_found_within_ten_minutes() {
    assertTrue(Figures.share(times("all with quick suites", models(false))) >= 0.9);
  }

  @Test
  void with_a_slow_suite_most_are_seen_in_twelve_minutes_and_confirmed_after_them() {
    List<Long> millis = times("all with slow suites", models(true));

    assertTrue(
        millis.stream().filter(it -> it < MISSED_MILLIS).count() >= 0.8 * millis.size(),
        millis.toString());
  }

  @Test
  void a_drawn_system_is_convicted_only_with_its_bug_and_is_ok_only_when_all_was_tried() {
    LongStream.range(0, 12L * SEEDS).forEach(DrawnSystems::check);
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
      for (long seed = 0; seed < (isHard ? 6 * SEEDS : Math.ceilDiv(SEEDS, 5)); seed++) {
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
}
