package io.mq.node.api;

import static io.javalin.http.HandlerType.GET;
import static io.javalin.http.HandlerType.PUT;

import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.mq.node.http.ApiException;
import io.mq.node.queue.Body;
import io.mq.node.queue.Command;
import io.mq.node.queue.Query;
import io.mq.node.queue.Result;
import io.mq.node.raft.RaftStatus;
import io.mq.node.runtime.ReplicaStatus;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.Headers;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The RRMQ API. */
final class RrmqRoutes {

  private static final String SUCCESS = "{\"success\":true}";

  private final ReplicaClient replica;

  RrmqRoutes(ReplicaClient replica) {
    this.replica = replica;
  }

  void addTo(ClientApi.Routes routes) {
    routes.add(PUT, "/topic", this::createTopic);
    routes.add(GET, "/topic", this::listTopics);
    routes.addAsync(PUT, "/message", this::put);
    routes.addDirect(GET, "/message/{topic}", this::take);
  }

  private void createTopic(Context ctx) throws ApiException, JsonException {
    String topic = Requests.topic(Requests.json(ctx).text("topic"));
    replica.execute(ctx, new Command.CreateTopic(topic), Result.TopicChanged.class);
    Responses.json(ctx, 201, SUCCESS);
  }

  private CompletableFuture<Handler> put(Context ctx) throws ApiException, JsonException {
    JsonObject json = Requests.json(ctx);
    String topic = Requests.topic(json.text("topic"));
    Body message = Requests.message(json.text("message"));
    return replica.put(
        ctx, Command.Put.of(topic, List.of(message)), _ -> Responses.json(ctx, 201, SUCCESS));
  }

  private void take(Context ctx) throws ApiException {
    Command.Get get = new Command.Get(Requests.topic(ctx), 1);
    Result.Messages taken = replica.execute(ctx, get, Result.Messages.class);
    byte[] message = taken.messages().getFirst().body().bytes();
    Responses.stream(
        ctx,
        message.length,
        out -> {
          out.writeStartObject();
          out.writeBooleanField("success", true);
          out.writeFieldName("message");
          out.writeString(new Utf8Reader(message), -1);
          out.writeEndObject();
        });
  }

  private void listTopics(Context ctx) throws ApiException {
    Result.Topics topics = replica.query(new Query.ListTopics(), Result.Topics.class);
    Responses.topics(
        ctx,
        topics.topics(),
        out -> {
          out.writeStartObject();
          out.writeBooleanField("success", true);
          out.writeArrayFieldStart("topics");
          for (Result.TopicInfo topic : topics.topics()) {
            out.writeString(topic.topic());
          }
          out.writeEndArray();
          out.writeEndObject();
        });
  }

  /** Responds from this node's own state. */
  void status(Context ctx) {
    ReplicaStatus status = replica.status();
    RaftStatus raft = status.raft();
    raft.leader()
        .flatMap(replica::clientUrl)
        .ifPresent(leaderUrl -> ctx.header(Headers.LEADER, leaderUrl));
    String role =
        switch (raft.role()) {
          case FOLLOWER -> "Follower";
          case PRE_CANDIDATE, CANDIDATE -> "Candidate";
          case LEADER -> "Leader";
        };
    Responses.json(
        ctx,
        200,
        Json.write(
            Json.object(
                "role", role,
                "term", raft.term().value(),
                "node", raft.self(),
                "leader", raft.leader().orElse(null),
                "membership", raft.membership(),
                "commit", raft.commitIndex().value(),
                "applied", status.appliedIndex().value(),
                "repairing", raft.repairing())));
  }
}
