package io.mq.node.sqs;

import io.mq.node.api.LongPolling;
import io.mq.node.api.ReplicaClient;
import io.mq.node.http.ApiException;
import io.mq.node.http.HttpResponse;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** All operations of SQS by name. */
final class Operations {

  static final String RECEIVE = "ReceiveMessage";

  /** Carries out an operation. May block, but not to wait for messages. */
  interface Operation {
    CompletableFuture<HttpResponse> run(Request request) throws SqsException, ApiException;
  }

  /** Carries out an operation and returns its result. */
  private interface QuickOperation {
    Map<String, Object> run(Request request) throws SqsException, ApiException;
  }

  private final Map<String, Operation> all;

  Operations(ReplicaClient replica, LongPolling polling, Queues queues, MoveTaskRunner runner) {
    QueueOperations queue = new QueueOperations(queues);
    SendOperations send = new SendOperations(replica, queues);
    ReceiveOperations receive = new ReceiveOperations(replica, polling, queues);
    MoveTasks moves = new MoveTasks(queues, runner);
    all =
        Map.ofEntries(
            Map.entry("AddPermission", quick(queue::addPermission)),
            Map.entry("CancelMessageMoveTask", quick(moves::cancel)),
            Map.entry("ChangeMessageVisibility", quick(receive::changeVisibility)),
            Map.entry("ChangeMessageVisibilityBatch", quick(receive::changeVisibilityBatch)),
            Map.entry("CreateQueue", quick(queue::create)),
            Map.entry("DeleteMessage", quick(receive::delete)),
            Map.entry("DeleteMessageBatch", quick(receive::deleteBatch)),
            Map.entry("DeleteQueue", quick(queue::delete)),
            Map.entry("GetQueueAttributes", quick(queue::attributes)),
            Map.entry("GetQueueUrl", quick(queue::url)),
            Map.entry("ListDeadLetterSourceQueues", quick(queue::deadLetterSources)),
            Map.entry("ListMessageMoveTasks", quick(moves::list)),
            Map.entry("ListQueueTags", quick(queue::tags)),
            Map.entry("ListQueues", quick(queue::list)),
            Map.entry("PurgeQueue", quick(queue::purge)),
            Map.entry(RECEIVE, receive::receive),
            Map.entry("RemovePermission", quick(queue::removePermission)),
            Map.entry("SendMessage", quick(send::send)),
            Map.entry("SendMessageBatch", quick(send::sendBatch)),
            Map.entry("SetQueueAttributes", quick(queue::setAttributes)),
            Map.entry("StartMessageMoveTask", quick(moves::start)),
            Map.entry("TagQueue", quick(queue::tag)),
            Map.entry("UntagQueue", quick(queue::untag)));
  }

  private static Operation quick(QuickOperation operation) {
    return request -> CompletableFuture.completedFuture(request.success(operation.run(request)));
  }

  Set<String> names() {
    return all.keySet();
  }

  Operation find(String name) throws SqsException {
    Operation operation = all.get(name);
    if (operation == null) {
      throw new SqsException(
          SqsError.INVALID_ACTION, "The action " + name + " is not valid for this endpoint.");
    }
    return operation;
  }
}
