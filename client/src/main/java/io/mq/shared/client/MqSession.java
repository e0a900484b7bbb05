package io.mq.shared.client;

import static io.mq.shared.client.Changes.encode;
import static io.mq.shared.client.Changes.messagesPath;
import static io.mq.shared.client.Changes.putList;
import static io.mq.shared.client.Changes.putOne;
import static io.mq.shared.client.Changes.topicPath;

import io.mq.shared.client.Call.Reader;
import io.mq.shared.client.Call.Retry;
import io.mq.shared.json.Json;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Headers;
import io.mq.shared.wire.Pipelining;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Sends requests that take effect exactly once, however often they are retried. It sends one
 * request at a time, so each thread should have its own. An idle one holds nothing in the cluster,
 * so closing it is optional. The callbacks of its asynchronous puts may use it too.
 *
 * <p>Programs without sessions get plain requests: one that was sent and not answered is not
 * retried, and its outcome is unknown.
 */
public final class MqSession implements AutoCloseable {

  /**
   * The statistics of a topic; -1 if the node does not report them.
   *
   * @param ready messages that can be taken
   * @param leased messages on lease
   * @param delayed messages whose delay is not over
   * @param nextMessageId of the next message put
   * @param bytes of all messages
   * @param settings those that differ from the default
   */
  public record TopicInfo(
      String topic,
      long ready,
      long leased,
      long delayed,
      long nextMessageId,
      long bytes,
      Map<String, Object> settings) {}

  /**
   * A message that returns to the queue unless it is acknowledged in time.
   *
   * @param receipt to acknowledge or return it; empty if the message was removed
   * @param text null for a message that is not UTF-8
   */
  public record LeasedMessage(String receipt, String text) {

    /**
     * Returns the body.
     *
     * @throws IllegalStateException if it is not UTF-8, so that no program acknowledges a message
     *     of which it has only a changed text
     */
    @Override
    public String text() {
      if (text == null) {
        throw new IllegalStateException("the message is not UTF-8; lease it with leaseBytes");
      }
      return text;
    }
  }

  /** A message that stays in its topic. */
  public record PeekedMessage(long id, String text) {}

  /** Like {@link LeasedMessage}, with the bytes of a message that need not be UTF-8. */
  @SuppressWarnings("ArrayRecordComponent") // Callers own the array, and do not compare messages.
  public record LeasedBytes(String receipt, byte[] bytes) {}

  /**
   * A message of {@link #leaseAhead}.
   *
   * @param attempt counts from 1. A lease that was returned is no attempt
   */
  @SuppressWarnings("ArrayRecordComponent") // As above.
  public record LeasedAhead(String receipt, int attempt, byte[] bytes) {}

  /** Like {@link PeekedMessage}, with the bytes of a message that need not be UTF-8. */
  @SuppressWarnings("ArrayRecordComponent") // As above.
  public record PeekedBytes(long id, byte[] bytes) {}

  /** Longer waits take several requests, so that a node that hangs is noticed. */
  private static final long MAX_WAIT_MILLIS = 10_000;

  /** The longest request while a callback may call the session, which would have to wait for it. */
  private static final long SHORT_WAIT_MILLIS = 50;

  private final MqClient client;
  private volatile int timeoutMillis;
  private volatile boolean isStrict;

  /** Only the call whose turn it is uses it; see {@link PutBuffer}. */
  private final Numbering session;

  private volatile String lastNode = "";
  private final PutBuffer buffer;

  /** Whether the last lease got messages while other operations were under way. */
  private volatile boolean expectsMessages;

  MqSession(MqClient client, int timeoutMillis, boolean isStrict, boolean isNumbered) {
    this.client = client;
    this.timeoutMillis = timeoutMillis;
    this.isStrict = isStrict;
    this.session = new Numbering(client.route(), isNumbered);
    this.buffer = new PutBuffer(client, session, isStrict, node -> lastNode = node);
  }

  /** Returns the URL of the node that got the last request; empty before the first. */
  public String lastNode() {
    return lastNode;
  }

