package io.mq.node.api;

import static io.javalin.http.HandlerType.DELETE;
import static io.javalin.http.HandlerType.GET;
import static io.javalin.http.HandlerType.PATCH;
import static io.javalin.http.HandlerType.POST;
import static io.javalin.http.HandlerType.PUT;

import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.mq.node.http.ApiException;
import io.mq.node.http.Transfer;
import io.mq.node.queue.Command;
import io.mq.node.queue.Query;
import io.mq.node.queue.Receipt;
import io.mq.node.queue.Result;
import io.mq.node.queue.TopicSettings;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The {@code /v1} API, documented in {@code docs/http-api.md}. */
final class V1Routes {

  static final long MIN_LEASE_MILLIS = 100;
  static final long MAX_LEASE_MILLIS = 43_200_000;

  private static final int MAX_REDRIVEN_MESSAGES = 10_000;
  private static final long DEFAULT_IDLE_MILLIS = 300_000;
  private static final long MIN_IDLE_MILLIS = 1_000;
  private static final long MAX_IDLE_MILLIS = 86_400_000;

  private final ReplicaClient replica;
  private final LongPolling polling;
  private final Subscriptions subscriptions;

  V1Routes(ReplicaClient replica, LongPolling polling, Subscriptions subscriptions) {
    this.replica = replica;
    this.polling = polling;
    this.subscriptions = subscriptions;
  }

  void addTo(ClientApi.Routes routes) {
    routes.add(POST, "/v1/sessions", this::openSession);
    routes.add(DELETE, "/v1/sessions/{session}", this::closeSession);
    routes.add(GET, "/v1/topics", this::listTopics);
    routes.add(GET, "/v1/topics/{topic}", this::showTopic);
    routes.add(PUT, "/v1/topics/{topic}", this::createTopic);
    routes.add(PATCH, "/v1/topics/{topic}", this::changeTopic);
    routes.add(DELETE, "/v1/topics/{topic}", this::deleteTopic);
    String messages = "/v1/topics/{topic}/messages";
    routes.add(GET, messages, this::peek);
    routes.addAsync(POST, messages, this::put);
    routes.add(DELETE, messages, this::purge);
    routes.addDirect(POST, messages + "/take", this::take);
    routes.addDirect(POST, messages + "/lease", this::lease);
    routes.addDirect(POST, messages + "/acknowledge", this::acknowledge);
    routes.add(POST, messages + "/return", this::giveBack);
    routes.add(POST, messages + "/extend", this::extend);
    routes.add(POST, messages + "/redrive", this::redrive);
  }

  private void openSession(Context ctx) throws ApiException, JsonException {
    long idleMillis = DEFAULT_IDLE_MILLIS;
    if (Transfer.of(ctx).body().length > 0) {
      JsonObject json = Requests.json(ctx);
      if (json.has("idleMillis")) {
        idleMillis = json.number("idleMillis", MIN_IDLE_MILLIS, MAX_IDLE_MILLIS);
      }
    }
    long session =
        replica.execute(new Command.OpenSession(idleMillis), Result.SessionOpened.class).session();
    ctx.header("Location", "/v1/sessions/" + session);
    respond(ctx, 201, "session", session, "idleMillis", idleMillis);
  }

  private void closeSession(Context ctx) throws ApiException {
    long session = Requests.positive("session", ctx.pathParam("session"));
    replica.execute(new Command.CloseSession(session), Result.SessionClosed.class);
    ctx.status(204);
  }

  private void listTopics(Context ctx) throws ApiException {
    Result.Topics topics = replica.query(ctx, new Query.ListTopics(), Result.Topics.class);
    Responses.topics(
        ctx,
        topics.topics(),
        out -> {
          out.writeStartObject();
          out.writeArrayFieldStart("topics");
          for (Result.TopicInfo topic : topics.topics()) {
            Responses.writeTopic(out, topic);
          }
          out.writeEndArray();
          out.writeEndObject();
        });
  }

  private void showTopic(Context ctx) throws ApiException {
    Query.ShowTopic show = new Query.ShowTopic(Requests.topic(ctx));
    Result.TopicInfo topic = replica.query(ctx, show, Result.TopicInfo.class);
    Responses.stream(ctx, 0, out -> Responses.writeTopic(out, topic));
  }

  private void createTopic(Context ctx) throws ApiException, JsonException {
    String topic = Requests.topic(ctx);
    TopicSettings settings =
        Transfer.of(ctx).body().length == 0 ? TopicSettings.DEFAULT : SettingsJson.create(ctx);
    replica.execute(ctx, new Command.CreateTopic(topic, settings), Result.TopicChanged.class);
    respond(ctx, 201, "topic", topic);
  }

  private void changeTopic(Context ctx) throws ApiException, JsonException {
    String topic = Requests.topic(ctx);
    JsonObject changes = Requests.json(ctx);
    TopicSettings before =
        replica.query(new Query.ShowTopic(topic), Result.TopicInfo.class).settings();
    TopicSettings after = SettingsJson.read(changes, before);
    replica.execute(
        ctx, new Command.ChangeSettings(topic, before, after), Result.TopicChanged.class);
    respond(ctx, 200, "topic", topic);
  }

