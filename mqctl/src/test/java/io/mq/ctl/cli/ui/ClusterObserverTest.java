package io.mq.ctl.cli.ui;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterObserverTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);

  @Test
  void a_cut_link_has_its_own_remaining_time_beside_a_longer_fault() {
    FaultSpec block = FaultSpec.network(new Effect.Block(), 60_000).between(List.of(N2));
    FaultSpec disk =
        FaultPlan.ofNodes(
                new Effect.SlowForce(200, 0), List.of(N3), FaultPlan.Options.lease(3_600_000))
            .specs()
            .get(N3)
            .getFirst();

    assertEquals(
        50_000,
        ClusterObserver.faultMillis(
            Map.of(
                N1, List.of(new FaultView("f1", block, 50_000)),
                N3, List.of(new FaultView("f1", disk, 3_000_000))),
            List.of(N1, N2, N3)));
  }
}
