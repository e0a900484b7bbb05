package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.config.NodeAddress;
import io.mq.shared.config.NodeConfig;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.config.NodeSnapshots;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.id.NodeId;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class LoopbackCheckTest {

  @Test
  void a_name_that_leads_to_the_own_machine_only_is_reported_with_the_peers_that_it_shuts_out() {
    String warning = warning(Map.of("mq-a", "127.0.1.1", "mq-b", "192.0.2.2")).orElseThrow();

    assertTrue(
        warning.startsWith(
            "mq-a resolves to the loopback address 127.0.1.1 here, so its peers (n2, n3) and"),
        warning);
  }

  @Test
  void nodes_on_one_machine_and_nodes_with_a_real_address_are_not_reported() {
    assertEquals(
        Optional.empty(), warning(Map.of("mq-a", "127.0.0.1", "mq-b", "127.0.0.2", "mq-c", "::1")));
    assertEquals(Optional.empty(), warning(Map.of("mq-a", "192.0.2.1", "mq-b", "192.0.2.2")));
  }

  private static Optional<String> warning(Map<String, String> hosts) {
    List<NodeAddress> addresses = new ArrayList<>();
    for (String name : List.of("mq-a", "mq-b", "mq-c")) {
      addresses.add(new NodeAddress(new NodeId(addresses.size() + 1), name, 1, 2));
    }
    NodeConfig config =
        new NodeConfig(
            addresses,
            new NodeId(1),
            "queue",
            NodeTiming.DEFAULT,
            NodeLimits.DEFAULT,
            NodeSnapshots.DEFAULT,
            Set.of(),
            OptionalInt.empty(),
            Optional.empty(),
            false,
            false);
    return LoopbackCheck.warning(
        config,
        name ->
            InetAddress.ofLiteral(
                Optional.ofNullable(hosts.get(name)).orElseThrow(UnknownHostException::new)));
  }
}
