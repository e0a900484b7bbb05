package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.fail;

import io.mq.node.api.HttpCaller;
import io.mq.shared.config.NodeAddress;
import io.mq.shared.config.NodeConfig;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.config.NodeSnapshots;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Runs nodes in this process, on free loopback ports. */
final class TestCluster implements AutoCloseable {

  private static final long DEADLINE_MILLIS = 20_000;
  private static final int PORTS_PER_BLOCK = 1_000;

  /** The port of a stopped node looks free, so parallel test JVMs choose from separate blocks. */
  private static final ServerSocket PORT_BLOCK = reservePortBlock();

  private static int lastOffset;

  final List<String> log = new CopyOnWriteArrayList<>();

  private final Path folder;
  private final NodeTiming timing;
  private final NodeSnapshots snapshots;
  private final List<NodeAddress> addresses = new ArrayList<>();
  private final TreeMap<Integer, Node> running = new TreeMap<>();

  TestCluster(Path folder, int size) throws IOException {
    this(folder, size, NodeTiming.DEFAULT, NodeSnapshots.DEFAULT);
  }

  TestCluster(Path folder, int size, NodeTiming timing, NodeSnapshots snapshots)
      throws IOException {
    this.folder = folder;
    this.timing = timing;
    this.snapshots = snapshots;
    for (int number = 1; number <= size; number++) {
      addresses.add(new NodeAddress(new NodeId(number), "127.0.0.1", freePort(), freePort()));
    }
  }

  Node.Options options(int number) {
    return options(number, "test", false);
  }

  /** Starts a node that is not a member yet. */
  void startJoining(int number) throws IOException, StartFailedException {
    addresses.add(new NodeAddress(new NodeId(number), "127.0.0.1", freePort(), freePort()));
    Node.Options plain = options(number);
    Node.Options joining =
        new Node.Options(
            plain.config(),
            plain.data(),
            false,
            true,
            true,
            plain.clusterSecret(),
            plain.adminToken(),
            plain.sqsCredentials());
    running.put(number, Node.start(joining, line -> log.add("n" + number + " " + line)));
  }

  /** Returns the numbers of the running nodes. */
  List<Integer> running() {
    return List.copyOf(running.keySet());
  }

  Node node(int number) {
    return running.get(number);
  }

  Node.Options options(int number, String clusterId, boolean mustExist) {
    NodeConfig config =
        new NodeConfig(
            addresses, new NodeId(number), clusterId, timing, NodeLimits.DEFAULT, snapshots);
    return new Node.Options(
        config,
        data(number),
        mustExist,
        false,
        true,
        Optional.of("secret"),
        Optional.of("token"),
        Optional.empty());
  }

  Path data(int number) {
    return folder.resolve("n" + number);
  }

  NodeAddress address(int number) {
    return addresses.stream()
        .filter(address -> address.node().number() == number)
        .findFirst()
        .orElseThrow();
  }

  void start(int number) throws StartFailedException {
    running.put(number, Node.start(options(number), line -> log.add("n" + number + " " + line)));
  }

  void startAll() throws StartFailedException {
    for (int number = 1; number <= addresses.size(); number++) {
      start(number);
    }
  }

  void stop(int number) throws IOException, InterruptedException {
    running.remove(number).stop();
  }

  HttpCaller client(int number) {
    return new HttpCaller(address(number).port());
  }

  HttpCaller admin(int number) {
    return new HttpCaller(address(number).internalPort());
  }

  /** Waits for a leader and returns its number. */
  int awaitLeader() throws IOException, InterruptedException {
    return awaitSuccessorOf(0);
  }

  /** Waits for another leader. A node's status shows its old role for up to one tick. */
  int awaitSuccessorOf(int former) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + DEADLINE_MILLIS * 1_000_000;
    while (System.nanoTime() < deadline) {
      List<Integer> leaders = new ArrayList<>();
      for (int number : running.keySet()) {
        try (HttpCaller client = client(number)) {
          if (client.call("GET", "/status", null).body().contains("\"role\":\"Leader\"")) {
            leaders.add(number);
          }
        }
      }
      if (leaders.size() == 1 && leaders.getFirst() != former) {
        return leaders.getFirst();
      }
      Thread.sleep(10);
    }
    return fail("no single leader; " + log);
  }

  @Override
  public void close() throws IOException {
    try {
      while (!running.isEmpty()) {
        stop(running.firstKey());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns a free port of this JVM's block. */
  private static synchronized int freePort() throws IOException {
    while (true) {
      lastOffset = lastOffset % (PORTS_PER_BLOCK - 1) + 1;
      int port = PORT_BLOCK.getLocalPort() + lastOffset;
      try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return port;
      } catch (BindException e) {
        // In use.
      }
    }
  }

  /** Binds the first port of a block below the range that outgoing connections use. */
  private static ServerSocket reservePortBlock() {
    for (int first = 10_000; first < 32_000; first += PORTS_PER_BLOCK) {
      try {
        return new ServerSocket(first, 1, InetAddress.getLoopbackAddress());
      } catch (IOException e) {
        // Another JVM has this block.
      }
    }
    throw new AssertionError("no free block of ports");
  }
}
