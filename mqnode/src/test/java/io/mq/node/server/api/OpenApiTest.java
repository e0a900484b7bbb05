package io.mq.node.server.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.config.NodeLimits;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.Batches;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Version;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code openapi.yaml} describes the routes as they are. */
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

  private JsonObject schema(String name) throws Exception {
    return description().object("components").object("schemas").object(name);
  }

  private JsonObject field(String schema, String name) throws Exception {
    return schema(schema).object("properties").object(name);
  }

  private Set<String> fieldsOf(String schema) throws Exception {
    return schema(schema).object("properties").fields().keySet();
  }

  @Test
  void the_description_has_exactly_the_routes_of_the_node() throws Exception {
    assertEquals(
        node.api.routes().stream()
            .map(route -> route.method() + " " + route.path())
            .collect(Collectors.toSet()),
        operations().keySet());
  }

  /** Returns the operations by their methods and paths. */
  private Map<String, JsonObject> operations() throws Exception {
    Map<String, JsonObject> operations = new TreeMap<>();
    JsonObject paths = description().object("paths");
    for (String path : paths.fields().keySet()) {
      for (String method : paths.object(path).fields().keySet()) {
        operations.put(
            method.toUpperCase(Locale.ROOT) + " " + path, paths.object(path).object(method));
      }
    }
    return operations;
  }

  private static List<JsonObject> queryOf(JsonObject operation) throws Exception {
    List<JsonObject> all =
        operation.has("parameters") ? operation.objects("parameters") : List.of();
    return all.stream().filter(each -> each.text("in", "").equals("query")).toList();
  }

  private String answer(String route, String query, String body) throws Exception {
    String[] words = route.replace("{topic}", "a").replace("{session}", "1").split(" ", 2);
    return node.http.answer(
        words[0], words[1] + query, body.replace('\'', '"'), "Content-Type", "application/json");
  }

  @Test
  void each_change_takes_exactly_the_described_parameters() throws Exception {
    for (Map.Entry<String, JsonObject> each : operations().entrySet()) {
      if (each.getKey().matches("(?!GET).* /v1/.*|.*/subscribe")) {
        List<String> names =
            queryOf(each.getValue()).stream().map(it -> it.text("name", "")).toList();
        String expected =
            names.isEmpty() ? "takes none" : "expected one of " + String.join(", ", names);

        String refusal = answer(each.getKey(), "?unheard=1", "");

        assertTrue(refusal.contains(expected + "\""), each.getKey() + ": " + refusal);
      }
    }
  }

  @Test
  void each_number_in_a_query_has_the_described_range() throws Exception {
    int checked = 0;
    for (Map.Entry<String, JsonObject> each : operations().entrySet()) {
      for (JsonObject parameter : queryOf(each.getValue())) {
        JsonObject schema = parameter.object("schema");
        if (schema.has("minimum")) {
          String query = "?" + parameter.text("name") + "=" + (schema.number("minimum") - 1);
          assertNamesRange(schema, answer(each.getKey(), query, ""));
          checked++;
        }
      }
    }
    assertTrue(checked > 10, "only " + checked);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "Settings   | PATCH /v1/topics/{topic}         | {@}",
        "NewSession | POST /v1/sessions                | {@}",
        "NewMessage | POST /v1/topics/{topic}/messages | {'messages':[{@}]}",
        "Put        | POST /v1/topics/{topic}/messages | {@}",
        "Receipts   | POST /v1/topics/{topic}/messages/return | {@}",
        "Batch      | POST /v1/batch                   | {@}"
      })
  void a_body_has_exactly_the_described_fields_and_ranges(String name, String route, String body)
      throws Exception {
    String refusal = answer(route, "", body.replace("@", "'unheard':1"));
    String known = refusal.split("expected one of ", 2)[1].split("\"", 2)[0];

    assertEquals(Set.of(known.split(", ", -1)), fieldsOf(name));
    JsonObject fields = schema(name).object("properties");
    for (String field : fields.fields().keySet()) {
      if (fields.object(field).has("maximum")) {
        assertNamesRange(
            fields.object(field), answer(route, "", body.replace("@", "'" + field + "':-1")));
      }
    }
  }

  private static void assertNamesRange(JsonObject schema, String refusal) throws Exception {
    String range =
        schema.has("maximum")
            ? "from " + schema.number("minimum") + " to " + schema.number("maximum")
            : "at least " + schema.number("minimum");
    assertTrue(refusal.contains(range + ";"), range + ": " + refusal);
  }

  @Test
  void the_description_has_the_other_limits_and_all_error_codes() throws Exception {
    assertEquals(Requests.MAX_PUT_MESSAGES, field("Put", "messages").number("maxItems"));
    assertEquals(Requests.MAX_RECEIPTS, field("Receipts", "receipts").number("maxItems"));
    assertEquals(Batches.MAX_OPERATIONS, field("Batch", "operations").number("maxItems"));
    assertEquals(Requests.MAX_TOPIC_BYTES, field("TopicName", "topic").number("maxLength"));
    assertEquals(BatchOperation.words(), field("Operation", "op").texts("enum"));
    assertEquals(
        Stream.of(ErrorCode.values()).map(ErrorCode::name).collect(Collectors.toSet()),
        Set.copyOf(field("Problem", "code").texts("examples")));
    assertEquals(
        "At most " + NodeLimits.DEFAULT.maxBodyBytes() + " bytes.",
        operations().get("POST /v1/batch").object("requestBody").text("description"));
    assertEquals(Version.current(), description().object("info").text("version"));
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

    assertEquals(201, raw.statusCode());
    assertEquals(415, json.statusCode());
    assertEquals(
        "{\"messages\":[{\"id\":1,\"message\":\"m\"}]}", node.http.call("GET", path, null).body());
  }
}
