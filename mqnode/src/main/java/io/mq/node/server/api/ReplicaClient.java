package io.mq.node.server.api;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.queue.command.Result.Refused;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.ReplicaStatus;
import io.mq.node.server.auth.Caller;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.InFlightLimit;
import io.mq.node.server.http.Transfer;
import io.mq.node.server.loop.ReplicaPort;
import io.mq.shared.config.TopicFields;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Headers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;

/**
 * Sends commands and queries to the replica, and turns every failure into an {@link ApiException}.
 * Methods that return a result block until it is there. Thread-safe.
 */
public final class ReplicaClient {

  private static final String ANY_IS_FULL =
      "the topic or one of its subscribers has reached its limit";

  private final ReplicaPort replica;
  private final int timeoutMillis;
  private final String commandTimedOut;
  private final InFlightLimit inFlight;
  private final Deadlines deadlines;
  private final Function<NodeId, Optional<String>> clientUrls;

  ReplicaClient(
      ReplicaPort replica,
      int timeoutMillis,
      InFlightLimit inFlight,
      Deadlines deadlines,
      Function<NodeId, Optional<String>> clientUrls) {
    this.replica = replica;
    this.timeoutMillis = timeoutMillis;
    this.commandTimedOut =
        "timed out after " + timeoutMillis + " ms; the request may still take effect";
    this.inFlight = inFlight;
    this.deadlines = deadlines;
    this.clientUrls = clientUrls;
  }

  /** Returns the limit on the requests that wait for the replica. */
  public InFlightLimit inFlight() {
    return inFlight;
  }

  /**
   * Executes a command, in the session that the request's headers name, if any. Takes messages only
   * if there is memory for the response.
   */
  public <R extends Result> R execute(HttpRequest request, TopicCommand command, Class<R> type)
      throws ApiException {
    return execute(Requests.inSession(request, command), memory(request), type);
  }

  /** Executes a command that returns no messages. */
  public <R extends Result> R execute(Command command, Class<R> type) throws ApiException {
    return execute(command, AnswerMemory.UNLIMITED, type);
  }

  private <R extends Result> R execute(Command command, AnswerMemory memory, Class<R> type)
      throws ApiException {
    checkAttributes(command);
    return await(
        replica.execute(command, memory), type, ErrorCode.OUTCOME_UNKNOWN, commandTimedOut);
  }

  /**
   * Like {@link #execute(HttpRequest, TopicCommand, Class)}, but needs no thread. The future
   * completes on the selector's thread, because the event loop has no time to write responses.
   */
  <R extends Result> CompletableFuture<R> start(
      HttpRequest request, TopicCommand command, Class<R> type) throws ApiException {
    checkAttributes(command);
    if (command instanceof Command.Get) {
      request.requireClient();
    }
    return startAsItIs(request, Requests.inSession(request, command), type);
  }

  private <R extends Result> CompletableFuture<R> startAsItIs(
      HttpRequest request, Command command, Class<R> type) {
    CompletableFuture<Answer> pending = replica.execute(command, memory(request));
    return withTimeout(pending, ErrorCode.OUTCOME_UNKNOWN, commandTimedOut)
        .thenApplyAsync(answer -> result(showEntry(request, answer), type), request.selector());
  }

  /** Names the log entry of an answer in the response, if the request asks for that. */
  static Answer showEntry(HttpRequest request, Answer answer) {
    if (answer instanceof Answer.Done done
        && "true".equalsIgnoreCase(request.header(Headers.SHOW_ENTRY))) {
      done.entry()
          .ifPresent(at ->
              request.setResponseHeader(
                  Headers.ENTRY, "term=" + at.term() + ", index=" + at.index()));
    }
    return answer;
  }

