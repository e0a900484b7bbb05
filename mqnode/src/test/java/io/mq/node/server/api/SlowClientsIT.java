package io.mq.node.server.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.shared.config.NodeLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Slow clients next to a fast one. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SlowClientsIT {

  private static final int MIB = 1 << 20;
  private static final NodeLimits FOUR_REQUESTS = new NodeLimits(2 * MIB, 4, 120_000);

  private final List<Socket> slow = new ArrayList<>();
  private ApiFixture node;

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : slow) {
      socket.close();
    }
    node.close();
  }

  @Test
  void incomplete_uploads_are_not_in_flight() throws Exception {
    node = new ApiFixture(FOUR_REQUESTS, 4 * MIB);
    for (int i = 0; i < 20; i++) {
      beginUpload();
    }

    assertEquals("201 {\"success\":true}", createTopic("a"));
  }

  @Test
  void when_memory_is_low_slow_uploads_are_closed_and_fast_ones_served() throws Exception {
    node = new ApiFixture(FOUR_REQUESTS, MIB / 4);
    for (int i = 0; i < 40; i++) {
      beginUpload();
    }

    // The uploads become slow one by one, so closing the first may not free enough memory.
    int created = 0;
    boolean isServed = false;
    while (!isServed) {
      isServed = anyIsClosed() && createTopic("after" + created).startsWith("201");
      createTopic("before" + created++);
    }

    assertEquals("201 {\"success\":true}", createTopic("a"));
  }

  @Test
  void unread_responses_use_bounded_memory_and_do_not_block_others() throws Exception {
    node = new ApiFixture(FOUR_REQUESTS, 8 * MIB);
    createTopic("large");
    createTopic("small");
    Body controlBytes = Body.of(new byte[MIB]);
    for (int i = 0; i < 100; i++) {
      node.replica.execute(Command.Put.of("large", List.of(controlBytes))).join();
    }

    for (int i = 0; i < 40; i++) {
      send("GET /message/large HTTP/1.1\r\nHost: localhost\r\n\r\n");
      assertEquals("201 {\"success\":true}", put("small"));
      assertEquals(
          "200 {\"success\":true,\"message\":\"m\"}",
          node.http.answer("GET", "/message/small", null));
      assertTrue(
          node.api.limits().transfers().usedBytes() < 9 * MIB,
          node.api.limits().transfers().usedBytes() + " bytes");
    }

    String answer = node.http.answer("GET", "/message/large", null);
    while (answer.startsWith("503")) {
      answer = node.http.answer("GET", "/message/large", null);
    }
    assertEquals("200 {\"success\":true,\"message\":\"" + "\\u0000".repeat(MIB) + "\"}", answer);
  }

  @Test
  void a_message_that_needs_most_of_the_memory_is_delivered_by_an_idle_node() throws Exception {
    node = new ApiFixture(FOUR_REQUESTS, 2 * MIB);
    String large = "m".repeat(MIB + 1);
    node.replica.execute(new Command.CreateTopic("large")).join();
    node.replica.execute(Command.Put.of("large", List.of(Body.of(large)))).join();

    assertEquals(200, node.http.call("GET", "/message/large", null).statusCode());
  }

  private void beginUpload() throws IOException {
    send("PUT /topic HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000\r\n\r\n{");
  }

  private void send(String text) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.api.port());
    slow.add(socket);
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  private String createTopic(String name) throws Exception {
    return node.http.answer("PUT", "/topic", "{\"topic\":\"" + name + "\"}");
  }

  private String put(String topic) throws Exception {
    return node.http.answer("PUT", "/message", "{\"topic\":\"" + topic + "\",\"message\":\"m\"}");
  }

  private boolean anyIsClosed() throws IOException {
    for (Socket socket : slow) {
      socket.setSoTimeout(1);
      try {
        if (socket.getInputStream().read() < 0) {
          return true;
        }
      } catch (SocketTimeoutException e) {
        // It is still open.
      }
    }
    return false;
  }
}
