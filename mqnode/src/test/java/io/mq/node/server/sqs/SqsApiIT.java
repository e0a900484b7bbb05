package io.mq.node.server.sqs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.ClientApi;
import io.mq.node.server.api.FakeReplica;
import io.mq.node.server.api.HttpCaller;
import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.http.ListeningPort;
import io.mq.node.server.http.RequestObserver;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.Formats;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests and responses in the form in which AWS SDKs exchange them with SQS. */
final class SqsApiIT {

  private QueueReplica replica = new QueueReplica(Formats.NEWEST);
  private SqsApi sqs;
  private ClientApi api;
  private HttpCaller http;

  @BeforeEach
  void start() throws Exception {
    ListeningPort port = ListeningPort.bind("127.0.0.1", 0);
    sqs = new SqsApi(FakeReplica.alone(1_000));
    api =
        new ClientApi(
            port,
            Set.of(),
            Authenticator.OPEN,
            replica,
            NodeLimits.DEFAULT,
            64 << 20,
            _ -> Optional.empty(),
            FakeReplica.alone(0),
            sqs::routes,
            RequestObserver.NONE,
            _ -> {});
    http = new HttpCaller(api.port());
  }

  @AfterEach
  void stop() {
    http.close();
    api.close();
    sqs.close();
  }

  private HttpResponse<String> call(String operation, String json, String... headers)
      throws Exception {
    List<String> all = new ArrayList<>(List.of(headers));
    all.addAll(List.of("X-Amz-Target", "AmazonSQS." + operation));
    all.addAll(List.of("Content-Type", "application/x-amz-json-1.0"));
    return http.call("POST", "/", json, all.toArray(String[]::new));
  }

  private JsonObject done(String operation, String json, String... headers) throws Exception {
    HttpResponse<String> response = call(operation, json, headers);
    assertEquals(200, response.statusCode(), response.body());
    return Json.parse(response.body());
  }

  private String query(String form) throws Exception {
    HttpResponse<String> response =
        http.call("POST", "/", form, "Content-Type", "application/x-www-form-urlencoded");
    return response
        .body()
        .replaceAll("<RequestId>[0-9a-f-]{36}</RequestId>", "<RequestId>ID</RequestId>");
  }

  private String create(String name, String attributes) throws Exception {
    String json = "{\"QueueName\":\"%s\",\"Attributes\":{%s}}".formatted(name, attributes);
    return done("CreateQueue", json).text("QueueUrl");
  }

  private List<JsonObject> receive(String queue) throws Exception {
    return done("ReceiveMessage", "{\"QueueUrl\":\"" + queue + "\",\"MaxNumberOfMessages\":10}")
        .objects("Messages");
  }

  @Test
  void urls_contain_the_host_to_which_the_client_sent_the_request() throws Exception {
    assertEquals("http://127.0.0.1:" + api.port() + "/000000000000/orders", create("orders", ""));
  }

  @Test
  void an_error_in_json_has_a_type_and_the_code_of_the_older_protocol() throws Exception {
    HttpResponse<String> response = call("GetQueueUrl", "{\"QueueName\":\"none\"}");

    assertEquals(400, response.statusCode());
    assertEquals(
        "{\"__type\":\"com.amazonaws.sqs#QueueDoesNotExist\","
            + "\"message\":\"The specified queue does not exist.\"}",
        response.body());
    assertEquals(
        "AWS.SimpleQueueService.NonExistentQueue;Sender",
        response.headers().firstValue("x-amzn-query-error").orElseThrow());
  }

  @Test
  void scripts_can_use_a_queue_with_get_requests() throws Exception {
    create("orders", "");
    String queue = "/000000000000/orders?Action=";

    http.call("GET", queue + "SendMessage&MessageBody=first%20order", "");
    assertEquals(405, http.call("HEAD", queue + "PurgeQueue", "").statusCode());

    String received = http.call("GET", queue + "ReceiveMessage", "").body();
    assertTrue(received.contains("<Body>first order</Body>"), received);
  }

