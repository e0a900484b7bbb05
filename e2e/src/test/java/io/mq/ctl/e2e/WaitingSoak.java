package io.mq.ctl.e2e;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Measures the latency, memory and CPU of many waiting consumers. */
@Isolated
class WaitingSoak {

  private static final String TOPIC = "jobs";
  private static final String JOB = "resize-image";
  private static final int CONSUMERS = 10_000;
  private static final int BATCH = 1_000;

  /** The 50 KiB of heap that a node sets aside for each, and Jetty's buffer for its request. */
  private static final int MAX_KIB_EACH = 58;

  /** Each consumer waits this many times for 20 s. */
  private static final int WAITS = 8;

  /** All at once, the consumers would exceed the limit of requests in flight. */
  private static final long CONNECT_PAUSE_NANOS = 500_000;

  /** A request that waits for one message. */
  enum Api {
    TAKE("POST /v1/topics/" + TOPIC + "/messages/take?waitMillis=20000 HTTP/1.1", "", 404),
    SQS(
        // The headers of an SDK are this long.
        "POST / HTTP/1.1\r\nX-Amz-Target: AmazonSQS.ReceiveMessage\r\nUser-Agent: "
            + "x".repeat(800),
        "{\"QueueUrl\":\"" + TOPIC + "\",\"WaitTimeSeconds\":20}",
        200);

    private final String head;
    private final String body;
    private final int emptyStatus;

    Api(String head, String body, int emptyStatus) {
      this.head = head;
      this.body = body;
      this.emptyStatus = emptyStatus;
    }
  }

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
      try (Socket consumer = startWaiting(Api.TAKE)) {
        Thread.sleep(10); // The nodes are idle again when the put arrives.
        long startNanos = System.nanoTime();
        producer.put(TOPIC, JOB);
        assertResponse(consumer, JOB);
        millis[i] = (System.nanoTime() - startNanos) / 1e6;
      }
    }

    Arrays.sort(millis);
    assertAtMost(5, millis[millis.length / 2], "median ms from a put to the waiting get's answer");
  }

  @ParameterizedTest
  @EnumSource
  void given_10_000_consumers_that_keep_waiting_then_they_take_little_memory_and_no_cpu(Api api)
      throws Exception {
    double idleMebibytes = leaderMebibytes("VmRSS");

    for (int i = 0; i < CONSUMERS; i++) {
      consumers.add(startWaiting(api));
      LockSupport.parkNanos(CONNECT_PAUSE_NANOS);
    }
    for (int round = 1; round < WAITS; round++) {
      for (Socket consumer : consumers) {
        assertResponse(consumer, "HTTP/1.1 " + api.emptyStatus);
        send(api, consumer);
      }
    }
    double cores = leaderCores();
    for (int i = 0; i < CONSUMERS; i += BATCH) {
      producer.putAll(TOPIC, Collections.nCopies(BATCH, JOB));
    }

    for (Socket consumer : consumers) {
      assertResponse(consumer, JOB);
    }
    double kibEach = (leaderMebibytes("VmHWM") - idleMebibytes) * 1024 / CONSUMERS;
    assertAtMost(MAX_KIB_EACH, kibEach, api + ": KiB of peak RSS for each consumer");
    // Measured last, so that the leader's code is compiled as well as it was then.
    double idleCores = leaderCores();
    assertAtMost(0.01, cores - idleCores, api + ": cores while all wait");
  }

  private Socket startWaiting(Api api) throws IOException {
    Socket socket = new Socket(leaderUrl.getHost(), leaderUrl.getPort());
    send(api, socket);
    return socket;
  }

  private void send(Api api, Socket consumer) throws IOException {
    String request =
        "%s\r\nHost: %s\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(api.head, leaderUrl.getAuthority(), api.body.length(), api.body);
    consumer.getOutputStream().write(request.getBytes(US_ASCII));
  }

  /** Fails after an election, too, which ends all waits with an error or a redirect. */
  private static void assertResponse(Socket consumer, String expectedPart) throws IOException {
    byte[] bytes = new byte[1_024]; // The node sends a short response in one write.
    String response = new String(bytes, 0, consumer.getInputStream().read(bytes), US_ASCII);
    assertTrue(response.contains(expectedPart), response);
  }

  private double leaderMebibytes(String field) throws IOException {
    assumeTrue(Files.exists(Path.of("/proc/self")), "needs Linux");
    String status = Files.readString(Path.of("/proc/" + leaderPid + "/status"));
    return Long.parseLong(status.replaceAll("(?s).*" + field + ":\\s*(\\d+) kB.*", "$1")) / 1024.0;
  }

  /** Returns how many cores the leader uses, once it has read all requests. */
  private double leaderCores() throws IOException, InterruptedException {
    Duration period = Duration.ofSeconds(8);
    Thread.sleep(Duration.ofSeconds(2));
    long beforeNanos = leaderCpuNanos();
    Thread.sleep(period);
    return (double) (leaderCpuNanos() - beforeNanos) / period.toNanos();
  }

  /** Leaves out the JVM's compilers, which go on for a while after any new kind of work. */
  private long leaderCpuNanos() throws IOException {
    assumeTrue(Files.exists(Path.of("/proc/self")), "needs Linux");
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
