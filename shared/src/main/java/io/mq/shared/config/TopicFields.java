package io.mq.shared.config;

import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings of a topic as the API and cluster files write them: their names, defaults, ranges
 * and rules. Nodes and mqctl share this table, so that mqctl refuses a file before a node would
 * refuse a part of it.
 */
public final class TopicFields {

  public static final String DELAY = "delayMillis";
  public static final String TIME_TO_LIVE = "timeToLiveMillis";
  public static final String LEASE = "leaseMillis";
  public static final String DEAD_LETTER_TOPIC = "deadLetterTopic";
  public static final String MAX_DELIVERIES = "maxDeliveries";
  public static final String MAX_MESSAGES = "maxMessages";
  public static final String MAX_BYTES = "maxBytes";
  public static final String DROPS_OLDEST = "dropsOldest";
  public static final String ORDERED = "ordered";
  public static final String DEDUPLICATION = "deduplication";
  public static final String ACCEPTS_EXPIRED = "acceptsExpired";
  public static final String SOURCE = "source";
  public static final String PUBLISHES_ONLY = "publishesOnly";
  public static final String KEEP_AGE = "deadLettersKeepAge";
  public static final String FAITHFUL_SEED = "faithfulSeed";
  public static final String ATTRIBUTES = "attributes";

  public static final int MAX_NAME_BYTES = 249;
  public static final int MAX_ATTRIBUTE_CHARS = 65_536;
  public static final long MAX_DELAY_MILLIS = 86_400_000;
  public static final long MIN_LEASE_MILLIS = 100;
  public static final long MAX_LEASE_MILLIS = 43_200_000;

  @FunctionalInterface
  private interface Reader {
    /** Returns the new value of a setting that is in {@code changes}, and is not null. */
    Object read(JsonObject changes, Object before) throws JsonException;
  }

  private record Setting(String name, Object byDefault, Reader reader) {}

  private static final List<Setting> ALL =
      List.of(
          number(DELAY, 0, MAX_DELAY_MILLIS, 0),
          number(TIME_TO_LIVE, 0, Long.MAX_VALUE / 2, 0),
          number(LEASE, MIN_LEASE_MILLIS, MAX_LEASE_MILLIS, 30_000),
          otherTopic(DEAD_LETTER_TOPIC),
          number(MAX_DELIVERIES, 1, 1_000, 5),
          number(MAX_MESSAGES, 0, Long.MAX_VALUE, 0),
          number(MAX_BYTES, 0, Long.MAX_VALUE, 0),
          flag(DROPS_OLDEST),
          flag(ORDERED),
          new Setting(DEDUPLICATION, "off", (changes, _) -> deduplication(changes)),
          flag(ACCEPTS_EXPIRED),
          otherTopic(SOURCE),
          flag(PUBLISHES_ONLY),
          flag(KEEP_AGE),
          number(FAITHFUL_SEED, 0, Long.MAX_VALUE, 0),
          new Setting(ATTRIBUTES, Map.of(), TopicFields::attributes));

  public static final List<String> NAMES = ALL.stream().map(Setting::name).toList();

  private TopicFields() {}

  /** Returns the value of a setting in a topic that was created without it. */
  public static Object byDefault(String name) {
    return ALL.get(NAMES.indexOf(name)).byDefault();
  }

  /**
   * Returns all settings after a change. As in a JSON merge patch, null restores the default.
   *
   * @param before may lack the settings that have their defaults
   * @param changes has only known names
   * @throws JsonException if a value is invalid, or would have no effect
   */
  public static JsonObject changed(Map<String, Object> before, JsonObject changes)
      throws JsonException {
    Map<String, Object> after = new LinkedHashMap<>();
    for (Setting setting : ALL) {
      Object value = before.getOrDefault(setting.name(), setting.byDefault());
      if (changes.has(setting.name())) {
        value = setting.reader().read(changes, value);
      } else if (changes.fields().containsKey(setting.name())) {
        value = setting.byDefault();
      }
      after.put(setting.name(), value);
    }
    JsonObject settings = new JsonObject(after);
    requireEffect(changes, settings);
    return settings;
  }