  @Test
  void the_query_protocol_has_the_same_results_in_xml() throws Exception {
    String xmlns = " xmlns=\"http://queue.amazonaws.com/doc/2012-11-05/\"";
    String url = "http://127.0.0.1:" + api.port() + "/000000000000/orders";
    assertEquals(
        "<?xml version=\"1.0\"?><CreateQueueResponse"
            + xmlns
            + "><CreateQueueResult><QueueUrl>"
            + url
            + "</QueueUrl></CreateQueueResult><ResponseMetadata><RequestId>ID</RequestId>"
            + "</ResponseMetadata></CreateQueueResponse>",
        query(
            "Action=CreateQueue&QueueName=orders&Attribute.1.Name=DelaySeconds&Attribute.1.Value=0"
                + "&Tag.1.Key=team&Tag.1.Value=a%26b"));
    assertTrue(
        query("Action=ListQueueTags&QueueUrl=" + url)
            .contains("<Tag><Key>team</Key><Value>a&amp;b</Value></Tag>"));
    assertEquals(
        "<?xml version=\"1.0\"?><ErrorResponse"
            + xmlns
            + "><Error><Type>Sender</Type><Code>AWS.SimpleQueueService.NonExistentQueue</Code><Message>The"
            + " specified queue does not exist for this wsdl version.</Message><Detail/></Error>"
            + "<RequestId>ID</RequestId></ErrorResponse>",
        query("Action=GetQueueUrl&QueueName=none"));
    String sent =
        query(
            "Action=SendMessageBatch&QueueUrl="
                + url
                + "&SendMessageBatchRequestEntry.1.Id=a&SendMessageBatchRequestEntry.1.MessageBody=x"
                + "&SendMessageBatchRequestEntry.1.MessageAttribute.1.Name=City"
                + "&SendMessageBatchRequestEntry.1.MessageAttribute.1.Value.DataType=String"
                + "&SendMessageBatchRequestEntry.1.MessageAttribute.1.Value.StringValue=Ulm");
    assertTrue(sent.contains("<SendMessageBatchResultEntry><Id>a</Id>"), sent);
    String received = query("Action=ReceiveMessage&MessageAttributeName.1=All&QueueUrl=" + url);
    assertTrue(
        received.contains(
            "<MessageAttribute><Name>City</Name><Value><StringValue>Ulm</StringValue>"
                + "<DataType>String</DataType></Value></MessageAttribute>"),
        received);
  }

  @Test
  void an_empty_receive_omits_the_messages() throws Exception {
    String queue = create("orders", "");

    assertEquals("{}", call("ReceiveMessage", "{\"QueueUrl\":\"" + queue + "\"}").body());
    String xml = query("Action=ReceiveMessage&QueueUrl=" + queue);
    assertTrue(xml.contains("<ReceiveMessageResult/>"), xml);
  }

  @Test
  void a_receive_can_wait() throws Exception {
    String receive = "{\"QueueUrl\":\"%s\",\"WaitTimeSeconds\":1}".formatted(create("orders", ""));

    assertEquals("{}", call("ReceiveMessage", receive).body());
    done("SendMessage", "{\"QueueUrl\":\"orders\",\"MessageBody\":\"a\"}");
    assertEquals(1, done("ReceiveMessage", receive).objects("Messages").size());
  }

  @Test
  void a_message_without_a_group_fails_its_whole_batch() throws Exception {
    String queue = create("orders.fifo", "\"FifoQueue\":\"true\"");
    String grouped = "\"MessageGroupId\":\"g\",\"MessageDeduplicationId\":\"1\"";
    String entry = "{\"Id\":\"%s\",\"MessageBody\":\"a\"%s}";
    String batch = "{\"QueueUrl\":\"" + queue + "\",\"Entries\":[%s]}";

    HttpResponse<String> response =
        call(
            "SendMessageBatch",
            batch.formatted(entry.formatted("1", "," + grouped) + "," + entry.formatted("2", "")));
    assertEquals(400, response.statusCode());
    assertTrue(
        response.body().contains("The request must contain the parameter MessageGroupId."),
        response.body());
    assertEquals(List.of(), receive(queue));
    assertTrue(
        call("SendMessageBatch", batch.formatted(""))
            .body()
            .contains("at least one SendMessageBatchRequestEntry in the request"));
  }

