package io.mq.node.server.sqs;

import io.mq.node.queue.command.TopicSettings;
import io.mq.node.queue.command.TopicSettings.DeadLetters;
import io.mq.node.queue.command.TopicSettings.Deduplication;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonLimits;
import io.mq.shared.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Translates between the attributes of a queue and the settings of its topic. The topic keeps as
 * texts what has no meaning for it.
 */
final class QueueAttributes {

  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

  /** The attribute of a topic with {@link Queue#id}. */
  static final String ID = "QueueId";

  static final String CREATED = "CreatedTimestamp";
  static final String MODIFIED = "LastModifiedTimestamp";
  static final String POLICY = "Policy";
  static final String REDRIVE_POLICY = "RedrivePolicy";

  /** The longest wait of a receive that names none. */
  static final String WAIT = "ReceiveMessageWaitTimeSeconds";

  static final String MAX_BYTES = "MaximumMessageSize";
  static final String BY_CONTENT = "ContentBasedDeduplication";

  static final String DEDUPLICATION_SCOPE = "DeduplicationScope";

  private static final String DELAY = "DelaySeconds";
  private static final String VISIBILITY = "VisibilityTimeout";
  private static final String RETENTION = "MessageRetentionPeriod";
  private static final String FIFO = "FifoQueue";

  /** The most bytes of a message and its attributes, and of a batch. */
  static final int MAX_MESSAGE_BYTES = 1 << 20;

  private static final int MAX_RECEIVES = 1000;
  private static final int DEFAULT_RECEIVES = 10;
  private static final long MILLIS = 1000;

  /** A number with its limits. */
  private record Range(int min, int max, int defaultValue) {}

  private static final Map<String, Range> NUMBERS =
      Map.of(
          DELAY, new Range(0, 900, 0),
          VISIBILITY, new Range(0, 43_200, 30),
          RETENTION, new Range(60, 1_209_600, 345_600),
          MAX_BYTES, new Range(1024, MAX_MESSAGE_BYTES, MAX_MESSAGE_BYTES),
          WAIT, new Range(0, 20, 0));

  private static final Set<String> OF_FIFO_QUEUES =
      Set.of(DEDUPLICATION_SCOPE, StoredAttributes.THROUGHPUT_LIMIT);

  private static final Set<String> COUNTS =
      Set.of(
          "ApproximateNumberOfMessages",
          "ApproximateNumberOfMessagesDelayed",
          "ApproximateNumberOfMessagesNotVisible",
          "QueueArn",
          CREATED,
          MODIFIED);

  private QueueAttributes() {}

  /** Returns the settings of a new queue without any attributes. */
  static TopicSettings defaults(String name, long id) {
    boolean isFifo = Queue.isFifo(name);
    TreeMap<String, String> texts = new TreeMap<>();
    texts.put(ID, Long.toHexString(id));
    return TopicSettings.DEFAULT
        .with("timeToLiveMillis", NUMBERS.get(RETENTION).defaultValue() * MILLIS)
        .with("leaseMillis", NUMBERS.get(VISIBILITY).defaultValue() * MILLIS)
        .with("ordered", isFifo)
        // Standard queues have ids, too: they make repeated requests take effect once.
        .with("deduplication", Deduplication.BY_ID)
        .with("acceptsExpired", !isFifo)
        .with("deadLettersKeepAge", !isFifo)
        .withAttributes(texts);
  }

