package io.mq.node.server.sqs;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Delivered;
import io.mq.node.queue.command.Result.ReceiptsChecked;
import io.mq.node.server.api.LongPolling;
import io.mq.node.server.api.ReplicaClient;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpResponse;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Receives messages, and deletes them or changes how long they stay invisible. */
final class ReceiveOperations {

  private static final int MAX_MESSAGES = 10;
  private static final long MAX_LATENCY_MILLIS = 2_000;
  private static final int MAX_VISIBILITY_SECONDS = 43_200;
  static final int MAX_WAIT_SECONDS = 20;

  /** How often one receive leases again because it could send none of its messages. */
  private static final int MAX_LEASES = 20;

  private final ReplicaClient replica;
  private final LongPolling polling;
  private final Queues queues;

  /** The time of day at log time 0, as far as this node can tell. */
  private final AtomicLong epochMillis = new AtomicLong();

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
    Command.Lease plain =
        new Command.Lease(queue.name(), max, leaseMillis).accepting(carried(request));
    Command.Lease lease = plain.withRequestId(attemptId(request, queue));
    // Waiting costs more than a request, so it begins only if there is nothing to receive.
    List<Delivered> received;
    try {
      received = lease(request, queue, lease);
    } catch (ApiException e) {
      if (e.code() != ErrorCode.NOT_UPGRADED) {
        throw e;
      }
      lease = plain;
      received = lease(request, queue, lease);
    }
    boolean staysVisible =
        (visibility.isEmpty() ? queue.topic().settings().leaseMillis() : visibility.getAsInt())
            == 0;
    if (staysVisible && !received.isEmpty()) {
      // The shortest lease would hide the messages for a moment.
      List<Receipt> receipts = received.stream().map(Delivered::receipt).toList();
      replica.execute(new Command.Return(queue.name(), receipts), ReceiptsChecked.class);
    }
    long waitMillis = waitSeconds * 1000L - request.http().waitedMillis();
    if (waitMillis <= 0 || !received.isEmpty()) {
      return CompletableFuture.completedFuture(respond(request, queue, wanted, received));
    }
    return await(request.withoutParameters(), queue, wanted, lease, waitMillis);
  }

  private CompletableFuture<HttpResponse> await(
      Request request, Queue queue, Wanted wanted, Command.Lease lease, long waitMillis)
      throws ApiException {
    return polling.start(
        request.http(),
        lease,
        waitMillis,
        answer ->
            respond(
                request,
                queue,
                wanted,
                sendable(
                    request,
                    queue,
                    messages(() -> replica.result(answer, Result.Messages.class)))));
  }

  /** Returns what identifies all attempts of a client at one receive. */
  private static String attemptId(Request request, Queue queue) throws SqsException {
    return queue.isFifo()
        ? SendOperations.requireId(
                "ReceiveRequestAttemptId", request.parameters().text("ReceiveRequestAttemptId"))
            .orElse(request.id())
        : request.id();
  }

  private List<Delivered> lease(Request request, Queue queue, Command.Lease lease)
      throws ApiException {
    for (int i = 0; i < MAX_LEASES; i++) {
      List<Delivered> leased =
          messages(() -> replica.execute(request.http(), lease, Result.Messages.class));
      List<Delivered> sendable = sendable(request, queue, leased);
      if (leased.isEmpty() || !sendable.isEmpty()) {
        return sendable;
      }
    }
    return List.of();
  }

  /**
   * Returns the messages that the response can carry unchanged, and gives the others back. There
   * are others only during an upgrade, while the cluster's format lacks the marks of content.
   */
  private List<Delivered> sendable(Request request, Queue queue, List<Delivered> leased)
      throws ApiException {
    List<Delivered> sendable = new ArrayList<>();
    List<Receipt> binary = new ArrayList<>();
    List<Receipt> behind = new ArrayList<>();
    Set<Optional<String>> blockedGroups = new HashSet<>();
    for (Delivered each : leased) {
      Message message = each.stored().message();
      if (!carried(request).includes(Content.of(message))) {
        binary.add(each.receipt());
        blockedGroups.add(message.group());
      } else if (queue.topic().settings().ordered() && blockedGroups.contains(message.group())) {
        behind.add(each.receipt());
      } else {
        sendable.add(each);
      }
    }
    giveBack(queue, binary, Command.Handling.BINARY);
    giveBack(queue, behind, Command.Handling.UNSENT);
    return sendable;
  }

  private static Content carried(Request request) {
    return request.protocol() instanceof JsonProtocol ? Content.TEXT : Content.XML_TEXT;
  }

  private void giveBack(Queue queue, List<Receipt> receipts, Command.Handling why)
      throws ApiException {
    if (receipts.isEmpty()) {
      return;
    }
    try {
      replica.execute(new Command.Extend(queue.name(), receipts, 0, why), ReceiptsChecked.class);
    } catch (ApiException e) {
      // Until all nodes are upgraded, the messages stay hidden for as long as their leases last.
      if (e.code() != ErrorCode.NOT_UPGRADED) {
        throw e;
      }
    }
  }

  /** Returns no messages if the queue is empty. */
  private static List<Delivered> messages(Supplier<Result.Messages> source) throws ApiException {
    return ApiException.recover(ErrorCode.QUEUE_EMPTY, () -> source.get().messages(), List::of);
  }

  private HttpResponse respond(
      Request request, Queue queue, Wanted wanted, List<Delivered> received) throws ApiException {
    List<Map<String, Object>> messages = new ArrayList<>();
    for (Delivered message : received) {
      messages.add(message(request, queue, message, wanted));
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

  private Map<String, Object> message(
      Request request, Queue queue, Delivered delivered, Wanted wanted) throws ApiException {
    Message message = delivered.stored().message();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("MessageId", messageId(queue, delivered));
    fields.put(
        "ReceiptHandle",
        queue.write(new Queue.Handle(delivered.receipt(), delivered.times().lastLeaseMillis())));
    fields.put("MD5OfBody", MessageAttributes.md5(message.body().bytes()));
    fields.put("Body", message.body().text());
    if (!wanted.system().isEmpty()) {
      Map<String, String> system = systemAttributes(request, queue, delivered);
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

  /** Returns the time of day at which a message was put. Only SQS stores it with the message. */
  private long sentMillis(Delivered delivered) {
    String stored = delivered.stored().message().attributes().get(SendOperations.SENT_TIMESTAMP);
    if (stored != null && stored.matches("[0-9]{1,18}")) {
      return Long.parseLong(stored);
    }
    long now = System.currentTimeMillis();
    if (delivered.times().lastLeaseMillis() == MessageTimes.NEVER) {
      return now;
    }
    // Small differences are latency, and must not give each delivery another timestamp.
    long estimate = now - delivered.times().lastLeaseMillis();
    return delivered.stored().putMillis()
        + epochMillis.updateAndGet(
            known -> Math.abs(known - estimate) > MAX_LATENCY_MILLIS ? estimate : known);
  }

  private Map<String, String> systemAttributes(Request request, Queue queue, Delivered delivered) {
    Message message = delivered.stored().message();
    MessageTimes times = delivered.times();
    long putMillis = delivered.stored().putMillis();
    long toTimeOfDay = sentMillis(delivered) - putMillis;
    long firstReceive =
        times.firstLeaseMillis() == MessageTimes.NEVER
            ? System.currentTimeMillis()
            : times.firstLeaseMillis() + toTimeOfDay;
    int earlier = delivered.deadLetter().map(letter -> letter.deliveries()).orElse(0);
    Map<String, String> all = new LinkedHashMap<>();
    all.put("SenderId", Queue.ACCOUNT);
    all.put(
        "SentTimestamp", Long.toString(Math.max(putMillis, times.enqueuedMillis()) + toTimeOfDay));
    all.put("ApproximateReceiveCount", Integer.toString(earlier + delivered.attempt()));
    all.put("ApproximateFirstReceiveTimestamp", Long.toString(firstReceive));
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
        .ifPresent(letter -> all.put("DeadLetterQueueSourceArn", request.arn(letter.topic())));
    return all;
  }

  Map<String, Object> delete(Request request) throws SqsException, ApiException {
    Queue queue = queues.findKnown(request);
    Queue.Handle handle = queue.read(request.parameters().requiredText("ReceiptHandle"));
    if (!delete(queue, List.of(handle.receipt())).stale().isEmpty()) {
      requireDeleted(queue, handle);
    }
    return Map.of();
  }

  Map<String, Object> deleteBatch(Request request) throws SqsException, ApiException {
    Queue queue = queues.findKnown(request);
    Batch batch = Batch.read(request);
    Map<String, Queue.Handle> handles =
        batch.read(entry -> queue.read(entry.requiredText("ReceiptHandle")));
    if (!handles.isEmpty()) {
      List<Receipt> stale =
          delete(queue, handles.values().stream().map(Queue.Handle::receipt).toList()).stale();
      for (Map.Entry<String, Queue.Handle> entry : handles.entrySet()) {
        try {
          if (stale.contains(entry.getValue().receipt())) {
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
  private void requireDeleted(Queue queue, Queue.Handle handle) throws SqsException, ApiException {
    if (queue.isFifo() && exists(queue, handle)) {
      throw SqsException.invalid(
          "ReceiptHandle", queue.write(handle), "The receipt handle has expired.");
    }
  }

  private boolean exists(Queue queue, Queue.Handle handle) throws ApiException {
    Query find = new Query.FindDelivered(queue.name(), handle.receipt().messageId());
    return replica.query(find, Result.Counted.class).messages() > 0;
  }

  Map<String, Object> changeVisibility(Request request) throws SqsException, ApiException {
    Queue queue = queues.findKnown(request);
    Change change = Change.read(queue, request.parameters());
    extend(request.id(), queue, change);
    return Map.of();
  }

  Map<String, Object> changeVisibilityBatch(Request request) throws SqsException, ApiException {
    Queue queue = queues.findKnown(request);
    Batch batch = Batch.read(request);
    for (Map.Entry<String, Change> entry :
        batch.read(each -> Change.read(queue, each)).entrySet()) {
      try {
        extend(request.id(), queue, entry.getValue());
        batch.succeed(entry.getKey(), Map.of());
      } catch (SqsException e) {
        batch.fail(entry.getKey(), e);
      }
    }
    return batch.result();
  }

  private record Change(Queue.Handle handle, long leaseMillis) {

    static Change read(Queue queue, Parameters parameters) throws SqsException {
      return new Change(
          queue.read(parameters.requiredText("ReceiptHandle")),
          parameters.requiredNumber("VisibilityTimeout", 0, MAX_VISIBILITY_SECONDS) * 1000L);
    }
  }

  private void extend(String requestId, Queue queue, Change change)
      throws SqsException, ApiException {
    requireWithinLimit(change);
    Command.Extend extend =
        new Command.Extend(queue.name(), List.of(change.handle().receipt()), change.leaseMillis());
    // A message that is made visible goes on at once, so a retry would find its handle stale.
    ReceiptsChecked checked =
        change.leaseMillis() == 0
            ? queues.once(requestId, extend, ReceiptsChecked.class)
            : replica.execute(extend, ReceiptsChecked.class);
    if (!checked.stale().isEmpty()) {
      throw exists(queue, change.handle())
          ? new SqsException(
              SqsError.NOT_IN_FLIGHT, "The visibility timeout of the message has expired.")
          : SqsException.invalid(
              "ReceiptHandle",
              queue.write(change.handle()),
              "Message does not exist or is not available for visibility timeout change.");
    }
  }

  /** Twelve hours count from the receive, not from the change. */
  private void requireWithinLimit(Change change) throws SqsException, ApiException {
    long receivedMillis = change.handle().receivedMillis();
    if (receivedMillis == MessageTimes.NEVER || change.leaseMillis() == 0) {
      return;
    }
    long nowMillis = replica.queryLocally(new Query.ShowTime(), Result.Counted.class).messages();
    if ((nowMillis - receivedMillis + change.leaseMillis()) / 1000 > MAX_VISIBILITY_SECONDS) {
      throw SqsException.invalid(
          "VisibilityTimeout",
          change.leaseMillis() / 1000,
          "Total VisibilityTimeout for the message is beyond the limit [43200 seconds]");
    }
  }
}
