package io.mq.node.loop;

import static org.junit.jupiter.api.Assertions.fail;

import io.mq.node.codec.SnapshotCodec;
import io.mq.node.link.Links;
import io.mq.node.link.SnapshotLinks;
import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Output;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.Rules;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.snapshot.DiskRecovery;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A cluster of event loops in one process, connected in memory. */
final class LocalCluster {

  private final Path directory;
  private final ReplicaSettings settings;
  private final List<NodeId> ids = new ArrayList<>();
  private final List<String> events = Collections.synchronizedList(new ArrayList<>());
  private final Map<NodeId, NodeLoop> running = new ConcurrentSkipListMap<>();
  private final Map<NodeId, FileDisk> disks = new ConcurrentSkipListMap<>();
  private volatile List<NodeId> fullDisks = List.of();
  private volatile boolean losesSnapshots;

  LocalCluster(Path directory, int nodes) {
    this(directory, nodes, ReplicaSettings.DEFAULT);
  }

  LocalCluster(Path directory, int nodes, ReplicaSettings settings) {
    this.directory = directory;
    this.settings = settings;
    for (int i = 1; i <= nodes; i++) {
      ids.add(new NodeId(i));
    }
  }

  /** Returns all events so far, prefixed with the node. */
  List<String> events() {
    return List.copyOf(events);
  }

  /** Sets whether all disks are nearly full. */
  void fillDisks(boolean full) {
    fullDisks = full ? ids : List.of();
  }

  /** Sets which disks are nearly full. */
  void fillDisks(List<NodeId> full) {
    fullDisks = full;
  }

  /** Sets whether all snapshot messages are lost. */
  void loseSnapshots(boolean lose) {
    losesSnapshots = lose;
  }

  /** A log whose disk can be nearly full. */
  private final class FillableLog implements WriteAheadLog {
    private final NodeId id;
    private final WriteAheadLog log;

    FillableLog(NodeId id, WriteAheadLog log) {
      this.id = id;
      this.log = log;
    }

    @Override
    public boolean hasRoom() {
      return !fullDisks.contains(id);
    }

    @Override
    public long reclaimableBytes() throws IOException {
      return log.reclaimableBytes();
    }

    @Override
    public void write(List<Output.Write> writes) throws IOException {
      log.write(writes);
    }

    @Override
    public void force() throws IOException {
      log.force();
    }

    @Override
    public void startAfter(SnapshotPoint point, boolean keepsSuffix) throws IOException {
      log.startAfter(point, keepsSuffix);
    }

    @Override
    public void repaired() throws IOException {
      log.repaired();
    }

    @Override
    public void rewrite(List<Entry> entries) throws IOException {
      log.rewrite(entries);
    }

    @Override
    public void idle() throws IOException {
      log.idle();
    }

    @Override
    public void close() throws IOException {
      log.close();
    }
  }

  /** Returns a node's data directory. */
  Path data(NodeId id) {
    return directory.resolve(id.toString());
  }

  NodeLoop node(NodeId id) {
    return running.get(id);
  }

  List<NodeId> ids() {
    return ids;
  }

  void startAll() throws IOException {
    for (NodeId id : ids) {
      start(id);
    }
  }

  void start(NodeId id) throws IOException {
    start(id, Configuration.of(ids));
  }

  /** Starts a new node that is not a member yet. */
  void startJoining(NodeId id) throws IOException {
    start(id, Configuration.joining(new TreeMap<>()));
  }

  private void start(NodeId id, Configuration initial) throws IOException {
    Path data = Files.createDirectories(directory.resolve(id.toString()));
    FileDisk disk = FileDisk.open(data);
    disks.put(id, disk);
    Identity identity = new Identity("test-cluster", id);
    LogSettings logSettings = LogSettings.DEFAULT;
    if (!SegmentedLog.isCreated(disk)) {
      SegmentedLog.create(disk, identity, logSettings, 42);
    }
    DiskRecovery.Opened opened =
        new DiskRecovery(disk, identity, logSettings, initial, line -> events.add(id + " " + line))
            .open(System.nanoTime());
    NodeLoop loop =
        new NodeLoop(
            id,
            settings,
            opened.restored(),
            opened.queues(),
            new FillableLog(id, new StorageLog(opened.log())),
            opened.snapshots(),
            new SplittableRandom(id.number()),
            event -> events.add(id + " " + event.describe()),
            failure -> fail("the disk of " + id + " failed", failure),
            Rules.SOUND);
    running.put(id, loop);
    Links links = (to, message) -> deliver(id, to, message);
    loop.start(links, SnapshotLinks.over(links));
    for (NodeId other : running.keySet()) {
      if (!other.equals(id)) {
        loop.supports(other, Formats.NEWEST);
        running.get(other).supports(id, Formats.NEWEST);
        loop.linkUp(other);
        running.get(other).linkUp(id);
      }
    }
  }

  void stop(NodeId id) throws IOException, InterruptedException {
    NodeLoop loop = running.remove(id);
    if (loop != null) {
      loop.close(1_000);
      disks.remove(id).close();
      running.values().forEach(other -> other.linkDown(id));
    }
  }

  void stopAll() throws IOException, InterruptedException {
    for (NodeId id : List.copyOf(running.keySet())) {
      stop(id);
    }
  }

  NodeLoop awaitLeader() throws InterruptedException {
    NodeLoop[] found = {null};
    await(() -> (found[0] = leader()) != null, "a leader that has committed in its term");
    return found[0];
  }

  NodeLoop anyFollower() throws InterruptedException {
    await(
        () -> running.values().stream().allMatch(n -> n.status().raft().leader().isPresent()),
        "all nodes know the leader");
    return running.values().stream()
        .filter(n -> n.status().raft().role() == RoleName.FOLLOWER)
        .findFirst()
        .orElseThrow();
  }

  void await(BooleanSupplier condition, String what) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(15);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        fail("timed out after 15 s waiting for: " + what);
      }
      TimeUnit.MILLISECONDS.sleep(2);
    }
  }

  private NodeLoop leader() {
    return running.values().stream()
        .filter(n -> n.status().raft().role() == RoleName.LEADER)
        .filter(n -> n.status().appliedIndex().equals(n.status().raft().lastIndex()))
        .findFirst()
        .orElse(null);
  }

  private void deliver(NodeId from, NodeId to, ByteBuffer message) {
    NodeLoop receiver = running.get(to);
    boolean isLost = losesSnapshots && SnapshotCodec.isSnapshotMessage(message);
    if (receiver != null && !isLost) {
      receiver.received(from, message);
    }
  }
}
