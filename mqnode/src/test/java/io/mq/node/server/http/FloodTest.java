package io.mq.node.server.http;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.eclipse.jetty.http.HttpTester;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real connections flood a port whose handlers answer when the test lets them. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class FloodTest {

  private final CompletableFuture<HttpResponse> answer = new CompletableFuture<>();
  private final List<String> started = new CopyOnWriteArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();
  private Limits limits;
  private HttpServer server;

  private void start(int maxConnections, Route.Handler flooded) throws IOException {
    ConnectionPool pool = new ConnectionPool(10_000, maxConnections);
    limits = new Limits(1024, 64 << 20, new ConnectionLimit(pool, () -> 2), 1 << 30, 20);
    Route.Handler other =
        request -> {
          started.add("other");
          return request.inTurn(
              "other", () -> CompletableFuture.completedFuture(HttpResponse.empty(200)));
        };
    server =
        HttpServer.start(
            "test",
            ListeningPort.bind("127.0.0.1", 0),
            Set.of(),
            List.of(route("/flood", flooded), route("/other", other)),
            limits,
            _ -> {});
  }

  private static Route route(String path, Route.Handler handler) {
    return new Route(
        Route.Method.POST,
        path,
        ErrorResponses.OPEN_API,
        1 << 20,
        Route.Admission.COUNTED,
        Route.Serving.HOT,
        handler,
        Access.ALL_RIGHTS);
  }

  private CompletableFuture<HttpResponse> hold() {
    started.add("flood");
    return answer;
  }

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    if (server != null) {
      server.close();
    }
  }

  private Socket connect() throws IOException {
    sockets.add(new Socket(InetAddress.getLoopbackAddress(), server.port()));
    return sockets.getLast();
  }

  private static Socket send(Socket socket, String path, int bytes) throws IOException {
    String head = "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + bytes;
    socket
        .getOutputStream()
        .write((head + "\r\n\r\n" + "x".repeat(bytes)).getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  private List<Socket> flood(int count, int bytes) throws IOException {
    List<Socket> flood = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      flood.add(send(connect(), "/flood", bytes));
    }
    return flood;
  }

  private static HttpTester.Response response(Socket socket) throws IOException {
    return HttpTester.parseResponse(HttpTester.from(socket.getInputStream()));
  }

  private static int answered(List<Socket> flood) throws IOException {
    int count = 0;
    for (Socket socket : flood) {
      count += socket.getInputStream().available() > 0 ? 1 : 0;
    }
    return count;
  }

  /** Sends one request more than may run and wait. Its refusal shows that all have arrived. */
  private void assertOthersPass(int running, int floodBytes, int otherBytes) throws IOException {
    List<Socket> flood = flood(running + 10 + 1, floodBytes);
    waitFor("a refusal").until(() -> answered(flood) == 1 && started.size() >= running);
    assertEquals(running, started.size());
    assertEquals(200, response(send(connect(), "/other", otherBytes)).getStatus());

    answer.complete(HttpResponse.empty(200));
    List<String> errors = new ArrayList<>();
    for (Socket socket : flood) {
      errors.addAll(response(socket).getValuesList("Mq-Error"));
    }
    assertEquals(List.of("BUSY"), errors);
  }

  @Test
  void requests_get_a_thread_only_in_their_turn() throws IOException {
    start(1000, request -> request.inTurn("flood", this::hold));
    assertOthersPass(64, 10, 10);
  }

  @Test
  void only_a_few_large_bodies_are_ahead_of_a_smaller_one() throws IOException {
    start(1000, _ -> hold());
    assertOthersPass(2, 1 << 20, 50_000);
  }

  @Test
  void another_request_is_read_before_the_end_of_a_burst() throws IOException {
    CompletableFuture<Void> allSent = new CompletableFuture<>();
    start(
        1000,
        _ -> {
          allSent.join();
          LockSupport.parkNanos(3_000_000); // Stands for the many requests that fill a time slice.
          return hold();
        });
    Socket other = connect();
    List<Socket> burst = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      burst.add(connect());
    }
    for (Socket socket : sockets) {
      response(send(socket, "/other", 0));
    }
    started.clear();
    for (Socket socket : burst) {
      send(socket, "/flood", 200);
    }
    send(other, "/other", 0);
    allSent.complete(null);

    waitFor("all requests").until(() -> started.size() == 41);
    assertTrue(started.indexOf("other") < 20, started.toString());
  }
}
