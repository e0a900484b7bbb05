package io.mq.node.server.api;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.server.auth.Caller;
import io.mq.node.server.auth.DeniedException;
import io.mq.node.server.http.ApiException;
import io.mq.shared.config.Right;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The kinds of operations in a batch, and how to parse them. */
enum BatchOperation {
  PUT("", Right.PRODUCE, "messages", "messagesBase64"),
  TAKE("/take", Right.CONSUME, "max", "waitMillis"),
  LEASE("/lease", Right.CONSUME, "max", "waitMillis", "leaseMillis", "aheadBytes", "perGroup"),
  ACKNOWLEDGE("/acknowledge", Right.CONSUME, "receipts"),
  RETURN("/return", Right.CONSUME, "receipts"),
  EXTEND("/extend", Right.CONSUME, "receipts", "leaseMillis", "handling");

  private static final List<BatchOperation> ALL = List.of(values());

  private final String word = name().toLowerCase(Locale.ROOT);
  private final String path;
  private final Right right;

  @SuppressWarnings("ImmutableEnumChecker") // Stream.toList is unmodifiable.
  private final List<String> fields;

  BatchOperation(String suffix, Right right, String... own) {
    this.path = "/v1/topics/{topic}/messages" + suffix;
    this.right = right;
    this.fields =
        Stream.concat(Stream.of("op", "topic", "session", "sequence", "confirmed"), Stream.of(own))
            .toList();
  }

  /** Returns the values of the field {@code op}. */
  static List<String> words() {
    return ALL.stream().map(kind -> kind.word).toList();
  }

  /** Returns the kind of an operation. */
  static BatchOperation of(JsonObject json) throws JsonException {
    String word = json.text("op");
    for (BatchOperation kind : ALL) {
      if (kind.word.equals(word)) {
        return kind;
      }
    }
    throw json.wrong("op", "one of " + String.join(", ", words()));
  }

  /** Returns the path of the route that does the same in a request of its own. */
  String path() {
    return path;
  }

  /** Returns the command of an operation, if the caller has the right to it. */
  Command parse(JsonObject json, Caller caller, boolean onlyText)
      throws ApiException, JsonException, DeniedException {
    String topic = Requests.topic(json.text("topic"));
    caller.require(right, topic);
    KnownNames.only(json, fields);
    TopicCommand command =
        switch (this) {
          case PUT -> new Command.Put(topic, Requests.messages(json));
          case TAKE -> new Command.Get(topic, LeaseFields.of(withoutWait(json)).max(), onlyText);
          case LEASE -> LeaseFields.of(withoutWait(json)).lease(topic);
          case ACKNOWLEDGE -> new Command.Acknowledge(topic, Requests.receipts(json));
          case RETURN -> new Command.Return(topic, Requests.receipts(json));
          case EXTEND ->
              new Command.Extend(
                  topic,
                  Requests.receipts(json),
                  json.number("leaseMillis", 0, V1Routes.MAX_LEASE_MILLIS),
                  LeaseFields.handling(json.has("handling") ? json.text("handling") : null));
        };
    return inSession(json, caller, command);
  }

  private static JsonObject withoutWait(JsonObject json) throws JsonException {
    if (json.has("waitMillis") && json.number("waitMillis") != 0) {
      throw ApiException.badRequest(
          "an operation of a batch cannot wait for messages; send it in a request of its own");
    }
    return json;
  }

  private static Command inSession(JsonObject json, Caller caller, TopicCommand command)
      throws JsonException {
    if (!json.has("session") && !json.has("sequence") && !json.has("confirmed")) {
      return command;
    }
    long session = caller.sessionId(json.number("session", 1, Long.MAX_VALUE));
    long sequence = json.number("sequence", 1, Long.MAX_VALUE);
    long oldest = Math.max(0, sequence - Command.InSession.WINDOW);
    long confirmed = json.has("confirmed") ? json.number("confirmed", oldest, sequence - 1) : 0;
    return new Command.InSession(session, sequence, confirmed, Long.MAX_VALUE, command);
  }
}
