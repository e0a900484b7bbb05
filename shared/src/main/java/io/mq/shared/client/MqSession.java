package io.mq.shared.client;

import io.mq.shared.client.RetryingCall.Backoff;
import io.mq.shared.client.RetryingCall.Reader;
import io.mq.shared.client.RetryingCall.Retry;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.ErrorCode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/**
 * Sends requests that take effect exactly once, however often they are retried. Opens its session
 * with the first request that needs one. It sends one request at a time, so each thread should have
 * its own. The callbacks of its asynchronous puts may use it too.
 *
 * <p>Programs without sessions get plain requests: one that was sent and not answered is not
 * retried, and its outcome is unknown.
 */
public final class MqSession {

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
  @SuppressWarnings("deprecation")
  public record TopicInfo(
      String topic,
      long ready,
      long leased,
      long delayed,
      long nextMessageId,
      long bytes,
      Map<String, Object> settings)
      implements io.mq.shared.client.TopicInfo {}

  /**
   * A message that returns to the queue unless it is acknowledged in time.
   *
   * @param receipt to acknowledge or return it; empty if the message was removed
   */
  public record LeasedMessage(String receipt, String text) {}

  /** Like {@link LeasedMessage}, with the bytes of a message that need not be UTF-8. */
  @SuppressWarnings("ArrayRecordComponent") // Callers own the array, and do not compare messages.
  public record LeasedBytes(String receipt, byte[] bytes) {}

  private static final long UNOPENED = 0;

  /** Clients, proxies and servers remove such segments from a path, even if they are encoded. */
  private static final Pattern UNUSABLE_SEGMENT = Pattern.compile("/\\.{0,2}(/|$)");

  /** Stands in a path for a name without an encoding. No UTF-8 contains this byte. */
  private static final String NOT_UNICODE = "%FF";

  /** Longer waits take several requests, so that a node that hangs is noticed. */
  private static final long MAX_WAIT_MILLIS = 10_000;

  /** The longest request while a callback may call the session, which would have to wait for it. */
  private static final long SHORT_WAIT_MILLIS = 50;

  private final MqClient client;
  private volatile int timeoutMillis;
  private volatile boolean supported;

  // Only the call whose turn it is uses these two; see PutBuffer.
  private long session = UNOPENED;
  private long sequence;

  private volatile String lastNode = "";
  private final PutBuffer buffer;

  /** Whether the last lease got messages while other operations were under way. */
  private volatile boolean expectsMessages;

  MqSession(MqClient client, int timeoutMillis, boolean supported) {
    this.client = client;
    this.timeoutMillis = timeoutMillis;
    this.supported = supported;
    this.buffer = new PutBuffer(client, this);
  }

  /** Returns the URL of the node that got the last request; empty before the first. */
  public String lastNode() {
    return lastNode;
  }

  /** Sets the timeout of the next requests. */
  public void setDeadlineMillis(int millis) {
    timeoutMillis = millis;
  }

  /** Creates an empty topic. */
  public Outcome<Boolean> createTopic(String topic) {
    if (UNUSABLE_SEGMENT.matcher("/" + encode(topic)).find()) {
      return unusableName();
    }
    String body = Json.write(Map.of("topic", topic));
    return change(HttpRequest.json("PUT", "/topic", body), response -> true);
  }

  /** Creates an empty topic with settings, which {@code docs/reference/http-api.md} describes. */
  public Outcome<Boolean> createTopic(String topic, Map<String, Object> settings) {
    return settings.isEmpty()
        ? createTopic(topic)
        : change(
            HttpRequest.json("PUT", "/v1/topics/" + encode(topic), Json.write(settings)),
            response -> true);
  }

  /** Changes some settings of a topic. */
  public Outcome<Boolean> changeTopic(String topic, Map<String, Object> settings) {
    return change(
        HttpRequest.json("PATCH", "/v1/topics/" + encode(topic), Json.write(settings)),
        response -> true);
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
    return change(HttpRequest.of("DELETE", "/v1/topics/" + encode(topic)), response -> true);
  }

  /** Appends one message. */
  public Outcome<Boolean> put(String topic, String message) {
    return putInTurn(topic, putOne(topic, Json.quote(message)));
  }

