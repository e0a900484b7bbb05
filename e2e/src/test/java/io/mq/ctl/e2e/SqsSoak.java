package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.services.sqs.SqsClient;

/** Unmodified AWS SDKs, through many failovers. */
@Timeout(600)
class SqsSoak extends SqsFixture {

  @Test
  void given_the_leader_killed_every_five_seconds_for_two_minutes_then_no_sdk_notices()
      throws Exception {
    assertKillsGoUnnoticed(sdks(sqs, endpoint), 24, Duration.ofSeconds(4));
  }

  /** The control experiment: the same clients notice what the cluster hides from them. */
  @Test
  @Timeout(900)
  void given_an_emulator_killed_as_often_then_the_sdks_notice() throws Exception {
    Path example = Tool.root().resolve("examples/systems/sqs");
    assumeTrue(Files.exists(example.resolve("lib")), "no ElasticMQ");
    try (Tool tool = new Tool()) {
      tool.run("cluster up -f " + example.resolve("cluster.yaml")).done();
      String url = tool.clientUrls("sqs").getFirst();
      try (SqsClient emulator = SqsClients.client(url)) {
        SqsClients clients = sdks(emulator, url);

        killLeaders(tool, clients, 24, Duration.ofSeconds(4));

        assertNotEquals(Set.of(), clients.failures());
      }
    }
  }
}
