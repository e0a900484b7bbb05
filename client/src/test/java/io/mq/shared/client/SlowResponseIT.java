package io.mq.shared.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The simulator checks the link's decisions; this checks that real sockets report and obey. */
@Timeout(120)
class SlowResponseIT {

  private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(4);

  private final Http http = new Http(60_000, 5);
  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/quick", request -> trickle(request, 0));
    server.createContext("/slow", request -> trickle(request, 60));
    server.createContext("/silent", _ -> {});
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
    http.close();
  }

  private static void trickle(HttpExchange request, int bytes) throws IOException {
    try (request) {
      request.sendResponseHeaders(200, 0);
      for (int i = 0; i < bytes; i++) {
        request.getResponseBody().write('x');
        request.getResponseBody().flush();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
    }
  }

  private HttpResponse get(String path) throws NoResponseException {
    String url = "http://127.0.0.1:" + server.getAddress().getPort();
    http.send(url, HttpRequest.of("GET", "/quick"), 60_000); // Loads the classes.
    Transfers transfers =
        new Transfers(http, new Route(List.of(url), ClientSettings.DEFAULT), new Background());
    Patience patience =
        new Patience(60_000, DEADLINE_NANOS, 0, () -> 0, Clock.now() + DEADLINE_NANOS, false);
    return transfers.send(url, HttpRequest.of("GET", path), patience);
  }

  @Test
  void a_response_that_keeps_coming_outlasts_the_deadline() throws NoResponseException {
    assertEquals("x".repeat(60), get("/slow").body());
  }

  @Test
  void a_silent_request_is_cut_off() {
    assertTrue(assertThrows(NoResponseException.class, () -> get("/silent")).isTimeout());
  }
}
