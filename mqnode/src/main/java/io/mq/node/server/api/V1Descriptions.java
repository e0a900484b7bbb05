package io.mq.node.server.api;

import static io.mq.shared.wire.ErrorCode.DISK_FULL;
import static io.mq.shared.wire.ErrorCode.NOT_UPGRADED;
import static io.mq.shared.wire.ErrorCode.QUEUES_FULL;
import static io.mq.shared.wire.ErrorCode.QUEUE_EMPTY;
import static io.mq.shared.wire.ErrorCode.RECEIPT_STALE;
import static io.mq.shared.wire.ErrorCode.SEQUENCE_REUSED;
import static io.mq.shared.wire.ErrorCode.SEQUENCE_TOO_OLD;
import static io.mq.shared.wire.ErrorCode.SESSIONS_FULL;
import static io.mq.shared.wire.ErrorCode.SESSION_UNKNOWN;
import static io.mq.shared.wire.ErrorCode.TOO_SOON;
import static io.mq.shared.wire.ErrorCode.TOPIC_EXISTS;
import static io.mq.shared.wire.ErrorCode.TOPIC_FULL;
import static io.mq.shared.wire.ErrorCode.TOPIC_NOT_EMPTY;
import static io.mq.shared.wire.ErrorCode.TOPIC_UNKNOWN;

import io.mq.node.queue.command.Command;
import io.mq.node.server.http.Description;
import io.mq.shared.json.Json;
import io.mq.shared.wire.Headers;
import java.util.List;
import java.util.Map;

/** What the routes of {@link V1Routes} take and return. */
final class V1Descriptions {
  static final Map<String, Object> TOPIC =
      parameter("path", "topic", Schemas.topicName("Percent-encoded, without control characters."));
  private static final Map<String, Object> MAX =
      query(
          "max",
          Schemas.with(
              Schemas.number(1, Requests.MAX_TAKEN_MESSAGES, "The most messages."), "default", 1));
  private static final Map<String, Object> LEASE_MILLIS =
      query(
          "leaseMillis",
          Schemas.number(
              V1Routes.MIN_LEASE_MILLIS,
              V1Routes.MAX_LEASE_MILLIS,
              "By default, the setting of the topic."));
  private static final Map<String, Object> WAIT_MILLIS =
      query(
          "waitMillis",
          Schemas.number(
              0, LongPolling.MAX_WAIT_MILLIS, "How long to wait if the topic is empty."));

  static final Description OPEN_SESSION =
      Description.of("openSession", 201, "Open a session, in which retries take effect once")
          .reads(Schemas.json("NewSession"), false)
          .returns(Schemas.json("Session"))
          .sets("Location", "The path of the session.")
          .failsWith(SESSIONS_FULL, QUEUES_FULL);
  static final Description CLOSE_SESSION =
      Description.of("closeSession", 204, "Close a session")
          .with(parameter("path", "session", Schemas.number(1, Long.MAX_VALUE, "Its id.")));
  static final Description LIST_TOPICS =
      read(Description.of("listTopics", 200, "List all topics").returns(Schemas.json("Topics")));
  static final Description SHOW_TOPIC =
      read(
          ofTopic("showTopic", 200, "Show the statistics and settings of a topic")
              .returns(Schemas.json("Topic")));
  static final Description CREATE_TOPIC =
      inSession(Description.of("createTopic", 201, "Create a topic").with(TOPIC))
          .reads(Schemas.json("Settings"), false)
          .returns(Schemas.json("TopicName"))
          .failsWith(TOPIC_EXISTS, TOO_SOON, NOT_UPGRADED, DISK_FULL, QUEUES_FULL);
  static final Description CHANGE_TOPIC =
      command("changeTopic", 200, "Change some settings of a topic")
          .reads(Schemas.json("Settings"), true)
          .returns(Schemas.json("TopicName"))
          .failsWith(TOPIC_NOT_EMPTY, NOT_UPGRADED, QUEUES_FULL);
  static final Description DELETE_TOPIC =
      command("deleteTopic", 204, "Delete a topic and its messages");
  static final Description SUBSCRIBE =
      ofTopic("subscribe", 200, "Stream leased messages")
          .with(MAX)
          .with(LEASE_MILLIS)
          .returns(
              Map.of(
                  "text/event-stream",
                  Schemas.text(
                      "The data of each event is a Message. The stream pauses while max of them are"
                          + " on lease.")));
  static final Description PEEK =
      delivers(read(ofTopic("peek", 200, "Read the first messages without removing them")))
          .with(
              query(
                  "after",
                  Schemas.number(
                      0, Long.MAX_VALUE, "The id of the last message of the previous page.")));
  static final Description PUT =
      command("put", 201, "Put messages, all or none")
          .reads(
              Json.object(
                  "application/json",
                  Schemas.ref("Put"),
                  "application/octet-stream",
                  Schemas.bytes(),
                  "text/plain",
                  Schemas.text("One message.")),
              true)
          .returns(Schemas.json("Appended"))
          .failsWith(TOPIC_FULL, QUEUES_FULL, DISK_FULL);
  static final Description PURGE =
      command("purge", 200, "Remove all messages")
          .returns(Schemas.json("Count"))
          .failsWith(TOO_SOON);
  static final Description TAKE =
      delivers(command("take", 200, "Remove and return the first messages")).with(WAIT_MILLIS);
  static final Description LEASE =
      delivers(command("lease", 200, "Lease the first messages"))
          .with(LEASE_MILLIS)
          .with(WAIT_MILLIS)
          .with(query("aheadBytes", LeaseFields.AHEAD_BYTES))
          .with(query("perGroup", LeaseFields.PER_GROUP))
          .sets(Headers.RECEIPT, "The receipt of a raw message.")
          .failsWith(QUEUES_FULL);
  static final Description ACKNOWLEDGE = settles("acknowledge", "Remove leased messages");
  static final Description RETURN =
      settles("returnMessages", "End leases, so that the messages are ready again");
  static final Description EXTEND =
      settles("extend", "Change when leases end")
          .with(
              Schemas.with(
                  query(
                      "leaseMillis",
                      Schemas.number(0, V1Routes.MAX_LEASE_MILLIS, "The time from now on.")),
                  "required",
                  true))
          .with(query("handling", LeaseFields.HANDLING))
          .failsWith(QUEUES_FULL);
  static final Description REDRIVE =
      command("redrive", 200, "Move dead letters out of a topic")
          .with(
              query(
                  "max",
                  Schemas.number(1, V1Routes.MAX_REDRIVEN_MESSAGES, "By default, the maximum.")))
          .with(query("to", Schemas.topicName("By default, the topics where they were put.")))
          .returns(Schemas.json("Count"))
          .failsWith(QUEUES_FULL);

