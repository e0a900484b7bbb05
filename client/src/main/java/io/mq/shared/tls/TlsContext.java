package io.mq.shared.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The certificate, key and trusted authorities that PEM files contained at one moment. Immutable.
 * Each has its own session cache, so no session is resumed under other authorities than those that
 * verified it.
 */
public final class TlsContext {

  private static final int MAX_CACHED_SESSIONS = 1_000;

  /** The key store never leaves memory. */
  private static final char[] NO_PASSWORD = {};

  private record Content(
      Optional<PemFile> ca, Optional<PemFile> certificate, Optional<PemFile> key) {}

  private final Content content;
  private final List<X509Certificate> chain;
  private final X509TrustManager trust;
  private final SSLContext ssl;

  private TlsContext(Content content) throws IOException, GeneralSecurityException {
    this.content = content;
    this.chain =
        content.certificate().isPresent() ? content.certificate().get().certificates() : List.of();
    this.trust = trustManager(content.ca());
    this.ssl = SSLContext.getInstance("TLS");
    ssl.init(keyManagers(), new X509TrustManager[] {trust}, null);
    ssl.getServerSessionContext().setSessionCacheSize(MAX_CACHED_SESSIONS);
  }

  /**
   * Reads files.
   *
   * @param ca the trusted authorities; empty for those of the JDK
   * @param certificate followed by its intermediate certificates; present if {@code key} is
   */
  public static TlsContext load(Optional<Path> ca, Optional<Path> certificate, Optional<Path> key)
      throws TlsFileException {
    return of(new Content(read(ca), read(certificate), read(key)));
  }

  /**
   * Reads the files again, and returns this object if they are unchanged. Compares their content,
   * because times and sizes miss a swapped symbolic link.
   */
  public TlsContext reload() throws TlsFileException {
    Content now =
        new Content(
            read(content.ca().map(PemFile::path)),
            read(content.certificate().map(PemFile::path)),
            read(content.key().map(PemFile::path)));
    return now.equals(content) ? this : of(now);
  }

  private static Optional<PemFile> read(Optional<Path> file) throws TlsFileException {
    return file.isPresent() ? Optional.of(PemFile.read(file.get())) : Optional.empty();
  }

  private static TlsContext of(Content content) throws TlsFileException {
    try {
      return new TlsContext(content);
    } catch (TlsFileException e) {
      throw e;
    } catch (IOException | GeneralSecurityException e) {
      throw new TlsFileException("cannot set up TLS: " + e.getMessage());
    }
  }

  private static X509TrustManager trustManager(Optional<PemFile> ca)
      throws IOException, GeneralSecurityException {
    KeyStore store = null;
    if (ca.isPresent()) {
      store = emptyStore();
      for (X509Certificate authority : ca.get().certificates()) {
        store.setCertificateEntry("ca" + store.size(), authority);
      }
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return (X509TrustManager) factory.getTrustManagers()[0];
  }

  private KeyManager[] keyManagers() throws IOException, GeneralSecurityException {
    if (chain.isEmpty()) {
      return new KeyManager[0];
    }
    KeyStore store = emptyStore();
    store.setKeyEntry(
        "own",
        content.key().orElseThrow().keyOf(content.certificate().orElseThrow()),
        NO_PASSWORD,
        chain.toArray(X509Certificate[]::new));
    KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
    factory.init(store, NO_PASSWORD);
    return factory.getKeyManagers();
  }

  /** PKCS #12 would spend thousands of hash rounds on encrypting the key. */
  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }

  public SSLContext ssl() {
    return ssl;
  }

  public X509TrustManager trust() {
    return trust;
  }

  /** Returns the own certificate and its intermediates; empty for a client without one. */
  public List<X509Certificate> chain() {
    return chain;
  }
}
