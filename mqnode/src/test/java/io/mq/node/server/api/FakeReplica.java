package io.mq.node.server.api;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.AheadLeases;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.ClusterIdentity;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.CatchUpStatus;
import io.mq.node.replica.DiskStatus;
import io.mq.node.replica.MemberChange;
import io.mq.node.replica.ReplicaStatus;
import io.mq.node.replica.snapshot.Backup;
import io.mq.node.replica.snapshot.LogExcerpt;
import io.mq.node.server.forward.Forwarder;
import io.mq.node.server.loop.PlainReplicaPort;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Formats;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/** An in-memory replica without sessions, whose leases do not expire. */
public final class FakeReplica implements PlainReplicaPort {

  /** The commands received, in order. */
  public final List<Command> commands = new ArrayList<>();

  /** How long the commands that may wait for messages were allowed to, in milliseconds. */
  public final List<Long> waits = new ArrayList<>();

  /** The membership changes received, in order. */
  public final List<MemberChange> memberChanges = new ArrayList<>();

  /** The outcome of membership changes. */
  public AdminOutcome<Configuration> membersOutcome =
      AdminOutcome.failed(ErrorCode.CHANGE_REFUSED, "no reason");

  /** The role in the status. */
  public RoleName role = RoleName.LEADER;

  /** The outcome of snapshot requests. */
  public AdminOutcome<LogIndex> snapshot = new AdminOutcome.Done<>(new LogIndex(6));

  private final Map<String, ArrayDeque<Message>> topics = new LinkedHashMap<>();
  private final Map<String, TopicSettings> settings = new LinkedHashMap<>();
  private Optional<Answer> forced = Optional.empty();

  /** The number of elections started. */
  public int elections;

  private int queries;
  private boolean silent;

  /** Makes all further calls fail with this error. */
  public synchronized void failWith(ErrorCode code, NodeId leader) {
    forced = Optional.of(new Answer.Failed(code, Optional.ofNullable(leader)));
  }

  /** Makes all further calls return this result. */
  public synchronized void answerWith(Result result) {
    forced = Optional.of(new Answer.Done(result));
  }

  /** Returns how many commands and queries have been received. */
  public synchronized int calls() {
    return commands.size() + queries;
  }

  /** Stops responding to calls. */
  public synchronized void fallSilent() {
    silent = true;
  }

  @Override
  public synchronized CompletableFuture<Answer> execute(Command command) {
    commands.add(command);
    if (silent) {
      return new CompletableFuture<>();
    }
    return CompletableFuture.completedFuture(
        forced.orElseGet(() -> new Answer.Done(apply(command))));
  }

  @Override
  public synchronized CompletableFuture<Answer> execute(Command command, AnswerMemory memory) {
    boolean hasRoom =
        !(command instanceof Command.Get get)
            || topics.getOrDefault(get.topic(), new ArrayDeque<>()).isEmpty()
            || memory.reserve(topics.get(get.topic()).getFirst().size());
    return hasRoom
        ? execute(command)
        : CompletableFuture.completedFuture(new Answer.Failed(ErrorCode.BUSY, Optional.empty()));
  }

  @Override
  public synchronized CompletableFuture<Answer> execute(
      Command command, AnswerMemory memory, long waitMillis) {
    waits.add(waitMillis);
    return execute(command, memory);
  }

  @Override
  public synchronized CompletableFuture<Answer> query(Query query, AnswerMemory memory) {
    queries++;
    if (silent) {
      return new CompletableFuture<>();
    }
    return CompletableFuture.completedFuture(forced.orElseGet(() -> new Answer.Done(ask(query))));
  }

  @Override
  public synchronized CompletableFuture<Answer> queryLocally(Query query, AnswerMemory memory) {
    return CompletableFuture.completedFuture(new Answer.Done(ask(query)));
  }