  /** Sets the timeout of the next requests. It also ends transfers that make progress. */
  public void setDeadlineMillis(int millis) {
    timeoutMillis = millis;
    if (!isStrict) {
      isStrict = true;
      buffer.makeStrict();
    }
  }

  /** Creates an empty topic. */
  public Outcome<Boolean> createTopic(String topic) {
    Optional<Outcome<Boolean>> refusal = Changes.refusalOfPath("/" + encode(topic));
    if (refusal.isPresent()) {
      return refusal.get();
    }
    String body = Json.write(Map.of("topic", topic));
    return change(HttpRequest.json("PUT", "/topic", body), response -> true);
  }

  /** Creates an empty topic with settings, which {@code docs/queue/http.md} describes. */
  public Outcome<Boolean> createTopic(String topic, Map<String, Object> settings) {
    return settings.isEmpty()
        ? createTopic(topic)
        : change(HttpRequest.json("PUT", topicPath(topic), Json.write(settings)), response -> true);
  }

  /** Changes some settings of a topic. */
  public Outcome<Boolean> changeTopic(String topic, Map<String, Object> settings) {
    return change(
        HttpRequest.json("PATCH", topicPath(topic), Json.write(settings)), response -> true);
  }

  /** Removes all messages of a topic and returns their number. */
  public Outcome<Long> purge(String topic) {
    return change(
        HttpRequest.of("DELETE", messagesPath(topic)), response -> response.json().number("count"));
  }

  /**
   * Moves dead letters out of a topic, up to {@code max}, and returns their number.
   *
   * @param target null for the topics where they were put
   */
  public Outcome<Long> redrive(String topic, String target, int max) {
    String to = target == null ? "" : "&to=" + encode(target);
    return change(
        HttpRequest.of("POST", messagesPath(topic) + "/redrive?max=" + max + to),
        response -> response.json().number("count"));
  }

  /** Deletes a topic and all its messages. */
  public Outcome<Boolean> deleteTopic(String topic) {
    return change(HttpRequest.of("DELETE", topicPath(topic)), response -> true);
  }

  /** Appends one message. */
  public Outcome<Boolean> put(String topic, String message) {
    return putInTurn(topic, putOne(topic, Json.quote(message)));
  }

  /** Appends one message with options, which {@code docs/queue/http.md} describes. */
  public Outcome<Boolean> put(String topic, String message, Map<String, Object> options) {
    return options.isEmpty()
        ? put(topic, message)
        : putInTurn(topic, putList(topic, "[" + withOptions(message, options) + "]"));
  }

  /** Appends one message of any bytes. If they are not UTF-8, consumers of text pass over it. */
  public Outcome<Boolean> put(String topic, byte[] message) {
    return put(topic, message, Map.of());
  }

  /** Like {@link #put(String, byte[])}, with the options of a message. */
  public Outcome<Boolean> put(String topic, byte[] message, Map<String, Object> options) {
    Map<String, Object> fields = new LinkedHashMap<>(options);
    fields.put("messageBase64", Base64.getEncoder().encodeToString(message));
    return putInTurn(topic, putList(topic, "[" + Json.write(fields) + "]"));
  }

  /** Appends up to 1000 messages, all or none, in order. */
  public Outcome<Boolean> putAll(String topic, List<String> messages) {
    return putInTurn(topic, putList(topic, Json.write(messages)));
  }

  /**
   * Appends one message without waiting for the outcome. The puts of a session take effect in the
   * order of their calls, each at most once, and one that fails does not stop the next. The other
   * methods of the session first wait for them, and so does {@link MqClient#close}. A put waits for
   * room in a full topic only until a later put to another topic has used half its time.
   *
   * <p>A session buffers 16,384 messages, 16 Mi characters or 128 changes of the topic. While its
   * buffer is full, this method blocks; at the deadline, the put is refused with {@code BUSY}.
   *
   * <p>Callbacks may call every method of any session or client, and may wait for other puts. Those
   * of a session run one at a time, in order. The next one starts on another thread if the running
   * one waits for a future of a put, has run for a second, or would delay it beyond its deadline.
   *
   * @return completes with the outcome. Cancelling it withdraws the put unless that is on its way
   */
  public CompletableFuture<Outcome<Boolean>> putAsync(String topic, String message) {
    return putAsync(topic, message, Map.of());
  }

