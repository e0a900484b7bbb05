package io.mq.node.server.sqs;

import io.mq.node.queue.command.XmlText;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonLimits;
import io.mq.shared.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The attributes of a queue that are checked, stored as texts and returned. Stateless. */
final class StoredAttributes {
  static final String REDRIVE_ALLOW_POLICY = "RedriveAllowPolicy";
  static final String THROUGHPUT_LIMIT = "FifoThroughputLimit";
  static final String SQS_ENCRYPTION = "SqsManagedSseEnabled";
  private static final String KEY = "KmsMasterKeyId";
  private static final String KEY_REUSE = "KmsDataKeyReusePeriodSeconds";
  private static final String DEFAULT_KEY_REUSE = "300";
  private static final int MAX_SOURCE_QUEUES = 10;

  static final Set<String> NAMES =
      Set.of(
          QueueAttributes.DEDUPLICATION_SCOPE,
          THROUGHPUT_LIMIT,
          KEY_REUSE,
          KEY,
          QueueAttributes.POLICY,
          REDRIVE_ALLOW_POLICY,
          SQS_ENCRYPTION);

  private StoredAttributes() {}

  /** Returns true if AWS accepts a value, which is not empty. */
  static boolean isValid(String attribute, String value) {
    return switch (attribute) {
      case QueueAttributes.DEDUPLICATION_SCOPE -> value.matches("queue|messageGroup");
      case THROUGHPUT_LIMIT -> value.matches("perQueue|perMessageGroupId");
      case SQS_ENCRYPTION -> value.matches("(?i)true|false");
      case KEY_REUSE ->
          value.matches("[0-9]{1,5}")
              && Integer.parseInt(value) >= 60
              && Integer.parseInt(value) <= 86_400;
      case QueueAttributes.POLICY -> parse(value).isPresent();
      case REDRIVE_ALLOW_POLICY -> parse(value).filter(StoredAttributes::isAllowPolicy).isPresent();
      default -> XmlText.isValid(value);
    };
  }

  static Optional<JsonObject> parse(String json) {
    try {
      return Optional.of(Json.parse(json, new JsonLimits(Parameters.MAX_VALUES)));
    } catch (JsonException e) {
      return Optional.empty();
    }
  }

  private static boolean isAllowPolicy(JsonObject policy) {
    int sources = sourceArns(policy).size();
    return switch (policy.text("redrivePermission", "")) {
      case "allowAll", "denyAll" -> sources == 0;
      case "byQueue" -> sources >= 1 && sources <= MAX_SOURCE_QUEUES;
      default -> false;
    };
  }

  private static List<?> sourceArns(JsonObject policy) {
    return policy.fields().get("sourceQueueArns") instanceof List<?> arns ? arns : List.of();
  }

  /** Returns true if a queue lets another one use it for dead letters. */
  static boolean allowsDeadLetters(Queue target, String source) {
    return Optional.ofNullable(target.topic().settings().attributes().get(REDRIVE_ALLOW_POLICY))
        .flatMap(StoredAttributes::parse)
        .filter(StoredAttributes::isAllowPolicy)
        .map(policy ->
            policy.text("redrivePermission", "").equals("allowAll")
                || sourceArns(policy).stream()
                    .anyMatch(arn -> String.valueOf(arn).endsWith(":" + source)))
        .orElse(true);
  }

  /** Applies the rules that involve several attributes, after {@code changes} were stored. */
  static void reconcile(Map<String, String> texts, Map<String, String> changes)
      throws SqsException {
    boolean setsKey = !changes.getOrDefault(KEY, "").isEmpty();
    boolean setsOwnKey = changes.getOrDefault(SQS_ENCRYPTION, "").equalsIgnoreCase("true");
    if (setsKey && setsOwnKey) {
      throw new SqsException(
          SqsError.INVALID_ATTRIBUTE_NAME,
          "You can use one type of server-side encryption (SSE) at one time. You can either enable"
              + " KMS SSE or SQS SSE.");
    }
    if (setsKey) {
      texts.remove(SQS_ENCRYPTION);
      texts.putIfAbsent(KEY_REUSE, DEFAULT_KEY_REUSE);
    } else if (setsOwnKey) {
      texts.remove(KEY);
    }
    if (!texts.containsKey(KEY) && (setsOwnKey || changes.containsKey(KEY))) {
      texts.remove(KEY_REUSE, DEFAULT_KEY_REUSE);
    }
    boolean changesLimit =
        changes.containsKey(THROUGHPUT_LIMIT)
            || changes.containsKey(QueueAttributes.DEDUPLICATION_SCOPE);
    if (changesLimit
        && "perMessageGroupId".equals(texts.get(THROUGHPUT_LIMIT))
        && !"messageGroup".equals(texts.get(QueueAttributes.DEDUPLICATION_SCOPE))) {
      throw new SqsException(
          SqsError.INVALID_ATTRIBUTE_VALUE,
          "Invalid value for the parameter FifoThroughputLimit. Reason: perMessageGroupId requires"
              + " the DeduplicationScope messageGroup.");
    }
  }
}
