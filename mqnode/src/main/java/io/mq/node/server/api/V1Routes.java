package io.mq.node.server.api;

import static io.mq.node.server.http.Access.ANY_USER;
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
import io.mq.node.server.http.Access;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.Description;
import io.mq.node.server.http.ErrorResponses;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.Route;
import io.mq.shared.config.Right;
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
import java.util.stream.Stream;

/** The {@code /v1} API, documented in {@code docs/reference/http-api.md}. */
final class V1Routes {

  static final long MIN_LEASE_MILLIS = 100;
  static final long MAX_LEASE_MILLIS = 43_200_000;

  static final int MAX_REDRIVEN_MESSAGES = 10_000;
  static final long DEFAULT_IDLE_MILLIS = 300_000;
  static final long MIN_IDLE_MILLIS = 1_000;
  static final long MAX_IDLE_MILLIS = 86_400_000;

  /** No node is behind by so many log entries, whose indexes give sessions their ids. */
  private static final long MAX_LAG = 1L << 36;

  private final ReplicaClient replica;
  private final LongPolling polling;
  private final Subscriptions subscriptions;
  private final int maxBodyBytes;

  V1Routes(
      ReplicaClient replica, LongPolling polling, Subscriptions subscriptions, int maxBodyBytes) {
    this.replica = replica;
    this.polling = polling;
    this.subscriptions = subscriptions;
    this.maxBodyBytes = maxBodyBytes;
  }

  List<Route> routes() {
    List<Route> routes = new ArrayList<>(sessionAndTopicRoutes());
    routes.addAll(messageRoutes());
    BatchRoute batch = new BatchRoute(replica, subscriptions, routes);
    routes.add(route(POST, Batches.PATH, ANY_USER, HOT, batch::handle, V1Descriptions.BATCH));
    return routes;
  }

  private List<Route> sessionAndTopicRoutes() {
    String topic = "/v1/topics/{topic}";
    Access manage = new Access.OnTopic(Right.MANAGE, Requests::topic);
    Access anyRight = new Access.AnyRight(Requests::topic);
    return List.of(
        blockingRoute(
            POST, "/v1/sessions", ANY_USER, this::openSession, V1Descriptions.OPEN_SESSION),
        blockingRoute(
            DELETE,
            "/v1/sessions/{session}",
            ANY_USER,
            this::closeSession,
            V1Descriptions.CLOSE_SESSION),
        blockingRoute(GET, "/v1/topics", ANY_USER, this::listTopics, V1Descriptions.LIST_TOPICS),
        blockingRoute(GET, topic, anyRight, this::showTopic, V1Descriptions.SHOW_TOPIC),
        blockingRoute(PUT, topic, manage, this::createTopic, V1Descriptions.CREATE_TOPIC),
        blockingRoute(PATCH, topic, manage, this::changeTopic, V1Descriptions.CHANGE_TOPIC),
        blockingRoute(DELETE, topic, manage, this::deleteTopic, V1Descriptions.DELETE_TOPIC));
  }

  private List<Route> messageRoutes() {
    String topic = "/v1/topics/{topic}";
    String messages = topic + "/messages";
    Access produce = new Access.OnTopic(Right.PRODUCE, Requests::topic);
    Access consume = new Access.OnTopic(Right.CONSUME, Requests::topic);
    Access manage = new Access.OnTopic(Right.MANAGE, Requests::topic);
    return List.of(
        route(
            GET,
            topic + "/subscribe",
            consume,
            HOT,
            blocking(subscriptions::subscribe),
            V1Descriptions.SUBSCRIBE),
        blockingRoute(GET, messages, consume, this::peek, V1Descriptions.PEEK),
        route(POST, messages, produce, HOT, this::put, V1Descriptions.PUT),
        route(DELETE, messages, manage, JAVALIN, this::purge, V1Descriptions.PURGE),
        route(POST, messages + "/take", consume, HOT, this::take, V1Descriptions.TAKE),
        route(POST, messages + "/lease", consume, HOT, this::lease, V1Descriptions.LEASE),
        route(
            POST,
            messages + "/acknowledge",
            consume,
            HOT,
            this::acknowledge,
            V1Descriptions.ACKNOWLEDGE),
        route(POST, messages + "/return", consume, HOT, this::giveBack, V1Descriptions.RETURN),
        route(POST, messages + "/extend", consume, HOT, this::extend, V1Descriptions.EXTEND),
        blockingRoute(POST, messages + "/redrive", consume, this::redrive, V1Descriptions.REDRIVE));
  }

  private Route blockingRoute(
      Route.Method method,
      String path,
      Access access,
      Route.BlockingHandler handler,
      Description description) {
    return route(method, path, access, JAVALIN, blocking(handler), description);
  }

  private Route route(
      Route.Method method,
      String path,
      Access access,
      Route.Serving serving,
      Route.Handler handler,
      Description description) {
    List<String> parameters = description.queryParameters();
    return new Route(
        method,
        path,
        ErrorResponses.OPEN_API,
        maxBodyBytes,
        Route.Admission.COUNTED,
        serving,
        request -> {
          UnknownFields.checkQuery(request, parameters);
          return handler.handle(request);
        },
        Optional.of(description),
        access);
  }

