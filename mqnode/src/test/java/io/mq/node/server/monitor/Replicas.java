package io.mq.node.server.monitor;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Output;
import io.mq.node.raft.Restored;
import io.mq.node.raft.Rules;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.BareEnvironment;
import io.mq.node.replica.Replica;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.codec.DigestReport;
import io.mq.node.replica.identity.Standings;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Formats;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** Replicas on one thread, led by n1. Messages and writes take no time unless a test stops them. */
final class Replicas {

  static final int ELECTION_TICKS = ReplicaSettings.DEFAULT.raft().electionTicksMax();

  /** Nodes that neither run nor receive anything. */
  final Set<Integer> paused = new HashSet<>();

  /** Nodes whose writes do not complete. */
  final Set<Integer> hungDisks = new HashSet<>();

  /** Pairs of sender and receiver between which a digest was sent. */
  final Set<List<Integer>> digests = new HashSet<>();

  private final List<Replica> replicas = new ArrayList<>();
  private final ArrayDeque<Runnable> network = new ArrayDeque<>();
  private final long[] written;

  Replicas(int size) {
    written = new long[size + 1];
    List<NodeId> ids = IntStream.rangeClosed(1, size).mapToObj(NodeId::new).toList();
    Restored empty =
        new Restored(HardState.INITIAL, SnapshotPoint.initial(Configuration.of(ids)), List.of());
    for (NodeId id : ids) {
      Replica replica =
          new Replica(
              id,
              ReplicaSettings.DEFAULT,
              empty,
              Standings.member(),
              new QueueState(),
              new Random(id.number()),
              new Environment(id),
              Rules.SOUND);
      ids.stream()
          .filter(peer -> !peer.equals(id))
          .forEach(peer -> replica.supports(peer, Formats.NEWEST));
      replicas.add(replica);
    }
    node(1).startElection(_ -> {});
    tick(ELECTION_TICKS);
  }

  Replica node(int number) {
    return replicas.get(number - 1);
  }

  void execute(Command command) {
    node(1).execute(command, AnswerMemory.UNLIMITED, _ -> {});
    tick(1);
  }

  /** Pauses a node and closes its connections. */
  void disconnect(int number) {
    paused.add(number);
    replicas.forEach(other -> other.linkDown(new NodeId(number)));
    node(number).linkDown(new NodeId(1));
  }

  void tick(int ticks) {
    for (int i = 0; i < ticks; i++) {
      running().forEach(number -> node(number).tick());
      do {
        while (!network.isEmpty()) {
          network.poll().run();
        }
        running().forEach(number -> node(number).endBatch());
        running()
            .filter(number -> !hungDisks.contains(number))
            .forEach(number -> node(number).persisted(written[number]));
      } while (!network.isEmpty());
    }
  }

  private IntStream running() {
    return IntStream.rangeClosed(1, replicas.size()).filter(number -> !paused.contains(number));
  }

  private final class Environment extends BareEnvironment {
    private final NodeId self;

    Environment(NodeId self) {
      this.self = self;
    }

    @Override
    public void write(Output.Write write) {
      written[self.number()] = write.sequence();
    }

    @Override
    public void send(NodeId to, ByteBuffer message) {
      if (DigestReport.isReport(message)) {
        digests.add(List.of(self.number(), to.number()));
      }
      if (to.number() <= replicas.size() && !paused.contains(to.number())) {
        network.add(() -> node(to.number()).received(self, message));
      }
    }
  }
}
