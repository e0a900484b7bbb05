package io.mq.node.main;

import io.mq.node.replica.link.Links;
import io.mq.node.server.fault.FaultyClock;
import io.mq.node.server.fault.FaultyDisk;
import io.mq.node.server.fault.FaultyLinks;
import io.mq.node.storage.disk.Disk;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultRecord;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.fault.RecordedFault;
import io.mq.shared.fault.Timers.SystemTimers;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Fault injection for one node. If faults are not allowed, the node uses its disk, links and clock
 * directly.
 */
final class NodeFaults implements AutoCloseable {

  private final boolean allowed;
  private final NodeId self;
  private final Optional<Path> record;
  private final SystemTimers timers = new SystemTimers();
  private final Consumer<String> log;
  private final FaultTable table;
  private FaultyDisk disk;

  /**
   * Creates a node's faults, of which there are none yet.
   *
   * @param record the {@link FaultRecord} of a cluster that mqctl runs on this machine
   */
  NodeFaults(
      boolean allowed,
      NodeId self,
      Supplier<SortedSet<NodeId>> members,
      Optional<Path> record,
      Consumer<String> log) {
    this.allowed = allowed;
    this.self = self;
    this.record = allowed ? record : Optional.empty();
    this.log = log;
    this.table = new FaultTable(() -> peers(members.get()), timers, log);
    if (record.isEmpty()) {
      table.limitLeasesTo(FaultSpec.MAX_REMOTE_LEASE_MILLIS);
    }
  }

  /** A node that is cut off has not heard of the newest members, which a fault may still name. */
  private SortedSet<NodeId> peers(SortedSet<NodeId> members) {
    SortedSet<NodeId> peers = new TreeSet<>(members);
    try {
      readRecord().ifPresent(it -> peers.addAll(it.nodes()));
    } catch (IOException e) {
      log.accept(e.getMessage());
    }
    peers.remove(self);
    return peers;
  }

  private Optional<FaultRecord> readRecord() throws IOException {
    return record.isPresent() ? FaultRecord.read(record.get()) : Optional.empty();
  }

  /** Puts the node under its recorded faults. Call it before the node has any link. */
  void restore() throws IOException {
    List<RecordedFault> all = readRecord().map(FaultRecord::faults).orElse(List.of());
    table.restore(
        all.stream().filter(fault -> fault.node().equals(self)).toList(),
        System.currentTimeMillis());
  }

  boolean allowed() {
    return allowed;
  }

  /** Returns the active faults; always empty if faults are not allowed. */
  FaultTable table() {
    return table;
  }

  Disk disk(Disk real, Runnable halt) {
    if (!allowed) {
      return real;
    }
    disk = new FaultyDisk(table, real, log, halt);
    return disk;
  }

  LongSupplier clock() {
    return allowed ? new FaultyClock(table, timers) : System::nanoTime;
  }

  /** Wraps links; only for nodes that allow faults. */
  FaultyLinks links(Links links, BiConsumer<Direction, NodeId> reset) {
    return new FaultyLinks(table, links, reset, timers);
  }

  /** Returns true if a fault blocks all messages to a peer, or all from it. */
  boolean blocks(NodeId peer) {
    return !table.isEmpty()
        && Stream.of(Direction.OUT, Direction.IN)
            .flatMap(way -> table.affecting(way, peer, Optional.empty()).stream())
            .anyMatch(fault -> fault.spec().effect() instanceof Effect.Block);
  }

  /** Simulates a power loss; only for nodes that allow faults. */
  void losePower() {
    disk.losePower();
  }

  /** Frees the disk. The links stay as they are, or a stopping node would cross its partition. */
  @Override
  public void close() {
    table.suspendDiskFaults();
    timers.close();
  }
}
