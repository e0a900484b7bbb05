package io.mq.node.http;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.util.Blocker;
import org.eclipse.jetty.util.Callback;

/**
 * The response of one of the {@link DirectRoutes}. A short one is sent in one write; a long one is
 * streamed, which blocks while the client does not read. Not thread-safe.
 */
final class DirectResponse extends ServletOutputStream {

  private static final int BUFFER_BYTES = 16 << 10;
  private static final int USUAL_HEAD_CHARS = 256;

  private final DirectEndPoint endPoint;
  private final HttpFields.Mutable headers = HttpFields.build();
  private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
  private int status = HttpStatus.OK_200;
  private boolean isCommitted;
  private boolean isChunked;

  DirectResponse(DirectEndPoint endPoint) {
    this.endPoint = endPoint;
  }

  HttpFields.Mutable headers() {
    return headers;
  }

  void status(int status) {
    this.status = status;
  }

  /** Replaces the body. If a part of another one was sent already, closes the connection. */
  void body(byte[] body) {
    if (isCommitted) {
      endPoint.close();
    }
    headers.remove(HttpHeader.CONTENT_LENGTH);
    unsent.reset();
    unsent.writeBytes(body);
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    unsent.write(bytes, offset, length);
    if (unsent.size() >= BUFFER_BYTES) {
      try (Blocker.Callback written = Blocker.callback()) {
        endPoint.write(written, takeUnsent(false));
        written.block();
      }
    }
  }

  /** Sends the rest of the response, without blocking. */
  void finish() {
    Runnable whenSent =
        headers.contains(HttpHeader.CONNECTION, "close") ? endPoint::close : endPoint::responseSent;
    endPoint.write(Callback.from(whenSent, endPoint::close), takeUnsent(true));
  }

  private ByteBuffer takeUnsent(boolean isLast) {
    String before = isCommitted ? "" : commit(isLast);
    String after = isChunked && isLast ? "0\r\n\r\n" : "";
    if (isChunked && unsent.size() > 0) {
      before += Integer.toHexString(unsent.size()) + "\r\n";
      after = "\r\n" + after;
    }
    ByteBuffer bytes =
        ByteBuffer.allocate(before.length() + unsent.size() + after.length())
            .put(before.getBytes(StandardCharsets.ISO_8859_1))
            .put(unsent.toByteArray())
            .put(after.getBytes(StandardCharsets.ISO_8859_1))
            .flip();
    unsent.reset();
    return bytes;
  }

  /** Returns the status line and the headers. */
  private String commit(boolean hasWholeBody) {
    isCommitted = true;
    if (hasWholeBody) {
      headers.put(HttpHeader.CONTENT_LENGTH, unsent.size());
    } else if (!headers.contains(HttpHeader.CONTENT_LENGTH)) {
      headers.put(HttpHeader.TRANSFER_ENCODING, "chunked");
      isChunked = true;
    }
    StringBuilder head = new StringBuilder(USUAL_HEAD_CHARS);
    head.append("HTTP/1.1 ").append(status).append(' ').append(HttpStatus.getMessage(status));
    for (HttpField header : headers) {
      String value = header.getValue().replace('\r', ' ').replace('\n', ' ');
      head.append("\r\n").append(header.getName()).append(": ").append(value);
    }
    return head.append("\r\n\r\n").toString();
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void setWriteListener(WriteListener listener) {
    throw new UnsupportedOperationException("direct routes use blocking writes");
  }
}
