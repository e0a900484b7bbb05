package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.server.api.HttpCaller;
import io.mq.node.server.auth.NodeSecrets;
import io.mq.node.server.tls.TlsSettings;
import io.mq.shared.config.NodeAddress;
import io.mq.shared.config.NodeConfig;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.config.NodeSnapshots;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Runs nodes in this process, on free loopback ports. By default, no load can trigger their
 * election timeouts, so it asks for an election when a test waits for a leader and there is none.
 */
final class TestCluster implements AutoCloseable {

  private static final String[] TOKEN = {"Authorization", "Bearer token"};
  private static final NodeTiming NO_TIMEOUTS = new NodeTiming(10, 50, 300_000, 600_000);
  private static final NodeLimits LIMITS =
      new NodeLimits(
          NodeLimits.DEFAULT.maxBodyBytes(), NodeLimits.DEFAULT.maxInFlightRequests(), 120_000);

  /** How long an election or a transfer may take before the cluster asks for another. */
  private static final long ELECTION_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final int PORTS_PER_BLOCK = 1_000;

  /** The port of a stopped node looks free, so parallel test JVMs choose from separate blocks. */
  private static final ServerSocket PORT_BLOCK = reservePortBlock();

  private static int lastOffset;

  final List<String> log = new CopyOnWriteArrayList<>();

  /** Runs on the thread that has printed a line, and so can hold it up. */
  volatile Consumer<String> afterLine = _ -> {};

  /** The TLS options of each node at its next start. */
  final Map<Integer, TlsSettings> tls = new HashMap<>();

  NodeParts parts = NodeParts.SOUND;

  /** For the first members that start from now on. */
  Bootstrap bootstrap = Bootstrap.NEW;

  /** Calls the nodes that have TLS. */
  Supplier<SSLContext> ssl;

  /** For the nodes that start from now on. */
  MonitorOptions monitor = MonitorOptions.DEFAULT;

  private final Path folder;
  private final NodeTiming timing;
  private final NodeSnapshots snapshots;
  private final List<NodeAddress> addresses = new ArrayList<>();
  private final TreeMap<Integer, Node> running = new TreeMap<>();
  private final Map<Integer, HttpCaller> admins = new HashMap<>();
  private Optional<Path> users = Optional.empty();
  private boolean hadLeader;
  private long nextElectionNanos;

