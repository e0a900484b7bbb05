package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.StateHome;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.client.NoResponseException;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.Delay;
import io.mq.shared.fault.FaultJson.Renewal;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** mqnode and the proxies of other programs answer the same requests about faults alike. */
class FaultApiContractIT {

  private static final long LEASE_MILLIS = 600_000;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void faults_are_added_renewed_counted_and_cleared_one_by_one(boolean isProxied) throws Exception {
    try (Tool mqctl = Tool.embedded()) {
      mqctl
          .run("cluster up --name both " + (isProxied ? "-f " + Tool.naiveProgram() : "-n 2"))
          .done();
      ClusterState state =
          StateHome.from(Map.of("XDG_STATE_HOME", mqctl.state().toString()))
              .folder("both")
              .read()
              .orElseThrow();
      NodeRecord node = state.nodes().getFirst();
      try (AdminClient admin = new AdminClient(state);
          AdminClient stranger =
              new AdminClient(
                  new ClusterState("both", "id", "secret", "wrong", 0, state.nodes()))) {
        FaultSpec delay = FaultSpec.network(new Delay(1, 0), LEASE_MILLIS);
        FaultSpec block = FaultSpec.network(new Block(), LEASE_MILLIS);

        assertEquals(List.of("f1"), ids(admin.addFaults(node, List.of(delay))));
        waitFor("the delay has met traffic")
            .until(() ->
                Faults.list(state, admin).succeeded().getOrDefault(node.id(), List.of()).stream()
                    .anyMatch(fault -> fault.evidence().orElseThrow().bytes() > 0));
        assertEquals(List.of("f2", "f3"), ids(admin.addFaults(node, List.of(block, block))));
        assertEquals(
            List.of("f2"),
            awaitIds(
                () -> admin.renewFaults(node, new Renewal(List.of("f2", "f9"), LEASE_MILLIS))));

        assertTrue(admin.clearFault(node, "f1").getFirst().evidence().orElseThrow().hasActed());
        assertEquals(List.of(), admin.clearFault(node, "f1"));
        assertThrows(IOException.class, () -> stranger.clearFaults(node));
        assertThrows(
            IOException.class,
            () -> admin.addFaults(node, List.of(delay, block.between(List.of(new NodeId(9))))));
        assertEquals(List.of("f2", "f3"), ids(admin.faults(node)));

        assertEquals(List.of("f2", "f3"), ids(admin.clearFaults(node)));
        assertEquals(List.of(), ids(admin.faults(node)));
      }
    }
  }

  /** Renewals time out after a second, because their callers repeat them. */
  private static List<String> awaitIds(Callable<List<FaultView>> request) {
    return ids(
        waitFor("an answer").ignoreException(NoResponseException.class).until(request, _ -> true));
  }

  private static List<String> ids(List<FaultView> faults) {
    return faults.stream().map(FaultView::id).toList();
  }
}