  /** Checks the type and the range of one setting. */
  public static void checkValue(String name, Object value) throws JsonException {
    Setting setting = ALL.get(NAMES.indexOf(name));
    var _ = setting.reader().read(new JsonObject(Map.of(name, value)), setting.byDefault());
  }

  /** Returns true if no consumer could get a message, whose time to live counts from its put. */
  public static boolean expiresWithin(long delayMillis, long timeToLiveMillis) {
    return timeToLiveMillis > 0 && timeToLiveMillis <= delayMillis;
  }

  /** Checks only what a change turns on, so that the other settings can change in any order. */
  private static void requireEffect(JsonObject changes, JsonObject after) throws JsonException {
    if (changes.has(MAX_DELIVERIES) && after.text(DEAD_LETTER_TOPIC).isEmpty()) {
      throw new JsonException(MAX_DELIVERIES + " requires " + DEAD_LETTER_TOPIC);
    }
    boolean isUnlimited = after.number(MAX_MESSAGES) == 0 && after.number(MAX_BYTES) == 0;
    if (changes.truth(DROPS_OLDEST, false) && isUnlimited) {
      throw new JsonException(DROPS_OLDEST + " requires " + MAX_MESSAGES + " or " + MAX_BYTES);
    }
    if (changes.truth(KEEP_AGE, false) && after.number(TIME_TO_LIVE) == 0) {
      throw new JsonException(KEEP_AGE + " requires " + TIME_TO_LIVE);
    }
    if (changes.truth(ACCEPTS_EXPIRED, false) && after.truth(ORDERED, false)) {
      throw new JsonException(ACCEPTS_EXPIRED + " has no effect on an ordered topic; leave it out");
    }
    if ((changes.has(DELAY) || changes.has(TIME_TO_LIVE))
        && expiresWithin(after.number(DELAY), after.number(TIME_TO_LIVE))) {
      throw new JsonException(
          "every message would expire before its delay ends; make %s longer than %s"
              .formatted(TIME_TO_LIVE, DELAY));
    }
    boolean dropsCopies = !after.text(SOURCE).isEmpty() && after.truth(PUBLISHES_ONLY, false);
    if ((changes.has(SOURCE) || changes.has(PUBLISHES_ONLY)) && dropsCopies) {
      throw new JsonException(
          "a topic with publishesOnly would drop the copies from its source, because copies are not"
              + " copied again; choose one of the two settings");
    }
  }

  private static Setting number(String name, long min, long max, long byDefault) {
    return new Setting(name, byDefault, (changes, _) -> changes.number(name, min, max));
  }

  private static Setting flag(String name) {
    return new Setting(
        name,
        false,
        (changes, _) -> {
          if (changes.fields().get(name) instanceof Boolean value) {
            return value;
          }
          throw changes.wrong(name, "true or false");
        });
  }

  /** The empty name stands for no topic. */
  private static Setting otherTopic(String name) {
    return new Setting(name, "", (changes, _) -> changes.text(name));
  }

  private static String deduplication(JsonObject changes) throws JsonException {
    String rule = changes.text(DEDUPLICATION);
    if (!List.of("off", "by_id", "by_content").contains(rule)) {
      throw changes.wrong(DEDUPLICATION, "off, by_id or by_content");
    }
    return rule;
  }

  /** Changes single attributes; null removes one. */
  private static Object attributes(JsonObject changes, Object before) throws JsonException {
    Map<Object, Object> attributes = new TreeMap<>((Map<?, ?>) before);
    JsonObject texts = changes.object(ATTRIBUTES);
    for (String name : texts.fields().keySet()) {
      if (texts.has(name)) {
        attributes.put(name, texts.text(name));
      } else {
        attributes.remove(name);
      }
    }
    checkSize(attributes);
    return attributes;
  }

  /** Checks the size of attributes, which each snapshot and each list of topics contains. */
  private static void checkSize(Map<?, ?> attributes) throws JsonException {
    int chars = attributes.isEmpty() ? 0 : attributes.toString().length();
    if (chars > MAX_ATTRIBUTE_CHARS) {
      throw new JsonException(
          "the attributes of a topic may have %d characters together; these have %d"
              .formatted(MAX_ATTRIBUTE_CHARS, chars));
    }
  }
}
