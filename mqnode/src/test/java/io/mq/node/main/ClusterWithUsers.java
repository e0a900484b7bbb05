package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import io.mq.node.server.auth.Signer;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A leader and a follower with a file of users, and the requests that tests send them. */
final class ClusterWithUsers implements AutoCloseable {

  static final Credentials ADMIN = _ -> Map.of("Authorization", "Bearer token");

  /** Returns the headers that authenticate a request. */
  interface Credentials {
    Map<String, String> of(Call call);
  }

  /** A request without credentials. */
  record Call(String method, String target, String body, Map<String, String> headers) {

    /** Returns a request such as {@code GET /topic}, whose JSON body may have single quotes. */
    static Call http(String line, String body) {
      String[] words = line.split(" ");
      return new Call(
          words[0], words[1], body.replace('\'', '"'), Map.of("Content-Type", "application/json"));
    }

    static Call http(String line) {
      return http(line, "");
    }

    static Call sqs(String operation, Object... parameters) {
      return new Call(
          "POST",
          "/",
          Json.write(Json.object(parameters)),
          Map.of(
              "Content-Type",
              "application/x-amz-json-1.0",
              "X-Amz-Target",
              "AmazonSQS." + operation));
    }

    Call with(String header, String value) {
      Map<String, String> more = new HashMap<>(headers);
      more.put(header, value);
      return new Call(method, target, body, more);
    }
  }

  final TestCluster nodes;
  final HttpCaller leader;
  final HttpCaller follower;
  private final Path file;

  /** Starts the nodes; see {@link #writeUsers}. */
  ClusterWithUsers(Path folder, Map<String, String> users) throws Exception {
    file = folder.resolve("users.yaml");
    writeUsers(users);
    nodes = new TestCluster(folder, 2);
    nodes.useUsers(file);
    nodes.startAll();
    String newest = "(format " + Formats.NEWEST + ")";
    int number = TestCluster.number(nodes.awaitLeader(state -> state.version().endsWith(newest)));
    leader = nodes.client(number);
    follower = nodes.client(3 - number);
  }

  /** Writes the users, each with its rights in YAML. The nodes notice it by themselves. */
  void writeUsers(Map<String, String> users) throws IOException {
    Files.writeString(
        file,
        users.entrySet().stream()
            .map(user ->
                "{name: %s, secret: %s, %s}"
                    .formatted(user.getKey(), secret(user.getKey()), user.getValue()))
            .collect(Collectors.joining(", ", "users: [", "]")));
  }

  /** Writes the users, and returns when all nodes use them. */
  void setUsers(Map<String, String> users) throws Exception {
    writeUsers(users);
    for (int number : nodes.running()) {
      try (HttpCaller admin = nodes.admin(number)) {
        assertEquals(
            "{\"count\":" + users.size() + ",\"error\":null}",
            send(admin, ADMIN, Call.http("POST /admin/users")).body());
      }
    }
  }

  static String secret(String user) {
    return "the-long-secret-of-" + user;
  }

  static Credentials token(String user) {
    return _ -> Map.of("Authorization", "Bearer " + secret(user));
  }

  static Credentials signature(String accessKey, String secretKey) {
    return call -> new Signer(accessKey, secretKey).sign(call.method(), call.target(), call.body());
  }

  static String arn(String queue) {
    return "arn:aws:sqs:us-east-1:000000000000:" + queue;
  }

  static String[] headers(Credentials credentials, Call call) {
    return Stream.of(call.headers(), credentials.of(call))
        .flatMap(headers -> headers.entrySet().stream())
        .flatMap(header -> Stream.of(header.getKey(), header.getValue()))
        .toArray(String[]::new);
  }

  static HttpResponse<String> send(HttpCaller node, Credentials credentials, Call call)
      throws IOException, InterruptedException {
    String body = call.body().isEmpty() ? null : call.body();
    return node.call(call.method(), call.target(), body, headers(credentials, call));
  }

  /** Sends the leader a request that must succeed. */
  JsonObject ok(Credentials credentials, Call call) throws IOException, InterruptedException {
    HttpResponse<String> response = send(leader, credentials, call);
    assertTrue(response.statusCode() < 300, () -> call + ": " + response.body());
    return Json.parse(response.body().isEmpty() ? "{}" : response.body());
  }

  /** Deletes all topics. */
  void clear() throws IOException, InterruptedException {
    List<String> topics = ok(ADMIN, Call.http("GET /topic")).texts("topics");
    for (String topic : topics) {
      ok(ADMIN, Call.http("DELETE /v1/topics/" + topic));
    }
  }

  @Override
  public void close() throws IOException {
    nodes.close();
    leader.close();
    follower.close();
  }
}
