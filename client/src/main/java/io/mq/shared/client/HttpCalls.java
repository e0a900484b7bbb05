package io.mq.shared.client;

import io.mq.shared.tls.TlsContext;
import io.mq.shared.tls.TlsFileException;
import io.mq.shared.tls.TlsSockets;
import java.io.IOException;
import java.util.Optional;
import okhttp3.Call;
import okhttp3.OkHttpClient;
import okhttp3.Request;

/**
 * Applies {@link Credentials} to calls of OkHttp. Sets TLS up at the first {@code https} URL, so
 * that clients of a plain cluster do not wait for it. Thread-safe.
 */
public final class HttpCalls {

  private static final String AUTHORIZATION = "Authorization";

  private final OkHttpClient plain;
  private final Credentials credentials;
  private volatile Optional<String> token;
  private volatile OkHttpClient secure;
  private TlsContext context;

  /** Uses the settings, the connection pool and the dispatcher of {@code plain}. */
  public HttpCalls(OkHttpClient plain, Credentials credentials) {
    this.plain = plain;
    this.credentials = credentials;
    this.token = credentials.token();
  }

  void setToken(String secret) {
    token = credentials.withToken(secret).token();
  }

  /**
   * Prepares a call. Adds the token unless the request has one of its own.
   *
   * @throws IOException if a file of the credentials cannot be used
   */
  public Call newCall(Request request) throws IOException {
    OkHttpClient client = request.isHttps() ? secure() : plain;
    Optional<String> secret = token;
    if (secret.isEmpty() || request.header(AUTHORIZATION) != null) {
      return client.newCall(request);
    }
    return client.newCall(
        request.newBuilder().header(AUTHORIZATION, "Bearer " + secret.get()).build());
  }

  private OkHttpClient secure() throws IOException {
    if (secure == null) {
      synchronized (this) {
        if (secure == null) {
          context = TlsContext.load(credentials.ca(), credentials.certificate(), credentials.key());
          secure = TlsSockets.install(plain.newBuilder(), this::current).build();
        }
      }
    }
    return secure;
  }

  private synchronized TlsContext current() {
    try {
      context = context.reload();
    } catch (TlsFileException e) {
      // The files may be half replaced. What they had before may still work.
    }
    return context;
  }
}
