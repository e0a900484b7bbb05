package io.mq.node.server.api;

import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Refuses a put whose body has the JSON of this API, but is labelled as text or not at all, as
 * JavaScript's {@code fetch} and Python's {@code requests} send it. Its sender may mean the
 * messages in it, or all of it as one. Other JSON, such as a chat's {@code
 * {"messages":[{"role":"user"}]}}, is an ordinary message. Stateless.
 */
final class UnlabelledPut {

  /** Includes the options of a message, which people also write beside the list. */
  private static final List<String> OWN_FIELDS =
      Stream.of(Requests.PUT_FIELDS, Requests.MESSAGE_FIELDS, List.of("topic"))
          .flatMap(List::stream)
          .toList();

  /** Spares nearly all messages the parser. */
  private static final Pattern START =
      Pattern.compile("\\s*+\\{\\s*+\"(" + String.join("|", OWN_FIELDS) + ")\"");

  private static final int START_BYTES = 256;

  private UnlabelledPut() {}

  static void reject(HttpRequest request) throws ApiException {
    if (mayBePut(request.body()) && isPut(request)) {
      throw new ApiException(
          ErrorCode.UNSUPPORTED_MEDIA_TYPE,
          "the body is a list of messages in JSON, but its Content-Type does not say so; send it as"
              + " application/json to put those, or as application/octet-stream to put all of it"
              + " as one message");
    }
  }

  private static boolean mayBePut(byte[] body) {
    return START.matcher(text(body, Math.min(body.length, START_BYTES))).lookingAt()
        && text(body, body.length).contains("\"messages");
  }

  private static String text(byte[] body, int length) {
    return new String(body, 0, length, StandardCharsets.ISO_8859_1);
  }

  private static boolean isPut(HttpRequest request) throws ApiException {
    JsonObject json;
    try {
      json = Requests.json(request);
    } catch (JsonException e) {
      return false;
    }
    Map<String, Object> fields = json.fields();
    return OWN_FIELDS.containsAll(fields.keySet())
        && (hasMessages(fields.get("messages")) || hasMessages(fields.get("messagesBase64")));
  }

  private static boolean hasMessages(Object value) {
    return value instanceof List<?> list && list.stream().allMatch(UnlabelledPut::isMessage);
  }

  private static boolean isMessage(Object value) {
    return value instanceof String
        || (value instanceof Map<?, ?> fields
            && (fields.containsKey("message") || fields.containsKey("messageBase64")));
  }
}
