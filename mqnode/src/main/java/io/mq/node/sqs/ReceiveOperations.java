package io.mq.node.sqs;

import io.mq.node.api.LongPolling;
import io.mq.node.api.ReplicaClient;
import io.mq.node.http.ApiException;
import io.mq.node.http.HttpResponse;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Delivered;
import io.mq.node.queue.command.Result.ReceiptsChecked;
import io.mq.shared.wire.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Receives messages, and deletes them or changes how long they stay invisible. */
final class ReceiveOperations {

  private static final int MAX_MESSAGES = 10;
  private static final int MAX_VISIBILITY_SECONDS = 43_200;
  private static final int MAX_WAIT_SECONDS = 20;

  private final ReplicaClient replica;
  private final LongPolling polling;
  private final Queues queues;

  ReceiveOperations(ReplicaClient replica, LongPolling polling, Queues queues) {
    this.replica = replica;
    this.polling = polling;
    this.queues = queues;
  }

  CompletableFuture<HttpResponse> receive(Request request) throws SqsException, ApiException {
    Parameters parameters = request.parameters();
    Queue queue = queues.findKnown(request);
    int max = parameters.number("MaxNumberOfMessages", 1, MAX_MESSAGES).orElse(1);
    OptionalInt visibility = parameters.number("VisibilityTimeout", 0, MAX_VISIBILITY_SECONDS);
    int waitSeconds =
        parameters
            .number("WaitTimeSeconds", 0, MAX_WAIT_SECONDS)
            .orElseGet(
                () -> QueueAttributes.stored(queue.topic().settings(), QueueAttributes.WAIT));
    long leaseMillis =
        visibility.isEmpty() ? Command.Lease.OF_TOPIC : Math.max(1, visibility.getAsInt() * 1000L);
    Wanted wanted = Wanted.read(parameters);
    Command.Lease plain = new Command.Lease(queue.name(), max, leaseMillis);
    Command.Lease lease = plain.withRequestId(attemptId(request, queue));
    // Waiting costs more than a request, so it begins only if there is nothing to receive.
    List<Delivered> received;
    try {
      received = lease(request, lease);
    } catch (ApiException e) {
      if (e.code() != ErrorCode.NOT_UPGRADED) {
        throw e;
      }
      lease = plain;
      received = lease(request, lease);
    }
    boolean staysVisible =
        (visibility.isEmpty() ? queue.topic().settings().leaseMillis() : visibility.getAsInt())
            == 0;
    if (staysVisible && !received.isEmpty()) {
      // The shortest lease would hide the messages for a moment.
      List<Receipt> receipts = received.stream().map(Delivered::receipt).toList();
      replica.execute(new Command.Return(queue.name(), receipts), ReceiptsChecked.class);
    }
    if (waitSeconds == 0 || !received.isEmpty()) {
      return CompletableFuture.completedFuture(respond(request, queue, wanted, received));
    }
    return await(request.withoutParameters(), queue, wanted, lease, waitSeconds);
  }

  private CompletableFuture<HttpResponse> await(
      Request request, Queue queue, Wanted wanted, Command.Lease lease, int waitSeconds)
      throws ApiException {
    return polling.start(
        request.http(),
        lease,
        waitSeconds * 1000L,
        answer ->
            respond(
                request,
                queue,
                wanted,
                messages(() -> replica.result(answer, Result.Messages.class))));
  }

  /** Returns what identifies all attempts of a client at one receive. */
  private static String attemptId(Request request, Queue queue) throws SqsException {
    return queue.isFifo()
        ? request.parameters().text("ReceiveRequestAttemptId").orElse(request.id())
        : request.id();
  }

  private List<Delivered> lease(Request request, Command.Lease lease) throws ApiException {
    return messages(() -> replica.execute(request.http(), lease, Result.Messages.class));
  }

  private interface Source {
    Result.Messages messages() throws ApiException;
  }

