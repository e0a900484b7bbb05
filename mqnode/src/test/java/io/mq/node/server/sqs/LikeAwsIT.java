package io.mq.node.server.sqs;

import static io.mq.node.Waits.waitFor;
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
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rules of AWS's guide and service model, for queues from any API. JSON has ' in place of ". */
@Timeout(180)
final class LikeAwsIT {
  private static final String ARN = "arn:aws:sqs:eu-west-1:123456789012:";
  private static final String[] JSON = {"Content-Type", "application/json"};

  private final QueueReplica replica = new QueueReplica(Formats.NEWEST);
  private SqsApi sqs;
  private ClientApi api;
  private HttpCaller http;

  @BeforeEach
  void start() throws IOException {
    sqs = new SqsApi(FakeReplica.alone(30_000));
    api =
        new ClientApi(
            ListeningPort.bind("127.0.0.1", 0),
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

  private JsonObject call(String operation, String json, String... headers) throws Exception {
    String[] all =
        Stream.concat(Stream.of("X-Amz-Target", "AmazonSQS." + operation), Stream.of(headers))
            .toArray(String[]::new);
    return Json.parse(http.call("POST", "/", json.replace('\'', '"'), all).body());
  }

  /** Returns the type of the error, or an empty text after success. */
  private String error(String operation, String json, String... headers) throws Exception {
    return call(operation, json, headers).text("__type", "").replace("com.amazonaws.sqs#", "");
  }

  private void done(String operation, String json, String... headers) throws Exception {
    assertEquals("", error(operation, json, headers));
  }

  private void send(String queue, String body) throws Exception {
    done("SendMessage", "{'QueueUrl':'%s','MessageBody':'%s'}".formatted(queue, body));
  }

  private List<JsonObject> receive(String queue) throws Exception {
    return call(
            "ReceiveMessage",
            "{'QueueUrl':'%s','MaxNumberOfMessages':10,'AttributeNames':['All']}".formatted(queue))
        .objects("Messages");
  }

  private List<String> bodies(String queue) throws Exception {
    return receive(queue).stream().map(message -> message.text("Body", "")).toList();
  }

  private String createWithDeadLetters() throws Exception {
    String policy = "{ \"maxReceiveCount\": \"1\", \"deadLetterTargetArn\": \"" + ARN + "dead\" }";
    done("CreateQueue", "{'QueueName':'dead'}");
    done(
        "CreateQueue",
        "{'QueueName':'q','Attributes':{'RedrivePolicy':%s}}".formatted(Json.write(policy)));
    return policy;
  }

  @Test
  void a_redrive_policy_without_a_count_allows_ten_receives() throws Exception {
    String policy = Json.write(Json.object("deadLetterTargetArn", ARN + "dead"));
    done("CreateQueue", "{'QueueName':'dead'}");
    done(
        "CreateQueue",
        "{'QueueName':'q','Attributes':{'RedrivePolicy':%s}}".formatted(Json.write(policy)));

    String topic = http.call("GET", "/v1/topics/q", null).body();
    assertEquals(10L, Json.parse(topic).object("settings").fields().get("maxDeliveries"));
  }

  @Test
  void a_message_that_is_no_text_stays_and_is_no_dead_letter() throws Exception {
    createWithDeadLetters();
    http.call("POST", "/v1/topics/q/messages", "{\"messagesBase64\":[\"/w==\"]}", JSON);
    send("q", "a");
    send("q", "b");

    assertEquals(
        "{\"success\":true,\"message\":\"a\"}", http.call("GET", "/message/q", null).body());
    assertEquals(List.of("b"), bodies("q"));
    assertEquals(List.of(), bodies("q"));
    assertEquals(404, http.call("GET", "/message/q", null).statusCode());
    assertEquals(1, Json.parse(http.call("GET", "/v1/topics/q", null).body()).number("binary"));
    assertEquals("/w==", leaseOverV1("q").text("messageBase64"));
  }

  @Test
  void a_text_that_xml_forbids_stays_and_has_used_up_no_receive() throws Exception {
    createWithDeadLetters();
    http.call(
        "POST", "/v1/topics/q/messages", "{\"messages\":[\"\\u0001\",\"\\u0002\",\"a\"]}", JSON);

    JsonObject inJson = call("ReceiveMessage", "{'QueueUrl':'q'}").objects("Messages").getFirst();
    String inXml = http.call("GET", "/?Action=ReceiveMessage&QueueUrl=q", null).body();

    assertEquals("\u0001", inJson.text("Body"));
    assertTrue(inXml.contains("<Body>a</Body>"), inXml);
    JsonObject left = leaseOverV1("q");
    assertEquals("\u0002", left.text("message"));
    assertEquals(1, left.number("attempt"));
  }

  @Test
  void in_a_fifo_queue_no_message_overtakes_one_that_xml_forbids() throws Exception {
    done("CreateQueue", "{'QueueName':'q.fifo','Attributes':{'FifoQueue':'true'}}");
    String messages =
        "{'messages':[{'message':'\\u0001'},{'message':'behind'},{'message':'other','group':'g'}]}";
    var put = http.call("POST", "/v1/topics/q.fifo/messages", messages.replace('\'', '"'), JSON);
    assertEquals(201, put.statusCode(), put.body());

    String receive = "/?Action=ReceiveMessage&QueueUrl=q.fifo&MaxNumberOfMessages=10";
    String inXml = http.call("GET", receive, null).body();

    assertTrue(inXml.contains("<Body>other</Body>") && !inXml.contains("behind"), inXml);
    http.call("POST", "/v1/topics/q.fifo/messages/take", null);
    assertEquals(1, leaseOverV1("q.fifo").number("attempt"));
  }

  private JsonObject leaseOverV1(String topic) throws Exception {
    String leased = http.call("POST", "/v1/topics/" + topic + "/messages/lease", null).body();
    return Json.parse(leased).objects("messages").getFirst();
  }

  @Test
  void a_browser_cannot_call_an_operation_with_get() throws Exception {
    String create = "/?Action=CreateQueue&QueueName=q";

    assertEquals(
        403, http.call("GET", create, null, "User-Agent", "Mozilla/5.0 Gecko").statusCode());
    assertEquals(404, http.call("GET", "/v1/topics/q", null).statusCode());
  }

  @Test
  void a_queue_is_found_under_any_prefix_but_other_paths_stay_unknown() throws Exception {
    assertEquals(200, http.call("GET", "/?Action=CreateQueue&QueueName=q", null).statusCode());
    for (String path : List.of("/q", "/queue/q", "/123456789012/q/", "/sqs/eu-west-1/1/q")) {
      assertEquals(
          200, http.call("POST", path, "Action=SendMessage&MessageBody=m").statusCode(), path);
    }
    assertEquals(4, receive("https://sqs.eu-west-1.amazonaws.com/123456789012/q").size());
    for (String path : List.of("/", "/nothing", "/v1/q?Action=ListQueues")) {
      assertEquals(
          Optional.of("NOT_FOUND"),
          http.call("GET", path, null).headers().firstValue("Mq-Error"),
          path);
    }
  }

  @Test
  void attributes_read_back_as_they_were_set_with_the_region_of_the_caller() throws Exception {
    String policy = createWithDeadLetters();

    JsonObject attributes =
        call(
                "GetQueueAttributes",
                "{'QueueUrl':'q','AttributeNames':['All']}",
                "Authorization",
                "AWS4-HMAC-SHA256 Credential=a/20260101/cn-north-1/sqs/aws4_request")
            .object("Attributes");

    assertEquals(policy, attributes.text("RedrivePolicy"));
    assertEquals("arn:aws-cn:sqs:cn-north-1:000000000000:q", attributes.text("QueueArn"));
  }

  @Test
  void invalid_attributes_are_refused() throws Exception {
    done("CreateQueue", "{'QueueName':'q.fifo','Attributes':{'FifoQueue':'true'}}");
    for (String attribute :
        List.of(
            "'Policy':'[]'",
            "'RedriveAllowPolicy':'{}'",
            "'DeduplicationScope':'Queue'",
            "'FifoThroughputLimit':'perMessageGroupId'",
            "'KmsDataKeyReusePeriodSeconds':'86401'",
            "'SqsManagedSseEnabled':'1'")) {
      assertEquals(
          "InvalidAttributeValue",
          error("SetQueueAttributes", "{'QueueUrl':'q.fifo','Attributes':{" + attribute + "}}"),
          attribute);
    }
    done("CreateQueue", "{'QueueName':'q'}");
    assertEquals(
        "InvalidParameterValueException",
        error(
            "AddPermission",
            "{'QueueUrl':'q','Label':'l','AWSAccountIds':['1'],'Actions':['SendMessages']}"));
    String send =
        "{'QueueUrl':'q','MessageBody':'m','MessageAttributes':{'%s':{'DataType':'Number','StringValue':'%s'}}}";
    done("SendMessage", send.formatted("a.b", "9".repeat(38)));
    for (String wrong :
        List.of(
            send.formatted("a..b", "1"),
            send.formatted("a", "9".repeat(39)),
            send.formatted("a", "1e127"))) {
      assertEquals("InvalidParameterValueException", error("SendMessage", wrong), wrong);
    }
  }

  @Test
  void topics_of_another_api_keep_the_promises_of_queues() throws Exception {
    http.call("PUT", "/v1/topics/made.fifo", null);
    http.call("PUT", "/v1/topics/made", null);
    for (String id : List.of("a", "b", "a")) {
      done(
          "SendMessage",
          "{'QueueUrl':'made.fifo','MessageBody':'%s','MessageGroupId':'g','MessageDeduplicationId':'%s'}"
              .formatted(id, id));
      done(
          "SendMessage",
          "{'QueueUrl':'made','MessageBody':'%s'}".formatted(id),
          "aws-sdk-invocation-id",
          id);
    }

    assertEquals(List.of("a", "b"), bodies("made"));
    assertEquals(1, call("ReceiveMessage", "{'QueueUrl':'made.fifo'}").objects("Messages").size());
    assertEquals(List.of(), bodies("made.fifo"), "the group is held back");
    replica.pass(30_000);
    assertEquals(List.of("a", "b"), bodies("made.fifo"));
  }

  @Test
  void a_fifo_topic_of_another_api_is_ordered_before_its_first_dead_letter_arrives()
      throws Exception {
    http.call("PUT", "/v1/topics/dead.fifo", null);
    http.call(
        "PUT", "/v1/topics/q.fifo", "{\"deadLetterTopic\":\"dead.fifo\",\"maxDeliveries\":1}");
    for (String id : List.of("a", "b")) {
      done(
          "SendMessage",
          "{'QueueUrl':'q.fifo','MessageBody':'m','MessageGroupId':'g','MessageDeduplicationId':'%s'}"
              .formatted(id));
    }
    receive("q.fifo");
    replica.pass(30_000);
    receive("q.fifo");

    assertEquals(1, call("ReceiveMessage", "{'QueueUrl':'dead.fifo'}").objects("Messages").size());
    assertEquals(List.of(), bodies("dead.fifo"), "the group is held back");
  }

  @Test
  void a_receive_that_has_waited_at_another_leader_waits_only_for_the_rest() throws Exception {
    done("CreateQueue", "{'QueueName':'q'}");

    done("ReceiveMessage", "{'QueueUrl':'q','WaitTimeSeconds':20}", "Mq-Forwarded", "15000");

    assertEquals(5_000, replica.lastWaitMillis());
  }

  @Test
  void a_filled_topic_without_order_does_not_claim_to_be_fifo() throws Exception {
    http.call("PUT", "/v1/topics/made.fifo", null);
    http.call("POST", "/v1/topics/made.fifo/messages", "m");

    assertEquals(
        Map.of(),
        call("GetQueueAttributes", "{'QueueUrl':'made.fifo','AttributeNames':['FifoQueue']}")
            .fields());
    assertEquals(
        "UnsupportedOperation",
        error(
            "SendMessage",
            "{'QueueUrl':'made.fifo','MessageBody':'m','MessageGroupId':'g','MessageDeduplicationId':'1'}"));
    assertEquals(List.of("m"), bodies("made.fifo"));
  }

  @Test
  void requests_that_the_node_repeats_take_effect_and_are_answered_once() throws Exception {
    done("CreateQueue", "{'QueueName':'q'}");
    done("PurgeQueue", "{'QueueUrl':'q'}", Request.INVOCATION, "1");
    send("q", "later");
    done("PurgeQueue", "{'QueueUrl':'q'}", Request.INVOCATION, "1");
    assertEquals(List.of("later"), bodies("q"));

    replica.loseAnswers(1);
    done("AddPermission", "{'QueueUrl':'q','Label':'l','AWSAccountIds':['1'],'Actions':['*']}");
    replica.loseAnswers(1);
    done("DeleteQueue", "{'QueueUrl':'q'}");
    assertEquals("QueueDoesNotExist", error("DeleteQueue", "{'QueueUrl':'q'}"));
  }

  @Test
  void a_missing_queue_is_reported_in_the_words_of_aws_by_every_operation() throws Exception {
    for (String operation : List.of("DeleteQueue", "PurgeQueue", "ListQueueTags")) {
      assertEquals(
          "The specified queue does not exist.",
          call(operation, "{'QueueUrl':'none'}").text("message"),
          operation);
    }
  }

  @Test
  void the_first_receive_keeps_its_time_and_twelve_hours_count_from_the_receive() throws Exception {
    createWithDeadLetters();
    send("q", "m");
    replica.pass(5_000);
    JsonObject first = receive("q").getFirst();
    long sent = Long.parseLong(first.object("Attributes").text("SentTimestamp"));
    replica.pass(20_000);
    String change =
        "{'QueueUrl':'q','ReceiptHandle':'"
            + first.text("ReceiptHandle")
            + "','VisibilityTimeout':%d}";
    assertEquals(
        "InvalidParameterValueException",
        error("ChangeMessageVisibility", change.formatted(43_181)));
    done("ChangeMessageVisibility", change.formatted(43_180));
    done("ChangeMessageVisibility", change.formatted(0));
    receive("q");

    JsonObject dead = receive("dead").getFirst().object("Attributes");
    assertEquals("" + sent, dead.text("SentTimestamp"));
    assertEquals("" + (sent + 5_000), dead.text("ApproximateFirstReceiveTimestamp"));
    assertEquals(
        "InvalidParameterValueException", error("ChangeMessageVisibility", change.formatted(1)));
  }

  private JsonObject lastTask() throws Exception {
    return call("ListMessageMoveTasks", "{'SourceArn':'" + ARN + "dead'}")
        .objects("Results")
        .getFirst();
  }

  @Test
  void a_move_task_moves_everything_but_only_from_a_dead_letter_queue() throws Exception {
    createWithDeadLetters();
    send("dead", "parked");
    String move = "{'SourceArn':'" + ARN + "%s','DestinationArn':'" + ARN + "%s'}";
    assertEquals(
        "InvalidParameterValueException",
        error("StartMessageMoveTask", move.formatted("q", "dead")));

    done("StartMessageMoveTask", "{'SourceArn':'" + ARN + "dead'}");
    waitFor("the end of the task")
        .until(() -> lastTask().text("FailureReason", "").equals("CouldNotDetermineMessageSource"));
    done("StartMessageMoveTask", move.formatted("dead", "q"));
    waitFor("the end of the task").until(() -> lastTask().text("Status").equals("COMPLETED"));

    assertEquals(List.of("parked"), bodies("q"));
    assertEquals(
        2,
        call("ListMessageMoveTasks", "{'SourceArn':'" + ARN + "dead','MaxResults':10}")
            .objects("Results")
            .size());
  }

  @Test
  void a_task_waits_for_messages_in_flight_survives_its_leader_and_can_be_cancelled()
      throws Exception {
    createWithDeadLetters();
    send("dead", "m");
    receive("dead");
    String move =
        "{'SourceArn':'%sdead','DestinationArn':'%sq','MaxNumberOfMessagesPerSecond':1}"
            .formatted(ARN, ARN);
    String handle = call("StartMessageMoveTask", move).text("TaskHandle");
    assertEquals("InvalidParameterValueException", error("StartMessageMoveTask", move));
    done("CancelMessageMoveTask", "{'TaskHandle':'" + handle + "'}");
    assertEquals("CANCELLED", lastTask().text("Status"));

    done("StartMessageMoveTask", move);
    stop();
    start();
    replica.pass(30_000);
    waitFor("the end of the task").until(() -> lastTask().text("Status").equals("COMPLETED"));
    assertEquals(List.of("m"), bodies("q"));
  }

  @Test
  void a_faithful_queue_has_the_waits_of_aws() throws Exception {
    String create = "{'QueueName':'q','tags':{'mq-faithful-seed':'7'}}";
    done("CreateQueue", create);
    done("PurgeQueue", "{'QueueUrl':'q'}");
    assertEquals("PurgeQueueInProgress", error("PurgeQueue", "{'QueueUrl':'q'}"));
    done("DeleteQueue", "{'QueueUrl':'q'}");
    assertEquals("QueueDeletedRecently", error("CreateQueue", create));
    replica.pass(60_000);
    done("CreateQueue", create);
  }

  @Test
  void required_fields_are_present_when_they_are_empty() throws Exception {
    done("CreateQueue", "{'QueueName':'q'}");

    assertEquals(
        List.of(),
        call("ListDeadLetterSourceQueues", "{'QueueUrl':'q'}").fields().get("queueUrls"));
    assertEquals(
        List.of(),
        call("SendMessageBatch", "{'QueueUrl':'q','Entries':[{'Id':'1','MessageBody':'m'}]}")
            .fields()
            .get("Failed"));
  }

  @Test
  void every_api_names_the_subscriber_that_blocks_its_source() throws Exception {
    http.call("PUT", "/v1/topics/news", "{\"maxMessages\":2}");
    http.call("PUT", "/v1/topics/large", "{\"source\":\"news\",\"maxMessages\":9}");
    http.call("PUT", "/v1/topics/small", "{\"source\":\"news\",\"maxMessages\":1}");
    send("news", "first");

    for (String answer :
        List.of(
            http.answer("POST", "/v1/topics/news/messages", "m"),
            call("SendMessage", "{'QueueUrl':'news','MessageBody':'m'}").text("message"))) {
      assertTrue(answer.contains("the subscriber small has reached its limit"), answer);
    }
    String own = http.answer("POST", "/v1/topics/small/messages", "m");
    assertTrue(own.matches("507 .*the topic has reached its limit.*"), own);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "X-Forwarded-Proto: HTTPS, http                              | https://OWN",
        "Forwarded: for=192.0.2.1;Proto=https;host=\"mq:8443\", proto=http | https://mq:8443",
        "X-Forwarded-Host: mq&X-Forwarded-Proto: https&X-Forwarded-Port: 443 | https://mq",
        "X-Forwarded-Host: [::1]&X-Forwarded-Port: 81&X-Forwarded-Prefix: /sqs/ |"
            + " http://[::1]:81/sqs",
        "X-Forwarded-Port: 81                                        | http://OWN",
        "X-Forwarded-Proto: ftp&X-Forwarded-Host: a/b<               | http://OWN"
      })
  void behind_a_proxy_a_queue_has_the_url_that_the_client_called(String headers, String expected)
      throws Exception {
    String url = call("CreateQueue", "{'QueueName':'q'}", headers.split("&|: ")).text("QueueUrl");

    assertEquals(expected.replace("OWN", "127.0.0.1:" + api.port()) + "/000000000000/q", url);
  }
}
