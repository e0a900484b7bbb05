package io.mq.node.server.loop;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.fail;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Output;
import io.mq.node.raft.RaftSettings;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.raft.Rules;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.codec.SnapshotCodec;
import io.mq.node.replica.identity.Standings;
import io.mq.node.replica.link.Links;
import io.mq.node.replica.link.SnapshotLinks;
import io.mq.node.replica.snapshot.DiskRecovery;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.WriteAheadLog;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A cluster of event loops in one process, connected in memory. No load can trigger its election
 * timeouts, so it asks for an election when a test waits and there is no leader.
 */
final class LocalCluster {

  /** Election timeouts of 5 to 10 minutes. */
  static final ReplicaSettings SETTINGS = settings(10, 300_000);

  /** How long an election or a transfer may take before the cluster asks for another. */
  private static final long ELECTION_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Path directory;
  private final ReplicaSettings settings;
  private final List<NodeId> ids = new ArrayList<>();
  private final List<String> events = Collections.synchronizedList(new ArrayList<>());
  private final Map<NodeId, NodeLoop> running = new ConcurrentSkipListMap<>();
  private final Map<NodeId, FileDisk> disks = new ConcurrentSkipListMap<>();
  private volatile List<NodeId> fullDisks = List.of();
  private volatile boolean losesSnapshots;
  private OptionalLong nextElectionNanos = OptionalLong.empty();

  LocalCluster(Path directory, int nodes) {
    this(directory, nodes, SETTINGS);
  }

  LocalCluster(Path directory, int nodes, ReplicaSettings settings) {
    this.directory = directory;
    this.settings = settings;
    for (int i = 1; i <= nodes; i++) {
      ids.add(new NodeId(i));
    }
  }

  /** Returns settings with heartbeats every 50 ms and that shortest election timeout. */
  static ReplicaSettings settings(int tickMillis, int electionMillis) {
    int ticks = electionMillis / tickMillis;
    return ReplicaSettings.of(
        new RaftSettings(
            tickMillis,
            50 / tickMillis,
            ticks,
            2 * ticks,
            256 << 10,
            4L << 20,
            64L << 20,
            4 << 20));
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
    public void sealIdle() throws IOException {
      log.sealIdle();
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
        new DiskRecovery(
                disk,
                identity,
                logSettings,
                initial,
                _ -> false,
                line -> events.add(id + " " + line))
            .open(System.nanoTime());
    NodeLoop loop =
        new NodeLoop(
            id,
            settings,
            opened,
            Standings.member(),
            new FillableLog(id, opened.log()),
            _ -> {},
            new SplittableRandom(id.number()),
            event -> events.add(id + " " + event.describe()),
            failure -> fail("the disk of " + id + " failed", failure),
            Rules.SOUND);
    running.put(id, loop);
    nextElectionNanos = OptionalLong.of(System.nanoTime());
    Links links = (to, message) -> deliver(id, to, message);
    loop.start(links, SnapshotLinks.over(links), System::nanoTime);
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

  /** Waits for a leader that has committed in its term. */
  NodeLoop awaitLeader() {
    return await("a leader", this::leader);
  }

  /** Waits until all nodes know the leader, and returns another node. */
  NodeLoop anyFollower() {
    return await(
        "a follower",
        () ->
            running.values().stream()
                .filter(node -> node.status().raft().role() == RoleName.FOLLOWER)
                .findFirst()
                .filter(_ -> statuses().allMatch(status -> status.leader().isPresent())));
  }

  /** Waits until each running node has that many messages. */
  void awaitMessages(long count) {
    await(
        () -> running.values().stream().allMatch(node -> node.status().messages() == count),
        count + " messages on all nodes");
  }

  void await(BooleanSupplier condition, String what) {
    await(what, () -> Optional.of(condition.getAsBoolean()).filter(holds -> holds));
  }

  private <T> T await(String what, Supplier<Optional<T>> source) {
    Callable<Optional<T>> poll =
        () -> {
          electIfNeeded();
          return source.get();
        };
    return waitFor(what).until(poll, Optional::isPresent).orElseThrow();
  }

  private void electIfNeeded() {
    long now = System.nanoTime();
    if (statuses().anyMatch(status -> status.role() == RoleName.LEADER)) {
      nextElectionNanos = OptionalLong.empty();
    } else if (nextElectionNanos.isEmpty()) {
      nextElectionNanos = OptionalLong.of(now + ELECTION_NANOS);
    } else if (now - nextElectionNanos.getAsLong() >= 0) {
      statuses()
          .filter(status -> status.membership().equals("voter") && !status.repairing())
          .max(Comparator.comparing(RaftStatus::lastTerm).thenComparing(RaftStatus::lastIndex))
          .ifPresent(this::elect);
      nextElectionNanos = OptionalLong.of(System.nanoTime() + ELECTION_NANOS);
    }
  }

  private void elect(RaftStatus before) {
    NodeLoop node = running.get(before.self());
    if (node.startElection().join() instanceof AdminOutcome.Done<NodeId>) {
      waitFor("the new term").until(() -> node.status().raft().term().isAfter(before.term()));
    }
  }

  private Stream<RaftStatus> statuses() {
    return running.values().stream().map(node -> node.status().raft());
  }

  private Optional<NodeLoop> leader() {
    return statuses()
        .filter(it -> it.role() == RoleName.LEADER && it.appliedIndex().equals(it.lastIndex()))
        .filter(it -> statuses().noneMatch(other -> other.term().isAfter(it.term())))
        .findFirst()
        .map(it -> running.get(it.self()));
  }

  private void deliver(NodeId from, NodeId to, ByteBuffer message) {
    NodeLoop receiver = running.get(to);
    boolean isLost = losesSnapshots && SnapshotCodec.isSnapshotMessage(message);
    if (receiver != null && !isLost) {
      receiver.received(from, message);
    }
  }
}
