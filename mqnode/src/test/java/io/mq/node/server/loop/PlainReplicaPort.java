package io.mq.node.server.loop;

import io.mq.node.queue.command.Command;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import java.util.concurrent.CompletableFuture;

/** A port for fakes, which ignores memory and waits unless the fake attends to them. */
public interface PlainReplicaPort extends ReplicaPort {

  CompletableFuture<Answer> execute(Command command);

  @Override
  default CompletableFuture<Answer> execute(Command command, AnswerMemory memory) {
    return execute(command);
  }

  default CompletableFuture<Answer> execute(Command command, AnswerMemory memory, long waitMillis) {
    return execute(command, memory);
  }

  @Override
  default CompletableFuture<Answer> execute(
      Command command, AnswerMemory memory, long waitMillis, CompletableFuture<Void> cutShort) {
    return execute(command, memory, waitMillis);
  }

  @Override
  default long retryRoom() {
    return 0;
  }
}
