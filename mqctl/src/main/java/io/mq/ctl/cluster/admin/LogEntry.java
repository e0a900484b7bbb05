package io.mq.ctl.cluster.admin;

import io.mq.shared.journal.JournalEvent.Cell;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.Optional;

/**
 * An entry of a node's Raft log.
 *
 * @param topic empty if the entry concerns none
 * @param message empty unless the entry is a put with messages
 */
public record LogEntry(Cell cell, Optional<String> topic, Optional<Message> message) {

  /** Where nodes cut a message. */
  public static final int MAX_TEXT = 40;

  /**
   * The first message of a put.
   *
   * @param truncated whether the text is only its beginning
   * @param binary whether it is not UTF-8
   * @param count the number of messages of the put
   */
  public record Message(String text, boolean truncated, boolean binary, long count) {}

  /** Reads an entry as a node describes it. */
  public static LogEntry read(JsonObject json) throws JsonException {
    Cell cell = json.as(Cell.class);
    return new LogEntry(
        cell,
        Optional.ofNullable(json.text("topic", null)),
        cell.kind().equals("put") ? Optional.of(json.as(Message.class)) : Optional.empty());
  }

  /** Returns the term of the leader that appended the entry. */
  public long term() {
    return cell.term();
  }

  /** Returns one word, such as {@code put}. Nodes describe the rarer commands in a few words. */
  public String command() {
    String text = cell.text();
    return switch (cell.kind()) {
      case "term" -> "no-op";
      case "note" ->
          text.startsWith("change to format")
              ? "format"
              : switch (text.split(" ", 2)[0]) {
                case "new" -> "members";
                case "remove" -> "expire";
                case String verb -> verb;
              };
      default -> cell.kind();
    };
  }
}
