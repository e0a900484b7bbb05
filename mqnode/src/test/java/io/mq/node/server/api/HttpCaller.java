package io.mq.node.server.api;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLContext;

/** Calls a server on loopback; never follows redirects. */
public final class HttpCaller implements AutoCloseable {

  private final HttpClient client;
  private final String url;
  private final int port;

  /** Calls the given port. */
  public HttpCaller(int port) {
    this(port, "http", HttpClient.newBuilder());
  }

  /** Calls the given port with TLS. */
  public HttpCaller(int port, SSLContext ssl) {
    this(port, "https", HttpClient.newBuilder().sslContext(ssl));
  }

  private HttpCaller(int port, String scheme, HttpClient.Builder builder) {
    this.client = builder.version(HttpClient.Version.HTTP_1_1).build();
    this.url = scheme + "://127.0.0.1:" + port;
    this.port = port;
  }

  /** Calls with a body, or without one if it is null; headers as name, value, ... */
  public HttpResponse<String> call(String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + path))
            .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.send(request.build(), BodyHandlers.ofString());
  }

  /** Opens a stream of server-sent events. */
  public BufferedReader stream(String path, String... headers)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + path))
            .headers(headers)
            .header("Accept", "text/event-stream")
            .build();
    InputStream body = client.send(request, BodyHandlers.ofInputStream()).body();
    return new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
  }

  /** Calls with any body. */
  public HttpResponse<byte[]> callBytes(
      String method, String path, HttpRequest.BodyPublisher body, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + path)).method(method, body);
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.send(request.build(), BodyHandlers.ofByteArray());
  }

  /** Status and body in one line. */
  public String answer(String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    HttpResponse<String> response = call(method, path, body, headers);
    return response.statusCode() + " " + response.body();
  }

  /**
   * Sends a request as it stands, for what no client would send, and returns the answer's first
   * {@code maxBytes}.
   */
  public String callRaw(int maxBytes, String... lines) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      String request = String.join("\r\n", lines) + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      byte[] answer = socket.getInputStream().readNBytes(maxBytes);
      return new String(answer, StandardCharsets.ISO_8859_1);
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