  @Test
  void the_messages_of_a_batch_may_have_one_mebibyte_together() throws Exception {
    String queue = create("orders", "");
    String batch =
        "{\"QueueUrl\":\"%s\",\"Entries\":[{\"Id\":\"1\",\"MessageBody\":\"%s\"},"
            + "{\"Id\":\"2\",\"MessageBody\":\"%s\"}]}";
    String half = "a".repeat(512 << 10);

    assertEquals(200, call("SendMessageBatch", batch.formatted(queue, half, half)).statusCode());
    HttpResponse<String> larger =
        call("SendMessageBatch", batch.formatted(queue, half, half + "a"));
    assertTrue(larger.body().contains("You have sent 1048577 bytes."), larger.body());
    HttpResponse<String> longOne =
        call("SendMessageBatch", batch.formatted(queue, half + half, "a"));
    assertTrue(longOne.body().contains("You have sent 1048577 bytes."), longOne.body());
  }

  @Test
  void a_batch_fails_only_for_messages_longer_than_the_queue_allows() throws Exception {
    String queue = create("orders", "\"MaximumMessageSize\":\"1024\"");

    JsonObject sent =
        done(
            "SendMessageBatch",
            "{\"QueueUrl\":\"%s\",\"Entries\":[{\"Id\":\"1\",\"MessageBody\":\"%s\"},"
                    .formatted(queue, "a".repeat(1025))
                + "{\"Id\":\"2\",\"MessageBody\":\"a\"}]}");

    assertEquals("1", sent.objects("Failed").getFirst().text("Id"));
    assertEquals("2", sent.objects("Successful").getFirst().text("Id"));
    assertEquals(1, receive(queue).size());
  }

  @Test
  void without_a_visibility_timeout_a_message_can_be_received_again_at_once() throws Exception {
    String queue = create("orders", "\"VisibilityTimeout\":\"0\"");
    done("SendMessage", "{\"QueueUrl\":\"" + queue + "\",\"MessageBody\":\"a\"}");

    assertEquals(1, receive(queue).size());
    String handle = receive(queue).getFirst().text("ReceiptHandle");
    done(
        "DeleteMessage", "{\"QueueUrl\":\"%s\",\"ReceiptHandle\":\"%s\"}".formatted(queue, handle));
    assertEquals(List.of(), receive(queue));
  }

  @Test
  void a_fifo_queue_delivers_group_by_group() throws Exception {
    String queue = create("jobs.fifo", "\"FifoQueue\":\"True\"");
    send(queue, "a1", "a", "1");
    send(queue, "b1", "b", "2");
    send(queue, "a2", "a", "3");

    assertEquals(
        List.of("a1", "a2", "b1"),
        receive(queue).stream().map(message -> message.text("Body", "")).toList());
  }

  @Test
  void sequence_numbers_have_twenty_digits_without_leading_zeros() throws Exception {
    String queue = create("jobs.fifo", "\"FifoQueue\":\"true\"");
    String send =
        "{\"QueueUrl\":\"%s\",\"MessageBody\":\"a\",\"MessageGroupId\":\"g\",".formatted(queue);

    String first =
        done("SendMessage", send + "\"MessageDeduplicationId\":\"1\"}").text("SequenceNumber");
    String second =
        done("SendMessage", send + "\"MessageDeduplicationId\":\"2\"}").text("SequenceNumber");

    assertTrue(first.matches("[1-9][0-9]{19}"), first);
    assertTrue(second.compareTo(first) > 0, second);
  }

