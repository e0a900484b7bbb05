package io.mq.node.server.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.FrozenState;
import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Message;
import io.mq.node.raft.Output;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.Restored;
import io.mq.node.raft.Rules;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.BareEnvironment;
import io.mq.node.replica.Replica;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.ReplicaSettings.SnapshotSettings;
import io.mq.node.replica.codec.MessageCodec;
import io.mq.node.replica.identity.Standings;
import io.mq.node.replica.snapshot.SnapshotEvent;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A replica with 128 KiB of memory for queues and log, on a slow disk. */
class FullLogTest {

  private static final int MAX_QUEUE_BYTES = 100 << 10;
  private static final int MAX_LOG_BYTES = 28 << 10;
  private static final NodeId LEADER = new NodeId(1);
  private static final NodeId SELF = new NodeId(2);
  private static final Answer BUSY = new Answer.Failed(ErrorCode.BUSY, Optional.empty());

  private final List<LogIndex> snapshots = new ArrayList<>();
  private final List<LogIndex> acknowledged = new ArrayList<>();
  private long forced;

  private final class Environment extends BareEnvironment {
    @Override
    public void write(Output.Write write) {
      forced = write.sequence();
    }

    @Override
    public void send(NodeId to, ByteBuffer message) {
      try {
        if (MessageCodec.decode(message) instanceof Message.AppendAccepted accepted) {
          acknowledged.add(accepted.matchIndex());
        }
      } catch (MessageCodec.UnreadableException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public void take(SnapshotPoint point, FrozenState state, List<Entry> entries) {
      snapshots.add(point.index());
    }
  }

  @Test
  void given_a_slow_snapshot_then_a_leader_is_busy_until_it_is_written() {
    Replica replica = replica(List.of(SELF));
    replica.startElection(_ -> {});
    settle(replica);
    assertEquals(RoleName.LEADER, replica.core().role());
    assertTrue(execute(replica, create()) instanceof Answer.Done);
    // A get of an empty topic would not be logged.
    assertTrue(execute(replica, put()) instanceof Answer.Done);

    int accepted = 0;
    while (!execute(replica, put()).equals(BUSY)) {
      accepted++;
      assertTrue(accepted < 200, "the log grows without bound");
      execute(replica, new Command.Get("t", 1));
    }

    assertTrue(accepted > 80, "the log may use what the queues leave free: " + accepted);
    assertEquals(Optional.of(ErrorCode.BUSY), replica.status().refuses());
    assertEquals(BUSY, execute(replica, new Command.Get("t", 1)), "gets are logged, too");

    replica.handle(new SnapshotEvent.Taken(snapshots.getLast(), false));
    replica.tick();
    assertEquals(Optional.empty(), replica.status().refuses());
    assertTrue(execute(replica, put()) instanceof Answer.Done);
  }

  @Test
  void given_a_slow_snapshot_then_a_follower_acknowledges_nothing_until_it_is_written() {
    Replica replica = replica(List.of(LEADER, SELF));
    int sent = 0;
    while (acknowledged.size() == sent) {
      sent++;
      append(replica, sent);
      assertTrue(sent < 400, "the log grows without bound");
    }
    assertTrue(sent > 40, "most of 128 KiB was used: " + sent);

    replica.handle(new SnapshotEvent.Taken(snapshots.getLast(), false));
    replica.tick();
    assertEquals(new LogIndex(sent), acknowledged.getLast());
  }

  @Test
  void given_a_full_log_of_unknown_commit_index_then_a_restarted_follower_answers_its_leader() {
    List<Entry> found = IntStream.rangeClosed(1, 200).mapToObj(FullLogTest::entry).toList();

    append(replica(List.of(LEADER, SELF), found), 201, 0);

    assertEquals(List.of(new LogIndex(201)), acknowledged);
  }

  private Replica replica(List<NodeId> members) {
    return replica(members, List.of());
  }

  private Replica replica(List<NodeId> members, List<Entry> found) {
    Restored restored =
        new Restored(
            new HardState(new Term(1), Optional.empty()),
            SnapshotPoint.initial(Configuration.of(members)),
            found);
    ReplicaSettings settings =
        ReplicaSettings.DEFAULT
            .withQueuesUpTo(MAX_QUEUE_BYTES)
            .withLogUpTo(MAX_LOG_BYTES)
            .with(new SnapshotSettings(4 << 10, Long.MAX_VALUE));
    return new Replica(
        SELF,
        settings,
        restored,
        Standings.member(),
        new QueueState(),
        new Random(1),
        new Environment(),
        Rules.SOUND);
  }

  private void settle(Replica replica) {
    replica.persisted(forced);
    replica.endBatch();
    replica.persisted(forced);
    replica.endBatch();
  }

  private Answer execute(Replica replica, Command command) {
    List<Answer> answers = new ArrayList<>();
    replica.execute(command, AnswerMemory.UNLIMITED, answers::add);
    settle(replica);
    return answers.getFirst();
  }

  private void append(Replica replica, int index) {
    append(replica, index, index);
  }

  private void append(Replica replica, int index, int commit) {
    LogIndex before = new LogIndex(index - 1);
    Term termBefore = index == 1 ? Term.ZERO : new Term(1);
    replica.received(
        LEADER,
        MessageCodec.encode(
            new Message.AppendRequest(
                new Term(1),
                before,
                termBefore,
                List.of(entry(index)),
                new LogIndex(commit),
                0,
                0)));
    settle(replica);
  }

  private static Entry entry(int index) {
    Command command = index == 1 ? create() : put();
    return Entry.of(
        new LogIndex(index), new Term(1), Entry.Kind.COMMAND, 0, CommandCodec.encode(command));
  }

  private static Command create() {
    return new Command.CreateTopic("t");
  }

  private static Command put() {
    return Command.Put.of("t", List.of(Body.of("m".repeat(1_000))));
  }
}
