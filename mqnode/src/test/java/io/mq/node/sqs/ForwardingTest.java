package io.mq.node.sqs;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.api.ClientApi;
import io.mq.node.api.FakeReplica;
import io.mq.node.http.ListeningPort;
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

/** A follower has room for one forwarded receive, and the leader has not answered that yet. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ForwardingTest {

  private static final int SHARED_PORT = 9;
  private static final String SHARED_HOST = "127.0.0.1:" + SHARED_PORT;

  private final List<AutoCloseable> open = new ArrayList<>();
  private ServerSocket leader;
  private ClientApi follower;
  private Socket firstConsumer;
  private Socket firstAtLeader;

  @BeforeEach
  void start() throws IOException {
    leader = closeLater(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()));
    FakeReplica replica = new FakeReplica();
    replica.failWith(ErrorCode.NOT_LEADER, new NodeId(2));
    SqsApi sqs =
        closeLater(new SqsApi(10_000, 1, OptionalInt.of(SHARED_PORT), Optional.empty(), true));
    follower =
        closeLater(
            new ClientApi(
                ListeningPort.bind("127.0.0.1", 0),
                Set.of(),
                replica,
                NodeLimits.DEFAULT,
                64 << 20,
                _ -> Optional.of(leaderUrl()),
                sqs::routes,
                _ -> {}));
    firstConsumer = call("ReceiveMessage", "localhost");
    firstAtLeader = awaitAtLeader("ReceiveMessage");
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  @Test
  void given_a_receive_at_the_shared_port_then_it_gets_no_messages_and_must_reconnect()
      throws IOException {
    HttpTester.Response response = responseOf(call("ReceiveMessage", SHARED_HOST));

    assertEquals(200, response.getStatus());
    assertEquals("{}", response.getContent());
    assertEquals("close", response.get("Connection"));
  }

  @Test
  void given_a_receive_at_the_followers_own_port_then_the_error_names_the_leader()
      throws IOException {
    HttpTester.Response response = responseOf(call("ReceiveMessage", "localhost"));

    assertEquals(503, response.getStatus());
    assertTrue(response.getContent().contains(leaderUrl()), response.getContent());
  }

  @Test
  void given_another_operation_then_it_is_forwarded() throws IOException {
    call("PurgeQueue", SHARED_HOST);

    awaitAtLeader("PurgeQueue");
  }

  @Test
  void when_the_leader_answers_then_there_is_room_again() throws IOException {
    String answer = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}";
    firstAtLeader.getOutputStream().write(answer.getBytes(US_ASCII));
    assertEquals(200, responseOf(firstConsumer).getStatus());

    call("ReceiveMessage", SHARED_HOST);

    awaitAtLeader("ReceiveMessage");
  }

  private String leaderUrl() {
    return "http://127.0.0.1:" + leader.getLocalPort();
  }

  private Socket call(String operation, String host) throws IOException {
    String body = "{\"QueueUrl\":\"orders\"}";
    String request =
        "POST / HTTP/1.1\r\nHost: %s\r\nX-Amz-Target: AmazonSQS.%s\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(host, operation, body.length(), body);
    Socket socket = closeLater(new Socket(InetAddress.getLoopbackAddress(), follower.port()));
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    return socket;
  }

  private Socket awaitAtLeader(String operation) throws IOException {
    Socket socket = closeLater(leader.accept());
    HttpTester.Request request = HttpTester.parseRequest(HttpTester.from(socket.getInputStream()));
    assertEquals("AmazonSQS." + operation, request.get("X-Amz-Target"));
    return socket;
  }

  private static HttpTester.Response responseOf(Socket socket) throws IOException {
    return HttpTester.parseResponse(HttpTester.from(socket.getInputStream()));
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    open.add(resource);
    return resource;
  }
}
