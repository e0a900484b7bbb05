package io.mq.node.api;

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
  void a_compressed_body_is_not_stored() throws Exception {
    assertEquals(
        415,
        node.http
            .call("POST", "/v1/topics/a/messages", "m", "Content-Encoding", "gzip")
            .statusCode());
    assertEquals(404, node.http.call("GET", "/v1/topics/a/messages", null).statusCode());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "POST  | a/messages | {'messages':['m'],'delayMillis':9}        | field of each message",
        "POST  | a/messages | {'messages':[{'message':'','messageBase64':''}]} | either message",
        "POST  | a/messages/return | {'receipts':['1-1'],'receipt':'2-1'} | did you mean receipts",
        "POST  | a/messages/redrive?to=a | {}   | another topic than a",
        "PUT   | b | {'deadLetterTopic':'b'}    | another topic than b",
        "PATCH | a | {'source':'a'}             | another topic than a"
      })
  void a_part_of_a_request_that_could_have_no_effect_is_refused(
      String method, String path, String body, String detail) throws Exception {
    HttpResponse<String> response =
        node.http.call(
            method,
            "/v1/topics/" + path,
            body.replace('\'', '"'),
            "Content-Type",
            "application/json");

    assertEquals(400, response.statusCode());
    assertTrue(response.body().contains(detail), response.body());
  }

  @Test
  void a_misspelled_parameter_is_refused_and_a_foreign_one_is_named() throws Exception {
    assertTrue(
        node.http
            .answer("POST", "/v1/topics/a/messages/lease?waitSeconds=5", null)
            .matches("400 .*did you mean waitMillis.*"));
    assertEquals(
        Optional.of("299 - \"ignored unknown fields: nocache\""),
        node.http.call("GET", "/v1/topics?nocache=1", null).headers().firstValue("Warning"));
  }
}
