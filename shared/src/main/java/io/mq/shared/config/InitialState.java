package io.mq.shared.config;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The term and log of a node before its first start, to reproduce situations such as figures 7 and
 * 8 of the Raft paper.
 *
 * @param term the latest term known to the node, at least that of its last entry
 * @param log from index 1; terms never decrease
 */
public record InitialState(long term, List<Entry> log) {

  /** The maximum number of entries. */
  public static final int MAX_ENTRIES = 10_000;

  /** The highest term. */
  public static final int MAX_TERM = 1_000_000;

  private static final String TERM = "term";
  private static final String LOG = "log";
  private static final String CREATE = "create";
  private static final String PUT = "put";
  private static final String MESSAGE = "message";

  /**
   * A log entry, which creates a topic, puts a message, or does nothing.
   *
   * @param message empty if the entry creates the topic
   */
  public record Entry(long term, Optional<String> topic, Optional<String> message) {

    /** Returns an entry that does nothing, like the first one of a new leader. */
    public static Entry ofTerm(long term) {
      return new Entry(term, Optional.empty(), Optional.empty());
    }
  }

  /**
   * Validates the state.
   *
   * @throws IllegalArgumentException if no Raft node can have this state
   */
  public InitialState {
    log = List.copyOf(log);
    if (log.size() > MAX_ENTRIES) {
      throw new IllegalArgumentException("a log can have at most " + MAX_ENTRIES + " entries");
    }
    long before = 1;
    for (Entry entry : log) {
      if (entry.term() < before) {
        throw new IllegalArgumentException(
            "terms must not decrease; got " + entry.term() + " after " + before);
      }
      before = entry.term();
    }
    if (term < before) {
      throw new IllegalArgumentException(
          "term must be at least that of the last entry, " + before + "; got " + term);
    }
  }

  /** Returns the state as JSON. */
  public String write() {
    return Json.writePretty(fields()) + "\n";
  }

  /** Returns the fields in cluster files. */
  public Map<String, Object> fields() {
    List<Map<String, Object>> entries = new ArrayList<>();
    for (Entry entry : log) {
      Map<String, Object> json = Json.object(TERM, entry.term());
      entry.topic().ifPresent(topic -> json.put(entry.message().isPresent() ? PUT : CREATE, topic));
      entry.message().ifPresent(message -> json.put(MESSAGE, message));
      entries.add(json);
    }
    return Json.object(TERM, term, LOG, entries);
  }

  /** Parses the output of {@link #write}. */
  public static InitialState parse(String text) throws IOException {
    JsonObject json = Json.parse(text);
    List<Entry> entries = new ArrayList<>();
    for (JsonObject each : json.objects(LOG)) {
      Optional<String> topic = Optional.ofNullable(each.text(each.has(PUT) ? PUT : CREATE, null));
      entries.add(
          new Entry(each.number(TERM), topic, Optional.ofNullable(each.text(MESSAGE, null))));
    }
    try {
      return new InitialState(json.number(TERM), entries);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Reads {@code term} and {@code log} of a node in a cluster file. */
  public static Optional<InitialState> read(ConfigValue node) throws ConfigException {
    Optional<ConfigValue> term = node.field(TERM);
    Optional<ConfigValue> log = node.field(LOG);
    if (term.isEmpty() && log.isEmpty()) {
      return Optional.empty();
    }
    List<Entry> entries = new ArrayList<>();
    if (log.isPresent()) {
      for (ConfigValue element : log.get().elements()) {
        entries.add(entry(element));
      }
    }
    long last = entries.isEmpty() ? 1 : entries.getLast().term();
    long latest = term.isPresent() ? term.get().number(1, MAX_TERM) : last;
    try {
      return Optional.of(new InitialState(latest, entries));
    } catch (IllegalArgumentException e) {
      throw new ConfigException(log.or(() -> term).orElseThrow().place() + e.getMessage());
    }
  }

  private static Entry entry(ConfigValue element) throws ConfigException {
    if (element.wholeNumber().isPresent()) {
      return Entry.ofTerm(element.number(1, MAX_TERM));
    }
    Optional<ConfigValue> term = element.field(TERM);
    Optional<ConfigValue> create = element.field(CREATE);
    Optional<ConfigValue> put = element.field(PUT);
    Optional<ConfigValue> message = element.field(MESSAGE);
    if (term.isEmpty()
        || (create.isPresent() && put.isPresent())
        || put.isPresent() != message.isPresent()) {
      throw element.wrong("expected a term, or term with create, or term with put and message");
    }
    Optional<ConfigValue> topic = create.or(() -> put);
    return new Entry(
        term.get().number(1, MAX_TERM),
        topic.isPresent() ? Optional.of(topic.get().scalar()) : Optional.empty(),
        message.isPresent() ? Optional.of(message.get().scalar()) : Optional.empty());
  }
}
