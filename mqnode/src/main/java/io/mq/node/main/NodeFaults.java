package io.mq.node.main;

import io.mq.node.replica.link.Links;
import io.mq.node.server.fault.FaultyClock;
import io.mq.node.server.fault.FaultyDisk;
import io.mq.node.server.fault.FaultyLinks;
import io.mq.node.storage.disk.Disk;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.fault.Timers.SystemTimers;
import io.mq.shared.id.NodeId;
import java.util.Optional;
import java.util.SortedSet;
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
  private final SystemTimers timers = new SystemTimers();
  private final Consumer<String> log;
  private final FaultTable table;
  private FaultyDisk disk;

  NodeFaults(boolean allowed, Supplier<SortedSet<NodeId>> peers, Consumer<String> log) {
    this.allowed = allowed;
    this.log = log;
    this.table = new FaultTable(peers, timers, log);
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

  /** Clears all faults. */
  @Override
  public void close() {
    table.clearAll();
    timers.close();
  }
}
