package io.mq.ctl.checker.workload;

import io.mq.shared.check.CheckReport;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.QueueChecker;
import io.mq.shared.check.Verdict;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.HistoryReader;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.HistoryWriter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;

/**
 * Measures the checker. Arguments: {@code write FILE OPERATIONS} writes a history of 32 clients
 * with 1% unknown outcomes, {@code check FILE} reads and checks it; {@code registers VALUES} checks
 * 100,000 operations on 50 registers by 20 clients, with 1% unknown outcomes and that many
 * different values.
 */
final class CheckerBenchmark {

  private CheckerBenchmark() {}

  public static void main(String[] arguments) throws IOException {
    switch (arguments[0]) {
      case "write" -> write(Path.of(arguments[1]), Integer.parseInt(arguments[2]));
      case "check" -> check(Path.of(arguments[1]));
      default -> checkRegisters(Integer.parseInt(arguments[1]));
    }
  }

  private static void checkRegisters(int values) {
    for (int seed = 1; seed <= 5; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      HistoryBuilder builder = new HistoryBuilder(History.Header.of("lin-kv", 1));
      SimulatedObject registers = new SimulatedObject.Registers(random, 0, 50, values);
      new SimulatedClients(random, new HistoryRecorder(builder), registers, 20, 0.01).run(100_000);
      long start = System.nanoTime();
      Verdict verdict = Workloads.check(builder.build(), CheckSettings.DEFAULT).verdict();
      System.out.printf(
          "seed %d: %d ms, %s%n", seed, (System.nanoTime() - start) / 1_000_000, verdict.line());
    }
  }

  private static void write(Path file, int operations) throws IOException {
    try (HistoryWriter writer =
        new HistoryWriter(
            new BufferedOutputStream(Files.newOutputStream(file)), History.Header.of("queue", 1))) {
      SplittableRandom random = new SplittableRandom(1);
      new SimulatedClients(
              random, new HistoryRecorder(writer), new SimulatedObject.Queue(random), 32, 0.01)
          .run(operations);
    }
  }

  private static void check(Path file) throws IOException {
    long start = System.nanoTime();
    History history = HistoryReader.read(file);
    long read = System.nanoTime();
    CheckReport report = new QueueChecker().check(history.operations());
    long checked = System.nanoTime();
    System.out.printf(
        "read %d ms, checked %d ms: %s%n%s%n",
        (read - start) / 1_000_000,
        (checked - read) / 1_000_000,
        report.verdict().line(),
        report.accounting());
  }
}
