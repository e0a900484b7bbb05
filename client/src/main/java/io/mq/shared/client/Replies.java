package io.mq.shared.client;

import io.mq.shared.client.MqSession.LeasedAhead;
import io.mq.shared.client.MqSession.LeasedBytes;
import io.mq.shared.client.MqSession.PeekedBytes;
import io.mq.shared.client.MqSession.PeekedMessage;
import io.mq.shared.client.MqSession.TopicInfo;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Reads the results of successful operations. */
final class Replies {

  private interface Element<T> {
    T read(JsonObject json) throws IOException;
  }

  private Replies() {}

  private static <T> List<T> each(Reply response, String list, Element<T> element)
      throws IOException {
    List<T> all = new ArrayList<>();
    for (JsonObject json : response.json().objects(list)) {
      all.add(element.read(json));
    }
    return all;
  }

  /** Returns the message of a get, which is a take of one message in a shared request. */
  static String message(Reply response) throws IOException {
    JsonObject json = response.json();
    List<JsonObject> taken =
        response instanceof HttpResponse ? List.of() : json.objects("messages");
    return taken.isEmpty() ? json.text("message") : text(taken.getFirst());
  }

  static List<String> messages(Reply response) throws IOException {
    return each(response, "messages", Replies::text);
  }

  static List<PeekedMessage> peeked(Reply response) throws IOException {
    return each(response, "messages", it -> new PeekedMessage(it.number("id"), text(it)));
  }

  static List<PeekedBytes> peekedBytes(Reply response) throws IOException {
    return each(response, "messages", it -> new PeekedBytes(it.number("id"), bytes(it)));
  }

  static List<LeasedAhead> leasedAhead(Reply response) throws IOException {
    return each(
        response,
        "messages",
        it -> new LeasedAhead(it.text("receipt"), (int) it.number("attempt"), bytes(it)));
  }

  static List<LeasedBytes> leased(Reply response) throws IOException {
    return each(response, "messages", it -> new LeasedBytes(it.text("receipt"), bytes(it)));
  }

  private static String text(JsonObject message) throws IOException {
    return message.has("message")
        ? message.text("message")
        : new String(bytes(message), StandardCharsets.UTF_8);
  }

  static byte[] bytes(JsonObject message) throws IOException {
    return message.has("message")
        ? message.text("message").getBytes(StandardCharsets.UTF_8)
        : Base64.getDecoder().decode(message.text("messageBase64"));
  }

  /** Returns true if the response to {@code GET /status} is that of a leader. */
  static boolean leads(Reply status) {
    try {
      return status.json().text("role", "").equalsIgnoreCase("leader");
    } catch (IOException e) {
      return false;
    }
  }

  static List<MqMessage> delivered(Reply response) throws IOException {
    return each(response, "messages", MqMessage::new);
  }

  static List<String> stale(Reply response) throws IOException {
    return response.json().texts("stale");
  }

  static List<TopicInfo> topics(Reply response) throws IOException {
    return each(response, "topics", Replies::info);
  }

  static TopicInfo info(JsonObject json) throws IOException {
    return new TopicInfo(
        json.text("topic"),
        json.number("ready"),
        json.number("leased"),
        json.number("delayed"),
        json.number("nextMessageId"),
        json.number("bytes"),
        json.object("settings").fields());
  }
}
