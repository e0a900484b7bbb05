package io.mq.node.server.http;

import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.internal.HttpConnection;

/**
 * Estimates the heap that Jetty holds for the request line, headers and trailers of a connection.
 * The factors are measured, for the most expensive input of each kind; {@code HostLimitsIT} sends
 * such input to a small heap. Other threads may get an estimate that is slightly out of date.
 */
final class MeteredParser extends HttpParser {

  /** For the request line and all headers and trailers together. */
  static final int MAX_HEAD_BYTES = 8 << 10;

  private static final int REQUEST_BYTES = 1_500;

  /** The servlet's request and response, and the stack of a virtual thread. */
  private static final int SERVLET_BYTES = 11 << 10;

  /** A field, with two strings and their arrays. */
  private static final int FIELD_BYTES = 140;

  /** A URI is kept raw, decoded and split, and one letter beyond Latin-1 doubles a string. */
  private static final int URI_COPIES = 4;

  /** The parser's buffers and its list of fields grow by doubling, and never shrink. */
  private static final int KEPT_PER_BYTE = 2;

  private static final int KEPT_PER_FIELD = 6;

  /** The length of the request line, or 0 until that is complete. */
  private int lineBytes;

  private int fields;
  private boolean usesServlet;
  private int maxLineBytes;
  private int maxFieldBytes;
  private int maxFields;
  private volatile boolean isTooLong;

  private MeteredParser(RequestHandler handler, HttpCompliance compliance) {
    super(handler, MAX_HEAD_BYTES, compliance);
  }

  /**
   * Returns a factory of connections that have such a parser. It extends Jetty's internal class
   * because a handler sees a request only when its headers are complete, and unfinished headers can
   * already take 140 KiB of heap.
   */
  static HttpConnectionFactory connections(HttpConfiguration http) {
    return new HttpConnectionFactory(http) {
      @Override
      public Connection newConnection(Connector connector, EndPoint end) {
        HttpConnection connection =
            new HttpConnection(http, connector, end) {
              @Override
              protected HttpParser newHttpParser(HttpCompliance compliance) {
                var handler =
                    (HttpParser.RequestHandler) super.newHttpParser(compliance).getHandler();
                HttpParser parser = new MeteredParser(handler, compliance);
                // Each connection would have a cache of its own, many times as large as all else.
                parser.setHeaderCacheSize(0);
                return parser;
              }
            };
        connection.setTransferEncodingChunkMaxLength(getTransferEncodingChunkMaxLength());
        return configure(connection, connector, end);
      }
    };
  }

  @Override
  protected void setState(State next) {
    if (next == State.HEADER) {
      lineBytes = getHeaderLength();
    }
    super.setState(next);
  }

  @Override
  protected void setState(FieldState next) {
    if (next == FieldState.FIELD) {
      fields++;
    }
    super.setState(next);
  }

  /** Once the headers are complete, Jetty reports every error as an early end of the input. */
  @Override
  protected void badMessage(HttpException error) {
    isTooLong = error.getCode() == HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE_431;
    super.badMessage(error);
  }

  /** Returns true if a body could not be read because its trailers exceed the limit. */
  static boolean hasLongTrailers(Request request) {
    HttpConnection http = (HttpConnection) request.getConnectionMetaData().getConnection();
    return ((MeteredParser) http.getParser()).isTooLong;
  }

  /** Notes that the present request is passed to Javalin. */
  void countServlet() {
    usesServlet = true;
  }

  @Override
  public void reset() {
    maxLineBytes = Math.max(maxLineBytes, line());
    maxFieldBytes = Math.max(maxFieldBytes, fieldBytes());
    maxFields = Math.max(maxFields, fields);
    super.reset();
    if (isStart()) {
      lineBytes = 0;
      fields = 0;
      usesServlet = false;
    }
  }

  int heapBytes() {
    int kept =
        KEPT_PER_BYTE * (Math.max(maxLineBytes, line()) + Math.max(maxFieldBytes, fieldBytes()))
            + KEPT_PER_FIELD * maxFields;
    if (isStart()) {
      return kept;
    }
    int request = REQUEST_BYTES + URI_COPIES * line() + fieldBytes() + FIELD_BYTES * fields;
    return kept + request + (usesServlet ? SERVLET_BYTES : 0);
  }

  private int line() {
    return lineBytes > 0 ? lineBytes : getHeaderLength();
  }

  private int fieldBytes() {
    return Math.max(0, getHeaderLength() - line());
  }
}
