package io.mq.shared.client;

import io.mq.shared.tls.TlsErrors;
import io.mq.shared.tls.TlsFileException;
import io.mq.shared.wire.Headers;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.ConnectionPool;
import okhttp3.ConnectionSpec;
import okhttp3.Dns;
import okhttp3.EventListener;
import okhttp3.Interceptor;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.ResponseBody;
import okio.Buffer;
import okio.ForwardingSource;
import okio.Okio;
import okio.Source;

/**
 * An HTTP client without redirects and automatic retries. Thread-safe. An interrupt ends requests
 * that wait for messages, and all calls of virtual threads.
 */
public final class Http implements AutoCloseable {

  private static final MediaType JSON = MediaType.get("application/json");

  private static final String RETRY_AFTER = "Retry-After";

  /**
   * OkHttp repeats a request after 503 with {@code Retry-After: 0}, and has no setting against it.
   * The header has this name while the response passes that step.
   */
  private static final String HIDDEN_RETRY_AFTER = "Mq-Hidden-Retry-After";

  static final long NO_TIMEOUT = Long.MAX_VALUE;

  /** Follows one request. Its methods are called on any thread. */
  interface Observer {
    int connectMillis();

    /** Gets what cuts the request off. */
    default void started(Runnable cancel) {}

    default void connected() {}

    /** Hears that bytes of the response have arrived. */
    default void received() {}
  }

  private final OkHttpClient client;
  private final Credentials credentials;
  private final HttpCalls calls;

  /** A client without credentials. */
  public Http(int connectTimeoutMillis, int maxIdleConnections) {
    this(connectTimeoutMillis, maxIdleConnections, Credentials.NONE);
  }

  /** A client that keeps up to {@code maxIdleConnections} idle connections. */
  public Http(int connectTimeoutMillis, int maxIdleConnections, Credentials credentials) {
    this(connectTimeoutMillis, maxIdleConnections, credentials, Dialer.DIRECT);
  }

  /** A client whose connections go where a dialer says. */
  public Http(
      int connectTimeoutMillis, int maxIdleConnections, Credentials credentials, Dialer dialer) {
    this(
        connectTimeoutMillis,
        maxIdleConnections,
        credentials,
        dialer,
        new OkHttpClient.Builder().dns(new Lookups(Dns.SYSTEM)));
  }

  /** Takes the resolver and the proxies from {@code system}. */
  Http(
      int connectTimeoutMillis,
      int maxIdleConnections,
      Credentials credentials,
      Dialer dialer,
      OkHttpClient.Builder system) {
    this.credentials = credentials;
    client =
        NoDelaySocketFactory.install(system, dialer)
            .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
            .connectTimeout(connectTimeoutMillis, TimeUnit.MILLISECONDS)
            // Each call has a timeout of its own.
            .readTimeout(0, TimeUnit.MILLISECONDS)
            .writeTimeout(0, TimeUnit.MILLISECONDS)
            .connectionPool(new ConnectionPool(maxIdleConnections, 1, TimeUnit.MINUTES))
            // Retrying a put outside a session could put the message twice.
            .retryOnConnectionFailure(false)
            .followRedirects(false)
            // It throws an undeclared InterruptedException when a thread is interrupted.
            .fastFallback(false)
            .proxyAuthenticator((route, response) -> refuseTunnelLogin(response))
            .addNetworkInterceptor(Http::refuseLogin)
            .addNetworkInterceptor(chain -> rename(chain, RETRY_AFTER, HIDDEN_RETRY_AFTER))
            .addInterceptor(chain -> rename(chain, HIDDEN_RETRY_AFTER, RETRY_AFTER))
            .addInterceptor(Http::observe)
            .eventListenerFactory(Http::sentFlag)
            .build();
    calls = new HttpCalls(client, credentials);
  }

  /** OkHttp also asks before it opens a tunnel, with a response of its own making. */
  private static Request refuseTunnelLogin(Response response) throws ProxyLoginException {
    if ("OkHttp-Preemptive".equals(response.header("Proxy-Authenticate"))) {
      return null;
    }
    throw new ProxyLoginException(response.request().url().host());
  }

  private static Response refuseLogin(Interceptor.Chain chain) throws IOException {
    Response response = chain.proceed(chain.request());
    if (response.code() == ProxyLoginException.STATUS) {
      response.close();
      throw new ProxyLoginException(chain.request().url().host());
    }
    return response;
  }

