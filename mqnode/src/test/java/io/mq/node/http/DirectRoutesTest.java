package io.mq.node.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
import io.mq.node.http.DirectRoutes.AsyncHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.eclipse.jetty.http.HttpTester;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.internal.HttpConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Direct routes and Jetty take turns on one connection. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class DirectRoutesTest {

  private static final int LONG_RESPONSE_LINES = 1 << 20;

  private final CompletableFuture<Context> slowRequest = new CompletableFuture<>();
  private final CompletableFuture<Handler> slowResponse = new CompletableFuture<>();
  private HttpServer server;
  private Socket socket;
  private HttpTester.Input responses;

  @BeforeEach
  void start() throws IOException {
    Handler echo = DirectRoutesTest::echo;
    AsyncHandler async = _ -> CompletableFuture.supplyAsync(() -> echo);
    AsyncHandler slow =
        ctx -> {
          slowRequest.complete(ctx);
          return slowResponse;
        };
    Map<String, Handler> routes =
        Map.of(
            "/blocking",
            echo,
            "/waiting",
            DirectRoutesTest::echoLater,
            "/long",
            DirectRoutesTest::streamLines,
            "/closing",
            ctx -> echo(ctx.header("Connection", "close")));
    server =
        HttpServer.start(
            "test",
            ListeningPort.bind("127.0.0.1", 0),
            Set.of(),
            (config, direct) -> {
              config.routes.post("/javalin", echo);
              config.routes.post("/async", async.blocking());
              config.routes.post("/slow", slow.blocking());
              direct.addAsync(HandlerType.POST, "/async", async);
              direct.addAsync(HandlerType.POST, "/slow", slow);
              routes.forEach(config.routes::post);
              routes.forEach((path, handler) -> direct.add(HandlerType.POST, path, handler));
            },
            System.err::println);
    connect();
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
  @ValueSource(strings = {"/blocking", "/async", "/waiting"})
  void a_simple_request_bypasses_javalin(String path) throws IOException {
    send(request(path, "hello"));

    HttpTester.Response response = receive();

    assertEquals("hello", response.getContent());
    assertEquals("true", response.get("Direct"));
    assertTrue(response.contains("Date"));
  }

  @Test
  void given_a_request_in_progress_then_the_next_one_waits_for_its_response() throws Exception {
    send(request("/slow", "first"));
    slowRequest.get();
    send(request("/async", "second"));
    awaitSelector();
    // Even if a late task of the selector wakes Jetty.
    DisconnectWatch.endPoint(slowRequest.get()).getFillInterest().fillable();

    slowResponse.complete(DirectRoutesTest::echo);

    assertEquals("first", receive().getContent());
    assertEquals("second", receive().getContent());
  }

  @Test
  void given_only_simple_requests_then_jetty_creates_no_http_connection() throws Exception {
    a_simple_request_bypasses_javalin("/async");
    send(request("/slow", ""));
    EndPoint endPoint = DisconnectWatch.endPoint(slowRequest.get());
    assertInstanceOf(DirectConnection.class, endPoint.getConnection());
    slowResponse.complete(DirectRoutesTest::echo);
    receive();

    send(request("/javalin", "hello"));

    assertEquals("hello", receive().getContent());
    assertInstanceOf(HttpConnection.class, endPoint.getConnection());
  }

  @Test
  void given_an_idle_client_then_its_connection_times_out() throws Exception {
    send(request("/slow", ""));
    EndPoint endPoint = DisconnectWatch.endPoint(slowRequest.get());
    slowResponse.complete(DirectRoutesTest::echo);
    receive();

    endPoint.setIdleTimeout(10);

    assertEquals(-1, socket.getInputStream().read());
  }

  @Test
  void given_a_half_closed_connection_then_the_response_still_arrives() throws Exception {
    send(request("/slow", "last"));
    socket.shutdownOutput();
    slowRequest.get();
    awaitSelector();

    slowResponse.complete(DirectRoutesTest::echo);

    assertEquals("last", receive().getContent());
    assertEquals(-1, socket.getInputStream().read());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/async", "/javalin", "/waiting"})
  void a_body_that_looks_like_a_request_is_not_executed(String path) throws IOException {
    String body = request("/async", "smuggled");
    String request = request(path, body);

    send(request.substring(0, request.length() - body.length()));
    awaitSelector();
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
    send("POST /async HTTP/1.1\r\n" + headers + "\r\n\r\n");
    assertEquals(400, receive().getStatus());

    socket.close();
    connect();
    a_simple_request_bypasses_javalin("/async");
  }

  @Test
  void a_response_larger_than_the_socket_buffers_is_streamed() throws IOException {
    send(request("/long", ""));

    HttpTester.Response response = receive();

    assertFalse(response.contains("Content-Length"));
    assertEquals("a line\n".repeat(LONG_RESPONSE_LINES), response.getContent());
    a_simple_request_bypasses_javalin("/async");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_disconnect_is_noticed_even_if_it_precedes_the_watch(boolean isDirect) throws Exception {
    String request = request("/slow", "");
    send(isDirect ? request : request.replace("Host:", "Connection: close\r\nHost:"));
    Context ctx = slowRequest.get();
    assertEquals(isDirect, ctx instanceof DirectContext);
    socket.close();
    awaitSelector();
    CountDownLatch noticed = new CountDownLatch(1);

    DisconnectWatch watch = DisconnectWatch.start(ctx, noticed::countDown);

    noticed.await();
    assertFalse(watch.stop());
  }

  @Test
  void a_route_can_close_the_connection() throws IOException {
    send(request("/closing", "bye"));

    assertEquals("bye", receive().getContent());
    assertEquals(-1, socket.getInputStream().read());
  }

  @Test
  void given_requests_split_and_pipelined_at_random_then_responses_come_in_order()
      throws IOException {
    List<String> paths = List.of("/blocking", "/async", "/waiting", "/javalin");
    Random random = new Random(1);
    for (int round = 0; round < 1_000; round++) {
      List<String> bodies = new ArrayList<>();
      StringBuilder unsent = new StringBuilder();
      do {
        bodies.add(round + "x".repeat(random.nextInt(random.nextBoolean() ? 100 : 20_000)));
        unsent.append(request(paths.get(random.nextInt(paths.size())), bodies.getLast()));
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

  /** Returns once the server has seen all input so far: one selector serves all connections. */
  private void awaitSelector() throws IOException {
    try (Socket other = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      other.getOutputStream().write(request("/async", "").getBytes(US_ASCII));
      assertEquals('H', other.getInputStream().read());
    }
  }

  private static void echo(Context ctx) throws IOException {
    ctx.header("Direct", Boolean.toString(ctx instanceof DirectContext)).result(body(ctx));
  }

  private static void echoLater(Context ctx) throws IOException {
    String body = body(ctx);
    ctx.header("Direct", Boolean.toString(ctx instanceof DirectContext));
    ctx.future(() -> CompletableFuture.runAsync(() -> ctx.result(body)));
  }

  private static void streamLines(Context ctx) throws IOException {
    byte[] line = "a line\n".getBytes(US_ASCII);
    for (int i = 0; i < LONG_RESPONSE_LINES; i++) {
      ctx.outputStream().write(line);
    }
  }

  private static String body(Context ctx) throws IOException {
    return new String(ctx.bodyInputStream().readAllBytes(), US_ASCII);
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
}
