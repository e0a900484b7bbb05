package io.mq.node.server.http;

import io.mq.shared.json.Json;
import io.mq.shared.wire.Headers;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/** The response of a route. Not thread-safe. */
public final class HttpResponse {

  /** Writes a body while the client reads it. */
  @FunctionalInterface
  public interface Writer {
    /**
     * Called on a virtual thread; writes block while the client does not read. After an exception
     * the client can tell that the response has failed: it gets an error, or a broken connection if
     * a part was sent already.
     */
    void writeTo(OutputStream out) throws IOException;
  }

  /** The body of a response. */
  sealed interface Body {}

  /** A body that is in memory as a whole. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared, and too large to copy.
  record Bytes(byte[] bytes) implements Body {}

  /** A body of any length, whose writer holds {@code memoryBytes} until it is sent. */
  record Stream(long memoryBytes, Writer writer) implements Body {}

  private final int status;
  private final Map<String, String> headers = new LinkedHashMap<>();
  private final Body body;
  private final boolean isRelayed;
  private String errorCode;

  private HttpResponse(int status, Body body, boolean isRelayed) {
    this.status = status;
    this.body = body;
    this.isRelayed = isRelayed;
  }

  /** Returns a response without a body. */
  public static HttpResponse empty(int status) {
    return new HttpResponse(status, new Bytes(new byte[0]), false);
  }

  /** Returns a response with a body of known length. */
  public static HttpResponse of(int status, String contentType, byte[] body) {
    return new HttpResponse(status, new Bytes(body), false).header("Content-Type", contentType);
  }

  /** Returns the response of another node, without its headers. */
  public static HttpResponse relayed(int status, byte[] body) {
    return new HttpResponse(status, new Bytes(body), true);
  }

  /** Like {@link #relayed(int, byte[])}, for a body that is still arriving. */
  public static HttpResponse relayed(int status, long memoryBytes, Writer writer) {
    return new HttpResponse(status, new Stream(memoryBytes, writer), true);
  }

  /** Returns true if another node has made this response, and has counted it in its metrics. */
  boolean isRelayed() {
    return isRelayed;
  }

  /** Returns a response with a JSON text. */
  public static HttpResponse json(int status, String json) {
    return of(status, "application/json", json.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns a response with a JSON object. */
  public static HttpResponse json(int status, Map<String, Object> fields) {
    return json(status, Json.write(fields));
  }

  /**
   * Returns a response with the status 200 and a body of any length.
   *
   * @param memoryBytes that the writer holds until the body is sent
   */
  public static HttpResponse stream(String contentType, long memoryBytes, Writer writer) {
    return new HttpResponse(200, new Stream(memoryBytes, writer), false)
        .header("Content-Type", contentType);
  }

  /** Returns a stream of server-sent events; the writer flushes each. */
  public static HttpResponse events(Writer writer) {
    // Without the last header, nginx holds events back until its buffer is full.
    return stream("text/event-stream", 0, writer)
        .header("Cache-Control", "no-store")
        .header("X-Accel-Buffering", "no");
  }

  /** Sets a header and returns this response. */
  public HttpResponse header(String name, String value) {
    headers.put(name, value);
    return this;
  }

  /** Names the error of a response without {@link Headers#ERROR}, and returns this response. */
  public HttpResponse errorCode(String code) {
    errorCode = code;
    return this;
  }

  /** Returns the code of an error response, or null. */
  String errorCode() {
    return headers.getOrDefault(Headers.ERROR, errorCode);
  }

  public int status() {
    return status;
  }

  Map<String, String> headers() {
    return headers;
  }

  Body body() {
    return body;
  }
}
