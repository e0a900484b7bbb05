package io.mq.node.main;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.mq.node.server.api.HttpCaller;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqConsumer;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.ErrorCode;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;

/**
 * Each way to get messages out of a node, used as its manual says. A reader acknowledges what it
 * gets, and reports the bytes that it has seen in hexadecimal.
 */
record WaysOut(HttpCaller http, MqClient client, MqSession session) {

  /** What a way can carry. Each includes those before it. */
  enum Carries {
    XML,
    TEXT,
    BYTES
  }

  enum Way {
    JAVA_GET(Carries.TEXT),
    JAVA_GET_ALL(Carries.TEXT),
    JAVA_LEASE(Carries.BYTES),
    TAKE(Carries.BYTES),
    TAKE_TEXT(Carries.TEXT),
    WAIT_FOR_TEXT(Carries.TEXT),
    TAKE_TEXT_IN_BATCH(Carries.TEXT),
    LEASE(Carries.BYTES),
    SQS_JSON(Carries.TEXT),
    SQS_XML(Carries.XML),
    RRMQ(Carries.TEXT);

    final Carries carries;

    Way(Carries carries) {
      this.carries = carries;
    }
  }

  private static final String[] JSON = {"Content-Type", "application/json"};
  private static final String[] ONLY_TEXT = {"Mq-Only-Text", "true"};

  /** Removes up to {@code max} messages. */
  List<String> read(Way way, String topic, int max) throws Exception {
    String take = path(topic) + "/take?max=" + max;
    return switch (way) {
      case JAVA_GET -> ofTexts(orNone(session.get(topic).map(List::of)));
      case JAVA_GET_ALL -> ofTexts(orNone(session.getAll(topic, max)));
      case JAVA_LEASE -> leaseInJava(topic, max);
      case TAKE -> bodies(messages(http.call("POST", take, null)));
      case TAKE_TEXT -> ofField(messages(http.call("POST", take, null, ONLY_TEXT)), "message");
      case WAIT_FOR_TEXT ->
          ofField(messages(http.call("POST", take + "&waitMillis=1", null, ONLY_TEXT)), "message");
      case TAKE_TEXT_IN_BATCH -> takeInBatch(topic, max);
      case LEASE ->
          acknowledge(topic, messages(http.call("POST", path(topic) + "/lease?max=" + max, null)));
      case SQS_JSON -> receiveJson(topic, max);
      case SQS_XML -> receiveXml(topic, max);
      case RRMQ -> {
        HttpResponse<String> response = http.call("GET", "/message/" + topic, null);
        yield response.statusCode() == 404
            ? List.of()
            : ofField(List.of(Json.parse(response.body())), "message");
      }
    };
  }

  /** Returns the messages that are ready, and leaves them. */
  List<String> peek(String topic) throws Exception {
    return bodies(messages(http.call("GET", path(topic) + "?max=256", null)));
  }

  /** Runs the Java client's consumer until it has handled so many messages. */
  List<String> consume(String topic, int count) throws InterruptedException {
    BlockingQueue<String> handled = new LinkedBlockingQueue<>();
    List<String> seen = new ArrayList<>();
    try (MqConsumer _ = client.consume(topic, message -> handled.add(hex(message.bytes())))) {
      while (seen.size() < count) {
        String next = handled.poll(1, TimeUnit.MINUTES);
        assertNotNull(next, "the consumer got only " + seen);
        seen.add(next);
      }
    }
    return seen;
  }

  /** Reads so many messages from a subscription. */
  List<String> subscribe(String topic, int count) throws Exception {
    List<String> seen = new ArrayList<>();
    try (BufferedReader events = http.stream("/v1/topics/" + topic + "/subscribe?max=2", JSON)) {
      while (seen.size() < count) {
        String line = events.readLine();
        if (line.startsWith("data: ")) {
          seen.addAll(acknowledge(topic, List.of(Json.parse(line.substring("data: ".length())))));
        }
      }
    }
    return seen;
  }

  private List<String> leaseInJava(String topic, int max) {
    List<String> seen = new ArrayList<>();
    for (MqSession.LeasedBytes message : orNone(session.leaseBytes(topic, max, 600_000, 0))) {
      seen.add(hex(message.bytes()));
      assertEquals(List.of(), orNone(session.acknowledge(topic, List.of(message.receipt()))));
    }
    return seen;
  }

