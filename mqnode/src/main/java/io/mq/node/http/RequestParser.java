package io.mq.node.http;

import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.util.BufferUtil;

/**
 * Recognizes simple requests: small, valid HTTP/1.1 with a known length on a persistent connection.
 * Uses Jetty's parser and settings, so that both agree on where a request ends. Not thread-safe.
 */
final class RequestParser implements HttpParser.RequestHandler {

  private static final int MAX_REQUEST_BYTES = 16 << 10;

  /**
   * A simple request.
   *
   * @param query null if there is none
   * @param isComplete false if a part of the body is missing
   */
  record Request(
      String method,
      String path,
      String query,
      HttpFields headers,
      ByteBuffer body,
      boolean isComplete) {

    /** Returns a copy with null for both, so that reading them fails. */
    Request withoutHeadersAndBody() {
      return new Request(method, path, query, null, null, isComplete);
    }
  }

  private final HttpConfiguration settings;
  private final ByteBuffer buffer = BufferUtil.allocateDirect(MAX_REQUEST_BYTES);
  private HttpParser parser;
  private String method;
  private String target;
  private HttpFields.Mutable headers;
  private boolean isSimple;

  RequestParser(HttpConfiguration settings) {
    this.settings = settings;
    this.parser = newParser();
  }

  private HttpParser newParser() {
    HttpParser created =
        new HttpParser(this, settings.getRequestHeaderSize(), settings.getHttpCompliance());
    created.setHeaderCacheCaseSensitive(settings.isHeaderCacheCaseSensitive());
    created.setHeaderCacheSize(0); // Connections must not share header values.
    return created;
  }

  /** Returns a buffer for the largest simple request, valid until the next call. */
  ByteBuffer emptyBuffer() {
    BufferUtil.clear(buffer);
    return buffer;
  }

  /**
   * Returns null unless {@code input} has all headers of a simple request, and no other request.
   */
  Request parse(ByteBuffer input) {
    if (!parser.parseNext(input) || parser.isTerminated()) {
      parser = newParser(); // A parser cannot be reset after an error.
      return null;
    }
    long bodyBytes = Math.max(0, parser.getContentLength());
    parser.reset();
    if (!isSimple
        || input.remaining() > bodyBytes
        || bodyBytes > MAX_REQUEST_BYTES - input.position()) {
      return null;
    }
    int mark = target.indexOf('?');
    return new Request(
        method,
        mark < 0 ? target : target.substring(0, mark),
        mark < 0 ? null : target.substring(mark + 1),
        headers,
        input,
        input.remaining() == bodyBytes);
  }

  @Override
  public void startRequest(String method, String target, HttpVersion version) {
    this.method = method;
    this.target = target;
    headers = HttpFields.build();
    isSimple = version == HttpVersion.HTTP_1_1 && target.indexOf('#') < 0;
  }

  @Override
  public void parsedHeader(HttpField field) {
    headers.add(field);
    HttpHeader name = field.getHeader();
    isSimple &=
        name != HttpHeader.TRANSFER_ENCODING
            && name != HttpHeader.EXPECT
            && name != HttpHeader.UPGRADE
            && (name != HttpHeader.CONNECTION || field.getValue().equalsIgnoreCase("keep-alive"));
  }

  /** Stops the parser before the body. */
  @Override
  public boolean headerComplete() {
    return true;
  }

  @Override
  public boolean content(ByteBuffer content) {
    return true;
  }

  @Override
  public boolean contentComplete() {
    return true;
  }

  @Override
  public boolean messageComplete() {
    return true;
  }

  @Override
  public void earlyEOF() {}
}
