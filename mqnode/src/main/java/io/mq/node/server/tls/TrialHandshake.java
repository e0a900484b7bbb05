package io.mq.node.server.tls;

import io.mq.shared.tls.TlsContext;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * A TLS handshake of a node with itself, in memory. It applies every rule that a peer's handshake
 * will, also those that no list of ours knows: key usages, sizes and curves of keys, constraints in
 * intermediates, and the limit on the length of a chain.
 */
final class TrialHandshake {

  /** Holds all that one side sends before it waits for the other. */
  private static final int FLIGHT_BYTES = 128 << 10;

  /** A handshake has two rounds with TLS 1.3, and three with TLS 1.2. */
  private static final int MAX_ROUNDS = 5;

  private TrialHandshake() {}

  /**
   * Returns the session of the dialing side.
   *
   * @param isMutual whether that side must present the certificate too
   * @throws SSLException if one side refuses the other
   */
  static SSLSession run(TlsContext context, boolean isMutual) throws SSLException {
    SSLEngine dialer = context.ssl().createSSLEngine();
    dialer.setUseClientMode(true);
    SSLEngine server = context.ssl().createSSLEngine();
    server.setUseClientMode(false);
    server.setNeedClientAuth(isMutual);
    dialer.beginHandshake();
    server.beginHandshake();
    ByteBuffer toServer = ByteBuffer.allocate(FLIGHT_BYTES);
    ByteBuffer toDialer = ByteBuffer.allocate(FLIGHT_BYTES);
    for (int round = 0; round < MAX_ROUNDS; round++) {
      boolean dialerIsDone = advance(dialer, toDialer, toServer);
      if (advance(server, toServer, toDialer) && dialerIsDone) {
        return dialer.getSession();
      }
    }
    throw new SSLException("the handshake does not complete");
  }

  /** Runs one side until it waits for the other. Returns true if it has completed the handshake. */
  private static boolean advance(SSLEngine side, ByteBuffer in, ByteBuffer out)
      throws SSLException {
    ByteBuffer plain = ByteBuffer.allocate(side.getSession().getApplicationBufferSize());
    in.flip();
    boolean hasAdvanced = true;
    while (hasAdvanced) {
      hasAdvanced =
          switch (side.getHandshakeStatus()) {
            case NEED_WRAP -> side.wrap(ByteBuffer.allocate(0), out).bytesProduced() > 0;
            case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> side.unwrap(in, plain).bytesConsumed() > 0;
            case NEED_TASK -> {
              side.getDelegatedTask().run();
              yield true;
            }
            case FINISHED, NOT_HANDSHAKING -> false;
          };
    }
    in.compact();
    return side.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
  }
}
