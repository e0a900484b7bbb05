package io.mq.ctl.os.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.config.Fields;
import io.mq.shared.config.ConfigException;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeProbesTest {

  private static List<String> ready(String value) throws ConfigException {
    return new ClusterFileReader(_ -> {})
        .parse("nodes: 1\ncommand: server\nready: " + value, false)
        .description()
        .get(Fields.READY);
  }

  @Test
  void a_probe_is_a_port_a_url_or_a_command() throws ConfigException {
    assertEquals(List.of("6379"), ready("6379"));
    assertEquals(List.of("{port}"), ready("{port}"));
    assertEquals(List.of("http://{ip}:1/a?b&c"), ready("http://{ip}:1/a?b&c"));
    assertEquals(List.of("ping", "{ip}"), ready("ping {ip}"));
    assertEquals(List.of("sh", "-c", "role | grep master"), ready("role | grep master"));
    assertThrows(ConfigException.class, () -> ready("70000"));
    assertThrows(ConfigException.class, () -> ready("{url: x}"));
    assertTrue(NodeProbes.isCommand(ready("pg_isready")));
  }
}
