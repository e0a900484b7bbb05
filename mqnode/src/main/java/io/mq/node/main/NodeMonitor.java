package io.mq.node.main;

import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.identity.DataDirectory;
import io.mq.node.server.http.HttpServer;
import io.mq.node.server.http.Limits;
import io.mq.node.server.http.ListeningPort;
import io.mq.node.server.http.RequestObserver;
import io.mq.node.server.http.Route;
import io.mq.node.server.loop.NodeLoop;
import io.mq.node.server.monitor.Instruments;
import io.mq.node.server.monitor.MetricsRoute;
import io.mq.node.server.monitor.Probes;
import io.mq.node.server.monitor.Resources;
import io.mq.node.server.tls.NodeTls;
import io.mq.node.storage.snapshot.Scrubber;
import io.mq.shared.config.NodeConfig;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.wire.AdminState;
import io.mq.shared.wire.Version;
import java.io.File;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Connects the metrics and probes to the parts of a node, and runs their own port. */
final class NodeMonitor implements AutoCloseable {

  /** Far longer than any pause of a busy node, because a failed {@code /livez} gets it killed. */
  private static final long STALL_MILLIS = 10_000;

  private final Node.Options options;
  private final DataDirectory data;
  private final MemoryBudget memory;
  private final Instant startedAt = Instant.now();
  private final Optional<Instruments> instruments;
  private final List<Route> routes = new ArrayList<>();
  private final List<Route> ownRoutes = new ArrayList<>();
  private Probes probes;
  private volatile LongSupplier transferBytes = () -> 0;
  private volatile Supplier<Resources.Connections> connections =
      () -> new Resources.Connections(0, 0);
  private Optional<HttpServer> server = Optional.empty();

  /** Creates the monitor before the event loop, which reports to it. */
  NodeMonitor(Node.Options options, DataDirectory data, MemoryBudget memory) {
    this.options = options;
    this.data = data;
    this.memory = memory;
    this.instruments =
        options.monitor().hasMetrics()
            ? Optional.of(new Instruments(data.opened().lost().isPresent()))
            : Optional.empty();
  }

  /** Opens the port for metrics and probes, if they have one. */
  static Optional<ListeningPort> bind(Node.Options options) throws IOException {
    if (options.monitor().ownPort().isEmpty()) {
      return Optional.empty();
    }
    MonitorOptions.Address address = options.monitor().ownPort().get();
    String host = address.host().orElse(options.config().listenIp());
    return Optional.of(ListeningPort.bind(host, address.port()));
  }

  void forced(long nanos) {
    if (instruments.isPresent()) {
      instruments.get().forced(nanos);
    }
  }

  void observe(ReplicaEvent event) {
    instruments.ifPresent(each -> each.observe(event));
  }

  /** Creates the routes. */
  void watch(NodeLoop loop, Optional<NodeTls> tls) {
    NodeTiming timing = options.config().timing();
    // An idle event loop sleeps until its next heartbeat.
    probes = new Probes(loop, timing.heartbeatMillis() + STALL_MILLIS);
    routes.addAll(probes.routes());
    ownRoutes.addAll(probes.routes());
    if (instruments.isPresent()) {
      Route metrics = metricsRoute(loop, tls, options.monitor().maxTopics());
      routes.add(metrics);
      // The monitor's own port asks for no credentials.
      boolean namesTopics = options.isOpen() || options.monitor().hasPublicTopics();
      ownRoutes.add(namesTopics ? metrics : metricsRoute(loop, tls, 0));
    }
  }

  private Route metricsRoute(NodeLoop loop, Optional<NodeTls> tls, int maxTopics) {
    long tickMillis = options.config().timing().tickMillis();
    return new MetricsRoute(
            loop, tickMillis, instruments.orElseThrow(), probes, maxTopics, () -> resources(tls))
        .route();
  }

  /** Returns the routes of the monitor, for the client port. */
  List<Route> routes() {
    return routes;
  }

  /** Returns who is told about the responses of the client port. */
  RequestObserver observer() {
    return instruments.isPresent() ? instruments.get() : RequestObserver.NONE;
  }

  /** Starts to watch the client port, and to serve the monitor's own port if there is one. */
  void start(Limits limits, Optional<ListeningPort> ownPort, Consumer<String> log) {
    transferBytes = limits.transfers()::usedBytes;
    connections =
        () -> new Resources.Connections(limits.openConnections(), limits.maxConnections());
    Set<String> hostNames = options.config().hostNames();
    server =
        ownPort.map(port ->
            HttpServer.start("metrics", port, hostNames, ownRoutes, Limits.ofPeerPort(), log));
  }

  private Resources resources(Optional<NodeTls> tls) throws IOException {
    NodeConfig config = options.config();
    Runtime runtime = Runtime.getRuntime();
    return new Resources(
        new Resources.Identity(
            config.self().toString(), config.clusterId(), Version.current(), startedAt),
        new Resources.Memory(runtime.totalMemory() - runtime.freeMemory(), runtime.maxMemory()),
        memory.queueBytes(),
        new Resources.Memory(transferBytes.getAsLong(), memory.transferBytes()),
        disk(),
        tls.map(NodeTls::status).map(NodeMonitor::expiries).orElse(Map.of()),
        connections.get(),
        NodeProcess.droppedLogLines());
  }

  private static Map<String, Instant> expiries(AdminState.Tls tls) {
    return Map.of("node", Instant.parse(tls.expiresAt()), "ca", Instant.parse(tls.caExpiresAt()));
  }

  private Resources.Disk disk() throws IOException {
    // Unlike Files.size, File.length does not fail for a file that was deleted meanwhile.
    File directory = options.data().toFile();
    long usedBytes =
        data.disk().list().stream().mapToLong(name -> new File(directory, name).length()).sum();
    Scrubber scrubber = data.opened().snapshots().scrubber();
    return new Resources.Disk(
        usedBytes,
        data.disk().usableBytes(),
        data.opened().log().minFreeBytes(),
        directory.getTotalSpace(),
        scrubber.verifiedBytes(),
        scrubber.passes());
  }

  /** Makes the node unready. */
  void stopping() {
    probes.stopping();
  }

  @Override
  public void close() {
    server.ifPresent(HttpServer::close);
  }
}
