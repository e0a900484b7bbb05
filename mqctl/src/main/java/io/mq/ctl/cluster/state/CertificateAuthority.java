package io.mq.ctl.cluster.state;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/**
 * A CA that issues certificates with ECDSA P-256 keys, for servers and clients alike. They have the
 * key identifiers and key usages of RFC 5280, without which Python refuses them from 3.13 on.
 */
public final class CertificateAuthority {

  private static final Duration CA_LIFETIME = Duration.ofDays(3_650);
  private static final Duration LIFETIME = Duration.ofDays(365);

  /** Certificates are valid at once, also on a machine whose clock is behind. */
  private static final Duration BACKDATED = Duration.ofHours(1);

  private static final int SERIAL_BITS = 127;
  private static final int MAX_NAME_CHARS = 40;
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final KeyPurposeId[] SERVER_AND_CLIENT = {
    KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
  };

  /** A certificate and its private key (PKCS #8), as the texts of PEM files. */
  public record Pem(String certificate, String key) {

    /** Omits the key. */
    @Override
    public String toString() {
      return certificate;
    }
  }

  private final X509CertificateHolder certificate;
  private final PrivateKey key;

  private CertificateAuthority(X509CertificateHolder certificate, PrivateKey key) {
    this.certificate = certificate;
    this.key = key;
  }

  /** Creates a CA. Its name gets a random suffix, which tells it from the one it may replace. */
  public static CertificateAuthority create(String name) {
    String prefix = name.substring(0, Math.min(name.length(), MAX_NAME_CHARS));
    X500Name unique = subject(prefix + " CA " + HexFormat.of().toHexDigits(RANDOM.nextInt()));
    try {
      KeyPair keys = newKeys();
      X509v3CertificateBuilder builder =
          builder(unique, unique, keys, CA_LIFETIME)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
      return new CertificateAuthority(sign(builder, keys.getPrivate()), keys.getPrivate());
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException("this Java runtime cannot make ECDSA certificates", e);
    }
  }

  /**
   * Returns the CA that {@link #pem} has described.
   *
   * @param text the certificate and the key, one after the other
   * @throws IllegalArgumentException if the text is anything else
   */
  public static CertificateAuthority read(String text) {
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      if (parser.readObject() instanceof X509CertificateHolder certificate
          && parser.readObject() instanceof PrivateKeyInfo key) {
        return new CertificateAuthority(certificate, new JcaPEMKeyConverter().getPrivateKey(key));
      }
      throw new IllegalArgumentException("expected a certificate and a key");
    } catch (IOException | IllegalStateException e) {
      throw new IllegalArgumentException(e);
    }
  }

  public Pem pem() {
    return pem(certificate, key);
  }

  /** Returns the distinguished name, as a node reports it. */
  public String name() {
    try {
      return new X500Principal(certificate.getSubject().getEncoded()).getName();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Issues a certificate that is valid for a year.
   *
   * @param hosts names, wildcards and IP addresses at which a server is reached; none for a client
   * @throws IllegalArgumentException if the key of this CA is not one for ECDSA
   */
  public Pem issue(String commonName, List<String> hosts) {
    try {
      KeyPair keys = newKeys();
      X509v3CertificateBuilder builder =
          builder(certificate.getSubject(), subject(commonName), keys, LIFETIME)
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(
                  Extension.extendedKeyUsage, false, new ExtendedKeyUsage(SERVER_AND_CLIENT))
              .addExtension(
                  Extension.authorityKeyIdentifier,
                  false,
                  new JcaX509ExtensionUtils()
                      .createAuthorityKeyIdentifier(certificate.getSubjectPublicKeyInfo()));
      if (!hosts.isEmpty()) {
        builder.addExtension(Extension.subjectAlternativeName, false, names(hosts));
      }
      return pem(sign(builder, key), keys.getPrivate());
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private static GeneralNames names(List<String> hosts) {
    return new GeneralNames(
        hosts.stream()
            .map(host -> host.replaceAll("[\\[\\]]", ""))
            .distinct()
            .map(host ->
                new GeneralName(
                    IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
            .toArray(GeneralName[]::new));
  }

  private static X500Name subject(String commonName) {
    return new X500NameBuilder().addRDN(BCStyle.CN, new DERUTF8String(commonName)).build();
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  private static X509v3CertificateBuilder builder(
      X500Name issuer, X500Name subject, KeyPair keys, Duration lifetime)
      throws GeneralSecurityException, IOException {
    Instant now = Instant.now();
    return new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(SERIAL_BITS, RANDOM).setBit(0),
            Date.from(now.minus(BACKDATED)),
            Date.from(now.plus(lifetime)),
            subject,
            keys.getPublic())
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()));
  }

  private static X509CertificateHolder sign(X509v3CertificateBuilder builder, PrivateKey key)
      throws OperatorCreationException {
    return builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key));
  }

  private static Pem pem(X509CertificateHolder certificate, PrivateKey key) {
    try {
      return new Pem(
          pem("CERTIFICATE", certificate.getEncoded()), pem("PRIVATE KEY", key.getEncoded()));
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String pem(String type, byte[] content) throws IOException {
    StringWriter text = new StringWriter();
    try (PemWriter writer = new PemWriter(text)) {
      writer.writeObject(new PemObject(type, content));
    }
    return text.toString();
  }
}
