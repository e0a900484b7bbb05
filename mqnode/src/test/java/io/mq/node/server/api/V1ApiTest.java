package io.mq.node.server.api;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.AheadLeases;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.DeadLetter;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Refusal;
import io.mq.node.queue.command.StoredMessage;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class V1ApiTest {

  private static final String MESSAGES = "/v1/topics/a/messages";
  private static final String[] JSON = {"Content-Type", "application/json; charset=utf-8"};

  private ApiFixture node;

  @BeforeEach
  void start() throws Exception {
    node = new ApiFixture();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void topics_are_created_shown_listed_and_deleted() throws Exception {
    assertEquals("201 {\"topic\":\"a/b\"}", answer("PUT", "/v1/topics/a%2Fb", null));
    assertEquals(
        "200 {\"topic\":\"a/b\",\"ready\":0,\"leased\":0,\"delayed\":0,\"nextMessageId\":1,"
            + "\"bytes\":0,\"settings\":{}}",
        answer("GET", "/v1/topics/a%2Fb", null));
    assertEquals(
        "200 {\"topics\":[{\"topic\":\"a/b\",\"ready\":0,\"leased\":0,\"delayed\":0,"
            + "\"nextMessageId\":1,\"bytes\":0,\"settings\":{}}]}",
        answer("GET", "/v1/topics", null));
    assertEquals(409, node.http.call("PUT", "/v1/topics/a%2Fb", null).statusCode());
    assertEquals("204 ", answer("DELETE", "/v1/topics/a%2Fb", null));
    assertEquals(404, node.http.call("DELETE", "/v1/topics/a%2Fb", null).statusCode());
  }

  @Test
  void settings_are_given_at_creation_and_changed_one_by_one() throws Exception {
    answer("PUT", "/v1/topics/dead", null);
    answer(
        "PUT", "/v1/topics/a", "{\"delayMillis\":5000,\"attributes\":{\"x\":\"1\",\"y\":\"2\"}}");
    assertEquals(
        "200 {\"topic\":\"a\"}",
        answer(
            "PATCH",
            "/v1/topics/a",
            "{\"deadLetterTopic\":\"dead\",\"maxMessages\":9,\"dropsOldest\":true,"
                + "\"deduplication\":\"by_id\",\"attributes\":{\"x\":null,\"z\":\"3\"}}"));

    String topic = answer("GET", "/v1/topics/a", null);

    assertEquals(
        "{\"delayMillis\":5000,\"deadLetterTopic\":\"dead\",\"maxDeliveries\":5,\"maxMessages\":9,"
            + "\"dropsOldest\":true,\"deduplication\":\"by_id\",\"attributes\":{\"y\":\"2\","
            + "\"z\":\"3\"}}}",
        topic.substring(topic.indexOf("\"settings\":") + 11));
  }

  @Test
  void attributes_do_not_grow_without_bound() throws Exception {
    answer("PUT", "/v1/topics/a", null);
    String last = "200 ";
    for (int i = 0; i < 60 && last.startsWith("200 "); i++) {
      String attribute = "{\"attributes\":{\"" + i + "\":\"" + "x".repeat(1_500) + "\"}}";
      last = answer("PATCH", "/v1/topics/a", attribute);
    }

    assertTrue(last.startsWith("400 "), last);
    assertTrue(last.contains("may have 65536 characters together"), last);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{'delayMillis':-1} | delayMillis must be a whole number from 0 to 86400000; got -1",
        "{'ordered':'yes'} | ordered must be true or false",
        "{'deduplication':'on'} | deduplication must be off, by_id or by_content",
        "{'maxDeliveries':3} | maxDeliveries requires deadLetterTopic"
      })
  void a_wrong_setting_is_named(String settings, String detail) throws Exception {
    HttpResponse<String> refused =
        node.http.call("PUT", "/v1/topics/a", settings.replace('\'', '"'));

    assertEquals(400, refused.statusCode());
    assertTrue(refused.body().contains(detail), refused.body());
  }

  @Test
  void messages_may_have_options_which_their_consumers_get() throws Exception {
    answer("PUT", "/v1/topics/a", "{\"ordered\":true,\"deduplication\":\"by_id\"}");
    String options =
        "\"group\":\"g\",\"deduplicationId\":\"7\",\"attributes\":{\"color\":\"blue\"}";
    answer(
        "POST",
        MESSAGES,
        "{\"messages\":[{\"message\":\"one\",\"delayMillis\":0," + options + "}]}",
        JSON);

    Command.Put put = (Command.Put) node.replica.commands.getLast();
    assertEquals(OptionalLong.of(0), put.messages().getFirst().delayMillis());
    assertEquals(
        "200 {\"messages\":[{\"id\":1,\"message\":\"one\"," + options + "}]}",
        answer("POST", MESSAGES + "/take", null));
  }

  @Test
  void dead_letters_say_where_they_come_from_and_can_be_redriven() throws Exception {
    answer("PUT", "/v1/topics/b", null);
    answer("POST", MESSAGES + "/redrive?max=7&to=b", null);
    assertEquals(new Command.Redrive("a", Optional.of("b"), 7), node.replica.commands.getLast());

    node.replica.answerWith(
        new Result.Messages(
            List.of(
                new Result.Delivered(
                    new Receipt(5, 0),
                    new StoredMessage(Message.of(Body.of("poison")), 0),
                    Optional.of(new DeadLetter("orders", 3, 2)),
                    MessageTimes.NONE,
                    AheadLeases.NONE))));
    assertEquals(
        "200 {\"messages\":[{\"id\":5,\"message\":\"poison\","
            + "\"deadLetter\":{\"topic\":\"orders\",\"id\":3,\"deliveries\":2}}]}",
        answer("POST", MESSAGES + "/take", null));
  }

  @Test
  void duplicates_are_answered_with_the_ids_of_the_earlier_messages() throws Exception {
    node.replica.answerWith(new Result.Appended(8, 3, new TreeMap<>(Map.of(1, 4L))));

    assertEquals(
        "201 {\"messageIds\":[8,4,9],\"count\":3}",
        answer("POST", MESSAGES, "{\"messages\":[\"a\",\"b\",\"c\"]}", JSON));
  }

  @Test
  void leases_are_extended_and_topics_purged() throws Exception {
    answer("PUT", "/v1/topics/a", null);
    answer("POST", MESSAGES, "one");
    assertEquals(
        "200 {\"honoured\":[\"1-1\"],\"stale\":[]}",
        answer("POST", MESSAGES + "/extend?leaseMillis=0", "{\"receipts\":[\"1-1\"]}"));
    assertEquals(
        new Command.Extend("a", List.of(new Receipt(1, 1)), 0), node.replica.commands.getLast());

    assertEquals("200 {\"count\":1}", answer("DELETE", MESSAGES, null));
  }

  @Test
  void any_node_answers_local_reads_and_marks_them() throws Exception {
    answer("PUT", "/v1/topics/a", null);
    answer("POST", MESSAGES, "one", "Content-Type", "text/plain");
    node.replica.failWith(ErrorCode.NO_LEADER, null);

    assertEquals(503, node.http.call("GET", "/v1/topics", null).statusCode());
    for (String path : List.of("/v1/topics", "/v1/topics/a", MESSAGES)) {
      HttpResponse<String> local = node.http.call("GET", path + "?consistency=local", null);
      assertEquals(200, local.statusCode(), path);
      assertEquals("local", local.headers().firstValue("Mq-Consistency").orElse(""), path);
      assertEquals("6", local.headers().firstValue("Mq-Applied-Index").orElse(""), path);
    }
    HttpResponse<String> wrong = node.http.call("GET", "/v1/topics?consistency=some", null);
    assertEquals(400, wrong.statusCode());
    assertEquals(true, wrong.body().contains("must be linearizable or local; got some"));
  }

  @Test
  void messages_are_put_peeked_and_taken() throws Exception {
    answer("PUT", "/v1/topics/a", null);
    assertEquals(
        "201 {\"firstMessageId\":1,\"count\":1}",
        answer("POST", MESSAGES, "one", "Content-Type", "text/plain"));
    assertEquals(
        "201 {\"firstMessageId\":2,\"count\":2}",
        answer("POST", MESSAGES, "{\"messages\":[\"two\",\"\"]}", JSON));
    assertEquals(
        "201 {\"firstMessageId\":4,\"count\":1}",
        answer("POST", MESSAGES, "{\"messagesBase64\":[\"/w==\"]}", JSON));

    assertEquals(
        "200 {\"messages\":[{\"id\":1,\"message\":\"one\"},{\"id\":2,\"message\":\"two\"}]}",
        answer("GET", MESSAGES + "?max=2", null));
    assertEquals(
        "200 {\"messages\":[{\"id\":1,\"message\":\"one\"}]}",
        answer("POST", MESSAGES + "/take", null));
    assertEquals(
        "200 {\"messages\":[{\"id\":1,\"message\":\"two\"},{\"id\":2,\"message\":\"\"},"
            + "{\"id\":3,\"messageBase64\":\"/w==\"}]}",
        answer("POST", MESSAGES + "/take?max=10", null));
    assertEquals(404, node.http.call("POST", MESSAGES + "/take", null).statusCode());
  }

  @Test
  void raw_bytes_are_returned_unchanged() throws Exception {
    answer("PUT", "/v1/topics/a", null);
    byte[] bytes = {0, -1, 10, 13, 127};

    node.http.callBytes(
        "POST",
        MESSAGES,
        BodyPublishers.ofByteArray(bytes),
        "Content-Type",
        "application/octet-stream");
    HttpResponse<byte[]> leased =
        node.http.callBytes(
            "POST",
            MESSAGES + "/lease",
            BodyPublishers.noBody(),
            "Accept",
            "application/octet-stream");

    assertEquals(200, leased.statusCode());
    assertArrayEquals(bytes, leased.body());
    assertEquals("1", leased.headers().firstValue("Mq-Message-Id").orElseThrow());
    assertEquals("1-1", leased.headers().firstValue("Mq-Receipt").orElseThrow());
  }

  @Test
  void leased_messages_are_acknowledged_by_receipt() throws Exception {
    answer("PUT", "/v1/topics/a", null);
    answer("POST", MESSAGES, "one");
    assertEquals(
        "200 {\"messages\":[{\"id\":1,\"attempt\":1,\"receipt\":\"1-1\",\"message\":\"one\"}]}",
        answer("POST", MESSAGES + "/lease?max=3&leaseMillis=500", null));
    assertEquals(new Command.Lease("a", 3, 500), node.replica.commands.getLast());

    assertEquals(
        "200 {\"honoured\":[\"1-1\",\"20-3\"],\"stale\":[]}",
        answer("POST", MESSAGES + "/acknowledge", "{\"receipts\":[\"1-1\",\"20-3\"]}"));
    assertEquals(
        new Command.Acknowledge("a", List.of(new Receipt(1, 1), new Receipt(20, 3))),
        node.replica.commands.getLast());
  }

  @Test
  void the_page_behind_the_last_message_does_not_call_the_topic_empty() throws Exception {
    node.replica.answerWith(new Result.Refused(Result.Refusal.QUEUE_EMPTY));

    assertEquals("200 {\"messages\":[]}", answer("GET", MESSAGES + "?after=4", null));
  }

  @Test
  void a_peeked_message_that_was_leased_before_has_no_receipt() throws Exception {
    node.replica.answerWith(
        new Result.Messages(
            List.of(
                new Result.Delivered(
                    new Receipt(5, 2),
                    new StoredMessage(Message.of(Body.of("came back")), 0),
                    Optional.empty(),
                    MessageTimes.NONE,
                    AheadLeases.NONE))));

    assertEquals(
        "200 {\"messages\":[{\"id\":5,\"message\":\"came back\"}]}", answer("GET", MESSAGES, null));
  }

  @Test
  void only_stale_receipts_are_a_conflict() throws Exception {
    HttpResponse<String> response =
        node.http.call("POST", MESSAGES + "/return", "{\"receipts\":[\"1-1\"]}");

    assertEquals(409, response.statusCode());
    assertEquals("RECEIPT_STALE", response.headers().firstValue("Mq-Error").orElseThrow());
  }

  @Test
  void sessions_are_opened_and_closed() throws Exception {
    assertEquals(
        "201 {\"session\":42,\"idleMillis\":300000,\"format\":6}",
        answer("POST", "/v1/sessions", null));
    assertEquals(
        "201 {\"session\":42,\"idleMillis\":5000,\"format\":6}",
        answer("POST", "/v1/sessions", "{\"idleMillis\":5000}"));
    assertEquals("204 ", answer("DELETE", "/v1/sessions/42", null));
    assertEquals(new Command.CloseSession(42), node.replica.commands.getLast());
  }

  @Test
  void session_headers_are_passed_on() throws Exception {
    answer("PUT", "/v1/topics/a", null, "Mq-Session", "42", "Mq-Sequence", "1");
    answer("POST", MESSAGES, "one", "Mq-Session", "42", "Mq-Sequence", "2");

    assertEquals(
        List.of(
            new Command.InSession(42, 1, 0, Long.MAX_VALUE, new Command.CreateTopic("a")),
            new Command.InSession(
                42, 2, 0, Long.MAX_VALUE, Command.Put.of("a", List.of(Body.of("one"))))),
        node.replica.commands);
  }

  @Test
  void a_put_can_follow_an_earlier_request_of_its_session() throws Exception {
    String[] second = {JSON[0], JSON[1], "Mq-Session", "42", "Mq-Sequence", "2"};
    String put = "{\"messages\":[\"one\"],\"afterSequence\":";
    answer("POST", MESSAGES, put + "1}", second);

    assertEquals(400, node.http.call("POST", MESSAGES, put + "2}", second).statusCode());
    assertEquals(400, node.http.call("POST", MESSAGES, put + "1}", JSON).statusCode());
    assertEquals(
        List.of(
            new Command.InSession(
                    42, 2, 0, Long.MAX_VALUE, Command.Put.of("a", List.of(Body.of("one"))))
                .following(1)),
        node.replica.commands);
  }

  @Test
  void confirmed_responses_are_passed_on() throws Exception {
    answer("PUT", "/v1/topics/a", null, headers("20", "19"));
    answer("PUT", "/v1/topics/a", null, headers("20", "4"));

    for (String wrong : List.of("3", "20", "-1", "x")) {
      HttpResponse<String> refused =
          node.http.call("PUT", "/v1/topics/a", null, headers("20", wrong));
      assertEquals(400, refused.statusCode());
      assertTrue(refused.body().contains("from 4 to 19"), refused.body());
    }
    Command.TopicCommand create = new Command.CreateTopic("a");
    assertEquals(
        List.of(
            new Command.InSession(42, 20, 19, Long.MAX_VALUE, create),
            new Command.InSession(42, 20, 4, Long.MAX_VALUE, create)),
        node.replica.commands);
  }

  private static String[] headers(String sequence, String confirmed) {
    return new String[] {"Mq-Session", "42", "Mq-Sequence", sequence, "Mq-Confirmed", confirmed};
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "POST   | /v1/topics/a/messages             | {\"messages\":[]}",
        "POST   | /v1/topics/a/messages             | {\"messages\":[1]}",
        "POST   | /v1/topics/a/messages             | {\"messages\":\"x\"}",
        "POST   | /v1/topics/a/messages             | {}",
        "POST   | /v1/topics/a/messages             |"
            + " {\"messages\":[\"\"],\"messagesBase64\":[\"\"]}",
        "POST   | /v1/topics/a/messages             | {\"messagesBase64\":[\"%\"]}",
        "POST   | /v1/topics/a/messages/take?max=0  | {}",
        "POST   | /v1/topics/a/messages/take?max=x  | {}",
        "POST   | /v1/topics/a/messages/take?max=257 | {}",
        "POST   | /v1/topics/a/messages/lease?leaseMillis=1 | {}",
        "POST   | /v1/topics/a/messages/lease?max=257 | {}",
        "POST   | /v1/topics/a/messages/lease?max=1001&aheadBytes=1 | {}",
        "POST   | /v1/topics/a/messages/lease?aheadBytes=0 | {}",
        "POST   | /v1/topics/a/messages/extend?leaseMillis=1&handling=x | {\"receipts\":[\"1-1\"]}",
        "POST   | /v1/topics/a/messages/acknowledge | {}",
        "POST   | /v1/topics/a/messages/acknowledge | {\"receipts\":[]}",
        "POST   | /v1/topics/a/messages/acknowledge | {\"receipts\":[\"1\"]}",
        "POST   | /v1/topics/a/messages/return      | {\"receipts\":[\"0-1\"]}",
        "GET    | /v1/topics/a/messages?max=-1      | {}",
        "POST   | /v1/sessions                      | {\"idleMillis\":5}",
        "POST   | /v1/sessions                      | {\"idleMillis\":\"5000\"}",
        "DELETE | /v1/sessions/x                    | {}",
        "PUT    | /v1/topics/a%07b                  | {}",
      })
  void invalid_requests_are_rejected(String method, String path, String body) throws Exception {
    HttpResponse<String> response = node.http.call(method, path, body, JSON);

    assertEquals(400, response.statusCode(), response.body());
    assertEquals(List.of(), node.replica.commands);
  }

  @Test
  void unknown_content_types_are_rejected() throws Exception {
    assertEquals(
        415, node.http.call("POST", MESSAGES, "x", "Content-Type", "image/png").statusCode());
  }

  @Test
  void errors_are_problem_documents() throws Exception {
    HttpResponse<String> response = node.http.call("GET", "/v1/topics/none", null);

    assertEquals(
        "application/problem+json", response.headers().firstValue("Content-Type").orElseThrow());
    assertEquals(
        "{\"type\":\"urn:mq:error:topic-unknown\",\"title\":\"topic unknown\",\"status\":404,"
            + "\"code\":\"TOPIC_UNKNOWN\",\"definite\":true,"
            + "\"detail\":\"the topic does not exist\"}",
        response.body());
  }

  @Test
  void an_unknown_outcome_is_not_definite() throws Exception {
    node.replica.failWith(ErrorCode.OUTCOME_UNKNOWN, null);

    String body = node.http.call("POST", MESSAGES, "x").body();

    assertEquals(true, body.contains("\"definite\":false"), body);
  }

  @ParameterizedTest
  @CsvSource({
    "TOPIC_EXISTS,409",
    "TOPIC_UNKNOWN,404",
    "QUEUE_EMPTY,404",
    "SESSION_UNKNOWN,410",
    "SEQUENCE_TOO_OLD,409",
    "SESSIONS_FULL,507"
  })
  void each_refusal_has_its_status(Refusal reason, int status) throws Exception {
    node.replica.answerWith(new Result.Refused(reason));

    HttpResponse<String> response = node.http.call("POST", MESSAGES + "/take", null);

    assertEquals(status, response.statusCode());
    assertEquals(reason.name(), response.headers().firstValue("Mq-Error").orElseThrow());
  }

  @Test
  void a_follower_redirects() throws Exception {
    node.replica.failWith(ErrorCode.NOT_LEADER, new NodeId(2));

    HttpResponse<String> response = node.http.call("POST", MESSAGES + "/take?max=2", null);

    assertEquals(307, response.statusCode());
    assertEquals(
        "http://leader:8001" + MESSAGES + "/take?max=2",
        response.headers().firstValue("Location").orElseThrow());
  }

  private String answer(String method, String path, String body, String... headers)
      throws Exception {
    return node.http.answer(method, path, body, headers);
  }
}
