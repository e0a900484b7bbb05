package io.mq.shared.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A node with scripted responses, which records the requests. */
final class FakeNode implements AutoCloseable {

  /** The requests, with session and sequence number if present. */
  final List<String> asked = new CopyOnWriteArrayList<>();

  /** The {@code Mq-Confirmed} headers. */
  final List<String> confirmed = new CopyOnWriteArrayList<>();

  /** The {@code Authorization} headers. */
  final List<String> authorizations = new CopyOnWriteArrayList<>();

  private record Answer(int status, Map<String, String> headers, String body, boolean silent) {}

  private final Deque<Answer> script = new ArrayDeque<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpServer server;

  FakeNode() {
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  FakeNode answers(int status, String body) {
    return answers(status, Map.of(), body);
  }

  /** Has no sessions, and the status of a program from a course. */
  FakeNode isOtherProgram() {
    return answers(404, "{\"success\":false}").answers(200, "{\"role\":\"Leader\",\"term\":1}");
  }

  FakeNode answersError(int status, String code) {
    return answers(status, Map.of("Mq-Error", code), "{\"success\":false}");
  }

  FakeNode redirectsTo(FakeNode leader, String path) {
    return answers(
        307,
        Map.of("Location", leader.url() + path, "Mq-Error", "NOT_LEADER"),
        "{\"success\":false}");
  }

  FakeNode redirectsAsGatewayTo(FakeNode other) {
    return answers(307, Map.of("Location", other.url() + "/login"), "");
  }

  /** Accepts a request and never responds. */
  FakeNode keepsSilent() {
    synchronized (script) {
      script.add(new Answer(0, Map.of(), "", true));
    }
    return this;
  }

  private FakeNode answers(int status, Map<String, String> headers, String body) {
    synchronized (script) {
      script.add(new Answer(status, headers, body, false));
    }
    return this;
  }

  private void handle(HttpExchange exchange) throws IOException {
    exchange.getRequestBody().readAllBytes();
    String session = exchange.getRequestHeaders().getFirst("Mq-Session");
    String sequence = exchange.getRequestHeaders().getFirst("Mq-Sequence");
    asked.add(
        exchange.getRequestMethod()
            + " "
            + exchange.getRequestURI()
            + (session == null ? "" : " " + session + "/" + sequence));
    authorizations.add("" + exchange.getRequestHeaders().getFirst("Authorization"));
    if (session != null) {
      confirmed.add(exchange.getRequestHeaders().getFirst("Mq-Confirmed"));
    }
    Answer answer;
    synchronized (script) {
      answer = script.poll();
    }
    if (answer == null) {
      answer = new Answer(500, Map.of("Mq-Error", "INTERNAL"), "{}", false);
    }
    if (answer.silent()) {
      return;
    }
    answer.headers().forEach(exchange.getResponseHeaders()::set);
    byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
