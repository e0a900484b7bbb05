package io.mq.shared.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;
import okhttp3.ConnectionSpec;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;

/** Gives each new connection of OkHttp the certificates that are current at that moment. */
public final class TlsSockets extends SSLSocketFactory {

  private final Supplier<TlsContext> current;

  private TlsSockets(Supplier<TlsContext> current) {
    this.current = current;
  }

  /** Lets a client call {@code https} URLs. It verifies the server's certificate and name. */
  public static OkHttpClient.Builder install(
      OkHttpClient.Builder client, Supplier<TlsContext> current) {
    return client
        .connectionSpecs(List.of(ConnectionSpec.MODERN_TLS, ConnectionSpec.CLEARTEXT))
        .protocols(List.of(Protocol.HTTP_1_1))
        // OkHttp needs the trust manager only for certificate pinning.
        .sslSocketFactory(new TlsSockets(current), current.get().trust());
  }

  private SSLSocketFactory factory() {
    return current.get().ssl().getSocketFactory();
  }

  @Override
  public Socket createSocket(Socket socket, String host, int port, boolean autoClose)
      throws IOException {
    return factory().createSocket(socket, host, port, autoClose);
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return factory().createSocket(host, port);
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    return factory().createSocket(host, port, local, localPort);
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return factory().createSocket(host, port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    return factory().createSocket(host, port, local, localPort);
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return factory().getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return factory().getSupportedCipherSuites();
  }
}
