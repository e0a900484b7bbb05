package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

/** How long an SDK waits for a paused leader, and what its load does to other topics. */
@Timeout(900)
class SqsSetupSoak extends SqsSetupFixture {

  @BeforeAll
  static void start() throws Exception {
    start(new Tool());
  }

  @Test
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

  /** The key for SQS closes the other routes too, so there curl sends the admin token. */
  private static String shellAsAdmin(String script) throws Exception {
    return shell(
        "curl() { command curl -H 'Authorization: Bearer %s' \"$@\" --location-trusted; }\n"
                .formatted(mqctl.written("default").text("adminToken"))
            + script);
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
