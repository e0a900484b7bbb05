package io.mq.node.server.api;

import static io.mq.node.server.http.Route.Admission.COUNTED;
import static io.mq.node.server.http.Route.Admission.EXEMPT;
import static io.mq.node.server.http.Route.Handler.blocking;
import static io.mq.node.server.http.Route.Method.GET;
import static io.mq.node.server.http.Route.Method.PUT;
import static io.mq.node.server.http.Route.Serving.HOT;
import static io.mq.node.server.http.Route.Serving.JAVALIN;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.raft.RaftStatus;
import io.mq.node.replica.ReplicaStatus;
import io.mq.node.server.http.Access;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.ErrorResponses;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.Route;
import io.mq.shared.config.Right;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.Headers;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The RRMQ API. */
record RrmqRoutes(ReplicaClient replica, int maxBodyBytes) implements Route.Api {

  private static final String SUCCESS = "{\"success\":true}";

  List<Route> routes() {
    Access manage = new Access.OnTopic(Right.MANAGE, RrmqRoutes::topicInBody);
    Access produce = new Access.OnTopic(Right.PRODUCE, RrmqRoutes::topicInBody);
    Access consume = new Access.OnTopic(Right.CONSUME, Requests::topic);
    return List.of(
        route(PUT, "/topic", manage, COUNTED, JAVALIN, blocking(this::createTopic)),
        route(GET, "/topic", Access.ANY_USER, COUNTED, JAVALIN, blocking(this::listTopics)),
        route(PUT, "/message", produce, COUNTED, HOT, this::put),
        route(GET, "/message/{topic}", consume, COUNTED, HOT, this::take),
        route(GET, "/status", Access.ANY_USER, EXEMPT, JAVALIN, blocking(this::status)));
  }

  private Route route(
      Route.Method method,
      String path,
      Access access,
      Route.Admission admission,
      Route.Serving serving,
      Route.Handler handler) {
    return new Route(method, path, this, maxBodyBytes, admission, serving, handler, access);
  }

  @Override
  public void authenticate(HttpRequest request) {}

  @Override
  public HttpResponse error(HttpRequest request, ApiException error) {
    // The header Mq-Error cannot say which credentials, right or setting would help.
    int status = error.code().httpStatus();
    String body =
        status == 401 || status == 403
            ? Json.write(Json.object("success", false, "detail", error.getMessage()))
            : "{\"success\":false}";
    HttpResponse response = ErrorResponses.of(request, error, "application/json", body);
    // Clients may compare this body as a whole, so the limit is named in a header.
    return status == 413 || status == 507
        ? response.header(Headers.REASON, error.getMessage().replaceAll("[^ -~]", "?"))
        : response;
  }

  private static String topicInBody(HttpRequest request) throws ApiException, JsonException {
    return Requests.topic(Requests.json(request).text("topic"));
  }

  private HttpResponse createTopic(HttpRequest request) throws ApiException, JsonException {
    String topic = topicInBody(request);
    replica.execute(request, new Command.CreateTopic(topic), Result.TopicChanged.class);
    return HttpResponse.json(201, SUCCESS);
  }

  private CompletableFuture<HttpResponse> put(HttpRequest request)
      throws ApiException, JsonException {
    JsonObject json = Requests.json(request);
    String topic = Requests.topic(json.text("topic"));
    Body message = Requests.message(json.text("message"));
    return replica
        .startPut(request, Requests.inSession(request, Command.Put.of(topic, List.of(message))))
        .thenApply(_ -> HttpResponse.json(201, SUCCESS));
  }

  private CompletableFuture<HttpResponse> take(HttpRequest request) throws ApiException {
    Command.Get get = new Command.Get(Requests.topic(request), 1, true);
    return replica.start(request, get, Result.Messages.class).thenApply(RrmqRoutes::taken);
  }

  private static HttpResponse taken(Result.Messages taken) {
    Body body = taken.messages().getFirst().body();
    return Responses.withMessages(
        body.size(),
        out -> {
          out.writeStartObject();
          out.writeBooleanProperty("success", true);
          // Until all nodes are upgraded, an old binary one has no mark. This is its last copy.
          Responses.writeBody(out, body);
          out.writeEndObject();
        });
  }

  private HttpResponse listTopics(HttpRequest request) throws ApiException {
    List<Result.TopicInfo> topics =
        Responses.visible(request, replica.query(new Query.ListTopics(), Result.Topics.class));
    return Responses.topics(
        request,
        topics,
        out -> {
          out.writeStartObject();
          out.writeBooleanProperty("success", true);
          out.writeArrayPropertyStart("topics");
          for (Result.TopicInfo topic : topics) {
            out.writeString(topic.topic());
          }
          out.writeEndArray();
          out.writeEndObject();
        });
  }

  /** Responds from this node's own state, even if it is busy or stopping. */
  private HttpResponse status(HttpRequest request) {
    ReplicaStatus status = replica.status();
    RaftStatus raft = status.raft();
    raft.leader()
        .flatMap(replica::clientUrl)
        .map(request::urlOf)
        .ifPresent(leaderUrl -> request.setResponseHeader(Headers.LEADER, leaderUrl));
    String role =
        switch (raft.role()) {
          case FOLLOWER -> "Follower";
          case PRE_CANDIDATE, CANDIDATE -> "Candidate";
          case LEADER -> "Leader";
        };
    return HttpResponse.json(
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
