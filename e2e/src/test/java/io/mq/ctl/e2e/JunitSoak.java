package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The example of mq-junit that finds a stale read of etcd by chance. */
@Timeout(600)
class JunitSoak {

  @TempDir Path folder;

  @Test
  void the_example_builds_outside_of_the_checkout_and_convicts_etcd() throws Exception {
    RequiredProgram.find("etcd");

    Tool.Ended maven = JunitIT.testExample(folder, "junit", "EtcdTest#serializable*");

    assertTrue(maven.done().contains("Tests run: 1, Failures: 0, Errors: 0"), maven.toString());
  }
}
