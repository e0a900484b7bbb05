package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Producers.Acknowledged;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fills queues with backlogs far larger than the heap. Needs 35 GB of disk space. */
@Timeout(1800)
class BacklogSoak {

  private static final String TOPIC = "backlog";
  private static final int ROUNDS = 9;
  private static final int FILL_BYTES = 200_000_000;
  private static final long IDLE_MILLIS = 500;

  private final List<Executable> limits = new ArrayList<>();

  @ParameterizedTest(name = "{0} messages of {1} bytes, heap {2}")
  @CsvSource({"10000000, 100, 768m", "500000, 10000, 256m"})
  void a_large_backlog_hardly_slows_a_cluster(int messages, int bytes, String heap)
      throws Exception {
    try (Tool mqctl = new Tool()) {
      startWithBacklog(mqctl, messages, bytes, heap);
      try (Tool empty = new Tool()) {
        // The same work, so that the JVMs of both clusters have compiled the same code.
        startWithBacklog(empty, messages, bytes, heap);
        empty.run("topic purge " + TOPIC).done();
        compareLatency(mqctl, empty, bytes);
      }
      measureRestart(mqctl);
      try (MqClient client = new MqClient(mqctl.clientUrls("default"), ClientSettings.DEFAULT)) {
        measureDiskUse(mqctl, client.session(), bytes);
        measureRejoin(mqctl, client);
      }
    }
    assertAll(limits);
  }

  private static void startWithBacklog(Tool mqctl, int messages, int bytes, String heap)
      throws IOException {
    Path file = mqctl.state().resolve("cluster.yaml");
    Files.writeString(file, "{nodes: 3, heap: " + heap + "}");
    mqctl.run("cluster up -f " + file).done();
    for (int filled = 0; filled < messages; filled += FILL_BYTES / bytes) {
      bench(mqctl, "get --warmup 0s -d 1s --prefill " + FILL_BYTES / bytes, bytes);
    }
  }

  /** The clusters take turns, because the speed of the machine varies. */
  private void compareLatency(Tool full, Tool empty, int bytes) throws Exception {
    for (Tool cold : List.of(full, empty)) {
      bench(cold, "put -c 16 -d 8s", bytes);
      bench(cold, "get -c 16 -d 8s --prefill 0", bytes);
    }
    List<Double> puts = new ArrayList<>();
    List<Double> gets = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      empty.run("topic purge " + TOPIC).done();
      puts.add(latencyRatio(full, empty, "put -c 16 --warmup 1s -d 2s", bytes));
      gets.add(latencyRatio(full, empty, "get -c 16 --warmup 0s -d 2s --prefill 0", bytes));
    }
    System.out.println("ratios of all rounds: puts " + puts + ", gets " + gets);
    expectAtMost(1.2, median(puts), "p50 of a put, relative to an empty queue");
    expectAtMost(1.2, median(gets), "p50 of a get, relative to an empty queue");
  }

  private static double latencyRatio(Tool full, Tool empty, String options, int bytes)
      throws Exception {
    awaitIdle(empty);
    long fullMicros = bench(full, options, bytes).number("p50_us");
    awaitIdle(full);
    long emptyMicros = bench(empty, options, bytes).number("p50_us");
    return (double) fullMicros / emptyMicros;
  }

  /** Waits until a cluster stops writing and deleting files, which would slow down the other. */
  private static void awaitIdle(Tool mqctl) throws InterruptedException {
    File folder = mqctl.folder("default").toFile();
    waitFor("the files of the cluster stop changing")
        .atMost(Duration.ofMinutes(2))
        .until(() -> {
          long before = sizeOf(folder);
          Threads.sleep(IDLE_MILLIS);
          return sizeOf(folder) == before;
        });
  }

  private static long sizeOf(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(BacklogSoak::sizeOf).sum();
  }

  private static double median(List<Double> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }

  private static JsonObject bench(Tool mqctl, String options, int bytes) throws IOException {
    return Json.parse(
        mqctl.run("-o json bench %s --size %d --topic %s".formatted(options, bytes, TOPIC)).done());
  }

  private void measureRestart(Tool mqctl) {
    mqctl.run("kill n1").done();
    // Only the leader serves.
    double one = secondsOf(mqctl, "start n1", "transfer-leader n1", "get " + TOPIC);
    expectAtMost(5, one, "seconds until a killed node serves again");
    mqctl.run("kill all").done();
    double all = secondsOf(mqctl, "start all", "get " + TOPIC);
    System.out.printf(Locale.ROOT, "the same for all nodes: %.2f%n", all);
  }

  private static double secondsOf(Tool mqctl, String... commands) {
    long startNanos = System.nanoTime();
    for (String command : commands) {
      mqctl.run(command).done();
    }
    return secondsSince(startNanos);
  }

  private void measureDiskUse(Tool mqctl, MqSession session, int bytes) throws Exception {
    long ready = ready(mqctl);
    for (long left = ready; left > ready / 2; ) {
      left -= done(session.getAll(TOPIC, 256)).size();
    }
    Thread.sleep(Duration.ofSeconds(30)); // The limit applies at this time.
    long diskBytes = 0;
    for (String node : mqctl.nodes("default")) {
      File data = mqctl.folder("default").resolve(node + "/data").toFile();
      diskBytes = Math.max(diskBytes, sizeOf(data));
    }
    double liveBytes = (double) ready(mqctl) * bytes;
    expectAtMost(1.3, diskBytes / liveBytes, "disk use after half was taken, relative to the rest");
  }

  private void measureRejoin(Tool mqctl, MqClient client) throws Exception {
    String lost = mqctl.run("select followers").done().lines().findFirst().orElseThrow();
    mqctl.run("wipe " + lost).done();
    Producers producers = Producers.start(client, TOPIC, 2);
    MqSession consumer = client.session();
    List<Acknowledged> gets = new ArrayList<>();
    long startNanos = System.nanoTime();

    CompletableFuture<Tool.Ended> rejoin =
        CompletableFuture.supplyAsync(() -> mqctl.run("node rejoin " + lost));
    while (!rejoin.isDone()) {
      long sentNanos = System.nanoTime();
      done(consumer.get(TOPIC));
      gets.add(new Acknowledged("", sentNanos, System.nanoTime()));
    }
    producers.stop();

    rejoin.join().done();
    assertEquals(3, mqctl.voters());
    assertEquals(List.of(), producers.refusals());
    long gapMillis =
        Math.max(
            Producers.longestGapMillis(gets), Producers.longestGapMillis(producers.acknowledged()));
    System.out.printf(Locale.ROOT, "seconds of a rejoin: %.0f%n", secondsSince(startNanos));
    expectAtMost(300, (double) gapMillis, "longest gap for clients during a rejoin, in ms");
  }

  private static long ready(Tool mqctl) throws IOException {
    return Json.parse(mqctl.run("-o json topic show " + TOPIC).done()).number("ready");
  }

  private static <T> T done(Outcome<T> outcome) {
    assertInstanceOf(Outcome.Done.class, outcome, outcome::toString);
    return ((Outcome.Done<T>) outcome).value();
  }

  private static double secondsSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  /** Prints a figure. If it is too high, the test fails after all measurements. */
  private void expectAtMost(double limit, double value, String what) {
    String line = String.format(Locale.ROOT, "%s: %.2f (limit: %s)", what, value, limit);
    System.out.println(line);
    limits.add(() -> assertTrue(value <= limit, line));
  }
}
