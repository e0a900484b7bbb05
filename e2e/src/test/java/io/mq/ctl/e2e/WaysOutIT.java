package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.e2e.Tool.Ended;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * A message that mqctl removes has reached its reader byte for byte. Any other stays, blocks none
 * behind it, and has not used up a delivery unless a handler saw it. {@code -Dways.seed=N} draws
 * other cases.
 */
class WaysOutIT {

  @Test
  void every_way_out_hands_a_message_over_or_leaves_it_alone() throws Exception {
    try (Tool mqctl = new Tool()) {
      mqctl.run("cluster up -n 1").done();

      // The cases replace stdout, which JUnit needs in this JVM. So they share another.
      Ended cases =
          mqctl.runProgram(
              Path.of(System.getProperty("java.home"), "bin", "java"),
              "-XX:+UseSerialGC",
              "-XX:TieredStopAtLevel=1",
              "--enable-native-access=ALL-UNNAMED",
              "-cp",
              System.getProperty("java.class.path"),
              WaysOut.class.getName(),
              mqctl.clientUrls("default").getFirst(),
              System.getProperty("ways.seed", "1"));

      assertEquals(0, cases.status(), cases.toString());
    }
  }
}