  @Override
  public synchronized CompletableFuture<AdminOutcome<Backup>> backUp() {
    if (silent) {
      return new CompletableFuture<>();
    }
    if (forced.isPresent() && forced.get() instanceof Answer.Failed failed) {
      return CompletableFuture.completedFuture(AdminOutcome.notLeader(failed.leader()));
    }
    QueueState state = new QueueState();
    List<List<Message>> log = new ArrayList<>();
    topics.forEach((topic, messages) -> {
      log.add(List.of());
      state.apply(new Command.CreateTopic(topic), log.size(), 0);
      log.add(List.copyOf(messages));
      state.apply(new Command.Put(topic, log.getLast()), log.size(), 0);
    });
    return CompletableFuture.completedFuture(
        new AdminOutcome.Done<>(
            new Backup(
                state.freeze(),
                body -> new StoredMessage(log.get((int) body.index() - 1).get(body.position()), 0),
                () -> {})));
  }

  @Override
  public CompletableFuture<AdminOutcome<LogIndex>> takeSnapshot() {
    return CompletableFuture.completedFuture(snapshot);
  }

  @Override
  public CompletableFuture<AdminOutcome<NodeId>> transfer(Optional<NodeId> target) {
    NodeId stranger = new NodeId(9);
    AdminOutcome<NodeId> outcome =
        switch (role) {
          case LEADER ->
              target.equals(Optional.of(stranger))
                  ? AdminOutcome.failed(ErrorCode.CHANGE_REFUSED, "n9 is not a voter")
                  : new AdminOutcome.Done<>(target.orElse(new NodeId(2)));
          case FOLLOWER -> AdminOutcome.notLeader(Optional.of(new NodeId(2)));
          case PRE_CANDIDATE, CANDIDATE -> AdminOutcome.notLeader(Optional.empty());
        };
    return CompletableFuture.completedFuture(outcome);
  }

  @Override
  public CompletableFuture<AdminOutcome<NodeId>> startElection() {
    elections++;
    return CompletableFuture.completedFuture(
        role == RoleName.LEADER
            ? AdminOutcome.failed(ErrorCode.CHANGE_REFUSED, "this node is already the leader")
            : new AdminOutcome.Done<>(new NodeId(1)));
  }

  @Override
  public CompletableFuture<AdminOutcome<Configuration>> changeMembers(MemberChange change) {
    memberChanges.add(change);
    return CompletableFuture.completedFuture(membersOutcome);
  }

  @Override
  public CompletableFuture<AdminOutcome<LogExcerpt>> log(LogIndex after, int max) {
    Command put =
        Command.Put.of("t", List.of(Body.of("a message that is longer than forty characters")));
    Entry entry =
        Entry.of(after.next(), new Term(7), Entry.Kind.COMMAND, 0, CommandCodec.encode(put));
    return CompletableFuture.completedFuture(
        new AdminOutcome.Done<>(new LogExcerpt(after, List.of(entry))));
  }

  @Override
  public ReplicaStatus status() {
    NodeId self = new NodeId(1);
    RaftStatus raft =
        new RaftStatus(
            self,
            role,
            new Term(7),
            Optional.of(self),
            Optional.of(new NodeId(2)),
            new LogIndex(1),
            new LogIndex(9),
            new Term(7),
            new LogIndex(9),
            new LogIndex(8),
            new LogIndex(6),
            1234,
            0,
            0,
            Optional.empty(),
            Configuration.of(List.of(self, new NodeId(2))),
            true,
            List.of(
                new RaftStatus.FollowerStatus(
                    new NodeId(2),
                    new LogIndex(8),
                    new LogIndex(10),
                    "replicate",
                    0,
                    true,
                    0,
                    false)),
            false);
    return new ReplicaStatus(
        raft,
        new LogIndex(6),
        0xabcL,
        1234,
        0,
        5,
        7,
        900,
        0,
        0,
        new Formats(Formats.FIRST, 9),
        Optional.empty(),
        DiskStatus.INTACT,
        new CatchUpStatus(true, new LogIndex(8), Optional.empty()),
        Optional.empty(),
        false,
        ClusterIdentity.NONE,
        List.of());
  }

