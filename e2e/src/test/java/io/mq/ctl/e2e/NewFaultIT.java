package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.faults.SatelliteFault;
import io.mq.ctl.e2e.Tool.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A fault needs one file and one line of registration. */
@Isolated("adds to the catalog of faults, which the help shows")
class NewFaultIT {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  @TempDir Path folder;

  private static void assertSays(int status, String words, Ended ended) {
    assertEquals(status, ended.status(), ended.toString());
    assertTrue((ended.out() + ended.err()).contains(words), ended.toString());
  }

  private Ended run(Tool mqctl, int hops) throws Exception {
    Path schedule =
        Schedules.of(
            folder,
            "kind: satellite, nodes: all, until: acknowledged >= 20, for: 2m, hops: " + hops);
    return mqctl.run(
        "", "chaos", "run", "--minimum=1", "--runs=" + folder, "--schedule=" + schedule);
  }

  @Test
  void it_has_help_and_works_in_fault_add_and_in_a_schedule() throws Exception {
    Tool mqctl = CLUSTER.take();
    Runnable unregister = SatelliteFault.register();
    try {
      assertSays(0, "Send 100% of the messages through space", mqctl.run("fault add --help"));
      assertSays(0, "satellite", mqctl.run("help faults"));

      assertSays(2, "hops must be 1 to 4; got 9", mqctl.run("fault add satellite --hops 9"));
      mqctl.run("fault add satellite --hops 2 --from n1").done();
      assertSays(0, "delay 80ms", mqctl.look("fault list"));
      mqctl.run("heal").done();

      assertSays(2, "hops must be 1 to 4; got 9", run(mqctl, 9));
      assertSays(0, "satellite of n1, n2 and n3 at", run(mqctl, 1));
      assertTrue(Files.readString(folder.resolve("latest/report.html")).contains("delay 40 ms"));
    } finally {
      unregister.run();
    }
  }
}
