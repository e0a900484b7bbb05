package io.mq.node.sim;

import io.mq.node.replica.ReplicaEnvironment;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.identity.AdmissionRules;
import io.mq.node.replica.identity.Decision;
import io.mq.node.replica.identity.DirectoryId;
import io.mq.node.replica.identity.Refusal;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.Profile;
import io.mq.node.storage.FileNames;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogRefusedException;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.Recovered;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.ForwardingDisk;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Bugs that let a node count although it lacks the storage with which it joined. */
final class StorageMutants {

  private static final String LESSON = "26: only the storage that joined counts";

  private StorageMutants() {}

  static List<Mutant> all() {
    return List.of(
        breaking(
            "an empty directory counts at once",
            new AdmissionRules() {
              @Override
              public boolean mayHaveForgotten(boolean hasJoined) {
                return false;
              }
            }),
        breaking(
            "a majority of empty servers founds a cluster",
            new AdmissionRules() {
              @Override
              public boolean mayFound(boolean isKnownToFounders) {
                return true;
              }
            }),
        breaking(
            "takes an old copy for the original",
            new AdmissionRules() {
              @Override
              public boolean isOldCopy(DirectoryId own, DirectoryId.Sighting seen) {
                return false;
              }

              @Override
              public boolean isStranger(DirectoryId presented, DirectoryId.Sighting recorded) {
                return false;
              }
            }));
  }

  /** Bugs in how a node opens its directory, meets its peers and records the result. */
  static List<Mutant> ofAdmission() {
    return List.of(
        breaking(
            "admits a replaced disk",
            new AdmissionRules() {
              @Override
              public boolean isStranger(DirectoryId presented, DirectoryId.Sighting recorded) {
                return presented.id() == recorded.id() && !presented.continues(recorded);
              }
            }),
        breaking(
            "admits an old copy of a disk",
            new AdmissionRules() {
              @Override
              public boolean isStranger(DirectoryId presented, DirectoryId.Sighting recorded) {
                return presented.id() != recorded.id();
              }
            }),
        new Mutant(
            "answers before the record of a peer is synced",
            LESSON,
            Profile.SWAP,
            () -> BrokenRule.neverForcing(name -> name.startsWith(FileNames.PEERS))),
        new Mutant(
            "completes a new directory before its origin is synced",
            LESSON,
            Profile.SWAP,
            () -> BrokenRule.neverForcing(name -> name.startsWith(FileNames.ORIGIN))),
        new Mutant(
            "votes before it has recorded that it joined", LESSON, Profile.SWAP, JoinsLate::new),
        new Mutant(
            "forgets at its next start that it was refused",
            LESSON,
            Profile.SWAP,
            ForgetsRefusal::new),
        new Mutant(
            "runs on the directory of another node", LESSON, Profile.SWAP, TakesAnyDirectory::new));
  }

  private static Mutant breaking(String name, AdmissionRules broken) {
    return new Mutant(
        name,
        LESSON,
        Profile.SWAP,
        () ->
            new Assembly() {
              @Override
              public AdmissionRules admissionRules() {
                return broken;
              }
            });
  }

  /** Stores that it has joined after its next message, instead of before. */
  private static final class JoinsLate extends Assembly {
    @Override
    public ReplicaEnvironment environment(
        NodeId self, ReplicaEnvironment real, LongConsumer persisted) {
      return new WrappedEnvironment(real) {
        private Optional<ReplicaEvent> joined = Optional.empty();

        @Override
        public void observe(ReplicaEvent event) {
          if (event instanceof ReplicaEvent.Decided(Decision.Joined _)) {
            joined = Optional.of(event);
          } else {
            real.observe(event);
          }
        }

        @Override
        public void send(NodeId to, ByteBuffer message) {
          real.send(to, message);
          joined.ifPresent(real::observe);
          joined = Optional.empty();
        }
      };
    }
  }

  private static final class ForgetsRefusal extends Assembly {
    @Override
    public Disk disk(Disk disk) {
      return new ForwardingDisk(disk) {
        @Override
        public List<String> list() throws IOException {
          return disk.list().stream().filter(name -> !name.equals(Refusal.FILE)).toList();
        }
      };
    }
  }

  private static final class TakesAnyDirectory extends Assembly {
    @Override
    public Identity identity(Disk disk, Identity own) throws IOException {
      for (int number = 1; number <= 7; number++) {
        Identity other = new Identity(own.clusterId(), new NodeId(number));
        try {
          if (SegmentedLog.isCreated(disk)
              && SegmentedLog.open(disk, other, LogSettings.DEFAULT)
                  instanceof Recovered.Intact found) {
            found.log().close();
            return other;
          }
        } catch (LogRefusedException e) {
          // It belongs to yet another node.
        }
      }
      return own;
    }
  }
}
