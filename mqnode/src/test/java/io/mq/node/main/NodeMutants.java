package io.mq.node.main;

import io.mq.node.queue.command.AheadLeases;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.Get;
import io.mq.node.queue.command.Command.InSession;
import io.mq.node.queue.command.Command.Put;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Mutants;
import io.mq.node.raft.RaftSettings;
import io.mq.node.raft.Rules;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.MemberChange;
import io.mq.node.replica.ReplicaStatus;
import io.mq.node.replica.identity.AdmissionRules;
import io.mq.node.replica.identity.Greeting;
import io.mq.node.replica.link.Links;
import io.mq.node.replica.snapshot.Backup;
import io.mq.node.replica.snapshot.LogExcerpt;
import io.mq.node.server.loop.PlainReplicaPort;
import io.mq.node.server.loop.ReplicaPort;
import io.mq.node.storage.WriteAheadLog;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjIntConsumer;
import java.util.function.UnaryOperator;

/** Nodes with one deliberate bug each. */
final class NodeMutants {

  static final SequencedMap<String, NodeParts> ALL = new LinkedHashMap<>();

  static {
    replica("puts-twice", port -> new Changed(port, NodeMutants::twice, answer -> answer));
    replica("takes-two", port -> new Changed(port, NodeMutants::greedy, NodeMutants::firstOnly));
    replica("forgets-sessions", port -> new Changed(port, NodeMutants::bare, answer -> answer));
    replica("forgets-half-applied", port -> new HalfApplying(port, NodeMutants::bare));
    ALL.put("answers-before-commit", new AnswersBeforeCommit());
    replica("calls-unknown-done", port -> new Changed(port, c -> c, NodeMutants::unknownIsDone));
    replica("empty-when-not-leader", EmptyWhenLost::new);
    replica("makes-up-messages", MakesUp::new);
    replica("swaps-neighbours", Swapping::new);
    replica("fetches-ahead", Prefetching::new);
    replica("forgets-deletes", Forgetful::new);
    ALL.put("diverges", new Diverging());
    ALL.put("writes-later", new WritesLater());
    ALL.put("deletes-snapshot-early", new DeletesSnapshotEarly());
    // Only the fault stale-leader exposes the first, and stale-candidate the second.
    rules("reads-unconfirmed", "reads without asking a quorum (lesson 3)");
    rules("votes-for-any-log", "votes for a candidate whose log is behind");
  }

  private NodeMutants() {}

  private static void replica(String name, UnaryOperator<ReplicaPort> change) {
    ALL.put(
        name,
        new NodeParts() {
          @Override
          ReplicaPort replica(ReplicaPort replica) {
            return change.apply(replica);
          }
        });
  }

  private static void rules(String name, String mutant) {
    ALL.put(
        name,
        new NodeParts() {
          @Override
          Rules rules() {
            return Mutants.ALL.get(mutant);
          }
        });
  }

  private static Command inside(Command command, UnaryOperator<TopicCommand> change) {
    return switch (command) {
      case InSession in -> in.with(change.apply(in.command()));
      case TopicCommand plain -> change.apply(plain);
      case Command.OpenSession open -> open;
      case Command.CloseSession close -> close;
      case Command.RemoveExpired removal -> removal;
      case Command.ChangeFormat newer -> newer;
      case Command.RetriablePut put -> put;
      case Command.Once once -> once;
    };
  }

  private static TopicCommand innermost(Command command) {
    return switch (command) {
      case InSession wrapped -> wrapped.command();
      case TopicCommand plain -> plain;
      case Command.RetriablePut retriable -> retriable.put();
      case Command.Once once -> once.command();
      case Command.OpenSession _,
          Command.CloseSession _,
          Command.RemoveExpired _,
          Command.ChangeFormat _ ->
          null;
    };
  }

  private static Command bare(Command command) {
    return command instanceof InSession wrapped ? wrapped.command() : command;
  }

  private static Command twice(Command command) {
    return inside(
        command,
        plain -> {
          if (!(plain instanceof Put(String topic, List<Message> messages))) {
            return plain;
          }
          List<Message> doubled = new ArrayList<>(messages);
          doubled.addAll(messages);
          return new Put(topic, doubled);
        });
  }

  private static Command greedy(Command command) {
    return inside(
        command,
        plain -> plain instanceof Get(String topic, int max, _) ? new Get(topic, max + 1) : plain);
  }

  private static Answer firstOnly(Answer answer) {
    return answer instanceof Answer.Done(Result.Messages(List<Result.Delivered> messages), _)
            && !messages.isEmpty()
        ? new Answer.Done(new Result.Messages(messages.subList(0, 1)))
        : answer;
  }

