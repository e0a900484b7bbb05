package io.mq.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import io.mq.node.replica.identity.Founding;
import io.mq.node.replica.identity.Standings;
import io.mq.node.replica.link.MemberAddress;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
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
    start(Founding.UNKNOWN, LEADER, OTHER, SELF);
  }

  private void start(Founding founding, NodeId... members) {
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
            Standings.member(founding),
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
    leadAlone(Founding.UNKNOWN);
    replica.tick(); // The leader changes the format.
    replica.endBatch();
    replica.persisted(forced);
    writtenEntries.clear();
    for (int i = 1; i <= 3; i++) {
      replica.execute(new Command.CreateTopic("t" + i), AnswerMemory.UNLIMITED, answers::add);
    }
    replica.endBatch();
    replica.execute(new Command.CreateTopic("t4"), AnswerMemory.UNLIMITED, answers::add);
    replica.endBatch();
    replica.execute(new Command.CreateTopic("t5"), AnswerMemory.UNLIMITED, answers::add);
    replica.endBatch();
    assertEquals(List.of(3), writtenEntries);

    replica.persisted(forced);
    replica.endBatch();

    assertEquals(List.of(3, 2), writtenEntries);
  }

  @Test
  void given_a_restored_cluster_whose_members_change_at_once_then_it_gets_its_identity_first() {
    long backup = 0xbac;
    leadAlone(Founding.of(Configuration.of(List.of(SELF)), backup));
    replica.persisted(forced); // The first entry of its term is committed.

    NodeId added = new NodeId(4);
    MemberAddress address = new MemberAddress("http://n4:1", "http://n4:2");
    replica.changeMembers(new MemberChange.Add(new TreeMap<>(Map.of(added, address))), _ -> {});
    put();
    replica.persisted(forced);
    replica.endBatch();

    assertTrue(replica.core().configuration().isMember(added), "the members have changed");
    assertEquals(1, answers.size(), "a client was served");
    assertTrue(replica.queues().identity().isSuccessor(), "it tells its receipts from older ones");
  }

  /** Starts a cluster of one, and returns before the first tick of its leader. */
  private void leadAlone(Founding founding) {
    start(founding, SELF);
    while (replica.core().role() != RoleName.LEADER) {
      replica.tick();
      replica.persisted(forced);
    }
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
    replica.execute(new Command.CreateTopic("t"), AnswerMemory.UNLIMITED, answers::add);
    replica.endBatch();
  }

  private static Answer sentTo(NodeId leader) {
    return new Answer.Failed(ErrorCode.NOT_LEADER, Optional.of(leader));
  }
}
