package io.mq.node.sim.cluster;

import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.snapshot.SnapshotFile;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.util.Optional;

/** The expected durable content of a node's disk: everything that was forced. */
final class DiskContents {

  private final SimCluster sim;
  private LogMirror log;
  private Optional<SnapshotStore> snapshots = Optional.empty();

  DiskContents(SimCluster sim) {
    this.sim = sim;
    this.log = new LogMirror(SnapshotPoint.initial(sim.firstMembers), 0);
  }

  /** Sets the content found by a starting process. */
  void found(LogMirror onDisk, SnapshotStore store) {
    log = onDisk;
    snapshots = Optional.of(store);
  }

  /** Returns the log after alignment with the newest snapshot. */
  LogMirror inLine() {
    SnapshotPoint newest = snapshot();
    return newest.index().equals(LogIndex.ZERO)
        ? log
        : log.inLineWith(newest, sim.invariants.committedHash(newest.index().value()));
  }

  /** Returns the log without regard to snapshots. */
  LogMirror log() {
    return log;
  }

  /** Returns the durable term: that of the hard state, or of the snapshot if later. */
  Term term() {
    Term voted = log.hardState().term();
    Term covered = snapshot().term();
    return covered.isAfter(voted) ? covered : voted;
  }

  /** Returns the newest snapshot. */
  SnapshotPoint snapshot() {
    return snapshots
        .flatMap(SnapshotStore::newest)
        .map(SnapshotFile::point)
        .orElse(SnapshotPoint.initial(sim.firstMembers));
  }

  /** Notes that a snapshot has replaced the log. */
  void startsAfter(LogMirror behind) {
    behind.hardState(log.hardState());
    log = behind;
  }
}
