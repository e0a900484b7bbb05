package io.mq.shared.client;

import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * Chooses where a connection goes, for nodes behind a tunnel or a port mapping. As with curl's
 * {@code --connect-to}, URLs, redirects and the names in certificates stay those of the nodes.
 */
public interface Dialer {
  /** Connects to the addresses in the URLs. */
  Dialer DIRECT = InetSocketAddress::new;

  /**
   * Returns the address of a new connection. Called by several threads. A deadline does not
   * interrupt it.
   *
   * @param host as in a URL, but an IPv6 address has no brackets and may be written in full
   */
  InetSocketAddress route(String host, int port) throws IOException;
}
