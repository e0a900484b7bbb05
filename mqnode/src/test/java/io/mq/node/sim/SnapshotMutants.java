package io.mq.node.sim;

import io.mq.node.queue.FrozenState;
import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.LogTask;
import io.mq.node.replica.ReplicaEnvironment;
import io.mq.node.replica.codec.MessageCodec.UnreadableException;
import io.mq.node.replica.codec.SnapshotCodec;
import io.mq.node.replica.codec.SnapshotMessage;
import io.mq.node.replica.codec.SnapshotMessage.Kept;
import io.mq.node.replica.codec.SnapshotMessage.Piece;
import io.mq.node.replica.codec.SnapshotMessage.Wanted;
import io.mq.node.replica.link.Links;
import io.mq.node.replica.snapshot.SnapshotEvent;
import io.mq.node.replica.snapshot.SnapshotPort;
import io.mq.node.sim.clients.LeaseClient;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.Profile;
import io.mq.node.storage.disk.Disk;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Bugs in how snapshots are taken, kept, sent and installed. */
final class SnapshotMutants {

  private SnapshotMutants() {}

  static List<Mutant> all() {
    List<Mutant> all = new ArrayList<>(ofStates());
    all.addAll(ofMessages());
    return all;
  }

  private static List<Mutant> ofStates() {
    return List.of(
        planted(
            "takes the state of a moment before", "24: state and index are one unit", Late::new),
        planted("takes no sessions along", "33: sessions are part of the state", NoSessions::new),
        planted("takes no empty topics along", "25: topics never vanish", NoEmptyTopics::new),
        planted("takes leases for ended", "30: leases are part of the state", NoLeases::new),
        planted("takes other members along", "31: members are part of it", OtherMembers::new),
        planted("takes no log time along", "32: log time never runs backwards", NoTime::new),
        planted(
            "cuts the log before the snapshot is durable",
            "15, 25: first what replaces it",
            CutsTooSoon::new),
        planted(
            "gives a snapshot its name before it is forced",
            "13: force, rename, force the directory",
            () -> new Unforced("snapshot-")),
        planted(
            "drops the log behind a snapshot of its own",
            "21: a covered snapshot keeps the suffix",
            () -> new StartsLogBehind(_ -> false)),
        planted(
            "keeps its old log behind an installed snapshot",
            "22: a conflict discards the suffix",
            () -> new StartsLogBehind(_ -> true)),
        planted(
            "installs the index and keeps the old state",
            "24: state and index are one unit",
            KeepsOldState::new),
        planted(
            "takes a piece wherever it belongs",
            "23: the receiver verifies contiguity",
            TakesAnyPiece::new),
        planted(
            "says that it has a snapshot when it has a part",
            "19: no more than what is there",
            SaysAll::new),
        planted(
            "sends the end of a snapshot damaged",
            "16: every piece has a checksum",
            () -> new Sends(SnapshotMutants::damaged)));
  }

  private static List<Mutant> ofMessages() {
    return List.of(
        planted("keeps only half of the messages", "25: what a queue needs stays", KeepsHalf::new),
        planted(
            "names files with messages before they are forced",
            "13: first force, then refer to it",
            () -> new Unforced("kept-")),
        planted(
            "reads the first message of a put for all of them",
            "36: an answer is what was asked for",
            ReadsFirst::new),
        planted(
            "looks for a message when its file may be gone",
            "25: what is being read stays",
            ReadsLate::new),
        planted(
            "sends every other message to a follower",
            "23: the receiver gets all or nothing",
            () -> new Sends(SnapshotMutants::halfOfTheEntries)),
        planted(
            "says that it has the messages and has only the state",
            "19: no more than what is there",
            () -> new Sends(SnapshotMutants::withAllEntries)));
  }

  private static Mutant planted(String name, String lesson, Supplier<Assembly> assembly) {
    return new Mutant("snapshot: " + name, lesson, Profile.CRASH, assembly);
  }

  private static class WithSnapshots extends Assembly {
    @Override
    public boolean takesSnapshots() {
      return true;
    }
  }

  private interface Taking {
    void take(SnapshotPort port, SnapshotPoint point, FrozenState state, List<Entry> entries);
  }

  private static class Takes extends WithSnapshots {
    private final Supplier<Taking> takings;

    Takes(Supplier<Taking> takings) {
      this.takings = takings;
    }

    @Override
    public ReplicaEnvironment environment(
        NodeId self, ReplicaEnvironment environment, LongConsumer persisted) {
      Taking taking = takings.get();
      return new WrappedEnvironment(environment) {
        @Override
        public SnapshotPort snapshots() {
          return new WrappedPort(environment.snapshots()) {
            @Override
            public void take(SnapshotPoint point, FrozenState state, List<Entry> entries) {
              taking.take(port, point, state, entries);
            }
          };
        }
      };
    }
  }