  static final Description BATCH =
      Description.of("batch", 200, "Run independent operations, each with its own outcome")
          .reads(Schemas.json("Batch"), true)
          .returns(Schemas.json("BatchResults"));

  private V1Descriptions() {}

  private static Map<String, Object> parameter(String in, String name, Map<String, Object> schema) {
    return Json.object(
        "name",
        name,
        "in",
        in,
        "required",
        in.equals("path"),
        "description",
        schema.get("description"),
        "schema",
        schema);
  }

  private static Map<String, Object> query(String name, Map<String, Object> schema) {
    return parameter("query", name, schema);
  }

  private static Description ofTopic(String id, int status, String summary) {
    return Description.of(id, status, summary).with(TOPIC).failsWith(TOPIC_UNKNOWN);
  }

  private static Description command(String id, int status, String summary) {
    return inSession(ofTopic(id, status, summary));
  }

  static Description inSession(Description command) {
    return command
        .with(
            parameter(
                "header",
                Headers.SESSION,
                Schemas.number(
                    1, Long.MAX_VALUE, "Makes retries take effect once. Requires Mq-Sequence.")))
        .with(
            parameter(
                "header",
                Headers.SEQUENCE,
                Schemas.number(
                    1, Long.MAX_VALUE, "Higher for each new request, the same for its retries.")))
        .with(
            parameter(
                "header",
                Headers.CONFIRMED,
                Schemas.count(
                    "No request up to this one will be retried. At most "
                        + Command.InSession.WINDOW
                        + " below Mq-Sequence.")))
        .failsWith(SESSION_UNKNOWN, SEQUENCE_TOO_OLD, SEQUENCE_REUSED, SESSIONS_FULL);
  }

  private static Description read(Description query) {
    return query
        .with(
            query(
                "consistency",
                Schemas.choice(
                    "With local, any node answers from its own state, which may be stale.",
                    List.of("linearizable", "local"))))
        .sets(Headers.CONSISTENCY, "local, if the answer may be stale.")
        .sets(Headers.APPLIED_INDEX, "The log index that a local answer reflects at least.");
  }

  private static Description delivers(Description route) {
    return route
        .with(MAX)
        .returns(
            Json.object(
                "application/json",
                Schemas.ref("Messages"),
                "application/octet-stream",
                Schemas.bytes()))
        .sets(
            Headers.MESSAGE_ID,
            "The id of a raw message, which Accept: application/octet-stream selects.")
        .failsWith(QUEUE_EMPTY);
  }

  private static Description settles(String id, String summary) {
    return command(id, 200, summary)
        .reads(Schemas.json("Receipts"), true)
        .returns(Schemas.json("CheckedReceipts"))
        .failsWith(RECEIPT_STALE);
  }
}
