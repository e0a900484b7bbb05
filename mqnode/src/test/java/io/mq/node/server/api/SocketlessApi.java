package io.mq.node.server.api;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.replica.Answer;
import io.mq.node.replica.LoneQueue;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.server.auth.Caller;
import io.mq.node.server.http.ApiException;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.HttpResponse;
import io.mq.shared.json.Json;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Headers;
import io.mq.shared.wire.Pipelining;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Serves the Java client's requests without a server, with the node's own parsers and writers. */
public final class SocketlessApi {

  private final ReplicaClient results =
      new ReplicaClient(null, 0, null, null, _ -> Optional.empty());
  private final LoneQueue queue;

  /** Decides only the room for retries that consumers are told. */
  public long maxQueueBytes;

  public SocketlessApi(LoneQueue queue) {
    this.queue = queue;
  }

  public void serve(HttpRequest request, BooleanSupplier isGone, Consumer<HttpResponse> client) {
    String[] parts = request.path().split("[?&]", -1);
    List<String> path = List.of(parts[0].substring(1).split("/", -1));
    if (request.method().equals("GET")) {
      client.accept(respond(new Answer.Done(queue.query(new Query.ShowTopic(path.get(2))))));
      return;
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    for (String parameter : List.of(parts).subList(1, parts.length)) {
      String[] pair = parameter.split("=", 2);
      fields.put(pair[0], pair[1].matches("\\d+") ? (Object) Long.valueOf(pair[1]) : pair[1]);
    }
    long waitMillis = fields.remove("waitMillis") instanceof Long millis ? millis : 0;
    queue.execute(
        command(request, path, fields),
        waitMillis,
        isGone,
        answer -> client.accept(respond(answer)));
  }

  /** Reads a request as the operation of a batch that means the same. */
  private static Command command(
      HttpRequest request, List<String> path, Map<String, Object> fields) {
    if (path.size() > 1 && path.get(1).equals("sessions")) {
      return path.size() == 2
          ? new Command.OpenSession(V1Routes.DEFAULT_IDLE_MILLIS)
          : new Command.CloseSession(Long.parseLong(path.get(2)));
    }
    try {
      if (!request.body().isEmpty()) {
        fields.putAll(Json.parse(request.body()).fields());
      }
      if (path.size() == 1) {
        fields.put("messages", List.of(fields.remove("message")));
      } else {
        fields.put("topic", path.get(2));
      }
      fields.put("op", path.size() == 5 ? path.get(4) : "put");
      Map.of(
              Headers.SESSION,
              "session",
              Headers.SEQUENCE,
              "sequence",
              Headers.CONFIRMED,
              "confirmed")
          .forEach((header, name) ->
              Optional.ofNullable(request.headers().get(header))
                  .ifPresent(value -> fields.put(name, Long.valueOf(value))));
      var json = Json.parse(Json.write(fields));
      // Only a request of its own can follow another.
      fields.remove(Pipelining.AFTER);
      var operation = Json.parse(Json.write(fields));
      Command command = BatchOperation.of(operation).parse(operation, Caller.ANYONE, true);
      return Requests.chained(command, json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private HttpResponse respond(Answer answer) {
    try {
      return switch (results.result(answer, Result.class)) {
        case Result.SessionOpened(long id) ->
            success(Json.write(Json.object("session", id, "format", queue.queues().format())));
        case Result.Appended appended -> success(Json.write(Responses.fields(appended)));
        case Result.ReceiptsChecked checked ->
            checked.honoured().isEmpty()
                ? failure(ErrorCode.RECEIPT_STALE)
                : success(Json.write(Responses.fields(checked)));
        case Result.TopicInfo topic ->
            written(out ->
                Responses.writeTopic(
                    out,
                    topic,
                    OptionalLong.of(
                        ReplicaSettings.retryRoom(maxQueueBytes, queue.queues().memoryBytes()))));
        case Result.Messages messages ->
            written(out -> {
              out.writeStartObject();
              Responses.writeMessages(out, messages, true);
              out.writeEndObject();
            });
        case Result _ -> success("");
      };
    } catch (ApiException e) {
      return failure(e.code());
    }
  }

  private static HttpResponse written(Json.Writer writer) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try {
      Json.write(body, writer);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return success(body.toString(StandardCharsets.UTF_8));
  }

  public static HttpResponse success(String body) {
    return new HttpResponse(200, Optional.empty(), "", Optional.empty(), Optional.empty(), body);
  }

  public static HttpResponse failure(ErrorCode code) {
    return new HttpResponse(
        code.httpStatus(), Optional.of(code.name()), "", Optional.empty(), Optional.empty(), "{}");
  }
}
