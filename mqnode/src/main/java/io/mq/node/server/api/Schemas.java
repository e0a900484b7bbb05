package io.mq.node.server.api;

import io.mq.shared.json.Json;
import io.mq.shared.wire.Batches;
import io.mq.shared.wire.ErrorCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The JSON schemas of the bodies on the client port, and the words to write them. Stateless. */
final class Schemas {
  private static final Map<String, Object> BASE64 =
      with(text("Raw bytes, in place of message."), "contentEncoding", "base64");

  private Schemas() {}

  static Map<String, Object> ref(String name) {
    return Map.of("$ref", "#/components/schemas/" + name);
  }

  /** Returns the content of a body that is JSON with a named schema. */
  static Map<String, Object> json(String name) {
    return Map.of("application/json", ref(name));
  }

  static Map<String, Object> text(String meaning) {
    return Json.object("type", "string", "description", meaning);
  }

  static Map<String, Object> choice(String meaning, List<String> values) {
    return with(text(meaning), "enum", values);
  }

  static Map<String, Object> flag(String meaning) {
    return Json.object("type", "boolean", "description", meaning);
  }

  static Map<String, Object> count(String meaning) {
    return Json.object("type", "integer", "format", "int64", "minimum", 0, "description", meaning);
  }

  static Map<String, Object> number(long min, long max, String meaning) {
    return max == Long.MAX_VALUE
        ? with(count(meaning), "minimum", min)
        : with(count(meaning), "minimum", min, "maximum", max);
  }

  static Map<String, Object> topicName(String meaning) {
    return with(
        text(meaning + " At most " + Requests.MAX_TOPIC_BYTES + " bytes of UTF-8."),
        "maxLength",
        Requests.MAX_TOPIC_BYTES);
  }

  static Map<String, Object> bytes() {
    return Json.object("type", "string", "format", "binary");
  }

  static Map<String, Object> list(Map<String, Object> items) {
    return Json.object("type", "array", "items", items);
  }

  static Map<String, Object> list(Map<String, Object> items, int max) {
    return with(list(items), "minItems", 1, "maxItems", max);
  }

  /** Returns the schema of an object. The name of an optional field ends with a question mark. */
  static Map<String, Object> object(Object... namesAndSchemas) {
    Map<String, Object> properties = new LinkedHashMap<>();
    Map<String, Object> fields = Json.object(namesAndSchemas);
    fields.forEach((name, schema) -> properties.put(name.replace("?", ""), schema));
    List<String> required = fields.keySet().stream().filter(name -> !name.endsWith("?")).toList();
    Map<String, Object> object = Json.object("type", "object", "properties", properties);
    return required.isEmpty() ? object : with(object, "required", required);
  }

  static Map<String, Object> with(Map<String, Object> schema, Object... namesAndValues) {
    Map<String, Object> more = new LinkedHashMap<>(schema);
    more.putAll(Json.object(namesAndValues));
    return more;
  }

  /** Returns all named schemas. */
  static Map<String, Object> all() {
    Map<String, Object> all = new TreeMap<>(ofTopics());
    all.putAll(ofPuts());
    all.putAll(ofDeliveries());
    all.putAll(ofBatches());
    all.putAll(ofRrmq());
    Map<String, Object> idle =
        with(
            number(
                V1Routes.MIN_IDLE_MILLIS,
                V1Routes.MAX_IDLE_MILLIS,
                "The session ends after this time without a request."),
            "default",
            V1Routes.DEFAULT_IDLE_MILLIS);
    all.put("NewSession", object("idleMillis?", idle));
    all.put(
        "Session",
        object(
            "session",
            count("The value of the header Mq-Session."),
            "idleMillis",
            idle,
            "format",
            count("The format of the cluster, which says what all its nodes support.")));
    all.put(
        "Problem",
        object(
            "type",
            text("A URN for the code."),
            "title",
            text("The code in words."),
            "status",
            count("The HTTP status."),
            "code",
            with(text("Later versions may add codes."), "examples", List.of(ErrorCode.values())),
            "definite",
            flag("True if the request certainly had no effect."),
            "detail",
            text("What failed, for people.")));
    return all;
  }

