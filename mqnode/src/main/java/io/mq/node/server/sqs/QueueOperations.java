package io.mq.node.server.sqs;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.queue.command.XmlText;
import io.mq.node.server.api.IndirectRights;
import io.mq.node.server.http.ApiException;
import io.mq.shared.wire.ErrorCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/** Creates, lists, changes and deletes queues. */
record QueueOperations(Queues queues) {

  private static final int MAX_LISTED = 1000;
  private static final int MAX_TAGS = 50;
  private static final int MAX_TAG_KEY = 128;
  private static final int MAX_TAG_VALUE = 256;
  private static final String TAG = "Tag:";

  /** Sets {@link TopicSettings#faithfulSeed}. A tag, so that the same code runs on AWS. */
  private static final String FAITHFUL_TAG = TAG + "mq-faithful-seed";

  /** The attribute of a topic with the id of the request that last changed its permissions. */
  private static final String PERMISSION_REQUEST = "PermissionRequest";

  /** Returns the name of the queue in a request that has no URL for it yet. */
  static String nameParameter(Request request) throws SqsException {
    return request.parameters().requiredText("QueueName");
  }

  Map<String, Object> create(Request request) throws SqsException, ApiException {
    Parameters parameters = request.parameters();
    String name = parameters.text("QueueName").orElse("");
    if (!Queue.isName(name)) {
      throw new SqsException(
          SqsError.INVALID_PARAMETER,
          "Can only include alphanumeric characters, hyphens, or underscores. 1 to 80 in length");
    }
    Map<String, String> attributes = parameters.textMap("Attributes");
    boolean isFifo = attributes.getOrDefault("FifoQueue", "").equalsIgnoreCase("true");
    if (isFifo != Queue.isFifo(name)) {
      throw new SqsException(
          SqsError.INVALID_PARAMETER,
          isFifo
              ? "The name of a FIFO queue can only include alphanumeric characters, hyphens, or"
                  + " underscores, must end with .fifo suffix and be 1 to 80 in length"
              : "The name " + name + " ends with .fifo, so the attribute FifoQueue must be true.");
    }
    Optional<Queue> existing = queues.find(name);
    if (existing.isPresent()) {
      requireSame(request, existing.get(), attributes);
    } else {
      TopicSettings defaults =
          QueueAttributes.defaults(name, ThreadLocalRandom.current().nextLong());
      TopicSettings settings = changed(request, name, defaults, attributes);
      TreeMap<String, String> texts = new TreeMap<>(settings.attributes());
      texts.put(QueueAttributes.CREATED, now());
      texts.put(QueueAttributes.MODIFIED, now());
      // Older SDKs send the parameter as Tags.
      putTags(name, texts, parameters.textMap("tags"));
      putTags(name, texts, parameters.textMap("Tags"));
      create(name, tagged(settings, texts));
    }
    return Map.of("QueueUrl", request.url(name));
  }

  private void create(String name, TopicSettings settings) throws SqsException, ApiException {
    try {
      queues.change(new Command.CreateTopic(name, settings));
    } catch (ApiException e) {
      if (e.code() == ErrorCode.NOT_UPGRADED && settings.deadLettersKeepAge()) {
        create(name, settings.with("deadLettersKeepAge", false));
        return;
      }
      if (e.code() == ErrorCode.TOO_SOON) {
        throw new SqsException(
            SqsError.DELETED_RECENTLY,
            "You must wait 60 seconds after deleting a queue before you can create another with the"
                + " same name.");
      }
      // Created meanwhile, perhaps by an earlier attempt: the next one compares the attributes.
      throw e.code() == ErrorCode.TOPIC_EXISTS
          ? new ApiException(ErrorCode.BUSY, "the queue was created meanwhile")
          : e;
    }
  }

  private static void requireSame(Request request, Queue queue, Map<String, String> attributes)
      throws SqsException {
    TopicSettings settings = queue.topic().settings();
    TopicSettings changed = QueueAttributes.change(queue.name(), settings, attributes);
    Map<String, String> current = QueueAttributes.all(request, queue);
    Map<String, String> wanted = QueueAttributes.all(request, queue.with(changed));
    for (String attribute : attributes.keySet()) {
      boolean isSame =
          attribute.equals(QueueAttributes.REDRIVE_POLICY)
              ? changed.deadLetters().equals(settings.deadLetters())
              : wanted.getOrDefault(attribute, "").equals(current.getOrDefault(attribute, ""));
      if (!isSame) {
        throw new SqsException(
            SqsError.QUEUE_EXISTS,
            "A queue already exists with the same name and a different value for attribute "
                + attribute);
      }
    }
  }

