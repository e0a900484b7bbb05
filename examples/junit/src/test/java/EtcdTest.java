import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.junit.Fault;
import io.mq.junit.MqCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class EtcdTest {

  @RegisterExtension MqCluster etcd = MqCluster.fromFile("etcd.yaml").withDiskFaults();

  @Test
  void a_write_survives_a_power_loss_of_all_nodes() throws Exception {
    new EtcdClient(etcd.node("n1"), false).put("colour", "green");

    try (Fault outage = etcd.powerLoss("all")) {
      assertEquals(3, outage.nodes().size());
    }

    assertEquals("green", new EtcdClient(etcd.node("n2"), false).get("colour"));
  }

  @Test
  void linearizable_reads_are_never_stale() {
    etcd.workload("lin-kv")
        .clients(node -> new EtcdClient(node, false))
        .faults("partition", "kill")
        .duration(Duration.ofSeconds(20))
        .run()
        .assertOk();
  }

  @Test
  void serializable_reads_can_be_stale() {
    etcd.workload("lin-kv")
        .clients(node -> new EtcdClient(node, true))
        .faults("partition")
        // A write at a cut-off node blocks its client, so it takes several to keep reading there.
        .options("--clients", "18")
        // A stale read takes luck. With this limit, the run ends at its first violation.
        .options("--back-within", "60s")
        .duration(Duration.ofMinutes(5))
        .run()
        .assertViolation();
  }
}
