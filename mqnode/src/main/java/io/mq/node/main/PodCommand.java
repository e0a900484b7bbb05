package io.mq.node.main;

import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.replica.identity.DataDirectory;
import io.mq.node.server.admin.AdminToken;
import io.mq.node.server.auth.NodeSecrets;
import io.mq.node.server.http.HttpServer;
import io.mq.node.server.http.Limits;
import io.mq.node.server.http.ListeningPort;
import io.mq.node.server.http.Route;
import io.mq.node.server.pod.Founder;
import io.mq.node.server.pod.QuorumGate;
import io.mq.node.server.pod.Volume;
import io.mq.node.server.pod.WaitingPod;
import io.mq.node.server.tls.NodeTls;
import io.mq.node.server.tls.TlsSettings;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.client.Credentials;
import io.mq.shared.client.Http;
import io.mq.shared.client.PodClient;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.NodeConfig;
import io.mq.shared.config.NodeConfigReader;
import io.mq.shared.json.Json;
import io.mq.shared.wire.PodAddress;
import io.mq.shared.wire.PodName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqnode pod}. See {@link io.mq.node.pod} for how a pod gets the name of its node. */
@Command(
    name = "mqnode pod",
    sortOptions = false,
    description = {
      "Run the node of a pod of a StatefulSet, as the Helm chart does.",
      "A pod with an empty volume waits until pod 0 or mqctl gives it a node's name."
    })
final class PodCommand implements Callable<Integer> {

  private static final long POLL_MILLIS = 50;
  private static final long FOUNDER_POLL_MILLIS = 250;
  private static final long GATE_POLL_MILLIS = 200;
  private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

  @Option(
      names = "--host",
      required = true,
      paramLabel = "NAME",
      description = "The pod's host name: SET-ORDINAL.DOMAIN.")
  String host;

  @Option(names = "--listen", paramLabel = "IP", description = "Local address (default: all).")
  String listen = "0.0.0.0";

  @Option(names = "--port", required = true, description = "Client port.")
  int port;

  @Option(names = "--internal-port", required = true, description = "Port for peers and admins.")
  int internalPort;

  @Option(names = "--metrics-port", required = true, description = "Port for metrics and probes.")
  int metricsPort;

  @Option(names = "--volume", required = true, paramLabel = "DIR", description = "The volume.")
  Path volumeRoot;

  @Option(
      names = "--settings",
      required = true,
      paramLabel = "DIR",
      description = "Has the files nodes (the number of pods) and config.json (without addresses).")
  Path settings;

  @Option(
      names = "--tls",
      required = true,
      paramLabel = "DIR",
      description = "Has the files tls.crt, tls.key and ca.crt.")
  Path tls;

  @Option(
      names = "--hold",
      required = true,
      paramLabel = "FILE",
      description = "No node starts while this file is not empty. Its folder must be writable.")
  Path hold;

  @Option(
      names = "--stop-wait",
      paramLabel = "SECONDS",
      description = "How long SIGTERM may wait while the quorum needs the node (default: 0).")
  int stopWaitSeconds;

  @Parameters(paramLabel = "OPTION", description = "Further options of the node, after --.")
  List<String> nodeOptions = List.of();

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help message and exit.")
  boolean help;

  private PodAddress self;

  @Override
  public Integer call() throws IOException, ConfigException, InterruptedException {
    self =
        PodAddress.parse(host)
            .orElseThrow(
                () -> new ConfigException("--host must be SET-ORDINAL.DOMAIN; got " + host));
    Volume volume = Volume.open(volumeRoot);
    if (!volume.isComplete() || isHeld()) {
      await(volume);
    }
    volume.deleteBackups();
    // The node's configuration lists no peers, so it would start with files that they refuse.
    readTls(_ -> {}).close();
    PodName name = volume.name().orElseThrow();
    // The data directory knows the other members.
    Path config = hold.resolveSibling("config.json");
    Files.writeString(config, config(name, List.of(address(name.node(), self))));
    List<String> arguments = new ArrayList<>(List.of(config.toString(), "0", NodeUsage.EXISTING));
    arguments.add(NodeUsage.DATA + "=" + volume.data());
    arguments.add("--metrics-port=" + listen + ":" + metricsPort);
    arguments.add("--tls-cert=" + tlsSettings().certificate());
    arguments.add("--tls-key=" + tlsSettings().key());
    arguments.add("--tls-ca=" + tlsSettings().ca());
    arguments.addAll(nodeOptions);
    return MqNode.commandLine(System::getenv, NodeParts.SOUND, this::awaitQuorum)
        .execute(arguments.toArray(String[]::new));
  }

  private boolean isHeld() {
    return hold.toFile().length() > 0;
  }

  private TlsSettings tlsSettings() {
    return new TlsSettings(
        tls.resolve("tls.crt"),
        tls.resolve("tls.key"),
        tls.resolve("ca.crt"),
        TlsSettings.Mode.REQUIRED);
  }

  private NodeTls readTls(Consumer<String> log) throws IOException {
    return new NodeTls(tlsSettings(), "https://" + host + ":" + internalPort, true, log);
  }

