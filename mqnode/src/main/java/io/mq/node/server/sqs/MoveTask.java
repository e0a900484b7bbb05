package io.mq.node.server.sqs;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.server.api.IndirectRights;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A task that moves the messages of a dead-letter queue. The last ten are attributes of its topic,
 * so they are replicated, and a new leader continues the one that runs.
 *
 * @param fields as {@code ListMessageMoveTasks} returns them, always with the handle
 */
record MoveTask(Map<String, Object> fields) {
  static final int MAX_KEPT = 10;
  static final String HANDLE = "TaskHandle";
  static final String STATUS = "Status";
  static final String RUNNING = "RUNNING";
  static final String DESTINATION = "DestinationArn";
  static final String RATE = "MaxNumberOfMessagesPerSecond";
  static final String MOVED = "ApproximateNumberOfMessagesMoved";
  static final String TO_MOVE = "ApproximateNumberOfMessagesToMove";

  /** The user who has started the task, if the node had users. Clients do not see it. */
  static final String OWNER = "Owner";

  /** Returns a task that starts now, without a destination or a rate. */
  static MoveTask begin(String handle, String sourceArn, long messages) {
    return new MoveTask(Json.object(HANDLE, handle, STATUS, RUNNING, "SourceArn", sourceArn))
        .with(MOVED, 0)
        .with(TO_MOVE, messages)
        .with("StartedTimestamp", System.currentTimeMillis());
  }

  /** Returns the tasks of a queue, the newest first. Only that one can be running. */
  static List<MoveTask> of(Queue queue) {
    List<MoveTask> tasks = new ArrayList<>();
    for (int age = 0; age < MAX_KEPT; age++) {
      Optional.ofNullable(queue.topic().settings().attributes().get(attribute(age)))
          .flatMap(StoredAttributes::parse)
          .ifPresent(json -> tasks.add(new MoveTask(json.fields())));
    }
    return tasks;
  }

  static Optional<MoveTask> running(Queue queue) {
    return of(queue).stream().findFirst().filter(MoveTask::isRunning);
  }

  /** Returns the command that stores this task, in the place of its earlier state if it has one. */
  Command storeIn(Queue queue) {
    List<MoveTask> tasks = of(queue);
    tasks.removeIf(task -> task.text(HANDLE).equals(text(HANDLE)));
    tasks.addFirst(this);
    TopicSettings settings = queue.topic().settings();
    TreeMap<String, String> texts = new TreeMap<>(settings.attributes());
    for (int age = 0; age < Math.min(MAX_KEPT, tasks.size()); age++) {
      texts.put(attribute(age), Json.write(tasks.get(age).fields));
    }
    return new Command.ChangeSettings(queue.name(), settings, settings.withAttributes(texts));
  }

  private static String attribute(int age) {
    return IndirectRights.MOVE_TASK_ATTRIBUTE + (age == 0 ? "" : "." + age);
  }

  boolean isRunning() {
    return text(STATUS).equals(RUNNING);
  }

  /** Returns a field, or an empty text. */
  String text(String field) {
    return new JsonObject(fields).text(field, "");
  }

  /** Returns a field, or 0. */
  long number(String field) {
    return fields.get(field) instanceof Number number ? number.longValue() : 0;
  }

  MoveTask with(String field, Object value) {
    Map<String, Object> changed = new LinkedHashMap<>(fields);
    changed.put(field, value);
    return new MoveTask(changed);
  }

  /** Returns the task as clients see it: only one that can be cancelled shows its handle. */
  Map<String, Object> listed() {
    Map<String, Object> listed = new LinkedHashMap<>(fields);
    listed.remove(OWNER);
    if (!isRunning()) {
      listed.remove(HANDLE);
    }
    return listed;
  }
}
