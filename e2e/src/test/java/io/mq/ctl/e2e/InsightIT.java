package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What {@code cluster up} does to a cluster of which some processes run. */
@Timeout(600)
class InsightIT {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  @Test
  void up_starts_only_what_is_down() throws Exception {
    Tool mqctl = CLUSTER.take();
    List<Long> before = mqctl.pids("default");
    mqctl.run("kill n2").done();
    mqctl.run("cluster up --name default").done();
    List<Long> after = mqctl.pids("default");
    assertEquals(before.getFirst(), after.getFirst());
    assertNotEquals(before.get(1), after.get(1));
    assertEquals(before.getLast(), after.getLast());
  }

  @Test
  void an_interrupted_up_says_what_it_has_left_running() throws Exception {
    Tool mqctl = CLUSTER.take();
    mqctl.run("isolate all").done();
    mqctl.run("kill n1").done();
    Process up = mqctl.begin("cluster up --timeout 10m");
    waitFor("n1").until(() -> mqctl.run("status").out().contains("n1    up"));

    up.destroy();
    up.waitFor();

    String said = Files.readString(mqctl.state().resolve("begun-stderr"));
    assertTrue(said.contains("still running in cluster default: n1, n2, n3."), said);
    mqctl.run("heal").done();
  }
}
