package io.mq.node.server.http;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.tls.NodeTls;
import io.mq.node.server.tls.TestCertificates;
import io.mq.node.server.tls.TlsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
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

/** Two ports share room for a few connections, in plain text and under TLS. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ConnectionPoolIT {

  private static final int SHARED = 16;
  private static final int RESERVE = 2;
  private static final String END_OF_HEAD = " HTTP/1.1\r\nHost: localhost\r\n\r\n";

  @TempDir private static Path folder;
  private static NodeTls tls;

  private final boolean usesTls;
  private final CompletableFuture<HttpResponse> answer = new CompletableFuture<>();
  private final AtomicInteger waiting = new AtomicInteger();
  private final List<Socket> sockets = new ArrayList<>();
  private final ConnectionPool pool = new ConnectionPool(10_000, SHARED);
  private final ConnectionLimit limit = new ConnectionLimit(pool, () -> RESERVE);
  private HttpServer clients;
  private HttpServer peers;

  ConnectionPoolIT(boolean usesTls) {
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
    clients = server(limit);
    peers = server(new ConnectionLimit(pool, () -> RESERVE));
  }

  private HttpServer server(ConnectionLimit connections) throws IOException {
    ListeningPort port = ListeningPort.bind("127.0.0.1", 0);
    if (usesTls) {
      port.secure(tls, false);
    }
    Route.Handler wait =
        request -> {
          if (!request.tryWait()) {
            throw request.noRoomToWait();
          }
          var _ = request.startWaiting();
          waiting.incrementAndGet();
          return answer;
        };
    Route.Handler now = _ -> CompletableFuture.completedFuture(HttpResponse.empty(200));
    return HttpServer.start(
        "test",
        port,
        Set.of(),
        List.of(route("/wait", wait), route("/now", now)),
        new Limits(1024, 1 << 20, connections, 1 << 30, 20),
        _ -> {});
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
    for (Socket socket : sockets) {
      socket.close();
    }
    clients.close();
    peers.close();
  }

  private Socket silent(HttpServer server) throws IOException {
    sockets.add(new Socket(InetAddress.getLoopbackAddress(), server.port()));
    return sockets.getLast();
  }

  private Socket connect(HttpServer server) throws IOException {
    Socket plain = silent(server);
    return usesTls
        ? tls.context()
            .ssl()
            .getSocketFactory()
            .createSocket(plain, "127.0.0.1", server.port(), true)
        : plain;
  }

  private static Socket send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  private static HttpTester.Response response(Socket socket) throws IOException {
    return HttpTester.parseResponse(HttpTester.from(socket.getInputStream()));
  }

  private Socket post(HttpServer server, String path) throws IOException {
    return send(connect(server), "POST " + path + END_OF_HEAD);
  }

  private List<Socket> consumers(int count) throws IOException {
    int expected = waiting.get() + count;
    List<Socket> consumers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      consumers.add(post(clients, "/wait"));
    }
    waitFor("all to wait").until(() -> waiting.get() == expected);
    return consumers;
  }

  @Test
  void idle_connections_of_any_port_make_room_and_requests_under_way_do_not() throws IOException {
    Socket consumer = consumers(1).getFirst();
    Socket mute = silent(clients);

    for (HttpServer server : List.of(clients, peers)) {
      for (int i = 0; i < 2 * SHARED; i++) {
        silent(server);
      }
      assertEquals(200, response(post(server, "/now")).getStatus());
    }

    assertEquals(-1, mute.getInputStream().read());
    answer.complete(HttpResponse.empty(200));
    assertEquals(200, response(consumer).getStatus());
  }

  private List<Socket> keptAlive() throws IOException {
    List<Socket> kept = new ArrayList<>();
    while (kept.size() < SHARED) {
      kept.add(post(clients, "/now"));
      assertEquals(200, response(kept.getLast()).getStatus());
    }
    waitFor("all to be idle")
        .until(() -> limit.endPoints().noneMatch(end -> end.risk() == EvictableEndPoint.Risk.BUSY));
    return kept;
  }

  @Test
  void while_the_reserve_serves_new_clients_no_other_loses_its_connection() throws IOException {
    List<Socket> kept = keptAlive();

    for (int i = 0; i < 3 * RESERVE; i++) {
      assertEquals("close", response(post(clients, "/now")).get("Connection"));
      waitFor("its file to be free").until(() -> limit.open() == SHARED && pool.hasFileFor(limit));
    }

    for (Socket socket : kept) {
      assertEquals(200, response(send(socket, "POST /now" + END_OF_HEAD)).getStatus());
    }
  }

  @Test
  void connections_that_are_kept_alive_make_room_if_nothing_else_does() throws IOException {
    List<Socket> kept = keptAlive();
    consumers(RESERVE);

    assertEquals(200, response(post(clients, "/now")).getStatus());

    assertEquals(200, response(send(kept.getLast(), "POST /now" + END_OF_HEAD)).getStatus());
  }

  @Test
  void requests_that_stall_halfway_make_room_too_and_those_that_have_arrived_do_not()
      throws IOException {
    String head = "POST /wait HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n";
    Socket consumer = send(connect(clients), head + "xx");
    waitFor("it to wait").until(() -> waiting.get() == 1);
    List<Socket> stalled = new ArrayList<>();
    for (int i = 0; i < SHARED + RESERVE; i++) {
      stalled.add(send(connect(clients), i % 2 == 0 ? "POST /now" : head + "x"));
    }

    assertEquals(200, response(post(clients, "/now")).getStatus());

    // Without eviction, the idle timeout would have made room, by closing all of them.
    assertEquals(200, response(send(stalled.get(SHARED), END_OF_HEAD)).getStatus());
    answer.complete(HttpResponse.empty(200));
    assertEquals(200, response(consumer).getStatus());
  }

  @Test
  void a_full_port_refuses_to_wait_and_all_ports_still_answer_short_requests() throws IOException {
    List<Socket> consumers = consumers(SHARED);

    for (int i = 0; i < 3; i++) {
      assertTrue(response(post(clients, "/wait")).getContent().contains("limit of 16 connections"));
      for (HttpServer server : List.of(clients, peers)) {
        try (Socket probe = post(server, "/now")) {
          assertEquals(200, response(probe).getStatus());
        }
      }
    }

    answer.complete(HttpResponse.empty(200));
    for (Socket consumer : consumers) {
      assertEquals(200, response(consumer).getStatus());
    }
    waitFor("room to wait").until(limit::tryWait);
  }

  @Test
  void outgoing_connections_take_their_files_from_the_pool() {
    ConnectionPool few = new ConnectionPool(100, 1_000);
    ConnectionLimit port = new ConnectionLimit(few, () -> RESERVE);
    few.add(port);
    port.countOtherFiles(() -> 30);
    for (int i = 0; i < 100 - RESERVE - 30; i++) {
      assertTrue(port.tryWait());
    }
    assertFalse(port.tryWait());
  }
}
