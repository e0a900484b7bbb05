package io.mq.node.queue.command;

import io.mq.shared.wire.Formats;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How a topic treats its messages. All times are log times.
 *
 * @param delayMillis time until the first delivery of a message that has no delay of its own
 * @param timeToLiveMillis time after which a message that is not on lease is removed; 0 for never
 * @param leaseMillis duration of leases that ask for none, see {@link Command.Lease}
 * @param deadLetters where messages go that no consumer acknowledges
 * @param ordered whether messages of one group are delivered in order: while one is on lease, the
 *     others wait. Messages without a group form a group, too
 * @param acceptsExpired whether the receipt of an expired lease still acknowledges the message if
 *     it was not delivered again
 * @param source topic whose puts this one gets a copy of
 * @param publishesOnly whether puts go only to the topics that have this one as their source
 * @param deadLettersKeepAge whether the time to live of dead letters in this topic counts from
 *     their put, if the topic that they come from has a time to live too
 * @param faithfulSeed makes the topic reorder and repeat messages unless it is ordered, and wait
 *     after a purge or deletion; 0 for none of that
 * @param attributes free text for the APIs
 */
public record TopicSettings(
    long delayMillis,
    long timeToLiveMillis,
    long leaseMillis,
    Optional<DeadLetters> deadLetters,
    Limits limits,
    boolean ordered,
    Deduplication deduplication,
    boolean acceptsExpired,
    Optional<String> source,
    boolean publishesOnly,
    boolean deadLettersKeepAge,
    long faithfulSeed,
    SortedMap<String, String> attributes) {

  /** The settings of a topic that was created without any. */
  public static final TopicSettings DEFAULT =
      new TopicSettings(
          0,
          0,
          30_000,
          Optional.empty(),
          Limits.NONE,
          false,
          Deduplication.OFF,
          false,
          Optional.empty(),
          false,
          false,
          0,
          Collections.emptySortedMap());

  /**
   * Moves messages to another topic instead of delivering them again.
   *
   * @param topic if it does not exist, messages are delivered again
   * @param afterDeliveries number of leases that a message gets, 1 or more
   */
  public record DeadLetters(String topic, int afterDeliveries) {}

  /**
   * Limits on the messages in a topic, those on lease included.
   *
   * @param messages 0 for unlimited
   * @param bytes 0 for unlimited
   * @param dropsOldest whether a put to a full topic removes the oldest messages that are not on
   *     lease. Otherwise it is refused
   */
  public record Limits(long messages, long bytes, boolean dropsOldest) {
    /** Returns true if a topic may not hold so much. */
    public boolean areExceededBy(long count, long size) {
      return (messages > 0 && count > messages) || (bytes > 0 && size > bytes);
    }

    /** Returns true if a full topic refuses puts. */
    public boolean mayRefuse() {
      return !equals(NONE) && !dropsOldest;
    }

    /** Unlimited. */
    public static final Limits NONE = new Limits(0, 0, false);
  }

  /** Which messages are duplicates of one that was put in the last five minutes. */
  public enum Deduplication {
    /** None. */
    OFF,
    /** Those with the same deduplication id. */
    BY_ID,
    /** Those with the same deduplication id or, if they have none, the same body. */
    BY_CONTENT
  }

  private static final String ATTRIBUTE = "attribute.";
  private static final Feature NEWER_SETTINGS =
      new Feature("deadLettersKeepAge and faithfulSeed", Formats.MESSAGE_TIMES);

  /** Copies the attributes. */
  public TopicSettings {
    attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
  }

  /** Returns a copy with other attributes. */
  public TopicSettings withAttributes(SortedMap<String, String> others) {
    SortedMap<String, String> texts = allTexts();
    others.forEach((name, value) -> texts.put(ATTRIBUTE + name, value));
    return ofTexts(texts);
  }

  /** Returns a copy with one setting changed, by its name and value in {@link #toTexts}. */
  public TopicSettings with(String name, Object value) {
    SortedMap<String, String> texts = toTexts();
    texts.put(name, value.toString());
    return ofTexts(texts);
  }

  /** Returns the newest feature that the settings use. */
  public Feature feature() {
    return deadLettersKeepAge || faithfulSeed != 0 ? NEWER_SETTINGS : Feature.BASE;
  }

  /**
   * Returns the settings that differ from the default as texts, which log entries, snapshots and
   * backups contain.
   */
  public SortedMap<String, String> toTexts() {
    SortedMap<String, String> texts = allTexts();
    texts.entrySet().removeAll(DEFAULT.allTexts().entrySet());
    attributes.forEach((name, value) -> texts.put(ATTRIBUTE + name, value));
    return texts;
  }

  private SortedMap<String, String> allTexts() {
    TreeMap<String, String> texts = new TreeMap<>();
    texts.put("delayMillis", Long.toString(delayMillis));
    texts.put("timeToLiveMillis", Long.toString(timeToLiveMillis));
    texts.put("leaseMillis", Long.toString(leaseMillis));
    texts.put("deadLetterTopic", deadLetters.map(DeadLetters::topic).orElse(""));
    texts.put("maxDeliveries", deadLetters.map(to -> "" + to.afterDeliveries()).orElse("0"));
    texts.put("maxMessages", Long.toString(limits.messages()));
    texts.put("maxBytes", Long.toString(limits.bytes()));
    texts.put("dropsOldest", Boolean.toString(limits.dropsOldest()));
    texts.put("ordered", Boolean.toString(ordered));
    texts.put("deduplication", deduplication.name());
    texts.put("acceptsExpired", Boolean.toString(acceptsExpired));
    texts.put("source", source.orElse(""));
    texts.put("publishesOnly", Boolean.toString(publishesOnly));
    texts.put("deadLettersKeepAge", Boolean.toString(deadLettersKeepAge));
    texts.put("faithfulSeed", Long.toString(faithfulSeed));
    return texts;
  }

  /**
   * Reads what {@link #toTexts} returned.
   *
   * @throws IllegalArgumentException if a text is not a setting
   */
  public static TopicSettings ofTexts(SortedMap<String, String> texts) {
    if (texts.isEmpty()) {
      return DEFAULT;
    }
    SortedMap<String, String> all = DEFAULT.allTexts();
    TreeMap<String, String> attributes = new TreeMap<>();
    texts.forEach((name, value) -> {
      if (name.startsWith(ATTRIBUTE)) {
        attributes.put(name.substring(ATTRIBUTE.length()), value);
      } else if (all.put(name, value) == null) {
        throw new IllegalArgumentException("unknown setting " + name);
      }
    });
    int maxDeliveries = Integer.parseInt(all.get("maxDeliveries"));
    return new TopicSettings(
        Long.parseLong(all.get("delayMillis")),
        Long.parseLong(all.get("timeToLiveMillis")),
        Long.parseLong(all.get("leaseMillis")),
        maxDeliveries == 0
            ? Optional.empty()
            : Optional.of(new DeadLetters(all.get("deadLetterTopic"), maxDeliveries)),
        new Limits(
            Long.parseLong(all.get("maxMessages")),
            Long.parseLong(all.get("maxBytes")),
            all.get("dropsOldest").equals("true")),
        all.get("ordered").equals("true"),
        Deduplication.valueOf(all.get("deduplication")),
        all.get("acceptsExpired").equals("true"),
        Optional.of(all.get("source")).filter(name -> !name.isEmpty()),
        all.get("publishesOnly").equals("true"),
        all.get("deadLettersKeepAge").equals("true"),
        Long.parseLong(all.get("faithfulSeed")),
        attributes);
  }
}