  private List<String> takeInBatch(String topic, int max) throws Exception {
    String batch =
        Json.write(Map.of("operations", List.of(Map.of("op", "take", "topic", topic, "max", max))));
    String body =
        http.call("POST", "/v1/batch", batch, JSON[0], JSON[1], ONLY_TEXT[0], ONLY_TEXT[1]).body();
    JsonObject result = Json.parse(body).objects("results").getFirst();
    return result.text("code", "").equals("QUEUE_EMPTY")
        ? List.of()
        : ofField(result.objects("messages"), "message");
  }

  private List<String> acknowledge(String topic, List<JsonObject> leased) throws Exception {
    for (JsonObject message : leased) {
      assertEquals(1, message.number("attempt"));
      String receipts = Json.write(Map.of("receipts", List.of(message.text("receipt"))));
      ok(http.call("POST", path(topic) + "/acknowledge", receipts, JSON));
    }
    return bodies(leased);
  }

  private List<String> receiveJson(String topic, int max) throws Exception {
    String request = Json.write(Map.of("QueueUrl", topic, "MaxNumberOfMessages", max));
    String[] headers = {
      "Content-Type", "application/x-amz-json-1.0", "X-Amz-Target", "AmazonSQS.ReceiveMessage"
    };
    JsonObject result = Json.parse(ok(http.call("POST", "/", request, headers)));
    List<JsonObject> received = result.has("Messages") ? result.objects("Messages") : List.of();
    for (JsonObject message : received) {
      delete(topic, message.text("ReceiptHandle"));
    }
    return ofField(received, "Body");
  }

  private List<String> receiveXml(String topic, int max) throws Exception {
    String query =
        "/?Action=ReceiveMessage&MessageAttributeName.1=All&AttributeName.1=All&QueueUrl=" + topic;
    byte[] xml = ok(http.call("GET", query + "&MaxNumberOfMessages=" + max, null)).getBytes(UTF_8);
    Document result =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new ByteArrayInputStream(xml));
    NodeList bodies = result.getElementsByTagName("Body");
    List<String> seen = new ArrayList<>();
    for (int i = 0; i < bodies.getLength(); i++) {
      seen.add(bodies.item(i).getTextContent());
      delete(topic, result.getElementsByTagName("ReceiptHandle").item(i).getTextContent());
    }
    return ofTexts(seen);
  }

  private void delete(String topic, String handle) throws Exception {
    String query = "/?Action=DeleteMessage&QueueUrl=" + topic + "&ReceiptHandle=";
    ok(http.call("GET", query + URLEncoder.encode(handle, UTF_8), null));
  }

  private static <T> List<T> orNone(Outcome<List<T>> outcome) {
    return switch (outcome) {
      case Outcome.Done<List<T>> done -> done.value();
      case Outcome.Refused<List<T>> no when no.code() == ErrorCode.QUEUE_EMPTY -> List.of();
      default -> throw new AssertionError(outcome);
    };
  }

  private static List<JsonObject> messages(HttpResponse<String> response) throws Exception {
    boolean isEmpty = response.headers().allValues("Mq-Error").contains("QUEUE_EMPTY");
    return isEmpty ? List.of() : Json.parse(ok(response)).objects("messages");
  }

  private static List<String> bodies(List<JsonObject> messages) throws Exception {
    List<String> bodies = new ArrayList<>();
    for (JsonObject message : messages) {
      bodies.add(
          message.has("message")
              ? hex(message.text("message").getBytes(UTF_8))
              : hex(Base64.getDecoder().decode(message.text("messageBase64"))));
    }
    return bodies;
  }

  /** Reads like a program that knows only the field for text. */
  private static List<String> ofField(List<JsonObject> messages, String field) throws Exception {
    List<String> texts = new ArrayList<>();
    for (JsonObject message : messages) {
      texts.add(message.text(field));
    }
    return ofTexts(texts);
  }

  private static List<String> ofTexts(List<String> texts) {
    return texts.stream().map(text -> hex(text.getBytes(UTF_8))).toList();
  }

  private static String ok(HttpResponse<String> response) {
    assertEquals(200, response.statusCode(), response.body());
    return response.body();
  }

  static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  static String path(String topic) {
    return "/v1/topics/" + topic + "/messages";
  }
}