  /** Changes attributes, and verifies the queue for dead letters if it is one of them. */
  private TopicSettings changed(
      Request request, String name, TopicSettings before, Map<String, String> attributes)
      throws SqsException, ApiException {
    TopicSettings settings = QueueAttributes.change(name, before, attributes);
    IndirectRights.checkSettings(request.caller(), name, before, settings);
    if (attributes.containsKey(QueueAttributes.REDRIVE_POLICY)
        && settings.deadLetters().isPresent()) {
      Optional<String> objection = objection(name, settings.deadLetters().get().topic());
      if (objection.isPresent()) {
        throw SqsException.invalid(
            QueueAttributes.REDRIVE_POLICY,
            attributes.get(QueueAttributes.REDRIVE_POLICY),
            objection.get());
      }
    }
    return settings;
  }

  /** Returns why a queue cannot send its dead letters to another one. */
  private Optional<String> objection(String source, String target) throws ApiException {
    Optional<Queue> found = queues.find(target);
    if (found.isEmpty()) {
      return Optional.of("Dead letter target does not exist.");
    }
    if (Queue.isFifo(target) != Queue.isFifo(source)) {
      return Optional.of("Dead-letter queue must be same type of queue as the source.");
    }
    return StoredAttributes.allowsDeadLetters(found.get(), source)
        ? Optional.empty()
        : Optional.of("The RedriveAllowPolicy of the dead-letter queue does not allow this queue.");
  }

  Map<String, Object> delete(Request request) throws SqsException, ApiException {
    queues.delete(request);
    return Map.of();
  }

  Map<String, Object> purge(Request request) throws SqsException, ApiException {
    String name = request.queueName();
    try {
      queues.once(request.id(), new Command.Purge(name), Result.Counted.class);
    } catch (ApiException e) {
      if (e.code() == ErrorCode.TOO_SOON) {
        throw new SqsException(
            SqsError.PURGE_IN_PROGRESS,
            "Only one PurgeQueue operation on " + name + " is allowed every 60 seconds.");
      }
      throw e;
    }
    return Map.of();
  }

  Map<String, Object> url(Request request) throws SqsException, ApiException {
    String name = nameParameter(request);
    return Map.of("QueueUrl", request.url(queues.find(name).orElseThrow(Queues::unknown).name()));
  }

  Map<String, Object> list(Request request) throws SqsException, ApiException {
    String prefix = request.parameters().text("QueueNamePrefix").orElse("");
    return page(request, "QueueUrls", queue -> queue.name().startsWith(prefix));
  }

  Map<String, Object> deadLetterSources(Request request) throws SqsException, ApiException {
    String target = queues.find(request).name();
    Map<String, Object> page = page(request, "queueUrls", queue -> queue.buries(target));
    page.putIfAbsent("queueUrls", List.of()); // Required here, unlike in ListQueues.
    return page;
  }

  /** Returns the URLs of one page of queues. The token of the next page is the last name. */
  private Map<String, Object> page(Request request, String field, Predicate<Queue> filter)
      throws SqsException, ApiException {
    OptionalInt max = request.parameters().number("MaxResults", 1, MAX_LISTED);
    String after = request.parameters().text("NextToken").orElse("");
    List<String> names =
        queues.all().stream()
            .filter(filter)
            .map(Queue::name)
            .filter(request.caller()::sees)
            .filter(name -> name.compareTo(after) > 0)
            .sorted()
            .toList();
    List<String> page = names.subList(0, Math.min(names.size(), max.orElse(MAX_LISTED)));
    Map<String, Object> result = new LinkedHashMap<>();
    if (!page.isEmpty()) {
      result.put(field, page.stream().map(request::url).toList());
    }
    if (max.isPresent() && page.size() < names.size()) {
      result.put("NextToken", page.getLast());
    }
    return result;
  }

  Map<String, Object> attributes(Request request) throws SqsException, ApiException {
    List<String> wanted = request.parameters().texts("AttributeNames");
    for (String name : wanted) {
      QueueAttributes.requireKnown(name);
    }
    Map<String, String> attributes = QueueAttributes.all(request, queues.find(request));
    if (!wanted.contains("All")) {
      attributes.keySet().retainAll(wanted);
    }
    return attributes.isEmpty() ? Map.of() : Map.of("Attributes", attributes);
  }

  Map<String, Object> setAttributes(Request request) throws SqsException, ApiException {
    Queue queue = queues.find(request);
    Map<String, String> attributes = request.parameters().textMap("Attributes");
    if (attributes.isEmpty()) {
      throw Parameters.missing("Attributes");
    }
    return change(
        queue, modified(changed(request, queue.name(), queue.topic().settings(), attributes)));
  }

  private static TopicSettings modified(TopicSettings settings) {
    TreeMap<String, String> texts = new TreeMap<>(settings.attributes());
    texts.put(QueueAttributes.MODIFIED, now());
    return settings.withAttributes(texts);
  }

