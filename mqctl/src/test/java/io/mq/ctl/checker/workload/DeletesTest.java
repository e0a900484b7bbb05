package io.mq.ctl.checker.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.check.CheckReport;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Model;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.HistoryExport;
import io.mq.shared.history.HistoryReader;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.HistoryWriter;
import io.mq.shared.history.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Registers whose clients also delete them. */
class DeletesTest {

  private static final CheckSettings SETTINGS =
      new CheckSettings(0, Long.MAX_VALUE, Long.MAX_VALUE);

  @TempDir Path folder;

  private record Deletable(Object value) implements Model {
    @Override
    public Optional<Model> after(Operation operation) {
      return operation.f().equals("delete")
          ? Optional.of(new Deletable(null))
          : new Model.Register(true, value)
              .after(operation)
              .map(it -> new Deletable(((Model.Register) it).value()));
    }
  }

  private static void play(
      SplittableRandom random, double errors, int operations, HistoryRecorder recorder) {
    SimulatedObject object =
        new SimulatedObject.Registers(random, errors, 1, random.nextBoolean() ? 3 : 1_000_000)
            .withDeletes();
    new SimulatedClients(
            random, recorder, object, random.nextInt(2, 5), random.nextBoolean() ? 0 : 0.3)
        .run(operations);
  }

  @Test
  void the_checker_agrees_with_brute_force() {
    SplittableRandom random = new SplittableRandom(1);
    int valid = 0;
    for (int i = 0; i < 5_000; i++) {
      HistoryBuilder builder = new HistoryBuilder(History.Header.of("lin-kv", 1));
      play(random, 0.2, random.nextInt(2, 9), new HistoryRecorder(builder));
      History history = builder.build();

      CheckReport report = Workloads.check(history, SETTINGS);

      boolean isValid = BruteForceChecker.linearizable(history.operations(), new Deletable(null));
      assertEquals(
          isValid, report.violations().isEmpty(), () -> history.operations() + "\n" + report);
      valid += isValid ? 1 : 0;
    }
    assertTrue(valid > 1_000 && valid < 4_750, "valid: " + valid);
  }

  @Test
  void an_export_for_knossos_has_only_calls_that_it_knows() throws IOException {
    Path file = folder.resolve("history.jsonl");
    try (HistoryWriter writer =
        new HistoryWriter(Files.newOutputStream(file), History.Header.of("lin-kv", 1))) {
      play(new SplittableRandom(1), 0, 50, new HistoryRecorder(writer));
    }
    StringBuilder edn = new StringBuilder();
    try (HistoryReader reader = new HistoryReader(Files.newInputStream(file), "history")) {
      HistoryExport.jepsen(reader, edn);
    }

    assertTrue(edn.toString().contains(":f :write, :value [\"k0\" nil]"), edn::toString);
    assertEquals(
        List.of(),
        edn.toString().lines().filter(it -> !it.matches(".*:f :(read|write|cas),.*")).toList());
  }
}
