package io.mq.node.server.api;

import static io.mq.node.server.api.Takes.NOTHING;
import static io.mq.node.server.api.Takes.SESSION;
import static io.mq.node.server.http.Access.ANY_USER;
import static io.mq.node.server.http.ErrorResponses.OPEN_API;
import static io.mq.node.server.http.Route.Admission.COUNTED;
import static io.mq.node.server.http.Route.Handler.blocking;
import static io.mq.node.server.http.Route.Method.DELETE;
import static io.mq.node.server.http.Route.Method.GET;
import static io.mq.node.server.http.Route.Method.PATCH;
import static io.mq.node.server.http.Route.Method.POST;
import static io.mq.node.server.http.Route.Method.PUT;
import static io.mq.node.server.http.Route.Serving.HOT;
import static io.mq.node.server.http.Route.Serving.JAVALIN;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.replica.ReplicaStatus;
import io.mq.node.server.auth.DeniedException;
import io.mq.node.server.http.Access;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.Route;
import io.mq.shared.config.Right;
import io.mq.shared.config.TopicFields;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.Batches;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Headers;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** The {@code /v1} API, documented in {@code docs/queue/http.md}. */
record V1Routes(
    ReplicaClient replica, LongPolling polling, Subscriptions subscriptions, int maxBodyBytes) {

  static final long MIN_LEASE_MILLIS = TopicFields.MIN_LEASE_MILLIS;
  static final long MAX_LEASE_MILLIS = TopicFields.MAX_LEASE_MILLIS;

  static final int MAX_REDRIVEN_MESSAGES = 10_000;
  static final long DEFAULT_IDLE_MILLIS = 300_000;
  static final long MIN_IDLE_MILLIS = 1_000;
  static final long MAX_IDLE_MILLIS = 86_400_000;

  /** No node is behind by so many log entries, whose indexes give sessions their ids. */
  private static final long MAX_LAG = 1L << 36;

  List<Route> routes() {
    List<Route> routes = new ArrayList<>(sessionAndTopicRoutes());
    routes.addAll(messageRoutes());
    BatchRoute batch = new BatchRoute(replica, subscriptions, routes);
    routes.add(
        change(POST, Batches.PATH, ANY_USER, NOTHING.andBody().andOnlyText(), HOT, batch::handle));
    return routes;
  }

  private List<Route> sessionAndTopicRoutes() {
    String topic = "/v1/topics/{topic}";
    Access manage = new Access.OnTopic(Right.MANAGE, Requests::topic);
    Access anyRight = new Access.AnyRight(Requests::topic);
    return List.of(
        blockingChange(POST, "/v1/sessions", ANY_USER, NOTHING.andBody(), this::openSession),
        // Closing takes effect once anyway, so the headers of a session keep their promise.
        blockingChange(DELETE, "/v1/sessions/{session}", ANY_USER, SESSION, this::closeSession),
        read("/v1/topics", ANY_USER, this::listTopics),
        read(topic, anyRight, this::showTopic),
        blockingChange(PUT, topic, manage, SESSION.andBody(), this::createTopic),
        blockingChange(PATCH, topic, manage, SESSION.andBody(), this::changeTopic),
        blockingChange(DELETE, topic, manage, SESSION, this::deleteTopic));
  }

  private List<Route> messageRoutes() {
    String topic = "/v1/topics/{topic}";
    String messages = topic + "/messages";
    Access produce = new Access.OnTopic(Right.PRODUCE, Requests::topic);
    Access consume = new Access.OnTopic(Right.CONSUME, Requests::topic);
    Access manage = new Access.OnTopic(Right.MANAGE, Requests::topic);
    Takes subscribe = NOTHING.andQuery("max", "leaseMillis");
    Takes take = SESSION.andQuery("max", "waitMillis").andOnlyText();
    Takes lease = SESSION.andQuery("max", "leaseMillis", "waitMillis", "aheadBytes", "perGroup");
    Takes body = SESSION.andBody();
    Takes extend = body.andQuery("leaseMillis", "handling");
    Takes redrive = SESSION.andQuery("max", "to");
    return List.of(
        change(
            GET, topic + "/subscribe", consume, subscribe, HOT, blocking(subscriptions::subscribe)),
        read(messages, consume, this::peek),
        change(POST, messages, produce, body, HOT, this::put),
        change(DELETE, messages, manage, SESSION, JAVALIN, this::purge),
        change(POST, messages + "/take", consume, take, HOT, this::take),
        change(POST, messages + "/lease", consume, lease, HOT, this::lease),
        change(POST, messages + "/acknowledge", consume, body, HOT, this::acknowledge),
        change(POST, messages + "/return", consume, body, HOT, this::giveBack),
        change(POST, messages + "/extend", consume, extend, HOT, this::extend),
        blockingChange(POST, messages + "/redrive", consume, redrive, this::redrive));
  }

  /** Returns a route that changes nothing, and so may ignore what it does not know. */
  private Route read(String path, Access access, Route.BlockingHandler handler) {
    return new Route(
        GET, path, OPEN_API, maxBodyBytes, COUNTED, JAVALIN, blocking(handler), access);
  }

  private Route blockingChange(
      Route.Method method, String path, Access access, Takes takes, Route.BlockingHandler handler) {
    return change(method, path, access, takes, JAVALIN, blocking(handler));
  }

  private Route change(
      Route.Method method,
      String path,
      Access access,
      Takes takes,
      Route.Serving serving,
      Route.Handler handler) {
    Route.Handler checked =
        request -> {
          takes.check(request);
          return handler.handle(request);
        };
    return new Route(method, path, OPEN_API, maxBodyBytes, COUNTED, serving, checked, access);
  }

  private HttpResponse openSession(HttpRequest request) throws ApiException, JsonException {
    long idleMillis = DEFAULT_IDLE_MILLIS;
    if (Requests.hasBody(request)) {
      JsonObject json = Requests.json(request, List.of("idleMillis"));
      if (json.has("idleMillis")) {
        idleMillis = json.number("idleMillis", MIN_IDLE_MILLIS, MAX_IDLE_MILLIS);
      }
    }
    long id =
        replica.execute(new Command.OpenSession(idleMillis), Result.SessionOpened.class).session();
    long session = request.caller().sessionNumber(id);
    return json(
            201,
            "session",
            session,
            "idleMillis",
            idleMillis,
            "format",
            replica.status().formats().current())
        .header("Location", "/v1/sessions/" + session);
  }

  private HttpResponse closeSession(HttpRequest request) throws ApiException {
    long session = Requests.positive("session", request.pathParam("session"));
    long id = request.caller().sessionId(session);
    // First, so that the status is that of a leader, which knows the identity of the cluster.
    replica.execute(new Command.CloseSession(id), Result.SessionClosed.class);
    ReplicaStatus now = replica.status();
    // Closing an unknown session succeeds, which would look like closing that of another user.
    if (request.caller().isUser()
        && !now.identity().mayHaveOpened(id, now.appliedIndex().value() + MAX_LAG)) {
      throw new ApiException(
          ErrorCode.SESSION_UNKNOWN, "this user has not opened the session " + session);
    }
    return HttpResponse.empty(204);
  }

  private HttpResponse listTopics(HttpRequest request) throws ApiException {
    List<Result.TopicInfo> topics =
        Responses.visible(
            request, replica.query(request, new Query.ListTopics(), Result.Topics.class));
    return Responses.topics(
        request,
        topics,
        out -> {
          out.writeStartObject();
          out.writeArrayPropertyStart("topics");
          for (Result.TopicInfo topic : topics) {
            Responses.writeTopic(out, topic, OptionalLong.empty());
          }
          out.writeEndArray();
          out.writeEndObject();
        });
  }

  private HttpResponse showTopic(HttpRequest request) throws ApiException {
    Query.ShowTopic show = new Query.ShowTopic(Requests.topic(request));
    Result.TopicInfo topic = replica.query(request, show, Result.TopicInfo.class);
    // Only on request, because it changes while the topic does not.
    OptionalLong room =
        "true".equalsIgnoreCase(request.header(Headers.RETRY_ROOM))
            ? OptionalLong.of(replica.retryRoom())
            : OptionalLong.empty();
    return Responses.stream(0, out -> Responses.writeTopic(out, topic, room));
  }

  private HttpResponse createTopic(HttpRequest request) throws ApiException, JsonException {
    String topic = Requests.topic(request);
    TopicSettings settings =
        Requests.hasBody(request)
            ? SettingsJson.read(Requests.json(request, TopicFields.NAMES), TopicSettings.DEFAULT)
            : TopicSettings.DEFAULT;
    checkSettings(request, topic, TopicSettings.DEFAULT, settings);
    replica.execute(request, new Command.CreateTopic(topic, settings), Result.TopicChanged.class);
    return json(201, "topic", topic);
  }

  private HttpResponse changeTopic(HttpRequest request) throws ApiException, JsonException {
    String topic = Requests.topic(request);
    JsonObject changes = KnownNames.onlyEvenIfNull(Requests.json(request), TopicFields.NAMES);
    TopicSettings before =
        replica.query(new Query.ShowTopic(topic), Result.TopicInfo.class).settings();
    TopicSettings after = SettingsJson.read(changes, before);
    checkSettings(request, topic, before, after);
    replica.execute(
        request, new Command.ChangeSettings(topic, before, after), Result.TopicChanged.class);
    return json(200, "topic", topic);
  }

  /** Checks the settings that differ. The rights come first, because they hide what exists. */
  private void checkSettings(
      HttpRequest request, String topic, TopicSettings before, TopicSettings after)
      throws ApiException, DeniedException {
    IndirectRights.checkSettings(request.caller(), topic, before, after);
    if (!after.source().equals(before.source())) {
      checkOtherTopic("source", after.source(), topic);
    }
    Optional<String> target = after.deadLetters().map(TopicSettings.DeadLetters::topic);
    if (!target.equals(before.deadLetters().map(TopicSettings.DeadLetters::topic))) {
      checkOtherTopic("deadLetterTopic", target, topic);
    }
  }

  /** Rejects a name to or from which no message of {@code topic} could move. */
  private void checkOtherTopic(String field, Optional<String> other, String topic)
      throws ApiException {
    if (other.isEmpty()) {
      return;
    }
    if (other.get().equals(topic)) {
      throw ApiException.badRequest(
          field + " names the topic " + topic + " itself; name another topic");
    }
    try {
      replica.query(new Query.ShowTopic(other.get()), Result.TopicInfo.class);
    } catch (ApiException e) {
      // To clients, TOPIC_UNKNOWN means the topic in the path.
      throw e.code() == ErrorCode.TOPIC_UNKNOWN
          ? ApiException.badRequest(
              field + " names the topic " + other.get() + ", which does not exist; create it first")
          : e;
    }
  }

  private HttpResponse deleteTopic(HttpRequest request) throws ApiException {
    Command.DeleteTopic delete = new Command.DeleteTopic(Requests.topic(request));
    replica.execute(request, delete, Result.TopicChanged.class);
    return HttpResponse.empty(204);
  }

  private CompletableFuture<HttpResponse> put(HttpRequest request)
      throws ApiException, JsonException {
    Command put = Requests.put(request);
    CompletableFuture<Result.Appended> appended =
        PutOptions.areIn(put)
            ? request.onThread(() -> checked(put)).thenCompose(it -> replica.startPut(request, it))
            : replica.startPut(request, put);
    return appended.thenApply(done -> HttpResponse.json(201, Responses.fields(done)));
  }

  private Command checked(Command put) throws ApiException {
    new PutOptions(replica).check(put);
    return put;
  }

  private CompletableFuture<HttpResponse> purge(HttpRequest request) throws ApiException {
    return replica
        .start(request, new Command.Purge(Requests.topic(request)), Result.Counted.class)
        .thenApply(counted -> json(200, "count", counted.messages()));
  }

  private HttpResponse redrive(HttpRequest request) throws ApiException {
    String to = request.queryParam("to");
    Optional<String> target = to == null ? Optional.empty() : Optional.of(Requests.topic(to));
    int max =
        (int) Requests.number(request, "max", 1, MAX_REDRIVEN_MESSAGES, MAX_REDRIVEN_MESSAGES);
    String topic = Requests.topic(request);
    IndirectRights.checkRedrive(request.caller(), replica, topic, target);
    checkOtherTopic("to", target, topic);
    long moved =
        replica
            .execute(request, new Command.Redrive(topic, target, max), Result.Counted.class)
            .messages();
    return json(200, "count", moved);
  }

  private HttpResponse peek(HttpRequest request) throws ApiException {
    long after = Requests.number(request, "after", 0, Long.MAX_VALUE, 0);
    Query.Peek peek = new Query.Peek(Requests.topic(request), Requests.max(request), after);
    try {
      return Responses.peeked(request, replica.query(request, peek, Result.Messages.class));
    } catch (ApiException e) {
      if (after > 0 && e.code() == ErrorCode.QUEUE_EMPTY) {
        // The end of the pages does not mean that the topic is empty.
        return Responses.peeked(request, new Result.Messages(List.of()));
      }
      throw e;
    }
  }

  private CompletableFuture<HttpResponse> take(HttpRequest request) throws ApiException {
    return receive(
        request,
        new Command.Get(
            Requests.topic(request), Requests.max(request), Requests.onlyText(request)));
  }

  private CompletableFuture<HttpResponse> lease(HttpRequest request)
      throws ApiException, JsonException {
    return receive(request, LeaseFields.of(request).lease(Requests.topic(request)));
  }

  /** Returns true for a request that may wait for messages. */
  static boolean mayWait(Route route, HttpRequest request) {
    return route.path().endsWith("/subscribe")
        || (request.query() != null
            && (route.path().endsWith("/take") || route.path().endsWith("/lease"))
            && !"0".equals(Objects.requireNonNullElse(request.queryParam("waitMillis"), "0")));
  }

  static long leaseMillis(HttpRequest request) throws ApiException {
    return Requests.number(
        request, "leaseMillis", MIN_LEASE_MILLIS, MAX_LEASE_MILLIS, Command.Lease.OF_TOPIC);
  }

  private CompletableFuture<HttpResponse> receive(HttpRequest request, Command.TopicCommand command)
      throws ApiException {
    long waitMillis = Requests.number(request, "waitMillis", 0, LongPolling.MAX_WAIT_MILLIS, 0);
    if (waitMillis == 0) {
      return replica
          .start(request, command, Result.Messages.class)
          .thenApply(messages -> Responses.taken(request, messages));
    }
    return polling.start(
        request,
        Requests.inSession(request, command),
        Math.max(1, waitMillis - request.waitedMillis()),
        answer -> Responses.taken(request, replica.result(answer, Result.Messages.class)));
  }

  private CompletableFuture<HttpResponse> acknowledge(HttpRequest request)
      throws ApiException, JsonException {
    return settle(
        request, new Command.Acknowledge(Requests.topic(request), Requests.receipts(request)));
  }

  private CompletableFuture<HttpResponse> giveBack(HttpRequest request)
      throws ApiException, JsonException {
    return settle(request, new Command.Return(Requests.topic(request), Requests.receipts(request)));
  }

  private CompletableFuture<HttpResponse> extend(HttpRequest request)
      throws ApiException, JsonException {
    long leaseMillis = Requests.number(request, "leaseMillis", 0, MAX_LEASE_MILLIS, -1);
    if (leaseMillis < 0) {
      throw ApiException.badRequest("specify leaseMillis, the time from now on");
    }
    return settle(
        request,
        new Command.Extend(
            Requests.topic(request),
            Requests.receipts(request),
            leaseMillis,
            LeaseFields.handling(request.queryParam("handling"))));
  }

  private CompletableFuture<HttpResponse> settle(HttpRequest request, Command.TopicCommand command)
      throws ApiException {
    return replica
        .start(request, command, Result.ReceiptsChecked.class)
        .thenApply(checked -> {
          settle(subscriptions, command, checked);
          return HttpResponse.json(200, Responses.fields(checked));
        });
  }

  /** Tells the subscriptions which receipts have come back. Fails if all receipts were stale. */
  static void settle(
      Subscriptions subscriptions, Command.TopicCommand command, Result.ReceiptsChecked checked)
      throws ApiException {
    subscriptions.settled(command, checked);
    if (checked.honoured().isEmpty()) {
      throw new ApiException(ErrorCode.RECEIPT_STALE, "all receipts are stale");
    }
  }

  private static HttpResponse json(int status, Object... namesAndValues) {
    return HttpResponse.json(status, Json.object(namesAndValues));
  }
}
