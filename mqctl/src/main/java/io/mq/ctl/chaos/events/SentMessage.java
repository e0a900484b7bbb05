package io.mq.ctl.chaos.events;

import io.mq.ctl.support.Excerpt;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A message between nodes, clients and services, from {@code messages.jsonl}.
 *
 * @param delayNanos by which a fault has delayed it
 * @param term of the sender, 0 if the message has none
 * @param isError whether it is an error
 * @param content all other fields, shortened, for people
 */
public record SentMessage(
    long nanos,
    long delayNanos,
    boolean isLost,
    String from,
    String to,
    String type,
    long term,
    boolean isError,
    String content) {

  private static final int MAX_CONTENT = 240;

  /** They only connect requests and answers, which the picture does. */
  private static final List<String> HIDDEN = List.of("type", "msg_id", "in_reply_to");

  /**
   * Reads a line.
   *
   * @param startNanos the beginning of the run in the file's time
   * @param names the names of clients that have others in the history
   */
  public static SentMessage read(JsonObject line, long startNanos, Map<String, String> names)
      throws JsonException {
    JsonObject message = line.object("message");
    JsonObject body = message.object("body");
    String type = body.text("type", "?");
    List<String> fields = new ArrayList<>();
    body.fields()
        .forEach((name, value) -> {
          if (!HIDDEN.contains(name)) {
            fields.add(
                name.replace('_', ' ')
                    + " "
                    + (value instanceof String ? value : Json.write(value)));
          }
        });
    String content = String.join(", ", fields);
    String from = message.text("src");
    String to = message.text("dest");
    return new SentMessage(
        line.number("time") - startNanos,
        line.number("delay_ms", 0) * 1_000_000,
        line.truth("lost", false),
        names.getOrDefault(from, from),
        names.getOrDefault(to, to),
        type,
        body.number("term", 0),
        type.equals("error"),
        Excerpt.of(content, MAX_CONTENT));
  }

  /** Returns a sentence such as {@code n1 to n2: append_entries, term 3}. */
  public String says() {
    return from
        + " to "
        + to
        + ": "
        + type
        + (content.isEmpty() ? "" : ", " + content)
        + (isLost ? " (lost)" : "");
  }
}
