package io.mq.ctl.cluster.state;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import okhttp3.tls.HeldCertificate;

/** A CA that issues certificates with ECDSA P-256 keys, for servers and clients alike. */
public final class CertificateAuthority {

  private static final Duration CA_LIFETIME = Duration.ofDays(3_650);
  private static final Duration LIFETIME = Duration.ofDays(365);

  /** Certificates are valid at once, also on a machine whose clock is behind. */
  private static final Duration BACKDATED = Duration.ofHours(1);

  private static final int SERIAL_BITS = 127;
  private static final int MAX_NAME_CHARS = 40;
  private static final SecureRandom RANDOM = new SecureRandom();

  /** A certificate and its private key (PKCS #8), as the texts of PEM files. */
  public record Pem(String certificate, String key) {

    /** Omits the key. */
    @Override
    public String toString() {
      return certificate;
    }
  }

  private final HeldCertificate own;

  private CertificateAuthority(HeldCertificate own) {
    this.own = own;
  }

  /** Creates a CA. Its name gets a random suffix, which tells it from the one it may replace. */
  public static CertificateAuthority create(String name) {
    String prefix = name.substring(0, Math.min(name.length(), MAX_NAME_CHARS));
    String unique = prefix + " CA " + HexFormat.of().toHexDigits(RANDOM.nextInt());
    return new CertificateAuthority(builder(unique, CA_LIFETIME).certificateAuthority(0).build());
  }

  /**
   * Returns the CA that {@link #pem} has described.
   *
   * @param text the certificate and the key, one after the other
   * @throws IllegalArgumentException if the text is anything else
   */
  public static CertificateAuthority read(String text) {
    return new CertificateAuthority(HeldCertificate.decode(text));
  }

  public Pem pem() {
    return pem(own);
  }

  /** Returns the distinguished name. */
  public String name() {
    return own.certificate().getSubjectX500Principal().getName();
  }

  /**
   * Issues a certificate that is valid for a year.
   *
   * @param hosts names, wildcards and IP addresses at which a server is reached; none for a client
   */
  public Pem issue(String commonName, List<String> hosts) {
    HeldCertificate.Builder builder = builder(commonName, LIFETIME).signedBy(own);
    hosts.stream()
        .map(host -> host.replaceAll("[\\[\\]]", ""))
        .distinct()
        .forEach(builder::addSubjectAlternativeName);
    return pem(builder.build());
  }

  private static HeldCertificate.Builder builder(String commonName, Duration lifetime) {
    Instant now = Instant.now();
    return new HeldCertificate.Builder()
        .commonName(commonName)
        .serialNumber(new BigInteger(SERIAL_BITS, RANDOM).setBit(0))
        .validityInterval(now.minus(BACKDATED).toEpochMilli(), now.plus(lifetime).toEpochMilli());
  }

  private static Pem pem(HeldCertificate held) {
    return new Pem(held.certificatePem(), held.privateKeyPkcs8Pem());
  }
}
