package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static io.mq.node.main.ClusterWithUsers.ADMIN;
import static io.mq.node.main.ClusterWithUsers.Call.http;
import static io.mq.node.main.ClusterWithUsers.Call.sqs;
import static io.mq.node.main.ClusterWithUsers.arn;
import static io.mq.node.main.ClusterWithUsers.headers;
import static io.mq.node.main.ClusterWithUsers.secret;
import static io.mq.node.main.ClusterWithUsers.send;
import static io.mq.node.main.ClusterWithUsers.token;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.main.ClusterWithUsers.Call;
import io.mq.node.main.ClusterWithUsers.Credentials;
import io.mq.node.server.api.HttpCaller;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.BufferedReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The ways to a topic other than naming it, and requests that outlast their user's rights. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class IndirectRightsIT {

  private static final String OWN = "produce: ann-*, consume: ann-*, manage: ann-*";
  private static final Credentials ANN = token("ann");
  private static final Credentials BOB = token("bob");

  @TempDir private static Path folder;
  private static ClusterWithUsers cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new ClusterWithUsers(folder, Map.of());
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
    assertFalse(cluster.nodes.log.toString().contains(secret("")));
  }

  @BeforeEach
  void createTopics() throws Exception {
    giveAnn(OWN);
    cluster.clear();
    cluster.ok(ANN, http("PUT /v1/topics/ann-q"));
    cluster.ok(BOB, http("PUT /v1/topics/bob-q"));
  }

  private static void giveAnn(String rights) throws Exception {
    cluster.setUsers(Map.of("ann", rights, "bob", OWN.replace("ann", "bob")));
  }

  private static String answer(HttpCaller node, Credentials caller, Call call) throws Exception {
    HttpResponse<String> response = send(node, caller, call);
    return response.statusCode() + " " + response.body();
  }

  private static void assertAnswer(int status, String part, String answer) {
    assertTrue(answer.startsWith(status + " ") && answer.contains(part), answer);
  }

  private static void assertAnnLacks(String right, Call call) throws Exception {
    boolean isForwarded = call.target().equals("/");
    assertAnswer(
        403,
        "ann lacks the right " + right,
        answer(isForwarded ? cluster.follower : cluster.leader, ANN, call));
  }

  private static long ready(String topic) throws Exception {
    return cluster.ok(ADMIN, http("GET /v1/topics/" + topic)).number("ready");
  }

  private static void put(String topic, int count) throws Exception {
    String body = Json.write(Map.of("messages", Collections.nCopies(count, "m")));
    cluster.ok(ADMIN, http("POST /v1/topics/" + topic + "/messages", body));
  }

  /** Makes ann-q the dead-letter topic of bob-q, and gives it a dead letter. */
  private static void buryOneOfBob() throws Exception {
    cluster.ok(
        ADMIN, http("PATCH /v1/topics/bob-q", "{'deadLetterTopic':'ann-q','maxDeliveries':1}"));
    put("bob-q", 1);
    Call lease = http("POST /v1/topics/bob-q/messages/lease?leaseMillis=100");
    waitFor("the dead letter")
        .until(() -> send(cluster.leader, BOB, lease).statusCode() == 404 && ready("ann-q") == 1);
  }

  @Test
  void a_source_needs_the_right_to_consume_it() throws Exception {
    Call copy = http("PUT /v1/topics/ann-copy", "{'source':'bob-q'}");
    assertAnnLacks("consume on topic bob-q", copy);
    assertAnnLacks("consume on topic bob-q", http("PATCH /v1/topics/ann-q", "{'source':'bob-q'}"));
    assertAnnLacks("consume on topic later", http("PUT /v1/topics/ann-copy", "{'source':'later'}"));

    giveAnn("manage: ann-*, consume: bob-*");
    cluster.ok(ANN, copy);

    giveAnn(OWN);
    cluster.ok(ANN, http("PATCH /v1/topics/ann-copy", "{'maxMessages':5}"));
  }

  @Test
  void dead_letters_need_the_rights_to_consume_and_to_produce_them() throws Exception {
    String toBob = "{'deadLetterTopic':'bob-q','maxDeliveries':1}";
    Map<String, String> policy =
        Map.of(
            "RedrivePolicy",
            Json.write(Map.of("deadLetterTargetArn", arn("bob-q"), "maxReceiveCount", 1)));
    List<Call> calls =
        List.of(
            http("PUT /v1/topics/ann-new", toBob),
            http("PATCH /v1/topics/ann-q", toBob),
            sqs("CreateQueue", "QueueName", "ann-sqs", "Attributes", policy),
            sqs("SetQueueAttributes", "QueueUrl", "ann-sqs", "Attributes", policy));
    cluster.ok(ANN, http("PUT /v1/topics/ann-old"));
    Call onOld = sqs("SetQueueAttributes", "QueueUrl", "ann-old", "Attributes", policy);

    for (Call call : List.of(calls.get(0), calls.get(1), calls.get(2), onOld)) {
      assertAnnLacks("produce on topic bob-q", call);
    }
    giveAnn("manage: ann-*, produce: bob-*");
    assertAnnLacks("consume on topic ann-old", onOld);

    giveAnn("manage: ann-*, consume: ann-*, produce: bob-*");
    for (Call call : calls) {
      cluster.ok(ANN, call);
    }
  }

  @Test
  void a_redrive_needs_the_right_to_produce_wherever_messages_go() throws Exception {
    buryOneOfBob();
    Call back = http("POST /v1/topics/ann-q/messages/redrive");
    assertAnnLacks("produce on topic bob-q", back);
    assertAnnLacks("produce on topic x", http("POST /v1/topics/ann-q/messages/redrive?to=x"));
    assertAnnLacks(
        "produce on topic bob-q", sqs("StartMessageMoveTask", "SourceArn", arn("ann-q")));
    assertAnnLacks(
        "produce on topic x",
        sqs("StartMessageMoveTask", "SourceArn", arn("ann-q"), "DestinationArn", arn("x")));

    // The dead letter remembers its origin, although no setting names it any more.
    cluster.ok(BOB, http("DELETE /v1/topics/bob-q"));
    cluster.ok(BOB, http("PUT /v1/topics/bob-q"));
    assertAnnLacks("produce on topic bob-q", back);

    giveAnn("consume: ann-*, produce: bob-*");
    assertEquals(1, cluster.ok(ANN, back).number("count"));
    giveAnn(OWN);
    assertEquals(0, cluster.ok(ANN, back).number("count"));
  }

  @Test
  void a_move_task_cannot_be_written_as_an_attribute() throws Exception {
    for (String name : List.of("MessageMoveTask", "MessageMoveTask.1")) {
      String settings = "{'attributes':{'" + name + "':'{}'}}";
      assertAnnLacks("produce on all topics", http("PATCH /v1/topics/ann-q", settings));
      assertAnnLacks("produce on all topics", http("PUT /v1/topics/ann-new", settings));
    }
  }

  @Test
  void a_move_task_ends_when_its_user_is_removed() throws Exception {
    cluster.ok(ANN, http("PUT /v1/topics/ann-in", "{'deadLetterTopic':'ann-q','maxDeliveries':1}"));
    put("ann-q", 1_000);
    cluster.ok(
        ANN,
        sqs(
            "StartMessageMoveTask",
            "SourceArn",
            arn("ann-q"),
            "DestinationArn",
            arn("ann-in"),
            "MaxNumberOfMessagesPerSecond",
            1));
    waitFor("the first move").until(() -> ready("ann-in") > 0);

    cluster.setUsers(Map.of());

    Call list = sqs("ListMessageMoveTasks", "SourceArn", arn("ann-q"));
    JsonObject task =
        waitFor("the end of the task")
            .until(
                () -> cluster.ok(ADMIN, list).objects("Results").getFirst(),
                found -> found.has("FailureReason"));
    assertEquals("AccessDenied: the user ann was removed", task.text("FailureReason"));
    assertFalse(task.has("Owner"));
    assertEquals(1_000, ready("ann-q") + ready("ann-in"));
  }

  @Test
  void listings_show_only_topics_with_a_right() throws Exception {
    buryOneOfBob();
    for (Call call :
        List.of(
            http("GET /topic"),
            http("GET /v1/topics"),
            http("GET /v1/topics?consistency=local"),
            http("GET /metrics"),
            sqs("ListQueues"))) {
      String listing = answer(cluster.leader, ANN, call);
      assertTrue(listing.contains("ann-q") && !listing.contains("bob-q"), listing);
    }
    Call sources = sqs("ListDeadLetterSourceQueues", "QueueUrl", "ann-q");
    assertEquals(List.of(), cluster.ok(ANN, sources).texts("queueUrls"));
    assertEquals(1, cluster.ok(ADMIN, sources).texts("queueUrls").size());
    assertAnswer(403, "no right", answer(cluster.leader, ANN, http("GET /v1/topics/bob-missing")));
  }

  @Test
  void a_session_serves_only_the_user_who_opened_it() throws Exception {
    giveAnn("consume: bob-*");
    put("bob-q", 2);
    String session = Long.toString(cluster.ok(BOB, http("POST /v1/sessions")).number("session"));
    Call take = http("POST /v1/topics/bob-q/messages/take").with("Mq-Sequence", "1");
    JsonObject taken = cluster.ok(BOB, take.with("Mq-Session", session));

    assertAnswer(
        410, "SESSION_UNKNOWN", answer(cluster.leader, ANN, take.with("Mq-Session", session)));
    assertAnswer(
        410, "not opened", answer(cluster.leader, ANN, http("DELETE /v1/sessions/" + session)));
    long last = cluster.nodes.awaitLeader(_ -> true).lastIndex();
    for (long guess = Math.max(1, last - 10); guess < last + 10; guess++) {
      assertAnswer(
          410, "", answer(cluster.leader, ANN, take.with("Mq-Session", Long.toString(guess))));
    }

    assertEquals(taken, cluster.ok(BOB, take.with("Mq-Session", session)));
    assertEquals(1, ready("bob-q"));
  }

  private static FutureTask<String> startWait(HttpCaller node, Credentials caller, Call call) {
    FutureTask<String> answer = new FutureTask<>(() -> answer(node, caller, call));
    Thread.startVirtualThread(answer);
    return answer;
  }

  @Test
  void waits_and_subscriptions_end_when_the_file_no_longer_has_their_user() throws Exception {
    String wait = "/messages/take?waitMillis=30000";
    Call receive = sqs("ReceiveMessage", "QueueUrl", "ann-q", "WaitTimeSeconds", 20);
    Call subscribe = http("GET /v1/topics/ann-q/subscribe");
    try (BufferedReader events =
        cluster.leader.stream(subscribe.target(), headers(ANN, subscribe))) {
      FutureTask<String> take =
          startWait(cluster.leader, ANN, http("POST /v1/topics/ann-q" + wait));
      FutureTask<String> direct = startWait(cluster.leader, ANN, receive);
      FutureTask<String> forwarded = startWait(cluster.follower, ANN, receive);
      FutureTask<String> other =
          startWait(cluster.leader, BOB, http("POST /v1/topics/bob-q" + wait));

      // The nodes take at least half a second to notice this, in which the waits begin.
      cluster.writeUsers(Map.of("bob", "consume: bob-*"));

      assertAnswer(401, "UNAUTHORIZED", take.get());
      assertAnswer(403, "AccessDenied", direct.get());
      assertAnswer(403, "AccessDenied", forwarded.get());
      assertFalse(events.lines().anyMatch(line -> line.startsWith("data")));
      put("ann-q", 1);
      put("bob-q", 1);
      assertAnswer(200, "messages", other.get());
      assertEquals(1, ready("ann-q"));
    }
  }

  @Test
  void a_subscription_without_room_ends_when_its_right_is_revoked() throws Exception {
    put("ann-q", 2);
    Call subscribe = http("GET /v1/topics/ann-q/subscribe?leaseMillis=600000");
    try (BufferedReader events =
        cluster.leader.stream(subscribe.target(), headers(ANN, subscribe))) {
      assertTrue(events.lines().anyMatch(line -> line.startsWith("data")));

      giveAnn("produce: ann-*");

      assertFalse(events.lines().anyMatch(line -> line.startsWith("data")));
    }
    assertEquals(1, ready("ann-q"));
  }

  @Test
  void an_upload_that_outlasts_its_user_puts_nothing() throws Exception {
    int port = cluster.nodes.address(cluster.nodes.awaitLeader()).port();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      String head =
          String.join(
              "\r\n",
              "POST /v1/topics/ann-q/messages HTTP/1.1",
              "Host: localhost",
              "Authorization: Bearer " + secret("ann"),
              "Expect: 100-continue",
              "Connection: close",
              "Content-Length: 1\r\n\r\n");
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      assertEquals(
          "HTTP/1.1 100",
          new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII));

      cluster.setUsers(Map.of());
      socket.getOutputStream().write('m');

      String rest = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      assertTrue(rest.contains("HTTP/1.1 401"), rest);
    }
    assertEquals(0, ready("ann-q"));
  }

  private static String raw(HttpCaller port, String line, String authorization, String more)
      throws Exception {
    return port.callRaw(
        12,
        line + " HTTP/1.1",
        "Host: queue.example",
        "Authorization: Bearer " + authorization,
        more);
  }

  @Test
  void credentials_replace_the_check_of_the_host_but_not_that_of_web_pages() throws Exception {
    String plain = "Accept: */*";
    assertEquals("HTTP/1.1 200", raw(cluster.leader, "GET /topic", secret("ann"), plain));
    assertEquals("HTTP/1.1 401", raw(cluster.leader, "GET /topic", "wrong", plain));
    assertEquals(
        "HTTP/1.1 403",
        raw(cluster.leader, "GET /topic", secret("ann"), "Origin: https://evil.example"));
  }

  @Test
  void requests_without_a_route_need_a_user_too() throws Exception {
    for (String line :
        List.of("HEAD /status", "GET /v1/nothing", "GET /nothing", "DELETE /topic")) {
      assertEquals("HTTP/1.1 401", raw(cluster.leader, line, "wrong", "Accept: */*"), line);
    }
    assertEquals(
        "HTTP/1.1 404", raw(cluster.leader, "GET /v1/nothing", secret("ann"), "Accept: */*"));
  }

  @Test
  void no_user_gets_into_the_admin_api() throws Exception {
    giveAnn(OWN.replace("ann-*", "'*'"));
    try (HttpCaller peerPort = cluster.nodes.admin(1)) {
      assertEquals(
          "HTTP/1.1 401", raw(peerPort, "GET /admin/backup", secret("ann"), "Accept: */*"));
      assertEquals("HTTP/1.1 200", raw(peerPort, "GET /admin/state", "token", "Accept: */*"));
    }
  }
}
