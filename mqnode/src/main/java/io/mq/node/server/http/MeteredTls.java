package io.mq.node.server.http;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/** Estimates the heap that TLS holds for a connection, as {@link MeteredParser} does for HTTP. */
final class MeteredTls extends SslConnection {

  private static final int SESSION_BYTES = 6 << 10;

  /** Jetty takes such a buffer for a record of any length, and so does a handshake. */
  private static final int BUFFER_BYTES = 20 << 10;

  /** Each name of one letter in a handshake, such as that of a protocol, can become a string. */
  private static final int HANDSHAKE_PER_BYTE = 26;

  /** A session keeps some of what its handshake had beyond this, such as certificates. */
  private static final int USUAL_HANDSHAKE_BYTES = 2 << 10;

  private static final int KEPT_PER_BYTE = 4;

  /** Twice the JDK's limit for a message. Without one, updates of keys would add up for ever. */
  private static final int MAX_HANDSHAKE_BYTES = 64 << 10;

  private volatile int handshakeBytes;
  private volatile boolean isEstablished;
  private volatile boolean holdsInput;

  MeteredTls(Connector connector, SslContextFactory contexts, EndPoint end, SSLEngine engine) {
    super(connector.getByteBufferPool(), connector.getExecutor(), contexts, end, engine);
    addHandshakeListener(
        new SslHandshakeListener() {
          @Override
          public void handshakeSucceeded(Event event) {
            isEstablished = true;
          }
        });
  }

  @Override
  protected SSLEngineResult unwrap(SSLEngine engine, ByteBuffer input, ByteBuffer output)
      throws SSLException {
    SSLEngineResult result = super.unwrap(engine, input, output);
    if (result.bytesProduced() == 0 && result.bytesConsumed() > 0) {
      handshakeBytes = Math.min(MAX_HANDSHAKE_BYTES, handshakeBytes + result.bytesConsumed());
    }
    holdsInput = input.hasRemaining();
    return result;
  }

  /**
   * Returns the estimate, without taking a lock.
   *
   * @param isWriting whether the client has yet to read; input may then be left over, too
   */
  int heapBytes(boolean isWriting) {
    int handshake =
        isEstablished
            ? KEPT_PER_BYTE * Math.max(0, handshakeBytes - USUAL_HANDSHAKE_BYTES)
            : BUFFER_BYTES + HANDSHAKE_PER_BYTE * handshakeBytes;
    return SESSION_BYTES + handshake + BUFFER_BYTES * ((holdsInput ? 1 : 0) + (isWriting ? 2 : 0));
  }
}
