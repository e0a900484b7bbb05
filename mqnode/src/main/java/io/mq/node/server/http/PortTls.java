package io.mq.node.server.http;

import io.mq.node.server.tls.NodeTls;
import io.mq.node.server.tls.TlsSettings;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * TLS on a port. The first bytes of a connection tell whether it uses TLS. If it must and does not,
 * it still gets an HTTP response, which says what is wrong.
 *
 * @param needsCertificate whether a handshake fails without a client certificate; one that is
 *     presented is always verified
 */
record PortTls(NodeTls node, boolean needsCertificate) {

  boolean isRequired() {
    return node.mode() != TlsSettings.Mode.OPTIONAL;
  }

  /** Returns the protocols of a connector. */
  ConnectionFactory[] around(HttpConnectionFactory http) {
    SslContextFactory.Server contexts =
        new SslContextFactory.Server() {
          @Override
          public SSLContext getSslContext() {
            return node.context().ssl();
          }
        };
    contexts.setSslContext(node.context().ssl());
    contexts.setWantClientAuth(!needsCertificate);
    contexts.setNeedClientAuth(needsCertificate);
    SslConnectionFactory ssl =
        new SslConnectionFactory(contexts, http.getProtocol()) {
          @Override
          protected SslConnection newSslConnection(
              Connector connector, EndPoint end, SSLEngine engine) {
            return new MeteredTls(connector, contexts, end, engine);
          }
        };
    // It would reject forwarded requests, whose Host is that of the follower.
    ssl.setEnsureSecureRequestCustomizer(false);
    return new ConnectionFactory[] {new DetectorConnectionFactory(ssl), http};
  }

  /** Closes the connections of clients and peers whose certificate is no longer trusted. */
  void closeUntrusted(Server server) {
    Map<List<X509Certificate>, Boolean> verdicts = new HashMap<>();
    for (Connector connector : server.getConnectors()) {
      for (EndPoint socket : connector.getConnectedEndPoints()) {
        if (socket.getConnection() instanceof SslConnection ssl) {
          List<X509Certificate> chain = chain(ssl);
          if (!chain.isEmpty() && !verdicts.computeIfAbsent(chain, node::trusts)) {
            ssl.getSslEndPoint().close();
          }
        }
      }
    }
  }

  /** Returns the verified certificates of the other side, if it has presented any. */
  static List<X509Certificate> chain(SslConnection connection) {
    try {
      return Stream.of(connection.getSSLEngine().getSession().getPeerCertificates())
          .map(X509Certificate.class::cast)
          .toList();
    } catch (SSLPeerUnverifiedException e) {
      return List.of();
    }
  }
}
