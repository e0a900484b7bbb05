package io.mq.ctl.os.sandbox.net;

import io.mq.ctl.os.sidecar.FaultTables;
import io.mq.shared.fault.ActiveFault;
import io.mq.shared.fault.Direction;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;

/**
 * Keeps the links of a switch in step with the fault tables and the time. One lock orders all
 * packets that meet a fault; the others never take it. Thread-safe.
 */
final class FaultyLinks implements AutoCloseable {

  private record Ends(NodeId from, NodeId to) {}

  private final FaultTables tables;
  private final BiConsumer<NodeId, Packet> delivery;
  private final Budget budget = Budget.ofSwitch();
  private final Map<Ends, FaultyLink> links = new HashMap<>();
  private final long startNanos = System.nanoTime();
  private final Thread timer = Thread.ofPlatform().daemon().name("switch").unstarted(this::run);
  private long wakeAt = Stage.NEVER;
  private volatile boolean isHolding;

  FaultyLinks(FaultTables tables, BiConsumer<NodeId, Packet> delivery) {
    this.tables = tables;
    this.delivery = delivery;
    tables.onChange(this::refresh);
    timer.start();
  }

  /** Returns true if a packet can go straight to its receiver, and overtakes none by that. */
  boolean isClear(NodeId from, NodeId to) {
    return faults(new Ends(from, to)).isEmpty() && !isHolding;
  }

  synchronized void carry(NodeId from, NodeId to, Packet packet) {
    Ends ends = new Ends(from, to);
    FaultyLink link = links.computeIfAbsent(ends, _ -> new FaultyLink(from, to, budget, delivery));
    long now = now();
    link.setFaults(faults(ends), now);
    link.carry(packet, now);
    isHolding = !budget.isUnused();
    if (link.nextDue() < wakeAt) {
      wakeAt = link.nextDue();
      LockSupport.unpark(timer);
    }
  }

  /** The clients' host has no table: the faults of its links belong to the nodes. */
  private List<ActiveFault> faults(Ends ends) {
    List<ActiveFault> faults = new ArrayList<>();
    if (!ends.from().equals(NodeId.CLIENT)) {
      faults.addAll(tables.of(ends.from()).affecting(Direction.OUT, ends.to(), Optional.empty()));
    }
    if (!ends.to().equals(NodeId.CLIENT)) {
      faults.addAll(tables.of(ends.to()).affecting(Direction.IN, ends.from(), Optional.empty()));
    }
    return faults;
  }

  private synchronized void refresh() {
    links.forEach((ends, link) -> link.setFaults(faults(ends), now()));
    links.values().removeIf(link -> !link.hasFaults());
    isHolding = !budget.isUnused();
    LockSupport.unpark(timer);
  }

  private void run() {
    while (!timer.isInterrupted()) {
      LockSupport.parkNanos(advance() - now());
    }
  }

  /** Delivers what is due, and returns when more will be. */
  private synchronized long advance() {
    long now = now();
    wakeAt = Stage.NEVER;
    for (FaultyLink link : links.values()) {
      link.advance(now);
      wakeAt = Math.min(wakeAt, link.nextDue());
    }
    isHolding = !budget.isUnused();
    return wakeAt;
  }

  private long now() {
    return System.nanoTime() - startNanos;
  }

  @Override
  public void close() {
    timer.interrupt();
  }
}
