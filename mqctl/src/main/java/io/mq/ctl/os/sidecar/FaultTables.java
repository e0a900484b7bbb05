package io.mq.ctl.os.sidecar;

import io.mq.ctl.os.point.Points;
import io.mq.shared.fault.ActiveFault;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.fault.MessageType;
import io.mq.shared.fault.Timers.SystemTimers;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * The active faults of all nodes, with their leases. Each fault belongs to the node that would
 * inject it if it ran mqnode. The network and the disks read the same tables. Thread-safe.
 */
public final class FaultTables implements AutoCloseable {

  private final SystemTimers timers = new SystemTimers();
  private final Map<NodeId, FaultTable> tables = new TreeMap<>();
  private final BiConsumer<NodeId, String> log;
  private final Points points = new Points();

  /**
   * Creates an empty table for each node.
   *
   * @param log called whenever a fault of a node begins or ends
   */
  public FaultTables(Collection<NodeId> nodes, BiConsumer<NodeId, String> log) {
    this.log = log;
    for (NodeId node : nodes) {
      TreeSet<NodeId> peers = new TreeSet<>(nodes);
      peers.remove(node);
      tables.put(node, new FaultTable(() -> peers, timers, text -> log.accept(node, text)));
    }
  }

  /** Returns the points of all nodes, with the faults that wait for them. */
  public Points points() {
    return points;
  }

  public Set<NodeId> nodes() {
    return Collections.unmodifiableSet(tables.keySet());
  }

  /** Returns the faults of a node. */
  public FaultTable of(NodeId node) {
    return tables.get(node);
  }

  /** Reports a disturbance that no fault has asked for, where faults are reported. */
  public void report(NodeId host, String text) {
    log.accept(host, text);
  }

  /** Registers a listener that runs after every change of any table. */
  public void onChange(Runnable listener) {
    tables.values().forEach(table -> table.onChange(listener));
  }

  public boolean isAnyActive() {
    return !tables.values().stream().allMatch(FaultTable::isEmpty);
  }

  /**
   * Returns the faults on the way from one node to another. What the sender blocks does not reach
   * the faults of the receiver, so that it counts once.
   */
  public List<ActiveFault> affecting(NodeId from, NodeId to, Optional<MessageType> type) {
    List<ActiveFault> faults = new ArrayList<>(of(from).affecting(Direction.OUT, to, type));
    if (faults.stream().noneMatch(FaultTables::blocks)) {
      faults.addAll(of(to).affecting(Direction.IN, from, type));
    }
    return faults;
  }

  public static boolean blocks(ActiveFault fault) {
    return fault.spec().effect() instanceof Block;
  }

  @Override
  public void close() {
    timers.close();
  }
}
