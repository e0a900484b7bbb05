package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.PurgeQueueInProgressException;

/** A cluster from a file, used as a developer would: at a fixed port, with an SDK and with curl. */
@Timeout(900)
class SqsSetupIT extends SqsSetupFixture {

  @BeforeAll
  static void start() throws Exception {
    start(Tool.embedded());
  }

  @Test
  void a_restarted_node_has_the_topics_names_and_credentials_of_the_file() throws Exception {
    mqctl.run("kill n1").done();
    mqctl.run("start n1").done();

    assertEquals(
        "60",
        sqs.getQueueAttributes(get -> get.queueUrl("declared").attributeNamesWithStrings("All"))
            .attributesAsStrings()
            .get("VisibilityTimeout"));
    assertEquals(
        endpoint + "/000000000000/jobs.fifo",
        sqs.getQueueUrl(get -> get.queueName("jobs.fifo")).queueUrl());
    String unsigned =
        shell(
            "curl -s -H 'Host: sqs.example.com' "
                + mqctl.clientUrls("default").getFirst()
                + "/?Action=ListQueues");
    assertTrue(unsigned.contains("AccessDenied"), unsigned);
    String other = shell("curl -s " + mqctl.clientUrls("default").getFirst() + "/v1/topics");
    assertTrue(other.contains("UNAUTHORIZED"), other);
  }

  @Test
  void a_topic_that_mqctl_creates_can_be_a_faithful_queue() {
    mqctl.run("topic create unkind --faithful-seed 7").done();
    sqs.purgeQueue(purge -> purge.queueUrl("unkind"));

    assertThrows(
        PurgeQueueInProgressException.class,
        () -> sqs.purgeQueue(purge -> purge.queueUrl("unkind")));
  }

  @Test
  void a_node_on_all_addresses_names_the_called_host_and_keeps_the_variables_of_its_first_start()
      throws Exception {
    Path open =
        Files.writeString(mqctl.state().resolve("open.yaml"), "{name: open, nodes: [ip: 0.0.0.0]}");
    shell("MQ_SQS_CREDENTIALS=any:secret '%s' cluster up -f %s".formatted(mqctl.launcher(), open));
    mqctl.run("--cluster open kill n1").done();
    mqctl.run("--cluster open start n1").done();
    String url = "http://localhost:" + URI.create(mqctl.clientUrls("open").getFirst()).getPort();

    try (SqsClient signed = SqsClients.client(url)) {
      assertEquals(
          url + "/000000000000/q", signed.createQueue(create -> create.queueName("q")).queueUrl());
    }
    String status = shell("curl -si --aws-sigv4 aws:amz:any:sqs -u any:secret " + url + "/status");
    assertTrue(status.contains("Mq-Leader: " + url), status);
    mqctl.run("--cluster open cluster down").done();
  }

  @Test
  void a_second_cluster_cannot_take_the_same_shared_port() {
    Tool.Ended second = mqctl.run("cluster up --name second -f " + file);

    assertTrue(second.status() != 0 && second.err().contains("is in use"), second.toString());
  }
}
