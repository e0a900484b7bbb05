package io.mq.ctl.e2e;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Measures the waiting consumers of {@code docs/performance.md}. */
@Tag("soak")
@Isolated
class WaitingIT {

  private static final String TOPIC = "jobs";
  private static final String OK = "HTTP/1.1 200";
  private static final int CONSUMERS = 10_000;
  private static final int BATCH = 1_000;

  private final List<Socket> consumers = new ArrayList<>();
  private Tool mqctl;
  private MqClient client;
  private MqSession producer;
  private URI leaderUrl;
  private long leaderPid;

  @BeforeEach
  void startCluster() throws IOException {
    mqctl = new Tool();
    mqctl.run("cluster up -n 3").done();
    mqctl.run("topic create " + TOPIC).done();
    int leader = mqctl.nodes("default").indexOf(mqctl.run("select leader").done());
    leaderUrl = URI.create(mqctl.clientUrls("default").get(leader));
    leaderPid = mqctl.pids("default").get(leader);
    client = new MqClient(mqctl.clientUrls("default"), ClientSettings.DEFAULT);
    producer = client.session();
  }

  @AfterEach
  void stopCluster() throws IOException {
    for (Socket consumer : consumers) {
      consumer.close();
    }
    client.close();
    mqctl.close();
  }

  @Test
  void given_a_waiting_get_when_a_message_is_put_then_it_arrives_within_5_ms() throws Exception {
    double[] millis = new double[1_000];
    for (int i = 0; i < millis.length; i++) {
      try (Socket consumer = startWaiting()) {
        Thread.sleep(10); // The nodes are idle again when the put arrives.
        long startNanos = System.nanoTime();
        producer.put(TOPIC, "job");
        assertEquals(OK, statusOf(consumer));
        millis[i] = (System.nanoTime() - startNanos) / 1e6;
      }
    }

    Arrays.sort(millis);
    assertAtMost(5, millis[millis.length / 2], "median ms from a put to the waiting get's answer");
  }

  @Test
  void given_10_000_waiting_consumers_then_they_take_little_memory_and_no_cpu() throws Exception {
    double idleMebibytes = leaderMebibytes();
    double idleCores = leaderCores();

    for (int i = 0; i < CONSUMERS; i++) {
      consumers.add(startWaiting());
    }
    double cores = leaderCores() - idleCores;
    double mebibytes = leaderMebibytes() - idleMebibytes;
    for (int i = 0; i < CONSUMERS; i += BATCH) {
      producer.putAll(TOPIC, Collections.nCopies(BATCH, "job"));
    }

    for (Socket consumer : consumers) {
      assertEquals(OK, statusOf(consumer), "a redirect means that the leader was replaced");
    }
    assertAtMost(100, mebibytes, "MiB of RSS for the waiting consumers");
    assertAtMost(0.01, cores, "cores for the waiting consumers");
  }

  private Socket startWaiting() throws IOException {
    String request =
        "POST /v1/topics/%s/messages/take?waitMillis=30000 HTTP/1.1\r\n".formatted(TOPIC)
            + "Host: %s\r\nContent-Length: 0\r\n\r\n".formatted(leaderUrl.getAuthority());
    Socket socket = new Socket(leaderUrl.getHost(), leaderUrl.getPort());
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    return socket;
  }

  private static String statusOf(Socket consumer) throws IOException {
    return new String(consumer.getInputStream().readNBytes(OK.length()), US_ASCII);
  }

  private double leaderMebibytes() throws IOException {
    String status = Files.readString(Path.of("/proc/" + leaderPid + "/status"));
    return Long.parseLong(status.replaceAll("(?s).*VmRSS:\\s*(\\d+) kB.*", "$1")) / 1024.0;
  }

  /** Returns how many cores the leader uses, once it has read all requests. */
  private double leaderCores() throws IOException, InterruptedException {
    Duration period = Duration.ofSeconds(10);
    Thread.sleep(Duration.ofSeconds(3));
    long beforeNanos = leaderCpuNanos();
    Thread.sleep(period);
    return (double) (leaderCpuNanos() - beforeNanos) / period.toNanos();
  }

  /** Leaves out the JVM's compilers, which go on for a while after any new kind of work. */
  private long leaderCpuNanos() throws IOException {
    ProcessHandle leader = ProcessHandle.of(leaderPid).orElseThrow();
    long nanos = leader.info().totalCpuDuration().orElseThrow().toNanos();
    try (Stream<Path> threads = Files.list(Path.of("/proc/" + leaderPid + "/task"))) {
      for (Path thread : threads.toList()) {
        nanos -= compilerNanos(thread);
      }
    }
    return nanos;
  }

  private static long compilerNanos(Path thread) {
    try {
      return Files.readString(thread.resolve("comm")).contains("Compiler")
          ? Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[0])
          : 0;
    } catch (IOException e) {
      return 0; // The thread has ended.
    }
  }

  private static void assertAtMost(double limit, double value, String what) {
    String line = String.format(Locale.ROOT, "%s: %.3f (limit: %s)", what, value, limit);
    System.out.println(line);
    assertTrue(value <= limit, line);
  }
}
