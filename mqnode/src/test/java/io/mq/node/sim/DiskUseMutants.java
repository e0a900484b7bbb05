package io.mq.node.sim;

import io.mq.node.queue.FrozenState;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.raft.Entry;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.Build;
import io.mq.node.replica.ReplicaEnvironment;
import io.mq.node.replica.snapshot.SnapshotPort;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.Profile;
import io.mq.node.storage.FileNames;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.ForwardingDisk;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Bugs that lose no message, but keep a node from giving disk space back. */
final class DiskUseMutants {

  private DiskUseMutants() {}

  static List<Mutant> all() {
    return List.of(
        planted("keeps a whole put for one of its messages", KeepsWholePuts::new),
        planted("takes no snapshot after a purge", IgnoresPurge::new),
        planted("never deletes a file with messages", NeverDeletes::new));
  }

  private static Mutant planted(String name, Supplier<Assembly> assembly) {
    return new Mutant("disk use: " + name, "space follows the messages", Profile.CALM, assembly);
  }

  static class WithStragglers extends Assembly {
    @Override
    public boolean takesSnapshots() {
      return true;
    }

    @Override
    public boolean leavesStragglers(boolean isDrawn) {
      return true;
    }
  }

  private static final class KeepsWholePuts extends WithStragglers {
    @Override
    public Build build(Build sound) {
      return new Build() {
        @Override
        public int newestFormat() {
          return Formats.TRIMMED_PUTS - 1;
        }
      };
    }
  }

  private static final class IgnoresPurge extends WithStragglers {
    @Override
    public ReplicaEnvironment environment(
        NodeId self, ReplicaEnvironment environment, LongConsumer persisted) {
      return new WrappedEnvironment(environment) {
        @Override
        public SnapshotPort snapshots() {
          return new WrappedPort(environment.snapshots()) {
            @Override
            public void take(SnapshotPoint point, FrozenState state, List<Entry> entries) {
              if (entries.stream().noneMatch(IgnoresPurge::isPurge)) {
                port.take(point, state, entries);
              }
            }
          };
        }
      };
    }

    private static boolean isPurge(Entry entry) {
      return entry.kind() == Entry.Kind.COMMAND
          && CommandCodec.decode(entry.payload()).bare() instanceof Command.Purge purge
          && purge.topic().equals("batches");
    }
  }

  private static final class NeverDeletes extends WithStragglers {
    @Override
    public Disk disk(Disk disk) {
      return new ForwardingDisk(disk) {
        @Override
        public void delete(String name) throws IOException {
          if (!FileNames.isKept(name)) {
            super.delete(name);
          }
        }
      };
    }
  }
}
