package io.mq.shared.fault;

import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The active faults of a node. Each has a lease. When it expires, the table clears the fault, even
 * if the tool that injected it is gone. Thread-safe; while there is no fault, a lookup costs one
 * volatile read.
 */
public final class FaultTable {

  /** Maximum number of active faults. */
  public static final int MAX_FAULTS = 256;

  private final Supplier<SortedSet<NodeId>> currentPeers;
  private final Timers timers;
  private final Consumer<String> log;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile List<ActiveFault> active = List.of();
  private int lastId;
  private long maxLeaseMillis = FaultSpec.MAX_LEASE_MILLIS;

  /**
   * Creates an empty table.
   *
   * @param currentPeers returns the other nodes of the cluster
   * @param log receives a line when a fault starts or ends
   */
  public FaultTable(Supplier<SortedSet<NodeId>> currentPeers, Timers timers, Consumer<String> log) {
    this.currentPeers = currentPeers;
    this.timers = timers;
    this.log = log;
  }

  /** Refuses longer leases from now on. */
  public synchronized void limitLeasesTo(long millis) {
    maxLeaseMillis = millis;
  }

  /** Registers a listener that runs after every change, on the thread that made it. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /**
   * Starts faults, all or none, and returns them in the same order.
   *
   * @throws IllegalArgumentException if one names an unknown peer, or there would be too many
   */
  public List<FaultView> add(List<FaultSpec> specs) {
    clearExpired();
    List<FaultView> added = new ArrayList<>();
    synchronized (this) {
      if (active.size() + specs.size() > MAX_FAULTS) {
        throw new IllegalArgumentException(
            "at most " + MAX_FAULTS + " faults can be active at once");
      }
      List<FaultSpec> complete = specs.stream().map(this::complete).toList();
      List<ActiveFault> next = new ArrayList<>(active);
      long now = timers.nanoTime();
      for (FaultSpec spec : complete) {
        lastId++;
        ActiveFault fault = begin("f" + lastId, spec, spec.leaseMillis(), now);
        next.add(fault);
        added.add(fault.view(now));
      }
      active = List.copyOf(next);
    }
    listeners.forEach(Runnable::run);
    return added;
  }

  /**
   * Starts the faults that outlive a process again, under their ids and until their ends. Their
   * peers are not checked, because a node that starts does not know the members yet.
   *
   * @param recorded all recorded faults of this node, whose ids are not used again
   * @param nowMillis by the wall clock
   */
  public void restore(List<RecordedFault> recorded, long nowMillis) {
    synchronized (this) {
      List<ActiveFault> next = new ArrayList<>(active);
      for (RecordedFault fault : recorded) {
        lastId = Math.max(lastId, fault.number());
        long millis = Math.min(fault.endMillis() - nowMillis, maxLeaseMillis);
        if (fault.outlivesProcess() && millis > 0) {
          next.add(begin(fault.id(), seeded(fault.spec()), millis, timers.nanoTime()));
        }
      }
      active = List.copyOf(next);
    }
    listeners.forEach(Runnable::run);
  }

  private ActiveFault begin(String id, FaultSpec spec, long millis, long nowNanos) {
    long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
    log.accept("fault " + id + " on: " + spec.describe() + ", for " + millis + " ms");
    timers.after(nanos, this::clearExpired);
    return new ActiveFault(id, spec, nowNanos + nanos);
  }

  /** Fills in the peers and the seed, so that the fault can be listed and repeated exactly. */
  private FaultSpec complete(FaultSpec spec) {
    FaultFields.checkRange("leaseMillis", spec.leaseMillis(), 1, maxLeaseMillis);
    FaultSpec complete = spec;
    SortedSet<NodeId> peers = currentPeers.get();
    if (spec.effect() instanceof NetworkEffect) {
      for (NodeId peer : spec.peers()) {
        if (!peers.contains(peer) && !peer.equals(NodeId.CLIENT)) {
          throw new IllegalArgumentException("peers must be among " + peers + "; got " + peer);
        }
      }
      complete = spec.peers().isEmpty() ? complete.between(peers) : complete;
    }
    return seeded(complete);
  }

  private static FaultSpec seeded(FaultSpec spec) {
    return spec.seed().isPresent()
        ? spec
        : spec.seeded(ThreadLocalRandom.current().nextLong(1L << 31));
  }

