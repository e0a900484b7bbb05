package io.mq.node.server.http;

import static io.mq.node.Waits.waitFor;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.tls.NodeTls;
import io.mq.node.server.tls.TestCertificates;
import io.mq.node.server.tls.TlsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.tls.HeldCertificate;
import org.eclipse.jetty.http.HttpTester;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A port has memory for a few requests with very many headers, in plain text and under TLS. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ConnectionMemoryIT {

  private static final int MAX_BYTES = 1 << 20;
  private static final String NOW = "POST /now HTTP/1.1\r\nHost: localhost\r\n";
  private static final String MANY_HEADERS = "a:b\r\n".repeat(1_000);

  /** What those headers were measured to take. */
  private static final int HEADERS_BYTES = 130_000;

  @TempDir private static Path folder;
  private static NodeTls tls;

  private final boolean usesTls;
  private final ConnectionLimit connections =
      new ConnectionLimit(new ConnectionPool(10_000, 1_000), () -> 2);
  private final Limits limits = new Limits(1024, 64 << 20, connections, MAX_BYTES, 20);
  private final CompletableFuture<HttpResponse> answer = new CompletableFuture<>();
  private final AtomicInteger held = new AtomicInteger();
  private final List<Socket> sockets = new ArrayList<>();
  private HttpServer server;

  ConnectionMemoryIT(boolean usesTls) {
    this.usesTls = usesTls;
  }

  @BeforeAll
  static void createCertificate() throws Exception {
    HeldCertificate ca = TestCertificates.authority("test");
    TestCertificates files = new TestCertificates(folder, TestCertificates.issue(ca, "n1"), ca);
    tls =
        new NodeTls(
            files.settings(TlsSettings.Mode.REQUIRED), "http://127.0.0.1:1", false, _ -> {});
  }

  @BeforeEach
  void start() throws IOException {
    ListeningPort port = ListeningPort.bind("127.0.0.1", 0);
    if (usesTls) {
      port.secure(tls, false);
    }
    Route.Handler now = _ -> CompletableFuture.completedFuture(HttpResponse.empty(200));
    Route.Handler hold =
        _ -> {
          held.incrementAndGet();
          return answer;
        };
    List<Route> routes = List.of(route("/now", now), route("/hold", hold));
    server = HttpServer.start("test", port, Set.of(), routes, limits, _ -> {});
  }

  private static Route route(String path, Route.Handler handler) {
    return new Route(
        Route.Method.POST,
        path,
        ErrorResponses.OPEN_API,
        10,
        Route.Admission.COUNTED,
        Route.Serving.HOT,
        handler,
        Access.ALL_RIGHTS);
  }

  @AfterEach
  void stop() throws IOException {
    closeSockets();
    server.close();
  }

  @Test
  void unfinished_headers_and_trailers_are_counted_until_their_connections_close()
      throws IOException {
    send(NOW + MANY_HEADERS);
    waitFor("the headers").until(() -> limits.memory().usedBytes() > HEADERS_BYTES);
    send(NOW + "Transfer-Encoding: chunked\r\n\r\n0\r\n" + MANY_HEADERS);
    waitFor("the trailers").until(() -> limits.memory().usedBytes() > 2 * HEADERS_BYTES);

    closeSockets();

    waitFor("the release").until(() -> limits.memory().usedBytes() == 0);
  }

  @Test
  void a_request_with_many_headers_is_served_and_gives_its_memory_back() throws IOException {
    assertEquals(200, responseOf(send(NOW + MANY_HEADERS + "\r\n")).getStatus());

    waitFor("the release").until(() -> limits.memory().usedBytes() < HEADERS_BYTES / 3);
  }

  @Test
  void when_memory_runs_low_a_slow_sender_is_closed() throws IOException {
    send(NOW + MANY_HEADERS);
    waitFor("the headers")
        .until(() ->
            connections
                .endPoints()
                .anyMatch(end -> end.heapBytes() > HEADERS_BYTES && end.wastesMemory()));

    takeMemoryUpTo(0.91);

    waitFor("its end").until(() -> limits.openConnections() == 0);
    assertEquals(200, responseOf(send(NOW + "\r\n")).getStatus());
  }

  /** Stands for other connections. */
  private void takeMemoryUpTo(double share) {
    limits
        .memory()
        .add((long) (share * MAX_BYTES) - limits.memory().usedBytes(), server.selector());
  }

  @Test
  void without_memory_a_request_that_has_arrived_is_not_cut_off() throws IOException {
    Socket admitted = send("POST /hold HTTP/1.1\r\nHost: localhost\r\n" + MANY_HEADERS + "\r\n");
    waitFor("the handler").until(() -> held.get() == 1);

    takeMemoryUpTo(2);
    CompletableFuture.runAsync(() -> {}, server.selector()).join();
    answer.complete(HttpResponse.empty(200));

    HttpTester.Response response = responseOf(admitted);
    assertEquals(200, response.getStatus());
    assertEquals("close", response.get("Connection"));
  }

  @Test
  void without_memory_a_new_request_or_handshake_is_refused() throws IOException {
    limits.memory().add(2 * MAX_BYTES, _ -> {}); // No search closes the connection first.

    if (usesTls) {
      assertThrows(IOException.class, () -> send(NOW + "\r\n"));
    } else {
      HttpTester.Response response = responseOf(send(NOW + "\r\n"));
      assertEquals("BUSY", response.get("Mq-Error"));
      assertEquals("close", response.get("Connection"));
    }
  }

  @Test
  void a_head_that_is_too_long_is_told_the_limit_and_its_own_status() throws IOException {
    String tooLong = "x".repeat(8_200);

    assertRefused(414, "POST /" + tooLong);
    assertRefused(431, NOW + "X: " + tooLong);
  }

  private void assertRefused(int status, String request) throws IOException {
    HttpTester.Response response = responseOf(send(request));
    assertEquals(status, response.getStatus());
    assertTrue(response.getContent().contains("\"status\":" + status), response.getContent());
    assertTrue(response.getContent().contains("limit of 8192 bytes"), response.getContent());
  }

  private Socket send(String text) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    sockets.add(socket);
    if (usesTls) {
      socket =
          tls.context()
              .ssl()
              .getSocketFactory()
              .createSocket(socket, "127.0.0.1", server.port(), true);
    }
    socket.getOutputStream().write(text.getBytes(US_ASCII));
    return socket;
  }

  private static HttpTester.Response responseOf(Socket socket) throws IOException {
    return HttpTester.parseResponse(HttpTester.from(socket.getInputStream()));
  }

  private void closeSockets() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