  /** The messages are those that AWS gives. */
  @Test
  void mistakes_are_refused_in_the_words_of_aws() throws Exception {
    String queue = create("orders", "");
    String send = "{\"QueueUrl\":\"" + queue + "\",\"MessageBody\":\"a\",";

    refused(
        "The name of a FIFO queue can only include alphanumeric characters, hyphens, or"
            + " underscores, must end with .fifo suffix and be 1 to 80 in length",
        "CreateQueue",
        "{\"QueueName\":\"jobs\",\"Attributes\":{\"FifoQueue\":\"true\"}}");
    refused(
        "Value  for parameter MessageGroupId is invalid. Reason: MessageGroupId can only include"
            + " alphanumeric and punctuation characters. 1 to 128 in length.",
        "SendMessage",
        send + "\"MessageGroupId\":\"\"}");
    refused(
        "Message (user) attribute 'color' must contain a non-empty value of type 'String'.",
        "SendMessage",
        send + "\"MessageAttributes\":{\"color\":{\"DataType\":\"String\",\"StringValue\":\"\"}}}");
    refused(
        "The message attribute name 'AWS.color' is invalid. Attribute name can contain A-Z, a-z,"
            + " 0-9, underscore (_), hyphen (-), and period (.) characters.",
        "SendMessage",
        send + "\"MessageAttributes\":{\"AWS.color\":{\"DataType\":\"String\"}}}");
    refused(
        "The message attribute 'color' contains characters that XML does not allow.",
        "SendMessage",
        send
            + "\"MessageAttributes\":{\"color\":{\"DataType\":\"String\","
            + "\"StringValue\":\"\\u0008\"}}}");
    refused(
        "Tag keys must be between 1 and 128 characters in length.",
        "UntagQueue",
        "{\"QueueUrl\":\"" + queue + "\",\"TagKeys\":[]}");
    String tags =
        IntStream.range(0, 51).mapToObj(i -> "\"" + i + "\":\"\"").collect(Collectors.joining(","));
    refused(
        "Too many tags added for queue orders.",
        "TagQueue",
        "{\"QueueUrl\":\"" + queue + "\",\"Tags\":{" + tags + "}}");
  }

  private void refused(String message, String operation, String json) throws Exception {
    HttpResponse<String> response = call(operation, json);
    assertEquals(400, response.statusCode(), response.body());
    assertEquals(message, Json.parse(response.body()).text("message"));
  }

  @Test
  void changed_attributes_apply_to_the_next_message() throws Exception {
    String queue = create("orders.fifo", "\"FifoQueue\":\"true\"");
    String send =
        "{\"QueueUrl\":\"%s\",\"MessageBody\":\"a\",\"MessageGroupId\":\"g\"}".formatted(queue);
    assertEquals(400, call("SendMessage", send).statusCode());

    done(
        "SetQueueAttributes",
        "{\"QueueUrl\":\"%s\",\"Attributes\":{\"ContentBasedDeduplication\":\"true\"}}"
            .formatted(queue));
    done("SendMessage", send);
  }

  @Test
  void permissions_are_statements_in_the_policy_of_a_queue() throws Exception {
    String queue = create("orders", "");
    String url = "{\"QueueUrl\":\"" + queue + "\"";
    String permission = ",\"AWSAccountIds\":[\"111111111111\"],\"Actions\":[\"%s\"]}";
    String one = url + ",\"Label\":\"one\"";
    done("AddPermission", one + permission.formatted("SendMessage"));
    query(
        "Action=AddPermission&Label=two&AWSAccountId.1=2&ActionName.1=*&QueueUrl="
            + URLEncoder.encode(queue, StandardCharsets.UTF_8));

    assertEquals(
        "{\"Version\":\"2008-10-17\","
            + "\"Id\":\"arn:aws:sqs:us-east-1:000000000000:orders/SQSDefaultPolicy\","
            + "\"Statement\":[{\"Sid\":\"one\",\"Effect\":\"Allow\","
            + "\"Principal\":{\"AWS\":\"arn:aws:iam::111111111111:root\"},"
            + "\"Action\":\"SQS:SendMessage\","
            + "\"Resource\":\"arn:aws:sqs:us-east-1:000000000000:orders\"},"
            + "{\"Sid\":\"two\",\"Effect\":\"Allow\","
            + "\"Principal\":{\"AWS\":\"arn:aws:iam::2:root\"},"
            + "\"Action\":\"SQS:*\","
            + "\"Resource\":\"arn:aws:sqs:us-east-1:000000000000:orders\"}]}",
        policy(url).text("Policy"));
    refused(
        "Value one for parameter Label is invalid. Reason: Already exists.",
        "AddPermission",
        one + permission.formatted("SendMessage"));

    done("RemovePermission", one + "}");
    done("RemovePermission", url + ",\"Label\":\"two\"}");
    assertEquals(Map.of(), policy(url).fields());
    refused(
        "Value one for parameter Label is invalid. Reason: can't find label.",
        "RemovePermission",
        one + "}");
  }

