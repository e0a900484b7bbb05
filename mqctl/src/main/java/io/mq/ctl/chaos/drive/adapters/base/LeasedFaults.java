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
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;

/**
 * Injects faults with short leases and renews them until they are cleared, so that they end soon
 * after this program is killed. Has a thread of its own.
 */
final class LeasedFaults implements AutoCloseable {

  /** A lease outlives several failed renewals. */
  private static final long RENEWAL_MILLIS = 1_000;

  private record Key(NodeId node, String id) {}

  private final Faults faults;

  /** The last view of each fault, by the number of its injection. */
  private final Map<Long, Map<Key, FaultView>> renewed = new ConcurrentHashMap<>();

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
    long number = Faults.newInjection();
    Faults.Outcome result = faults.apply(plan, number);
    if (result.deferred().containsAll(result.succeeded().keySet())) {
      // A run counts on no fault that may never come into force.
      var _ = faults.clear(number);
      Map<NodeId, String> reasons = new TreeMap<>(result.failed());
      result.deferred().forEach(node -> reasons.put(node, "is paused or down"));
      throw ClusterException.unreachable("no node accepted the fault: " + reasons);
    }
    Map<Key, FaultView> latest = new ConcurrentHashMap<>();
    remember(result, latest);
    renewed.put(number, latest);
    return new Injection(
        () -> {
          renewed.remove(number);
          remember(faults.clear(number), latest);
        },
        () -> FaultView.total(latest.values()));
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
      renewed.forEach((number, latest) -> threads.execute(() -> renew(number, latest)));
    }
  }

  private void renew(long number, Map<Key, FaultView> latest) {
    try {
      remember(faults.renew(number, SystemUnderTest.LEASE_MILLIS), latest);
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
