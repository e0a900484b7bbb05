package io.mq.shared.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test plays the node: it takes each request as it arrives, and answers when it likes. */
@Timeout(120)
class LaneTest {

  private static final long NEVER = TimeUnit.HOURS.toNanos(1);
  private static final int PATIENT_MILLIS = 600_000;

  private final BlockingQueue<HttpExchange> arrived = new LinkedBlockingQueue<>();
  private final Http http = new Http(60_000, 5);
  private HttpServer server;
  private Lane lane;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", arrived::add);
    server.start();
    open(NEVER, NEVER);
  }

  @AfterEach
  void stop() {
    server.stop(0);
    http.close();
  }

  private void open(long stallNanos, long fallbackNanos) {
    String url = "http://127.0.0.1:" + server.getAddress().getPort();
    Route route = new Route(List.of(url), ClientSettings.DEFAULT);
    Transfers transfers = new Transfers(http, route, new Background());
    lane = new Lane(url, transfers, Thread.ofPlatform().daemon()::start, stallNanos, fallbackNanos);
  }

  private Reply send(String name, int millis) throws NoResponseException {
    Patience patience =
        new Patience(
            60_000, NEVER, 0, () -> 0, Clock.now() + TimeUnit.MILLISECONDS.toNanos(millis), true);
    return lane.send(HttpRequest.of("POST", "/" + name), "\"topic\":\"" + name + "\"", patience);
  }

  private Future<Reply> begin(String name) {
    FutureTask<Reply> task = new FutureTask<>(() -> send(name, PATIENT_MILLIS));
    Thread.ofVirtual().start(task);
    return task;
  }

  private Future<Reply> queue(String name) throws InterruptedException {
    FutureTask<Reply> task = new FutureTask<>(() -> send(name, PATIENT_MILLIS));
    awaitQueued(Thread.ofVirtual().start(task));
    return task;
  }

  private void awaitQueued(Thread caller) throws InterruptedException {
    while (!lane.equals(LockSupport.getBlocker(caller))) {
      Thread.sleep(1);
    }
  }

  private HttpExchange expect(String path) throws InterruptedException {
    HttpExchange request = arrived.take();
    assertEquals(path, request.getRequestURI().getPath());
    return request;
  }

  /** Starts as many requests as may be under way, each of which leaves at once. */
  private List<HttpExchange> fill() throws InterruptedException {
    List<HttpExchange> held = new ArrayList<>();
    for (int i = 0; i < Lane.MAX_UNDER_WAY; i++) {
      var _ = begin("lone");
      held.add(expect("/lone"));
    }
    return held;
  }

  private static void write(HttpExchange request, String text) throws IOException {
    request.getResponseBody().write(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    request.getResponseBody().flush();
  }

  private static void answer(HttpExchange request, int status, String body) throws IOException {
    request.sendResponseHeaders(status, 0);
    write(request, body);
    request.close();
  }

  private static List<String> operations(HttpExchange request) throws IOException {
    return Json.parse(request.getRequestBody().readAllBytes()).objects("operations").stream()
        .map(operation -> operation.text("topic", ""))
        .toList();
  }

  private static NoResponseException failure(Future<Reply> reply) {
    return assertInstanceOf(
        NoResponseException.class, assertThrows(ExecutionException.class, reply::get).getCause());
  }

  @Test
  void what_arrives_meanwhile_travels_together_and_each_gets_its_own_result() throws Exception {
    List<HttpExchange> held = fill();
    Future<Reply> first = queue("a");
    Future<Reply> second = queue("b");

    answer(held.getFirst(), 200, "{}");
    HttpExchange shared = expect("/v1/batch");
    assertEquals(List.of("a", "b"), operations(shared));
    answer(
        shared,
        200,
        "{'results':[{'index':1,'status':201},{'index':0,'status':403,'code':'FORBIDDEN'}]}");

    assertEquals("FORBIDDEN", first.get().errorCode().orElseThrow());
    assertTrue(second.get().isSuccess());
  }

  @Test
  void a_result_counts_as_soon_as_it_arrives_and_those_that_never_do_are_unknown()
      throws Exception {
    List<HttpExchange> held = fill();
    Future<Reply> large = queue("a");
    Future<Reply> small = queue("b");
    answer(held.getFirst(), 200, "{}");
    HttpExchange shared = expect("/v1/batch");

    shared.sendResponseHeaders(200, 0);
    write(shared, "{'results':[{'index':1,'status':200},{'index':0,'status':200,'messages':['x");
    assertTrue(small.get().isSuccess());
    assertFalse(large.isDone());
    server.stop(0);

    assertTrue(failure(large).wasSent());
  }

  @ParameterizedTest
  @ValueSource(strings = {"<html>", "{}", "{'results':[{'index':7,'status':201}]}"})
  void a_success_without_results_is_unknown_for_each(String body) throws Exception {
    List<HttpExchange> held = fill();
    List<Future<Reply>> replies = List.of(queue("a"), queue("b"));
    answer(held.getFirst(), 200, "{}");

    answer(expect("/v1/batch"), 200, body);

    replies.forEach(reply -> assertTrue(failure(reply).wasSent()));
  }

  @Test
  void an_operation_that_times_out_or_is_interrupted_in_the_queue_is_never_sent() throws Exception {
    List<HttpExchange> held = fill();
    assertFalse(assertThrows(NoResponseException.class, () -> send("late", 20)).wasSent());
    FutureTask<Reply> interrupted = new FutureTask<>(() -> send("gone", PATIENT_MILLIS));
    Thread caller = Thread.ofPlatform().start(interrupted);
    awaitQueued(caller);
    caller.interrupt();
    assertFalse(failure(interrupted).wasSent());
    var _ = List.of(queue("a"), queue("b"));

    answer(held.getFirst(), 200, "{}");

    assertEquals(List.of("a", "b"), operations(expect("/v1/batch")));
  }

  @Test
  void a_caller_that_gives_up_does_not_end_the_request_of_the_others() throws Exception {
    List<HttpExchange> held = fill();
    FutureTask<Reply> impatient = new FutureTask<>(() -> send("a", PATIENT_MILLIS));
    Thread caller = Thread.ofVirtual().start(impatient);
    awaitQueued(caller);
    Future<Reply> patient = queue("b");
    answer(held.getFirst(), 200, "{}");
    HttpExchange shared = expect("/v1/batch");

    caller.interrupt();
    assertTrue(failure(impatient).wasSent());
    answer(shared, 200, "{'results':[{'index':0,'status':201},{'index':1,'status':201}]}");

    assertTrue(patient.get().isSuccess());
  }

  @Test
  void requests_that_hang_hold_up_no_other() throws Exception {
    open(TimeUnit.MILLISECONDS.toNanos(200), NEVER);
    fill();

    Future<Reply> next = begin("a");
    answer(expect("/a"), 201, "{}");

    assertEquals(201, next.get().status());
  }

  /** Lets a node refuse a shared request, whose operations must then arrive one by one. */
  private void refuseSharing(int status) throws Exception {
    List<HttpExchange> held = fill();
    List<Future<Reply>> replies = List.of(queue("a"), queue("a"));
    answer(held.removeFirst(), 200, "{}");
    answer(expect("/v1/batch"), status, "{}");
    for (HttpExchange request : List.of(expect("/a"), expect("/a"))) {
      answer(request, 201, "{}");
    }
    for (Future<Reply> reply : replies) {
      assertEquals(201, reply.get().status());
    }
    for (HttpExchange request : held) {
      answer(request, 200, "{}");
    }
    while (lane.isBusy()) {
      Thread.sleep(1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 405, 413})
  void operations_travel_alone_to_a_node_that_refuses_shared_requests(int status) throws Exception {
    refuseSharing(status);

    fill();
    fill();
    assertFalse(lane.isBusy());
  }

  @Test
  void the_route_is_tried_again_later_because_the_node_may_have_been_upgraded() throws Exception {
    open(NEVER, 0);
    refuseSharing(404);

    List<HttpExchange> held = fill();
    var _ = List.of(queue("a"), queue("b"));
    answer(held.getFirst(), 200, "{}");

    assertEquals(List.of("a", "b"), operations(expect("/v1/batch")));
  }
}
