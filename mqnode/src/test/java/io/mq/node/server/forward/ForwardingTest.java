package io.mq.node.server.forward;

import static io.mq.node.Waits.waitFor;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.mq.node.server.api.ClientApi;
import io.mq.node.server.api.FakeReplica;
import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.http.ListeningPort;
import io.mq.node.server.http.RequestObserver;
import io.mq.node.server.peer.Pipe;
import io.mq.node.server.sqs.SqsApi;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpTester;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A follower has forwarded a receive, and the leader has not answered that yet. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ForwardingTest {

  private static final String INVOCATION = "amz-sdk-invocation-id";

  private final List<AutoCloseable> open = new ArrayList<>();
  private final FakeReplica replica = new FakeReplica();
  private final BlockingQueue<Forwarded> atLeader = new LinkedBlockingQueue<>();
  private Forwarder forwarder;
  private ClientApi follower;
  private Socket firstConsumer;
  private Forwarded firstAtLeader;

  @BeforeEach
  void start() throws Exception {
    replica.failWith(ErrorCode.NOT_LEADER, new NodeId(2));
    startFollower(OptionalInt.empty());
    firstConsumer = call("ReceiveMessage");
    firstAtLeader = awaitAtLeader();
  }

  private void startFollower(OptionalInt failFastElectionMillis) throws IOException {
    forwarder =
        new Forwarder(
            600_000,
            failFastElectionMillis,
            false,
            node -> Optional.of(new Forwarder.Leader(node, this::connect, () -> false)));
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
                _ -> Optional.of("http://127.0.0.1:1"),
                forwarder,
                sqs::routes,
                RequestObserver.NONE,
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
      throws Exception {
    assertEquals("localhost", firstAtLeader.request().headers().get("Host"));
    assertEquals("{\"QueueUrl\":\"orders\"}", new String(firstAtLeader.request().body(), US_ASCII));

    answer(firstAtLeader);

    HttpTester.Response response = responseOf(firstConsumer);
    assertEquals("{}", response.getContent());
    assertEquals(null, response.get("Connection"));
  }

  @Test
  void when_the_consumer_leaves_then_the_leader_sees_that() throws Exception {
    firstConsumer.close();

    assertEquals(new Packet.Abort(firstAtLeader.request().id()), awaitAtLeader().packet());
  }

  @Test
  void when_the_leader_changes_then_the_request_is_cancelled_and_repeated_with_its_id()
      throws Exception {
    forwarder.onLeaderChange(Optional.of(new NodeId(2)));
    forwarder.onLeaderChange(Optional.empty());

    waitFor("the end of the tunnel").until(() -> firstAtLeader.end().isClosed());
    Forwarded again = awaitAtLeader();
    assertEquals(
        firstAtLeader.request().headers().get(INVOCATION),
        again.request().headers().get(INVOCATION));
    assertNotNull(again.request().headers().get(INVOCATION));
    answer(again);
    assertEquals(200, responseOf(firstConsumer).getStatus());
  }

  @Test
  void with_fail_fast_a_node_that_has_long_known_no_leader_refuses_before_its_timeout()
      throws Exception {
    startFollower(OptionalInt.of(1));
    replica.failWith(ErrorCode.NO_LEADER, null);

    HttpTester.Response response = responseOf(call("PurgeQueue"));

    assertEquals(503, response.getStatus());
    assertEquals("close", response.get("Connection"));
  }

  @Test
  void by_default_a_request_that_asks_for_forwarding_outlasts_a_time_without_a_leader()
      throws Exception {
    replica.failWith(ErrorCode.NO_LEADER, null);
    int before = replica.calls();
    Socket client = call("PurgeQueue\r\nMq-Forward: true");
    waitFor("several attempts").until(() -> replica.calls() > before + 5);

    replica.failWith(ErrorCode.NOT_LEADER, new NodeId(2));
    answer(awaitAtLeader());

    assertEquals(200, responseOf(client).getStatus());
  }

  @Test
  void another_operation_is_forwarded_at_once() throws Exception {
    call("PurgeQueue");

    assertEquals("AmazonSQS.PurgeQueue", awaitAtLeader().request().headers().get("X-Amz-Target"));
  }

  private record Forwarded(TunnelEnd end, Packet packet) {
    Packet.Request request() {
      return (Packet.Request) packet;
    }
  }

  private static void answer(Forwarded forwarded) {
    HttpFields headers = HttpFields.build().add("Connection", "close");
    forwarded
        .end()
        .send(
            new Packet.Piece(forwarded.packet().id(), 200, headers, true, "{}".getBytes(US_ASCII)));
  }

  /** Connects the follower to a leader that only collects what arrives. */
  private void connect(Pipe.Listener ofFollower) {
    TunnelEnd ofLeader =
        new TunnelEnd(Runnable::run, () -> false) {
          @Override
          void handle(Packet packet) {
            atLeader.add(new Forwarded(this, packet));
          }

          @Override
          void abortAll() {}
        };
    ofLeader.opened(pipeTo(ofFollower));
    ofFollower.opened(pipeTo(ofLeader));
  }

  private static Pipe pipeTo(Pipe.Listener other) {
    return new Pipe() {
      @Override
      public void send(ByteBuffer message, Runnable whenSent) {
        other.received(message);
        whenSent.run();
      }

      @Override
      public void close() {
        other.closed();
      }
    };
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

  private Forwarded awaitAtLeader() throws InterruptedException {
    return atLeader.take();
  }

  private static HttpTester.Response responseOf(Socket socket) throws IOException {
    return HttpTester.parseResponse(HttpTester.from(socket.getInputStream()));
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    open.add(resource);
    return resource;
  }
}
