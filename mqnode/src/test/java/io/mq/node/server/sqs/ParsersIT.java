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
import io.mq.shared.wire.Formats;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Whatever a client sends, the answer is a result or a refusal, and the node keeps serving. */
final class ParsersIT {

  private static final String FORM = "application/x-www-form-urlencoded";
  private static final String JSON = "application/json";
  private static final String PUT = "/v1/topics/q/messages";

  /** A request; {@code operation} is empty unless it uses the JSON protocol of SQS. */
  private record Sample(String method, String path, String type, String operation, String body) {
    Sample with(String other) {
      return new Sample(method, path, type, operation, other);
    }
  }

  private static Sample json(String method, String path, String body) {
    return new Sample(method, path, JSON, "", body.replace('\'', '"'));
  }

  private static Sample sqs(String operation, String fields) {
    return new Sample(
        "POST", "/", JSON, operation, ("{'QueueUrl':'q'," + fields + "}").replace('\'', '"'));
  }

  private static Sample form(String fields) {
    return new Sample("POST", "/", FORM, "", "QueueUrl=q&Action=" + fields);
  }

  private static final List<Sample> VALID =
      List.of(
          json("PUT", "/message", "{'topic':'q','message':'a'}"),
          json("POST", PUT, "{'messages':['a','b']}"),
          json("POST", PUT, "{'messagesBase64':['YQ==']}"),
          json(
              "POST", PUT, "{'messages':[{'message':'a','delayMillis':5,'attributes':{'k':'v'}}]}"),
          json("PATCH", "/v1/topics/q", "{'leaseMillis':500,'attributes':{'k':'v'}}"),
          json("POST", "/v1/sessions", "{'idleMillis':5000}"),
          sqs(
              "SendMessage",
              "'MessageBody':'a','DelaySeconds':1,'MessageAttributes':{'n':{'DataType':'Number','StringValue':'1'}}"),
          sqs("SendMessageBatch", "'Entries':[{'Id':'a','MessageBody':'b'}]"),
          sqs("TagQueue", "'Tags':{'k':'v'}"),
          sqs("UntagQueue", "'TagKeys':['k']"),
          sqs("SetQueueAttributes", "'Attributes':{'DelaySeconds':'1','Policy':'{}'}"),
          sqs("DeleteMessageBatch", "'Entries':[{'Id':'a','ReceiptHandle':'b'}]"),
          form("TagQueue&Tag.1.Key=k&Tag.1.Value=v"),
          form("GetQueueAttributes&AttributeName.1=All"),
          form(
              "SendMessageBatch&SendMessageBatchRequestEntry.1.Id=a&SendMessageBatchRequestEntry.1.MessageBody=b"),
          form(
              "SendMessage&MessageBody=a&MessageAttribute.1.Name=n&MessageAttribute.1.Value.DataType=Binary&MessageAttribute.1.Value.BinaryValue=YQ%3D%3D"));

  private static final List<String> PIECES =
      List.of(
          "",
          "null",
          "true",
          "{}",
          "[]",
          "[null]",
          "[[]]",
          "{\"a\":{}}",
          "\"\"",
          "-1",
          "1.5",
          "1e999",
          "4294967296",
          "9223372036854775808",
          "\"\\ud800\"",
          "\"\\u0000\"",
          "%",
          "%FF",
          "%00",
          "&",
          "=",
          ".",
          "0",
          "Name",
          "Key.1",
          "Value.Name",
          "9".repeat(300),
          "[".repeat(40),
          "a".repeat(2_000));

  private static final Pattern TOKEN = Pattern.compile("\"[^\"]*\"|[\\w%]+|.");

  private final List<String> internalErrors = new CopyOnWriteArrayList<>();
  private final SqsApi sqs = new SqsApi(FakeReplica.alone(1_000));
  private ClientApi api;
  private HttpCaller http;

  private void start(long transferBytes) throws Exception {
    api =
        new ClientApi(
            ListeningPort.bind("127.0.0.1", 0),
            Set.of(),
            Authenticator.OPEN,
            new QueueReplica(Formats.NEWEST),
            NodeLimits.DEFAULT,
            transferBytes,
            _ -> Optional.empty(),
            FakeReplica.alone(0),
            sqs::routes,
            RequestObserver.NONE,
            internalErrors::add);
    http = new HttpCaller(api.port());
    assertEquals(201, http.call("PUT", "/v1/topics/q", "").statusCode());
  }