  private static Answer unknownIsDone(Answer answer) {
    return answer instanceof Answer.Failed failed && failed.code() == ErrorCode.OUTCOME_UNKNOWN
        ? new Answer.Done(new Result.Appended(1, 1))
        : answer;
  }

  static class Wrapped implements PlainReplicaPort {
    final ReplicaPort port;

    Wrapped(ReplicaPort port) {
      this.port = port;
    }

    @Override
    public CompletableFuture<Answer> execute(Command command) {
      return port.execute(command, AnswerMemory.UNLIMITED);
    }

    @Override
    public CompletableFuture<Answer> query(Query query, AnswerMemory memory) {
      return port.query(query, memory);
    }

    @Override
    public CompletableFuture<Answer> queryLocally(Query query, AnswerMemory memory) {
      return port.queryLocally(query, memory);
    }

    @Override
    public CompletableFuture<AdminOutcome<Backup>> backUp() {
      return port.backUp();
    }

    @Override
    public CompletableFuture<AdminOutcome<LogIndex>> takeSnapshot() {
      return port.takeSnapshot();
    }

    @Override
    public CompletableFuture<AdminOutcome<Configuration>> changeMembers(MemberChange change) {
      return port.changeMembers(change);
    }

    @Override
    public CompletableFuture<AdminOutcome<NodeId>> startElection() {
      return port.startElection();
    }

    @Override
    public CompletableFuture<AdminOutcome<NodeId>> transfer(Optional<NodeId> target) {
      return port.transfer(target);
    }

    @Override
    public CompletableFuture<AdminOutcome<LogExcerpt>> log(LogIndex after, int max) {
      return port.log(after, max);
    }

    @Override
    public ReplicaStatus status() {
      return port.status();
    }
  }

  private static final class Changed extends Wrapped {
    private final UnaryOperator<Command> command;
    private final UnaryOperator<Answer> answer;

    Changed(ReplicaPort port, UnaryOperator<Command> command, UnaryOperator<Answer> answer) {
      super(port);
      this.command = command;
      this.answer = answer;
    }

    @Override
    public CompletableFuture<Answer> execute(Command sound) {
      return port.execute(command.apply(sound), AnswerMemory.UNLIMITED).thenApply(answer);
    }
  }

  /**
   * Applies only the first half of every other shared request, and reports all its operations as
   * unknown, as a leader may that is deposed. That is no bug unless {@code applied} changes them.
   */
  static final class HalfApplying extends Wrapped {
    final AtomicLong requests = new AtomicLong();
    private final UnaryOperator<Command> applied;

    HalfApplying(ReplicaPort port, UnaryOperator<Command> applied) {
      super(port);
      this.applied = applied;
    }

    @Override
    public void executeAll(
        List<Command> commands, AnswerMemory memory, ObjIntConsumer<Answer> client) {
      if (commands.size() < 2 || requests.incrementAndGet() % 2 == 0) {
        port.executeAll(commands, memory, client);
        return;
      }
      Answer unknown = Answer.failed(ErrorCode.OUTCOME_UNKNOWN);
      int half = commands.size() / 2;
      port.executeAll(
          commands.subList(0, half).stream().map(applied).toList(),
          memory,
          (_, index) -> client.accept(unknown, index));
      for (int index = half; index < commands.size(); index++) {
        client.accept(unknown, index);
      }
    }
  }

  /**
   * Has a {@link Hasty} leader that steps down only for a later term. That is safe in Raft, and
   * lets the bug show for as long as the leader is isolated.
   */
  private static final class AnswersBeforeCommit extends NodeParts {
    @Override
    ReplicaPort replica(ReplicaPort replica) {
      return new Hasty(replica);
    }

    @Override
    Rules rules() {
      return new Rules() {
        @Override
        public boolean lostQuorum(long ticksSinceQuorum, RaftSettings settings) {
          return false;
        }
      };
    }
  }

  /** Acknowledges puts before they are committed. */
  private static final class Hasty extends Wrapped {

    Hasty(ReplicaPort port) {
      super(port);
    }

    @Override
    public CompletableFuture<Answer> execute(Command command) {
      CompletableFuture<Answer> sound = port.execute(command, AnswerMemory.UNLIMITED);
      boolean leads = status().raft().role() == io.mq.node.raft.RaftStatus.RoleName.LEADER;
      return leads && innermost(command) instanceof Put
          ? CompletableFuture.completedFuture(new Answer.Done(new Result.Appended(1, 1)))
          : sound;
    }
  }