  /** Returns the settings with some attributes changed; empty values reset them. */
  static TopicSettings change(String name, TopicSettings before, Map<String, String> changes)
      throws SqsException {
    long delayMillis = before.delayMillis();
    long timeToLiveMillis = before.timeToLiveMillis();
    long leaseMillis = before.leaseMillis();
    Optional<DeadLetters> deadLetters = before.deadLetters();
    Deduplication deduplication = before.deduplication();
    TreeMap<String, String> texts = new TreeMap<>(before.attributes());
    for (Map.Entry<String, String> change : changes.entrySet()) {
      String attribute = change.getKey();
      String value = change.getValue();
      switch (attribute) {
        case DELAY -> delayMillis = number(attribute, value) * MILLIS;
        case RETENTION -> timeToLiveMillis = number(attribute, value) * MILLIS;
        case VISIBILITY -> leaseMillis = number(attribute, value) * MILLIS;
        case MAX_BYTES, WAIT -> texts.put(attribute, Long.toString(number(attribute, value)));
        case REDRIVE_POLICY -> {
          deadLetters = deadLetters(value);
          texts.compute(attribute, (_, _) -> value.isEmpty() ? null : value);
        }
        case FIFO -> requireSameType(name, value);
        case BY_CONTENT -> {
          requireFifo(name, attribute);
          deduplication = truth(attribute, value) ? Deduplication.BY_CONTENT : Deduplication.BY_ID;
        }
        default -> store(name, attribute, value, texts);
      }
    }
    StoredAttributes.reconcile(texts, changes);
    return new TopicSettings(
        delayMillis,
        timeToLiveMillis,
        leaseMillis,
        deadLetters,
        before.limits(),
        before.ordered(),
        deduplication,
        before.acceptsExpired(),
        before.source(),
        before.publishesOnly(),
        before.deadLettersKeepAge(),
        before.faithfulSeed(),
        texts);
  }

  private static void requireSameType(String queue, String isFifo) throws SqsException {
    requireFifo(queue, FIFO);
    if (!truth(FIFO, isFifo)) {
      throw new SqsException(
          SqsError.INVALID_ATTRIBUTE_VALUE,
          "Invalid value for the parameter FifoQueue. Reason: Modifying queue type is not"
              + " supported.");
    }
  }

  /** Checks one of the {@link StoredAttributes}, and puts it into the texts of the topic. */
  private static void store(String queue, String attribute, String value, Map<String, String> texts)
      throws SqsException {
    if (!StoredAttributes.NAMES.contains(attribute)) {
      throw unknown(attribute);
    }
    if (!Queue.isFifo(queue) && OF_FIFO_QUEUES.contains(attribute)) {
      throw new SqsException(
          SqsError.INVALID_ATTRIBUTE_NAME,
          "You can specify the " + attribute + " only when FifoQueue is set to true.");
    }
    if (value.isEmpty()) {
      texts.remove(attribute);
    } else if (StoredAttributes.isValid(attribute, value)) {
      texts.put(attribute, value);
    } else {
      throw invalid(attribute);
    }
  }

  private static void requireFifo(String queue, String attribute) throws SqsException {
    if (!Queue.isFifo(queue)) {
      throw unknown(attribute);
    }
  }

  private static SqsException unknown(String attribute) {
    return new SqsException(
        SqsError.INVALID_ATTRIBUTE_NAME, "Unknown Attribute " + attribute + ".");
  }

  private static SqsException invalid(String attribute) {
    return new SqsException(
        SqsError.INVALID_ATTRIBUTE_VALUE, "Invalid value for the parameter " + attribute + ".");
  }

  private static long number(String attribute, String value) throws SqsException {
    Range range = NUMBERS.get(attribute);
    if (value.isEmpty()) {
      return range.defaultValue();
    }
    if (!value.matches("[0-9]{1,9}")
        || Integer.parseInt(value) < range.min()
        || Integer.parseInt(value) > range.max()) {
      throw invalid(attribute);
    }
    return Integer.parseInt(value);
  }

