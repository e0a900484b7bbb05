package io.mq.node.server.api;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.DeadLetter;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Delivered;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.shared.json.Json;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Headers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import tools.jackson.core.JsonGenerator;

/** Makes successful responses. */
final class Responses {

  private static final String RAW = "application/octet-stream";

  /** Approximate size of the statistics of a topic in memory. */
  private static final long TOPIC_BYTES = 64;

  /** A response with more bytes of messages is written by a thread, while the client reads it. */
  static final int MAX_INLINE_BYTES = 16 << 10;

  private Responses() {}

  /**
   * Returns JSON with messages of this size. A thread would cost a small one a third of its time.
   */
  static HttpResponse withMessages(long bytes, Json.Writer writer) {
    if (bytes > MAX_INLINE_BYTES) {
      return stream(bytes, writer);
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream(256 + 2 * (int) bytes);
    try {
      Json.write(body, writer);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return HttpResponse.of(200, "application/json", body.toByteArray());
  }

  /**
   * Returns JSON of any length, which is written while the client reads it.
   *
   * @param bytes of memory that the response uses until then
   */
  static HttpResponse stream(long bytes, Json.Writer writer) {
    return HttpResponse.stream("application/json", bytes, out -> Json.write(out, writer));
  }

  /** Returns a list of topics, if there is memory for it. */
  static HttpResponse topics(HttpRequest request, List<Result.TopicInfo> topics, Json.Writer writer)
      throws ApiException {
    long bytes = TOPIC_BYTES * topics.size();
    if (!request.memory().reserve(bytes)) {
      throw new ApiException(ErrorCode.BUSY, "no memory for more responses; try again");
    }
    return stream(bytes, writer);
  }

  static void writeTopic(JsonGenerator out, Result.TopicInfo topic, OptionalLong retryRoom)
      throws IOException {
    out.writeStartObject();
    out.writeStringProperty("topic", topic.topic());
    out.writeNumberProperty("ready", topic.ready());
    out.writeNumberProperty("leased", topic.leased());
    out.writeNumberProperty("delayed", topic.delayed());
    if (topic.binary() > 0) {
      out.writeNumberProperty("binary", topic.binary());
    }
    out.writeNumberProperty("nextMessageId", topic.nextMessageId());
    out.writeNumberProperty("bytes", topic.bytes());
    if (retryRoom.isPresent()) {
      out.writeNumberProperty("retryRoom", retryRoom.getAsLong());
    }
    out.writeName("settings");
    SettingsJson.write(out, topic.settings());
    out.writeEndObject();
  }

  /** Returns messages that were taken or leased. The replica has reserved the memory. */
  static HttpResponse taken(HttpRequest request, Result.Messages messages) {
    return messages(request, messages, true);
  }

  /** Returns messages that remain in the queue, without receipts. */
  static HttpResponse peeked(HttpRequest request, Result.Messages messages) {
    return messages(request, messages, false);
  }

  /** Returns true if the client wants a single message as the whole response body. */
  private static boolean acceptsRaw(HttpRequest request) {
    return RAW.equals(request.header("Accept"));
  }

  static long bytes(Result.Messages messages) {
    return messages.messages().stream().mapToLong(each -> each.stored().message().size()).sum();
  }

  private static HttpResponse messages(
      HttpRequest request, Result.Messages messages, boolean withReceipts) {
    List<Delivered> all = messages.messages();
    if (all.size() == 1 && acceptsRaw(request)) {
      return raw(all.getFirst(), withReceipts);
    }
    return withMessages(
        bytes(messages),
        out -> {
          out.writeStartObject();
          writeMessages(out, messages, withReceipts);
          out.writeEndObject();
        });
  }

  /** Writes the field {@code messages}. */
  static void writeMessages(JsonGenerator out, Result.Messages messages, boolean withReceipts)
      throws IOException {
    out.writeArrayPropertyStart("messages");
    for (Delivered message : messages.messages()) {
      writeMessage(out, message, withReceipts);
    }
    out.writeEndArray();
  }

  /** Returns the fields of the response to a put. */
  static Map<String, Object> fields(Result.Appended appended) {
    if (appended.duplicates().isEmpty()) {
      return Json.object("firstMessageId", appended.firstMessageId(), "count", appended.count());
    }
    List<Long> ids = IntStream.range(0, appended.count()).mapToObj(appended::messageId).toList();
    return Json.object("messageIds", ids, "count", appended.count());
  }

  /** Returns the fields of the response to a request with receipts. */
  static Map<String, Object> fields(Result.ReceiptsChecked checked) {
    return Json.object("honoured", texts(checked.honoured()), "stale", texts(checked.stale()));
  }

  private static List<String> texts(List<Receipt> receipts) {
    return receipts.stream().map(Responses::text).toList();
  }

  private static HttpResponse raw(Delivered message, boolean withReceipt) {
    Receipt receipt = message.receipt();
    HttpResponse response =
        HttpResponse.of(200, RAW, message.body().bytes())
            .header(Headers.MESSAGE_ID, Long.toString(receipt.messageId()));
    return withReceipt && isLease(receipt)
        ? response.header(Headers.RECEIPT, text(receipt))
        : response;
  }

  /** Writes a leased message as one line of JSON. */
  static void writeLeased(OutputStream out, Delivered message) throws IOException {
    Json.write(out, json -> writeMessage(json, message, true));
  }

  private static void writeMessage(JsonGenerator out, Delivered message, boolean withReceipt)
      throws IOException {
    Receipt receipt = message.receipt();
    out.writeStartObject();
    out.writeNumberProperty("id", receipt.messageId());
    if (withReceipt && isLease(receipt)) {
      out.writeNumberProperty("attempt", message.attempt());
      if (message.ahead().isOpen() && message.ahead().lost() > 1) {
        out.writeNumberProperty("lostLeases", message.ahead().lost() - 1);
      }
      out.writeStringProperty("receipt", text(receipt));
    }
    writeBody(out, message.body());
    writeOptions(out, message);
    out.writeEndObject();
  }

  /** Writes the field {@code message}, or {@code messageBase64} if the body is not UTF-8. */
  static void writeBody(JsonGenerator out, Body body) throws IOException {
    byte[] bytes = body.bytes();
    if (body.isBinary()) {
      out.writeBinaryProperty("messageBase64", bytes);
    } else {
      out.writeName("message");
      out.writeUTF8String(bytes, 0, bytes.length);
    }
  }

  private static void writeOptions(JsonGenerator out, Delivered message) throws IOException {
    Message put = message.stored().message();
    if (put.group().isPresent()) {
      out.writeStringProperty("group", put.group().get());
    }
    if (put.deduplicationId().isPresent()) {
      out.writeStringProperty("deduplicationId", put.deduplicationId().get());
    }
    SettingsJson.writeTexts(out, "attributes", put.attributes());
    if (message.deadLetter().isPresent()) {
      DeadLetter origin = message.deadLetter().get();
      out.writeObjectPropertyStart("deadLetter");
      out.writeStringProperty("topic", origin.topic());
      out.writeNumberProperty("id", origin.messageId());
      out.writeNumberProperty("deliveries", origin.deliveries());
      out.writeEndObject();
    }
  }

  private static boolean isLease(Receipt receipt) {
    return receipt.attempt() > 0;
  }

  /** Returns a receipt in the form that clients see. */
  static String text(Receipt receipt) {
    return receipt.messageId() + "-" + receipt.attempt() + receipt.suffix();
  }

  /** Returns the topics on which the caller has a right. */
  static List<Result.TopicInfo> visible(HttpRequest request, Result.Topics all) {
    return all.topics().stream().filter(topic -> request.caller().sees(topic.topic())).toList();
  }
}