  /** Returns no messages if the queue is empty. */
  private static List<Delivered> messages(Source source) throws ApiException {
    try {
      return source.messages().messages();
    } catch (ApiException e) {
      if (e.code() == ErrorCode.QUEUE_EMPTY) {
        return List.of();
      }
      throw e;
    }
  }

  private HttpResponse respond(
      Request request, Queue queue, Wanted wanted, List<Delivered> received) throws ApiException {
    List<Map<String, Object>> messages = new ArrayList<>();
    for (Delivered message : received) {
      messages.add(message(queue, message, wanted));
    }
    // SDKs take an empty list for one, too, but AWS omits it.
    return request.success(messages.isEmpty() ? Map.of() : Map.of("Messages", messages));
  }

  /** The attributes that a consumer asks for. */
  private record Wanted(Set<String> system, List<String> others) {

    static Wanted read(Parameters parameters) throws SqsException {
      Set<String> system = new HashSet<>(parameters.texts("AttributeNames"));
      system.addAll(parameters.texts("MessageSystemAttributeNames"));
      return new Wanted(Set.copyOf(system), List.copyOf(parameters.texts("MessageAttributeNames")));
    }
  }

  private Map<String, Object> message(Queue queue, Delivered delivered, Wanted wanted)
      throws ApiException {
    Message message = delivered.stored().message();
    // Other APIs can put any bytes. The digest is that of the text which the client gets.
    String body = XmlText.valid(message.body().text());
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("MessageId", messageId(queue, delivered));
    fields.put("ReceiptHandle", queue.handle(delivered.receipt()));
    fields.put("MD5OfBody", MessageAttributes.md5(body.getBytes(StandardCharsets.UTF_8)));
    fields.put("Body", body);
    if (!wanted.system().isEmpty()) {
      Map<String, String> system = systemAttributes(queue, delivered);
      if (!wanted.system().contains("All")) {
        system.keySet().retainAll(wanted.system());
      }
      if (!system.isEmpty()) {
        fields.put("Attributes", system);
      }
    }
    MessageAttributes attributes =
        MessageAttributes.ofTexts(message.attributes()).select(wanted.others());
    if (!attributes.isEmpty()) {
      fields.put("MD5OfMessageAttributes", attributes.md5());
      fields.put("MessageAttributes", attributes.fields());
    }
    return fields;
  }

  /** Returns the id that the sender got, also for a message that is now a dead letter. */
  private String messageId(Queue queue, Delivered delivered) throws ApiException {
    if (delivered.deadLetter().isEmpty()) {
      return Queue.messageId(queue.id(), delivered.receipt().messageId());
    }
    String source = delivered.deadLetter().get().topic();
    long sourceId = queues.find(source).map(Queue::id).orElseGet(() -> Queue.idOf(source));
    return Queue.messageId(sourceId, delivered.deadLetter().get().messageId());
  }

  private static Map<String, String> systemAttributes(Queue queue, Delivered delivered) {
    Message message = delivered.stored().message();
    String now = Long.toString(System.currentTimeMillis());
    int earlier = delivered.deadLetter().map(letter -> letter.deliveries()).orElse(0);
    Map<String, String> all = new LinkedHashMap<>();
    all.put("SenderId", Queue.ACCOUNT);
    all.put("SentTimestamp", message.attributes().getOrDefault(SendOperations.SENT_TIMESTAMP, now));
    all.put("ApproximateReceiveCount", Integer.toString(earlier + delivered.receipt().attempt()));
    all.put("ApproximateFirstReceiveTimestamp", now);
    message.group().ifPresent(group -> all.put("MessageGroupId", group));
    if (queue.isFifo()) {
      all.put("SequenceNumber", Queue.sequenceNumber(delivered.receipt().messageId()));
      message
          .deduplicationId()
          .ifPresent(id -> all.put("MessageDeduplicationId", SendOperations.unscoped(id)));
    }
    if (message.attributes().containsKey(SendOperations.TRACE_HEADER)) {
      all.put("AWSTraceHeader", message.attributes().get(SendOperations.TRACE_HEADER));
    }
    delivered
        .deadLetter()
        .ifPresent(letter -> all.put("DeadLetterQueueSourceArn", Queue.arn(letter.topic())));
    return all;
  }

