package io.mq.shared.client;

import io.mq.shared.tls.TlsContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Whom a client trusts, and how it proves who it is. The files are PEM, apply to {@code https}
 * URLs, and are read again for each new connection, so they can be replaced while a client runs.
 *
 * @param ca the authorities that sign the nodes' certificates; empty for those of the JDK
 * @param certificate the client certificate, followed by its intermediates
 * @param key of the client certificate; may be the same file
 * @param token sent as {@code Authorization: Bearer}
 */
public record Credentials(
    Optional<Path> ca, Optional<Path> certificate, Optional<Path> key, Optional<String> token) {

  /** Trusts the authorities of the JDK, and proves nothing. */
  public static final Credentials NONE =
      new Credentials(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  /**
   * Validates the values.
   *
   * @throws IllegalArgumentException if certificate or key is missing, or the token does not fit in
   *     a header
   */
  public Credentials {
    if (certificate.isPresent() != key.isPresent()) {
      throw new IllegalArgumentException("a client certificate and its key must be given together");
    }
    // A token that was read from a file ends in a line break.
    token = token.map(String::strip);
    if (token.isPresent() && !token.get().matches("[ -~]+")) {
      throw new IllegalArgumentException("a token must consist of printable ASCII characters");
    }
  }

  /** Returns a copy that trusts only the authorities in a file. */
  public Credentials withCa(Path file) {
    return new Credentials(Optional.of(file), certificate, key, token);
  }

  /** Returns a copy with a client certificate. */
  public Credentials withCertificate(Path certificateFile, Path keyFile) {
    return new Credentials(ca, Optional.of(certificateFile), Optional.of(keyFile), token);
  }

  /** Returns a copy with a bearer token. */
  public Credentials withToken(String secret) {
    return new Credentials(ca, certificate, key, Optional.of(secret));
  }

  /**
   * Reads the files now, instead of at the first request.
   *
   * @throws IOException with one sentence, if a file cannot be used
   */
  public void check() throws IOException {
    TlsContext.load(ca, certificate, key);
  }

  /** Omits the token. */
  @Override
  public String toString() {
    return "CA " + ca + ", certificate " + certificate + (token.isPresent() ? ", a token" : "");
  }
}
