package io.mq.shared.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.Dns;
import okhttp3.OkHttpClient;
import org.junit.jupiter.api.Test;

/** What may stand between a client and a node: a name server and a proxy. */
class HttpObstaclesTest {

  private static final HttpRequest STATUS = HttpRequest.of("GET", "/status");

  private static Http http(Dns names, Proxy proxy) {
    OkHttpClient.Builder system = new OkHttpClient.Builder().dns(new Lookups(names)).proxy(proxy);
    return new Http(60_000, 1, Credentials.NONE, Dialer.DIRECT, system);
  }

  @Test
  void a_silent_name_server_holds_no_call_beyond_its_time_and_is_asked_once() throws Exception {
    CompletableFuture<List<InetAddress>> answer = new CompletableFuture<>();
    AtomicInteger questions = new AtomicInteger();
    Dns silent =
        host -> {
          questions.incrementAndGet();
          return answer.join();
        };
    try (FakeNode node = new FakeNode().answers(200, "{}");
        Http http = http(silent, Proxy.NO_PROXY)) {
      String url = node.url().replace("127.0.0.1", "mq.test");

      var late = assertThrows(NoResponseException.class, () -> http.send(url, STATUS, 50));
      assertTrue(late.isTimeout() && !late.wasSent());
      var skipped =
          assertThrows(
              NoResponseException.class, () -> http.send(url, STATUS, Http.NO_TIMEOUT, () -> 50));
      assertEquals("the name mq.test was not resolved in time", skipped.getMessage());
      assertTrue(questions.get() <= 1);

      answer.complete(List.of(InetAddress.getLoopbackAddress()));
      assertEquals(200, http.send(url, STATUS, 60_000).status());
    }
  }

  @Test
  void a_proxy_that_wants_a_login_for_its_tunnel_has_passed_nothing_on() throws Exception {
    try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Http http = http(Dns.SYSTEM, new Proxy(Proxy.Type.HTTP, proxy.getLocalSocketAddress()))) {
      Thread.ofVirtual().start(() -> askForLogin(proxy));

      var refused =
          assertThrows(
              NoResponseException.class, () -> http.send("https://mq.test", STATUS, 60_000));

      assertInstanceOf(ProxyLoginException.class, refused.getCause());
      assertFalse(refused.wasSent());
    }
  }

  private static void askForLogin(ServerSocket proxy) {
    try (Socket client = proxy.accept()) {
      client
          .getOutputStream()
          .write("HTTP/1.1 407 Log in\r\nContent-Length: 0\r\n\r\n".getBytes(US_ASCII));
      client.getInputStream().readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
