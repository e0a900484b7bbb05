package io.mq.ctl.chaos.drive.adapters.base;

import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Injection;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.CallThreads;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Injects faults with short leases and renews them until they are cleared, so that they end soon
 * after this program is killed. Has a thread of its own.
 */
final class LeasedFaults implements AutoCloseable {

  /** A lease outlives several failed renewals. */
  private static final long RENEWAL_MILLIS = 1_000;

  private record Key(NodeId node, String id) {}

  private final Faults faults;

  private final Set<Lease> leases = ConcurrentHashMap.newKeySet();

  private final Thread thread;

  LeasedFaults(Faults faults) {
    this.faults = faults;
    this.thread =
        Thread.ofVirtual()
            .name("lease-renewal")
            .start(() -> Threads.repeat(RENEWAL_MILLIS, this::renew));
  }

  /** Injects faults into nodes. */
  Injection inject(FaultPlan plan) {
    Lease lease = new Lease(plan);
    lease.begin();
    leases.add(lease);
    return new Injection(lease::end, () -> FaultView.total(lease.latest.values()));
  }

  /** Clears all faults, even those of an earlier run. */
  void heal() {
    leases.forEach(Lease::abandon);
    var _ = faults.heal();
  }

  /** The faults of one plan, from their injection until they are cleared. */
  private final class Lease {
    private final FaultPlan plan;

    /** The last view of each fault. */
    private final Map<Key, FaultView> latest = new ConcurrentHashMap<>();

    private volatile long injection;
    private volatile int injectedFaults;

    /** When the last request began that all nodes have answered. */
    private volatile long confirmedNanos;

    Lease(FaultPlan plan) {
      this.plan = plan;
    }

    void begin() {
      long now = System.nanoTime();
      long number = Faults.newInjection();
      Faults.Outcome result = faults.apply(plan, number);
      if (result.deferred().containsAll(result.succeeded().keySet())) {
        // A run counts on no fault that may never come into force.
        var _ = faults.clear(number);
        Map<NodeId, String> reasons = new TreeMap<>(result.failed());
        result.deferred().forEach(node -> reasons.put(node, "is paused or down"));
        throw ClusterException.unreachable("no node accepted the fault: " + reasons);
      }
      remember(result, latest);
      injection = number;
      injectedFaults = result.count();
      confirmedNanos = now;
    }

    void renew() {
      long now = System.nanoTime();
      Faults.Outcome result = faults.renew(injection, SystemUnderTest.LEASE_MILLIS);
      remember(result, latest);
      if (result.failed().isEmpty()) {
        long ageMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - confirmedNanos);
        boolean hasLapsed =
            ageMillis >= SystemUnderTest.LEASE_MILLIS && result.count() < injectedFaults;
        if (hasLapsed && plan.isLasting()) {
          beginAgain();
        } else {
          confirmedNanos = now;
        }
      }
    }

    /** A busy machine can delay a renewal for longer than a lease, and the run counts on it. */
    private synchronized void beginAgain() {
      if (leases.contains(this)) {
        long lapsed = injection;
        begin();
        remember(faults.clear(lapsed), latest);
      }
    }

    synchronized void abandon() {
      leases.remove(this);
    }

    void end() {
      abandon();
      remember(faults.clear(injection), latest);
    }
  }

  /** A node that restarts counts from 0 again, which must not erase that the fault has acted. */
  private static void remember(Faults.Outcome outcome, Map<Key, FaultView> latest) {
    outcome
        .succeeded()
        .forEach((node, own) ->
            own.forEach(view ->
                latest.merge(
                    new Key(node, view.id()),
                    view,
                    (old, now) -> hasActed(old) && !hasActed(now) ? old : now)));
  }

  private static boolean hasActed(FaultView fault) {
    return fault.evidence().filter(FaultEvidence::hasActed).isPresent();
  }

  /** Each injection has a thread, so that a node that hangs delays no other renewal. */
  private void renew() {
    try (ExecutorService threads = CallThreads.open()) {
      leases.forEach(lease -> threads.execute(() -> renew(lease)));
    }
  }

  private static void renew(Lease lease) {
    try {
      lease.renew();
    } catch (ClusterException e) {
      // The run is ending, or the next renewal succeeds.
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    Threads.join(thread);
  }
}
