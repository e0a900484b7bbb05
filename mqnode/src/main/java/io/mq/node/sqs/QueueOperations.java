package io.mq.node.sqs;

import io.mq.node.api.ReplicaClient;
import io.mq.node.http.ApiException;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.shared.wire.ErrorCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/** Creates, lists, changes and deletes queues. */
final class QueueOperations {

  private static final int MAX_LISTED = 1000;
  private static final int MAX_TAGS = 50;
  private static final String TAG = "Tag:";

  private final ReplicaClient replica;
  private final Queues queues;

  QueueOperations(ReplicaClient replica, Queues queues) {
    this.replica = replica;
    this.queues = queues;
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
      requireSame(existing.get(), attributes);
    } else {
      TopicSettings defaults =
          QueueAttributes.defaults(name, ThreadLocalRandom.current().nextLong());
      TopicSettings settings = changed(name, defaults, attributes);
      TreeMap<String, String> texts = new TreeMap<>(settings.attributes());
      texts.put(QueueAttributes.CREATED, now());
      texts.put(QueueAttributes.MODIFIED, now());
      // Older SDKs send the parameter as Tags.
      putTags(name, texts, parameters.textMap("tags"));
      putTags(name, texts, parameters.textMap("Tags"));
      create(new Command.CreateTopic(name, settings.withAttributes(texts)));
    }
    return Map.of("QueueUrl", request.url(name));
  }

  private void create(Command.CreateTopic create) throws ApiException {
    try {
      queues.change(create);
    } catch (ApiException e) {
      // Created meanwhile, perhaps by an earlier attempt: the next one compares the attributes.
      throw e.code() == ErrorCode.TOPIC_EXISTS
          ? new ApiException(ErrorCode.BUSY, "the queue was created meanwhile")
          : e;
    }
  }

  private static void requireSame(Queue queue, Map<String, String> attributes) throws SqsException {
    Map<String, String> current = QueueAttributes.all(queue);
    TopicSettings settings = queue.topic().settings();
    Map<String, String> wanted =
        QueueAttributes.all(queue.with(QueueAttributes.change(queue.name(), settings, attributes)));
    for (String attribute : attributes.keySet()) {
      if (!wanted.getOrDefault(attribute, "").equals(current.getOrDefault(attribute, ""))) {
        throw new SqsException(
            SqsError.QUEUE_EXISTS,
            "A queue already exists with the same name and a different value for attribute "
                + attribute);
      }
    }
  }

  /** Changes attributes, and verifies the queue for dead letters if it is one of them. */
  private TopicSettings changed(String name, TopicSettings before, Map<String, String> attributes)
      throws SqsException, ApiException {
    TopicSettings settings = QueueAttributes.change(name, before, attributes);
    if (attributes.containsKey(QueueAttributes.REDRIVE_POLICY)
        && settings.deadLetters().isPresent()) {
      String target = settings.deadLetters().get().topic();
      if (Queue.isFifo(target) != Queue.isFifo(name) || queues.find(target).isEmpty()) {
        throw SqsException.invalid(
            QueueAttributes.REDRIVE_POLICY,
            attributes.get(QueueAttributes.REDRIVE_POLICY),
            queues.find(target).isEmpty()
                ? "Dead letter target does not exist."
                : "Dead-letter queue must be same type of queue as the source.");
      }
    }
    return settings;
  }

  Map<String, Object> delete(Request request) throws SqsException, ApiException {
    queues.change(new Command.DeleteTopic(queues.find(request).name()));
    return Map.of();
  }

  Map<String, Object> purge(Request request) throws SqsException, ApiException {
    replica.execute(new Command.Purge(queues.find(request).name()), Result.Counted.class);
    return Map.of();
  }

  Map<String, Object> url(Request request) throws SqsException, ApiException {
    String name = request.parameters().requiredText("QueueName");
    return Map.of("QueueUrl", request.url(queues.find(name).orElseThrow(Queues::unknown).name()));
  }

  Map<String, Object> list(Request request) throws SqsException, ApiException {
    String prefix = request.parameters().text("QueueNamePrefix").orElse("");
    return page(request, "QueueUrls", queue -> queue.name().startsWith(prefix));
  }

  Map<String, Object> deadLetterSources(Request request) throws SqsException, ApiException {
    String target = queues.find(request).name();
    return page(request, "queueUrls", queue -> queue.buries(target));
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
    Map<String, String> attributes = QueueAttributes.all(queues.find(request));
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
    return setAttributes(queue, attributes);
  }

  private Map<String, Object> setAttributes(Queue queue, Map<String, String> attributes)
      throws SqsException, ApiException {
    TopicSettings settings = changed(queue.name(), queue.topic().settings(), attributes);
    TreeMap<String, String> texts = new TreeMap<>(settings.attributes());
    texts.put(QueueAttributes.MODIFIED, now());
    return change(queue, settings.withAttributes(texts));
  }

  Map<String, Object> addPermission(Request request) throws SqsException, ApiException {
    Queue queue = queues.find(request);
    String changed = Permissions.add(queue.name(), policy(queue), request.parameters());
    return setAttributes(queue, Map.of(QueueAttributes.POLICY, changed));
  }

  Map<String, Object> removePermission(Request request) throws SqsException, ApiException {
    Queue queue = queues.find(request);
    String changed = Permissions.remove(queue.name(), policy(queue), request.parameters());
    return setAttributes(queue, Map.of(QueueAttributes.POLICY, changed));
  }

  private static String policy(Queue queue) {
    return queue.topic().settings().attributes().getOrDefault(QueueAttributes.POLICY, "");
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
        .forEach(
            (name, value) -> {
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
    return change(queue, queue.topic().settings().withAttributes(texts));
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
    return change(queue, queue.topic().settings().withAttributes(texts));
  }

  private static void putTags(String queue, Map<String, String> texts, Map<String, String> tags)
      throws SqsException {
    tags.forEach((key, value) -> texts.put(TAG + key, value));
    if (texts.keySet().stream().filter(name -> name.startsWith(TAG)).count() > MAX_TAGS) {
      throw new SqsException(
          SqsError.INVALID_PARAMETER, "Too many tags added for queue " + queue + ".");
    }
  }

  private static String now() {
    return Long.toString(System.currentTimeMillis() / 1000);
  }
}
