package io.mq.node.server.tls;

import io.mq.shared.tls.TlsContext;
import io.mq.shared.tls.TlsFileException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import okhttp3.ConnectionSpec;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import org.eclipse.jetty.util.ssl.X509;

/** Reads names and dates from certificates, and checks that a node can work with its own. */
public final class Certificates {

  /** The key exchange of TLS 1.3, in the terms of the JDK's trust managers. */
  static final String KEY_EXCHANGE = "UNKNOWN";

  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
  private static final List<String> ALL_ADDRESSES = List.of("0.0.0.0", "[::]");

  private Certificates() {}

  /** Returns the common name of the subject, if it has exactly one. */
  public static Optional<String> commonName(X509Certificate certificate) {
    try {
      List<Object> names =
          new LdapName(certificate.getSubjectX500Principal().getName())
              .getRdns().stream()
                  .filter(part -> part.getType().equalsIgnoreCase("CN"))
                  .map(part -> part.getValue())
                  .toList();
      return names.size() == 1 && names.getFirst() instanceof String name
          ? Optional.of(name)
          : Optional.empty();
    } catch (InvalidNameException e) {
      return Optional.empty();
    }
  }

  /** Returns true if a node accepts a link with this certificate from the peer at a URL. */
  public static boolean isFor(X509Certificate certificate, String url) {
    try {
      return certificate.getSubjectAlternativeNames() != null
          && new X509("", certificate).matches(host(url));
    } catch (CertificateException | IllegalArgumentException e) {
      return false;
    }
  }

  /** Unlike {@link URI}, accepts the underscores in the names of containers. */
  private static String host(String url) {
    return url.replaceFirst("^https?://", "").replaceFirst(":[0-9]+$", "");
  }

  /**
   * Applies the checks to a node's own certificate that its clients and peers will apply.
   *
   * @param url at which peers reach the node
   * @param hasPeers whether the certificate must also work as a client certificate
   */
  static void requireUsable(TlsContext context, TlsSettings files, String url, boolean hasPeers)
      throws TlsFileException {
    Optional<String> objection;
    try {
      objection = objection(context, url, hasPeers);
    } catch (CertificateException e) {
      objection = Optional.of("cannot be verified with the CA in " + files.ca() + cause(e));
    } catch (SSLException e) {
      objection = Optional.of("fails in a TLS handshake" + cause(e));
    }
    if (objection.isPresent()) {
      throw new TlsFileException(
          "the certificate in " + files.certificate() + " " + objection.get());
    }
  }

  private static Optional<String> objection(TlsContext context, String url, boolean hasPeers)
      throws CertificateException, SSLException {
    X509Certificate own = context.chain().getFirst();
    Instant now = Instant.now();
    if (now.isAfter(expiry(context))) {
      return Optional.of("expired at " + expiry(context));
    }
    if (now.isBefore(own.getNotBefore().toInstant())) {
      return Optional.of("is not valid before " + own.getNotBefore().toInstant());
    }
    // The handshake finds the next three faults too, but explains them less well.
    List<String> usages = own.getExtendedKeyUsage();
    if (usages != null && !usages.contains(SERVER_AUTH)) {
      return Optional.of("lacks the extended key usage serverAuth");
    }
    if (usages != null && hasPeers && !usages.contains(CLIENT_AUTH)) {
      return Optional.of("lacks the extended key usage clientAuth, which peers require");
    }
    context
        .trust()
        .checkServerTrusted(context.chain().toArray(X509Certificate[]::new), KEY_EXCHANGE);
    SSLSession session = TrialHandshake.run(context, hasPeers);
    if (!ALL_ADDRESSES.contains(host(url)) && !(isFor(own, url) && isDialable(session, url))) {
      return Optional.of(
          "is not for %s; add that to its subject alternative names, as %s"
              .formatted(
                  host(url), host(url).matches("[0-9.]+|\\[.*") ? "an IP address" : "a DNS name"));
    }
    // The JDK ignores the dates of a CA, but OpenSSL, and with it most clients, does not.
    return caExpiry(context).filter(now::isAfter).map(end -> "is from a CA that expired at " + end);
  }

  /** Asks the client that opens links. It takes no common name, nor an address as a DNS name. */
  private static boolean isDialable(SSLSession session, String url) {
    HttpUrl target = HttpUrl.parse(url);
    return target != null
        && new OkHttpClient.Builder()
            .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
            .build()
            .hostnameVerifier()
            .verify(target.host(), session);
  }

  private static String cause(Throwable e) {
    return e.getCause() == null ? " (" + e.getMessage() + ")" : cause(e.getCause());
  }

  /** Returns when the own certificate or one of its intermediates expires. */
  static Instant expiry(TlsContext context) {
    return context.chain().stream()
        .map(certificate -> certificate.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  /** Returns when the CA of the own certificate expires. Others in the file do not count. */
  static Optional<Instant> caExpiry(TlsContext context) {
    return Stream.of(context.trust().getAcceptedIssuers())
        .filter(ca -> context.chain().stream().anyMatch(each -> hasSigned(ca, each)))
        .map(ca -> ca.getNotAfter().toInstant())
        .max(Comparator.naturalOrder());
  }

  private static boolean hasSigned(X509Certificate ca, X509Certificate certificate) {
    try {
      if (!ca.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
        return false;
      }
      certificate.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
