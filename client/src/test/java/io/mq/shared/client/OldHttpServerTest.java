package io.mq.shared.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Scanner;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server of HTTP/1.0, such as the one that comes with Python. */
@Timeout(120)
class OldHttpServerTest {

  @ParameterizedTest
  @ValueSource(ints = {0, 2, 100_000})
  void no_request_is_lost_to_a_server_that_hangs_up_after_each_response(int length)
      throws Exception {
    String body = "x".repeat(length);
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Http http = new Http(60_000, 1)) {
      String url = "http://127.0.0.1:" + server.getLocalPort();
      for (String method : new String[] {"GET", "GET", "PUT", "GET"}) {
        FutureTask<String> served = new FutureTask<>(() -> serveOnce(server, body));
        Thread.startVirtualThread(served);

        assertEquals(body, http.send(url, HttpRequest.of(method, "/"), 60_000).body());
        assertEquals(method, served.get());
      }
    }
  }

  /** Returns the method of the request. */
  private static String serveOnce(ServerSocket server, String body) throws IOException {
    try (Socket socket = server.accept();
        Scanner request = new Scanner(socket.getInputStream(), US_ASCII)) {
      String head = request.useDelimiter("\r\n\r\n").next();
      String response = "HTTP/1.0 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
      socket.getOutputStream().write(response.getBytes(US_ASCII));
      return head.substring(0, head.indexOf(' '));
    }
  }
}
