package io.mq.ctl.os.sandbox.net;

import static io.mq.ctl.Waits.waitFor;
import static io.mq.ctl.os.sandbox.net.TestNetwork.N1;
import static io.mq.ctl.os.sandbox.net.TestNetwork.N2;
import static io.mq.ctl.os.sandbox.net.TestNetwork.N3;
import static io.mq.ctl.os.sandbox.net.TestNetwork.address;
import static io.mq.shared.id.NodeId.CLIENT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.Effect.Delay;
import io.mq.shared.fault.Effect.Drop;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.Effect.Reset;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.PacketCount;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.NoRouteToHostException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Real packets. A JVM cannot enter a user namespace, so the stories run in one that starts there.
 */
@EnabledOnOs(OS.LINUX)
class PacketSwitchIT {

  private interface Story {
    void tell(TestNetwork network) throws Exception;
  }

  @Test
  void real_packets_meet_the_faults() throws Exception {
    Process process =
        new ProcessBuilder(
                "unshare",
                "--map-current-user",
                "--keep-caps",
                "--net",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                PacketSwitchIT.class.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
  }

  static void main() throws Exception {
    for (Story story :
        List.<Story>of(
            PacketSwitchIT::hosts_have_ipv4_and_no_route_beyond_the_switch,
            PacketSwitchIT::broadcasts_and_multicasts_reach_all_but_hosts_that_are_cut_off,
            PacketSwitchIT::a_stream_survives_losses_of_packets_no_larger_than_the_mtu,
            PacketSwitchIT::a_fault_of_one_port_meets_all_fragments_and_no_other_port,
            PacketSwitchIT::a_reset_takes_the_place_of_a_reply_and_ends_both_sides,
            PacketSwitchIT::a_delay_ends_with_its_lease,
            PacketSwitchIT::an_unplugged_host_closes_only_the_connections_of_those_it_tells,
            PacketSwitchIT::a_host_that_has_moved_keeps_its_first_address_only_for_clients,
            PacketSwitchIT::what_a_stalled_switch_misses_is_counted)) {
      try (TestNetwork network = new TestNetwork()) {
        story.tell(network);
      }
    }
  }

  private static void hosts_have_ipv4_and_no_route_beyond_the_switch(TestNetwork network)
      throws Exception {
    NetworkInterface eth0 = network.on(N2, () -> NetworkInterface.getByName("eth0"));
    assertEquals(List.of(Inet4Address.ofLiteral("10.77.0.2")), eth0.inetAddresses().toList());
    List<String> routes =
        network.on(N2, () -> Files.readAllLines(Path.of("/proc/thread-self/net/route")));
    assertEquals(
        List.of("00004D0A", "000000E0", "FFFFFFFF"), // 10.77.0.0, 224.0.0.0, 255.255.255.255
        routes.stream().skip(1).map(line -> line.split("\t", -1)[1]).toList());
  }

  private static void broadcasts_and_multicasts_reach_all_but_hosts_that_are_cut_off(
      TestNetwork network) throws Exception {
    try (DatagramSocket sender = network.udp(N1, 53);
        DatagramSocket second = network.udp(N2, 53);
        DatagramSocket third = network.udp(N3, 53)) {
      InetSocketAddress group = new InetSocketAddress("239.1.2.3", 53);
      network.inject(N3, fault(new Block()));
      second.joinGroup(group, network.on(N2, () -> NetworkInterface.getByName("eth0")));
      third.joinGroup(group, network.on(N3, () -> NetworkInterface.getByName("eth0")));
      for (String all : List.of("10.77.0.255", "255.255.255.255", "239.1.2.3")) {
        send(sender, new InetSocketAddress(all, 53), all);
        assertEquals(all, receive(second));
      }
      waitFor("three blocked packets")
          .until(() -> network.counts(N3).equals(List.of(new PacketCount("n1", "n3", 3, 3, 0))));
      var _ = network.tables.of(N3).clearAll();
      send(sender, group, "healed");
      assertEquals("healed", receive(third));
    }
  }

  private static void a_stream_survives_losses_of_packets_no_larger_than_the_mtu(
      TestNetwork network) throws Exception {
    byte[] data = new byte[2 << 20];
    new Random(1).nextBytes(data);
    network.inject(N1, fault(new Drop(0.05)).with(Direction.OUT));
    try (ServerSocket server = network.listen(N2, 80);
        Socket writer = network.connect(N1, N2, 80);
        Socket reader = server.accept()) {
      FutureTask<byte[]> read =
          new FutureTask<>(() -> reader.getInputStream().readNBytes(data.length));
      Thread.ofPlatform().daemon().start(read);
      writer.getOutputStream().write(data);
      assertArrayEquals(data, read.get());
    }
    PacketCount count = network.counts(N1).getFirst();
    assertTrue(count.affected() > 0, count.describe());
    assertTrue(count.seen() - count.affected() > data.length / Cable.MTU, count.describe());
  }

  private static void a_fault_of_one_port_meets_all_fragments_and_no_other_port(TestNetwork network)
      throws Exception {
    try (DatagramSocket sender = network.udp(N1, 1);
        DatagramSocket spared = network.udp(N2, 3)) {
      network.inject(N2, fault(new Block()).onPort(2));
      String threeFragments = "x".repeat(20_000);
      send(sender, address(N2, 2), threeFragments);
      send(sender, address(N2, 3), threeFragments);
      assertEquals(threeFragments, receive(spared));
      waitFor("three blocked fragments")
          .until(() -> network.counts(N2).equals(List.of(new PacketCount("n1", "n2", 3, 3, 0))));
    }
  }

  private static void a_reset_takes_the_place_of_a_reply_and_ends_both_sides(TestNetwork network)
      throws Exception {
    network.inject(N1, fault(new Reset(1)).with(Direction.OUT).between(List.of(CLIENT)));
    try (ServerSocket server = network.listen(N1, 80);
        Socket client = network.connect(CLIENT, N1, 80);
        Socket node = server.accept()) {
      node.setSoTimeout(client.getSoTimeout());
      client.getOutputStream().write('?');
      assertEquals('?', node.getInputStream().read());
      node.getOutputStream().write('!');
      for (Socket end : List.of(client, node)) {
        Exception e = assertThrows(SocketException.class, () -> end.getInputStream().read());
        assertEquals("Connection reset", e.getMessage());
      }
    }
    assertEquals(List.of(new PacketCount("n1", "client", 1, 1, 0)), network.counts(N1));
  }

  private static void a_delay_ends_with_its_lease(TestNetwork network) throws Exception {
    try (DatagramSocket sender = network.udp(N1, 1);
        DatagramSocket receiver = network.udp(N2, 1)) {
      long began = System.nanoTime();
      network.inject(N1, FaultSpec.network(new Delay(60_000, 0), 300));
      send(sender, address(N2, 1), "late");
      receiver.setSoTimeout(50_000);
      assertEquals("late", receive(receiver));
      assertTrue(System.nanoTime() - began >= 300_000_000);
    }
  }

  private static void an_unplugged_host_closes_only_the_connections_of_those_it_tells(
      TestNetwork network) throws Exception {
    try (ServerSocket server = network.listen(N1, 80);
        Socket peer = network.connect(N2, N1, 80);
        Socket client = network.connect(CLIENT, N1, 80)) {
      List<Socket> accepted = List.of(server.accept(), server.accept());
      network.packetSwitch.unplug(N1, Set.of(CLIENT), false);
      for (Socket each : accepted) {
        each.close();
      }
      network.packetSwitch.plugBack(N1);

      assertEquals(-1, client.getInputStream().read());
      // The packets of a host keep their order, so a FIN would have come before this answer.
      try (Socket later = network.connect(N2, N1, 80);
          Socket node = server.accept()) {
        node.getOutputStream().write('!');
        assertEquals('!', later.getInputStream().read());
      }
      peer.setSoTimeout(1);
      assertThrows(SocketTimeoutException.class, () -> peer.getInputStream().read());
      peer.setSoTimeout(client.getSoTimeout());
      peer.getOutputStream().write('?');
      assertThrows(SocketException.class, () -> peer.getInputStream().read());
    }
  }

  private static void a_host_that_has_moved_keeps_its_first_address_only_for_clients(
      TestNetwork network) throws Exception {
    for (String address : List.of("10.77.0.101", "10.77.0.102")) {
      network.on(
          N1,
          () -> {
            network.packetSwitch.move(N1);
            return null;
          });
      assertEquals(address, network.packetSwitch.addressOf(N1));
    }
    try (ServerSocket server = network.listen(N1, 80);
        ServerSocket other = network.listen(N2, 80);
        Socket _ = network.connect(CLIENT, N1, 80);
        Socket _ =
            network.on(
                N2, () -> new Socket(InetAddress.ofLiteral("10.77.0.102"), server.getLocalPort()));
        Socket _ = network.connect(N1, N2, 80);
        Socket caller = other.accept()) {
      assertEquals("10.77.0.102", caller.getInetAddress().getHostAddress());
      Exception e = assertThrows(ExecutionException.class, () -> network.connect(N2, N1, 80));
      assertEquals(NoRouteToHostException.class, e.getCause().getClass());
    }
  }

  private static void what_a_stalled_switch_misses_is_counted(TestNetwork network)
      throws Exception {
    int sent = 2_000;
    network.inject(N1, fault(new Block()));
    try (DatagramSocket sender = network.udp(N1, 1)) {
      network.whileStalled(() -> {
        for (int i = 0; i < sent; i++) {
          send(sender, address(N2, 1), "x".repeat(8_000));
        }
        return null;
      });
    }
    waitFor("every packet to be blocked or counted as missed")
        .until(() -> {
          long kept = sent - network.evidence(N1).missed();
          return kept < sent
              && network.counts(N1).equals(List.of(new PacketCount("n1", "n2", kept, kept, 0)));
        });
  }

  private static FaultSpec fault(NetworkEffect effect) {
    return FaultSpec.network(effect, FaultSpec.MAX_LEASE_MILLIS).seeded(1);
  }

  private static void send(DatagramSocket socket, InetSocketAddress to, String text)
      throws IOException {
    socket.send(new DatagramPacket(text.getBytes(UTF_8), text.length(), to));
  }

  private static String receive(DatagramSocket socket) throws IOException {
    DatagramPacket packet = new DatagramPacket(new byte[1 << 16], 1 << 16);
    socket.receive(packet);
    return new String(packet.getData(), 0, packet.getLength(), UTF_8);
  }
}
