package io.mq.node.server.sqs;

import io.mq.node.server.api.IndirectRights;
import io.mq.node.server.api.ReplicaClient;
import io.mq.node.server.http.Access;
import io.mq.node.server.http.ApiException;
import io.mq.shared.config.Right;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonLimits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/** Starts, lists and cancels {@link MoveTask}s. */
record MoveTasks(ReplicaClient replica, Queues queues, MoveTaskRunner runner) {
  private static final int MAX_RATE = 500;
  private static final int MAX_RUNNING = 100;

  /** A task without a rate that ends within this time is finished when its request returns. */
  private static final Duration SHORT_TASK = Duration.ofSeconds(2);

  /** Returns the name of the queue whose tasks a request is for. */
  static String source(Request request) throws SqsException {
    return Queue.nameInArn(request.parameters().requiredText("SourceArn"));
  }

  /** Like {@link #source}, for a request that names a task. */
  static String sourceOfHandle(Request request) throws SqsException {
    return Queue.nameInArn(sourceArn(request.parameters().requiredText(MoveTask.HANDLE)));
  }

  /** Returns what the request itself shows; only the leader knows where dead letters came from. */
  static Access.Check rightsToStart(Request request) throws SqsException {
    String source = source(request);
    Optional<String> arn = request.parameters().text(MoveTask.DESTINATION);
    Optional<String> target =
        arn.isPresent() ? Optional.of(Queue.nameInArn(arn.get())) : Optional.empty();
    return caller -> {
      caller.require(Right.CONSUME, source);
      target.ifPresent(name -> caller.require(Right.PRODUCE, name));
    };
  }

  Map<String, Object> start(Request request) throws SqsException, ApiException {
    Parameters parameters = request.parameters();
    String sourceArn = parameters.requiredText("SourceArn");
    OptionalInt rate = parameters.number(MoveTask.RATE, 1, MAX_RATE);
    Queue source = find("SourceArn", sourceArn);
    String handle = handle(request.id(), sourceArn);
    Optional<MoveTask> earlier = withHandle(source, handle);
    if (earlier.isPresent()) {
      runner.run(source.name(), earlier.get());
      return Map.of(MoveTask.HANDLE, handle);
    }
    if (queues.all().stream().noneMatch(queue -> queue.buries(source.name()))) {
      throw new SqsException(
          SqsError.INVALID_PARAMETER, "Source queue must be configured as a Dead Letter Queue.");
    }
    MoveTask task = MoveTask.begin(handle, sourceArn, source.topic().messages());
    Optional<String> targetArn = parameters.text(MoveTask.DESTINATION);
    if (targetArn.isPresent()) {
      Queue target = find(MoveTask.DESTINATION, targetArn.get());
      if (target.isFifo() != source.isFifo() || target.name().equals(source.name())) {
        throw SqsException.invalid(
            MoveTask.DESTINATION,
            targetArn.get(),
            "Must be another queue of the same type as the source.");
      }
      queues.adapt(target);
      task = task.with(MoveTask.DESTINATION, targetArn.get());
    } else {
      IndirectRights.checkRedrive(request.caller(), replica, source.name(), Optional.empty());
    }
    if (request.caller().isUser()) {
      task = task.with(MoveTask.OWNER, request.caller().name().orElseThrow());
    }
    if (MoveTask.running(source).isPresent()) {
      throw new SqsException(
          SqsError.INVALID_PARAMETER,
          "There is already a task running. Only one active task is allowed for a source queue arn"
              + " at a given time.");
    }
    if (runner.count() >= MAX_RUNNING) {
      throw new SqsException(
          SqsError.THROTTLED, "At most " + MAX_RUNNING + " tasks can run at a time.");
    }
    if (rate.isPresent()) {
      task = task.with(MoveTask.RATE, rate.getAsInt());
    }
    queues.change(task.storeIn(source));
    Thread thread = runner.run(source.name(), task);
    if (rate.isEmpty()) {
      await(thread);
    }
    return Map.of(MoveTask.HANDLE, handle);
  }

  private static void await(Thread task) {
    try {
      task.join(SHORT_TASK);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns a handle in the form of AWS's, the same for all attempts at a request. */
  private static String handle(String requestId, String sourceArn) {
    String taskId = UUID.nameUUIDFromBytes(requestId.getBytes(StandardCharsets.UTF_8)).toString();
    String json = Json.write(Json.object("taskId", taskId, "sourceArn", sourceArn));
    return Base64.getEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8));
  }

  private static Optional<MoveTask> withHandle(Queue source, String handle) {
    return MoveTask.of(source).stream()
        .filter(task -> task.text(MoveTask.HANDLE).equals(handle))
        .findFirst();
  }

  Map<String, Object> list(Request request) throws SqsException, ApiException {
    int max = request.parameters().number("MaxResults", 1, MoveTask.MAX_KEPT).orElse(1);
    Queue source = find("SourceArn", request.parameters().requiredText("SourceArn"));
    return Map.of(
        "Results", MoveTask.of(source).stream().limit(max).map(MoveTask::listed).toList());
  }

  Map<String, Object> cancel(Request request) throws SqsException, ApiException {
    String handle = request.parameters().requiredText(MoveTask.HANDLE);
    Queue source = find("SourceArn", sourceArn(handle));
    // Cancelling again succeeds, because this may be a retry.
    MoveTask task =
        withHandle(source, handle)
            .filter(found -> found.isRunning() || found.text(MoveTask.STATUS).equals("CANCELLED"))
            .orElseThrow(() -> new SqsException(SqsError.RESOURCE_UNKNOWN, "Task does not exist."));
    if (task.isRunning()) {
      queues.change(task.with(MoveTask.STATUS, "CANCELLED").storeIn(source));
    }
    return Map.of(MoveTask.MOVED, task.number(MoveTask.MOVED));
  }

  private static String sourceArn(String handle) throws SqsException {
    try {
      return Json.parse(Base64.getDecoder().decode(handle), new JsonLimits(Parameters.MAX_VALUES))
          .text("sourceArn");
    } catch (IllegalArgumentException | JsonException e) {
      throw new SqsException(
          SqsError.INVALID_PARAMETER, "Value for parameter TaskHandle is invalid.");
    }
  }

  private Queue find(String parameter, String arn) throws SqsException, ApiException {
    return queues
        .find(Queue.nameInArn(arn))
        .orElseThrow(() ->
            new SqsException(
                SqsError.RESOURCE_UNKNOWN,
                "The resource that you specified for the "
                    + parameter
                    + " parameter doesn't exist."));
  }
}
