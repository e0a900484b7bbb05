package io.mq.node.server.sqs;

import static io.mq.node.Waits.waitFor;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.server.api.ClientApi;
import io.mq.node.server.api.FakeReplica;
import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.forward.Forwarder;
import io.mq.node.server.http.ListeningPort;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.eclipse.jetty.http.HttpTester;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A follower has room for one forwarded receive, and a leader of release 0.8.0 has not answered
 * that yet.
 */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ForwardingTest {

  private final List<AutoCloseable> open = new ArrayList<>();
  private final FakeReplica replica = new FakeReplica();
  private ServerSocket leader;
  private Forwarder forwarder;
  private ClientApi follower;
  private Socket firstConsumer;
  private Forwarded firstAtLeader;

  @BeforeEach
  void start() throws IOException {
    leader = closeLater(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()));
    replica.failWith(ErrorCode.NOT_LEADER, new NodeId(2));
    startFollower(OptionalInt.empty());
    firstConsumer = call("ReceiveMessage");
    firstAtLeader = awaitAtLeader();
  }

  private void startFollower(OptionalInt failFastElectionMillis) throws IOException {
    forwarder =
        closeLater(
            new Forwarder(
                600_000,
                failFastElectionMillis,
                1,
                false,
                node ->
                    Optional.of(
                        new Forwarder.Leader(node, leaderUrl(), Optional.empty(), () -> false))));
    SqsApi sqs = closeLater(new SqsApi(forwarder));
    follower =
        closeLater(
            new ClientApi(
                ListeningPort.bind("127.0.0.1", 0),
                Set.of(),
                Authenticator.OPEN,
                replica,
                NodeLimits.DEFAULT,
                64 << 20,
                _ -> Optional.of(leaderUrl()),
                forwarder,
                sqs::routes,
                _ -> {}));
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  @Test
  void a_request_arrives_with_its_own_host_and_gets_the_answer_on_the_same_connection()
      throws IOException {
    assertEquals("localhost", firstAtLeader.request().get("Host"));
    assertEquals("{\"QueueUrl\":\"orders\"}", firstAtLeader.request().getContent());

    answer(firstAtLeader);

    HttpTester.Response response = responseOf(firstConsumer);
    assertEquals("{}", response.getContent());
    assertEquals(null, response.get("Connection"));
  }

  @Test
  void when_the_consumer_leaves_then_the_leader_sees_that() throws IOException {
    firstConsumer.close();

    assertEquals(-1, firstAtLeader.socket().getInputStream().read());
  }

  @Test
  void when_the_leader_changes_then_the_request_is_cancelled_and_repeated_with_its_id()
      throws IOException {
    forwarder.onLeaderChange(Optional.empty());

    assertEquals(-1, firstAtLeader.socket().getInputStream().read());
    Forwarded again = awaitAtLeader();
    assertEquals(
        firstAtLeader.request().get(Request.INVOCATION), again.request().get(Request.INVOCATION));
    answer(again);
    assertEquals(200, responseOf(firstConsumer).getStatus());
  }

  @Test
  void another_receive_does_not_wait_at_the_leader_until_there_is_room_again() throws IOException {
    call("ReceiveMessage");
    assertEquals("25000", awaitAtLeader().request().get("Mq-Forwarded"));

    answer(firstAtLeader);
    responseOf(firstConsumer);
    call("ReceiveMessage");
    assertEquals("0", awaitAtLeader().request().get("Mq-Forwarded"));
  }

  @Test
  void with_fail_fast_a_node_that_has_long_known_no_leader_refuses_before_its_timeout()
      throws IOException {
    startFollower(OptionalInt.of(1));
    replica.failWith(ErrorCode.NO_LEADER, null);

    HttpTester.Response response = responseOf(call("PurgeQueue"));

    assertEquals(503, response.getStatus());
    assertEquals("close", response.get("Connection"));
  }

  @Test
  void by_default_a_request_that_asks_for_forwarding_outlasts_a_time_without_a_leader()
      throws IOException {
    replica.failWith(ErrorCode.NO_LEADER, null);
    int before = replica.calls();
    Socket client = call("PurgeQueue\r\nMq-Forward: true");
    waitFor("several attempts").until(() -> replica.calls() > before + 5);

    replica.failWith(ErrorCode.NOT_LEADER, new NodeId(2));
    answer(awaitAtLeader());

    assertEquals(200, responseOf(client).getStatus());
  }

  @Test
  void another_operation_is_forwarded_at_once() throws IOException {
    call("PurgeQueue");

    assertEquals("AmazonSQS.PurgeQueue", awaitAtLeader().request().get("X-Amz-Target"));
  }

  private record Forwarded(Socket socket, HttpTester.Request request) {}

  private static void answer(Forwarded forwarded) throws IOException {
    String answer = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}";
    forwarded.socket().getOutputStream().write(answer.getBytes(US_ASCII));
  }

  private String leaderUrl() {
    return "http://127.0.0.1:" + leader.getLocalPort();
  }

  private Socket call(String operation) throws IOException {
    String body = "{\"QueueUrl\":\"orders\"}";
    String request =
        "POST / HTTP/1.1\r\nHost: %s\r\nX-Amz-Target: AmazonSQS.%s\r\nContent-Length: %d\r\n\r\n%s"
            .formatted("localhost", operation, body.length(), body);
    Socket socket = closeLater(new Socket(InetAddress.getLoopbackAddress(), follower.port()));
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    return socket;
  }

  private Forwarded awaitAtLeader() throws IOException {
    Socket socket = closeLater(leader.accept());
    return new Forwarded(socket, HttpTester.parseRequest(HttpTester.from(socket.getInputStream())));
  }

  private static HttpTester.Response responseOf(Socket socket) throws IOException {
    return HttpTester.parseResponse(HttpTester.from(socket.getInputStream()));
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    open.add(resource);
    return resource;
  }
}
