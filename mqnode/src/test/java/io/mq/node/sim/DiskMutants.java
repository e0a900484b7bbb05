package io.mq.node.sim;

import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Output;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.machine.SimDisk;
import io.mq.node.sim.plan.Profile;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.Recovered;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.ForwardingDisk;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Bugs in how the disk is used, and in what a starting node takes from it. */
final class DiskMutants {

  private DiskMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
            "never forces a file",
            "15: durable by default",
            Profile.CRASH,
            BrokenRule.SKIP_FSYNC::assembly),
        new Mutant(
            "never forces the directory",
            "13: a new name is durable only with its directory",
            Profile.CRASH,
            NoDirectoryForce::new),
        new Mutant(
            "swallows the failure of a force",
            "14: the first failed force is final",
            Profile.DISK,
            SwallowsFailure::new),
        new Mutant(
            "goes on after its disk has failed",
            "14: the first failed force is final",
            Profile.DISK,
            Survivor::new),
        new Mutant(
            "cuts the log at a damaged record",
            "16, 17: damaged is unknown, never absent",
            Profile.DISK,
            CutsAtDamage::new),
        new Mutant(
            "starts afresh where files are missing",
            "25, 26: missing state never means new",
            Profile.CRASH,
            StartsAfresh::new),
        new Mutant(
            "loses the end of what it forced",
            "15: what was forced is there",
            Profile.CRASH,
            ZeroesTail::new),
        new Mutant(
            "forgets its vote in a restart",
            "10, 11: the vote survives",
            Profile.CRASH,
            BrokenRule.FORGET_VOTE::assembly),
        new Mutant(
            "forgets its term in a restart",
            "11: the term survives",
            Profile.CRASH,
            ForgetsTerm::new),
        new Mutant(
            "forgets its last entry in a restart",
            "17: only a torn tail is cut",
            Profile.CRASH,
            ForgetsEntry::new));
  }

  private static final class NoDirectoryForce extends Assembly {
    @Override
    public Disk disk(Disk disk) {
      return new ForwardingDisk(disk) {
        @Override
        public void forceDirectory() {}
      };
    }
  }

  private static final class SwallowsFailure extends Assembly {
    @Override
    public Disk disk(Disk disk) {
      return new ForwardingDisk(disk) {
        @Override
        protected DiskFile wrap(DiskFile file) {
          return new ForwardingFile(file) {
            @Override
            public void force() throws IOException {
              try {
                super.force();
              } catch (SimDisk.PowerLost e) {
                throw e;
              } catch (IOException swallowed) {
                // as if nothing had happened
              }
            }
          };
        }
      };
    }
  }

  private static final class Survivor extends Assembly {
    @Override
    public boolean survivesDiskFailure() {
      return true;
    }
  }

  private static final class CutsAtDamage extends Assembly {
    @Override
    public void beforeOpening(Disk disk, Identity identity, LogSettings settings)
        throws IOException {
      if (SegmentedLog.isCreated(disk)) {
        switch (SegmentedLog.open(disk, identity, settings)) {
          case Recovered.Intact intact -> intact.log().close();
          case Recovered.Damaged damaged -> cut(disk, identity, settings, damaged);
        }
      }
    }

    private static void cut(
        Disk disk, Identity identity, LogSettings settings, Recovered.Damaged damaged)
        throws IOException {
      for (String name : disk.list()) {
        if (!name.matches("(origin|peers).*")) {
          disk.delete(name);
        }
      }
      disk.forceDirectory();
      SegmentedLog.create(disk, identity, settings, 1);
      Recovered.Intact empty = (Recovered.Intact) SegmentedLog.open(disk, identity, settings);
      empty
          .log()
          .write(List.of(new Output.Write(1, Optional.of(damaged.hardState()), damaged.before())));
      empty.log().force();
      empty.log().close();
    }
  }

  private static final class StartsAfresh extends Assembly {
    private int starts;

    @Override
    public Disk disk(Disk disk) {
      starts++;
      if (starts % 10 != 0) {
        return disk;
      }
      try {
        for (String name : disk.list()) {
          disk.delete(name);
        }
      } catch (IOException e) {
        return disk;
      }
      return disk;
    }
  }

  private static final class ZeroesTail extends Assembly {
    @Override
    public Disk disk(Disk disk) {
      return new ForwardingDisk(disk) {
        @Override
        protected DiskFile wrap(DiskFile file) {
          return new ForwardingFile(file) {
            @Override
            public void write(long position, List<ByteBuffer> buffers) throws IOException {
              // The last buffer of a batch is written when the next batch is: too late.
              boolean isBatch = buffers.size() > 4;
              super.write(position, isBatch ? buffers.subList(0, buffers.size() - 1) : buffers);
            }
          };
        }
      };
    }
  }

  private static final class ForgetsTerm extends Assembly {
    @Override
    public HardState restored(HardState hardState) {
      return hardState.term().value() < 2
          ? hardState
          : new HardState(new Term(hardState.term().value() - 1), Optional.empty());
    }
  }

  private static final class ForgetsEntry extends Assembly {
    @Override
    public List<Entry> restored(List<Entry> entries) {
      return entries.isEmpty() ? entries : entries.subList(0, entries.size() - 1);
    }
  }
}
