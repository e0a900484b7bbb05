package io.mq.node.server.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.tls.NodeTls;
import io.mq.node.server.tls.TestCertificates;
import io.mq.node.server.tls.TlsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import okhttp3.tls.HeldCertificate;
import org.eclipse.jetty.http.HttpTester;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of a hot route wait for their responses, in plain text and under TLS. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class WaitingClientsTest {

  private static final String REQUEST = "POST / HTTP/1.1\r\nHost: localhost\r\n\r\n";

  @TempDir private static Path folder;
  private static NodeTls tls;

  private record Call(HttpRequest request, CompletableFuture<HttpResponse> response) {}

  private final boolean usesTls;
  private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
  private final Server server = new Server();
  private ServerConnector connector;
  private Socket socket;
  private HttpTester.Input responses;

  WaitingClientsTest(boolean usesTls) {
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
  void start() throws Exception {
    HttpConnectionFactory http = MeteredParser.connections(new HttpConfiguration());
    Limits limits = Limits.of(1, 1 << 20);
    connector =
        usesTls
            ? new FairConnector(server, limits.memory(), new PortTls(tls, false).around(http))
            : new FairConnector(server, limits.memory(), http);
    connector.setHost("127.0.0.1");
    server.addConnector(connector);
    Route route =
        new Route(
            Route.Method.POST,
            "/",
            ErrorResponses.OPEN_API,
            0,
            Route.Admission.COUNTED,
            Route.Serving.HOT,
            request -> {
              Call call = new Call(request, new CompletableFuture<>());
              calls.add(call);
              return call.response();
            },
            Access.ALL_RIGHTS);
    Exchange.Port port =
        new Exchange.Port(
            Set.of(),
            Authenticator.OPEN,
            limits,
            Thread::startVirtualThread,
            Runnable::run,
            RequestObserver.NONE,
            _ -> {});
    server.setDynamic(false);
    server.setHandler(new HotRoutes(new RouteTable(List.of(route)), port, usesTls));
    server.start();
    InetAddress host = InetAddress.getLoopbackAddress();
    socket =
        usesTls
            ? tls.context().ssl().getSocketFactory().createSocket(host, connector.getLocalPort())
            : new Socket(host, connector.getLocalPort());
    responses = HttpTester.from(socket.getInputStream());
    send(REQUEST);
  }

  @AfterEach
  void stop() throws Exception {
    socket.close();
    server.stop();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\r\n", "POST / HT", REQUEST})
  void a_disconnect_is_noticed_whatever_the_client_has_sent_meanwhile(String late)
      throws Exception {
    CompletableFuture<Void> disconnected = calls.take().request().startWaiting();
    sendAndAwait(late);
    assertFalse(disconnected.isDone());

    socket.close();

    disconnected.get();
  }

  @Test
  void a_disconnect_is_noticed_after_more_input_than_is_kept() throws Exception {
    CompletableFuture<Void> disconnected = calls.take().request().startWaiting();
    sendAndAwait("\r\n".repeat(100_000));

    socket.close();

    disconnected.get();
  }

  @Test
  void a_disconnect_is_noticed_even_if_it_precedes_the_wait() throws Exception {
    Call call = calls.take();
    socket.close();

    call.request().startWaiting().get();
  }

  @Test
  void a_request_that_is_sent_early_is_answered_after_the_waiting_one() throws Exception {
    Call first = calls.take();
    var _ = first.request().startWaiting();
    sendAndAwait("\r\n" + REQUEST);

    first.response().complete(HttpResponse.empty(201));
    calls.take().response().complete(HttpResponse.empty(202));

    assertEquals(201, HttpTester.parseResponse(responses).getStatus());
    assertEquals(202, HttpTester.parseResponse(responses).getStatus());
  }

  @Test
  void given_more_early_requests_than_are_kept_then_none_is_executed() throws Exception {
    Call first = calls.take();
    var _ = first.request().startWaiting();
    sendAndAwait(REQUEST.repeat(5_000));

    first.response().complete(HttpResponse.empty(201));

    assertEquals("close", HttpTester.parseResponse(responses).get("Connection"));
    assertEquals(-1, socket.getInputStream().read());
    assertEquals(0, calls.size());
  }

  @Test
  void a_wait_outlasts_the_idle_timeout_which_then_closes_the_connection() throws Exception {
    Call call = calls.take();
    CompletableFuture<Void> disconnected = call.request().startWaiting();
    setIdleTimeout(10);
    Thread.sleep(100);
    setIdleTimeout(60_000);
    assertFalse(disconnected.isDone());

    call.response().complete(HttpResponse.empty(201));

    assertEquals(201, HttpTester.parseResponse(responses).getStatus());
    setIdleTimeout(10);
    assertEquals(-1, socket.getInputStream().read());
  }

  /**
   * Changes the timeout on the thread of Jetty's timer. From another thread, a short timer could
   * fire before Jetty has stored it, and Jetty would then cancel its successor and never look
   * again.
   */
  private void setIdleTimeout(long millis) throws Exception {
    CompletableFuture.runAsync(
            () -> endPoint().setIdleTimeout(millis),
            task -> connector.getScheduler().schedule(task, Duration.ZERO))
        .get();
  }

  private EndPoint endPoint() {
    return connector.getConnectedEndPoints().iterator().next();
  }

  /** Returns when the server has read the text from its socket. */
  private void sendAndAwait(String text) throws Exception {
    send(text);
    while (((SocketChannel) endPoint().getTransport()).socket().getInputStream().available() > 0) {
      Thread.sleep(1);
    }
  }

  private void send(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(US_ASCII));
  }
}