  private static final class Late extends Takes {
    private static final class Before implements Taking {
      private final ArrayDeque<FrozenState> states = new ArrayDeque<>();

      @Override
      public void take(
          SnapshotPort port, SnapshotPoint point, FrozenState state, List<Entry> entries) {
        states.addLast(state);
        port.take(point, states.size() > 1 ? states.removeFirst() : state, entries);
      }
    }

    Late() {
      super(Before::new);
    }
  }

  private static final class NoSessions extends Takes {
    NoSessions() {
      super(() ->
          (port, point, state, entries) -> {
            QueueState copy = copyOf(state);
            for (long session = 1; session <= point.index().value(); session++) {
              copy.apply(new Command.CloseSession(session), 1, 0);
            }
            port.take(point, copy.freeze(), entries);
          });
    }

    static QueueState copyOf(FrozenState state) {
      ArrayDeque<ByteBuffer> pieces = new ArrayDeque<>();
      state.writeTo(piece -> pieces.add(ByteBuffer.allocate(piece.remaining()).put(piece).flip()));
      try {
        return QueueState.restore(() -> Optional.ofNullable(pieces.poll()), Integer.MAX_VALUE);
      } catch (QueueState.DamagedException e) {
        throw new AssertionError(e);
      }
    }
  }

  private static final class NoEmptyTopics extends Takes {
    NoEmptyTopics() {
      super(() ->
          (port, point, state, entries) -> {
            QueueState copy = NoSessions.copyOf(state);
            if (copy.query(new Query.ListTopics(), 0) instanceof Result.Topics all) {
              for (Result.TopicInfo topic : all.topics()) {
                if (topic.ready() + topic.leased() == 0) {
                  copy.apply(new Command.DeleteTopic(topic.topic()), 1, 0);
                }
              }
            }
            port.take(point, copy.freeze(), entries);
          });
    }
  }

  private static final class NoLeases extends Takes {
    NoLeases() {
      super(() ->
          (port, point, state, entries) -> {
            QueueState copy = NoSessions.copyOf(state);
            copy.apply(
                new Command.Return(LeaseClient.TOPIC, List.of()), 1, point.timeMillis() + 86_400);
            port.take(point, copy.freeze(), entries);
          });
    }
  }

  private static final class NoTime extends Takes {
    NoTime() {
      super(() ->
          (port, point, state, entries) ->
              port.take(
                  new SnapshotPoint(point.index(), point.term(), 0, point.configuration()),
                  state,
                  entries));
    }
  }

  private static final class OtherMembers extends Takes {
    OtherMembers() {
      super(() ->
          (port, point, state, entries) ->
              port.take(
                  new SnapshotPoint(
                      point.index(),
                      point.term(),
                      point.timeMillis(),
                      Configuration.of(List.of(new NodeId(1)))),
                  state,
                  entries));
    }
  }

  private static final class CutsTooSoon extends WithSnapshots {
    @Override
    public ReplicaEnvironment environment(
        NodeId self, ReplicaEnvironment environment, LongConsumer persisted) {
      return new WrappedEnvironment(environment) {
        @Override
        public void submit(LogTask task) {
          if (!(task instanceof LogTask.StartAfter start && start.keepsSuffix())) {
            environment.submit(task);
          }
        }

        @Override
        public SnapshotPort snapshots() {
          return new WrappedPort(environment.snapshots()) {
            @Override
            public void take(SnapshotPoint point, FrozenState state, List<Entry> entries) {
              environment.submit(new LogTask.StartAfter(point, true));
              port.take(point, state, entries);
            }
          };
        }
      };
    }
  }

  private static final class Unforced extends WithSnapshots {
    private final String prefix;

    Unforced(String prefix) {
      this.prefix = prefix;
    }

    @Override
    public Disk disk(Disk disk) {
      return BrokenRule.neverForcing(name -> name.startsWith(prefix)).disk(disk);
    }
  }

  private static final class StartsLogBehind extends WithSnapshots {
    private final UnaryOperator<Boolean> keeps;

    StartsLogBehind(UnaryOperator<Boolean> keeps) {
      this.keeps = keeps;
    }

    @Override
    public ReplicaEnvironment environment(
        NodeId self, ReplicaEnvironment environment, LongConsumer persisted) {
      return new WrappedEnvironment(environment) {
        @Override
        public void submit(LogTask task) {
          environment.submit(
              task instanceof LogTask.StartAfter start
                  ? new LogTask.StartAfter(start.point(), keeps.apply(start.keepsSuffix()))
                  : task);
        }
      };
    }
  }

  private static final class KeepsOldState extends WithSnapshots {
    @Override
    public Consumer<SnapshotEvent> snapshotEvents(Consumer<SnapshotEvent> events) {
      return event ->
          events.accept(
              event instanceof SnapshotEvent.Received sound
                  ? new SnapshotEvent.Received(
                      sound.from(), sound.term(), sound.point(), new QueueState())
                  : event);
    }
  }

