package io.mq.ctl.checker.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plants one anomaly in histories with many unknown outcomes, and lets {@link ProofJudge} judge the
 * proofs; {@code -Dproofs.seeds=1000} plants more than the build does.
 */
class PlantedAnomaliesIT {

  private static final int SEEDS = Integer.getInteger("proofs.seeds", 10);

  /**
   * A workload with what else chooses its checker.
   *
   * @param repeatsValues whether the same value is written more than once
   */
  record Checker(String workload, Map<String, String> options, boolean repeatsValues) {

    /** A sum does not tell which of its additions was lost. */
    List<Plant> plants() {
      return workload.endsWith("counter") ? List.of(Plant.OLD_ANSWER) : List.of(Plant.values());
    }
  }

  static Stream<Checker> checkers() {
    return Stream.concat(
        Workloads.names().stream()
            .map(name -> Workloads.named(name).nameInHistory())
            .distinct()
            .map(name -> new Checker(name, Map.of(), false)),
        Stream.of(
            new Checker("lin-kv", Map.of(), true),
            new Checker("lock", Map.of(Options.JEPSEN, "true"), false),
            new Checker("set-full", Map.of(Options.LINEARIZABLE, "true"), false),
            new Checker("g-counter", Map.of(Options.LINEARIZABLE, "true"), false),
            new Checker("at-least-once-queue", Map.of(Options.GETS_ACKNOWLEDGE, "true"), false),
            new Checker("txn-list-append", Map.of(Options.CONSISTENCY, "serializable"), false),
            new Checker("txn-rw-register", Map.of(Options.CONSISTENCY, "serializable"), false)));
  }

  @ParameterizedTest
  @MethodSource("checkers")
  void proof_shows_the_planted_anomaly_and_nothing_else(Checker checker) {
    Map<String, Integer> flaws = new TreeMap<>();
    List<String> examples = new ArrayList<>();
    int planted = 0;
    for (int seed = 1; planted < SEEDS; seed++) {
      assertTrue(seed < 100 * SEEDS, "hardly any planted anomaly is found");
      SplittableRandom random = new SplittableRandom(seed);
      History.Header header = History.Header.of(checker.workload(), seed).with(checker.options());
      History sound = SoundSystem.history(random, header, checker.repeatsValues());
      assertEquals(List.of(), Workloads.check(sound, CheckSettings.DEFAULT).violations());

      Optional<ProofJudge> judge = ProofJudge.plantIn(sound, checker.plants(), random);

      planted += judge.isPresent() ? 1 : 0;
      for (String flaw : judge.stream().flatMap(it -> it.flaws().stream()).distinct().toList()) {
        if (flaws.merge(flaw, 1, Integer::sum) == 1) {
          examples.add("The proof of seed %d %s. %s".formatted(seed, flaw, judge.orElseThrow()));
        }
      }
    }
    assertEquals(Map.of(), flaws, checker + "\n" + String.join("\n\n", examples) + "\n");
  }
}