  /** Returns the active faults, oldest first. */
  public List<FaultView> list() {
    clearExpired();
    long now = timers.nanoTime();
    return active.stream().map(fault -> fault.view(now)).toList();
  }

  /**
   * Extends leases to at least {@code leaseMillis} from now, and returns the renewed faults. Faults
   * that have ended are ignored.
   */
  public List<FaultView> renew(Collection<String> ids, long leaseMillis) {
    clearExpired();
    List<FaultView> renewed = new ArrayList<>();
    synchronized (this) {
      FaultFields.checkRange("leaseMillis", leaseMillis, 1, maxLeaseMillis);
      long now = timers.nanoTime();
      long leaseNanos = TimeUnit.MILLISECONDS.toNanos(leaseMillis);
      for (ActiveFault fault : active) {
        if (ids.contains(fault.id())) {
          fault.renew(now + leaseNanos);
          renewed.add(fault.view(now));
        }
      }
      if (!renewed.isEmpty()) {
        timers.after(leaseNanos, this::clearExpired);
      }
    }
    return renewed;
  }

  /** Clears one fault and returns it, or an empty list if it was not active. */
  public List<FaultView> clear(String id) {
    return clear(fault -> fault.id().equals(id), _ -> "off: cleared");
  }

  /** Clears all faults and returns them. */
  public List<FaultView> clearAll() {
    return clear(fault -> true, _ -> "off: cleared");
  }

  /** Drops the faults of the disk without a word, because they may go on after a restart. */
  public void suspendDiskFaults() {
    synchronized (this) {
      active =
          active.stream().filter(it -> !(it.spec().effect() instanceof Effect.DiskEffect)).toList();
    }
    listeners.forEach(Runnable::run);
  }

  /** Returns true if there is no active fault. */
  public boolean isEmpty() {
    return active.isEmpty();
  }

  /** Returns the active faults that affect a message to (OUT) or from (IN) a peer. */
  public List<ActiveFault> affecting(Direction direction, NodeId peer, Optional<MessageType> type) {
    return select(fault ->
        fault.spec().touches(direction, peer)
            && (fault.spec().messages().isEmpty()
                || type.filter(fault.spec().messages()::contains).isPresent()));
  }

  /** Returns the active faults with an effect of the given type. */
  public List<ActiveFault> withEffect(Class<? extends Effect> effect) {
    return select(fault -> effect.isInstance(fault.spec().effect()));
  }

  /** Returns true if the fault is still active. */
  public boolean isActive(ActiveFault fault) {
    return active.contains(fault) && !fault.isExpired(timers.nanoTime());
  }

  private List<ActiveFault> select(Predicate<ActiveFault> filter) {
    List<ActiveFault> current = active;
    if (current.isEmpty()) {
      return List.of();
    }
    long now = timers.nanoTime();
    List<ActiveFault> selected = new ArrayList<>(); // Each packet comes here, so it uses no stream.
    for (ActiveFault fault : current) {
      if (!fault.isExpired(now) && filter.test(fault)) {
        selected.add(fault);
      }
    }
    return List.copyOf(selected);
  }

  private void clearExpired() {
    if (!active.isEmpty()) {
      long now = timers.nanoTime();
      clear(fault -> fault.isExpired(now), spec -> "has expired: " + spec.describe());
    }
  }

  private List<FaultView> clear(Predicate<ActiveFault> filter, Function<FaultSpec, String> how) {
    List<ActiveFault> cleared = new ArrayList<>();
    synchronized (this) {
      List<ActiveFault> kept = new ArrayList<>();
      for (ActiveFault fault : active) {
        if (filter.test(fault)) {
          cleared.add(fault);
          log.accept("fault " + fault.id() + " " + how.apply(fault.spec()));
        } else {
          kept.add(fault);
        }
      }
      if (cleared.isEmpty()) {
        return List.of();
      }
      active = List.copyOf(kept);
    }
    listeners.forEach(Runnable::run);
    // Only now is the evidence complete: until its listener has run, a network may apply a fault.
    long now = timers.nanoTime();
    return cleared.stream().map(fault -> fault.view(now)).toList();
  }
}