  private static Response observe(Interceptor.Chain chain) throws IOException {
    SentFlag flag = chain.request().tag(SentFlag.class);
    if (flag == null || flag.observer == null) {
      return Lookups.proceed(chain, 0);
    }
    Observer observer = flag.observer;
    // A name that does not resolve counts like a node that cannot be reached: the next is tried.
    int millis = observer.connectMillis();
    Response response =
        Lookups.proceed(chain.withConnectTimeout(millis, TimeUnit.MILLISECONDS), millis);
    observer.received();
    ResponseBody body = response.body();
    Source observed =
        new ForwardingSource(body.source()) {
          @Override
          public long read(Buffer sink, long max) throws IOException {
            long count = super.read(sink, max);
            observer.received();
            return count;
          }
        };
    return response
        .newBuilder()
        .body(ResponseBody.create(Okio.buffer(observed), body.contentType(), body.contentLength()))
        .build();
  }

  /** Replaces the bearer token of later requests. */
  void setToken(String token) {
    calls.setToken(token);
  }

  private static Response rename(Interceptor.Chain chain, String from, String to)
      throws IOException {
    Response response = chain.proceed(chain.request());
    String value = response.header(from);
    if (value == null) {
      return response;
    }
    // The usual methods throw on values outside ASCII, which a server may send.
    okhttp3.Headers headers =
        response.headers().newBuilder().removeAll(from).addUnsafeNonAscii(to, value).build();
    return response.newBuilder().headers(headers).build();
  }

  /**
   * Sends a request and returns the response.
   *
   * @param baseUrl of the node, without a trailing slash
   * @throws NoResponseException if there is no response within {@code timeoutMillis}
   */
  public HttpResponse send(String baseUrl, HttpRequest request, long timeoutMillis)
      throws NoResponseException {
    return send(baseUrl, request, timeoutMillis, null);
  }

  HttpResponse send(String baseUrl, HttpRequest request, long timeoutMillis, Observer observer)
      throws NoResponseException {
    boolean ignoresInterrupts = request.waits() && !Thread.currentThread().isVirtual();
    Execution execution = ignoresInterrupts ? Http::executeInterruptibly : Call::execute;
    return call(convert(baseUrl, request, observer), timeoutMillis, execution, Http::read);
  }

  /**
   * Like {@link #send}, but streams the body of a response with the status 200.
   *
   * @return the response if it has another status
   */
  Optional<HttpResponse> stream(
      String baseUrl,
      HttpRequest request,
      long timeoutMillis,
      Observer observer,
      BodyReader<?> reader)
      throws NoResponseException {
    return call(
        convert(baseUrl, request, observer),
        timeoutMillis,
        Call::execute,
        response -> {
          if (response.code() != 200) {
            return Optional.of(read(response));
          }
          reader.read(response.body().byteStream());
          return Optional.empty();
        });
  }

  /** Receives a response as it was sent. */
  public interface Relay<T> {
    /** Takes the response. Names of headers are case-insensitive. */
    T accept(int status, Map<String, String> headers, byte[] body);
  }

  /**
   * Sends a request with exactly these headers, as a proxy does.
   *
   * @param body ignored for {@code GET}
   * @throws NoResponseException if there is no response within {@code timeoutMillis}
   */
  public <T> T forward(
      String method,
      String url,
      Map<String, String> headers,
      byte[] body,
      long timeoutMillis,
      Relay<T> relay)
      throws NoResponseException {
    Request request =
        new Request.Builder()
            .url(url)
            .headers(okhttp3.Headers.of(headers))
            .tag(SentFlag.class, new SentFlag(null))
            .method(method, method.equals("GET") ? null : RequestBody.create(body))
            .build();
    return call(
        request,
        timeoutMillis,
        Call::execute,
        response -> {
          Map<String, String> received = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
          response.headers().forEach(pair -> received.put(pair.getFirst(), pair.getSecond()));
          return relay.accept(response.code(), received, response.body().bytes());
        });
  }

  private interface ResponseReader<T> {
    T read(Response response) throws IOException;
  }

  private interface Execution {
    Response execute(Call call) throws IOException;
  }

  /** Uses a second thread, because an interrupt does not end a read of a platform thread. */
  private static Response executeInterruptibly(Call call) throws IOException {
    FutureTask<Response> task = new FutureTask<>(call::execute);
    Thread.ofPlatform().daemon().name("waiting-call").start(task);
    try {
      return task.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      call.cancel();
      throw new InterruptedIOException("interrupted");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
    }
  }

  private <T> T call(
      Request request, long timeoutMillis, Execution execution, ResponseReader<T> reader)
      throws NoResponseException {
    SentFlag flag = request.tag(SentFlag.class);
    try {
      Call running = calls.newCall(request);
      if (timeoutMillis != NO_TIMEOUT) {
        running.timeout().timeout(Math.max(1, timeoutMillis), TimeUnit.MILLISECONDS);
      }
      if (flag.observer != null) {
        flag.observer.started(running::cancel);
      }
      try (Response response = execution.execute(running)) {
        return reader.read(response);
      }
    } catch (IOException e) {
      boolean timeout =
          e instanceof InterruptedIOException && !Thread.currentThread().isInterrupted();
      // In TLS 1.3, a client learns that its certificate was refused after it has sent a request.
      Optional<String> refusal = TlsErrors.explain(e);
      throw new NoResponseException(
          refusal.orElseGet(() -> describe(e, timeoutMillis)),
          flag.connected,
          flag.sent && refusal.isEmpty() && !(e instanceof ProxyLoginException),
          timeout,
          e);
    }
  }

