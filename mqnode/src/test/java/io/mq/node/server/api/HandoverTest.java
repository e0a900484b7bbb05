package io.mq.node.server.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A message is removed only for a client that is there and has asked for it. */
final class HandoverTest {

  private static final String CHROME =
      "User-Agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko)";

  private ApiFixture node;

  @BeforeEach
  void start() throws Exception {
    node = new ApiFixture();
    node.http.call("PUT", "/v1/topics/t", null);
    node.http.call("PUT", "/message", "{\"topic\":\"t\",\"message\":\"a\"}");
    node.replica.commands.clear();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /message/t HTTP/1.0||",
        "GET /message/t HTTP/1.0|||",
        "POST /v1/topics/t/messages/take HTTP/1.0||",
        "POST /v1/topics/t/messages/take?waitMillis=1000 HTTP/1.0||",
        "POST /v1/batch HTTP/1.0|Content-Length: 42||"
            + "{\"operations\":[{\"op\":\"take\",\"topic\":\"t\"}]}"
      })
  void a_client_that_left_while_the_node_hung_takes_nothing(String request) throws Exception {
    String response = sendAndLeave(request);

    assertTrue(
        request.contains("waitMillis") ? response.isEmpty() : response.contains("BAD_REQUEST"),
        response);
    assertEquals(List.of(), node.replica.commands);
  }

  @Test
  void a_client_that_closes_its_half_can_still_put() throws Exception {
    String response = sendAndLeave("POST /v1/topics/t/messages HTTP/1.0|Content-Length: 1||b");

    assertTrue(response.startsWith("HTTP/1.1 201"), response);
  }

  /** Holds up the selector, so that the request and its end arrive before the node reads. */
  private String sendAndLeave(String request) throws Exception {
    CompletableFuture<Void> hangs = new CompletableFuture<>();
    CompletableFuture<Void> resumes = new CompletableFuture<>();
    node.api
        .server()
        .selector()
        .execute(() -> {
          hangs.complete(null);
          resumes.join();
        });
    hangs.join();
    try (Socket client = connect()) {
      client.getOutputStream().write(bytes(request));
      client.shutdownOutput();
      resumes.complete(null);
      return new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } finally {
      resumes.complete(null);
    }
  }

  @Test
  void pipelined_gets_are_all_answered() throws Exception {
    String get = "GET /message/t HTTP/1.1|Host: a||";
    try (Socket client = connect()) {
      client.getOutputStream().write(bytes(get.repeat(600) + "GET /message/t HTTP/1.0||"));
      String all = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

      assertEquals(600, all.split("QUEUE_EMPTY", -1).length - 1);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        CHROME,
        CHROME + "|Accept-Language: *",
        CHROME + "|Sec-Fetch-Site: none",
        CHROME + "|Referer: http://blog.test/10.0.0.5:8000/",
        CHROME + "|Referer: http://10.0.0.5:80001/",
        "User-Agent: Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0",
        "User-Agent: AppleCoreMedia/1.0.0"
      })
  void a_browser_that_may_serve_another_site_can_only_read(String headers) throws Exception {
    assertEquals("403", status("/message/t", headers));
    assertEquals("403", status("/v1/topics/t/subscribe", headers));
    assertEquals("200", status("/v1/topics/t/messages", headers));
    assertEquals(List.of(), node.replica.commands);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "User-Agent: curl/8.5.0",
        "User-Agent: node|Accept-Language: *|Sec-Fetch-Mode: cors",
        "User-Agent: Mozilla/5.0 (Windows NT; Windows NT 10.0; en-US) WindowsPowerShell/5.1",
        "User-Agent: Mozilla/5.0 (Linux; Ubuntu 24.04; en-US) PowerShell/7.4.1",
        CHROME + "|Sec-Fetch-Site: same-origin",
        CHROME + "|Referer: http://10.0.0.5:8000/app"
      })
  void programs_and_pages_of_the_same_origin_take_messages(String headers) throws Exception {
    assertEquals("200", status("/message/t", headers));
  }

  @Test
  void bytes_that_an_older_format_has_not_marked_are_handed_over_unchanged() throws Exception {
    node.http.call("GET", "/message/t", null);
    node.replica.execute(Command.Put.of("t", List.of(Body.of(new byte[] {-1})))).join();

    assertEquals(
        "{\"success\":true,\"messageBase64\":\"/w==\"}",
        node.http.call("GET", "/message/t", null).body());
  }

  @Test
  void long_trailers_are_refused_like_long_headers() throws Exception {
    String request =
        "POST /v1/topics/t/messages HTTP/1.1|Host: a|Transfer-Encoding: chunked||1|x|0|Note: ";

    String response = node.http.callRaw(12, (request + "y".repeat(9000)).split("\\|"));

    assertEquals("HTTP/1.1 431", response);
    assertEquals(List.of(), node.replica.commands);
  }

  private String status(String path, String headers) throws Exception {
    String request = "GET " + path + " HTTP/1.1|Host: 10.0.0.5:8000|" + headers;
    return node.http.callRaw(12, request.split("\\|")).substring("HTTP/1.1 ".length());
  }

  private Socket connect() throws Exception {
    return new Socket(InetAddress.getLoopbackAddress(), node.api.port());
  }

  private static byte[] bytes(String lines) {
    return lines.replace("|", "\r\n").getBytes(StandardCharsets.UTF_8);
  }
}