  private static Map<String, Object> settings() {
    Map<String, Object> attributes =
        Json.object(
            "type", "object",
            "additionalProperties", Map.of("type", List.of("string", "null")),
            "description", "Texts for your own use, up to 64 KiB together. null removes one.");
    return object(
        "delayMillis?",
        number(0, SettingsJson.MAX_DELAY_MILLIS, "Messages are ready after this time. Default: 0."),
        "timeToLiveMillis?",
        number(
            0,
            SettingsJson.MAX_TIME_TO_LIVE_MILLIS,
            "Messages that are not taken in this time are removed. Default: 0, never."),
        "leaseMillis?",
        number(
            V1Routes.MIN_LEASE_MILLIS,
            V1Routes.MAX_LEASE_MILLIS,
            "Duration of leases that ask for none. Default: 30000."),
        "deadLetterTopic?",
        topicName("Gets messages after maxDeliveries. An empty name ends the rule."),
        "maxDeliveries?",
        number(1, SettingsJson.MAX_MAX_DELIVERIES, "Requires deadLetterTopic. Default: 5."),
        "maxMessages?",
        count("Limit, leased messages included. Default: 0, unlimited."),
        "maxBytes?",
        count("Limit, leased messages included. Default: 0, unlimited."),
        "dropsOldest?",
        flag("Beyond the limits, remove the oldest messages instead of refusing puts."),
        "ordered?",
        flag("While a message is on lease, the others of its group wait."),
        "deduplication?",
        choice(
            "Which messages repeat one of the last five minutes. Default: off.",
            List.of("off", "by_id", "by_content")),
        "acceptsExpired?",
        flag("The receipt of an expired lease works until the next delivery."),
        "source?",
        topicName("This topic gets a copy of each put to the source. An empty name ends that."),
        "publishesOnly?",
        flag("Messages go only to the topics that have this one as their source."),
        "deadLettersKeepAge?",
        flag("The time to live of dead letters in this topic counts from their put."),
        "faithfulSeed?",
        count("Makes leases reorder and repeat messages. Default: 0, off."),
        "attributes?",
        attributes);
  }

  private static Map<String, Object> ofTopics() {
    Map<String, Object> name = topicName("The name of the topic.");
    Map<String, Object> topic =
        object(
            "topic",
            name,
            "ready",
            count("Messages that are neither leased nor delayed."),
            "leased",
            count("Messages on lease."),
            "delayed",
            count("Messages whose delay is not over."),
            "nextMessageId",
            count("The id of the next message."),
            "bytes",
            count("The size of all messages."),
            "retryRoom?",
            count(
                "With the header Mq-Retry-Room: true, how many more failed messages may wait on"
                    + " leases."),
            "settings",
            ref("Settings"));
    return Json.object(
        "Settings", settings(),
        "Topic", topic,
        "Topics", object("topics", list(ref("Topic"))),
        "TopicName", object("topic", name),
        "Count", object("count", count("The number of messages.")));
  }

  /** Returns the schema of a message with the fields that puts and deliveries share, and more. */
  private static Map<String, Object> message(Object... namesAndSchemas) {
    Object[] shared = {
      "message?", text("The message, if it is UTF-8."),
      "messageBase64?", BASE64,
      "group?", text("An ordered topic delivers each group in order."),
      "deduplicationId?", text("Marks repeats, if the topic removes duplicates."),
      "attributes?", Json.object("type", "object", "additionalProperties", Map.of("type", "string"))
    };
    return object(Stream.concat(Stream.of(namesAndSchemas), Stream.of(shared)).toArray());
  }

  private static Map<String, Object> newMessages() {
    return list(
        Map.of("oneOf", List.of(text("A message without options."), ref("NewMessage"))),
        Requests.MAX_PUT_MESSAGES);
  }

  private static Map<String, Object> ofPuts() {
    Map<String, Object> put =
        object(
            "messages?", newMessages(),
            "messagesBase64?", list(BASE64, Requests.MAX_PUT_MESSAGES),
            "afterSequence?",
                count("Take effect only after this request of the session has succeeded."));
    return Json.object(
        "NewMessage",
        message(
            "delayMillis?",
            number(0, SettingsJson.MAX_DELAY_MILLIS, "Replaces the delay of the topic.")),
        "Put",
        with(
            put,
            "description",
            "Has exactly one of its lists. The messages are all texts or all objects."),
        "Appended",
        object(
            "firstMessageId?", count("The ids of the others follow it."),
            "messageIds?", list(count("Replaces firstMessageId if there were duplicates.")),
            "count", count("The number of messages.")));
  }

