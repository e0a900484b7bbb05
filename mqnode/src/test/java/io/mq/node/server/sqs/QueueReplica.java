package io.mq.node.server.sqs;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Delivered;
import io.mq.node.queue.command.Result.References;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Configuration;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.MemberChange;
import io.mq.node.replica.ReplicaStatus;
import io.mq.node.replica.snapshot.Backup;
import io.mq.node.replica.snapshot.LogExcerpt;
import io.mq.node.server.api.FakeReplica;
import io.mq.node.server.loop.PlainReplicaPort;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The real queues without a log: commands take effect at once. */
final class QueueReplica implements PlainReplicaPort {

  private final FakeReplica others = new FakeReplica();
  private final QueueState queues = new QueueState();
  private final List<Command> log = new ArrayList<>();
  private final List<Long> times = new ArrayList<>();
  private long timeMillis;
  private int lostAnswers;
  private long lastWaitMillis;

  QueueReplica(int format) {
    queues.apply(new Command.ChangeFormat(format), 0, 0);
  }

  /** Lets log time pass. */
  synchronized void pass(long millis) {
    timeMillis += millis;
  }

  /** Loses the next answers, as when the leader changes after a command was committed. */
  synchronized void loseAnswers(int count) {
    lostAnswers = count;
  }

  @Override
  public synchronized CompletableFuture<Answer> execute(Command command) {
    if (command.feature().format() > queues.format()) {
      return CompletableFuture.completedFuture(Answer.failed(ErrorCode.NOT_UPGRADED));
    }
    Optional<Result> preview = queues.preview(command, timeMillis);
    if (preview.isPresent()) {
      return done(preview.get());
    }
    log.add(command);
    times.add(timeMillis);
    Result result = queues.apply(command, log.size(), timeMillis);
    if (lostAnswers > 0) {
      lostAnswers--;
      return CompletableFuture.completedFuture(Answer.failed(ErrorCode.OUTCOME_UNKNOWN));
    }
    return done(result);
  }

  /** Notes the wait, and answers as if it were over. */
  @Override
  public synchronized CompletableFuture<Answer> execute(
      Command command, AnswerMemory memory, long waitMillis) {
    lastWaitMillis = waitMillis;
    return execute(command);
  }

  synchronized long lastWaitMillis() {
    return lastWaitMillis;
  }

  private CompletableFuture<Answer> done(Result result) {
    return CompletableFuture.completedFuture(
        new Answer.Done(
            result instanceof References(List<Result.Reference> messages)
                ? new Result.Messages(messages.stream().map(this::delivered).toList())
                : result));
  }

  private Delivered delivered(Result.Reference message) {
    Command.Put put = (Command.Put) log.get((int) message.body().index() - 1).bare();
    return new Delivered(
        message.receipt(),
        new StoredMessage(
            put.messages().get(message.body().position()),
            times.get((int) message.body().index() - 1)),
        message.deadLetter(),
        message.times(),
        message.ahead());
  }

  @Override
  public synchronized CompletableFuture<Answer> query(Query query, AnswerMemory memory) {
    return done(queues.query(query, timeMillis));
  }

  @Override
  public CompletableFuture<Answer> queryLocally(Query query, AnswerMemory memory) {
    return query(query, memory);
  }

  @Override
  public ReplicaStatus status() {
    return others.status();
  }

  @Override
  public CompletableFuture<AdminOutcome<Backup>> backUp() {
    return others.backUp();
  }

  @Override
  public CompletableFuture<AdminOutcome<LogIndex>> takeSnapshot() {
    return others.takeSnapshot();
  }

  @Override
  public CompletableFuture<AdminOutcome<NodeId>> transfer(Optional<NodeId> target) {
    return others.transfer(target);
  }

  @Override
  public CompletableFuture<AdminOutcome<NodeId>> startElection() {
    return others.startElection();
  }

  @Override
  public CompletableFuture<AdminOutcome<Configuration>> changeMembers(MemberChange change) {
    return others.changeMembers(change);
  }

  @Override
  public CompletableFuture<AdminOutcome<LogExcerpt>> log(LogIndex after, int max) {
    return others.log(after, max);
  }
}