  private void deleteTopic(Context ctx) throws ApiException {
    Command.DeleteTopic delete = new Command.DeleteTopic(Requests.topic(ctx));
    replica.execute(ctx, delete, Result.TopicChanged.class);
    ctx.status(204);
  }

  private CompletableFuture<Handler> put(Context ctx) throws ApiException, JsonException {
    Command.Put put = new Command.Put(Requests.topic(ctx), Requests.messages(ctx));
    return replica.put(ctx, put, appended -> respondToPut(ctx, appended));
  }

  private static void respondToPut(Context ctx, Result.Appended appended) {
    if (appended.duplicates().isEmpty()) {
      respond(ctx, 201, "firstMessageId", appended.firstMessageId(), "count", appended.count());
    } else {
      List<Long> ids = IntStream.range(0, appended.count()).mapToObj(appended::messageId).toList();
      respond(ctx, 201, "messageIds", ids, "count", appended.count());
    }
  }

  private void purge(Context ctx) throws ApiException {
    count(ctx, new Command.Purge(Requests.topic(ctx)));
  }

  private void redrive(Context ctx) throws ApiException {
    String to = ctx.queryParam("to");
    Optional<String> target = to == null ? Optional.empty() : Optional.of(Requests.topic(to));
    int max = (int) Requests.number(ctx, "max", 1, MAX_REDRIVEN_MESSAGES, MAX_REDRIVEN_MESSAGES);
    count(ctx, new Command.Redrive(Requests.topic(ctx), target, max));
  }

  private void count(Context ctx, Command.TopicCommand command) throws ApiException {
    respond(ctx, 200, "count", replica.execute(ctx, command, Result.Counted.class).messages());
  }

  private void peek(Context ctx) throws ApiException {
    Query.Peek peek = new Query.Peek(Requests.topic(ctx), Requests.max(ctx));
    Responses.peeked(ctx, replica.query(ctx, peek, Result.Messages.class));
  }

  private void take(Context ctx) throws ApiException {
    receive(ctx, new Command.Get(Requests.topic(ctx), Requests.max(ctx)));
  }

  private void lease(Context ctx) throws ApiException {
    receive(ctx, new Command.Lease(Requests.topic(ctx), Requests.max(ctx), leaseMillis(ctx)));
  }

  static long leaseMillis(Context ctx) throws ApiException {
    return Requests.number(
        ctx, "leaseMillis", MIN_LEASE_MILLIS, MAX_LEASE_MILLIS, Command.Lease.OF_TOPIC);
  }

  private void receive(Context ctx, Command.TopicCommand command) throws ApiException {
    long waitMillis = Requests.number(ctx, "waitMillis", 0, LongPolling.MAX_WAIT_MILLIS, 0);
    boolean acceptsRaw = Responses.acceptsRaw(ctx);
    if (waitMillis == 0) {
      Responses.taken(ctx, replica.execute(ctx, command, Result.Messages.class), acceptsRaw);
    } else {
      polling.start(
          ctx,
          Requests.inSession(ctx, command),
          waitMillis,
          answer ->
              Responses.taken(ctx, replica.result(answer, Result.Messages.class), acceptsRaw));
    }
  }

  private void acknowledge(Context ctx) throws ApiException, JsonException {
    settle(ctx, new Command.Acknowledge(Requests.topic(ctx), Requests.receipts(ctx)));
  }

  private void giveBack(Context ctx) throws ApiException, JsonException {
    settle(ctx, new Command.Return(Requests.topic(ctx), Requests.receipts(ctx)));
  }

  private void extend(Context ctx) throws ApiException, JsonException {
    long leaseMillis = Requests.number(ctx, "leaseMillis", 0, MAX_LEASE_MILLIS, -1);
    if (leaseMillis < 0) {
      throw ApiException.badRequest("specify leaseMillis, the time from now on");
    }
    settle(ctx, new Command.Extend(Requests.topic(ctx), Requests.receipts(ctx), leaseMillis));
  }

  private void settle(Context ctx, Command.TopicCommand command) throws ApiException {
    Result.ReceiptsChecked checked = replica.execute(ctx, command, Result.ReceiptsChecked.class);
    if (!(command instanceof Command.Extend)) {
      subscriptions.settled(command.topic(), checked.honoured());
      subscriptions.settled(command.topic(), checked.stale());
    }
    if (checked.honoured().isEmpty()) {
      throw new ApiException(ErrorCode.RECEIPT_STALE, "all receipts are stale");
    }
    respond(ctx, 200, "honoured", texts(checked.honoured()), "stale", texts(checked.stale()));
  }

  private static List<String> texts(List<Receipt> receipts) {
    return receipts.stream().map(Responses::text).toList();
  }

  private static void respond(Context ctx, int status, Object... namesAndValues) {
    Responses.json(ctx, status, Json.write(Json.object(namesAndValues)));
  }
}
