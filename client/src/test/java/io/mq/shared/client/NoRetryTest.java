package io.mq.shared.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NoRetryTest {

  @ParameterizedTest
  @CsvSource({"PUT,503,0", "GET,503,0", "GET,503,99999999999", "PUT,408,0"})
  void a_request_is_sent_once_even_if_the_server_asks_for_a_retry(
      String method, int status, String retryAfter) throws Exception {
    AtomicInteger requests = new AtomicInteger();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          requests.incrementAndGet();
          exchange.getResponseHeaders().set("Retry-After", retryAfter);
          exchange.sendResponseHeaders(status, -1);
          exchange.close();
        });
    server.start();
    try (Http http = new Http(30_000, 1)) {
      String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/message";

      String answer =
          http.forward(
              method,
              url,
              Map.of(),
              new byte[0],
              30_000,
              (code, headers, _) -> code + " " + headers.get("Retry-After"));

      assertEquals(status + " " + retryAfter, answer);
      assertEquals(1, requests.get());
    } finally {
      server.stop(0);
    }
  }
}