  /** Appends one message with options, which {@code docs/reference/http-api.md} describes. */
  public Outcome<Boolean> put(String topic, String message, Map<String, Object> options) {
    return options.isEmpty()
        ? put(topic, message)
        : putInTurn(topic, putList(topic, "[" + withOptions(message, options) + "]"));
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

  /**
   * Appends messages from the buffer, all or none. Several do not wait for room in the topic.
   *
   * @param messages as JSON: all texts, or all objects
   */
  Outcome<Boolean> putBuffered(String topic, List<String> messages, long millis) {
    boolean isSingle = messages.size() == 1;
    Change put =
        isSingle && messages.getFirst().startsWith("\"")
            ? putOne(topic, messages.getFirst())
            : putList(topic, "[" + String.join(",", messages) + "]");
    return send(put, response -> true, new Backoff(millis), !isSingle);
  }

  /** Returns false without a session, and once the nodes have turned out to have no sessions. */
  boolean isNumbered() {
    return supported;
  }

  private static String withOptions(String message, Map<String, Object> options) {
    Map<String, Object> fields = new LinkedHashMap<>(options);
    fields.put("message", message);
    return Json.write(fields);
  }

  private static Change putOne(String topic, String quoted) {
    String body = "{\"topic\":" + Json.quote(topic) + ",\"message\":" + quoted + "}";
    return Change.shared(
        HttpRequest.json("PUT", "/message", body), "put", topic, "\"messages\":[" + quoted + "]");
  }

  private static Change putList(String topic, String list) {
    String fields = "\"messages\":" + list;
    return Change.shared(
        HttpRequest.json("POST", messagesPath(topic), "{" + fields + "}"), "put", topic, fields);
  }

  /** Removes and returns the first message. */
  public Outcome<String> get(String topic) {
    return get(topic, new Backoff(timeoutMillis));
  }

  private Outcome<String> get(String topic, Backoff backoff) {
    HttpRequest request = HttpRequest.of("GET", "/message/" + encode(topic));
    return change(Change.shared(request, "take", topic, "\"max\":1"), Replies::message, backoff);
  }

  /** Removes and returns the first messages, up to {@code max}, at most 256. */
  public Outcome<List<String>> getAll(String topic, int max) {
    String path = messagesPath(topic) + "/take?max=" + max;
    Change take = Change.shared(HttpRequest.of("POST", path), "take", topic, "\"max\":" + max);
    return change(take, Replies::messages, new Backoff(timeoutMillis));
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
        .map(
            all ->
                all.stream()
                    .map(
                        each ->
                            new LeasedMessage(
                                each.receipt(), new String(each.bytes(), StandardCharsets.UTF_8)))
                    .toList());
  }

  /** Leases messages as above, and leaves those that are no text unchanged. */
  public Outcome<List<LeasedBytes>> leaseBytes(
      String topic, int max, long leaseMillis, long waitMillis) {
    Change lease = leaseOf(topic, max, leaseMillis);
    long start = System.nanoTime();
    // A request that may wait travels alone, so a busy consumer first asks without waiting.
    long left = expectsMessages ? 0 : waitMillis;
    Outcome<List<LeasedBytes>> leased;
    Backoff backoff;
    do {
      long longest = buffer.isIdle() ? MAX_WAIT_MILLIS : SHORT_WAIT_MILLIS;
      backoff = new Backoff(timeoutMillis, Math.clamp(left, 0, longest));
      leased = change(lease, Replies::leased, backoff);
      left = waitMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    } while (isRefused(leased, ErrorCode.QUEUE_EMPTY)
        && left > 0
        && !Thread.currentThread().isInterrupted());
    expectsMessages = leased instanceof Outcome.Done && client.lane(lastNode).isBusy();
    if (isRefused(leased, ErrorCode.NOT_FOUND)) {
      return get(topic, backoff)
          .map(text -> List.of(new LeasedBytes("", text.getBytes(StandardCharsets.UTF_8))));
    }
    return leased;
  }

  static Change leaseOf(String topic, int max, long leaseMillis) {
    String path = messagesPath(topic) + "/lease?max=" + max + "&leaseMillis=" + leaseMillis;
    String fields = "\"max\":" + max + ",\"leaseMillis\":" + leaseMillis;
    return Change.shared(HttpRequest.of("POST", path), "lease", topic, fields);
  }

  static boolean isRefused(Outcome<?> outcome, ErrorCode code) {
    return outcome instanceof Outcome.Refused<?> refused && refused.code() == code;
  }

  /** Removes up to 1000 leased messages. Returns the receipts that were stale. */
  public Outcome<List<String>> acknowledge(String topic, List<String> receipts) {
    return settle("acknowledge", "", "", topic, receipts);
  }

  /** Returns up to 1000 leased messages to the queue. Returns the receipts that were stale. */
  public Outcome<List<String>> returnMessages(String topic, List<String> receipts) {
    return settle("return", "", "", topic, receipts);
  }

  /**
   * Lets the leases of up to 1000 messages end {@code leaseMillis} from now. Returns the receipts
   * that were stale.
   */
  public Outcome<List<String>> extend(String topic, List<String> receipts, long leaseMillis) {
    return settle(
        "extend",
        "?leaseMillis=" + leaseMillis,
        ",\"leaseMillis\":" + leaseMillis,
        topic,
        receipts);
  }

  private Outcome<List<String>> settle(
      String how, String query, String queryAsFields, String topic, List<String> receipts) {
    Change settle = settlementOf(how, query, queryAsFields, topic, receipts);
    return change(settle, response -> response.json().texts("stale"), new Backoff(timeoutMillis));
  }

  static Change settlementOf(
      String how, String query, String queryAsFields, String topic, List<String> receipts) {
    String fields = "\"receipts\":" + Json.write(receipts);
    HttpRequest request =
        HttpRequest.json("POST", messagesPath(topic) + "/" + how + query, "{" + fields + "}");
    return Change.shared(request, how, topic, fields + queryAsFields);
  }

  /** Returns the first messages, up to {@code max}, without removing them. */
  public Outcome<List<String>> peek(String topic, int max) {
    String path = messagesPath(topic) + "?max=" + max;
    return ask(HttpRequest.of("GET", path), Replies::messages, new Backoff(timeoutMillis));
  }

  /** Returns the statistics of a topic. */
  public Outcome<TopicInfo> topic(String topic) {
    HttpRequest request = HttpRequest.of("GET", "/v1/topics/" + encode(topic));
    return ask(request, response -> Replies.info(response.json()), new Backoff(timeoutMillis));
  }

  /** Returns the names of all topics, in order of creation. */
  public Outcome<List<String>> topicNames() {
    return topicNames(new Backoff(timeoutMillis));
  }

  private Outcome<List<String>> topicNames(Backoff backoff) {
    return ask(
        HttpRequest.of("GET", "/topic"), response -> response.json().texts("topics"), backoff);
  }

  /** Returns the statistics of all topics, in order of creation. */
  public Outcome<List<TopicInfo>> topics() {
    Backoff backoff = new Backoff(timeoutMillis);
    Outcome<List<TopicInfo>> topics =
        ask(
            HttpRequest.of("GET", "/v1/topics"),
            response -> {
              List<TopicInfo> all = new ArrayList<>();
              for (JsonObject each : response.json().objects("topics")) {
                all.add(Replies.info(each));
              }
              return all;
            },
            backoff);
    if (isRefused(topics, ErrorCode.NOT_FOUND)) {
      return topicNames(backoff)
          .map(
              names ->
                  names.stream()
                      .map(name -> new TopicInfo(name, -1, -1, -1, -1, -1, Map.of()))
                      .toList());
    }
    return topics;
  }

  private <T> Outcome<T> ask(HttpRequest request, Reader<T> reader, Backoff backoff) {
    Optional<Outcome<T>> refusal = refusal(request);
    if (refusal.isPresent()) {
      return refusal.get();
    }
    RetryingCall<T> attempts =
        new RetryingCall<>(client, buffer, Retry.IDEMPOTENT, reader, backoff);
    return buffer.inTurn(null, backoff.leftMillis(), () -> run(attempts, Change.alone(request)));
  }

  private Outcome<Boolean> putInTurn(String topic, Change put) {
    Backoff backoff = new Backoff(timeoutMillis);
    return buffer.inTurn(
        topic, backoff.leftMillis(), () -> send(put, response -> true, backoff, false));
  }

  private <T> Outcome<T> change(HttpRequest request, Reader<T> reader) {
    return change(Change.alone(request), reader, new Backoff(timeoutMillis));
  }

  <T> Outcome<T> change(Change change, Reader<T> reader, Backoff backoff) {
    return buffer.inTurn(null, backoff.leftMillis(), () -> send(change, reader, backoff, false));
  }

  /** Sends a command with the next sequence number of the session. */
  private <T> Outcome<T> send(
      Change change, Reader<T> reader, Backoff backoff, boolean givesUpWhenFull) {
    Optional<Outcome<T>> refusal = refusal(change.request());
    if (refusal.isPresent()) {
      return refusal.get();
    }
    while (true) {
      if (supported && session == UNOPENED) {
        Outcome<Long> opened = open(backoff);
        if (opened instanceof Outcome.Refused<Long>(ErrorCode code, String detail) && supported) {
          return new Outcome.Refused<>(code, detail);
        }
        if (opened instanceof Outcome.Unknown<Long>(String detail)) {
          // The request itself was not sent.
          return new Outcome.Refused<>(ErrorCode.NO_LEADER, detail);
        }
      }
      RetryingCall<T> attempts =
          new RetryingCall<>(
              client, buffer, supported ? Retry.IN_SESSION : Retry.NEVER, reader, backoff);
      if (givesUpWhenFull) {
        attempts.giveUpWhenFull();
      }
      Change sent =
          supported ? change.numbered(session, ++sequence) : Change.alone(change.request());
      Outcome<T> outcome = run(attempts, sent);
      if (!attempts.needsNewSession() || backoff.isOver()) {
        return outcome;
      }
      client.sessions().remove(session);
      session = UNOPENED;
    }
  }

  /** Refuses a request that would arrive with another topic or text than the caller gave. */
  private static <T> Optional<Outcome<T>> refusal(HttpRequest request) {
    if (request.path().contains(NOT_UNICODE) || !isUnicode(request.body())) {
      return Optional.of(
          new Outcome.Refused<>(ErrorCode.BAD_REQUEST, "invalid text: unpaired surrogate"));
    }
    return UNUSABLE_SEGMENT.matcher(request.path()).find()
        ? Optional.of(unusableName())
        : Optional.empty();
  }

  private static <T> Outcome<T> unusableName() {
    return new Outcome.Refused<>(
        ErrorCode.BAD_REQUEST,
        "a topic name must not be empty, \".\" or \"..\", because URLs cannot contain these");
  }

  private static boolean isUnicode(String text) {
    for (int i = 0; i < text.length(); ) {
      int codePoint = text.codePointAt(i);
      if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
        return false;
      }
      i += Character.charCount(codePoint);
    }
    return true;
  }

  private Outcome<Long> open(Backoff backoff) {
    // Idempotent, because an additional session does no harm and expires.
    RetryingCall<Long> attempts =
        new RetryingCall<>(
            client,
            buffer,
            Retry.IDEMPOTENT,
            response -> response.json().number("session"),
            backoff);
    attempts.neverWait();
    Outcome<Long> outcome = run(attempts, Change.alone(HttpRequest.of("POST", "/v1/sessions")));
    if (outcome instanceof Outcome.Done<Long>(Long id)) {
      session = id;
      sequence = 0;
      client.sessions().add(id);
    } else if (isRefused(outcome, ErrorCode.NOT_FOUND)) {
      supported = false;
    }
    return outcome;
  }

  private <T> Outcome<T> run(RetryingCall<T> attempts, Change change) {
    Outcome<T> outcome = attempts.run(change);
    lastNode = attempts.lastNode();
    return outcome;
  }

  private static String messagesPath(String topic) {
    return "/v1/topics/" + encode(topic) + "/messages";
  }

  private static String encode(String topic) {
    return isUnicode(topic)
        ? URLEncoder.encode(topic, StandardCharsets.UTF_8).replace("+", "%20")
        : NOT_UNICODE;
  }
}
