package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts a node with the topic t for each test, and sends it requests that wait. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class LongPollingFixture {

  static final String MESSAGES = "/v1/topics/t/messages";
  static final String TAKE = MESSAGES + "/take?waitMillis=";

  @TempDir Path folder;

  private final List<AutoCloseable> open = new ArrayList<>();
  TestCluster cluster;
  int leader;
  HttpCaller client;

  @BeforeEach
  void start() throws Exception {
    start(folder, 1);
  }

  void start(Path data, int size) throws Exception {
    cluster = new TestCluster(data, size);
    cluster.startAll();
    leader = cluster.awaitLeader();
    client = cluster.client(leader);
    assertEquals(201, client.call("PUT", "/v1/topics/t", null).statusCode());
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
    client.close();
    cluster.close();
  }

  CompletableFuture<HttpResponse<String>> callLater(String path) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return client.call("POST", path, null);
          } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
          }
        },
        task -> Thread.ofVirtual().start(task));
  }

  void put(String message) throws Exception {
    String answer = client.answer("POST", MESSAGES, message, "Content-Type", "text/plain");
    assertTrue(answer.startsWith("201"), () -> answer + "; " + cluster.log);
  }

  Socket send(String text) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), cluster.address(leader).port());
    open.add(socket);
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  static String take(int waitMillis) {
    return "POST " + TAKE + waitMillis + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
  }

  void stopWithWaitingClients(int count) throws Exception {
    List<Socket> waiting = waitingClients(count);

    cluster.stop(leader);

    long told = waiting.stream().filter(each -> response(each).contains("STOPPING")).count();
    assertEquals(count, told);
  }

  List<Socket> waitingClients(int count) throws Exception {
    List<Socket> waiting = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      waiting.add(send(take(30_000)));
    }
    awaitWaiting(count);
    return waiting;
  }

  /** A later request proves nothing: it can overtake connections that the node has not accepted. */
  void awaitWaiting(int count) {
    waitFor(count + " waiting clients").until(() -> cluster.node(leader).waitingClients() == count);
  }

  static String response(Socket socket) {
    try {
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return e.toString();
    }
  }

  int ready() throws Exception {
    String topic = client.call("GET", "/v1/topics/t", null).body();
    return Integer.parseInt(topic.replaceAll(".*\"ready\":(\\d+).*", "$1"));
  }

  static String nextData(BufferedReader events) throws IOException {
    String line = events.readLine();
    while (!line.startsWith("data: ")) {
      line = events.readLine();
    }
    return line;
  }
}
