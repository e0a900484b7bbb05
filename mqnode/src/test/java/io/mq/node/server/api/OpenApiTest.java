package io.mq.node.server.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.config.NodeLimits;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The description of the API, and the answers to mistakes of its clients. */
final class OpenApiTest {
  private ApiFixture node;

  @BeforeEach
  void start() throws Exception {
    node = new ApiFixture(NodeLimits.DEFAULT);
    node.http.call("PUT", "/v1/topics/a", null);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private JsonObject description() throws Exception {
    return Json.parse(node.http.call("GET", "/v1/openapi.json", null).body());
  }

  private Set<String> fieldsOf(String schema) throws Exception {
    return description()
        .object("components")
        .object("schemas")
        .object(schema)
        .object("properties")
        .fields()
        .keySet();
  }

  @Test
  void the_description_has_every_setting() throws Exception {
    String refusal =
        Json.parse(node.http.call("PATCH", "/v1/topics/a", "{\"x\":1}").body()).text("detail");

    assertEquals(
        Set.of(refusal.split("expected one of ", 2)[1].split(", ", -1)), fieldsOf("Settings"));
  }

  @Test
  void the_description_says_how_to_authenticate_and_which_right_is_needed() throws Exception {
    JsonObject schemes = description().object("components").object("securitySchemes");
    JsonObject put =
        description().object("paths").object("/v1/topics/{topic}/messages").object("post");

    assertEquals("bearer", schemes.object("token").text("scheme"));
    assertEquals(Set.of("token"), description().objects("security").getFirst().fields().keySet());
    assertTrue(put.text("description").contains("the right produce"));
    assertTrue(put.object("responses").has("401") && put.object("responses").has("403"));
  }

  @Test
  void responses_have_the_described_statuses_and_fields() throws Exception {
    String messages = "/v1/topics/{topic}/messages";
    List<List<String>> calls =
        List.of(
            List.of("post", "/v1/sessions", ""),
            List.of("get", "/v1/topics", ""),
            List.of("get", "/v1/topics/{topic}", ""),
            List.of("put", "/v1/topics/{topic}", ""),
            List.of("post", messages, "{\"messages\":[\"m\"]}"),
            List.of("post", messages + "/lease", ""),
            List.of("post", messages + "/take", ""),
            List.of("post", messages + "/acknowledge", "{\"receipts\":[\"1-1\"]}"),
            List.of("post", "/v1/batch", "{\"operations\":[{}]}"),
            List.of("delete", messages, ""),
            List.of("get", "/status", ""),
            List.of("get", "/topic", ""));
    for (List<String> call : calls) {
      HttpResponse<String> response =
          node.http.call(
              call.get(0).toUpperCase(Locale.ROOT),
              call.get(1).replace("{topic}", "a"),
              call.get(2),
              "Content-Type",
              "application/json");
      String reference =
          description()
              .object("paths")
              .object(call.get(1))
              .object(call.get(0))
              .object("responses")
              .object("" + response.statusCode())
              .object("content")
              .object(response.headers().firstValue("Content-Type").orElseThrow())
              .object("schema")
              .text("$ref");
      assertEquals(
          Set.of(),
          Json.parse(response.body()).fields().keySet().stream()
              .filter(
                  Predicate.not(
                      fieldsOf(reference.substring(reference.lastIndexOf('/') + 1))::contains))
              .collect(Collectors.toSet()),
          call.toString());
    }
  }

  @Test
  void a_wrong_method_gets_those_that_exist() throws Exception {
    HttpResponse<String> response = node.http.call("PUT", "/v1/topics/a/messages", "m");

    assertEquals(405, response.statusCode());
    assertEquals(Optional.of("GET, POST, DELETE"), response.headers().firstValue("Allow"));
  }

  @Test
  void a_raw_message_is_stored_whatever_its_encoding_but_compressed_json_is_refused()
      throws Exception {
    String path = "/v1/topics/a/messages";
    HttpResponse<String> raw = node.http.call("POST", path, "m", "Content-Encoding", "gzip");
    HttpResponse<String> json =
        node.http.call(
            "POST", path, "m", "Content-Encoding", "gzip", "Content-Type", "application/json");

    assertEquals(
        List.of("299 - \"used the body as sent, ignoring Content-Encoding: gzip\""),
        raw.headers().allValues("Warning"));
    assertEquals(415, json.statusCode());
    assertEquals(
        "{\"messages\":[{\"id\":1,\"message\":\"m\"}]}", node.http.call("GET", path, null).body());
  }

  private HttpResponse<String> call(String method, String path, String body) throws Exception {
    return node.http.call(
        method, "/v1/topics/" + path, body.replace('\'', '"'), "Content-Type", "application/json");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "POST  | a/messages | {'messages':['m'],'group':'g'} | ignored unknown fields: group",
        "POST  | a/messages | {'messages':[{'message':'','messageId':1}]} | fields: messageId",
        "POST  | a/messages | {'messages':[{'message':'','groupId':'g'}]} | did you mean: group",
        "POST  | a/messages | {'messages':[{'message':'','messageBase64':''}]} | Base64: message",
        "POST  | a/messages?x=%E9 | {'messages':['m']} | ignored unknown fields: x",
        "GET   | a?Consistency=local | {}       | did you mean: consistency",
        "PUT   | b | {'deadLetterTopic':'b'}    | to itself: b",
        "PATCH | a | {'source':'a'}             | to itself: a",
        "PUT   | b | {'max_messages':1}         | did you mean: maxMessages",
        "PUT   | b | {'leaseSeconds':1}         | did you mean: leaseMillis",
        "PUT   | b | {'soruce':'a'}             | did you mean: source",
        "PUT   | b | null                       | no JSON object"
      })
  void a_request_that_looks_like_a_mistake_is_served_with_a_warning(
      String method, String path, String body, String warning) throws Exception {
    HttpResponse<String> response = call(method, path, body);

    assertTrue(response.statusCode() < 300, response.body());
    assertTrue(
        response.headers().allValues("Warning").getLast().endsWith(warning + "\""),
        response.headers().toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "POST | a/messages | {'messages':['m'],'delayMillis':9}          | would not delay",
        "POST | a/messages | {'messages':[{'message':'','delay':9}]}     | would not delay",
        "POST | a/messages/redrive?to=%E9 | {}                           | percent-encoding",
        "PUT  | b          | {'maxMessages':1,}                          | JSON"
      })
  void a_request_that_would_get_a_wrong_result_is_refused(
      String method, String path, String body, String detail) throws Exception {
    HttpResponse<String> response = call(method, path, body);

    assertEquals(400, response.statusCode());
    assertTrue(response.body().contains(detail), response.body());
  }

  @Test
  void warnings_of_many_long_names_fit_into_the_response() throws Exception {
    String fields =
        IntStream.range(0, 10)
            .mapToObj(n -> "'" + n + "€".repeat(63) + "':1")
            .collect(Collectors.joining(","));

    HttpResponse<String> response =
        call("POST", "a/messages", "{'messages':[{'message':''," + fields + "}]," + fields + "}");

    assertEquals(201, response.statusCode());
    assertTrue(response.headers().allValues("Warning").toString().length() < 2_000);
  }
}
