package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The deprecated commands do what they did in release 0.1. */
class DeprecatedIT {

  @Test
  void scripts_are_recorded_clocks_jump_back_and_a_lost_state_is_rebuilt() throws Exception {
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -n 1").done();
      Path script =
          Files.writeString(mqctl.state().resolve("s.mq"), "topic create t\nput t m\npeek t\n");
      Path cast = mqctl.state().resolve("s.cast");

      assertEquals("m", mqctl.run("-q run --record " + cast + " " + script).done());
      List<String> lines = Files.readAllLines(cast);
      assertEquals(2, Json.parse(lines.getFirst()).number("version"));
      assertTrue(
          lines.stream().anyMatch(line -> line.matches("\\[[0-9.]+,\"o\",\"m(\\\\r\\\\n)?\"]")),
          lines.toString());

      mqctl.run("fault add clock-jump n1 --by 10ms --back").done();
      assertTrue(mqctl.run("fault list").done().contains("-10ms"));
      assertEquals("t", mqctl.run("values topics").done());

      assertEquals("[]", mqctl.run("cluster adopt -o json").done());
      List<Long> pids = mqctl.pids("default");
      Files.delete(mqctl.folder("default").resolve("cluster.json"));
      assertEquals(
          List.of("cluster\tpart\tpid", "default\tn1\t" + pids.getFirst()),
          mqctl.run("cluster adopt -o tsv").done().lines().toList());
      mqctl.run("cluster down").done();
      mqctl.run("cluster up").done();
      assertEquals("m", mqctl.run("get t").done());
    }
  }

  @Test
  void a_node_that_was_started_by_hand_is_adopted_with_its_data_and_names() throws Exception {
    try (RealCluster byHand = RealCluster.start(1, "\"host_names\":[\"mq.example.com\"]");
        Tool mqctl = new Tool()) {
      long pid = byHand.state(byHand.nodes().getFirst()).orElseThrow().pid();
      assertEquals(2, mqctl.run("cluster adopt " + pid).status());

      mqctl.run("cluster adopt " + pid + " --as mine").done();

      mqctl.run("topic create t").done();
      mqctl.run("put t m").done();
      mqctl.run("cluster restart").done();
      assertEquals("m", mqctl.run("get t").done());
      String file = mqctl.run("cluster export").done();
      assertTrue(file.contains("mq.example.com"), file);
    }
  }
}