  @AfterEach
  void stop() {
    http.close();
    api.close();
    sqs.close();
  }

  private HttpResponse<String> send(Sample sample) throws Exception {
    List<String> headers = new ArrayList<>(List.of("Content-Type", sample.type()));
    if (!sample.operation().isEmpty()) {
      headers.addAll(List.of("X-Amz-Target", "AmazonSQS." + sample.operation()));
    }
    return http.call(sample.method(), sample.path(), sample.body(), headers.toArray(String[]::new));
  }

  private void assertRefused(int status, String reason, Sample sample) throws Exception {
    HttpResponse<String> response = send(sample);
    assertEquals(status, response.statusCode(), response.body());
    assertTrue(response.body().contains(reason), response.body());
  }

  private static String many(int count, String separator, IntFunction<String> each) {
    return IntStream.range(0, count).mapToObj(each).collect(Collectors.joining(separator));
  }

  @Test
  void damaged_requests_get_a_result_or_a_refusal() throws Exception {
    start(64 << 20);
    for (Sample sample : VALID) {
      assertEquals(2, send(sample).statusCode() / 100, sample.toString());
    }
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      Sample sample = VALID.get(i % VALID.size());
      List<String> tokens =
          new ArrayList<>(TOKEN.matcher(sample.body()).results().map(MatchResult::group).toList());
      for (int changes = 1 + random.nextInt(2); changes > 0; changes--) {
        List<String> source = random.nextInt(4) == 0 ? tokens : PIECES;
        tokens.set(random.nextInt(tokens.size()), source.get(random.nextInt(source.size())));
      }
      Sample damaged = sample.with(String.join("", tokens));
      HttpResponse<String> response = send(damaged);
      assertTrue(response.statusCode() < 500, damaged + ": " + response.body() + internalErrors);
    }
    assertEquals(List.of(), internalErrors);
  }

  @Test
  void requests_beyond_a_limit_are_refused_by_its_name() throws Exception {
    start(64 << 20);
    String tags = many(2_001, ",", i -> "'k" + i + "':'v'");
    assertRefused(400, "more than 2000 values", sqs("TagQueue", "'Tags':{" + tags + "}"));
    assertRefused(
        400, "more than 2000 parameters", form("TagQueue&" + many(2_001, "&", i -> i + ".a.a")));
    assertRefused(400, "exceeds 1024 bytes", form("TagQueue&" + "a.".repeat(600)));
    assertRefused(400, "UTF-8", form("SendMessage&MessageBody=%FF"));
    assertRefused(
        400,
        "more than 256 characters",
        sqs(
            "SendMessage",
            "'MessageBody':'a','MessageAttributes':{'n':{'DataType':'Number','StringValue':'"
                + "9".repeat(257)
                + "'}}"));
    assertRefused(
        413,
        "more than 50000 values",
        json("POST", PUT, "{'messages':[" + many(50_000, ",", _ -> "{}") + "]}"));
    assertRefused(413, "nesting depth", json("POST", PUT, "{'a':" + "[".repeat(40)));
    assertRefused(413, "number", json("POST", PUT, "{'a':" + "9".repeat(300) + "}"));
    assertRefused(413, "name length", json("POST", PUT, "{'" + "a".repeat(2_000) + "':1}"));
  }

  @Test
  void the_largest_usual_put_is_within_the_limits() throws Exception {
    start(64 << 20);
    String message =
        "{'message':'m','attributes':{" + many(20, ",", i -> "'k" + i + "':'v'") + "}}";

    assertEquals(
        201,
        send(json("POST", PUT, "{'messages':[" + many(1_000, ",", _ -> message) + "]}"))
            .statusCode());
  }

  @Test
  void the_values_of_a_small_body_count_against_the_memory_for_requests() throws Exception {
    start(1 << 20);

    assertRefused(
        413, "heap", json("POST", PUT, "{'messages':[" + many(20_000, ",", _ -> "{}") + "]}"));
    assertRefused(400, "heap", form("TagQueue&" + many(1_999, "&", i -> i + ".a.a")));
  }

  @Test
  void a_name_in_a_path_is_decoded_once() throws Exception {
    start(64 << 20);

    assertEquals("{\"topic\":\"a%2Bb+\"}", http.call("PUT", "/v1/topics/a%252Bb+", "").body());
    assertEquals(400, http.call("PUT", "/v1/topics/%FF", "").statusCode());
  }
}