  private static boolean truth(String attribute, String value) throws SqsException {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false", "" -> false;
      default -> throw invalid(attribute);
    };
  }

  private static Optional<DeadLetters> deadLetters(String policy) throws SqsException {
    if (policy.isEmpty()) {
      return Optional.empty();
    }
    try {
      JsonObject json = Json.parse(policy, new JsonLimits(Parameters.MAX_VALUES));
      Object receives = json.fields().get("maxReceiveCount");
      int count = receives == null ? DEFAULT_RECEIVES : Integer.parseInt(receives.toString());
      if (count >= 1 && count <= MAX_RECEIVES) {
        return Optional.of(
            new DeadLetters(Queue.nameInArn(json.text("deadLetterTargetArn")), count));
      }
    } catch (JsonException | NumberFormatException e) {
      // Reported below.
    }
    throw SqsException.invalid(
        REDRIVE_POLICY,
        policy,
        "Expected deadLetterTargetArn, and optionally maxReceiveCount from 1 to "
            + MAX_RECEIVES
            + ".");
  }

  /** Returns all attributes of a queue. */
  static Map<String, String> all(Request request, Queue queue) {
    TopicSettings settings = queue.topic().settings();
    Map<String, String> all = new LinkedHashMap<>();
    all.put("QueueArn", request.arn(queue.name()));
    all.put("ApproximateNumberOfMessages", Long.toString(queue.topic().ready()));
    all.put("ApproximateNumberOfMessagesNotVisible", Long.toString(queue.topic().leased()));
    all.put("ApproximateNumberOfMessagesDelayed", Long.toString(queue.topic().delayed()));
    all.put(CREATED, settings.attributes().getOrDefault(CREATED, "0"));
    all.put(MODIFIED, settings.attributes().getOrDefault(MODIFIED, all.get(CREATED)));
    all.put(VISIBILITY, Long.toString(settings.leaseMillis() / MILLIS));
    all.put(DELAY, Long.toString(settings.delayMillis() / MILLIS));
    long retention = settings.timeToLiveMillis() / MILLIS;
    all.put(RETENTION, Long.toString(retention == 0 ? NUMBERS.get(RETENTION).max() : retention));
    all.put(MAX_BYTES, Integer.toString(stored(settings, MAX_BYTES)));
    all.put(WAIT, Integer.toString(stored(settings, WAIT)));
    if (queue.isFifo() && !queue.cannotBeFifo()) {
      all.put(FIFO, "true");
      boolean byContent = settings.deduplication() == Deduplication.BY_CONTENT;
      all.put(BY_CONTENT, Boolean.toString(byContent));
      all.put(DEDUPLICATION_SCOPE, "queue");
      all.put(StoredAttributes.THROUGHPUT_LIMIT, "perQueue");
    }
    all.put(StoredAttributes.SQS_ENCRYPTION, "false");
    settings
        .deadLetters()
        .ifPresent(rule -> all.put(REDRIVE_POLICY, redrivePolicy(request, rule, settings)));
    StoredAttributes.NAMES.forEach(name ->
        Optional.ofNullable(settings.attributes().get(name))
            .ifPresent(value -> all.put(name, value)));
    return all;
  }

  /** Returns the text that was set, unless another API has changed the rule since. */
  private static String redrivePolicy(Request request, DeadLetters rule, TopicSettings settings) {
    String set = settings.attributes().getOrDefault(REDRIVE_POLICY, "");
    try {
      if (deadLetters(set).equals(Optional.of(rule))) {
        return set;
      }
    } catch (SqsException e) {
      // Another API has overwritten the text.
    }
    return Json.write(
        Json.object(
            "deadLetterTargetArn",
            request.arn(rule.topic()),
            "maxReceiveCount",
            rule.afterDeliveries()));
  }

  /** Returns a number that only SQS uses. */
  static int stored(TopicSettings settings, String attribute) {
    String value = settings.attributes().get(attribute);
    return value == null || !NUMBER.matcher(value).matches()
        ? NUMBERS.get(attribute).defaultValue()
        : Integer.parseInt(value);
  }

  /** Rejects names of attributes that no queue has. */
  static void requireKnown(String attribute) throws SqsException {
    if (!NUMBERS.containsKey(attribute)
        && !StoredAttributes.NAMES.contains(attribute)
        && !COUNTS.contains(attribute)
        && !Set.of("All", FIFO, BY_CONTENT, REDRIVE_POLICY).contains(attribute)) {
      throw unknown(attribute);
    }
  }
}
