package io.mq.node.sim;

import io.mq.node.raft.Rules;
import io.mq.node.raft.Storage;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogRefusedException;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.Recovered;
import io.mq.node.storage.Refusal;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.ForwardingDisk;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.List;

/** Bugs that let a node count although it lacks the storage with which it joined. */
final class StorageMutants {

  private static final String LESSON = "26: only the storage that joined counts";

  private StorageMutants() {}

  static List<Mutant> all() {
    return List.of(
        breaking(
            "an empty directory counts at once",
            new Rules() {
              @Override
              public boolean mayHaveForgotten(boolean hasJoined) {
                return false;
              }
            }),
        breaking(
            "a majority of empty servers founds a cluster",
            new Rules() {
              @Override
              public boolean mayFound(boolean isKnownToFounders) {
                return true;
              }
            }),
        breaking(
            "takes an old copy for the original",
            new Rules() {
              @Override
              public boolean isOldCopy(Storage own, Storage.Sighting seen) {
                return false;
              }

              @Override
              public boolean hears(boolean isStranger) {
                return true;
              }
            }),
        new Mutant(
            "forgets at its next start that it was refused",
            LESSON,
            Profile.SWAP,
            ForgetsRefusal::new),
        new Mutant(
            "runs on the directory of another node", LESSON, Profile.SWAP, TakesAnyDirectory::new));
  }

  private static Mutant breaking(String name, Rules broken) {
    return new Mutant(
        name,
        LESSON,
        Profile.SWAP,
        () ->
            new Assembly() {
              @Override
              public Rules rules() {
                return broken;
              }
            });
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
