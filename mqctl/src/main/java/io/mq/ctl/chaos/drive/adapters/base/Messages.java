package io.mq.ctl.chaos.drive.adapters.base;

import io.mq.ctl.checker.workload.Call;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import io.mq.shared.json.JsonObject;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Translates operations to messages of Maelstrom's protocol, and answers back. Maelstrom nodes are
 * on trial, so their answers must be exactly right. Client programs only stand between mqctl and
 * the system, so they have more freedom; see {@code docs/testing/workloads.md}.
 */
public final class Messages {

  private static final long NO_SUCH_KEY = 20;

  /** The errors after which an operation has certainly had no effect. */
  private static final List<Long> DEFINITE_ERRORS =
      List.of(1L, 10L, 11L, 12L, 14L, NO_SUCH_KEY, 21L, 22L, 30L);

  private static final List<String> FIELDS_OF_EVERY_REPLY =
      List.of("type", "in_reply_to", "msg_id");

  private Messages() {}

  /** Returns the body of a request to a client program. */
  public static Map<String, Object> toClient(Request request) {
    return body(request, Optional.of(request.key()));
  }

  /** Returns the body of a request to a Maelstrom node. */
  public static Map<String, Object> toNode(Request request) {
    return body(
        request,
        request.call().traits().contains(Call.Trait.KEYED)
            ? Optional.of(Values.ofText(request.key().replaceFirst("^k", "")))
            : Optional.empty());
  }

  private static Map<String, Object> body(Request request, Optional<Object> key) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("type", request.call().type());
    key.ifPresent(value -> body.put("key", value));
    List<String> parameters = request.call().parameters();
    for (int i = 0; i < parameters.size(); i++) {
      body.put(
          parameters.get(i),
          parameters.size() == 1 ? request.argument() : Values.elements(request.argument()).get(i));
    }
    body.putAll(request.extras());
    return body;
  }

  /** Returns what the answer of a Maelstrom node says, which must not be {@link #malformed}. */
  public static Reply fromNode(Call call, String node, JsonObject answer) {
    if (!isError(answer)) {
      Object value = call.result().map(result -> answer.fields().get(result.field())).orElse(null);
      return new Reply(Outcome.OK, value, node, 0, null);
    }
    long code = answer.number("code", 0);
    if (code == NO_SUCH_KEY && call.traits().contains(Call.Trait.MAY_FIND_NOTHING)) {
      return new Reply(Outcome.OK, null, node, 0, null);
    }
    Outcome outcome = DEFINITE_ERRORS.contains(code) ? Outcome.FAIL : Outcome.UNKNOWN;
    return Reply.error(outcome, node, code, answer.text("text", "no text"));
  }

  /** Returns what the answer of a client program says. */
  public static Reply fromClient(Call call, String node, JsonObject answer) {
    Reply reply = fromNode(call, node, answer);
    if (reply.value() == null) {
      return reply;
    }
    // Many systems store only text, so their clients return "7" for the number 7.
    Object value =
        switch (call.result().orElseThrow().shape()) {
          case ANY, OFFSETS, MESSAGES -> reply.value();
          case STORED, WHOLE_NUMBER -> stored(reply.value());
          case LIST ->
              reply.value() instanceof String words
                  ? Values.ofWords(words)
                  : Values.elements(reply.value()).stream().map(Messages::stored).toList();
        };
    return new Reply(Outcome.OK, value, node, 0, null);
  }

  private static Object stored(Object value) {
    return value instanceof String text ? Values.ofText(text) : value;
  }

  private static boolean isError(JsonObject answer) {
    return answer.text("type", "").equals("error");
  }

  /** Returns why Maelstrom would reject the answer of a node, if it would. */
  public static Optional<String> malformed(Call call, JsonObject answer) {
    if (isError(answer)) {
      return Optional.empty();
    }
    Map<String, Object> fields = answer.fields();
    if (!answer.text("type", "").equals(call.type() + "_ok")) {
      return Optional.of("its type must be " + call.type() + "_ok or error");
    }
    if (fields.containsKey("msg_id") && !isWholeNumber(fields.get("msg_id"))) {
      return Optional.of("msg_id must be a whole number, or be left out");
    }
    String resultField = call.result().map(Call.Result::field).orElse("type");
    return call.result()
        .flatMap(result -> wrongResult(result, fields))
        .or(() ->
            fields.keySet().stream()
                .filter(
                    field -> !FIELDS_OF_EVERY_REPLY.contains(field) && !field.equals(resultField))
                .findFirst()
                .map(field -> "Maelstrom allows no field " + Values.show(field) + " there"));
  }

  private static Optional<String> wrongResult(Call.Result result, Map<String, Object> fields) {
    if (!fields.containsKey(result.field())) {
      return Optional.of("the field " + result.field() + " is missing");
    }
    Object value = fields.get(result.field());
    String expected =
        switch (result.shape()) {
          case ANY, STORED -> "";
          case WHOLE_NUMBER -> isWholeNumber(value) ? "" : "a whole number";
          case LIST -> value == null || value instanceof List ? "" : "a list";
          case OFFSETS ->
              isObjectOf(value, Messages::isWholeNumber)
                  ? ""
                  : "an object with an offset for each key";
          case MESSAGES ->
              isObjectOf(value, Messages::isListOfMessages)
                  ? ""
                  : "an object with a list of [offset, message] for each key";
        };
    return expected.isEmpty()
        ? Optional.empty()
        : Optional.of(result.field() + " must be " + expected);
  }

  private static boolean isObjectOf(Object value, Predicate<Object> isField) {
    return value == null
        || (value instanceof Map<?, ?> map && map.values().stream().allMatch(isField));
  }

  private static boolean isListOfMessages(Object value) {
    return Values.elements(value).stream()
        .allMatch(each ->
            each instanceof List<?> pair && pair.size() == 2 && isWholeNumber(pair.getFirst()));
  }

  private static boolean isWholeNumber(Object value) {
    return value instanceof Long || value instanceof BigInteger;
  }
}
