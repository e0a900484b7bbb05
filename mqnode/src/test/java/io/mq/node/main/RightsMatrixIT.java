package io.mq.node.main;

import static io.mq.node.main.ClusterWithUsers.ADMIN;
import static io.mq.node.main.ClusterWithUsers.Call.http;
import static io.mq.node.main.ClusterWithUsers.Call.sqs;
import static io.mq.node.main.ClusterWithUsers.arn;
import static io.mq.node.main.ClusterWithUsers.secret;
import static io.mq.node.main.ClusterWithUsers.signature;
import static io.mq.node.main.ClusterWithUsers.token;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.main.ClusterWithUsers.Call;
import io.mq.node.main.ClusterWithUsers.Credentials;
import io.mq.node.server.api.HttpCaller;
import io.mq.node.server.sqs.OperationNames;
import io.mq.shared.json.Json;
import java.io.BufferedReader;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every route of the client port and every operation of SQS, with every kind of caller, at the
 * leader and at a follower. The rows come from the node's own tables, so a new route fails until
 * this test says who may call it.
 */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RightsMatrixIT {

  private static final Map<String, String> USERS =
      Map.of(
          "nobody", "",
          "producer", "produce: app-*",
          "consumer", "consume: app-*",
          "manager", "manage: app-*",
          "watcher", "monitor: app-*",
          "mover", "produce: app-*, consume: app-*",
          "neighbor", "produce: web-*, consume: web-*, manage: web-*, monitor: web-*");

  private static final Map<String, Credentials> STRANGERS =
      Map.of(
          "no credentials",
          _ -> Map.of(),
          "a wrong token",
          token("stranger"),
          "a password",
          _ -> Map.of("Authorization", "Basic bW92ZXI6eA=="),
          "an unknown key",
          signature("stranger", secret("mover")),
          "the secret of another user",
          signature("mover", secret("nobody")),
          "a claim to be forwarded",
          _ -> Map.of("Mq-Forwarded", "true", "Mq-Forwarded-User", "mover 1 00"));

  private static final String TOPIC = "/v1/topics/app-q";
  private static final String MESSAGES = TOPIC + "/messages";
  private static final String URL = "/000000000000/app-q";
  private static final String TASK =
      Base64.getEncoder()
          .encodeToString(
              Json.write(Map.of("sourceArn", arn("app-dead"))).getBytes(StandardCharsets.UTF_8));

  /** Who is meant to get through, and what the others are told. */
  private enum Allowed {
    ALL("", Set.of()),
    USER("", USERS.keySet()),
    ANY_RIGHT(
        "no right on topic app-", Set.of("producer", "consumer", "manager", "watcher", "mover")),
    PRODUCE("right produce on topic app-", Set.of("producer", "mover")),
    CONSUME("right consume on topic app-", Set.of("consumer", "mover")),
    MANAGE("right manage on topic app-", Set.of("manager")),
    MOVE("lacks the right", Set.of("mover")),
    ALL_RIGHTS("on all topics", Set.of());

    private final String hint;

    @SuppressWarnings("ImmutableEnumChecker") // The sets are immutable.
    private final Set<String> users;

    Allowed(String hint, Set<String> users) {
      this.hint = hint;
      this.users = users;
    }
  }

  /** Returns a request that succeeds with enough rights. It may send others to prepare it. */
  private interface Sample {
    Call of(Credentials caller) throws Exception;
  }

  private record Row(Allowed allowed, Sample sample) {}

  private static final Map<String, Row> ROWS = new HashMap<>();

  @TempDir private static Path folder;
  private static ClusterWithUsers cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new ClusterWithUsers(folder, USERS);
    describeV1();
    describeOtherRoutes();
    describeSqs();
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  private static void row(String name, Allowed allowed, Sample sample) {
    ROWS.put(name, new Row(allowed, sample));
  }

  private static void route(String route, Allowed allowed, String body) {
    row(route, allowed, _ -> http(route.replace("{topic}", "app-q"), body));
  }

  private static void describeV1() {
    String topic = " /v1/topics/{topic}";
    route("GET /v1/openapi.json", Allowed.USER, "");
    route("POST /v1/sessions", Allowed.USER, "");
    row("DELETE /v1/sessions/{session}", Allowed.USER, RightsMatrixIT::closeOwnSession);
    // SharedRequestsIT checks the rights of each operation.
    route("POST /v1/batch", Allowed.USER, "{'operations':[{'op':'take','topic':'app-none'}]}");
    route("GET /v1/topics", Allowed.USER, "");
    route("GET" + topic, Allowed.ANY_RIGHT, "");
    row("PUT" + topic, Allowed.MANAGE, _ -> http("PUT /v1/topics/app-new"));
    route("PATCH" + topic, Allowed.MANAGE, "{'maxMessages':9}");
    route("DELETE" + topic, Allowed.MANAGE, "");
    route("GET" + topic + "/subscribe", Allowed.CONSUME, "");
    route("GET" + topic + "/messages", Allowed.CONSUME, "");
    route("POST" + topic + "/messages", Allowed.PRODUCE, "{'messages':['m']}");
    route("DELETE" + topic + "/messages", Allowed.MANAGE, "");
    for (String action : List.of("take", "lease", "redrive")) {
      route("POST" + topic + "/messages/" + action, Allowed.CONSUME, "");
    }
    for (String action : List.of("acknowledge", "return", "extend?leaseMillis=1000")) {
      row(
          "POST" + topic + "/messages/" + action.replaceFirst("\\?.*", ""),
          Allowed.CONSUME,
          _ -> http("POST " + MESSAGES + "/" + action, "{'receipts':['" + receipt() + "']}"));
    }
  }

  private static void describeOtherRoutes() {
    route("PUT /topic", Allowed.MANAGE, "{'topic':'app-new'}");
    route("GET /topic", Allowed.USER, "");
    route("PUT /message", Allowed.PRODUCE, "{'topic':'app-q','message':'m'}");
    route("GET /message/{topic}", Allowed.CONSUME, "");
    route("GET /status", Allowed.USER, "");
    route("GET /metrics", Allowed.USER, "");
    route("GET /admin/state", Allowed.ALL_RIGHTS, "");
    for (String probe : List.of("/livez", "/readyz", "/safe-to-stop")) {
      route("GET " + probe, Allowed.ALL, "");
      route("HEAD " + probe, Allowed.ALL, "");
    }
    String send = "Action=SendMessage&MessageBody=m&QueueUrl=app-q";
    Map<String, String> form = Map.of("Content-Type", "application/x-www-form-urlencoded");
    Map.of("/", "/", "/000000000000/{queue}", URL, "/*", "/123456789012/app-q")
        .forEach((route, path) -> {
          row("POST " + route, Allowed.PRODUCE, _ -> new Call("POST", path, send, form));
          row("GET " + route, Allowed.PRODUCE, _ -> new Call("GET", path + "?" + send, "", form));
        });
  }

  private static void operation(String name, Allowed allowed, Object... parameters) {
    Object[] all = Stream.concat(Stream.of("QueueUrl", URL), Stream.of(parameters)).toArray();
    row(name, allowed, _ -> sqs(name, all));
  }

  private static void describeSqs() {
    operation("ListQueues", Allowed.USER);
    operation("GetQueueUrl", Allowed.ANY_RIGHT, "QueueName", "app-q");
    operation("GetQueueAttributes", Allowed.ANY_RIGHT);
    operation("ListQueueTags", Allowed.ANY_RIGHT);
    operation("ListDeadLetterSourceQueues", Allowed.ANY_RIGHT);
    operation("ListMessageMoveTasks", Allowed.ANY_RIGHT, "SourceArn", arn("app-dead"));
    operation("CreateQueue", Allowed.MANAGE, "QueueName", "app-new");
    operation("DeleteQueue", Allowed.MANAGE);
    operation("PurgeQueue", Allowed.MANAGE);
    operation("SetQueueAttributes", Allowed.MANAGE, "Attributes", Map.of("DelaySeconds", "1"));
    operation("TagQueue", Allowed.MANAGE, "Tags", Map.of("a", "b"));
    operation("UntagQueue", Allowed.MANAGE, "TagKeys", List.of("a"));
    Object[] permission = {
      "QueueUrl",
      URL,
      "Label",
      "l",
      "AWSAccountIds",
      List.of("123456789012"),
      "Actions",
      List.of("SendMessage")
    };
    row("AddPermission", Allowed.MANAGE, _ -> sqs("AddPermission", permission));
    row(
        "RemovePermission",
        Allowed.MANAGE,
        _ -> {
          cluster.ok(ADMIN, sqs("AddPermission", permission));
          return sqs("RemovePermission", permission);
        });
    operation("SendMessage", Allowed.PRODUCE, "MessageBody", "m");
    operation(
        "SendMessageBatch",
        Allowed.PRODUCE,
        "Entries",
        List.of(Map.of("Id", "a", "MessageBody", "m")));
    operation("ReceiveMessage", Allowed.CONSUME);
    for (String name : List.of("DeleteMessage", "ChangeMessageVisibility")) {
      row(
          name,
          Allowed.CONSUME,
          _ -> sqs(name, "QueueUrl", URL, "ReceiptHandle", handle(), "VisibilityTimeout", 9));
      row(
          name + "Batch",
          Allowed.CONSUME,
          _ ->
              sqs(
                  name + "Batch",
                  "QueueUrl",
                  URL,
                  "Entries",
                  List.of(Map.of("Id", "a", "ReceiptHandle", handle(), "VisibilityTimeout", 9))));
    }
    operation("StartMessageMoveTask", Allowed.MOVE, "SourceArn", arn("app-dead"));
    operation("CancelMessageMoveTask", Allowed.CONSUME, "TaskHandle", TASK);
  }

  private static Call closeOwnSession(Credentials caller) throws Exception {
    long session = cluster.ok(caller, http("POST /v1/sessions")).number("session");
    return http("DELETE /v1/sessions/" + session);
  }

  private static String receipt() throws Exception {
    return cluster
        .ok(ADMIN, http("POST " + MESSAGES + "/lease"))
        .objects("messages")
        .getFirst()
        .text("receipt");
  }

  private static String handle() throws Exception {
    return cluster
        .ok(ADMIN, sqs("ReceiveMessage", "QueueUrl", URL))
        .objects("Messages")
        .getFirst()
        .text("ReceiptHandle");
  }

  /** Creates a topic with messages and its dead-letter topic, and returns a request for them. */
  private static Call prepare(Row row, Credentials caller) throws Exception {
    cluster.clear();
    String task = Json.write(Map.of("TaskHandle", TASK, "Status", "CANCELLED"));
    cluster.ok(
        ADMIN,
        http(
            "PUT /v1/topics/app-dead",
            Json.write(Map.of("attributes", Map.of("MessageMoveTask", task)))));
    cluster.ok(
        ADMIN,
        http(
            "PUT " + TOPIC,
            "{'deadLetterTopic':'app-dead','maxDeliveries':5,'leaseMillis':600000}"));
    cluster.ok(ADMIN, http("POST " + MESSAGES, "{'messages':['private','private']}"));
    return row.sample().of(caller);
  }

  static Stream<String> rows() {
    return Stream.concat(
        cluster.nodes.node(1).clientRoutes().stream()
            .map(route -> route.method() + " " + route.path()),
        OperationNames.all().stream().sorted());
  }

  @ParameterizedTest
  @MethodSource("rows")
  void only_the_intended_callers_succeed(String name) throws Exception {
    Row row = ROWS.get(name);
    assertNotNull(row, "add a row to this test that says who may call " + name);
    Call call = prepare(row, ADMIN);
    if (row.allowed() == Allowed.ALL) {
      for (HttpCaller node : List.of(cluster.leader, cluster.follower)) {
        HttpResponse<String> probed = ClusterWithUsers.send(node, _ -> Map.of(), call);
        assertTrue(Set.of(200, 503).contains(probed.statusCode()), probed::body);
        assertFalse(probed.body().contains("app-"), probed::body);
      }
      return;
    }
    String before = topics();
    for (HttpCaller node : List.of(cluster.leader, cluster.follower)) {
      for (Map.Entry<String, Credentials> stranger : STRANGERS.entrySet()) {
        assertDenied(node, stranger.getValue(), call, "UNAUTHORIZED", "", stranger.getKey());
      }
      for (String user : USERS.keySet()) {
        for (Credentials caller :
            row.allowed().users.contains(user) ? List.<Credentials>of() : ways(user)) {
          assertDenied(node, caller, call, "FORBIDDEN", row.allowed().hint, user);
        }
      }
    }
    assertEquals(before, topics());
    if (row.allowed() == Allowed.ALL_RIGHTS) {
      assertEquals(307, ClusterWithUsers.send(cluster.leader, ADMIN, call).statusCode());
    }
    for (String user : row.allowed().users) {
      for (Credentials caller : ways(user)) {
        for (HttpCaller node : List.of(cluster.leader, cluster.follower)) {
          boolean changesTopics =
              row.allowed() != Allowed.USER && row.allowed() != Allowed.ANY_RIGHT;
          assertSucceeds(
              node, caller, changesTopics ? prepare(row, caller) : row.sample().of(caller));
        }
      }
    }
  }

  private static List<Credentials> ways(String user) {
    return List.of(token(user), signature(user, secret(user)));
  }

  private static String topics() throws Exception {
    return ClusterWithUsers.send(cluster.leader, ADMIN, http("GET /v1/topics")).body();
  }

  private static boolean isSqs(Call call) {
    return !call.headers().get("Content-Type").equals("application/json");
  }

  private static void assertDenied(
      HttpCaller node, Credentials caller, Call call, String code, String hint, String who)
      throws Exception {
    HttpResponse<String> response = ClusterWithUsers.send(node, caller, call);
    String body = response.body();
    String story = who + " got " + response.statusCode() + " " + body;
    boolean asksForUser = code.equals("UNAUTHORIZED") && !isSqs(call);
    assertEquals(asksForUser ? 401 : 403, response.statusCode(), story);
    assertTrue(body.contains(hint) && body.contains(format(call, code)), story);
    assertFalse(body.contains("private") || body.contains(secret("")), story);
    assertEquals(asksForUser, response.headers().firstValue("WWW-Authenticate").isPresent(), story);
  }

  private static String format(Call call, String code) {
    if (isSqs(call)) {
      return call.headers().containsKey("X-Amz-Target") ? "\"__type\"" : "<ErrorResponse";
    }
    return call.target().matches("/(topic|message|status).*")
        ? "{\"success\":false,\"detail\":"
        : "\"code\":\"" + code + "\"";
  }

  /** A follower forwards requests of SQS. For others, it may redirect to the leader. */
  private static void assertSucceeds(HttpCaller node, Credentials caller, Call call)
      throws Exception {
    if (call.target().endsWith("/subscribe") && node.equals(cluster.leader)) {
      try (BufferedReader events =
          node.stream(call.target(), ClusterWithUsers.headers(caller, call))) {
        assertTrue(events.lines().anyMatch(line -> line.contains("private")));
      }
      return;
    }
    HttpResponse<String> response = ClusterWithUsers.send(node, caller, call);
    if (response.statusCode() == 307 && node.equals(cluster.follower) && !isSqs(call)) {
      assertSucceeds(cluster.leader, caller, call);
    } else {
      assertEquals(2, response.statusCode() / 100, response.body());
    }
  }
}
