package io.mq.node.server.http;

import static io.mq.node.Waits.waitFor;
import static io.mq.node.server.http.Route.Serving.HOT;
import static io.mq.node.server.http.Route.Serving.JAVALIN;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.javalin.Javalin;
import io.javalin.config.JavalinState;
import io.javalin.json.JsonMapper;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import kotlin.LazyKt;
import org.eclipse.jetty.ee10.servlet.FilterHolder;
import org.eclipse.jetty.ee10.servlet.ServletHandler;
import org.eclipse.jetty.http.HttpTester;
import org.eclipse.jetty.server.Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hot routes and those of Javalin follow the same rules, and take turns on one connection. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class HttpServerIT {

  private static final int MAX_BODY_BYTES = 30_000;
  private static final String LONG_TEXT = "a line\n".repeat(1 << 20);

  private final Limits limits = Limits.of(1, 64 << 20);
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final CompletableFuture<HttpRequest> slowRequest = new CompletableFuture<>();
  private final CompletableFuture<HttpResponse> slowResponse = new CompletableFuture<>();
  private final CompletableFuture<Void> slowEnded = new CompletableFuture<>();
  private HttpServer server;
  private Socket socket;
  private HttpTester.Input responses;

  @BeforeEach
  void start() throws IOException {
    List<Route> routes = new ArrayList<>(routes("/hot", HOT));
    routes.addAll(routes("/javalin", JAVALIN));
    ListeningPort port = ListeningPort.bind("127.0.0.1", 0);
    server = HttpServer.start("test", port, Set.of(), routes, limits, log::add);
    connect();
  }

  private List<Route> routes(String prefix, Route.Serving serving) {
    Route.Handler slow =
        request -> {
          request.whenEnded(() -> slowEnded.complete(null));
          slowRequest.complete(request);
          return slowResponse;
        };
    Route.Handler waiting =
        request -> {
          HttpResponse echo = text(request.body());
          var _ = request.startWaiting();
          return request.onThread(() -> echo);
        };
    return List.of(
        route(prefix, serving, request -> CompletableFuture.completedFuture(text(request.body()))),
        route(prefix + "/later", serving, Route.Handler.blocking(request -> text(request.body()))),
        route(prefix + "/waiting", serving, waiting),
        route(prefix + "/slow", serving, slow),
        route(
            prefix + "/names/{name}",
            serving,
            Route.Handler.blocking(request -> text(request.pathParam("name").getBytes(US_ASCII)))));
  }

  private static Route route(String path, Route.Serving serving, Route.Handler handler) {
    return new Route(
        Route.Method.POST,
        path,
        ErrorResponses.OPEN_API,
        MAX_BODY_BYTES,
        Route.Admission.COUNTED,
        serving,
        handler,
        Access.ALL_RIGHTS);
  }

  private void connect() throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    socket.setTcpNoDelay(true);
    responses = HttpTester.from(socket.getInputStream());
  }

  @AfterEach
  void stop() throws IOException {
    socket.close();
    server.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/hot", "/javalin"})
  void a_parameter_in_the_path_is_decoded(String prefix) throws IOException {
    send(request(prefix + "/names/a%2Fb+c%2B/", ""));

    HttpTester.Response response = receive();

    assertEquals("a/b+c+", response.getContent());
    assertTrue(response.contains("Date"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/hot", "/javalin"})
  void a_body_above_the_limit_is_rejected_whether_announced_or_not(String prefix)
      throws IOException {
    String head = "POST " + prefix + " HTTP/1.1\r\nHost: localhost\r\n";
    send(head + "Content-Length: " + (MAX_BODY_BYTES + 1) + "\r\n\r\n");
    assertEquals("TOO_LARGE", receive().get("Mq-Error"));

    socket.close();
    connect();
    String chunk = "%x\r\n%s\r\n".formatted(MAX_BODY_BYTES, "x".repeat(MAX_BODY_BYTES));
    send(head + "Transfer-Encoding: chunked\r\n\r\n" + chunk + "0\r\n\r\n");
    assertEquals(MAX_BODY_BYTES, receive().getContent().length());
    send(head + "Transfer-Encoding: chunked\r\n\r\n" + chunk + "1\r\nx\r\n");
    assertEquals("TOO_LARGE", receive().get("Mq-Error"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/hot", "/javalin"})
  void a_request_is_in_flight_until_it_waits(String prefix) throws Exception {
    try (Socket _ = socket) {
      send(request(prefix + "/slow", "body"));
      HttpRequest first = slowRequest.get();
      connect();
      send(request(prefix, "second"));
      assertEquals("BUSY", receive().get("Mq-Error"));

      var _ = first.startWaiting();

      send(request(prefix, "third"));
      assertEquals("third", receive().getContent());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/hot", "/javalin"})
  void given_a_half_closed_connection_then_the_response_still_arrives(String prefix)
      throws Exception {
    send(request(prefix + "/slow", ""));
    socket.shutdownOutput();
    slowRequest.get();

    slowResponse.complete(text("last".getBytes(US_ASCII)));

    assertEquals("last", receive().getContent());
    assertEquals(-1, socket.getInputStream().read());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/hot", "/javalin", "/hot/waiting"})
  void a_body_that_looks_like_a_request_is_not_executed(String path) throws Exception {
    String body = request("/hot", "smuggled");
    String request = request(path, body);

    send(request.substring(0, request.length() - body.length()));
    waitFor("the server waits for the body").until(() -> limits.transfers().usedBytes() > 0);
    send(body);

    assertEquals(body, receive().getContent());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Host: localhost\r\nContent-Length: 0\r\nContent-Length: 1",
        "Host: localhost\r\nContent-Length: 0\r\nTransfer-Encoding: chunked",
        "Host: localhost\r\nContent-Length: -1",
        "Host: localhost\r\nHost: other",
        "Content-Length: 0"
      })
  void invalid_headers_are_rejected_and_do_not_affect_other_clients(String headers)
      throws IOException {
    send("POST /hot HTTP/1.1\r\n" + headers + "\r\n\r\n");
    assertEquals(400, receive().getStatus());

    socket.close();
    connect();
    send(request("/hot", "hello"));
    assertEquals("hello", receive().getContent());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/hot", "/javalin"})
  void a_stream_larger_than_the_socket_buffers_arrives_and_frees_its_memory(String prefix)
      throws Exception {
    slowResponse.complete(
        HttpResponse.stream("text/plain", 1000, out -> out.write(LONG_TEXT.getBytes(US_ASCII))));
    send(request(prefix + "/slow", ""));

    HttpTester.Response response = receive();

    assertFalse(response.contains("Content-Length"));
    assertEquals(LONG_TEXT, response.getContent());
    slowEnded.get();
    assertEquals(0, limits.transfers().usedBytes());
    send(request(prefix, "next"));
    assertEquals("next", receive().getContent());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/hot", "/javalin"})
  void a_client_that_leaves_during_a_long_response_frees_its_memory(String prefix)
      throws Exception {
    slowResponse.complete(text(LONG_TEXT.getBytes(US_ASCII)));
    send(request(prefix + "/slow", ""));
    assertEquals('H', socket.getInputStream().read());

    socket.close();

    slowEnded.get();
    assertEquals(0, limits.transfers().usedBytes());
    assertEquals(List.of(), log);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/hot", "/javalin"})
  void a_stream_that_fails_at_its_start_becomes_an_error(String prefix) throws IOException {
    slowResponse.complete(
        HttpResponse.stream(
            "text/plain",
            0,
            out -> {
              out.write('x');
              throw new ApiException(ErrorCode.BUSY, "not now");
            }));
    send(request(prefix + "/slow", ""));

    HttpTester.Response response = receive();

    assertEquals(503, response.getStatus());
    assertTrue(response.getContent().startsWith("{"), response.getContent());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/hot", "/javalin"})
  void a_stream_that_fails_later_does_not_look_complete(String prefix) throws IOException {
    slowResponse.complete(
        HttpResponse.stream(
            "text/plain",
            0,
            out -> {
              out.write('x');
              out.flush();
              throw new IOException("unreadable");
            }));
    send(request(prefix + "/slow", "").replace("Host:", "Connection: close\r\nHost:"));

    String received = new String(socket.getInputStream().readAllBytes(), US_ASCII);

    assertTrue(received.strip().endsWith("1\r\nx"), received);
    assertTrue(log.getFirst().endsWith("unreadable"), log.toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/hot", "/javalin"})
  void a_route_can_close_the_connection(String prefix) throws IOException {
    slowResponse.complete(text("bye".getBytes(US_ASCII)).header("Connection", "close"));
    send(request(prefix + "/slow", ""));

    assertEquals("bye", receive().getContent());
    assertEquals(-1, socket.getInputStream().read());
  }

  /** Javalin asks for its JSON mapper while it initializes what all requests share. */
  @Test
  void a_request_waits_while_another_initializes_javalin_but_not_while_it_is_served()
      throws Exception {
    JavalinState javalin = ((Javalin) field(server, "javalin")).unsafe;
    JsonMapper mapper = javalin.jsonMapper.getValue();
    CompletableFuture<Boolean> heldMeanwhile = new CompletableFuture<>();
    ReentrantLock routing = routingLock();
    javalin.jsonMapper =
        LazyKt.lazy(() -> {
          heldMeanwhile.complete(routing.isHeldByCurrentThread());
          return mapper;
        });

    send(request("/javalin/slow", ""));
    slowRequest.get();

    assertTrue(heldMeanwhile.get());
    try (Socket first = socket) {
      connect();
      send(request("/nowhere", ""));
      assertEquals(404, receive().getStatus());
      slowResponse.complete(text(new byte[0]));
      assertEquals(
          200, HttpTester.parseResponse(HttpTester.from(first.getInputStream())).getStatus());
    }
  }

  private ReentrantLock routingLock() throws ReflectiveOperationException {
    Server jetty = ((Javalin) field(server, "javalin")).jettyServer().server();
    for (FilterHolder each : jetty.getDescendant(ServletHandler.class).getFilters()) {
      if (each.getFilter() instanceof RoutingLock filter) {
        return (ReentrantLock) field(filter, "lock");
      }
    }
    throw new AssertionError("requests reach Javalin without a lock");
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  @Test
  void given_requests_split_and_pipelined_at_random_then_responses_come_in_order()
      throws IOException {
    List<String> paths = List.of("/hot", "/hot/later", "/hot/waiting", "/javalin");
    Random random = new Random(1);
    for (int round = 0; round < 1_000; round++) {
      List<String> bodies = new ArrayList<>();
      StringBuilder unsent = new StringBuilder();
      boolean waits = false;
      do {
        // Behind a waiting request, only a few KiB are kept.
        boolean isShort = waits || random.nextBoolean();
        bodies.add(round + "x".repeat(random.nextInt(isShort ? 100 : 20_000)));
        String path = paths.get(random.nextInt(paths.size()));
        waits |= path.equals("/hot/waiting");
        unsent.append(request(path, bodies.getLast()));
      } while (bodies.size() < 3 && random.nextBoolean());
      while (!unsent.isEmpty()) {
        int length = random.nextBoolean() ? unsent.length() : 1 + random.nextInt(unsent.length());
        send(unsent.substring(0, length));
        unsent.delete(0, length);
      }
      for (String body : bodies) {
        assertEquals(body, receive().getContent());
      }
    }
  }

  @Test
  void two_routes_cannot_have_the_same_method_and_path() {
    Route route = routes("/", HOT).getFirst();

    assertThrows(IllegalArgumentException.class, () -> new RouteTable(List.of(route, route)));
  }

  private static HttpResponse text(byte[] body) {
    return HttpResponse.of(200, "text/plain", body);
  }

  private static String request(String path, String body) {
    return "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(path, body.length(), body);
  }

  private void send(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(US_ASCII));
  }

  private HttpTester.Response receive() throws IOException {
    return HttpTester.parseResponse(responses);
  }

  @Test
  void an_upload_that_a_stop_cuts_off_may_be_retried() throws Exception {
    socket
        .getOutputStream()
        .write("POST /hot HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n".getBytes(US_ASCII));
    assertTrue(limits.inFlight().drain(0));
    socket.shutdownOutput();

    assertEquals("STOPPING", HttpTester.parseResponse(responses).get("Mq-Error"));
  }
}