  Map<String, Object> delete(Request request) throws SqsException, ApiException {
    Queue queue = queues.findKnown(request);
    Receipt receipt = queue.receipt(request.parameters().requiredText("ReceiptHandle"));
    if (!delete(queue, List.of(receipt)).stale().isEmpty()) {
      requireDeleted(queue, receipt);
    }
    return Map.of();
  }

  Map<String, Object> deleteBatch(Request request) throws SqsException, ApiException {
    Queue queue = queues.findKnown(request);
    Batch batch = Batch.read(request);
    Map<String, Receipt> receipts =
        batch.read(entry -> queue.receipt(entry.requiredText("ReceiptHandle")));
    if (!receipts.isEmpty()) {
      List<Receipt> stale = delete(queue, List.copyOf(receipts.values())).stale();
      for (Map.Entry<String, Receipt> entry : receipts.entrySet()) {
        try {
          if (stale.contains(entry.getValue())) {
            requireDeleted(queue, entry.getValue());
          }
          batch.succeed(entry.getKey(), Map.of());
        } catch (SqsException e) {
          batch.fail(entry.getKey(), e);
        }
      }
    }
    return batch.result();
  }

  private ReceiptsChecked delete(Queue queue, List<Receipt> receipts) throws ApiException {
    return replica.execute(new Command.Acknowledge(queue.name(), receipts), ReceiptsChecked.class);
  }

  /**
   * Fails if a message is still there after a delete with a stale receipt. Standard queues do not
   * tell, as at AWS.
   */
  private void requireDeleted(Queue queue, Receipt receipt) throws SqsException, ApiException {
    Query find = new Query.FindDelivered(queue.name(), receipt.messageId());
    if (queue.isFifo() && replica.query(find, Result.Counted.class).messages() > 0) {
      throw SqsException.invalid(
          "ReceiptHandle", queue.handle(receipt), "The receipt handle has expired.");
    }
  }

  Map<String, Object> changeVisibility(Request request) throws SqsException, ApiException {
    Queue queue = queues.findKnown(request);
    Change change = Change.read(queue, request.parameters());
    extend(queue, change);
    return Map.of();
  }

  Map<String, Object> changeVisibilityBatch(Request request) throws SqsException, ApiException {
    Queue queue = queues.findKnown(request);
    Batch batch = Batch.read(request);
    for (Map.Entry<String, Change> entry :
        batch.read(each -> Change.read(queue, each)).entrySet()) {
      try {
        extend(queue, entry.getValue());
        batch.succeed(entry.getKey(), Map.of());
      } catch (SqsException e) {
        batch.fail(entry.getKey(), e);
      }
    }
    return batch.result();
  }

  private record Change(Receipt receipt, long leaseMillis) {

    static Change read(Queue queue, Parameters parameters) throws SqsException {
      return new Change(
          queue.receipt(parameters.requiredText("ReceiptHandle")),
          parameters.requiredNumber("VisibilityTimeout", 0, MAX_VISIBILITY_SECONDS) * 1000L);
    }
  }

  private void extend(Queue queue, Change change) throws SqsException, ApiException {
    ReceiptsChecked checked =
        replica.execute(
            new Command.Extend(queue.name(), List.of(change.receipt()), change.leaseMillis()),
            ReceiptsChecked.class);
    if (!checked.stale().isEmpty()) {
      // Also for a message that is gone: an earlier attempt may have made it a dead letter, and
      // clients expect this error, not one that blames their request.
      throw new SqsException(
          SqsError.NOT_IN_FLIGHT,
          "The message was deleted, or its visibility timeout has expired.");
    }
  }
}