  private static final class TakesAnyPiece extends WithSnapshots {
    @Override
    public ReplicaEnvironment environment(
        NodeId self, ReplicaEnvironment environment, LongConsumer persisted) {
      return new WrappedEnvironment(environment) {
        @Override
        public SnapshotPort snapshots() {
          return new WrappedPort(environment.snapshots()) {
            @Override
            public void received(NodeId from, ByteBuffer message) {
              port.received(from, changed(message, TakesAnyPiece::second));
            }
          };
        }
      };
    }

    /** What a receiver that looks at no offset would make of every piece but the first. */
    private static SnapshotMessage second(SnapshotMessage message) {
      return message instanceof Piece p && p.offset() == 0 && p.bytes().hasRemaining()
          ? new Piece(p.term(), p.point(), p.totalBytes(), 0, half(p.bytes()))
          : message;
    }

    private static ByteBuffer half(ByteBuffer bytes) {
      return bytes.slice(bytes.remaining() / 2, bytes.remaining() - bytes.remaining() / 2);
    }
  }

  private static final class SaysAll extends WithSnapshots {
    private final Map<LogIndex, Long> totalBytes = new TreeMap<>();

    @Override
    public Links snapshotLinks(Links links) {
      return (to, message) ->
          links.send(
              to,
              changed(
                  message,
                  sound -> {
                    if (sound instanceof Piece piece) {
                      totalBytes.put(piece.point().index(), piece.totalBytes());
                    }
                    return sound instanceof Wanted w
                        ? new Wanted(w.term(), w.index(), w.index(), totalBytes.get(w.index()))
                        : sound;
                  }));
    }
  }

  private static final class Sends extends WithSnapshots {
    private final UnaryOperator<SnapshotMessage> change;

    Sends(UnaryOperator<SnapshotMessage> change) {
      this.change = change;
    }

    @Override
    public Links snapshotLinks(Links links) {
      return (to, message) -> links.send(to, changed(message, change));
    }
  }

  private static SnapshotMessage damaged(SnapshotMessage message) {
    if (!(message instanceof Piece p) || !p.bytes().hasRemaining()) {
      return message;
    }
    ByteBuffer bytes = ByteBuffer.allocate(p.bytes().remaining());
    bytes.put(p.bytes().duplicate()).flip();
    bytes.put(bytes.limit() - 1, (byte) (bytes.get(bytes.limit() - 1) ^ 1));
    return new Piece(p.term(), p.point(), p.totalBytes(), p.offset(), bytes);
  }

  private static SnapshotMessage halfOfTheEntries(SnapshotMessage message) {
    return message instanceof Kept k
        ? new Kept(
            k.term(),
            k.index(),
            k.after(),
            k.upTo(),
            k.entries().stream().filter(entry -> entry.index().value() % 2 == 0).toList())
        : message;
  }

  private static SnapshotMessage withAllEntries(SnapshotMessage message) {
    return message instanceof Wanted w
        ? new Wanted(w.term(), w.index(), w.index(), w.offset())
        : message;
  }

  private static final class KeepsHalf extends Takes {
    KeepsHalf() {
      super(() ->
          (port, point, state, entries) ->
              port.take(point, state, entries.subList(entries.size() / 2, entries.size())));
    }
  }

  private static final class ReadsFirst extends WithSnapshots {
    @Override
    public ReplicaEnvironment environment(
        NodeId self, ReplicaEnvironment environment, LongConsumer persisted) {
      return new WrappedEnvironment(environment) {
        @Override
        public void readMessages(List<BodyRef> bodies, Consumer<List<StoredMessage>> whenRead) {
          environment.readMessages(
              bodies.stream().map(body -> new BodyRef(body.index(), 0, body.size())).toList(),
              whenRead);
        }
      };
    }
  }

  private static final class ReadsLate extends WithSnapshots {
    @Override
    public ReplicaEnvironment environment(
        NodeId self, ReplicaEnvironment environment, LongConsumer persisted) {
      ArrayDeque<Runnable> waiting = new ArrayDeque<>();
      return new WrappedEnvironment(environment) {
        @Override
        public void readMessages(List<BodyRef> bodies, Consumer<List<StoredMessage>> whenRead) {
          waiting.add(() -> environment.readMessages(bodies, whenRead));
          if (waiting.size() > 1) {
            waiting.remove().run();
          }
        }
      };
    }
  }

  private static ByteBuffer changed(ByteBuffer message, UnaryOperator<SnapshotMessage> change) {
    try {
      return SnapshotCodec.encode(change.apply(SnapshotCodec.decode(message)));
    } catch (UnreadableException e) {
      throw new AssertionError(e);
    }
  }
}