  /** Reads a response body as a stream. */
  public interface BodyReader<T> {
    /** Reads all of it. The caller closes the stream. */
    T read(InputStream body) throws IOException;
  }

  /**
   * Sends a request and streams the body of a successful response, however long that takes.
   *
   * @param errors turns any other response into an exception
   * @throws IOException if no data arrives for {@code idleMillis}, or {@code reader} fails
   */
  public <T> T receive(
      String baseUrl,
      HttpRequest request,
      long idleMillis,
      BodyReader<T> reader,
      Function<HttpResponse, IOException> errors)
      throws IOException {
    HttpCalls patient =
        new HttpCalls(
            client.newBuilder().readTimeout(idleMillis, TimeUnit.MILLISECONDS).build(),
            credentials);
    try (Response response = patient.newCall(convert(baseUrl, request, null)).execute()) {
      if (!response.isSuccessful()) {
        throw errors.apply(read(response));
      }
      return reader.read(response.body().byteStream());
    }
  }

  private static HttpResponse read(Response response) throws IOException {
    return new HttpResponse(
        response.code(),
        Optional.ofNullable(response.header(Headers.ERROR)),
        response.header(Headers.REASON, ""),
        Optional.ofNullable(response.header("Location")),
        Optional.ofNullable(response.header(Headers.ENTRY)),
        response.body().string());
  }

  private static Request convert(String baseUrl, HttpRequest request, Observer observer) {
    Request.Builder builder =
        new Request.Builder()
            .url(baseUrl + request.path())
            .tag(SentFlag.class, new SentFlag(observer));
    for (Map.Entry<String, String> header : request.headers().entrySet()) {
      builder.header(header.getKey(), header.getValue());
    }
    boolean bodiless = request.method().equals("GET");
    return builder
        .method(request.method(), bodiless ? null : RequestBody.create(request.body(), JSON))
        .build();
  }

  private static String describe(IOException e, long timeoutMillis) {
    return switch (e) {
      case TlsFileException unusable -> unusable.getMessage();
      case ProxyLoginException login -> login.getMessage();
      case Lookups.LateException late -> late.getMessage();
      case UnknownHostException unknown -> "unknown host";
      case NoRouteToHostException unrouted -> "no route to host";
      case ConnectException refused -> "connection refused";
      case SocketTimeoutException late when timeoutMillis == NO_TIMEOUT -> "no connection in time";
      case InterruptedIOException late ->
          Thread.currentThread().isInterrupted()
              ? "interrupted"
              : NoResponseException.noResponseWithin(timeoutMillis);
      default -> "connection lost";
    };
  }

  private static EventListener sentFlag(Call call) {
    SentFlag flag = call.request().tag(SentFlag.class);
    return flag == null ? EventListener.NONE : flag;
  }

  /**
   * Records whether OkHttp has reached the node, and has started to send the request. It also ends
   * a connection after a response in HTTP/1.0. Such a server, like Python's, hangs up without
   * saying so, and OkHttp would lose the next request on that connection.
   */
  private static final class SentFlag extends EventListener {
    private final Observer observer;
    private volatile boolean connected;
    private volatile boolean sent;
    private Socket socket;
    private boolean isLastResponse;

    SentFlag(Observer observer) {
      this.observer = observer;
    }

    @Override
    public void connectionAcquired(Call call, Connection connection) {
      socket = connection.socket();
    }

    @Override
    public void responseHeadersEnd(Call call, Response response) {
      isLastResponse =
          response.protocol() == Protocol.HTTP_1_0
              && !"keep-alive".equalsIgnoreCase(response.header("Connection"));
    }

    /** Comes before another request can take the connection. */
    @Override
    public void responseBodyEnd(Call call, long byteCount) {
      try {
        if (isLastResponse) {
          socket.close();
        }
      } catch (IOException e) {
        // The response has been read, and the socket counts as closed all the same.
      }
    }

    @Override
    public void secureConnectStart(Call call) {
      connected = true;
    }

    @Override
    public void requestHeadersStart(Call call) {
      connected = true;
      sent = true;
      if (observer != null) {
        observer.connected();
      }
    }
  }

  @Override
  public void close() {
    client.connectionPool().evictAll();
  }
}
