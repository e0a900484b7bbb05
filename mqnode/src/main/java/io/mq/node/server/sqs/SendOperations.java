package io.mq.node.server.sqs;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings.Deduplication;
import io.mq.node.queue.command.XmlText;
import io.mq.node.server.api.ReplicaClient;
import io.mq.node.server.auth.Digests;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpResponse;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Formats;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Sends messages. As an operation, it is {@code SendMessage}. */
record SendOperations(ReplicaClient replica, Queues queues) implements Operations.Operation {

  /** The attributes of a stored message that clients do not see as such. */
  static final String SENT_TIMESTAMP = ":SentTimestamp";

  static final String TRACE_HEADER = ":AWSTraceHeader";

  private static final int MAX_DELAY_SECONDS = 900;

  /** The digests of a longer request would hold up the selector's thread. */
  private static final int MAX_SHORT_BYTES = 16 << 10;

  private static final Pattern ID = Pattern.compile("[\\x21-\\x7E]{1,128}");

  /**
   * A message with the digests that its sender verifies.
   *
   * @param bytes size of the body and the attributes, which counts for the limits
   */
  private record Outgoing(Message message, int bytes, Map<String, Object> digests) {}

  @Override
  public CompletableFuture<HttpResponse> run(Request request) throws SqsException, ApiException {
    Queue queue = queues.findKnown(request);
    return CompletableFuture.completedFuture(
        request.success(put(request, queue, List.of(single(request, queue))).getFirst()));
  }

  @Override
  public Optional<CompletableFuture<HttpResponse>> start(Request request) throws SqsException {
    Optional<Queue> known = queues.remembered(request.queueName());
    if (known.isEmpty()
        || request.http().body().length > MAX_SHORT_BYTES
        || replica.status().formats().current() < Formats.STRONG_HASHES) {
      return Optional.empty();
    }
    Queue queue = known.get();
    Outgoing outgoing = single(request, queue);
    Command.Put put = new Command.Put(queue.name(), List.of(outgoing.message()));
    replica.inFlight().acquire();
    return Optional.of(
        replica
            .startPut(request.http(), queue.isFifo() ? put : new Command.RetriablePut(put))
            .whenComplete((_, _) -> replica.inFlight().release())
            .thenApply(
                appended -> request.success(result(queue, outgoing, appended.messageId(0)))));
  }

  private static Outgoing single(Request request, Queue queue) throws SqsException {
    requireFifoIds(queue, request.parameters(), SqsError.MISSING_PARAMETER);
    Outgoing outgoing = outgoing(queue, request, request.parameters(), "");
    requireLength(queue, outgoing, "are invalid");
    return outgoing;
  }

  Map<String, Object> sendBatch(Request request) throws SqsException, ApiException {
    Queue queue = queues.findKnown(request);
    Batch batch = Batch.read(request);
    for (Parameters entry : batch.entries()) {
      requireFifoIds(queue, entry, SqsError.INVALID_PARAMETER);
    }
    Map<String, Outgoing> outgoing =
        batch.read(entry -> outgoing(queue, request, entry, "/" + entry.requiredText("Id")));
    int bytes = outgoing.values().stream().mapToInt(Outgoing::bytes).sum();
    if (bytes > QueueAttributes.MAX_MESSAGE_BYTES) {
      throw new SqsException(
          SqsError.BATCH_TOO_LONG,
          "Batch requests cannot be longer than %d bytes. You have sent %d bytes."
              .formatted(QueueAttributes.MAX_MESSAGE_BYTES, bytes));
    }
    for (String id : List.copyOf(outgoing.keySet())) {
      try {
        requireLength(queue, outgoing.get(id), "cannot be validated");
      } catch (SqsException e) {
        batch.fail(id, e);
        outgoing.remove(id);
      }
    }
    if (!outgoing.isEmpty()) {
      var results = put(request, queue, List.copyOf(outgoing.values())).iterator();
      outgoing.keySet().forEach(id -> batch.succeed(id, results.next()));
    }
    return batch.result();
  }