  /** Serves the probes and the admin API of a waiting pod until its node may start. */
  private void await(Volume volume) throws IOException, ConfigException, InterruptedException {
    List<String> tokens = NodeSecrets.read(System::getenv).adminTokens();
    if (tokens.isEmpty()) {
      throw new ConfigException("a pod needs " + MqNode.TOKEN_VARIABLE);
    }
    WaitingPod pod = new WaitingPod(self.pod(), volume);
    log("waiting: " + pod.reason());
    try (NodeTls files = readTls(this::log);
        ListeningPort peers = ListeningPort.bind(listen, internalPort);
        ListeningPort probes = ListeningPort.bind(listen, metricsPort)) {
      files.watch(NodeTls.POLL);
      peers.secure(files, false);
      try (HttpServer _ = serve(peers, pod.adminRoutes(new AdminToken(tokens)));
          HttpServer _ = serve(probes, pod.probes())) {
        if (!volume.isComplete()) {
          awaitName(volume, tokens.getFirst());
          createData(volume);
        }
        while (isHeld()) {
          Thread.sleep(POLL_MILLIS);
        }
      }
    }
  }

  private HttpServer serve(ListeningPort at, List<Route> routes) {
    return HttpServer.start("pod", at, Set.of(host), routes, Limits.ofPeerPort(), this::log);
  }

  private void awaitName(Volume volume, String token) throws IOException, InterruptedException {
    if (self.ordinal() > 0) {
      while (volume.name().isEmpty()) {
        Thread.sleep(POLL_MILLIS);
      }
      return;
    }
    Credentials trust = Credentials.NONE.withCa(tlsSettings().ca());
    try (Http http = new Http(CONNECT_TIMEOUT_MILLIS, WaitingPod.MAX_PODS, trust)) {
      Founder founder =
          new Founder(volume, siblings(new PodClient(http, internalPort, token)), this::log);
      while (!founder.step(size(), objection())) {
        Thread.sleep(FOUNDER_POLL_MILLIS);
      }
    }
  }

  private Founder.Pods siblings(PodClient client) {
    return new Founder.Pods() {
      @Override
      public Optional<String> emptyVolume(int ordinal) throws IOException {
        return client.emptyVolume(self.sibling(ordinal));
      }

      @Override
      public void name(int ordinal, PodName name) throws IOException {
        client.name(self.sibling(ordinal), name);
      }
    };
  }

  /** Empty volumes look the same in a new cluster and in one that has lost them all. */
  private Optional<String> objection() throws IOException {
    if (Files.exists(settings.resolve("cluster-id"))) {
      return Optional.of("these pods belong to cluster " + setting("cluster-id").strip());
    }
    return Files.exists(settings.resolve("allow-new-cluster"))
            && setting("allow-new-cluster").strip().equals("false")
        ? Optional.of("allowNewCluster is false")
        : Optional.empty();
  }

  /** Read again each time, because mqctl raises it before it adds pods. */
  private int size() throws IOException {
    String text = setting("nodes").strip();
    int size = text.matches("[0-9]{1,2}") ? Integer.parseInt(text) : 0;
    if (size < 1 || size > WaitingPod.MAX_PODS) {
      throw new IOException(
          "%s must hold a number from 1 to %d; got \"%s\""
              .formatted(settings.resolve("nodes"), WaitingPod.MAX_PODS, text));
    }
    return size;
  }

  private String setting(String file) throws IOException {
    try {
      return Files.readString(settings.resolve(file));
    } catch (NoSuchFileException e) {
      throw new IOException(e.getMessage() + " does not exist", e);
    }
  }

  /** Creates the data directory now, so that the node never starts without one. */
  private void createData(Volume volume) throws IOException, ConfigException {
    PodName name = volume.name().orElseThrow();
    boolean joins = name.founders().isEmpty();
    List<Object> addresses =
        joins
            ? List.of(address(name.node(), self))
            : IntStream.range(0, name.founders().size())
                .mapToObj(i -> address("n" + (i + 1), self.sibling(i)))
                .toList();
    int index = joins ? 0 : name.founders().indexOf(volume.id());
    NodeConfig config = NodeConfigReader.parse(config(name, addresses), index);
    DataDirectory.Setup setup = InitialData.setup(config, joins, Bootstrap.NEW);
    Optional<Path> backup = volume.backup();
    if (backup.isPresent()) {
      long maxBytes = MemoryBudget.of(config).restoredBytes();
      InitialData.restore(volume.data(), setup, backup.get(), maxBytes, false)
          .ifPresent(restored -> log("restored the backup of " + restored.createdAt()));
    }
    try (FileDisk disk = FileDisk.open(volume.data())) {
      DataDirectory.create(disk, setup, new SecureRandom());
    }
    volume.complete();
    log("is " + name.node() + " of cluster " + name.clusterId());
  }

  private Object address(String node, PodAddress pod) {
    return Json.object("node", node, "ip", pod.host(), "port", port, "internal_port", internalPort);
  }

  private String config(PodName name, List<Object> addresses) throws IOException {
    Map<String, Object> config = new LinkedHashMap<>(Json.parse(setting("config.json")).fields());
    config.putAll(
        Json.object("cluster_id", name.clusterId(), "listen", listen, "addresses", addresses));
    return Json.writePretty(config);
  }

  /** Delays the stop, unless mqctl has asked for it. */
  private void awaitQuorum(Node node) {
    QuorumGate gate = new QuorumGate(TimeUnit.SECONDS.toMillis(stopWaitSeconds), this::log);
    long begin = System.nanoTime();
    while (!isHeld()
        && !node.failure().isDone()
        && !gate.opens(
            node.checkStop(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin))) {
      MqNode.sleep(GATE_POLL_MILLIS);
    }
  }

  private void log(String line) {
    MqNode.log(self.pod(), line);
  }
}
