package io.mq.ctl.os.sandbox.net;

import io.mq.ctl.os.sidecar.FaultTables;
import io.mq.ctl.support.Threads;
import io.mq.shared.fault.ActiveFault;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.id.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Accounts for the packets that the kernel drops because the switch is too slow. It reports them
 * like a fault of their host, and adds them to the evidence of all network faults that are active,
 * because the kernel does not say where they were going. Thread-safe.
 */
final class MissedPackets implements AutoCloseable {

  private static final long POLL_MILLIS = 1_000;

  private final FaultTables tables;
  private final Supplier<Map<NodeId, Long>> totals;
  private final Map<NodeId, Long> reported = new HashMap<>();
  private final Thread thread;

  /** For each active fault, how many packets had been missed when it began. */
  private Map<ActiveFault, Long> before = Map.of();

  /** Starts to watch the totals of each host's cable. */
  MissedPackets(FaultTables tables, Supplier<Map<NodeId, Long>> totals) {
    this.tables = tables;
    this.totals = totals;
    tables.onChange(this::account);
    Runnable poll = () -> Threads.repeat(POLL_MILLIS, this::account);
    thread = Thread.ofPlatform().daemon().name("missed").start(poll);
  }

  private synchronized void account() {
    totals.get().forEach(this::report);
    long total = reported.values().stream().mapToLong(Long::longValue).sum();
    before.forEach(
        (fault, earlier) -> fault.record(FaultEvidence.ofPackets(List.of(), total - earlier)));
    Map<ActiveFault, Long> active = new HashMap<>();
    for (NodeId node : tables.nodes()) {
      for (ActiveFault fault : tables.of(node).withEffect(NetworkEffect.class)) {
        active.put(fault, before.getOrDefault(fault, total));
      }
    }
    before = active;
  }

  private void report(NodeId host, long total) {
    long fresh = total - reported.getOrDefault(host, 0L);
    if (fresh > 0) {
      reported.put(host, total);
      tables.report(host, "lost packets because the switch was too slow: " + fresh);
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
