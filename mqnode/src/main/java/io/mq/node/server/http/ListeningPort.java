package io.mq.node.server.http;

import io.mq.node.server.tls.NodeTls;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.util.Optional;

/**
 * A port opened before its server starts: connections wait in its backlog. Confined to one thread
 * until then.
 */
public final class ListeningPort implements Closeable {

  /** The most that Linux allows by default. A connection that finds it full loses a second. */
  private static final int BACKLOG = 4096;

  private final ServerSocketChannel channel;
  private Optional<PortTls> tls = Optional.empty();

  private ListeningPort(ServerSocketChannel channel) {
    this.channel = channel;
  }

  /**
   * Opens a port at which other nodes of this machine listen, too. The system gives each connection
   * to one of them.
   *
   * @throws IOException with one sentence for the user
   */
  public static ListeningPort bindShared(String ip, int port) throws IOException {
    return bind(ip, port, true);
  }

  /**
   * Opens a port.
   *
   * @param ip a host name or address, IPv6 in brackets
   * @param port 0 for any free port
   * @throws IOException with one sentence for the user
   */
  public static ListeningPort bind(String ip, int port) throws IOException {
    return bind(ip, port, false);
  }

  private static ListeningPort bind(String ip, int port, boolean isShared) throws IOException {
    String host = ip.startsWith("[") ? ip.substring(1, ip.length() - 1) : ip;
    InetSocketAddress address = new InetSocketAddress(host, port);
    if (address.isUnresolved()) {
      throw new IOException("unknown host " + ip);
    }
    ServerSocketChannel channel = ServerSocketChannel.open();
    try {
      // Lets a restarted node bind while its old connections time out.
      channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      if (isShared) {
        channel.setOption(StandardSocketOptions.SO_REUSEPORT, true);
      }
      channel.bind(address, BACKLOG);
      return new ListeningPort(channel);
    } catch (BindException | UnsupportedOperationException e) {
      channel.close();
      throw new IOException("cannot listen on " + ip + ":" + port + ": " + e.getMessage(), e);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /**
   * Makes the server of this port use TLS.
   *
   * @param needsCertificate whether a handshake fails without a client certificate
   */
  public void secure(NodeTls node, boolean needsCertificate) {
    tls = Optional.of(new PortTls(node, needsCertificate));
  }

  Optional<PortTls> tls() {
    return tls;
  }

  /** Returns the port number. */
  public int port() {
    return channel.socket().getLocalPort();
  }

  /** Returns true if only this machine can reach the port. */
  public boolean isLoopback() {
    return channel.socket().getInetAddress().isLoopbackAddress();
  }

  ServerSocketChannel channel() {
    return channel;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