  /** Like {@link #putAsync(String, String)}, with the options of a message. */
  public CompletableFuture<Outcome<Boolean>> putAsync(
      String topic, String message, Map<String, Object> options) {
    return putAsync(topic, message, options, null);
  }

  CompletableFuture<Outcome<Boolean>> putAsync(
      String topic, String message, Map<String, Object> options, AtomicBoolean seriesFailed) {
    String json = options.isEmpty() ? Json.quote(message) : withOptions(message, options);
    return buffer.add(Objects.requireNonNull(topic), json, timeoutMillis, seriesFailed);
  }

  /**
   * Waits until the future of each asynchronous put is complete and its callbacks have returned,
   * until the put's deadline at most. In a callback, it does not wait for other callbacks.
   *
   * @throws IllegalStateException in a callback, if 1024 callbacks of its session are running
   */
  public void flush() {
    buffer.flush();
  }

  /** Waits as {@link #flush} does. Later calls are refused with {@code STOPPING}. */
  @Override
  public void close() {
    buffer.flush();
    buffer.close();
  }

  private static String withOptions(String message, Map<String, Object> options) {
    Map<String, Object> fields = new LinkedHashMap<>(options);
    fields.put("message", message);
    return Json.write(fields);
  }

  /** Removes and returns the first message that is text. Binary ones stay in the topic. */
  public Outcome<String> get(String topic) {
    return get(topic, deadline());
  }

  private Outcome<String> get(String topic, Deadline deadline) {
    HttpRequest request = HttpRequest.of("GET", "/message/" + encode(topic));
    return change(Change.shared(request, "take", topic, "\"max\":1"), Replies::message, deadline);
  }

  /** Like {@link #get}, for up to {@code max} messages, at most 256. */
  public Outcome<List<String>> getAll(String topic, int max) {
    String path = messagesPath(topic) + "/take?max=" + max;
    HttpRequest request = HttpRequest.of("POST", path).with(Headers.ONLY_TEXT, "true");
    Change take = Change.shared(request, "take", topic, "\"max\":" + max);
    return change(take, Replies::messages, deadline());
  }

  /**
   * Leases the first messages, up to {@code max}, at most 256. Programs without leases return one
   * message and remove it.
   */
  public Outcome<List<LeasedMessage>> lease(String topic, int max, long leaseMillis) {
    return lease(topic, max, leaseMillis, 0);
  }

  /**
   * Leases messages as above. If the topic is empty, waits up to {@code waitMillis} for a message,
   * or until the thread is interrupted.
   */
  public Outcome<List<LeasedMessage>> lease(
      String topic, int max, long leaseMillis, long waitMillis) {
    return leaseBytes(topic, max, leaseMillis, waitMillis)
        .map(all ->
            all.stream()
                .map(each ->
                    new LeasedMessage(each.receipt(), MqMessage.decode(each.bytes()).orElse(null)))
                .toList());
  }

  /** Leases messages as above, and leaves those that are no text unchanged. */
  public Outcome<List<LeasedBytes>> leaseBytes(
      String topic, int max, long leaseMillis, long waitMillis) {
    Change lease = Changes.lease(topic, Json.object("max", max, "leaseMillis", leaseMillis));
    return lease(topic, lease, waitMillis, Replies::leased, bytes -> new LeasedBytes("", bytes));
  }

