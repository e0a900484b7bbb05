package io.mq.ctl.os.proxy;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mq.ctl.cluster.host.FreePorts;
import io.mq.ctl.os.sidecar.SidecarConfig;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.Bandwidth;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.Delay;
import io.mq.shared.fault.Effect.Drop;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.Effect.Reset;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.id.NodeId;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sends lines from n1 through a proxy to n2, which returns them with a prefix. */
@Timeout(180)
class LinkProxyTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final int SHORT_MILLIS = 150;

  private final LinkFaults faults = new LinkFaults(List.of(N1, N2), false, (_, _) -> {});
  private final List<AutoCloseable> open = new ArrayList<>();
  private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
  private int port;

  @BeforeEach
  void start() throws Exception {
    ServerSocket echo = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    open.add(echo);
    Thread.ofVirtual().start(() -> serve(echo));
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    open.add(
        new LinkProxy(
            new SidecarConfig.Link(N1, N2, port, "127.0.0.1", echo.getLocalPort()),
            faults,
            new Callers(List.of())));
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  private void serve(ServerSocket server) {
    while (!server.isClosed()) {
      try {
        Socket socket = server.accept();
        Thread.ofVirtual().start(() -> answer(socket));
      } catch (IOException e) {
        return; // The test is over.
      }
    }
  }

  private void answer(Socket socket) {
    try (socket) {
      BufferedReader in = reader(socket);
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        received.add(line);
        send(socket, "heard " + line);
      }
      received.add("end");
    } catch (IOException e) {
      received.add("broken off");
    }
  }

  private static BufferedReader reader(Socket socket) throws IOException {
    return new BufferedReader(
        new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
  }

  private Socket dial() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    open.add(socket);
    return socket;
  }

  private static void send(Socket socket, String line) throws IOException {
    socket.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
  }

  private String heard() throws InterruptedException {
    return received.poll(120, TimeUnit.SECONDS);
  }

  private String heardSoon() throws InterruptedException {
    return received.poll(SHORT_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void fault(NetworkEffect effect, Direction direction) {
    faults.add(N1, List.of(FaultSpec.network(effect, 60_000).with(direction)));
  }

  private static void assertSilent(Socket socket, BufferedReader in) throws IOException {
    socket.setSoTimeout(SHORT_MILLIS);
    assertThrows(SocketTimeoutException.class, in::readLine);
    socket.setSoTimeout(120_000);
  }

  @Test
  void passes_data_in_both_directions() throws Exception {
    Socket socket = dial();
    send(socket, "hello");
    assertEquals("heard hello", reader(socket).readLine());

    socket.shutdownOutput();

    assertEquals("hello", heard());
    assertEquals("end", heard());
    assertEquals(-1, socket.getInputStream().read());
  }

  @Test
  void listens_at_the_address_of_the_target() throws Exception {
    assumeTrue(FreePorts.isFree("127.0.0.2", 0), "needs the address 127.0.0.2");
    try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.2"));
        LinkProxy _ =
            new LinkProxy(
                new SidecarConfig.Link(N1, N2, port, "127.0.0.2", node.getLocalPort()),
                faults,
                new Callers(List.of()));
        Socket dialler = new Socket("127.0.0.2", port);
        Socket dialled = node.accept()) {
      send(dialler, "hello");
      assertEquals("hello", reader(dialled).readLine());
    }
  }

  @Test
  void a_block_holds_requests_back_until_it_is_cleared() throws Exception {
    Socket socket = dial();
    BufferedReader in = reader(socket);
    fault(new Block(), Direction.OUT);
    send(socket, "late");
    assertEquals(null, heardSoon());

    faults.of(N1).clearAll();

    assertEquals("late", heard());
    assertEquals("heard late", in.readLine());
  }

  @Test
  void a_block_of_the_other_direction_holds_responses_back() throws Exception {
    Socket socket = dial();
    BufferedReader in = reader(socket);
    fault(new Block(), Direction.IN);
    send(socket, "hello");
    assertEquals("hello", heard());
    assertSilent(socket, in);

    faults.of(N1).clearAll();

    assertEquals("heard hello", in.readLine());
  }

  @Test
  void discards_blocked_data_of_closed_connections() throws Exception {
    fault(new Block(), Direction.BOTH);
    Socket impatient = dial();
    send(impatient, "forget it");
    impatient.close();
    Socket patient = dial();
    send(patient, "still here");
    assertEquals(null, heardSoon());

    faults.of(N1).clearAll();

    assertEquals("still here", heard());
    assertEquals(null, heardSoon());
  }

  @Test
  void a_delay_applies_to_each_direction() throws Exception {
    fault(new Delay(100, 0), Direction.BOTH);
    Socket socket = dial();
    long start = System.nanoTime();
    send(socket, "hello");

    assertEquals("heard hello", reader(socket).readLine());

    assertTrue(System.nanoTime() - start >= TimeUnit.MILLISECONDS.toNanos(200));
  }

  @Test
  void a_delay_does_not_slow_the_sender_down() throws Exception {
    fault(new Delay(60_000, 0), Direction.OUT);
    byte[] much = new byte[4 << 20];

    assertTrue(new Relay(() -> N1, () -> N2, faults).read(new ByteArrayInputStream(much)));
  }

  @Test
  void a_full_buffer_slows_the_sender_down() throws Exception {
    fault(new Delay(10, 0), Direction.OUT);
    int room = faults.delayBuffer().drainPermits();
    ByteArrayInputStream in = new ByteArrayInputStream(new byte[1 << 20]);
    Relay relay = new Relay(() -> N1, () -> N2, faults);
    Thread reader = Thread.ofVirtual().start(() -> readAll(relay, in));
    waitFor("a full buffer").until(() -> reader.getState() == Thread.State.WAITING);
    assertTrue(in.available() >= (1 << 20) - Relay.MAX_WAITING_BYTES - 1, "" + in.available());

    ByteArrayOutputStream out = new ByteArrayOutputStream();
    relay.write(out);

    assertEquals(1 << 20, out.size());
    assertEquals(0, faults.delayBuffer().availablePermits());
    faults.delayBuffer().release(room);
  }

  @Test
  void closing_a_connection_frees_its_buffer() throws Exception {
    fault(new Delay(60_000, 0), Direction.OUT);
    Relay relay = new Relay(() -> N1, () -> N2, faults);
    assertTrue(relay.read(new ByteArrayInputStream(new byte[1 << 20])));
    assertTrue(faults.delayBuffer().availablePermits() < LinkFaults.MAX_DELAYED_BYTES);

    relay.close();

    assertEquals(LinkFaults.MAX_DELAYED_BYTES, faults.delayBuffer().availablePermits());
  }

  private static void readAll(Relay relay, InputStream in) {
    try {
      assertTrue(relay.read(in));
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void limits_the_bandwidth() throws Exception {
    fault(new Bandwidth(100), Direction.OUT);
    Socket socket = dial();
    long start = System.nanoTime();
    send(socket, "1234567890123456789");

    assertEquals("1234567890123456789", heard());

    assertTrue(System.nanoTime() - start >= TimeUnit.MILLISECONDS.toNanos(190));
  }

  @Test
  void nothing_arrives_after_a_lost_piece() throws Exception {
    Socket unlucky = dial();
    fault(new Drop(1), Direction.OUT);
    send(unlucky, "lost");
    assertEquals(null, heardSoon());
    faults.of(N1).clearAll();
    send(unlucky, "lost as well");
    assertEquals(null, heardSoon());

    Socket next = dial();
    send(next, "hello");

    assertEquals("hello", heard());
  }

  @Test
  void a_reset_closes_both_sides() throws Exception {
    Socket socket = dial();
    send(socket, "hello");
    assertEquals("hello", heard());
    fault(new Reset(1), Direction.OUT);

    send(socket, "goodbye");

    String last = heard();
    assertTrue(List.of("end", "broken off").contains(last), last);
    assertEnds(socket);
  }

  private static void assertEnds(Socket socket) throws IOException {
    socket.setSoTimeout(120_000);
    try {
      byte[] rest = socket.getInputStream().readAllBytes();
      assertTrue(rest.length < 100);
    } catch (SocketException e) {
      assertTrue(e.getMessage().contains("reset"), e.getMessage());
    }
  }
}
