package io.mq.ctl.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.config.ConfigException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Each field of {@code per_node} applies to its node and to no other, or the file is refused. */
class PerNodeTest {

  private static final String START = "sandbox: true\ncommand: server\n";

  private static ClusterFile parse(String text) throws ConfigException {
    return new ClusterFileReader(_ -> {}).parse(START + text, false);
  }

  @Test
  void a_node_has_its_own_port_and_probe_or_else_those_of_the_file() throws ConfigException {
    Random random = new Random(Long.getLong("seed", 1));
    List<String> probes = List.of("5432", "true", "http://db/up", "test -e up");
    for (int round = 0; round < 200; round++) {
      boolean hasCommonProbe = random.nextBoolean();
      Map<String, Integer> ports = new HashMap<>();
      Map<String, String> ready = new HashMap<>();
      StringBuilder text =
          new StringBuilder(
              "nodes: 3\nport: 80\n" + (hasCommonProbe ? "ready: 81\n" : "") + "per_node:\n");
      for (String node : List.of("n1", "n2", "n3")) {
        List<String> fields = new ArrayList<>();
        if (random.nextBoolean()) {
          ports.put(node, random.nextInt(1_000, 7_000));
          fields.add("port: " + ports.get(node));
        }
        if (random.nextBoolean()) {
          ready.put(node, probes.get(random.nextInt(probes.size())));
          fields.add("ready: " + ready.get(node));
        }
        text.append("  " + node + ": {" + String.join(", ", fields) + "}\n");
      }
      String ofOthers = hasCommonProbe ? "81" : ready.isEmpty() ? null : "{port}";

      ClusterFile file = parse(text.toString());

      assertEquals(file, new ClusterFileReader(_ -> {}).parse(file.toYaml(), false));
      OtherProgram program = file.program().orElseThrow();
      for (NodeRecord node : NewCluster.draft("test", file).nodes()) {
        String id = node.id().toString();
        assertEquals(ports.getOrDefault(id, 80), node.port(), text.toString());
        assertEquals(
            Optional.ofNullable(ready.getOrDefault(id, ofOthers)),
            program.ready(node.id()).map(words -> String.join(" ", words)),
            text.toString());
      }
    }
  }

  @Test
  void a_field_that_could_not_take_effect_is_refused() {
    Map.of(
            "nodes: 1\nper_node: {n1: {prot: 80}}",
                "with the fields names, command, port and ready",
            "nodes: 1\nper_node: {n1: {port: 70000}}", "65535",
            "nodes: 1\nper_node: {n1: {ready: false}}", "expected a port, a URL or a command",
            "nodes: 1\nper_node: {n2: {port: 80}}", "the last node is n1",
            "nodes: [{port: 81}]\nper_node: {n1: {port: 80}}", "81 in nodes, and 80 in per_node",
            "nodes: 2\nclient: ask\nper_node: {n1: {ready: 80}}", "add the field ready")
        .forEach((text, reason) -> {
          String message = assertThrows(ConfigException.class, () -> parse(text)).getMessage();
          assertTrue(message.contains(reason), message);
        });
  }
}