  @Test
  void a_permission_leaves_the_rest_of_a_policy_as_it_was() throws Exception {
    String policy = "{\"Version\":\"2012-10-17\",\"Statement\":[{\"Effect\":\"Deny\"}]}";
    String queue = create("orders", "\"Policy\":" + Json.write(policy));
    String url = "{\"QueueUrl\":\"" + queue + "\"";
    String label = url + ",\"Label\":\"one\"";

    done("AddPermission", label + ",\"AWSAccountIds\":[\"1\"],\"Actions\":[\"SendMessage\"]}");
    done("RemovePermission", label + "}");

    assertEquals(policy, policy(url).text("Policy"));
  }

  private JsonObject policy(String url) throws Exception {
    JsonObject answer = done("GetQueueAttributes", url + ",\"AttributeNames\":[\"Policy\"]}");
    return answer.has("Attributes") ? answer.object("Attributes") : answer;
  }

  @Test
  void a_repeated_send_stores_its_messages_once() throws Exception {
    String queue = create("orders", "");
    String send = "{\"QueueUrl\":\"" + queue + "\",\"MessageBody\":\"a\"}";

    replica.loseAnswers(2);
    String first = done("SendMessage", send, "amz-sdk-invocation-id", "1").text("MessageId");
    String repeated = done("SendMessage", send, "amz-sdk-invocation-id", "1").text("MessageId");
    String other = done("SendMessage", send, "amz-sdk-invocation-id", "2").text("MessageId");

    assertEquals(first, repeated);
    assertEquals(
        List.of(first, other),
        receive(queue).stream().map(message -> message.text("MessageId", "")).toList());
  }

  @Test
  void a_repeated_receive_gets_the_same_messages_until_they_are_deleted() throws Exception {
    String queue = create("orders.fifo", "\"FifoQueue\":\"true\"");
    send(queue, "a", "g", "1");
    send(queue, "b", "g", "2");
    String first = "{\"QueueUrl\":\"%s\",\"ReceiveRequestAttemptId\":\"1\"}".formatted(queue);

    JsonObject received = done("ReceiveMessage", first).objects("Messages").getFirst();
    replica.pass(20_000);
    assertEquals(List.of(received), done("ReceiveMessage", first).objects("Messages"));
    replica.pass(20_000);
    assertEquals(List.of(), receive(queue), "the visibility timeout has begun again");

    String handle = received.text("ReceiptHandle", "");
    done(
        "DeleteMessage", "{\"QueueUrl\":\"%s\",\"ReceiptHandle\":\"%s\"}".formatted(queue, handle));
    JsonObject next = done("ReceiveMessage", first).objects("Messages").getFirst();
    assertEquals("b", next.text("Body", ""));
  }

  @Test
  void messages_of_different_groups_are_duplicates_unless_the_scope_is_the_group()
      throws Exception {
    for (String scope : List.of("queue", "messageGroup")) {
      String queue =
          create(
              scope + ".fifo", "\"FifoQueue\":\"true\",\"DeduplicationScope\":\"" + scope + "\"");
      send(queue, "a", "g1", "1");
      send(queue, "b", "g2", "1");
      send(queue, "c", "g1", "1");

      List<JsonObject> received =
          done(
                  "ReceiveMessage",
                  "{\"QueueUrl\":\"%s\",\"MaxNumberOfMessages\":10,\"AttributeNames\":[\"All\"]}"
                      .formatted(queue))
              .objects("Messages");
      assertEquals(scope.equals("queue") ? 1 : 2, received.size());
      assertEquals("1", received.getLast().object("Attributes").text("MessageDeduplicationId", ""));
    }
  }

