package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.Outcome;
import io.mq.shared.config.NodeAddress;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.Formats;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients reach only followers. All tests share one cluster, and each has a topic of its own. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ForwardedRequestsIT {

  private static final String[] TOKEN = {"Authorization", "Bearer token"};
  private static final String[] FORWARD = {
    "Mq-Forward", "true", "Content-Type", "application/json"
  };

  private static TestCluster cluster;
  private static int topics;

  private int leader;
  private int follower;
  private HttpCaller one;
  private HttpCaller other;
  private String topic;
  private String messages;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    cluster = new TestCluster(folder, 3);
    cluster.startAll();
    cluster.awaitLeader(state -> state.version().endsWith("(format " + Formats.NEWEST + ")"));
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  @BeforeEach
  void createTopic() throws Exception {
    leader = cluster.awaitLeader();
    follower = leader % 3 + 1;
    one = cluster.client(follower);
    other = cluster.client(follower % 3 + 1);
    topic = "/v1/topics/t" + ++topics;
    messages = topic + "/messages";
    waitFor("a follower that forwards")
        .until(() -> one.call("PUT", topic, null, FORWARD).statusCode() == 201);
  }

  @AfterEach
  void heal() throws Exception {
    for (int node : cluster.running()) {
      admin(node, "DELETE", "faults", null);
    }
    one.close();
    other.close();
  }

  private static void admin(int node, String method, String path, String body) throws Exception {
    try (HttpCaller admin = cluster.admin(node)) {
      String answer =
          admin.answer(
              method, "/admin/" + path, body == null ? null : body.replace('\'', '"'), TOKEN);
      assertTrue(answer.startsWith("20"), answer);
    }
  }

  private HttpResponse<String> put(HttpCaller node, List<?> texts) throws Exception {
    return node.call("POST", messages, Json.write(Json.object("messages", texts)), FORWARD);
  }

  private static String first(HttpResponse<String> response) throws IOException {
    return Json.parse(response.body()).objects("messages").getFirst().text("message");
  }

  private long ready() throws Exception {
    return Json.parse(other.call("GET", topic, null, FORWARD).body()).number("ready");
  }

  private static JsonObject nextEvent(BufferedReader stream) throws IOException {
    return Json.parse(
        stream.lines().filter(it -> it.startsWith("data:")).findFirst().orElseThrow().substring(5));
  }

  @Test
  void the_leader_takes_nothing_for_a_client_that_has_left_its_follower() throws Exception {
    put(one, List.of("a"));
    String[] left = {"Mq-Forward", "true", "Mq-Client-Left", "true"};

    assertEquals(400, one.call("POST", messages + "/take", null, left).statusCode());
    assertEquals(400, one.call("POST", messages + "/take?waitMillis=100", null, left).statusCode());
    assertEquals(1, ready());
  }

  @Test
  void a_follower_redirects_unless_it_is_asked_to_forward_and_keeps_local_reads_to_itself()
      throws Exception {
    assertEquals(307, one.call("POST", messages, "a").statusCode());
    admin(follower, "PUT", "faults", "{'faults':[{'effect':'drop','messages':['append']}]}");

    assertEquals(201, put(one, List.of("a")).statusCode());
    assertTrue(one.call("GET", topic, null, FORWARD).body().contains("\"ready\":1"));
    assertFalse(
        one.call("GET", topic + "?consistency=local", null, FORWARD)
            .body()
            .contains("\"ready\":1"));
  }

  @Test
  void a_forwarded_request_counts_once_in_the_metrics_of_the_cluster() throws Exception {
    String requests = "mq_request_duration_seconds_count.*/acknowledge.*";
    String refusals = "mq_refusals_total.*BAD_REQUEST.*";
    List<Double> expected = List.of(total(requests) + 1, total(refusals) + 1);

    assertEquals(400, one.call("POST", messages + "/acknowledge", "{", FORWARD).statusCode());

    assertEquals(expected, List.of(total(requests), total(refusals)));
  }

  private static double total(String metric) throws Exception {
    double sum = 0;
    for (int number : cluster.running()) {
      try (HttpCaller node = cluster.client(number)) {
        sum +=
            node.call("GET", "/metrics", null)
                .body()
                .lines()
                .filter(line -> line.matches(metric))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
      }
    }
    return sum;
  }

  @Test
  void an_event_comes_with_the_end_of_its_chunk() throws Exception {
    put(one, List.of("a", "b"));
    for (int node : List.of(leader, follower)) {
      try (Socket client =
          new Socket(InetAddress.getLoopbackAddress(), cluster.address(node).port())) {
        client
            .getOutputStream()
            .write(
                ("GET " + topic + "/subscribe HTTP/1.1\r\nHost: a\r\nMq-Forward: true\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
        byte[] buffer = new byte[8_192];
        String arrived = "";
        while (!arrived.contains("data:")) {
          arrived =
              new String(buffer, 0, client.getInputStream().read(buffer), StandardCharsets.UTF_8);
        }

        assertTrue(arrived.endsWith("\n\n\r\n"), arrived);
      }
    }
  }

  @Test
  void the_leader_tells_its_room_for_retries_only_on_request() throws Exception {
    assertFalse(one.call("GET", topic, null, FORWARD).body().contains("retryRoom"));
    String asked =
        one.call("GET", topic, null, "Mq-Forward", "true", "Mq-Retry-Room", "true").body();
    assertTrue(Json.parse(asked).number("retryRoom") > 4_000, asked);
  }

  @Test
  void a_message_of_many_pieces_comes_back_whole() throws Exception {
    String large =
        IntStream.range(0, 100_000).mapToObj(Integer::toString).collect(Collectors.joining("ä"));
    put(one, List.of(large));

    assertEquals(large, first(other.call("POST", messages + "/take", null, FORWARD)));
  }

  @Test
  void a_group_is_refused_unless_a_receiver_is_ordered_but_a_retry_gets_its_first_answer()
      throws Exception {
    String body = "{\"messages\":[{\"message\":\"a\",\"group\":\"g\"}]}";
    long session =
        Json.parse(one.call("POST", "/v1/sessions", null, FORWARD).body()).number("session");
    String[] headers = {
      "Mq-Forward",
      "true",
      "Content-Type",
      "application/json",
      "Mq-Session",
      "" + session,
      "Mq-Sequence",
      "1"
    };
    String refusal = one.answer("POST", messages, body, headers);
    assertTrue(refusal.startsWith("400 ") && refusal.contains("is not ordered"), refusal);

    String source = topic.substring(topic.lastIndexOf('/') + 1);
    one.call(
        "PUT",
        topic + "-copy",
        Json.write(Json.object("source", source, "ordered", true)),
        FORWARD);
    String stored = other.answer("POST", messages, body, headers);
    one.call("DELETE", topic + "-copy", null, FORWARD);

    assertEquals("201 {\"firstMessageId\":1,\"count\":1}", stored);
    assertEquals(stored, one.answer("POST", messages, body, headers));
  }

  @Test
  void a_subscription_at_one_follower_goes_on_after_an_acknowledgement_at_the_other()
      throws Exception {
    List<String> texts = List.of("a", "b", "c", "d", "e", "f");
    put(other, texts);
    try (BufferedReader stream = one.stream(topic + "/subscribe?leaseMillis=600000", FORWARD)) {
      for (String text : texts) {
        JsonObject event = nextEvent(stream);
        assertEquals(text, event.text("message"));
        other.call(
            "POST",
            messages + "/acknowledge",
            Json.write(Json.object("receipts", List.of(event.text("receipt")))),
            FORWARD);
      }
    }
  }

  @Test
  void a_client_that_has_left_takes_no_message() throws Exception {
    try (Socket client =
        new Socket(InetAddress.getLoopbackAddress(), cluster.address(follower).port())) {
      client.getOutputStream().write(take());
      client.shutdownOutput();
      client.getInputStream().readAllBytes();
    }
    put(one, List.of("a"));

    assertEquals("a", first(one.call("POST", messages + "/take?waitMillis=5000", null, FORWARD)));
  }

  @Test
  void a_blocked_link_blocks_forwarding_and_a_lost_answer_is_no_refusal() throws Exception {
    // The leader cannot commit, so the put is under way when the link is blocked.
    admin(leader, "PUT", "faults", "{'faults':[{'effect':'drop','messages':['append-reply']}]}");
    long before = cluster.state(leader).lastIndex();
    FutureTask<HttpResponse<String>> put = new FutureTask<>(() -> put(one, List.of("a")));
    Thread.startVirtualThread(put);
    waitFor("the put in the log").until(() -> cluster.state(leader).lastIndex() > before);
    admin(follower, "PUT", "faults", "{'faults':[{'effect':'block'}]}");
    admin(leader, "DELETE", "faults", null);

    assertEquals(Optional.of("OUTCOME_UNKNOWN"), put.get().headers().firstValue("Mq-Error"));
    assertEquals(1, ready());
  }

  @Test
  void after_a_change_of_leader_each_node_still_serves() throws Exception {
    put(other, List.of("a"));
    admin(leader, "POST", "transfer", "{'target':'n" + follower + "'}");
    cluster.awaitSuccessorOf(leader);

    try (HttpCaller former = cluster.client(leader)) {
      for (HttpCaller node : List.of(one, other, former)) {
        assertEquals(201, put(node, List.of("b")).statusCode());
      }
    }
    assertEquals(4, ready());
  }

  @Test
  void the_java_client_asks_for_forwarding_if_it_cannot_reach_the_leader() throws Exception {
    NodeAddress only = cluster.address(follower);
    ClientSettings settings =
        ClientSettings.DEFAULT
            .withDeadlineMillis(60_000)
            .withDialer((host, port) -> {
              if (port != only.port()) {
                throw new ConnectException("a firewall");
              }
              return new InetSocketAddress(host, port);
            });
    try (MqClient client = new MqClient(List.of(only.clientUrl()), settings)) {
      assertEquals(new Outcome.Done<>(true), client.session().put("t" + topics, "a"));
    }
  }

  @Test
  void a_put_behind_a_much_lower_limit_waits_for_its_slices_and_takes_effect_once()
      throws Exception {
    for (int i = 0; i < 30; i++) {
      put(one, Collections.nCopies(1_000, "old"));
    }
    one.call("PATCH", topic, "{\"maxMessages\":2,\"dropsOldest\":true}", FORWARD);

    assertEquals(30_001, Json.parse(put(one, List.of("new")).body()).number("firstMessageId"));
    assertEquals(2, ready());
    assertEquals("old", first(one.call("GET", messages, null, FORWARD)));
    admin(leader, "GET", "log?max=20&after=" + (cluster.state(leader).lastIndex() - 20), null);
  }

  @Test
  void a_follower_whose_disk_hangs_goes_on_serving() throws Exception {
    admin(
        follower,
        "PUT",
        "faults",
        "{'faults':"
            + Collections.nCopies(
                5, "{'effect':'disk-slow','delayMillis':60000,'leaseMillis':600000}")
            + "}");
    for (int i = 0; i < 4_200; i++) {
      assertEquals(201, put(one, List.of("a")).statusCode());
    }

    assertEquals(307, one.call("POST", messages, "a").statusCode());
  }

  @Test
  void a_new_delay_is_answered_only_when_all_messages_have_it() throws Exception {
    one.call("PATCH", topic, "{\"ordered\":true,\"delayMillis\":900000}", FORWARD);
    for (int i = 0; i < 3; i++) {
      put(one, Collections.nCopies(1_000, "late"));
    }
    one.call("PATCH", topic, "{\"delayMillis\":0}", FORWARD);

    assertEquals(3_000, ready());
  }

  @Test
  void a_follower_that_stops_refuses_its_waits_and_ends_its_subscriptions() throws Exception {
    try (Socket waiting =
        new Socket(InetAddress.getLoopbackAddress(), cluster.address(follower).port())) {
      waiting.getOutputStream().write(take());
      try (BufferedReader stream = one.stream(topic + "/subscribe", FORWARD)) {
        cluster.stop(follower);
        cluster.start(follower);

        assertTrue(stream.lines().noneMatch(it -> it.startsWith("data:")));
      }
      String answer =
          new String(waiting.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      assertTrue(answer.contains("Mq-Error: STOPPING"), answer);
    }
    waitFor("its return")
        .until(() -> cluster.state(follower).appliedIndex() >= cluster.state(leader).commitIndex());
  }

  private byte[] take() {
    return ("POST "
            + messages
            + "/take?waitMillis=30000 HTTP/1.1\r\nHost: a\r\nMq-Forward: true\r\n\r\n")
        .getBytes(StandardCharsets.US_ASCII);
  }
}
