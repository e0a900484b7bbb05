package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Fills three nodes that have 128 MiB of heap with each kind of state until it is refused. No node
 * may end, and the cluster must serve again when the state is gone.
 */
@Timeout(600)
class FullMemorySoak {

  private static final int CLIENTS = 16;
  private static final int BATCH = 1_000;
  private static final String FULL = "QUEUES_FULL";

  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .followRedirects(HttpClient.Redirect.NORMAL)
          .build();

  private static RealCluster cluster;
  private static volatile String url;

  private final AtomicInteger numbers = new AtomicInteger();
  private final Queue<String> created = new ConcurrentLinkedQueue<>();

  @BeforeAll
  static void start() throws Exception {
    cluster = RealCluster.start(3, "", "128m");
    url = cluster.awaitLeader().clientUrl();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void no_node_has_ended_and_the_cluster_serves_once_it_is_drained() throws Exception {
    cluster.awaitConvergence();
    assertAllAlive();
    together(() -> {
      for (String path = created.poll(); path != null; path = created.poll()) {
        call("DELETE", path, Map.of());
      }
      return "";
    });
    assertEquals("", create("after", Map.of()));
    assertEquals("", put("after", _ -> Map.of("message", "hello")));
    assertEquals(256, lease("after").size());
    assertEquals("", error(call("DELETE", created.remove(), Map.of())));
    assertAllAlive();
  }

  @Test
  void waiting_messages_and_then_leases() throws Exception {
    fanOut(100, Map.of());
    fill(FULL, () -> put("t", _ -> Map.of("message", "m")));
    fill(FULL, () -> error(tryToLease("s" + numbers.incrementAndGet() % 100)));
  }

  @Test
  void groups_in_many_subscribers_and_then_a_restart() throws Exception {
    fanOut(10, Map.of("ordered", true));
    fill(FULL, () -> put("t", i -> Map.of("message", "m", "group", "g" + i)));

    cluster.killAll();
    cluster.startAll();
    url = cluster.awaitLeader().clientUrl();
  }

  @Test
  void delayed_messages() throws Exception {
    create("t", Map.of("delayMillis", 86_400_000));
    fill(FULL, () -> put("t", _ -> Map.of("message", "m")));
  }

  @Test
  void deduplication_ids_which_leave_room_for_other_topics() throws Exception {
    create("t", Map.of("deduplication", "by_id", "publishesOnly", true));
    fill(FULL, () -> put("t", i -> Map.of("message", "m", "deduplicationId", "d" + i)));

    assertEquals("", create("other", Map.of("deduplication", "by_id")));
    assertEquals("", put("other", i -> Map.of("message", "m", "deduplicationId", "d" + i)));
  }

  @Test
  void dead_letters() throws Exception {
    create("dead", Map.of("ordered", true));
    create("t", Map.of("ordered", true, "deadLetterTopic", "dead", "maxDeliveries", 1));
    fill(
        FULL,
        () -> {
          String error = put("t", i -> Map.of("message", "m", "group", "g" + i));
          for (List<String> leased = lease("t"); !leased.isEmpty(); leased = lease("t")) {
            call("POST", "/v1/topics/t/messages/return", Map.of("receipts", leased));
          }
          return error;
        });

    assertTrue(Json.parse(call("GET", "/v1/topics/dead", Map.of()).body()).number("ready") > BATCH);
  }

  @Test
  void topics() throws Exception {
    create("x".repeat(200), Map.of());
    fill(
        FULL,
        () ->
            create("x".repeat(200) + numbers.incrementAndGet(), Map.of("source", "x".repeat(200))));
  }

  @Test
  void attributes_of_existing_topics() throws Exception {
    Map<String, Object> tags = Json.object();
    IntStream.range(0, 2_000).forEach(i -> tags.put("tag" + i, "v"));
    fanOut(200, Map.of());
    fill(
        FULL,
        () ->
            error(
                call(
                    "PATCH",
                    "/v1/topics/s" + numbers.getAndIncrement(),
                    Map.of("attributes", tags))));
  }

  @Test
  void sessions_and_their_answers() throws Exception {
    Queue<String> sessions = new ConcurrentLinkedQueue<>();
    fill(
        "SESSIONS_FULL",
        () -> {
          HttpResponse<String> opened =
              call("POST", "/v1/sessions", Map.of("idleMillis", 3_600_000));
          if (error(opened).isEmpty()) {
            String session = "" + Json.parse(opened.body()).number("session");
            sessions.add(session);
            created.add("/v1/sessions/" + session);
          }
          return error(opened);
        });
    create("t", Map.of());
    Map<String, Object> stale = Map.of("receipts", Collections.nCopies(BATCH, "1-1"));
    fill(
        "SESSIONS_FULL",
        () -> {
          String[] headers = {"Mq-Session", sessions.remove(), "Mq-Sequence", "1"};
          String error = error(call("POST", "/v1/topics/t/messages/return", stale, headers));
          return error.equals("RECEIPT_STALE") ? "" : error; // That is the answer to remember.
        });
  }

  @Test
  void waiting_requests_beside_full_queues() throws Exception {
    create("empty", Map.of());
    create("t", Map.of("ordered", true));
    fill(FULL, () -> put("t", i -> Map.of("message", "m", "group", "g" + i)));
    URI leader = URI.create(cluster.awaitLeader().clientUrl());
    String request =
        "POST /v1/topics/empty/messages/take?waitMillis=30000 HTTP/1.1\r\nHost: "
            + leader.getAuthority()
            + "\r\nContent-Length: 0\r\n\r\n";
    List<Socket> waiting = new ArrayList<>();
    try {
      for (int i = 0; i < 2_500; i++) {
        waiting.add(new Socket(leader.getHost(), leader.getPort()));
      }
      for (Socket socket : waiting) {
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      }
      int refused = 0;
      for (Socket socket : waiting) {
        String status =
            new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
        refused += status.equals("HTTP/1.1 503") ? 1 : 0;
      }
      assertTrue(refused > 0 && refused < waiting.size(), refused + " were refused");
    } finally {
      for (Socket socket : waiting) {
        socket.close();
      }
    }
  }

  /** Repeats a request, which returns its error code, in many clients until each gets one. */
  private static void fill(String expected, Callable<String> request) throws Exception {
    AtomicInteger accepted = new AtomicInteger();
    List<String> errors =
        together(() -> {
          String error = request.call();
          for (; error.isEmpty(); error = request.call()) {
            accepted.incrementAndGet();
          }
          return error;
        });
    assertEquals(Collections.nCopies(CLIENTS, expected), errors);
    assertTrue(accepted.get() > 0, "nothing was accepted");
    long bytes = cluster.state(cluster.awaitLeader()).orElseThrow().queueBytes();
    System.out.println(expected + " after " + accepted + " requests, at " + (bytes >> 10) + " KiB");
  }

  private static List<String> together(Callable<String> client) throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<String> results = new ArrayList<>();
      for (Future<String> each : threads.invokeAll(Collections.nCopies(CLIENTS, client))) {
        results.add(each.get());
      }
      return results;
    }
  }

  private void fanOut(int subscribers, Map<String, Object> settings) throws Exception {
    create("t", Map.of("publishesOnly", true));
    Map<String, Object> subscribed = Json.object("source", "t");
    subscribed.putAll(settings);
    for (int i = 0; i < subscribers; i++) {
      create("s" + i, subscribed);
    }
  }

  private String create(String topic, Map<String, Object> settings) throws Exception {
    String error = error(call("PUT", "/v1/topics/" + topic, settings));
    created.add("/v1/topics/" + topic);
    return error.equals("TOPIC_EXISTS") ? "" : error; // By an attempt whose outcome was unknown.
  }

  private String put(String topic, IntFunction<Map<String, Object>> message) throws Exception {
    int first = numbers.getAndAdd(BATCH);
    List<?> messages = IntStream.range(first, first + BATCH).mapToObj(message).toList();
    return error(call("POST", "/v1/topics/" + topic + "/messages", Map.of("messages", messages)));
  }

  private static HttpResponse<String> tryToLease(String topic) throws Exception {
    return call(
        "POST", "/v1/topics/" + topic + "/messages/lease?max=256&leaseMillis=3600000", Map.of());
  }

  /** Returns the receipts, or none if the lease is refused. */
  private static List<String> lease(String topic) throws Exception {
    HttpResponse<String> response = tryToLease(topic);
    List<String> receipts = new ArrayList<>();
    if (error(response).isEmpty()) {
      for (JsonObject message : Json.parse(response.body()).objects("messages")) {
        receipts.add(message.text("receipt"));
      }
    }
    return receipts;
  }

  /** Sends a request, and again while the cluster is busy or without a leader. */
  private static HttpResponse<String> call(
      String method, String path, Map<String, ?> body, String... headers)
      throws IOException, InterruptedException {
    while (true) {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(URI.create(url + path))
              .timeout(Duration.ofMinutes(1))
              .header("Content-Type", "application/json")
              .method(
                  method,
                  HttpRequest.BodyPublishers.ofString(body.isEmpty() ? "" : Json.write(body)));
      if (headers.length > 0) {
        request.headers(headers);
      }
      HttpResponse<String> response =
          HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
      if (!List.of(307, 503, 504).contains(response.statusCode())) {
        url = "http://" + response.uri().getAuthority();
        return response;
      }
      assertAllAlive();
      Thread.sleep(50);
    }
  }

  private static String error(HttpResponse<String> response) {
    return response.statusCode() < 300
        ? ""
        : response.headers().firstValue("Mq-Error").orElse("status " + response.statusCode());
  }

  private static void assertAllAlive() {
    assertTrue(cluster.nodes().stream().allMatch(RealNode::isAlive), cluster::logs);
  }
}