  /** Reports empty topics if it is not the leader. */
  private static final class EmptyWhenLost extends Wrapped {

    EmptyWhenLost(ReplicaPort port) {
      super(port);
    }

    @Override
    public CompletableFuture<Answer> execute(Command command) {
      return port.execute(command, AnswerMemory.UNLIMITED)
          .thenApply(answer ->
              answer instanceof Answer.Failed && innermost(command) instanceof Get
                  ? new Answer.Done(new Result.Refused(Refusal.QUEUE_EMPTY))
                  : answer);
    }
  }

  /** Returns an invented message for every tenth get of an empty topic. */
  private static final class MakesUp extends Wrapped {
    private final AtomicLong count = new AtomicLong();

    MakesUp(ReplicaPort port) {
      super(port);
    }

    @Override
    public CompletableFuture<Answer> execute(Command command) {
      return port.execute(command, AnswerMemory.UNLIMITED)
          .thenApply(answer ->
              answer instanceof Answer.Done(Result.Refused(Refusal reason), _)
                      && reason == Refusal.QUEUE_EMPTY
                      && count.incrementAndGet() % 10 == 0
                  ? message(Body.of("ghost-" + count + "-" + System.nanoTime()))
                  : answer);
    }
  }

  /** Acknowledges deletes of leased messages without carrying them out. */
  private static final class Forgetful extends Wrapped {

    Forgetful(ReplicaPort port) {
      super(port);
    }

    @Override
    public CompletableFuture<Answer> execute(Command command) {
      return command instanceof Command.Acknowledge(_, List<Receipt> receipts)
          ? CompletableFuture.completedFuture(
              new Answer.Done(new Result.ReceiptsChecked(receipts, List.of())))
          : port.execute(command, AnswerMemory.UNLIMITED);
    }
  }

  private static Answer message(Body body) {
    StoredMessage stored = new StoredMessage(Message.of(body), 0);
    return new Answer.Done(
        new Result.Messages(
            List.of(
                new Result.Delivered(
                    new Receipt(1, 1),
                    stored,
                    Optional.empty(),
                    MessageTimes.NONE,
                    AheadLeases.NONE))));
  }

  /** Takes two messages for each get and keeps the second in memory for the next. */
  private static class Prefetching extends Wrapped {
    private final Map<String, ConcurrentLinkedQueue<Body>> kept = new ConcurrentHashMap<>();

    Prefetching(ReplicaPort port) {
      super(port);
    }

    /** Returns the message that is delivered first. */
    int first() {
      return 0;
    }

    @Override
    public CompletableFuture<Answer> execute(Command command) {
      if (!(innermost(command) instanceof Get(String topic, _, _))) {
        return port.execute(command, AnswerMemory.UNLIMITED);
      }
      ConcurrentLinkedQueue<Body> ours =
          kept.computeIfAbsent(topic, name -> new ConcurrentLinkedQueue<>());
      Body next = ours.poll();
      if (next != null) {
        return CompletableFuture.completedFuture(message(next));
      }
      return port.execute(greedy(command), AnswerMemory.UNLIMITED)
          .thenApply(answer -> one(answer, ours));
    }

    private Answer one(Answer answer, ConcurrentLinkedQueue<Body> ours) {
      if (!(answer instanceof Answer.Done(Result.Messages(List<Result.Delivered> messages), _))
          || messages.size() < 2) {
        return answer;
      }
      ours.add(messages.get(1 - first()).body());
      return message(messages.get(first()).body());
    }
  }

  /** Like {@link Prefetching}, but delivers the second message first. */
  private static final class Swapping extends Prefetching {

    Swapping(ReplicaPort port) {
      super(port);
    }

    @Override
    int first() {
      return 1;
    }
  }

  /** Sends entries that differ from its own log. */
  private static final class Diverging extends NodeParts {
    @Override
    Links links(Links links) {
      return new CorruptingLinks(links);
    }
  }

  /** Acknowledges writes up to a second before they are synced. */
  private static final class WritesLater extends NodeParts {
    @Override
    WriteAheadLog log(WriteAheadLog log) {
      return new LateLog(log);
    }

    /** Otherwise a node would stop when a leader shows it the entries that it has lost. */
    @Override
    AdmissionRules admissionRules() {
      return new AdmissionRules() {
        @Override
        public boolean lacksAcknowledged(Greeting.Testimony leader, Term term, LogIndex last) {
          return false;
        }
      };
    }
  }
}
