package io.mq.ctl.chaos.drive.adapters.base;

import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Injection;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Injects faults with short leases and renews them until they are cleared, so that they end soon
 * after this program is killed. Has a thread of its own.
 */
final class LeasedFaults implements AutoCloseable {

  /** A lease outlives several failed renewals. */
  private static final long RENEWAL_MILLIS = 1_000;

  private record Key(NodeId node, String id) {}

  private final Faults faults;

  /** The last view of each fault, by injection. A node that is killed forgets its evidence. */
  private final List<Map<Key, FaultView>> renewed = new CopyOnWriteArrayList<>();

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
    Faults.Outcome result = faults.apply(plan);
    Map<NodeId, List<FaultView>> active = result.succeeded();
    if (active.isEmpty()) {
      throw ClusterException.unreachable("no node accepted the fault: " + result.failed());
    }
    Map<Key, FaultView> latest = new ConcurrentHashMap<>(byKey(result));
    renewed.add(latest);
    return new Injection(
        () -> {
          renewed.remove(latest);
          latest.putAll(byKey(faults.clear(active)));
        },
        () -> FaultView.total(latest.values()));
  }

  private static Map<Key, FaultView> byKey(Faults.Outcome outcome) {
    Map<Key, FaultView> views = new HashMap<>();
    outcome
        .succeeded()
        .forEach((node, own) -> own.forEach(view -> views.put(new Key(node, view.id()), view)));
    return views;
  }

  private void renew() {
    Map<NodeId, List<String>> ids = new TreeMap<>();
    for (Map<Key, FaultView> latest : renewed) {
      latest
          .keySet()
          .forEach(key -> ids.computeIfAbsent(key.node(), _ -> new ArrayList<>()).add(key.id()));
    }
    if (!ids.isEmpty()) {
      Map<Key, FaultView> views = byKey(faults.renew(ids, SystemUnderTest.LEASE_MILLIS));
      // A node that has restarted may use the same id for another fault.
      renewed.forEach(latest ->
          latest.replaceAll((key, old) ->
              views.containsKey(key) && views.get(key).spec().equals(old.spec())
                  ? views.get(key)
                  : old));
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    Threads.join(thread);
  }
}