  private static Map<String, Object> ofDeliveries() {
    Map<String, Object> receipt =
        with(text("Identifies one lease of a message."), "examples", List.of("5-1-3fa94c07"));
    Map<String, Object> message =
        message(
            "id", count("Increases within the topic."),
            "attempt?", count("1 for the first lease."),
            "lostLeases?", count("In a lease ahead: how many earlier ones have expired."),
            "receipt?", receipt,
            "deadLetter?", ref("DeadLetter"));
    Map<String, Object> deadLetter =
        object(
            "topic", text("Where it was put."),
            "id", count("Its id there."),
            "deliveries", count("How often it was leased there."));
    return Json.object(
        "Message", message,
        "DeadLetter", deadLetter,
        "Messages", object("messages", list(ref("Message"))),
        "Receipts", object("receipts", list(receipt, Requests.MAX_RECEIPTS)),
        "CheckedReceipts", object("honoured", list(receipt), "stale", list(receipt)));
  }

  private static Map<String, Object> ofBatches() {
    Map<String, Object> operation =
        object(
            "op", choice("Needs the same right as the route of this name.", BatchOperation.words()),
            "topic", topicName("The name of the topic."),
            "session?", number(1, Long.MAX_VALUE, "Like Mq-Session. Requires sequence."),
            "sequence?", number(1, Long.MAX_VALUE, "Like Mq-Sequence."),
            "confirmed?", count("Like Mq-Confirmed."),
            "messages?", newMessages(),
            "messagesBase64?", list(BASE64, Requests.MAX_PUT_MESSAGES),
            "max?", number(1, Requests.MAX_TAKEN_MESSAGES, "For take and lease. Default: 1."),
            "leaseMillis?", number(0, V1Routes.MAX_LEASE_MILLIS, "For lease and extend."),
            "aheadBytes?", LeaseFields.AHEAD_BYTES,
            "perGroup?", LeaseFields.PER_GROUP,
            "handling?", LeaseFields.HANDLING,
            "receipts?", list(text("For acknowledge, return, extend."), Requests.MAX_RECEIPTS));
    Map<String, Object> result =
        object(
            "index", count("The position of the operation in the request, from 0."),
            "status", count("The HTTP status that the operation would have had alone."),
            "firstMessageId?", count("Of a put. The ids of its other messages follow it."),
            "messageIds?", list(count("Replaces firstMessageId if there were duplicates.")),
            "count?", count("The number of messages that were put."),
            "messages?", list(ref("Message")),
            "honoured?", list(text("A receipt that was accepted.")),
            "stale?", list(text("A receipt that was stale.")),
            "code?", text("The code of the error, if the operation failed."),
            "definite?", flag("True if the failed operation certainly had no effect."),
            "detail?", text("What failed, for people."),
            "leader?", text("The URL of the leader, for NOT_LEADER."));
    return Json.object(
        "Operation",
        operation,
        "OperationResult",
        result,
        "Batch",
        object("operations", list(ref("Operation"), Batches.MAX_OPERATIONS)),
        "BatchResults",
        object(
            "results",
            with(list(ref("OperationResult")), "description", "One each, in any order.")));
  }

  private static Map<String, Object> ofRrmq() {
    Map<String, Object> success = flag("False in errors, whose code is in the header Mq-Error.");
    return Json.object(
        "RrmqOutcome", object("success", success, "detail?", text("Why access was denied.")),
        "RrmqTopics", object("success", success, "topics", list(text("In order of creation."))),
        "RrmqPut",
            object("topic", topicName("The name of the topic."), "message", text("Any text.")),
        "RrmqMessage", object("success", success, "message", text("The oldest message.")),
        "Status",
            object(
                "role",
                choice("The role of this node.", List.of("Leader", "Follower", "Candidate")),
                "term",
                count("Its Raft term."),
                "node",
                text("Its name."),
                "leader?",
                Json.object(
                    "type", List.of("string", "null"), "description", "The leader, if known."),
                "membership",
                text("Whether this node is a member, and votes."),
                "commit",
                count("The index of the last committed entry."),
                "applied",
                count("The index of the last applied entry."),
                "repairing",
                flag("True while it recovers lost data.")));
  }
}
