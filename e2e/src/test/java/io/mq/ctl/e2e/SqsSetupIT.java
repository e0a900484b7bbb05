package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.cluster.host.FreePorts;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.PurgeQueueInProgressException;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

/** A cluster from a file, used as a developer would: at a fixed port, with an SDK and with curl. */
@Timeout(900)
class SqsSetupIT {
  private static Tool mqctl;
  private static Path file;
  private static String endpoint;
  private static SqsClient sqs;

  @BeforeAll
  static void start() throws Exception {
    mqctl = new Tool();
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

  private static String shell(String script) throws Exception {
    RequiredProgram.find("curl");
    return mqctl.runProgram(Path.of("/bin/sh"), "-ec", script).done();
  }

  /** The key for SQS closes the other routes too, so there curl sends the admin token. */
  private static String shellAsAdmin(String script) throws Exception {
    return shell(
        "curl() { command curl -H 'Authorization: Bearer %s' \"$@\" --location-trusted; }\n"
                .formatted(mqctl.written("default").text("adminToken"))
            + script);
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

  @Test
  @Tag("soak")
  @Tag("idle")
  void given_the_leader_paused_for_twenty_seconds_then_a_client_is_served_within_three() {
    String queue = sqs.createQueue(create -> create.queueName("paused")).queueUrl();
    AtomicBoolean stop = new AtomicBoolean();
    CompletableFuture<Long> longestGap =
        CompletableFuture.supplyAsync(
            () -> {
              long longest = 0;
              while (!stop.get()) {
                long start = System.nanoTime();
                sqs.sendMessage(send -> send.queueUrl(queue).messageBody("m"));
                longest =
                    Math.max(longest, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
              }
              return longest;
            },
            after(0));
    CompletableFuture.runAsync(() -> mqctl.run("pause leader").done(), after(2)).join();
    CompletableFuture.runAsync(() -> stop.set(true), after(20)).join();
    mqctl.run("resume all").done();

    System.out.println("longest send while the leader was paused: " + longestGap.join() + " ms");
    assertTrue(longestGap.join() < 3_000, longestGap.join() + " ms");
  }

  private static Executor after(long seconds) {
    return CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS, Thread::startVirtualThread);
  }

  @Test
  @Tag("soak")
  @Tag("idle")
  void batches_at_full_speed_never_block_another_topic() throws Exception {
    String queue = sqs.createQueue(create -> create.queueName("busy")).queueUrl();
    List<SendMessageBatchRequestEntry> batch =
        IntStream.range(0, 10)
            .mapToObj(
                i -> SendMessageBatchRequestEntry.builder().id("" + i).messageBody("m").build())
            .toList();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("sqs.seconds", 300));
    AtomicLong sent = new AtomicLong();
    List<CompletableFuture<Void>> clients = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      clients.add(
          repeat(
              end,
              () ->
                  sent.addAndGet(
                      sqs.sendMessageBatch(send -> send.queueUrl(queue).entries(batch))
                          .successful()
                          .size())));
      clients.add(repeat(end, () -> consume(queue)));
      clients.add(repeat(end, () -> consume(queue)));
    }
    // Without retries, which would hide a refusal.
    String put =
        "curl -sL -w %{http_code} -H Content-Type:text/plain -d probe "
            + endpoint
            + "/v1/topics/declared/messages";
    while (System.nanoTime() - end < 0) {
      String answer = shellAsAdmin(put + "; sleep 0.2");
      assertTrue(!answer.contains("QUEUES_FULL") && answer.matches(".*(201|50[34])"), answer);
    }

    clients.forEach(CompletableFuture::join);
    System.out.println(sent + " messages sent in batches");
  }

  private static CompletableFuture<Void> repeat(long endNanos, Runnable step) {
    return CompletableFuture.runAsync(
        () -> {
          while (System.nanoTime() - endNanos < 0) {
            step.run();
          }
        },
        after(0));
  }

  private static void consume(String queue) {
    List<DeleteMessageBatchRequestEntry> received =
        sqs
            .receiveMessage(
                receive -> receive.queueUrl(queue).maxNumberOfMessages(10).waitTimeSeconds(1))
            .messages()
            .stream()
            .map(message ->
                DeleteMessageBatchRequestEntry.builder()
                    .id(message.messageId())
                    .receiptHandle(message.receiptHandle())
                    .build())
            .toList();
    if (!received.isEmpty()) {
      sqs.deleteMessageBatch(delete -> delete.queueUrl(queue).entries(received));
    }
  }
}
