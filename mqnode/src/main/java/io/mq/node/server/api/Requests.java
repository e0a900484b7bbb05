package io.mq.node.server.api;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Receipt;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.RequestJson;
import io.mq.shared.config.TopicFields;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Headers;
import io.mq.shared.wire.Pipelining;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and validates the paths, parameters, headers and bodies of requests. */
final class Requests {

  static final int MAX_TOPIC_BYTES = TopicFields.MAX_NAME_BYTES;

  /** The maximum number of messages in one put. */
  static final int MAX_PUT_MESSAGES = 1000;

  /** The maximum number of messages in one response. */
  static final int MAX_TAKEN_MESSAGES = 256;

  static final int MAX_RECEIPTS = 1000;

  /** Enough for the most messages of a put, each with all options and 40 attributes. */
  static final int MAX_JSON_VALUES = 50_000;

  private static final Pattern RECEIPT =
      Pattern.compile("([1-9][0-9]{0,17})-([1-9][0-9]{0,8})(?:-([1-7][0-9a-f]{7}|[0-9a-f]{1,7}))?");

  static final List<String> PUT_FIELDS = List.of("messages", "messagesBase64", Pipelining.AFTER);

  static final List<String> MESSAGE_FIELDS =
      List.of("message", "messageBase64", "group", "deduplicationId", "delayMillis", "attributes");

  /** What clients send when they have nothing to send. */
  private static final Pattern NO_BODY = Pattern.compile("\\s*+(\\{\\s*+}|null)?\\s*+");

  private Requests() {}

  /** Returns false if the body is empty, {@code {}} or {@code null}. */
  static boolean hasBody(HttpRequest request) {
    byte[] body = request.body();
    return body.length > 0
        && !NO_BODY.matcher(new String(body, StandardCharsets.ISO_8859_1)).matches();
  }

  /** Returns the body of a {@code /v1} request, which must have no other fields than these. */
  static JsonObject json(HttpRequest request, List<String> fields)
      throws ApiException, JsonException {
    return KnownNames.only(json(request), fields);
  }

  /** Returns a body that may have any fields, as those of RRMQ requests do. */
  static JsonObject json(HttpRequest request) throws ApiException, JsonException {
    return RequestJson.parse(request, MAX_JSON_VALUES);
  }

  /** Returns the topic in the path. */
  static String topic(HttpRequest request) throws ApiException {
    return topic(request.pathParam("topic"));
  }

  /** Returns {@code name} if it is a valid topic name. */
  static String topic(String name) throws ApiException {
    if (name.isEmpty()) {
      throw ApiException.badRequest("the topic name must not be empty");
    }
    if (name.length() > MAX_TOPIC_BYTES
        || name.getBytes(StandardCharsets.UTF_8).length > MAX_TOPIC_BYTES) {
      throw new ApiException(
          ErrorCode.TOO_LARGE, "the topic name exceeds " + MAX_TOPIC_BYTES + " bytes of UTF-8");
    }
    for (int i = 0; i < name.length(); i++) {
      if (Character.isISOControl(name.charAt(i))) {
        throw ApiException.badRequest("the topic name must not contain control characters");
      }
    }
    return wellFormed(name);
  }

  static Body message(String text) throws ApiException {
    return Body.of(wellFormed(text));
  }