  private List<Map<String, Object>> put(Request request, Queue queue, List<Outgoing> outgoing)
      throws ApiException {
    List<Message> messages = outgoing.stream().map(Outgoing::message).toList();
    Command.Put put = new Command.Put(queue.name(), messages);
    Result.Appended appended;
    try {
      appended = putOnce(queue, put);
    } catch (ApiException e) {
      throw replica.explain(e, put, request.caller());
    }
    List<Map<String, Object>> results = new ArrayList<>();
    for (int i = 0; i < outgoing.size(); i++) {
      results.add(result(queue, outgoing.get(i), appended.messageId(i)));
    }
    return results;
  }

  private static Map<String, Object> result(Queue queue, Outgoing outgoing, long messageId) {
    Map<String, Object> result = new LinkedHashMap<>(outgoing.digests());
    result.put("MessageId", Queue.messageId(queue.id(), messageId));
    if (queue.isFifo()) {
      result.put("SequenceNumber", Queue.sequenceNumber(messageId));
    }
    return result;
  }

  /**
   * The ids in a FIFO queue are promised to the user for five minutes. Those in a standard queue
   * only mark the SDK's retries, so they must not take memory from the queues.
   */
  private Result.Appended putOnce(Queue queue, Command.Put put) throws ApiException {
    Supplier<Result.Appended> plain = () -> replica.execute(put, Result.Appended.class);
    Supplier<Result.Appended> retriable =
        () -> replica.execute(new Command.RetriablePut(put), Result.Appended.class);
    return queue.isFifo()
        ? plain.get()
        : ApiException.recover(ErrorCode.NOT_UPGRADED, retriable, plain);
  }

  /**
   * Reads a message.
   *
   * @param place identifies it within the request
   */
  private static Outgoing outgoing(
      Queue queue, Request request, Parameters parameters, String place) throws SqsException {
    Body body = Body.of(validText(parameters.requiredText("MessageBody")));
    Optional<String> group = requireId("MessageGroupId", parameters.given("MessageGroupId"));
    MessageAttributes attributes = MessageAttributes.read(parameters, "MessageAttributes");
    MessageAttributes system = MessageAttributes.read(parameters, "MessageSystemAttributes");
    for (Map.Entry<String, MessageAttributes.Attribute> each : system.all().entrySet()) {
      if (!each.getKey().equals("AWSTraceHeader") || !each.getValue().type().equals("String")) {
        throw SqsException.invalid(
            "MessageSystemAttributes",
            each.getKey(),
            "Only AWSTraceHeader of the type String is supported.");
      }
    }
    SortedMap<String, String> texts = attributes.texts();
    texts.put(SENT_TIMESTAMP, Long.toString(System.currentTimeMillis()));
    Optional.ofNullable(system.all().get("AWSTraceHeader"))
        .map(MessageAttributes.Attribute::value)
        .or(() -> Optional.ofNullable(request.http().header("X-Amzn-Trace-Id")))
        .ifPresent(trace -> texts.put(TRACE_HEADER, trace));
    Message message =
        new Message(
            group,
            Optional.of(
                deduplicationId(queue, parameters, body)
                    .map(id -> queue.deduplicatesByGroup() ? scoped(id, group.get()) : id)
                    .orElse(request.id() + place)),
            delayMillis(queue, parameters),
            texts,
            body);
    Map<String, Object> digests = new LinkedHashMap<>();
    digests.put("MD5OfMessageBody", MessageAttributes.md5(body.bytes()));
    if (!attributes.isEmpty()) {
      digests.put("MD5OfMessageAttributes", attributes.md5());
    }
    if (!system.isEmpty()) {
      digests.put("MD5OfMessageSystemAttributes", system.md5());
    }
    return new Outgoing(message, body.size() + attributes.size(), digests);
  }