  private void send(String queue, String body, String group, String deduplicationId)
      throws Exception {
    done(
        "SendMessage",
        "{\"QueueUrl\":\"%s\",\"MessageBody\":\"%s\",\"MessageGroupId\":\"%s\",\"MessageDeduplicationId\":\"%s\"}"
            .formatted(queue, body, group, deduplicationId));
  }

  @Test
  void receipt_handles_of_a_deleted_queue_do_not_work_for_its_successor() throws Exception {
    String queue = create("orders", "");
    String send = "{\"QueueUrl\":\"" + queue + "\",\"MessageBody\":\"a\"}";
    done("SendMessage", send);
    String old = receive(queue).getFirst().text("ReceiptHandle");
    done("DeleteQueue", "{\"QueueUrl\":\"" + queue + "\"}");
    create("orders", "");
    done("SendMessage", send);
    assertEquals(1, receive(queue).size());

    done("DeleteMessage", "{\"QueueUrl\":\"%s\",\"ReceiptHandle\":\"%s\"}".formatted(queue, old));

    replica.pass(31_000);
    assertEquals(1, receive(queue).size());
  }

  @Test
  void only_standard_queues_accept_an_expired_receipt_handle() throws Exception {
    for (String name : List.of("orders", "orders.fifo")) {
      boolean isFifo = name.endsWith(".fifo");
      String queue = create(name, isFifo ? "\"FifoQueue\":\"true\"" : "");
      String more = isFifo ? ",\"MessageGroupId\":\"g\",\"MessageDeduplicationId\":\"1\"" : "";
      done("SendMessage", "{\"QueueUrl\":\"" + queue + "\",\"MessageBody\":\"a\"" + more + "}");
      String handle = receive(queue).getFirst().text("ReceiptHandle");
      replica.pass(31_000);

      String delete = "{\"QueueUrl\":\"%s\",\"ReceiptHandle\":\"%s\"}".formatted(queue, handle);
      assertEquals(isFifo ? 400 : 200, call("DeleteMessage", delete).statusCode());
      assertEquals(isFifo ? 1 : 0, receive(queue).size());
    }
  }

  @Test
  void given_a_lost_answer_then_a_receive_still_gets_its_message() throws Exception {
    String queue = create("orders", "");
    query("Action=SendMessage&MessageBody=a&QueueUrl=" + queue);
    replica.loseAnswers(1);

    assertEquals("a", receive(queue).getFirst().text("Body"));
  }

  @Test
  void given_nodes_that_are_not_upgraded_then_a_receive_works() throws Exception {
    stop();
    replica = new QueueReplica(Formats.LIKE_SQS);
    start();
    String queue = create("orders", "");
    query("Action=SendMessage&MessageBody=a&QueueUrl=" + queue);

    assertEquals("a", receive(queue).getFirst().text("Body"));
  }

  @Test
  void no_command_of_the_documentation_can_reach_the_real_aws() throws Exception {
    List<String> commands =
        Files.readAllLines(Path.of("../docs/queue/sqs.md")).stream()
            .filter(line -> line.matches("(\\$ )?aws .*"))
            .toList();

    assertTrue(commands.size() > 1, commands.toString());
    commands.forEach(
        command -> assertTrue(command.contains("--endpoint-url http://127.0.0.1:"), command));
  }

  @Test
  void the_documentation_names_all_operations() throws Exception {
    String page = Files.readString(Path.of("../docs/queue/sqs.md"));
    List<String> names = List.copyOf(new Operations(null, null, null, null).names());

    assertEquals(List.of(), names.stream().filter(n -> !page.contains("`" + n + "`")).toList());
    assertEquals(23, names.size());
  }
}
