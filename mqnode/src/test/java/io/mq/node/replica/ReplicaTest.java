package io.mq.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Message;
import io.mq.node.raft.Output;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.Restored;
import io.mq.node.raft.Rules;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.codec.MessageCodec;
import io.mq.node.replica.identity.Standings;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One replica of three, n3, without network or disk. */
class ReplicaTest {

  private static final NodeId LEADER = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final NodeId SELF = new NodeId(3);

  private final List<Answer> answers = new ArrayList<>();
  private Replica replica;
  private final List<Integer> writtenEntries = new ArrayList<>();
  private long forced;

  /** Drops all messages. Writes are durable at once. */
  private final class Environment extends BareEnvironment {
    @Override
    public void write(Output.Write write) {
      forced = write.sequence();
      writtenEntries.add(write.entries().size());
    }
  }

  @BeforeEach
  void start() {
    start(LEADER, OTHER, SELF);
  }

  private void start(NodeId... members) {
    Restored empty =
        new Restored(
            HardState.INITIAL,
            SnapshotPoint.initial(Configuration.of(List.of(members))),
            List.of());
    replica =
        new Replica(
            SELF,
            ReplicaSettings.DEFAULT,
            empty,
            Standings.member(),
            new QueueState(),
            new Random(1),
            new Environment(),
            Rules.SOUND);
  }

  @Test
  void given_a_leader_then_clients_are_redirected() {
    heartbeat(LEADER, 1);
    put();

    assertEquals(List.of(sentTo(LEADER)), answers);
  }

  @Test
  void given_a_lost_connection_to_the_leader_then_requests_are_held() {
    heartbeat(LEADER, 1);
    replica.linkDown(LEADER);
    put();
    assertEquals(List.of(), answers, "requests are not redirected to an unreachable leader");

    heartbeat(OTHER, 2);
    assertEquals(List.of(sentTo(OTHER)), answers);
  }

  @Test
  void given_a_quiet_time_before_then_requests_are_held_as_long_as_always() {
    heartbeat(LEADER, 1);
    replica.passQuietTicks(replica.quietTicks());
    replica.linkDown(LEADER);
    put();

    for (int i = 1; i < ReplicaSettings.DEFAULT.raft().electionTicksMax(); i++) {
      replica.tick();
    }
    assertEquals(List.of(), answers);
    replica.tick();
    assertEquals(1, answers.size());
  }

  @Test
  void given_a_restored_connection_to_the_leader_then_clients_are_redirected() {
    heartbeat(LEADER, 1);
    replica.linkDown(LEADER);
    put();
    heartbeat(LEADER, 1);

    assertEquals(List.of(sentTo(LEADER)), answers);
  }

  @Test
  void given_a_lost_connection_to_another_follower_then_clients_are_redirected() {
    heartbeat(LEADER, 1);
    replica.linkDown(OTHER);
    put();

    assertEquals(List.of(sentTo(LEADER)), answers);
  }

  @Test
  void given_many_commands_being_replicated_then_the_next_ones_wait_and_share_a_write() {
    start(SELF);
    while (replica.core().role() != RoleName.LEADER) {
      replica.tick();
      replica.persisted(forced);
    }
    replica.tick(); // The leader changes the format.
    replica.endBatch();
    replica.persisted(forced);
    writtenEntries.clear();
    for (int i = 1; i <= 3; i++) {
      replica.execute(new Command.CreateTopic("t" + i), answers::add);
    }
    replica.endBatch();
    replica.execute(new Command.CreateTopic("t4"), answers::add);
    replica.endBatch();
    replica.execute(new Command.CreateTopic("t5"), answers::add);
    replica.endBatch();
    assertEquals(List.of(3), writtenEntries);

    replica.persisted(forced);
    replica.endBatch();

    assertEquals(List.of(3, 2), writtenEntries);
  }

  private void heartbeat(NodeId from, long term) {
    Message.AppendRequest request =
        new Message.AppendRequest(
            new Term(term), LogIndex.ZERO, Term.ZERO, List.of(), LogIndex.ZERO, 0, 0);
    replica.received(from, MessageCodec.encode(request));
    replica.persisted(forced);
    replica.endBatch();
  }

  private void put() {
    replica.execute(new Command.CreateTopic("t"), answers::add);
    replica.endBatch();
  }

  private static Answer sentTo(NodeId leader) {
    return new Answer.Failed(ErrorCode.NOT_LEADER, Optional.of(leader));
  }
}