  /**
   * Like {@link #leaseBytes}, but the lease is no delivery if it is returned or expires. It becomes
   * one through {@link #reportStarted} or {@link #reportFailed}.
   */
  public Outcome<List<LeasedAhead>> leaseAhead(
      String topic, int max, long leaseMillis, long waitMillis) {
    Change lease =
        Changes.lease(
            topic,
            Json.object(
                "max", max, "leaseMillis", leaseMillis, "aheadBytes", Pipelining.MAX_BYTES));
    return lease(
        topic, lease, waitMillis, Replies::leasedAhead, bytes -> new LeasedAhead("", 1, bytes));
  }

  private <T> Outcome<List<T>> lease(
      String topic,
      Change lease,
      long waitMillis,
      Reader<List<T>> reader,
      Function<byte[], T> withoutLease) {
    long start = System.nanoTime();
    // A request that may wait travels alone, so a busy consumer first asks without waiting.
    long left = expectsMessages ? 0 : waitMillis;
    Outcome<List<T>> leased;
    Deadline deadline;
    do {
      long longest = buffer.isIdle() ? MAX_WAIT_MILLIS : SHORT_WAIT_MILLIS;
      deadline = new Deadline(Clock.now(), timeoutMillis, Math.clamp(left, 0, longest), isStrict);
      leased = change(lease, reader, deadline);
      left = waitMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    } while (isRefused(leased, ErrorCode.QUEUE_EMPTY)
        && left > 0
        && !Thread.currentThread().isInterrupted());
    expectsMessages = leased instanceof Outcome.Done && client.caller().lane(lastNode).isBusy();
    if (isRefused(leased, ErrorCode.NOT_FOUND) && client.route().leadsToOtherProgram()) {
      return get(topic, deadline)
          .map(text -> List.of(withoutLease.apply(text.getBytes(StandardCharsets.UTF_8))));
    }
    return leased;
  }

  private static boolean isRefused(Outcome<?> outcome, ErrorCode code) {
    return outcome instanceof Outcome.Refused<?> refused && refused.code() == code;
  }

  /** Removes up to 1000 leased messages. Returns the receipts that were stale. */
  public Outcome<List<String>> acknowledge(String topic, List<String> receipts) {
    return settle("acknowledge", topic, receipts, Map.of());
  }

  /** Returns up to 1000 leased messages to the queue. Returns the receipts that were stale. */
  public Outcome<List<String>> returnMessages(String topic, List<String> receipts) {
    return settle("return", topic, receipts, Map.of());
  }

  /**
   * Lets the leases of up to 1000 messages end {@code leaseMillis} from now. Returns the receipts
   * that were stale.
   */
  public Outcome<List<String>> extend(String topic, List<String> receipts, long leaseMillis) {
    return settle("extend", topic, receipts, Map.of("leaseMillis", leaseMillis));
  }

  /** Like {@link #extend}, and makes a lease of {@link #leaseAhead} a delivery if it expires. */
  public Outcome<List<String>> reportStarted(String topic, String receipt, long leaseMillis) {
    return report(topic, receipt, "started", leaseMillis);
  }

  /** Makes a lease of {@link #leaseAhead} a delivery. The message comes again after the pause. */
  public Outcome<List<String>> reportFailed(String topic, String receipt, long pauseMillis) {
    return report(topic, receipt, "failed", pauseMillis);
  }

  private Outcome<List<String>> report(String topic, String receipt, String handling, long millis) {
    return settle(
        "extend",
        topic,
        List.of(receipt),
        Json.object("leaseMillis", millis, "handling", handling));
  }

  private Outcome<List<String>> settle(
      String how, String topic, List<String> receipts, Map<String, Object> parameters) {
    return change(Changes.settle(how, topic, receipts, parameters), Replies::stale, deadline());
  }

  /** Returns the first messages, up to {@code max}, without removing them. */
  public Outcome<List<String>> peek(String topic, int max) {
    String path = messagesPath(topic) + "?max=" + max;
    return ask(HttpRequest.of("GET", path), Replies::messages, deadline());
  }

  /** Like {@link #peek}, but begins behind the message with an id, or at the head for 0. */
  public Outcome<List<PeekedMessage>> peekAfter(String topic, long id, int max) {
    return ask(peekRequest(topic, id, max), Replies::peeked, deadline());
  }

