package io.mq.ctl.os.sandbox.net;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.sidecar.FaultTables;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.fault.PacketCount;
import io.mq.shared.id.NodeId;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Three nodes and the clients' host on a real switch, for a JVM in a user namespace. */
final class TestNetwork implements AutoCloseable {

  static final NodeId N1 = new NodeId(1);
  static final NodeId N2 = new NodeId(2);
  static final NodeId N3 = new NodeId(3);

  private static final int CLONE_NEWNET = 0x40000000;
  private static final int TIMEOUT_MILLIS = 60_000;

  final FaultTables tables = new FaultTables(List.of(N1, N2, N3), (_, _) -> {});
  final PacketSwitch packetSwitch = new PacketSwitch(tables, _ -> false);
  private final Map<NodeId, ExecutorService> threads = new HashMap<>();

  TestNetwork() throws Exception {
    for (NodeId host : List.of(N1, N2, N3, NodeId.CLIENT)) {
      threads.put(host, Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory()));
      on(
          host,
          () -> {
            Linux.require("unshare", CLONE_NEWNET);
            packetSwitch.plugIn(host);
            return null;
          });
    }
  }

  /** Runs a task on a host. A socket that it opens stays there, whichever thread uses it. */
  <T> T on(NodeId host, Callable<T> task) throws Exception {
    return threads.get(host).submit(task).get();
  }

  static InetSocketAddress address(NodeId host, int port) {
    return new InetSocketAddress(Addresses.of(host), port);
  }

  DatagramSocket udp(NodeId host, int port) throws Exception {
    DatagramSocket socket =
        on(host, () -> DatagramChannel.open(StandardProtocolFamily.INET).socket());
    socket.bind(new InetSocketAddress(port));
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setBroadcast(true);
    return socket;
  }

  ServerSocket listen(NodeId host, int port) throws Exception {
    return on(host, () -> new ServerSocket(port));
  }

  Socket connect(NodeId from, NodeId to, int port) throws Exception {
    Socket socket = on(from, () -> new Socket(address(to, port).getAddress(), port));
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  void inject(NodeId node, FaultSpec fault) {
    packetSwitch.requireSupported(List.of(fault));
    var _ = tables.of(node).add(List.of(fault));
  }

  /** Runs a task while no packet can get past a fault, as if the switch had no processor. */
  void whileStalled(Callable<?> task) throws Exception {
    synchronized (packetSwitch.links()) {
      task.call();
    }
  }

  /** Returns what the active faults of a node have met. */
  FaultEvidence evidence(NodeId node) {
    return FaultView.total(tables.of(node).list()).orElseThrow();
  }

  List<PacketCount> counts(NodeId node) {
    return evidence(node).links();
  }

  @Override
  public void close() {
    packetSwitch.close();
    tables.close();
    threads.values().forEach(ExecutorService::shutdownNow);
  }
}