  private HttpResponse openSession(HttpRequest request) throws ApiException, JsonException {
    long idleMillis = DEFAULT_IDLE_MILLIS;
    if (request.body().length > 0) {
      JsonObject json = Requests.json(request);
      UnknownFields.checkBody(request, json, List.of("idleMillis"));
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
          out.writeArrayFieldStart("topics");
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
        request.body().length == 0 ? TopicSettings.DEFAULT : SettingsJson.create(request);
    IndirectRights.checkSettings(request.caller(), topic, TopicSettings.DEFAULT, settings);
    replica.execute(request, new Command.CreateTopic(topic, settings), Result.TopicChanged.class);
    warnOfTargets(request, topic, namedTopics(settings));
    return json(201, "topic", topic);
  }

  private HttpResponse changeTopic(HttpRequest request) throws ApiException, JsonException {
    String topic = Requests.topic(request);
    JsonObject changes = Requests.json(request);
    TopicSettings before =
        replica.query(new Query.ShowTopic(topic), Result.TopicInfo.class).settings();
    TopicSettings after = SettingsJson.read(changes, before);
    IndirectRights.checkSettings(request.caller(), topic, before, after);
    replica.execute(
        request, new Command.ChangeSettings(topic, before, after), Result.TopicChanged.class);
    warnOfTargets(request, topic, namedTopics(after));
    return json(200, "topic", topic);
  }

  /** Returns the topics that settings refer to. */
  private static List<String> namedTopics(TopicSettings settings) {
    return Stream.concat(
            settings.source().stream(),
            settings.deadLetters().map(TopicSettings.DeadLetters::topic).stream())
        .toList();
  }

  /**
   * Warns of topics to or from which no message can move. That is no error, because programs may
   * create topics in any order.
   */
  private void warnOfTargets(HttpRequest request, String topic, List<String> targets) {
    for (String target : targets) {
      if (target.equals(topic)) {
        request.warn("no message moves from a topic to itself", List.of(target));
      } else if (isMissing(target)) {
        request.warn("no such topic yet", List.of(target));
      }
    }
  }

  private boolean isMissing(String topic) {
    try {
      replica.queryLocally(new Query.ShowTopic(topic), Result.TopicInfo.class);
      return false;
    } catch (ApiException e) {
      return e.code() == ErrorCode.TOPIC_UNKNOWN;
    }
  }

  private HttpResponse deleteTopic(HttpRequest request) throws ApiException {
    Command.DeleteTopic delete = new Command.DeleteTopic(Requests.topic(request));
    replica.execute(request, delete, Result.TopicChanged.class);
    return HttpResponse.empty(204);
  }

  private CompletableFuture<HttpResponse> put(HttpRequest request)
      throws ApiException, JsonException {
    return replica.startPut(request, Requests.put(request)).thenApply(V1Routes::appended);
  }

  private static HttpResponse appended(Result.Appended appended) {
    return HttpResponse.json(201, Json.write(Responses.fields(appended)));
  }

  private CompletableFuture<HttpResponse> purge(HttpRequest request) throws ApiException {
    return replica
        .start(request, new Command.Purge(Requests.topic(request)), Result.Counted.class)
        .thenApply(counted -> json(200, "count", counted.messages()));
  }

  private HttpResponse redrive(HttpRequest request) throws ApiException {
    UnknownFields.checkNoBody(request);
    String to = request.queryParam("to");
    Optional<String> target = to == null ? Optional.empty() : Optional.of(Requests.topic(to));
    int max =
        (int) Requests.number(request, "max", 1, MAX_REDRIVEN_MESSAGES, MAX_REDRIVEN_MESSAGES);
    String topic = Requests.topic(request);
    IndirectRights.checkRedrive(request.caller(), replica, topic, target);
    long moved =
        replica
            .execute(request, new Command.Redrive(topic, target, max), Result.Counted.class)
            .messages();
    if (moved == 0) {
      warnOfTargets(request, topic, target.stream().toList());
    }
    return json(200, "count", moved);
  }

  private HttpResponse peek(HttpRequest request) throws ApiException {
    long after = Requests.number(request, "after", 0, Long.MAX_VALUE, 0);
    Query.Peek peek = new Query.Peek(Requests.topic(request), Requests.max(request), after);
    return Responses.peeked(request, replica.query(request, peek, Result.Messages.class));
  }

  private CompletableFuture<HttpResponse> take(HttpRequest request) throws ApiException {
    return receive(request, new Command.Get(Requests.topic(request), Requests.max(request)));
  }

  private CompletableFuture<HttpResponse> lease(HttpRequest request)
      throws ApiException, JsonException {
    return receive(request, LeaseFields.of(request).lease(Requests.topic(request)));
  }

  /** Returns true for a request that may wait for messages. */
  static boolean mayWait(Route route, HttpRequest request) {
    return route.path().endsWith("/subscribe")
        || (request.query() != null
            && route.description().orElseThrow().queryParameters().contains("waitMillis")
            && !"0".equals(Objects.requireNonNullElse(request.queryParam("waitMillis"), "0")));
  }

  static long leaseMillis(HttpRequest request) throws ApiException {
    return Requests.number(
        request, "leaseMillis", MIN_LEASE_MILLIS, MAX_LEASE_MILLIS, Command.Lease.OF_TOPIC);
  }

  private CompletableFuture<HttpResponse> receive(HttpRequest request, Command.TopicCommand command)
      throws ApiException {
    UnknownFields.checkNoBody(request);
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
        .thenApply(
            checked -> {
              settle(subscriptions, command, checked);
              return HttpResponse.json(200, Json.write(Responses.fields(checked)));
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
    return HttpResponse.json(status, Json.write(Json.object(namesAndValues)));
  }
}
