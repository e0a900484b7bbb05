package io.mq.shared.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.List;
import javax.net.SocketFactory;
import okhttp3.OkHttpClient;

/**
 * Creates sockets with TCP_NODELAY for OkHttp. Without it a small request may wait 40 ms for the
 * delayed acknowledgement of the previous one.
 */
public final class NoDelaySocketFactory extends SocketFactory {

  private final Dialer dialer;

  /** Creates sockets that connect to the address that they are given. */
  public NoDelaySocketFactory() {
    this(Dialer.DIRECT);
  }

  private NoDelaySocketFactory(Dialer dialer) {
    this.dialer = dialer;
  }

  /** Lets a client use such sockets, and ask a dialer where they connect. */
  public static OkHttpClient.Builder install(OkHttpClient.Builder client, Dialer dialer) {
    client.socketFactory(new NoDelaySocketFactory(dialer));
    // A name that the dialer leads elsewhere need not resolve here, so it is only passed on. A
    // proxy
    // would connect to that name, and not to where the dialer says.
    return dialer.equals(Dialer.DIRECT)
        ? client
        : client
            .proxy(Proxy.NO_PROXY)
            .dns(host -> List.of(InetAddress.getByAddress(host, new byte[4])));
  }

  private final class RoutedSocket extends Socket {
    @Override
    public void connect(SocketAddress endpoint, int timeoutMillis) throws IOException {
      InetSocketAddress wanted = (InetSocketAddress) endpoint;
      super.connect(dialer.route(wanted.getHostString(), wanted.getPort()), timeoutMillis);
    }
  }

  @Override
  public Socket createSocket() throws IOException {
    Socket socket = dialer.equals(Dialer.DIRECT) ? new Socket() : new RoutedSocket();
    socket.setTcpNoDelay(true);
    return socket;
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    throw new UnsupportedOperationException("OkHttp connects sockets itself");
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort) {
    throw new UnsupportedOperationException("OkHttp connects sockets itself");
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw new UnsupportedOperationException("OkHttp connects sockets itself");
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
    throw new UnsupportedOperationException("OkHttp connects sockets itself");
  }
}