  private Result apply(Command command) {
    return switch (command) {
      case Command.CreateTopic create -> {
        if (topics.putIfAbsent(create.topic(), new ArrayDeque<>()) != null) {
          yield new Result.Refused(Refusal.TOPIC_EXISTS);
        }
        settings.put(create.topic(), create.settings());
        yield new Result.TopicChanged();
      }
      case Command.DeleteTopic delete ->
          topics.remove(delete.topic()) != null
              ? new Result.TopicChanged()
              : new Result.Refused(Refusal.TOPIC_UNKNOWN);
      case Command.Put put -> put(put);
      case Command.Get get -> take(get.topic(), get.max(), 0);
      case Command.Lease lease -> take(lease.topic(), lease.max(), 1);
      case Command.Acknowledge acknowledge ->
          new Result.ReceiptsChecked(acknowledge.receipts(), List.of());
      case Command.Return back -> new Result.ReceiptsChecked(List.of(), back.receipts());
      case Command.Extend extend -> new Result.ReceiptsChecked(extend.receipts(), List.of());
      case Command.ChangeSettings change -> {
        settings.put(change.topic(), change.settings());
        yield new Result.TopicChanged();
      }
      case Command.RemoveExpired _, Command.ChangeFormat _ -> new Result.TopicChanged();
      case Command.Purge purge -> {
        int messages = topics.get(purge.topic()).size();
        topics.get(purge.topic()).clear();
        yield new Result.Counted(messages);
      }
      case Command.Mark _ -> throw new IllegalStateException("no API sends it");
      case Command.Redrive redrive -> new Result.Counted(redrive.max());
      case Command.OpenSession ignored -> new Result.SessionOpened(42);
      case Command.CloseSession ignored -> new Result.SessionClosed();
      case Command.InSession wrapped -> apply(wrapped.command());
      case Command.Once once -> apply(once.command());
      case Command.RetriablePut retriable -> apply(retriable.put());
    };
  }

  private Result put(Command.Put put) {
    ArrayDeque<Message> queue = topics.get(put.topic());
    if (queue == null) {
      return new Result.Refused(Refusal.TOPIC_UNKNOWN);
    }
    queue.addAll(put.messages());
    return new Result.Appended(queue.size() - put.messages().size() + 1, put.messages().size());
  }

  private Result take(String topic, int max, int attempt) {
    ArrayDeque<Message> queue = topics.get(topic);
    if (queue == null) {
      return new Result.Refused(Refusal.TOPIC_UNKNOWN);
    }
    if (queue.isEmpty()) {
      return new Result.Refused(Refusal.QUEUE_EMPTY);
    }
    List<Result.Delivered> taken = new ArrayList<>();
    while (taken.size() < max && !queue.isEmpty()) {
      Receipt receipt = new Receipt(taken.size() + 1, attempt);
      taken.add(
          new Result.Delivered(
              receipt,
              new StoredMessage(queue.removeFirst(), 0),
              Optional.empty(),
              MessageTimes.NONE,
              AheadLeases.NONE));
    }
    return new Result.Messages(taken);
  }

  private Result ask(Query query) {
    return switch (query) {
      case Query.ListTopics ignored ->
          new Result.Topics(topics.keySet().stream().map(this::info).toList());
      case Query.ShowTopic show ->
          topics.containsKey(show.topic())
              ? info(show.topic())
              : new Result.Refused(Refusal.TOPIC_UNKNOWN);
      case Query.Oldest _ -> throw new IllegalStateException("no API asks for it");
      case Query.ListOrigins _ -> new Result.Topics(List.of());
      case Query.ListReceivers(String topic) ->
          new Result.Topics(topics.containsKey(topic) ? List.of(info(topic)) : List.of());
      case Query.ShowTime _, Query.FindAnswered _, Query.FindFormerSubscriber _ ->
          new Result.Counted(0);
      case Query.FindDelivered ignored -> new Result.Counted(1);
      case Query.Peek peek -> {
        ArrayDeque<Message> queue = topics.get(peek.topic());
        ArrayDeque<Message> before = queue == null ? new ArrayDeque<>() : queue.clone();
        Result result = take(peek.topic(), peek.max(), 0);
        topics.computeIfPresent(peek.topic(), (topic, ignored) -> before);
        yield result;
      }
    };
  }

  private Result.TopicInfo info(String topic) {
    int ready = topics.get(topic).size();
    return new Result.TopicInfo(topic, ready, 0, 0, ready + 1, ready, settings.get(topic), 0);
  }

  /** Returns the forwarder of a node that has no peers. */
  public static Forwarder alone(int timeoutMillis) {
    return new Forwarder(timeoutMillis, OptionalInt.empty(), false, _ -> Optional.empty());
  }
}
