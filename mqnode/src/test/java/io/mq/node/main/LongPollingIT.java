package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.json.Json;
import java.io.BufferedReader;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpTester;
import org.junit.jupiter.api.Test;

/** Requests that wait for messages, over HTTP. */
final class LongPollingIT extends LongPollingFixture {

  @Test
  void given_a_waiting_request_then_it_gets_the_next_message() throws Exception {
    CompletableFuture<HttpResponse<String>> waiting = callLater(TAKE + 30_000);

    put("hello");

    HttpResponse<String> response = waiting.get();
    assertEquals("{\"messages\":[{\"id\":1,\"message\":\"hello\"}]}", response.body());
    assertEquals(200, response.statusCode());
  }

  @Test
  void given_a_waiting_request_for_a_raw_body_then_it_gets_one() throws Exception {
    String headers = "Accept: application/octet-stream\r\nHost:";
    Socket waiting = send(take(30_000).replace("Host:", headers));

    put("hello");

    HttpTester.Response response =
        HttpTester.parseResponse(HttpTester.from(waiting.getInputStream()));
    assertEquals("hello", response.getContent());
  }

  @Test
  void given_a_waiting_sqs_receive_when_its_queue_is_deleted_then_the_error_is_in_its_protocol()
      throws Exception {
    String body = "{\"QueueUrl\":\"t\",\"WaitTimeSeconds\":20}";
    Socket waiting =
        send(
            "POST / HTTP/1.1\r\nHost: localhost\r\nX-Amz-Target: AmazonSQS.ReceiveMessage\r\n"
                + "Content-Length: %d\r\n\r\n%s".formatted(body.length(), body));
    awaitWaiting(1);

    client.call("DELETE", "/v1/topics/t", null);

    HttpTester.Response response =
        HttpTester.parseResponse(HttpTester.from(waiting.getInputStream()));
    assertEquals(
        "com.amazonaws.sqs#QueueDoesNotExist", Json.parse(response.getContent()).text("__type"));
  }

  @Test
  void given_no_message_then_the_response_says_so_after_the_wait() throws Exception {
    long start = System.nanoTime();

    HttpResponse<String> response = client.call("POST", TAKE + 300, null);

    assertTrue(System.nanoTime() - start >= 300_000_000);
    assertEquals(404, response.statusCode());
    assertEquals("QUEUE_EMPTY", response.headers().firstValue("Mq-Error").orElseThrow());
    assertEquals(400, client.call("POST", TAKE + 30_001, null).statusCode());
  }

  @Test
  void given_the_leader_stops_then_waiting_clients_know_where_to_go_on() throws Exception {
    stop();
    start(Files.createDirectory(folder.resolve("three")), 3);
    List<Socket> waiting = waitingClients(10);

    cluster.stop(leader);

    for (Socket each : waiting) {
      String response = response(each);
      // On a busy machine, the node may stop before it knows the next leader.
      assertTrue(
          response.startsWith("HTTP/1.1 307") || response.contains("Mq-Error: STOPPING"), response);
    }
  }

  @Test
  void given_the_only_node_stops_then_every_waiting_client_gets_a_response() throws Exception {
    stopWithWaitingClients(50);
  }

  @Test
  void given_more_waiting_clients_than_requests_in_flight_then_others_are_served()
      throws Exception {
    for (int i = 0; i < NodeLimits.DEFAULT.maxInFlightRequests() + 100; i++) {
      send(take(30_000));
    }

    for (int i = 0; i < 100; i++) {
      put("m" + i);
    }
  }

  @Test
  void given_a_client_that_disconnects_after_a_late_crlf_then_it_takes_no_message()
      throws Exception {
    Socket waiting = send(take(30_000));
    awaitWaiting(1);
    waiting.getOutputStream().write("\r\n".getBytes(StandardCharsets.US_ASCII));
    waiting.shutdownOutput();
    assertEquals("", response(waiting), "the node closes the connection");

    put("message");

    assertEquals(200, client.call("POST", MESSAGES + "/take", null).statusCode());
  }

  @Test
  void given_a_client_that_disconnects_then_it_takes_no_message() throws Exception {
    Socket waiting = send(take(30_000));
    waiting.shutdownOutput();
    assertEquals("", response(waiting), "the node closes the connection");

    put("message");

    assertEquals(200, client.call("POST", MESSAGES + "/take", null).statusCode());
  }

  @Test
  void given_a_client_that_sends_its_next_request_early_then_both_are_answered() throws Exception {
    Socket socket = send(take(30_000));
    socket
        .getOutputStream()
        .write(
            "GET /status HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                .getBytes(StandardCharsets.US_ASCII));

    put("hello");

    String responses = response(socket);
    assertTrue(responses.contains("hello"), responses);
    assertTrue(responses.contains("\"role\":\"Leader\""), responses);
  }

  @Test
  void given_a_subscription_then_messages_arrive_until_too_many_are_unacknowledged()
      throws Exception {
    put("a");
    put("b");
    try (BufferedReader events =
        client.stream("/v1/topics/t/subscribe?max=2", "Cache-Control", "no-cache")) {
      String first = nextData(events);
      assertTrue(first.matches(".*\"receipt\":\"1-1-[0-9a-f]+\",\"message\":\"a\"}"), first);
      assertTrue(nextData(events).contains("\"b\""));
      put("c");
      assertEquals(1, ready());

      client.call("POST", MESSAGES + "/acknowledge", "{\"receipts\":[\"1-1\"]}");

      assertTrue(nextData(events).contains("\"c\""));
    }
    assertEquals(404, client.call("GET", "/v1/topics/none/subscribe", null).statusCode());
  }

  @Test
  void given_a_subscriber_that_lets_its_leases_expire_then_its_stream_ends() throws Exception {
    put("a");
    try (BufferedReader events =
        client.stream("/v1/topics/t/subscribe?leaseMillis=100", "Cache-Control", "no-cache")) {
      assertTrue(nextData(events).contains("\"attempt\":1"));

      String rest = String.join("\n", events.lines().toList());

      assertTrue(rest.contains("subscribe again"), rest);
    }
  }

  @Test
  void given_a_subscriber_without_room_when_the_leader_changes_then_its_stream_ends()
      throws Exception {
    stop();
    start(Files.createDirectory(folder.resolve("three")), 3);
    put("a");
    try (BufferedReader events =
            client.stream(
                "/v1/topics/t/subscribe?leaseMillis=3600000", "Cache-Control", "no-cache");
        HttpCaller admin = cluster.admin(leader)) {
      assertTrue(nextData(events).contains("\"attempt\":1"));

      String answer =
          admin.answer("POST", "/admin/transfer", "{}", "Authorization", "Bearer token");

      assertTrue(answer.startsWith("202"), answer);
      // Keep-alives would fill these lines in two minutes.
      assertTrue(events.lines().limit(50).count() < 50);
    }
  }
}
