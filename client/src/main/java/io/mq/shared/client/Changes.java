package io.mq.shared.client;

import io.mq.shared.json.Json;
import io.mq.shared.wire.ErrorCode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Writes the requests that sessions, their asynchronous puts and consumers have in common. */
final class Changes {

  /** Clients, proxies and servers remove such segments from a path, even if they are encoded. */
  private static final Pattern UNUSABLE_SEGMENT = Pattern.compile("/\\.{0,2}(/|$)");

  /** Stands in a path for a name without an encoding. No UTF-8 contains this byte. */
  private static final String NOT_UNICODE = "%FF";

  private Changes() {}

  static Change putOne(String topic, String quoted) {
    String body = "{\"topic\":" + Json.quote(topic) + ",\"message\":" + quoted + "}";
    return Change.shared(
        HttpRequest.json("PUT", "/message", body), "put", topic, "\"messages\":[" + quoted + "]");
  }

  static Change putList(String topic, String list) {
    String fields = "\"messages\":" + list;
    return Change.shared(
        HttpRequest.json("POST", messagesPath(topic), "{" + fields + "}"), "put", topic, fields);
  }

  /**
   * Returns a lease.
   *
   * @param parameters numbers by their names
   */
  static Change lease(String topic, Map<String, Object> parameters) {
    HttpRequest request =
        HttpRequest.of("POST", messagesPath(topic) + "/lease" + query(parameters));
    return Change.shared(request, "lease", topic, fields(parameters));
  }

  /**
   * Returns an operation on leases: {@code acknowledge}, {@code return} or {@code extend}.
   *
   * @param parameters numbers and plain words by their names
   */
  static Change settle(
      String how, String topic, List<String> receipts, Map<String, Object> parameters) {
    String body = Json.write(Map.of("receipts", receipts));
    String path = messagesPath(topic) + "/" + how + query(parameters);
    String more = parameters.isEmpty() ? "" : "," + fields(parameters);
    return Change.of(HttpRequest.json("POST", path, body), how, topic, unbraced(body) + more);
  }

  private static String query(Map<String, Object> parameters) {
    StringBuilder query = new StringBuilder();
    parameters.forEach((name, value) ->
        query.append(query.isEmpty() ? '?' : '&').append(name).append('=').append(value));
    return query.toString();
  }

  private static String fields(Map<String, Object> parameters) {
    StringBuilder fields = new StringBuilder();
    parameters.forEach((name, value) -> {
      String quote = value instanceof String ? "\"" : "";
      fields.append(fields.isEmpty() ? "\"" : ",\"").append(name).append("\":");
      fields.append(quote).append(value).append(quote);
    });
    return fields.toString();
  }

  private static String unbraced(String object) {
    return object.substring(1, object.length() - 1);
  }

  static String topicPath(String topic) {
    return "/v1/topics/" + encode(topic);
  }

  static String messagesPath(String topic) {
    return topicPath(topic) + "/messages";
  }

  static String encode(String topic) {
    return isUnicode(topic)
        ? URLEncoder.encode(topic, StandardCharsets.UTF_8).replace("+", "%20")
        : NOT_UNICODE;
  }

  /** Refuses a request that would arrive with another topic or text than the caller gave. */
  static <T> Optional<Outcome<T>> refusal(HttpRequest request) {
    if (request.path().contains(NOT_UNICODE) || !isUnicode(request.body())) {
      return Optional.of(
          new Outcome.Refused<>(ErrorCode.BAD_REQUEST, "invalid text: unpaired surrogate"));
    }
    return refusalOfPath(request.path());
  }

  static <T> Optional<Outcome<T>> refusalOfPath(String path) {
    return UNUSABLE_SEGMENT.matcher(path).find()
        ? Optional.of(
            new Outcome.Refused<>(
                ErrorCode.BAD_REQUEST,
                "a topic name must not be empty, \".\" or \"..\", because URLs cannot contain"
                    + " these"))
        : Optional.empty();
  }

  private static boolean isUnicode(String text) {
    for (int i = 0; i < text.length(); ) {
      int codePoint = text.codePointAt(i);
      if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
        return false;
      }
      i += Character.charCount(codePoint);
    }
    return true;
  }
}
