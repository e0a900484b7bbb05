package io.mq.node.sim;

import io.mq.node.queue.BackupLoader;
import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Hashes;
import io.mq.node.raft.Bootstrap;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Founding;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.snapshot.SnapshotFiles;
import io.mq.node.storage.Identity;
import io.mq.node.storage.KnownPeers;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.Origin;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.snapshot.KeptWriter;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.backup.BackupMessage;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The configuration of a simulated server. It stays in place when the members change, and fills any
 * empty disk on which the server starts.
 *
 * @param initial the first members; none for a server that joins
 * @param backup the messages that the server restores; none if it has no backup
 */
record ServerFiles(Configuration initial, List<String> backup) {

  static final String TOPIC = "t";
  static final LogSettings LOG = new LogSettings(16 << 10, 2 << 10, 8 << 10);
  static final ServerFiles JOINING = new ServerFiles(Configuration.of(List.of()), List.of());

  /** Creates a data directory, in the same order as a real node. */
  void create(Disk disk, Identity identity, RandomGenerator random) throws IOException {
    long data = Founding.NO_BACKUP;
    if (!backup.isEmpty()) {
      restore(disk, identity);
      data = Hashes.of(String.join(" ", backup));
    }
    new Origin(random.nextLong(), initial).create(disk);
    KnownPeers.create(disk, Bootstrap.ORDERED, Founding.of(initial, data));
    SegmentedLog.create(disk, identity, LOG, random.nextLong());
  }

  private void restore(Disk disk, Identity identity) throws IOException {
    for (String name : disk.list()) {
      if (name.startsWith("snapshot-")) {
        disk.delete(name);
      }
    }
    SnapshotStore snapshots = SnapshotStore.open(disk, identity, LOG);
    try (KeptWriter kept = snapshots.beginKept()) {
      BackupLoader<IOException> loader = SnapshotFiles.loader(kept);
      loader.topic(TOPIC, backup.size() + 1, new TreeMap<>());
      for (int i = 0; i < backup.size(); i++) {
        loader.message(
            new BackupMessage(i + 1, 0, 0, new TreeMap<>()),
            backup.get(i).getBytes(StandardCharsets.UTF_8));
      }
      QueueState state = loader.finish();
      SnapshotPoint point =
          new SnapshotPoint(new LogIndex(loader.lastIndex()), Term.ZERO, 0, initial);
      SnapshotFiles.save(snapshots, point, state.freeze(), kept.finish(), kept);
    }
  }
}
