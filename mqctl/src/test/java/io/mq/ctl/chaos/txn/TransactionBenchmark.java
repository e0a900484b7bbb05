package io.mq.ctl.chaos.txn;

import com.sun.management.OperatingSystemMXBean;
import io.mq.ctl.chaos.jepsen.HistoryFile;
import io.mq.ctl.chaos.txn.SimulatedDatabase.Bug;
import io.mq.ctl.chaos.txn.SimulatedDatabase.Load;
import io.mq.ctl.chaos.txn.Transactions.Model;
import io.mq.ctl.chaos.verdict.HistoryVerdict;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryExport;
import io.mq.shared.history.HistoryReader;
import io.mq.shared.history.HistoryWriter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Measures the check of list-append transactions of four steps, from the file to the verdict, each
 * in a new JVM with the collector of mqctl and a heap of 1 GiB. The argument is the size of the
 * larger histories, a million by default; the smaller ones have a tenth of that.
 */
final class TransactionBenchmark {

  private static final Load LOAD = new Load(10, 100, 32, 4, 4);

  private TransactionBenchmark() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (arguments.length == 2) {
      check(Path.of(arguments[1]));
      return;
    }
    int size = arguments.length == 0 ? 1_000_000 : Integer.parseInt(arguments[0]);
    Path folder = Files.createTempDirectory("mq-transactions-");
    for (Level level : List.of(Level.STRICT_SERIALIZABLE, Level.READ_COMMITTED)) {
      for (int count : List.of(size / 10, size)) {
        Path own = folder.resolve(level + ".jsonl");
        Path edn = folder.resolve(level + ".edn");
        write(level, count, own, edn);
        for (Path file : List.of(own, edn)) {
          String java = ProcessHandle.current().info().command().orElseThrow();
          String path = System.getProperty("java.class.path");
          String main = TransactionBenchmark.class.getName();
          new ProcessBuilder(
                  java, "-Xmx1g", "-XX:+UseSerialGC", "-cp", path, main, "check", file.toString())
              .inheritIO()
              .start()
              .waitFor();
          Files.delete(file);
        }
      }
    }
    Files.delete(folder);
  }

  private static void write(Level level, int count, Path own, Path edn) throws IOException {
    try (HistoryWriter writer =
        new HistoryWriter(
            new BufferedOutputStream(Files.newOutputStream(own)),
            History.Header.of("txn-list-append", 1))) {
      new SimulatedDatabase(Model.LIST, level, Bug.NONE, LOAD, 1).run(count, writer);
    }
    try (InputStream in = Files.newInputStream(own);
        HistoryReader reader = new HistoryReader(in, own.toString());
        Writer out = Files.newBufferedWriter(edn)) {
      HistoryExport.jepsen(reader, out);
    }
  }

  private static void check(Path file) throws IOException {
    History history = HistoryFile.read(file, Optional.empty(), Map.of());
    double read = seconds();
    HistoryVerdict verdict = HistoryVerdict.check(file, history, CheckSettings.DEFAULT);
    String counts = verdict.counts();
    double all = seconds();
    long cpuNanos =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
    System.out.printf(
        "%s, %d MB: %d transactions in %.1f s (%.1f s to read, %.1f s of CPU), %.0f a second; %s"
            + " %s; %s%n",
        file.getFileName(),
        Files.size(file) / 1_000_000,
        history.operations().size(),
        all,
        read,
        cpuNanos / 1e9,
        history.operations().size() / all,
        verdict.report().verdict().name(),
        verdict.report().details().get("anomalies"),
        counts);
  }

  private static double seconds() {
    return ManagementFactory.getRuntimeMXBean().getUptime() / 1e3;
  }
}
