package io.mq.node.server.http;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/**
 * Writes a stream of events in complete chunks. Jetty sends the line break that ends a chunk only
 * with the next chunk, and some clients, such as Python's requests, hold an event back until then.
 *
 * <p>Jetty still writes the head and the end of the response. It must write no chunk before these.
 */
final class WholeChunks {

  private static final byte[] CRLF = {'\r', '\n'};

  private WholeChunks() {}

  /** Returns true for a stream of events that is sent in chunks. */
  static boolean suit(Request request, Response response) {
    return response.getHeaders().contains(HttpHeader.CONTENT_TYPE, "text/event-stream")
        && response.getHeaders().contains(HttpHeader.TRANSFER_ENCODING, "chunked")
        && request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_1
        && !request.getMethod().equals("HEAD");
  }

  static void write(Request request, Response response, ByteBuffer bytes, Callback written) {
    EndPoint socket = request.getConnectionMetaData().getConnection().getEndPoint();
    if (response.isCommitted()) {
      write(socket, bytes, written);
    } else {
      response.write(
          false,
          BufferUtil.EMPTY_BUFFER,
          Callback.from(
              written.getInvocationType(), () -> write(socket, bytes, written), written::failed));
    }
  }

  private static void write(EndPoint socket, ByteBuffer bytes, Callback written) {
    if (!bytes.hasRemaining()) {
      written.succeeded(); // An empty chunk would end the response.
      return;
    }
    byte[] size = Integer.toHexString(bytes.remaining()).getBytes(StandardCharsets.US_ASCII);
    ByteBuffer chunk = ByteBuffer.allocate(size.length + bytes.remaining() + 2 * CRLF.length);
    Callback.Completable sent = new Callback.Completable(written.getInvocationType());
    socket.write(sent, chunk.put(size).put(CRLF).put(bytes).put(CRLF).flip());
    // Jetty's idle timeout ends only the writes that it knows of.
    written.completeWith(sent.orTimeout(socket.getIdleTimeout(), TimeUnit.MILLISECONDS));
  }
}