  private static void requireLength(Queue queue, Outgoing outgoing, String verdict)
      throws SqsException {
    int maxBytes = QueueAttributes.stored(queue.topic().settings(), QueueAttributes.MAX_BYTES);
    if (outgoing.bytes() > maxBytes) {
      throw new SqsException(
          SqsError.INVALID_PARAMETER,
          "One or more parameters %s. Reason: Message must be shorter than %d bytes."
              .formatted(verdict, maxBytes));
    }
  }

  /** Returns a deduplication id that counts only within its group. Neither contains spaces. */
  private static String scoped(String id, String group) {
    return group + " " + id;
  }

  /** Returns the deduplication id that the client has sent. */
  static String unscoped(String id) {
    return id.substring(id.indexOf(' ') + 1);
  }

  /** Fails if a message lacks an id that its FIFO queue needs. One such message fails a batch. */
  private static void requireFifoIds(Queue queue, Parameters message, SqsError lacksGroup)
      throws SqsException {
    if (!queue.isFifo()) {
      return;
    }
    if (queue.cannotBeFifo()) {
      throw new SqsException(
          SqsError.UNSUPPORTED,
          "The topic "
              + queue.name()
              + " is not ordered, and becomes a FIFO queue only while it is empty. Receive its"
              + " messages or purge it first.");
    }
    if (message.text("MessageGroupId").isEmpty()) {
      throw new SqsException(lacksGroup, Parameters.missing("MessageGroupId").getMessage());
    }
    if (message.given("MessageDeduplicationId").isEmpty()
        && queue.topic().settings().deduplication() != Deduplication.BY_CONTENT) {
      throw new SqsException(
          SqsError.INVALID_PARAMETER,
          "The queue should either have ContentBasedDeduplication enabled or "
              + "MessageDeduplicationId provided explicitly");
    }
  }

  private static Optional<String> deduplicationId(Queue queue, Parameters parameters, Body body)
      throws SqsException {
    Optional<String> id = parameters.given("MessageDeduplicationId");
    if (!queue.isFifo()) {
      if (id.isPresent()) {
        throw notForThisType("MessageDeduplicationId", id.get());
      }
      return id;
    }
    return id.isEmpty()
        ? Optional.of(Digests.sha256(body.bytes()))
        : requireId("MessageDeduplicationId", id);
  }

  static Optional<String> requireId(String parameter, Optional<String> id) throws SqsException {
    if (id.isPresent() && !ID.matcher(id.get()).matches()) {
      throw SqsException.invalid(
          parameter,
          id.get(),
          parameter
              + " can only include alphanumeric and punctuation characters. 1 to 128 in length.");
    }
    return id;
  }

  private static OptionalLong delayMillis(Queue queue, Parameters parameters) throws SqsException {
    OptionalInt seconds = parameters.number("DelaySeconds", 0, MAX_DELAY_SECONDS);
    if (seconds.isEmpty()) {
      return OptionalLong.empty();
    }
    if (queue.isFifo()) {
      if (seconds.getAsInt() > 0) {
        throw notForThisType("DelaySeconds", seconds.getAsInt());
      }
      return OptionalLong.empty();
    }
    return OptionalLong.of(seconds.getAsInt() * 1000L);
  }

  private static SqsException notForThisType(String parameter, Object value) {
    return SqsException.invalid(
        parameter, value, "The request include parameter that is not valid for this queue type.");
  }

  /** Returns a text if it contains only characters that XML allows. */
  private static String validText(String text) throws SqsException {
    if (!XmlText.isValid(text)) {
      throw new SqsException(
          SqsError.INVALID_CONTENTS,
          "Invalid characters found. Valid unicode characters are #x9 | #xA | #xD | #x20 to "
              + "#xD7FF | #xE000 to #xFFFD | #x10000 to #x10FFFF");
    }
    return text;
  }
}