  /** Like {@link #peekAfter}, and leaves messages that are no text unchanged. */
  public Outcome<List<PeekedBytes>> peekBytes(String topic, long id, int max) {
    return ask(peekRequest(topic, id, max), Replies::peekedBytes, deadline());
  }

  private static HttpRequest peekRequest(String topic, long id, int max) {
    return HttpRequest.of(
        "GET", messagesPath(topic) + "?max=" + max + (id == 0 ? "" : "&after=" + id));
  }

  /** Returns the statistics of a topic. */
  public Outcome<TopicInfo> topic(String topic) {
    HttpRequest request = HttpRequest.of("GET", topicPath(topic));
    return ask(request, response -> Replies.info(response.json()), deadline());
  }

  /** Returns the names of all topics, in order of creation. */
  public Outcome<List<String>> topicNames() {
    return topicNames(deadline());
  }

  private Outcome<List<String>> topicNames(Deadline deadline) {
    return ask(
        HttpRequest.of("GET", "/topic"), response -> response.json().texts("topics"), deadline);
  }

  /** Returns the statistics of all topics, in order of creation. */
  public Outcome<List<TopicInfo>> topics() {
    Deadline deadline = deadline();
    Outcome<List<TopicInfo>> topics =
        ask(HttpRequest.of("GET", "/v1/topics"), Replies::topics, deadline);
    if (isRefused(topics, ErrorCode.NOT_FOUND) && client.route().leadsToOtherProgram()) {
      return topicNames(deadline)
          .map(names ->
              names.stream()
                  .map(name -> new TopicInfo(name, -1, -1, -1, -1, -1, Map.of()))
                  .toList());
    }
    return topics;
  }

  private Deadline deadline() {
    return new Deadline(Clock.now(), timeoutMillis, isStrict);
  }

  private <T> Outcome<T> ask(HttpRequest request, Reader<T> reader, Deadline deadline) {
    Optional<Outcome<T>> refusal = Changes.refusal(request);
    if (refusal.isPresent()) {
      return refusal.get();
    }
    Call<T> call =
        new Call<>(client.route(), Change.alone(request), Retry.IDEMPOTENT, reader, deadline);
    return buffer.inTurn(null, deadline, () -> run(call));
  }

  private Outcome<Boolean> putInTurn(String topic, Change put) {
    Deadline deadline = deadline();
    return buffer.inTurn(topic, deadline, () -> send(put, response -> true, deadline));
  }

  private <T> Outcome<T> change(HttpRequest request, Reader<T> reader) {
    return change(Change.alone(request), reader, deadline());
  }

  private <T> Outcome<T> change(Change change, Reader<T> reader, Deadline deadline) {
    return buffer.inTurn(null, deadline, () -> send(change, reader, deadline));
  }

  /** Sends a command with the next sequence number of the session. */
  private <T> Outcome<T> send(Change change, Reader<T> reader, Deadline deadline) {
    Optional<Outcome<T>> refusal = Changes.refusal(change.request());
    if (refusal.isPresent()) {
      return refusal.get();
    }
    while (true) {
      if (session.needsOpening()) {
        Call<Numbering.Opened> opening = session.open(deadline);
        client.route().sessions.open(opening, () -> run(opening));
        Outcome<T> unsent = session.openedOrDoneWithout(opening.outcome());
        if (unsent != null) {
          return unsent;
        }
      }
      long number = session.next();
      Call<T> call = session.call(change, number, reader, deadline);
      Outcome<T> outcome = run(call);
      session.ended(number, call);
      if (!call.needsNewSession()
          || deadline.isOver(Clock.now())
          || Thread.currentThread().isInterrupted()) {
        return outcome;
      }
      session.expired();
    }
  }

  private <T> Outcome<T> run(Call<T> call) {
    Outcome<T> outcome = client.caller().run(call, buffer::pauseBlockingCall);
    lastNode = call.lastNode();
    return outcome;
  }
}
