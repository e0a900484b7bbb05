package io.mq.shared.tls;

import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;

/** Says in plain words why a TLS connection to a server was not established. */
public final class TlsErrors {

  private TlsErrors() {}

  /**
   * Returns the reason if one side refused the other, in which case the server has not read any
   * request. Returns empty for a connection that merely broke.
   */
  public static Optional<String> explain(Throwable failure) {
    if (isPlainServer(failure)) {
      return Optional.of("the server does not speak TLS");
    }
    if (failure instanceof SSLPeerUnverifiedException) {
      return Optional.of("the server's certificate is for another name");
    }
    if (!(failure instanceof SSLHandshakeException)) {
      return Optional.empty();
    }
    if (has(failure, CertificateExpiredException.class)) {
      return Optional.of("the server's certificate has expired");
    }
    if (has(failure, CertificateNotYetValidException.class)) {
      return Optional.of("the server's certificate is not valid yet");
    }
    if (has(failure, CertificateException.class)) {
      return Optional.of("the server's certificate is not from a trusted CA");
    }
    return message(failure).matches(".*received fatal alert: .*(certificate|unknown_ca).*")
        ? Optional.of("the server requires a valid client certificate from a CA that it trusts")
        : Optional.empty();
  }

  /** Returns true if the server answered the handshake in plain text. */
  public static boolean isPlainServer(Throwable failure) {
    return failure instanceof SSLException && message(failure).contains("unrecognized ssl message");
  }

  private static String message(Throwable failure) {
    return String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
  }

  private static boolean has(Throwable failure, Class<? extends Throwable> type) {
    return failure != null && (type.isInstance(failure) || has(failure.getCause(), type));
  }
}
