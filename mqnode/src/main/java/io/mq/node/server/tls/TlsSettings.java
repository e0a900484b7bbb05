package io.mq.node.server.tls;

import java.nio.file.Path;

/**
 * The TLS options of a node.
 *
 * @param certificate serves both ports, and identifies the node when it connects to a peer
 * @param ca the authorities of peers and of client certificates
 */
public record TlsSettings(Path certificate, Path key, Path ca, Mode mode) {

  /** Which connections a node accepts. */
  public enum Mode {
    /** TLS and plain text, for a cluster that is moving from one to the other. */
    OPTIONAL,
    REQUIRED,
    /** TLS, and on the client port only with a client certificate. */
    MUTUAL
  }
}
