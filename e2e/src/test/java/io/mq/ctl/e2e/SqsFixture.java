package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.RequiredProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;

/** Three nodes with an AWS SDK at the address that they share, and clients to disturb. */
abstract class SqsFixture {

  static final Path SCRIPTS = Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e");

  static Tool mqctl;
  static String endpoint;
  static SqsClient sqs;

  @BeforeAll
  static void start() throws Exception {
    mqctl = new Tool();
    mqctl.run("cluster up -n 3 --name demo").done();
    endpoint = "http://127.0.0.1:" + mqctl.written("demo").number("sharedPort");
    sqs = SqsClients.client(endpoint);
  }

  @AfterEach
  void deleteQueues() {
    sqs.listQueues().queueUrls().forEach(url -> sqs.deleteQueue(queue -> queue.queueUrl(url)));
  }

  @AfterAll
  static void stop() throws Exception {
    sqs.close();
    mqctl.close();
  }

  static String create(String name, Map<QueueAttributeName, String> attributes) {
    return create(sqs, name, attributes);
  }

  static String create(SqsClient client, String name, Map<QueueAttributeName, String> attributes) {
    return client.createQueue(queue -> queue.queueName(name).attributes(attributes)).queueUrl();
  }

  /** Starts clients with the SDKs for Java, Python and, if it is installed, JavaScript. */
  static SqsClients sdks(SqsClient client, String url) throws IOException, InterruptedException {
    RequiredProgram.requirePythonModule("/usr/bin/python3", "boto3");
    String dead = create(client, "dead", Map.of());
    String policy =
        "{\"deadLetterTargetArn\":\"arn:aws:sqs:us-east-1:000000000000:dead\","
            + "\"maxReceiveCount\":3}";
    String orders = create(client, "orders", Map.of(QueueAttributeName.REDRIVE_POLICY, policy));
    SqsClients clients = new SqsClients(client, orders, dead);
    clients.start(2);
    clients.start(
        new ProcessBuilder(
            "/usr/bin/python3", SCRIPTS.resolve("sqs-clients.py").toString(), url, orders, dead));
    Path modules = Tool.root().resolve("target/npm/node_modules");
    if (Files.exists(modules.resolve("sqs-consumer"))) {
      String script = SCRIPTS.resolve("sqs-clients.cjs").toString();
      ProcessBuilder node = new ProcessBuilder("node", script, url, orders, dead);
      node.environment().put("NODE_PATH", modules.toString());
      node.environment().put("NODE_NO_WARNINGS", "1");
      clients.start(node);
    }
    return clients;
  }

  static void assertKillsGoUnnoticed(SqsClients clients, int kills, Duration minPause)
      throws Exception {
    killLeaders(mqctl, clients, kills, minPause);
    assertEquals(Set.of(), clients.failures(), "the SDKs hide all failovers");
    assertEquals(Set.of(), clients.missing());
    assertEquals(List.of(), clients.processedTwice());
  }

  static void killLeaders(Tool tool, SqsClients clients, int times, Duration minPause)
      throws Exception {
    try {
      waitFor("all SDKs send").until(clients::haveAllSent);
      for (int kill = 1; kill <= times; kill++) {
        long begun = System.nanoTime();
        int before = clients.sentCount();
        waitFor("100 messages before kill " + kill)
            .until(() ->
                clients.sentCount() > before + 100
                    && System.nanoTime() - begun > minPause.toNanos());
        tool.run("kill-leader").done();
        tool.run("start all").done();
      }
      // Longer than the visibility timeout, for messages whose response was lost.
      clients.finish(Duration.ofMinutes(2));
      System.out.println(times + " leaders killed under SQS clients; " + clients.summary());
    } finally {
      clients.stop();
    }
  }
}
