package io.mq.node.sim;

import io.mq.node.replica.snapshot.SnapshotEvent;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.Profile;
import io.mq.node.storage.Damage;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogEnd;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Bugs in how files that are cut, deleted or rotten are found and repaired. */
final class DamageMutants {

  private DamageMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
            "takes a cut segment for a torn one",
            "17: a short file is damage",
            Profile.DISK,
            PadsSegments::new),
        new Mutant(
            "starts a new log when its segments are gone",
            "25: a missing file is damage",
            Profile.DISK,
            ForgivesDeletion::new),
        new Mutant(
            "leaves rot alone until it is read",
            "16: damage is repaired while it can be",
            Profile.DISK,
            IgnoresRot::new));
  }

  /** Hides both signs of a cut: the size of the segment, and log-end. */
  private static final class PadsSegments extends Assembly {
    @Override
    public void beforeOpening(Disk disk, Identity identity, LogSettings settings)
        throws IOException {
      for (String name : disk.list()) {
        if (name.startsWith("segment-")) {
          try (DiskFile file = disk.open(name)) {
            if (file.size() % settings.growBytes() != 0) {
              file.resize(settings.segmentBytes() + file.size());
              disk.deleteIfExists(LogEnd.FILE);
            }
          }
        }
      }
    }
  }

  private static final class ForgivesDeletion extends Assembly {
    @Override
    public void beforeOpening(Disk disk, Identity identity, LogSettings settings)
        throws IOException {
      if (disk.list().stream().noneMatch(name -> name.startsWith("segment-"))) {
        for (String name : disk.list()) {
          disk.delete(name);
        }
      }
    }
  }

  private static final class IgnoresRot extends Assembly {
    @Override
    public boolean takesSnapshots() {
      return true;
    }

    @Override
    public Consumer<SnapshotEvent> snapshotEvents(Consumer<SnapshotEvent> events) {
      return event ->
          events.accept(
              event instanceof SnapshotEvent.Damaged(List<Damage> files)
                  ? new SnapshotEvent.Damaged(
                      files.stream().filter(damage -> !damage.what().contains("checksum")).toList())
                  : event);
    }
  }
}