  TestCluster(Path folder, int size) throws IOException {
    this(folder, size, NO_TIMEOUTS, NodeSnapshots.DEFAULT);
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

  /** Returns a cluster with the election timeouts of real nodes. Its leader may change any time. */
  static TestCluster withTimeouts(Path folder, int size) throws IOException {
    return new TestCluster(folder, size, NodeTiming.DEFAULT, NodeSnapshots.DEFAULT);
  }

  /** Gives the nodes that start from now on a file of users. */
  void useUsers(Path file) {
    users = Optional.of(file);
  }

  Node.Options options(int number) {
    return options(number, "test", false);
  }

  /** Starts a node that is not a member yet. */
  void startJoining(int number) throws IOException {
    addresses.add(new NodeAddress(new NodeId(number), "127.0.0.1", freePort(), freePort()));
    Node.Options plain = options(number);
    Node.Options joining =
        new Node.Options(
            plain.config(),
            plain.data(),
            false,
            true,
            true,
            Optional.empty(),
            plain.secrets(),
            plain.sqsCredentials(),
            plain.tls(),
            plain.monitor(),
            plain.users(),
            false,
            Bootstrap.NEW);
    running.put(
        number,
        Node.start(
            joining,
            line -> log.add("n" + number + " " + line),
            NodeParts.SOUND,
            Optional.empty()));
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
            addresses,
            new NodeId(number),
            clusterId,
            timing,
            LIMITS,
            snapshots,
            Set.of(),
            OptionalInt.empty(),
            Optional.empty(),
            false,
            false);
    return new Node.Options(
        config,
        data(number),
        mustExist,
        false,
        true,
        Optional.empty(),
        new NodeSecrets(List.of("secret"), List.of("token"), Optional.of("secret")),
        Optional.empty(),
        Optional.ofNullable(tls.get(number)),
        monitor,
        users,
        false,
        bootstrap);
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

  void start(int number) throws IOException {
    running.put(
        number,
        Node.start(
            options(number), line -> print("n" + number + " " + line), parts, Optional.empty()));
    reconnect(number);
  }

  private void print(String line) {
    log.add(line);
    afterLine.accept(line);
  }

  /** Uses a new connection, with the current certificates, for the next state of a node. */
  void reconnect(int number) {
    Optional.ofNullable(admins.remove(number)).ifPresent(HttpCaller::close);
  }

  /** Gives a node another host name in the configuration of nodes that start from now on. */
  void rename(int number, String host) {
    NodeAddress old = address(number);
    addresses.set(
        addresses.indexOf(old), new NodeAddress(old.node(), host, old.port(), old.internalPort()));
  }

  /** Leaves a node out of the configuration of nodes that start from now on. */
  void forget(int number) {
    addresses.remove(address(number));
  }

  /** Gives a stopped node new ports, in the configuration of nodes that start from now on. */
  NodeAddress move(int number) throws IOException {
    return move(new NodeAddress(new NodeId(number), "127.0.0.1", freePort(), freePort()));
  }

  NodeAddress move(NodeAddress to) {
    addresses.replaceAll(address -> address.node().equals(to.node()) ? to : address);
    Optional.ofNullable(admins.remove(to.node().number())).ifPresent(HttpCaller::close);
    return to;
  }

  void startAll() throws IOException {
    for (int number = 1; number <= addresses.size(); number++) {
      start(number);
    }
  }

  void stop(int number) throws IOException, InterruptedException {
    running.remove(number).stop();
    hadLeader &= !running.isEmpty();
  }

  /** Stops all nodes, without waiting for a transfer of leadership to one that has stopped. */
  void stopAll() throws IOException, InterruptedException {
    while (!running.isEmpty()) {
      running.pollFirstEntry().getValue().stop(0);
    }
    hadLeader = false;
  }

  HttpCaller client(int number) {
    return caller(number, address(number).port());
  }

  HttpCaller admin(int number) {
    return caller(number, address(number).internalPort());
  }

  private HttpCaller caller(int number, int port) {
    return tls.containsKey(number) ? new HttpCaller(port, ssl.get()) : new HttpCaller(port);
  }

  AdminState state(int number) throws Exception {
    HttpCaller admin = admins.computeIfAbsent(number, this::admin);
    return Json.parse(admin.call("GET", "/admin/state", null, TOKEN).body()).as(AdminState.class);
  }

  /** Waits for a line of the log that contains the text. */
  void awaitLog(String text) {
    waitFor(text).untilAsserted(() -> assertTrue(log.toString().contains(text), log::toString));
  }

  /** Waits for a leader and returns its number. */
  int awaitLeader() {
    return awaitSuccessorOf(0);
  }

  /** Waits for another leader. A node's status shows its old role for up to one tick. */
  int awaitSuccessorOf(int former) {
    return number(awaitLeader(leader -> number(leader) != former));
  }

  /** Waits for a leader that meets a condition, and returns its state. */
  AdminState awaitLeader(Predicate<AdminState> condition) {
    nextElectionNanos = System.nanoTime() + (hadLeader ? ELECTION_NANOS : 0);
    try {
      return waitFor("a single leader")
          .until(() -> leader().filter(condition), Optional::isPresent)
          .orElseThrow();
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("no single leader; " + log, e);
    }
  }

  static int number(AdminState state) {
    return Integer.parseInt(state.node().substring(1));
  }

  private Optional<AdminState> leader() throws Exception {
    List<AdminState> states = new ArrayList<>();
    for (int number : running.keySet()) {
      states.add(state(number));
    }
    List<AdminState> leaders = states.stream().filter(it -> it.role().equals("LEADER")).toList();
    if (leaders.isEmpty()) {
      electIfNeeded(states);
      return Optional.empty();
    }
    hadLeader = true;
    return Optional.of(leaders.getFirst())
        .filter(leader -> leaders.size() == 1)
        .filter(leader -> states.stream().allMatch(other -> other.term() <= leader.term()));
  }

  private void electIfNeeded(List<AdminState> states) throws Exception {
    if (timing.equals(NodeTiming.DEFAULT) || System.nanoTime() - nextElectionNanos < 0) {
      return;
    }
    AdminState best =
        states.stream()
            .filter(state -> state.membership().equals("voter"))
            .max(
                Comparator.comparingLong(AdminState::lastTerm)
                    .thenComparingLong(AdminState::lastIndex))
            .orElseThrow();
    long linked = best.links().stream().filter(link -> link.outgoing() && link.incoming()).count();
    if (linked >= running.size() / 2) {
      int number = number(best);
      if (admins.get(number).call("POST", "/admin/election", "{}", TOKEN).statusCode() == 202) {
        waitFor("the new term").until(() -> state(number).term() > best.term());
      }
      nextElectionNanos = System.nanoTime() + ELECTION_NANOS;
    }
  }

  @Override
  public void close() throws IOException {
    admins.values().forEach(HttpCaller::close);
    try {
      stopAll();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns a free port of this JVM's block. */
  static synchronized int freePort() throws IOException {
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
