package io.mq.node.replica;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.StoredMessage;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The real queues, with the parts of a leader that hold requests back, but without Raft: a command
 * is committed after a delay.
 */
public final class LoneQueue {

  private final QueueState queues = new QueueState();
  private final List<Command> log = new ArrayList<>();
  private final WaitingRequests waiting = new WaitingRequests(1_000, this::execute, this::propose);
  private final ChainedPuts chained = new ChainedPuts(1_000, 1);
  private final LongSupplier millis;
  private final Executor commit;

  /** Takes the clock, and what runs tasks in order after the time of a commit. */
  public LoneQueue(int format, LongSupplier millis, Executor commit) {
    this.millis = millis;
    this.commit = commit;
    apply(new Command.ChangeFormat(format));
  }

  public QueueState queues() {
    return queues;
  }

  public int entries() {
    return log.size();
  }

  public Result query(Query query) {
    return withBodies(queues.query(query, millis.getAsLong()));
  }

  public Result apply(Command asked) {
    Command command = CommandCodec.decode(CommandCodec.encode(asked));
    if (command.feature().format() > queues.format() && !(asked instanceof Command.ChangeFormat)) {
      throw new AssertionError("the cluster is too old for " + command.describe());
    }
    log.add(command);
    Result result = queues.apply(command, log.size(), millis.getAsLong());
    waiting.applied(command, queues.filledTopics());
    return withBodies(result);
  }

  public void execute(
      Command command, long waitMillis, BooleanSupplier isCancelled, Consumer<Answer> client) {
    if (waitMillis > 0) {
      long deadline = millis.getAsLong() + waitMillis;
      waiting.add(
          new WaitingRequests.Request(
              command, deadline, AnswerMemory.UNLIMITED, isCancelled, client));
    } else {
      execute(command, AnswerMemory.UNLIMITED, client);
    }
    tick();
  }

  private void execute(Command command, AnswerMemory memory, Consumer<Answer> client) {
    if (command instanceof Command.InSession in && in.after() > 0) {
      chained.add(in, millis.getAsLong(), () -> execute(in.following(0), memory, client), client);
      return;
    }
    Optional<Result> unchanged = queues.preview(command, millis.getAsLong());
    if (unchanged.isPresent()) {
      // As a read does, it waits for the commands before it.
      commit.execute(() -> {
        queues
            .preview(command, millis.getAsLong())
            .ifPresentOrElse(
                result -> client.accept(new Answer.Done(result)),
                () -> propose(command, memory, client));
      });
    } else {
      propose(command, memory, client);
    }
  }

  private void propose(Command command, AnswerMemory memory, Consumer<Answer> client) {
    if (!memory.reserve(queues.maxDeliveredBytes(command))) {
      throw new AssertionError("memory is unlimited");
    }
    Consumer<Answer> answer = waiting.proposed(command, queues, client);
    commit.execute(() -> {
      answer.accept(new Answer.Done(apply(command)));
      tick();
    });
  }

  public void tick() {
    long now = millis.getAsLong();
    waiting.tick(now, now, () -> true);
    chained.release(queues, now, now);
    waiting.serve(queues, now);
  }

  /** Drops the requests that only the old leader knew. */
  public void changeLeader() {
    waiting.endAll(Answer.failed(ErrorCode.NO_LEADER));
    chained.failAll(ErrorCode.NO_LEADER);
  }

  private Result withBodies(Result result) {
    if (!(result instanceof Result.References(List<Result.Reference> references))) {
      return result;
    }
    List<Result.Delivered> messages = new ArrayList<>();
    for (Result.Reference each : references) {
      Command.Put put = (Command.Put) log.get((int) each.body().index() - 1).bare();
      Message message = put.messages().get(each.body().position());
      messages.add(
          new Result.Delivered(
              each.receipt(),
              new StoredMessage(message, 0),
              each.deadLetter(),
              each.times(),
              each.ahead()));
    }
    return new Result.Messages(messages);
  }
}
