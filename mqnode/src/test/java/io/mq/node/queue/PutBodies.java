package io.mq.node.queue;

import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Delivered;
import io.mq.node.queue.command.StoredMessage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Remembers the bodies of all puts, so that tests can compare messages and not references. */
final class PutBodies implements BodyRef.Reader<RuntimeException> {

  private final Map<Long, List<StoredMessage>> puts = new TreeMap<>();
  private long now;

  /** Applies a command and returns the answer as clients get it. */
  Result apply(QueueState state, Command command, long index, long timeMillis) {
    now = Math.max(now, timeMillis);
    if (command.bare() instanceof Command.Put put) {
      store(index, now, put);
    }
    return in(state.apply(command, index, timeMillis));
  }

  void store(long index, long timeMillis, Command.Put put) {
    puts.put(
        index,
        put.messages().stream().map(message -> new StoredMessage(message, timeMillis)).toList());
  }

  /** Returns an answer with bodies instead of references. */
  Result in(Result result) {
    return result instanceof Result.References(List<Result.Reference> messages)
        ? new Result.Messages(
            messages.stream()
                .map(message ->
                    new Delivered(
                        message.receipt(),
                        read(message.body()),
                        message.deadLetter(),
                        MessageTimes.NONE,
                        message.ahead()))
                .toList())
        : result;
  }

  @Override
  public StoredMessage read(BodyRef body) {
    return puts.get(body.index()).get(body.position());
  }
}
