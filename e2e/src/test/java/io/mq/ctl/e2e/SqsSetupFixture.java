package io.mq.ctl.e2e;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.cluster.host.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import software.amazon.awssdk.services.sqs.SqsClient;

/** A cluster from a file, at a fixed port, with a key for SQS and an SDK that has it. */
abstract class SqsSetupFixture {

  static Tool mqctl;
  static Path file;
  static String endpoint;
  static SqsClient sqs;

  static void start(Tool tool) throws Exception {
    mqctl = tool;
    int port = FreePorts.find(1, Set.of("127.0.0.1"), Set.of()).getFirst();
    endpoint = "http://127.0.0.1:" + port;
    file =
        Files.writeString(
            mqctl.state().resolve("cluster.yaml"),
            """
            nodes: 3
            shared_port: %d
            host_names: [sqs.example.com]
            sqs_credentials: any:secret
            topics:
              declared: {leaseMillis: 60000, deadLetterTopic: declared-later}
              declared-later:
              jobs.fifo:
            """
                .formatted(port));
    mqctl.run("cluster up -f " + file).done();
    sqs = SqsClients.client(endpoint);
  }

  @AfterAll
  static void stop() throws Exception {
    sqs.close();
    mqctl.close();
  }

  static String shell(String script) throws Exception {
    RequiredProgram.find("curl");
    return mqctl.runProgram(Path.of("/bin/sh"), "-ec", script).done();
  }
}
