package io.mq.node.replica.snapshot;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.queue.command.Message;
import io.mq.node.raft.Entry;
import io.mq.node.raft.RaftCore;
import io.mq.shared.id.LogIndex;
import io.mq.shared.journal.JournalEvent.Cell;
import java.util.List;

/**
 * Some entries of a replica's log.
 *
 * @param after the index before the first of them
 */
public record LogExcerpt(LogIndex after, List<Entry> entries) {

  private static final int MAX_TEXT = 40;

  /** Returns up to {@code max} entries after an index, or after those that only a snapshot has. */
  public static LogExcerpt of(RaftCore core, LogIndex after, int max) {
    LogIndex start = LogIndex.max(after, core.logStart());
    return new LogExcerpt(start, core.entriesFrom(start.next(), max));
  }

  /**
   * An entry as the admin API shows it: a {@link Cell} and more.
   *
   * @param topic null if the entry concerns none
   * @param count the number of messages of a put
   * @param truncated whether {@code text} is only the beginning
   * @param binary whether the first message of a put is not UTF-8
   */
  public record Summary(
      long term,
      String kind,
      String text,
      String topic,
      int count,
      boolean truncated,
      boolean binary) {}

  /** Describes the first entries, with only the beginning of long messages. */
  public List<Summary> summaries(int max) {
    return entries.stream().limit(max).map(LogExcerpt::summary).toList();
  }

  /** Returns true if one of the entries puts exactly this message, alone or among others. */
  public boolean puts(String text) {
    Body wanted = Body.of(text);
    return entries.stream()
        .filter(entry -> entry.kind() == Entry.Kind.COMMAND)
        .anyMatch(entry ->
            CommandCodec.decode(entry.payload()).bare() instanceof Command.Put put
                && put.messages().stream().map(Message::body).anyMatch(wanted::equals));
  }

  private static Summary summary(Entry entry) {
    if (entry.kind() != Entry.Kind.COMMAND) {
      return summary(cell(entry), null, List.of());
    }
    Command command = CommandCodec.decode(entry.payload());
    return summary(
        cell(entry.term().value(), command),
        command.affectedTopic().orElse(null),
        command.bare() instanceof Command.Put put ? put.messages() : List.of());
  }

  private static Summary summary(Cell cell, String topic, List<Message> messages) {
    String text = cell.text();
    int end = Math.min(text.length(), MAX_TEXT);
    if (end > 0 && Character.isHighSurrogate(text.charAt(end - 1))) {
      end--;
    }
    return new Summary(
        cell.term(),
        cell.kind(),
        text.substring(0, end),
        topic,
        messages.size(),
        end < text.length(),
        !messages.isEmpty() && !Body.of(text).equals(messages.getFirst().body()));
  }

  /** Returns how a log entry is drawn. */
  public static Cell cell(Entry entry) {
    long term = entry.term().value();
    return switch (entry.kind()) {
      case NO_OP -> new Cell(term, "term", "");
      case CONFIGURATION -> new Cell(term, "note", "new members");
      case COMMAND -> cell(term, CommandCodec.decode(entry.payload()));
    };
  }

  /** Returns how a command is drawn. */
  public static Cell cell(long term, Command command) {
    return switch (command) {
      case Command.InSession _, Command.RetriablePut _, Command.Once _ ->
          cell(term, command.bare());
      // The slices of a backlog are puts without messages.
      case Command.Put put when put.messages().isEmpty() -> new Cell(term, "note", put.describe());
      case Command.Put put -> new Cell(term, "put", put.messages().getFirst().body().text());
      case Command.Get _, Command.Lease _ -> new Cell(term, "get", "");
      case Command.CreateTopic _,
          Command.ChangeSettings _,
          Command.DeleteTopic _,
          Command.Acknowledge _,
          Command.Return _,
          Command.Extend _,
          Command.Mark _,
          Command.Purge _,
          Command.Redrive _,
          Command.RemoveExpired _,
          Command.ChangeFormat _,
          Command.OpenSession _,
          Command.CloseSession _ ->
          new Cell(term, "note", command.describe());
    };
  }
}
