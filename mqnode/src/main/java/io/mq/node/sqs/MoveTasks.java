package io.mq.node.sqs;

import io.mq.node.api.ReplicaClient;
import io.mq.node.http.ApiException;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Moves dead letters back to where they came from, or elsewhere. A task ends with its request. */
final class MoveTasks {

  /** The attribute of a topic with the last task. */
  private static final String LAST_TASK = "MessageMoveTask";

  private static final int MESSAGES_PER_COMMAND = 1000;

  private final ReplicaClient replica;
  private final Queues queues;

  MoveTasks(ReplicaClient replica, Queues queues) {
    this.replica = replica;
    this.queues = queues;
  }

  Map<String, Object> start(Request request) throws SqsException, ApiException {
    String sourceArn = request.parameters().requiredText("SourceArn");
    Queue source = find(sourceArn);
    Optional<String> targetArn = request.parameters().text("DestinationArn");
    Optional<String> target = Optional.empty();
    if (targetArn.isPresent()) {
      target = Optional.of(find(targetArn.get()).name());
    }
    if (target.isEmpty() && queues.all().stream().noneMatch(queue -> queue.buries(source.name()))) {
      throw new SqsException(
          SqsError.INVALID_PARAMETER, "Source queue must be configured as a Dead Letter Queue.");
    }
    long started = System.currentTimeMillis();
    long moved = 0;
    long last;
    do {
      Command.Redrive redrive = new Command.Redrive(source.name(), target, MESSAGES_PER_COMMAND);
      last = replica.execute(redrive, Result.Counted.class).messages();
      moved += last;
    } while (last > 0);
    Map<String, Object> task = new LinkedHashMap<>();
    task.put("Status", "COMPLETED");
    task.put("SourceArn", sourceArn);
    targetArn.ifPresent(arn -> task.put("DestinationArn", arn));
    task.put("ApproximateNumberOfMessagesMoved", moved);
    task.put("ApproximateNumberOfMessagesToMove", moved);
    task.put("StartedTimestamp", started);
    TopicSettings settings = source.topic().settings();
    TreeMap<String, String> texts = new TreeMap<>(settings.attributes());
    texts.put(LAST_TASK, Json.write(task));
    replica.execute(
        new Command.ChangeSettings(source.name(), settings, settings.withAttributes(texts)),
        Result.TopicChanged.class);
    return Map.of("TaskHandle", source.name() + "-" + started);
  }

  Map<String, Object> list(Request request) throws SqsException, ApiException {
    String task =
        find(request.parameters().requiredText("SourceArn"))
            .topic()
            .settings()
            .attributes()
            .get(LAST_TASK);
    try {
      return task == null ? Map.of() : Map.of("Results", List.of(Json.parse(task).fields()));
    } catch (JsonException e) {
      throw new IllegalStateException("the topic has a damaged attribute " + LAST_TASK, e);
    }
  }

  private Queue find(String arn) throws SqsException, ApiException {
    return queues
        .find(Queue.nameInArn(arn))
        .orElseThrow(
            () ->
                new SqsException(
                    SqsError.RESOURCE_UNKNOWN,
                    "The resource that you specified for the SourceArn parameter doesn't exist."));
  }
}