  /**
   * Like {@link #start}, for independent commands. Completes with their answers, in order; those
   * that have none in time are unknown.
   */
  CompletableFuture<List<Answer>> startAll(HttpRequest request, List<Command> commands) {
    if (commands.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    if (commands.stream().anyMatch(command -> command.bare() instanceof Command.Get)) {
      request.requireClient();
    }
    AtomicReferenceArray<Answer> answers = new AtomicReferenceArray<>(commands.size());
    AtomicInteger missing = new AtomicInteger(commands.size());
    CompletableFuture<Void> all = new CompletableFuture<>();
    replica.executeAll(
        commands,
        memory(request),
        (answer, index) -> {
          answers.set(index, answer);
          if (missing.decrementAndGet() == 0) {
            all.complete(null);
          }
        });
    deadlines.cancelAfter(all, timeoutMillis);
    Answer late = new Answer.Failed(ErrorCode.OUTCOME_UNKNOWN, Optional.empty(), commandTimedOut);
    return all.handleAsync(
        (_, _) -> {
          List<Answer> known = new ArrayList<>(answers.length());
          for (int i = 0; i < answers.length(); i++) {
            known.add(Objects.requireNonNullElse(answers.get(i), late));
          }
          return known;
        },
        request.selector());
  }

  /** Like {@link #start}, for a put that has its session, with the failures of {@link #explain}. */
  public CompletableFuture<Result.Appended> startPut(HttpRequest request, Command put) {
    return startAsItIs(request, put, Result.Appended.class)
        .exceptionallyCompose(failure ->
            failure instanceof ApiException e && e.code() == ErrorCode.TOPIC_FULL
                ? request.onThread(() -> {
                  throw explain(e, (Command.Put) put.bare(), request.caller());
                })
                : CompletableFuture.failedFuture(failure));
  }

  /**
   * Returns the failure of a put, which says so if a subscriber is the cause. The state machine
   * does not record that, so it is looked up afterwards.
   */
  public ApiException explain(ApiException failure, Command.Put put, Caller caller) {
    if (failure.code() != ErrorCode.TOPIC_FULL) {
      return failure;
    }
    List<Result.TopicInfo> limited;
    try {
      limited =
          queryLocally(new Query.ListReceivers(put.topic()), Result.Topics.class).topics().stream()
              .skip(1)
              .filter(subscriber -> subscriber.settings().limits().mayRefuse())
              .toList();
    } catch (ApiException e) {
      return new ApiException(ErrorCode.TOPIC_FULL, ANY_IS_FULL);
    }
    if (limited.isEmpty()) {
      return failure;
    }
    long bytes = put.messages().stream().mapToLong(Message::size).sum();
    return new ApiException(
        ErrorCode.TOPIC_FULL,
        limited.stream()
            .filter(topic ->
                topic
                    .settings()
                    .limits()
                    .areExceededBy(topic.messages() + put.messages().size(), topic.bytes() + bytes))
            .findFirst()
            .map(full ->
                (caller.sees(full.topic()) ? "the subscriber " + full.topic() : "a subscriber")
                    + " has reached its limit, which blocks puts to its source; take its"
                    + " messages, raise its limit, or set its dropsOldest")
            .orElse(ANY_IS_FULL));
  }

  /** Returns the memory of a request, for the replica. */
  static AnswerMemory memory(HttpRequest request) {
    Transfer transfer = request.memory();
    return new AnswerMemory() {
      @Override
      public boolean reserve(long bytes) {
        return transfer.reserve(bytes);
      }

      @Override
      public void release(long bytes) {
        transfer.release(bytes);
      }
    };
  }

  /** Each snapshot and each list of topics contains all attributes. */
  private static void checkAttributes(Command command) throws ApiException {
    Map<String, String> attributes =
        switch (command) {
          case Command.CreateTopic(_, TopicSettings settings) -> settings.attributes();
          case Command.ChangeSettings(_, _, TopicSettings settings) -> settings.attributes();
          case Command _ -> Map.of();
        };
    int chars = attributes.isEmpty() ? 0 : attributes.toString().length();
    if (chars > TopicFields.MAX_ATTRIBUTE_CHARS) {
      throw ApiException.badRequest(
          "the attributes of a topic may have "
              + TopicFields.MAX_ATTRIBUTE_CHARS
              + " characters together; these have "
              + chars);
    }
  }

  /** Executes a linearizable query that returns no messages. */
  public <R extends Result> R query(Query query, Class<R> type) throws ApiException {
    return query(query, AnswerMemory.UNLIMITED, type);
  }

  private <R extends Result> R query(Query query, AnswerMemory memory, Class<R> type)
      throws ApiException {
    return await(
        replica.query(query, memory),
        type,
        ErrorCode.NO_LEADER,
        "no majority responded within " + timeoutMillis + " ms");
  }

  /**
   * Executes a linearizable query or, with {@code ?consistency=local}, a query of this node's own
   * state, which may be stale. Reads messages only if there is memory for the response.
   */
  <R extends Result> R query(HttpRequest request, Query query, Class<R> type) throws ApiException {
    String consistency = request.queryParam("consistency");
    AnswerMemory memory = memory(request);
    if (consistency == null || consistency.equals("linearizable")) {
      return query(query, memory, type);
    }
    if (!consistency.equals("local")) {
      throw ApiException.badRequest(
          "consistency must be linearizable or local; got " + consistency);
    }
    // Read before the query, so that the response reflects at least this index.
    long applied = replica.status().appliedIndex().value();
    R result = queryLocally(query, memory, type);
    request.setResponseHeader(Headers.CONSISTENCY, "local");
    request.setResponseHeader(Headers.APPLIED_INDEX, Long.toString(applied));
    return result;
  }

  /** Executes a query of this node's own state that returns no messages and may be stale. */
  public <R extends Result> R queryLocally(Query query, Class<R> type) throws ApiException {
    return queryLocally(query, AnswerMemory.UNLIMITED, type);
  }

  private <R extends Result> R queryLocally(Query query, AnswerMemory memory, Class<R> type)
      throws ApiException {
    return await(
        replica.queryLocally(query, memory),
        type,
        ErrorCode.BUSY,
        "this node did not respond within " + timeoutMillis + " ms");
  }

  /** Returns a recent status of the replica. */
  public ReplicaStatus status() {
    return replica.status();
  }

  Optional<String> clientUrl(NodeId node) {
    return clientUrls.apply(node);
  }

  private <R extends Result> R await(
      CompletableFuture<Answer> pending, Class<R> type, ErrorCode onTimeout, String timeoutDetail)
      throws ApiException {
    return result(withTimeout(pending, onTimeout, timeoutDetail).join(), type);
  }

  private CompletableFuture<Answer> withTimeout(
      CompletableFuture<Answer> pending, ErrorCode onTimeout, String timeoutDetail) {
    deadlines.cancelAfter(pending, timeoutMillis);
    return pending.exceptionally(failure ->
        failure instanceof CancellationException
            ? new Answer.Failed(onTimeout, Optional.empty(), timeoutDetail)
            : new Answer.Failed(
                ErrorCode.INTERNAL, Optional.empty(), "internal error: " + failure));
  }

  /** Returns the result in an answer, or throws its failure. */
  public <R extends Result> R result(Answer answer, Class<R> type) throws ApiException {
    return switch (answer) {
      case Answer.Done(Refused(Refusal reason), _) -> throw refused(reason);
      case Answer.Done(Result result, _) when type.isInstance(result) -> type.cast(result);
      case Answer.Done(Result result, _) ->
          throw new ApiException(
              ErrorCode.INTERNAL, "unexpected result " + result.getClass().getSimpleName());
      case Answer.Failed(ErrorCode code, Optional<NodeId> leader, String reason) ->
          throw new ApiException(
                  code, reason.isEmpty() ? describe(code) : reason, leader.flatMap(clientUrls))
              .naming(leader);
    };
  }

  private static ApiException refused(Refusal reason) {
    return switch (reason) {
      case TOPIC_EXISTS -> new ApiException(ErrorCode.TOPIC_EXISTS, "the topic already exists");
      case TOPIC_UNKNOWN -> new ApiException(ErrorCode.TOPIC_UNKNOWN, "the topic does not exist");
      case TOPIC_FULL -> new ApiException(ErrorCode.TOPIC_FULL, "the topic has reached its limit");
      case TOO_LARGE ->
          new ApiException(
              ErrorCode.TOO_LARGE,
              "a message is larger than the maxBytes of the topic or of one of its subscribers;"
                  + " raise that limit");
      case SETTINGS_CHANGED ->
          new ApiException(ErrorCode.BUSY, "the settings were changed meanwhile; try again");
      case TOPIC_NOT_EMPTY ->
          new ApiException(
              ErrorCode.TOPIC_NOT_EMPTY, "ordered can be changed only while the topic is empty");
      case BEHIND -> new ApiException(ErrorCode.BUSY, describe(ErrorCode.BUSY));
      case TOO_FAR ->
          ApiException.badRequest(
              "after must be the id of one of the first "
                  + Query.Peek.MAX_SKIPPED
                  + " ready messages");
      case QUEUE_EMPTY -> new ApiException(ErrorCode.QUEUE_EMPTY, "the topic is empty");
      case SESSION_UNKNOWN ->
          new ApiException(ErrorCode.SESSION_UNKNOWN, "the session expired or never existed");
      case SEQUENCE_TOO_OLD ->
          new ApiException(
              ErrorCode.SEQUENCE_TOO_OLD, "the session no longer has the response to this request");
      case SEQUENCE_REUSED ->
          new ApiException(
              ErrorCode.SEQUENCE_REUSED,
              "the session has used this "
                  + Headers.SEQUENCE
                  + " for another request; give each new request a higher one");
      case TOO_SOON ->
          new ApiException(
              ErrorCode.TOO_SOON,
              "the topic has a faithfulSeed and was purged or deleted less than 60 seconds ago");
      case SESSIONS_FULL ->
          new ApiException(
              ErrorCode.SESSIONS_FULL,
              "there are "
                  + QueueState.MAX_SESSIONS
                  + " sessions, or their unconfirmed responses take a third of the queues' memory;"
                  + " confirm responses with the header "
                  + Headers.CONFIRMED
                  + " and close unused sessions");
    };
  }

  private static String describe(ErrorCode code) {
    return switch (code) {
      case NOT_LEADER -> "this node is not the leader";
      case NO_LEADER -> "no leader is known";
      case BUSY -> "this node is overloaded; try again";
      case STOPPING -> "this node is stopping";
      case DISK_FULL -> "the disk is full";
      case QUEUES_FULL ->
          "the queues have reached the memory limit; take or acknowledge messages, or restart the"
              + " nodes with a larger heap";
      case OUTCOME_UNKNOWN -> "the leader changed before the outcome was known";
      default -> "internal error";
    };
  }

  long retryRoom() {
    return replica.retryRoom();
  }
}
