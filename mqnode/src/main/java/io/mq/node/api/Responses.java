package io.mq.node.api;

import com.fasterxml.jackson.core.JsonGenerator;
import io.javalin.http.Context;
import io.mq.node.http.ApiException;
import io.mq.node.http.Transfer;
import io.mq.node.queue.DeadLetter;
import io.mq.node.queue.Message;
import io.mq.node.queue.Receipt;
import io.mq.node.queue.Result;
import io.mq.node.queue.Result.Delivered;
import io.mq.shared.json.Json;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Headers;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** Writes successful responses. */
final class Responses {

  private static final String RAW = "application/octet-stream";

  /** Approximate size of the statistics of a topic in memory. */
  private static final long TOPIC_BYTES = 64;

  private Responses() {}

  static void json(Context ctx, int status, String json) {
    ctx.status(status).contentType("application/json").result(json);
  }

  /**
   * Writes JSON of any length while the client reads it.
   *
   * @param bytes of memory that the response uses until then
   */
  static void stream(Context ctx, long bytes, Json.Writer writer) {
    ctx.status(200).contentType("application/json");
    Transfer.of(ctx).respond(bytes, out -> Json.write(out, writer));
  }

  /** Writes a list of topics, if there is memory for it. */
  static void topics(Context ctx, List<Result.TopicInfo> topics, Json.Writer writer)
      throws ApiException {
    long bytes = TOPIC_BYTES * topics.size();
    if (!Transfer.of(ctx).reserve(bytes)) {
      throw new ApiException(ErrorCode.BUSY, "no memory for more responses; try again");
    }
    stream(ctx, bytes, writer);
  }

  static void writeTopic(JsonGenerator out, Result.TopicInfo topic) throws IOException {
    out.writeStartObject();
    out.writeStringField("topic", topic.topic());
    out.writeNumberField("ready", topic.ready());
    out.writeNumberField("leased", topic.leased());
    out.writeNumberField("delayed", topic.delayed());
    out.writeNumberField("nextMessageId", topic.nextMessageId());
    out.writeNumberField("bytes", topic.bytes());
    out.writeFieldName("settings");
    SettingsJson.write(out, topic.settings());
    out.writeEndObject();
  }

  /** Writes messages that were taken or leased. The replica has reserved the memory. */
  static void taken(Context ctx, Result.Messages messages, boolean acceptsRaw) {
    write(ctx, messages, acceptsRaw, true);
  }

  /** Writes messages that remain in the queue, without receipts. */
  static void peeked(Context ctx, Result.Messages messages) {
    write(ctx, messages, acceptsRaw(ctx), false);
  }

  /** Returns true if the client wants a single message as the whole response body. */
  static boolean acceptsRaw(Context ctx) {
    return RAW.equals(ctx.header("Accept"));
  }

  private static long bytes(Result.Messages messages) {
    return bytes(messages.messages());
  }

  static long bytes(List<Delivered> messages) {
    return messages.stream().mapToLong(each -> each.stored().message().size()).sum();
  }

  private static void write(
      Context ctx, Result.Messages messages, boolean acceptsRaw, boolean withReceipts) {
    List<Delivered> all = messages.messages();
    if (all.size() == 1 && acceptsRaw) {
      writeRaw(ctx, all.getFirst(), withReceipts);
      return;
    }
    stream(
        ctx,
        bytes(messages),
        out -> {
          out.writeStartObject();
          out.writeArrayFieldStart("messages");
          for (Delivered message : all) {
            writeMessage(out, message, withReceipts);
          }
          out.writeEndArray();
          out.writeEndObject();
        });
  }

  private static void writeRaw(Context ctx, Delivered message, boolean withReceipt) {
    Receipt receipt = message.receipt();
    ctx.header(Headers.MESSAGE_ID, Long.toString(receipt.messageId()));
    if (withReceipt && isLease(receipt)) {
      ctx.header(Headers.RECEIPT, text(receipt));
    }
    int size = message.body().size();
    ctx.status(200).contentType(RAW);
    ctx.header("Content-Length", Integer.toString(size));
    Transfer.of(ctx).respond(size, out -> out.write(message.body().bytes()));
  }

  /** Writes a leased message as one line of JSON. */
  static void writeLeased(OutputStream out, Delivered message) throws IOException {
    Json.write(out, json -> writeMessage(json, message, true));
  }

  private static void writeMessage(JsonGenerator out, Delivered message, boolean withReceipt)
      throws IOException {
    Receipt receipt = message.receipt();
    out.writeStartObject();
    out.writeNumberField("id", receipt.messageId());
    if (withReceipt && isLease(receipt)) {
      out.writeNumberField("attempt", receipt.attempt());
      out.writeStringField("receipt", text(receipt));
    }
    byte[] body = message.body().bytes();
    if (Utf8Reader.isValid(body)) {
      out.writeFieldName("message");
      out.writeUTF8String(body, 0, body.length);
    } else {
      out.writeBinaryField("messageBase64", body);
    }
    writeOptions(out, message);
    out.writeEndObject();
  }

  private static void writeOptions(JsonGenerator out, Delivered message) throws IOException {
    Message put = message.stored().message();
    if (put.group().isPresent()) {
      out.writeStringField("group", put.group().get());
    }
    if (put.deduplicationId().isPresent()) {
      out.writeStringField("deduplicationId", put.deduplicationId().get());
    }
    SettingsJson.writeTexts(out, "attributes", put.attributes());
    if (message.deadLetter().isPresent()) {
      DeadLetter origin = message.deadLetter().get();
      out.writeObjectFieldStart("deadLetter");
      out.writeStringField("topic", origin.topic());
      out.writeNumberField("id", origin.messageId());
      out.writeNumberField("deliveries", origin.deliveries());
      out.writeEndObject();
    }
  }

  private static boolean isLease(Receipt receipt) {
    return receipt.attempt() > 0;
  }

  /** Returns a receipt in the form that clients see. */
  static String text(Receipt receipt) {
    return receipt.messageId() + "-" + receipt.attempt();
  }
}