  Map<String, Object> addPermission(Request request, Set<String> operations)
      throws SqsException, ApiException {
    return changePolicy(
        request, (arn, policy) -> Permissions.add(arn, policy, request.parameters(), operations));
  }

  Map<String, Object> removePermission(Request request) throws SqsException, ApiException {
    return changePolicy(
        request, (arn, policy) -> Permissions.remove(arn, policy, request.parameters()));
  }

  private interface PolicyChange {
    String apply(String arn, String policy) throws SqsException;
  }

  private Map<String, Object> changePolicy(Request request, PolicyChange change)
      throws SqsException, ApiException {
    Queue queue = queues.find(request);
    TreeMap<String, String> texts = new TreeMap<>(queue.topic().settings().attributes());
    // A retry would find its own label, or miss it.
    if (request.id().equals(texts.put(PERMISSION_REQUEST, request.id()))) {
      return Map.of();
    }
    String policy =
        change.apply(request.arn(queue.name()), texts.getOrDefault(QueueAttributes.POLICY, ""));
    texts.compute(QueueAttributes.POLICY, (_, _) -> policy.isEmpty() ? null : policy);
    return change(queue, modified(queue.topic().settings().withAttributes(texts)));
  }

  /** Fails with BUSY, which is retried, if the settings were changed concurrently. */
  private Map<String, Object> change(Queue queue, TopicSettings settings) throws ApiException {
    queues.change(new Command.ChangeSettings(queue.name(), queue.topic().settings(), settings));
    return Map.of();
  }

  Map<String, Object> tags(Request request) throws SqsException, ApiException {
    Map<String, Object> tags = new LinkedHashMap<>();
    queues
        .find(request)
        .topic()
        .settings()
        .attributes()
        .forEach((name, value) -> {
          if (name.startsWith(TAG)) {
            tags.put(name.substring(TAG.length()), value);
          }
        });
    return tags.isEmpty() ? Map.of() : Map.of("Tags", tags);
  }

  Map<String, Object> tag(Request request) throws SqsException, ApiException {
    Queue queue = queues.find(request);
    Map<String, String> tags = request.parameters().textMap("Tags");
    if (tags.isEmpty()) {
      throw Parameters.missing("Tags");
    }
    TreeMap<String, String> texts = new TreeMap<>(queue.topic().settings().attributes());
    putTags(queue.name(), texts, tags);
    return change(queue, tagged(queue.topic().settings(), texts));
  }

  Map<String, Object> untag(Request request) throws SqsException, ApiException {
    Queue queue = queues.find(request);
    List<String> keys = request.parameters().texts("TagKeys");
    if (keys.isEmpty()) {
      throw new SqsException(
          SqsError.INVALID_PARAMETER, "Tag keys must be between 1 and 128 characters in length.");
    }
    TreeMap<String, String> texts = new TreeMap<>(queue.topic().settings().attributes());
    keys.forEach(key -> texts.remove(TAG + key));
    return change(queue, tagged(queue.topic().settings(), texts));
  }

  private static void putTags(String queue, Map<String, String> texts, Map<String, String> tags)
      throws SqsException {
    for (Map.Entry<String, String> tag : tags.entrySet()) {
      String key = tag.getKey();
      if (key.isEmpty()
          || key.length() > MAX_TAG_KEY
          || key.startsWith("aws:")
          || !XmlText.isValid(key)) {
        throw SqsException.invalid(
            "Tags",
            key,
            "Tag keys must be between 1 and 128 characters in length, and not begin with aws:.");
      }
      if (tag.getValue().length() > MAX_TAG_VALUE || !XmlText.isValid(tag.getValue())) {
        throw SqsException.invalid(
            "Tags", key, "Tag values must be texts of at most 256 characters.");
      }
      texts.put(TAG + key, tag.getValue());
    }
    if (texts.keySet().stream().filter(name -> name.startsWith(TAG)).count() > MAX_TAGS) {
      throw new SqsException(
          SqsError.INVALID_PARAMETER, "Too many tags added for queue " + queue + ".");
    }
  }

  /** Returns the settings with other tags, and with the seed that these set or remove. */
  private static TopicSettings tagged(TopicSettings before, SortedMap<String, String> texts)
      throws SqsException {
    String seed = texts.getOrDefault(FAITHFUL_TAG, "0");
    if (seed.equals(before.attributes().getOrDefault(FAITHFUL_TAG, "0"))) {
      return before.withAttributes(texts);
    }
    if (!seed.matches("[0-9]{1,18}")) {
      throw SqsException.invalid("Tags", seed, "mq-faithful-seed must be a whole number.");
    }
    return before.withAttributes(texts).with("faithfulSeed", seed);
  }

  private static String now() {
    return Long.toString(System.currentTimeMillis() / 1000);
  }
}