  /** Rejects unpaired surrogates: JSON can escape them, but UTF-8 cannot store them. */
  private static String wellFormed(String text) throws ApiException {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        if (i + 1 == text.length()
            || !Character.isSurrogatePair(text.charAt(i), text.charAt(i + 1))) {
          throw ApiException.badRequest("invalid text: unpaired surrogate");
        }
        i++;
      }
    }
    return text;
  }

  /** Returns a put in its session. Its body is raw bytes, or strings or base64 in JSON. */
  static Command put(HttpRequest request) throws ApiException, JsonException {
    String topic = topic(request);
    String contentType = request.header("Content-Type");
    String type = contentType == null ? "" : contentType.split(";", 2)[0].strip();
    return switch (type.toLowerCase(Locale.ROOT)) {
      case "application/octet-stream" -> rawPut(request, topic);
      case "", "text/plain" -> {
        UnlabelledPut.reject(request);
        yield rawPut(request, topic);
      }
      case "application/json" -> {
        JsonObject json = json(request, PUT_FIELDS);
        yield chained(inSession(request, new Command.Put(topic, messages(json))), json);
      }
      default ->
          throw new ApiException(
              ErrorCode.UNSUPPORTED_MEDIA_TYPE,
              "Content-Type must be application/octet-stream, text/plain or application/json; got "
                  + contentType);
    };
  }

  private static Command rawPut(HttpRequest request, String topic) throws ApiException {
    return inSession(request, Command.Put.of(topic, List.of(Body.of(request.body()))));
  }

  /** Lets a put follow the request that its body names, if any. */
  static Command chained(Command put, JsonObject json) throws ApiException, JsonException {
    if (!json.has(Pipelining.AFTER)) {
      return put;
    }
    if (!(put instanceof Command.InSession in)) {
      throw ApiException.badRequest(Pipelining.AFTER + " requires the header " + Headers.SESSION);
    }
    return in.following(json.number(Pipelining.AFTER, 0, in.sequence() - 1));
  }

  /** Returns the messages of a put. */
  static List<Message> messages(JsonObject json) throws ApiException, JsonException {
    if (json.has("messages") == json.has("messagesBase64")) {
      throw ApiException.badRequest("specify either messages or messagesBase64");
    }
    boolean isText = json.has("messages");
    if (json.fields().get("messages") instanceof List<?> list
        && !list.isEmpty()
        && list.getFirst() instanceof Map) {
      return withOptions(json.objects("messages"));
    }
    List<String> values = json.texts(isText ? "messages" : "messagesBase64");
    if (values.isEmpty()) {
      throw ApiException.badRequest("specify at least one message");
    }
    checkCount(values);
    List<Message> messages = new ArrayList<>(values.size());
    for (String value : values) {
      messages.add(Message.of(isText ? message(value) : base64(value)));
    }
    return messages;
  }

  private static void checkCount(List<?> messages) throws ApiException {
    if (messages.size() > MAX_PUT_MESSAGES) {
      throw new ApiException(
          ErrorCode.TOO_LARGE,
          "a request can put at most " + MAX_PUT_MESSAGES + " messages; got " + messages.size());
    }
  }

  private static List<Message> withOptions(List<JsonObject> objects)
      throws ApiException, JsonException {
    checkCount(objects);
    List<Message> messages = new ArrayList<>(objects.size());
    for (JsonObject json : objects) {
      KnownNames.only(json, MESSAGE_FIELDS);
      if (json.has("message") && json.has("messageBase64")) {
        throw ApiException.badRequest("specify either message or messageBase64");
      }
      TreeMap<String, String> attributes = new TreeMap<>();
      if (json.has("attributes")) {
        JsonObject texts = json.object("attributes");
        for (String name : texts.fields().keySet()) {
          attributes.put(wellFormed(name), wellFormed(texts.text(name)));
        }
      }
      messages.add(
          new Message(
              optionalText(json, "group"),
              deduplicationId(json),
              json.has("delayMillis")
                  ? OptionalLong.of(json.number("delayMillis", 0, TopicFields.MAX_DELAY_MILLIS))
                  : OptionalLong.empty(),
              attributes,
              json.has("messageBase64")
                  ? base64(json.text("messageBase64"))
                  : message(json.text("message"))));
    }
    return messages;
  }

  /** An unset variable gives every message the empty id, and all but the first would be dropped. */
  private static Optional<String> deduplicationId(JsonObject json)
      throws ApiException, JsonException {
    Optional<String> id = optionalText(json, "deduplicationId");
    if (id.equals(Optional.of(""))) {
      throw ApiException.badRequest(
          "deduplicationId must not be empty; give each message its own, or leave it out");
    }
    return id;
  }

  private static Optional<String> optionalText(JsonObject json, String name)
      throws ApiException, JsonException {
    return json.has(name) ? Optional.of(wellFormed(json.text(name))) : Optional.empty();
  }

  private static Body base64(String text) throws ApiException {
    try {
      return Body.of(Base64.getDecoder().decode(text));
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("a message contains invalid base64");
    }
  }

  /** Returns the receipts in {@code {"receipts":["5-1"]}}. */
  static List<Receipt> receipts(HttpRequest request) throws ApiException, JsonException {
    return receipts(json(request, List.of("receipts")));
  }

  static List<Receipt> receipts(JsonObject json) throws ApiException, JsonException {
    List<String> texts = json.texts("receipts");
    if (texts.isEmpty() || texts.size() > MAX_RECEIPTS) {
      throw ApiException.badRequest(
          "receipts must contain 1 to " + MAX_RECEIPTS + " receipts; got " + texts.size());
    }
    List<Receipt> receipts = new ArrayList<>(texts.size());
    for (String text : texts) {
      Matcher parts = RECEIPT.matcher(text);
      if (!parts.matches()) {
        throw ApiException.badRequest(
            "invalid receipt " + JsonObject.describe(text) + "; expected one such as 5-1");
      }
      int tag = parts.group(3) == null ? Receipt.NO_TAG : Integer.parseInt(parts.group(3), 16);
      receipts.add(
          new Receipt(Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2)), tag));
    }
    return receipts;
  }

  /** Returns the maximum number of messages to return; 1 by default. */
  static int max(HttpRequest request) throws ApiException {
    return (int) number(request, "max", 1, MAX_TAKEN_MESSAGES, 1);
  }

  /** Returns a number from the query string. */
  static long number(HttpRequest request, String name, long min, long max, long defaultValue)
      throws ApiException {
    String text = request.queryParam(name);
    return text == null ? defaultValue : number(name, text, min, max);
  }

  static long positive(String name, String text) throws ApiException {
    return number(name, text, 1, Long.MAX_VALUE);
  }

  private static long number(String name, String text, long min, long max) throws ApiException {
    try {
      long number = Long.parseLong(text);
      if (number >= min && number <= max) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    String range = max == Long.MAX_VALUE ? "of at least " + min : "from " + min + " to " + max;
    throw ApiException.badRequest(name + " must be a whole number " + range + "; got " + text);
  }

  /** Wraps a command in the session that the headers name, if any (lesson 33). */
  static Command inSession(HttpRequest request, TopicCommand command) throws ApiException {
    String session = request.header(Headers.SESSION);
    String sequence = request.header(Headers.SEQUENCE);
    if (session == null && sequence == null) {
      return command;
    }
    if (session == null || sequence == null) {
      throw ApiException.badRequest(
          "the headers " + Headers.SESSION + " and " + Headers.SEQUENCE + " require each other");
    }
    long number = positive(Headers.SEQUENCE, sequence);
    String confirmed = request.header(Headers.CONFIRMED);

    return new Command.InSession(
        request.caller().sessionId(positive(Headers.SESSION, session)),
        number,
        confirmed == null ? 0 : confirmed(confirmed, number),
        Long.MAX_VALUE,
        command);
  }

  /** A client that confirms responses may have at most as many others as a session remembers. */
  private static long confirmed(String text, long sequence) throws ApiException {
    long min = Math.max(0, sequence - Command.InSession.WINDOW);
    return number(Headers.CONFIRMED, text, min, sequence - 1);
  }

  /** Returns true if the client would lose the bytes of a binary message that it takes. */
  static boolean onlyText(HttpRequest request) {
    return "true".equalsIgnoreCase(request.header(Headers.ONLY_TEXT));
  }
}
