package io.mq.ctl.e2e;

import static io.mq.ctl.e2e.Schedules.PATIENT_RUN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.chaos.events.FaultOutcome;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueDoesNotExistException;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageRequest;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchResponse;
import software.amazon.awssdk.services.sqs.model.SendMessageResponse;

/** Unmodified AWS SDKs at the one address that all nodes share. */
@Timeout(600)
class SqsIT extends SqsFixture {

  private List<Message> receive(String queue) {
    return sqs.receiveMessage(receive ->
            receive
                .queueUrl(queue)
                .maxNumberOfMessages(10)
                .waitTimeSeconds(5)
                .messageAttributeNames("All"))
        .messages();
  }

  @Test
  void the_sdk_for_java_sends_receives_extends_deletes_and_gets_dead_letters() {
    String dead = create("dead", Map.of());
    String policy =
        "{\"deadLetterTargetArn\":\"arn:aws:sqs:us-east-1:000000000000:dead\","
            + "\"maxReceiveCount\":2}";
    String orders = create("orders", Map.of(QueueAttributeName.REDRIVE_POLICY, policy));
    assertEquals(endpoint + "/000000000000/orders", orders);

    Map<String, MessageAttributeValue> attributes = new HashMap<>();
    attributes.put(
        "City", MessageAttributeValue.builder().dataType("String").stringValue("Ulm").build());
    attributes.put(
        "Size", MessageAttributeValue.builder().dataType("Number").stringValue("3").build());
    attributes.put(
        "Key",
        MessageAttributeValue.builder()
            .dataType("Binary")
            .binaryValue(SdkBytes.fromByteArray(new byte[] {0, -1}))
            .build());
    SendMessageResponse sent =
        sqs.sendMessage(
            message -> message.queueUrl(orders).messageBody("ü 😀").messageAttributes(attributes));
    Message first = receive(orders).getFirst();
    assertEquals("ü 😀", first.body());
    assertEquals(attributes, first.messageAttributes());
    assertEquals(sent.messageId(), first.messageId());

    sqs.changeMessageVisibility(change ->
        change.queueUrl(orders).receiptHandle(first.receiptHandle()).visibilityTimeout(0));
    Message again = receive(orders).getFirst();
    assertEquals(sent.messageId(), again.messageId());
    sqs.changeMessageVisibility(change ->
        change.queueUrl(orders).receiptHandle(again.receiptHandle()).visibilityTimeout(0));
    assertEquals(List.of(), sqs.receiveMessage(receive -> receive.queueUrl(orders)).messages());
    Message letter = receive(dead).getFirst();
    assertEquals(sent.messageId(), letter.messageId());
    sqs.deleteMessage(delete -> delete.queueUrl(dead).receiptHandle(letter.receiptHandle()));

    List<SendMessageBatchRequestEntry> entries =
        List.of(
            SendMessageBatchRequestEntry.builder().id("a").messageBody("one").build(),
            SendMessageBatchRequestEntry.builder()
                .id("b")
                .messageBody("two")
                .delaySeconds(901)
                .build());
    SendMessageBatchResponse batch =
        sqs.sendMessageBatch(send -> send.queueUrl(orders).entries(entries));
    assertEquals("a", batch.successful().getFirst().id());
    assertEquals("InvalidParameterValue", batch.failed().getFirst().code());
    sqs.purgeQueue(purge -> purge.queueUrl(orders));
    assertThrows(
        QueueDoesNotExistException.class, () -> sqs.getQueueUrl(get -> get.queueName("none")));
  }

  @Test
  void given_a_new_leader_then_a_retried_receive_gets_the_same_messages() throws Exception {
    String orders = create("orders.fifo", Map.of(QueueAttributeName.FIFO_QUEUE, "true"));
    sqs.sendMessage(send ->
        send.queueUrl(orders).messageBody("a").messageGroupId("g").messageDeduplicationId("1"));
    ReceiveMessageRequest receive =
        ReceiveMessageRequest.builder()
            .queueUrl(orders)
            .receiveRequestAttemptId("first")
            .visibilityTimeout(300) // The restart may outlast the default.
            .build();
    Message first = sqs.receiveMessage(receive).messages().getFirst();

    mqctl.run("kill-leader").done();
    mqctl.run("start all").done();

    assertEquals(List.of(first), sqs.receiveMessage(receive).messages());
  }

  @Test
  void chaos_runs_judge_the_cluster_through_an_sdk(@TempDir Path runs) throws Exception {
    RequiredProgram.requirePythonModule("boto3");
    // Each kill waits until the cluster serves. At fixed times, kills can keep the nodes of a busy
    // machine restarting for the whole run, which then has too few operations for a verdict.
    Path schedule =
        Files.writeString(
            runs.resolve("schedule.yaml"),
            """
            duration: 5m
            linger: 3s
            faults:
              - {after: 3s, kind: kill, nodes: leader, for: 1s}
              - {after: 3s, kind: kill, nodes: majority, for: 1s}
              - {after: 3s, kind: kill, nodes: follower, for: 1s}
            """);
    Tool.Ended run =
        mqctl.run(
            PATIENT_RUN
                + "--workload sqs -c 3 --minimum 20 --schedule %s --runs %s"
                    .formatted(schedule, runs));

    LiveRun.ok(run, runs).hasSeen(FaultOutcome.class, it -> it.problem().isEmpty());
    assertTrue(run.out().contains("all linearizable"), "no checker has judged it: " + run);
    assertEquals(
        "[]",
        mqctl.run("topic list -o json --timeout 1m").done(),
        "the queues of the run are deleted");
  }

  @Test
  void boto3_speaks_the_query_protocol_with_the_same_results() throws Exception {
    RequiredProgram.requirePythonModule("/usr/bin/python3", "boto3");
    Path script = SCRIPTS.resolve("sqs.py");
    Process python =
        // Debian's Python has Debian's boto3, which still speaks the query protocol.
        new ProcessBuilder("/usr/bin/python3", script.toString(), endpoint)
            .redirectErrorStream(true)
            .start();
    String output = new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(python.waitFor(10, TimeUnit.SECONDS));
    assertEquals("done", output.strip());
  }

  @Test
  void given_the_leader_killed_four_times_then_no_sdk_loses_or_repeats_a_message()
      throws Exception {
    assertKillsGoUnnoticed(sdks(sqs, endpoint), 4, Duration.ZERO);
  }

  @Test
  void given_the_leader_killed_four_times_then_groups_stay_in_order() throws Exception {
    String orders = create("orders.fifo", Map.of(QueueAttributeName.FIFO_QUEUE, "true"));
    SqsClients clients = new SqsClients(sqs, orders, null);
    clients.start(4);
    assertKillsGoUnnoticed(clients, 4, Duration.ZERO);
    assertEquals(Set.of(), clients.outOfOrder());
  }
}
