package io.mq.node.server.sqs;

import io.mq.node.server.api.LongPolling;
import io.mq.node.server.api.ReplicaClient;
import io.mq.node.server.auth.DeniedException;
import io.mq.node.server.http.Access;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpResponse;
import io.mq.shared.config.Right;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** All operations of SQS by name, with the rights that they need. */
final class Operations {

  static final String RECEIVE = "ReceiveMessage";

  /** Carries out an operation. May block, but not to wait for messages. */
  interface Operation {
    CompletableFuture<HttpResponse> run(Request request) throws SqsException, ApiException;

    /** Starts the operation if this request needs no thread for it. */
    default Optional<CompletableFuture<HttpResponse>> start(Request request) throws SqsException {
      return Optional.empty();
    }
  }

  /** Carries out an operation and returns its result. */
  private interface QuickOperation {
    Map<String, Object> run(Request request) throws SqsException, ApiException;
  }

  /** Returns the check of the rights that a request needs. */
  private interface Rights {
    Access.Check of(Request request) throws SqsException;
  }

  /** Returns the name of the queue that a request is for. */
  private interface QueueOf {
    String in(Request request) throws SqsException;
  }

  private record Row(Rights rights, Operation operation) {}

  private final Map<String, Row> all;

  Operations(ReplicaClient replica, LongPolling polling, Queues queues, MoveTaskRunner runner) {
    QueueOperations queue = new QueueOperations(queues);
    SendOperations send = new SendOperations(replica, queues);
    ReceiveOperations receive = new ReceiveOperations(replica, polling, queues);
    MoveTasks moves = new MoveTasks(replica, queues, runner);
    Rights produce = needs(Right.PRODUCE, Request::queueName);
    Rights consume = needs(Right.CONSUME, Request::queueName);
    Rights manage = needs(Right.MANAGE, Request::queueName);
    Rights anyRight = anyRight(Request::queueName);
    Rights anyUser = _ -> _ -> {};
    all =
        Map.ofEntries(
            row("AddPermission", manage, quick(request -> queue.addPermission(request, names()))),
            row(
                "CancelMessageMoveTask",
                needs(Right.CONSUME, MoveTasks::sourceOfHandle),
                quick(moves::cancel)),
            row("ChangeMessageVisibility", consume, quick(receive::changeVisibility)),
            row("ChangeMessageVisibilityBatch", consume, quick(receive::changeVisibilityBatch)),
            row(
                "CreateQueue",
                needs(Right.MANAGE, QueueOperations::nameParameter),
                quick(queue::create)),
            row("DeleteMessage", consume, quick(receive::delete)),
            row("DeleteMessageBatch", consume, quick(receive::deleteBatch)),
            row("DeleteQueue", manage, quick(queue::delete)),
            row("GetQueueAttributes", anyRight, quick(queue::attributes)),
            row("GetQueueUrl", anyRight(QueueOperations::nameParameter), quick(queue::url)),
            row("ListDeadLetterSourceQueues", anyRight, quick(queue::deadLetterSources)),
            row("ListMessageMoveTasks", anyRight(MoveTasks::source), quick(moves::list)),
            row("ListQueueTags", anyRight, quick(queue::tags)),
            row("ListQueues", anyUser, quick(queue::list)),
            row("PurgeQueue", manage, quick(queue::purge)),
            row(RECEIVE, consume, receive::receive),
            row("RemovePermission", manage, quick(queue::removePermission)),
            row("SendMessage", produce, send),
            row("SendMessageBatch", produce, quick(send::sendBatch)),
            row("SetQueueAttributes", manage, quick(queue::setAttributes)),
            row("StartMessageMoveTask", MoveTasks::rightsToStart, quick(moves::start)),
            row("TagQueue", manage, quick(queue::tag)),
            row("UntagQueue", manage, quick(queue::untag)));
  }

  private static Map.Entry<String, Row> row(String name, Rights rights, Operation operation) {
    return Map.entry(name, new Row(rights, operation));
  }

  private static Rights needs(Right right, QueueOf queue) {
    return request -> {
      String name = queue.in(request);
      return caller -> caller.require(right, name);
    };
  }

  private static Rights anyRight(QueueOf queue) {
    return request -> {
      String name = queue.in(request);
      return caller -> caller.requireAnyRight(name);
    };
  }

  private static Operation quick(QuickOperation operation) {
    return request -> CompletableFuture.completedFuture(request.success(operation.run(request)));
  }

  Set<String> names() {
    return all.keySet();
  }

  /** Returns the operation of a request, if its caller has the rights. */
  Operation authorize(Request request) throws SqsException, DeniedException {
    String name = request.operation();
    Row row = all.get(name);
    if (row == null) {
      throw new SqsException(
          SqsError.INVALID_ACTION, "The action " + name + " is not valid for this endpoint.");
    }
    if (request.caller().isUser()) {
      request.http().require(row.rights().of(request));
    }
    return row.operation();
  }
}
