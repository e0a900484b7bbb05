package io.mq.shared.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/** The content of a PEM file (RFC 7468). Text around its blocks is ignored. */
record PemFile(Path path, String text) {

  private static final int MAX_BYTES = 1 << 20;
  private static final String BEGIN = "-----BEGIN ";
  private static final String DASHES = "-----";

  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

  private record Block(String label, String body) {}

  static PemFile read(Path path) throws TlsFileException {
    if (Files.exists(path) && !Files.isRegularFile(path)) {
      throw new TlsFileException(path + " is not a regular file");
    }
    byte[] bytes;
    try (InputStream in = Files.newInputStream(path)) {
      bytes = in.readNBytes(MAX_BYTES + 1);
    } catch (AccessDeniedException e) {
      throw new TlsFileException("cannot read " + path + ": permission denied");
    } catch (IOException e) {
      throw new TlsFileException(
          Files.exists(path)
              ? "cannot read " + path + ": " + e.getMessage()
              : path + " does not exist");
    }
    if (bytes.length > MAX_BYTES) {
      throw new TlsFileException(path + " is larger than 1 MiB");
    }
    return new PemFile(path, new String(bytes, StandardCharsets.ISO_8859_1));
  }

  /** Returns all certificates, at least one. */
  List<X509Certificate> certificates() throws TlsFileException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Block block : blocks()) {
      if (block.label().equals("CERTIFICATE")) {
        try {
          InputStream der = new ByteArrayInputStream(decode(block));
          certificates.add(
              (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(der));
        } catch (CertificateException e) {
          throw wrong("has a damaged certificate");
        }
      }
    }
    if (certificates.isEmpty()) {
      throw wrong("has no certificate in PEM format (BEGIN CERTIFICATE)");
    }
    return List.copyOf(certificates);
  }

  /** Returns the private key of the first certificate in another file, or in this one. */
  PrivateKey keyOf(PemFile certificate) throws TlsFileException {
    Block block =
        blocks().stream()
            .filter(each -> each.label().endsWith("PRIVATE KEY"))
            .findFirst()
            .orElseThrow(() -> wrong("has no private key in PEM format (BEGIN PRIVATE KEY)"));
    if (block.label().startsWith("ENCRYPTED") || block.body().contains("ENCRYPTED")) {
      throw wrong("is encrypted; remove the passphrase with openssl pkey");
    }
    PublicKey publicKey = certificate.certificates().getFirst().getPublicKey();
    byte[] pkcs8 =
        switch (block.label()) {
          case "PRIVATE KEY" -> decode(block);
          case "RSA PRIVATE KEY", "EC PRIVATE KEY" -> toPkcs8(decode(block), publicKey);
          default -> throw wrong("has a key in another format than PKCS #8, PKCS #1 or SEC 1");
        };
    String algorithm = signatureAlgorithm(publicKey, certificate);
    try {
      PrivateKey key =
          KeyFactory.getInstance(publicKey.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      if (signature.verify(signed)) {
        return key;
      }
    } catch (GeneralSecurityException e) {
      // A key of another type or size fails here.
    }
    throw wrong("is not the key of the first certificate in " + certificate.path());
  }

  private static String signatureAlgorithm(PublicKey key, PemFile file) throws TlsFileException {
    return switch (key.getAlgorithm()) {
      case "RSA" -> "SHA256withRSA";
      case "EC" -> "SHA256withECDSA";
      case "EdDSA", "Ed25519", "Ed448" -> "EdDSA";
      default -> throw file.wrong("is for a " + key.getAlgorithm() + " key; use RSA, EC or EdDSA");
    };
  }

  /**
   * The JDK reads only PKCS #8, which is a key in one of the older formats with its algorithm in
   * front. The encoding of the public key starts with the same algorithm.
   */
  private static byte[] toPkcs8(byte[] key, PublicKey publicKey) {
    byte[] info = publicKey.getEncoded();
    int start = 2 + (info[1] < 0 ? info[1] & 0x7f : 0);
    byte[] algorithm = Arrays.copyOfRange(info, start, start + 2 + (info[start + 1] & 0x7f));
    return der(SEQUENCE, VERSION_0, algorithm, der(OCTET_STRING, key));
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    int lengthBytes = (BigInteger.valueOf(length).bitLength() + 7) / 8;
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length < 0x80) {
      out.write(length);
    } else {
      out.write(0x80 | lengthBytes);
      for (int i = lengthBytes - 1; i >= 0; i--) {
        out.write(length >> (8 * i));
      }
    }
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  private List<Block> blocks() throws TlsFileException {
    List<Block> blocks = new ArrayList<>();
    for (int at = text.indexOf(BEGIN); at >= 0; ) {
      int labelEnd = text.indexOf(DASHES, at + BEGIN.length());
      String label = labelEnd < 0 ? "" : text.substring(at + BEGIN.length(), labelEnd);
      int end = labelEnd < 0 ? -1 : text.indexOf("-----END " + label, labelEnd + DASHES.length());
      if (end < 0) {
        // Using the blocks before it would drop an authority from a half-written file.
        throw wrong("is cut off: a BEGIN line has no END line");
      }
      blocks.add(new Block(label, text.substring(labelEnd + DASHES.length(), end)));
      at = text.indexOf(BEGIN, end);
    }
    return blocks;
  }

  private byte[] decode(Block block) throws TlsFileException {
    try {
      return Base64.getDecoder().decode(block.body().replaceAll("\\s", ""));
    } catch (IllegalArgumentException e) {
      throw wrong("has a block that is not valid Base64");
    }
  }

  private TlsFileException wrong(String what) {
    return new TlsFileException(path + " " + what);
  }

  /** Omits the text, which may be a key. */
  @Override
  public String toString() {
    return path.toString();
  }
}
