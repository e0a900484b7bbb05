package io.mq.node.server.api;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Result;
import io.mq.node.replica.Answer;
import io.mq.node.server.auth.DeniedException;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.ErrorResponses;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.Route;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.Batches;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.core.JsonGenerator;

/**
 * {@code POST /v1/batch}: independent operations in one request. Each has the rights, the limits,
 * the outcome and the metrics that it would have in a request of its own. Thread-safe.
 */
final class BatchRoute {

  /** One operation on its way through the node. It ends with a result or a failure. */
  private static final class Operation {
    final int index;

    /** Null if the request names none. */
    BatchOperation kind;

    /** Null if the operation was refused before it reached the replica. */
    Command command;

    Result result;
    ApiException failure;
    long messageBytes;

    Operation(int index) {
      this.index = index;
    }

    void refuse(ApiException reason) {
      command = null;
      failure = reason;
    }

    boolean failedWith(ErrorCode code) {
      return failure != null && failure.code() == code;
    }
  }

  private final ReplicaClient replica;
  private final Subscriptions subscriptions;
  private final Map<BatchOperation, Route> ownRoutes = new EnumMap<>(BatchOperation.class);

  /**
   * Creates the handler.
   *
   * @param routes contains that of each operation, under which the metrics count it
   */
  BatchRoute(ReplicaClient replica, Subscriptions subscriptions, List<Route> routes) {
    this.replica = replica;
    this.subscriptions = subscriptions;
    for (BatchOperation kind : BatchOperation.values()) {
      ownRoutes.put(
          kind,
          routes.stream()
              .filter(each -> each.method() == Route.Method.POST && each.path().equals(kind.path()))
              .findFirst()
              .orElseThrow());
    }
  }

  CompletableFuture<HttpResponse> handle(HttpRequest request) throws ApiException, JsonException {
    List<Operation> operations = new ArrayList<>();
    boolean hasOptions = false;
    for (JsonObject json : operationsOf(request)) {
      Operation operation = new Operation(operations.size());
      operations.add(operation);
      try {
        operation.kind = BatchOperation.of(json);
        operation.command =
            operation.kind.parse(json, request.caller(), Requests.onlyText(request));
        hasOptions |= PutOptions.areIn(operation.command);
      } catch (ApiException | JsonException | DeniedException e) {
        operation.refuse(request.explain(e));
      }
    }
    return hasOptions
        ? request.onThread(() -> checked(operations)).thenCompose(all -> start(request, all))
        : start(request, operations);
  }

  private List<Operation> checked(List<Operation> operations) {
    PutOptions options = new PutOptions(replica);
    for (Operation each : operations) {
      try {
        if (each.command != null && PutOptions.areIn(each.command)) {
          options.check(each.command);
        }
      } catch (ApiException e) {
        // Any other failure, such as a redirect, concerns the node and so all operations.
        if (e.code() != ErrorCode.BAD_REQUEST) {
          throw e;
        }
        each.refuse(e);
      }
    }
    return operations;
  }

  private CompletableFuture<HttpResponse> start(HttpRequest request, List<Operation> operations) {
    List<Operation> admitted = new ArrayList<>();
    List<Command> commands = new ArrayList<>();
    for (Operation each : operations) {
      if (each.command == null) {
        continue;
      }
      try {
        // The first operation has the place of the request.
        if (!admitted.isEmpty()) {
          request.admitOneMore();
        }
        admitted.add(each);
        commands.add(each.command);
      } catch (ApiException e) {
        each.refuse(e);
      }
    }
    return replica
        .startAll(request, commands)
        .thenCompose(answers -> {
          for (int i = 0; i < answers.size(); i++) {
            settle(admitted.get(i), answers.get(i));
          }
          // Finding the subscriber that is full may block.
          return admitted.stream().anyMatch(each -> each.failedWith(ErrorCode.TOPIC_FULL))
              ? request.onThread(() -> respond(request, explained(request, operations)))
              : CompletableFuture.completedFuture(respond(request, operations));
        });
  }

  private static List<JsonObject> operationsOf(HttpRequest request) throws JsonException {
    List<JsonObject> operations =
        Requests.json(request, List.of("operations")).objects("operations");
    if (operations.isEmpty()) {
      throw ApiException.badRequest("specify at least one operation in operations");
    }
    if (operations.size() > Batches.MAX_OPERATIONS) {
      throw new ApiException(
          ErrorCode.TOO_LARGE,
          "a batch can have at most "
              + Batches.MAX_OPERATIONS
              + " operations; got "
              + operations.size());
    }
    return operations;
  }

  private void settle(Operation operation, Answer answer) {
    try {
      Result result = replica.result(answer, Result.class);
      if (result instanceof Result.ReceiptsChecked checked) {
        V1Routes.settle(subscriptions, (Command.TopicCommand) operation.command.bare(), checked);
      } else if (result instanceof Result.Messages messages) {
        operation.messageBytes = Responses.bytes(messages);
      }
      operation.result = result;
    } catch (ApiException e) {
      operation.failure = e;
    }
  }

  private List<Operation> explained(HttpRequest request, List<Operation> operations) {
    for (Operation each : operations) {
      if (each.failedWith(ErrorCode.TOPIC_FULL) && each.command.bare() instanceof Command.Put put) {
        each.failure = replica.explain(each.failure, put, request.caller());
      }
    }
    return operations;
  }

  private HttpResponse respond(HttpRequest request, List<Operation> operations) {
    long bytes = 0;
    ApiException redirect = null;
    boolean isServed = false;
    for (Operation each : operations) {
      request.reportOperation(ownRoutes.get(each.kind), each.failure);
      bytes += each.messageBytes;
      if (each.failedWith(ErrorCode.NOT_LEADER)) {
        redirect = each.failure;
      } else {
        isServed |= each.command != null;
      }
    }
    if (redirect != null && !isServed) {
      // Nothing took effect, so any HTTP client may repeat the request at the leader.
      throw redirect;
    }
    if (bytes > Responses.MAX_INLINE_BYTES) {
      // A client that reads results as they arrive need not wait for the large ones of others.
      operations.sort(Comparator.comparingLong(each -> each.messageBytes));
    }
    return Responses.withMessages(bytes, out -> write(out, request, operations));
  }

  private static void write(JsonGenerator out, HttpRequest request, List<Operation> operations)
      throws IOException {
    out.writeStartObject();
    out.writeArrayPropertyStart("results");
    for (Operation each : operations) {
      out.writeStartObject();
      out.writeNumberProperty("index", each.index);
      if (each.failure != null) {
        Json.writeFields(out, ErrorResponses.fields(request, each.failure));
      } else if (each.result instanceof Result.Appended appended) {
        out.writeNumberProperty("status", 201);
        Json.writeFields(out, Responses.fields(appended));
      } else if (each.result instanceof Result.ReceiptsChecked checked) {
        out.writeNumberProperty("status", 200);
        Json.writeFields(out, Responses.fields(checked));
      } else {
        out.writeNumberProperty("status", 200);
        Responses.writeMessages(out, (Result.Messages) each.result, true);
      }
      out.writeEndObject();
    }
    out.writeEndArray();
    out.writeEndObject();
  }
}
