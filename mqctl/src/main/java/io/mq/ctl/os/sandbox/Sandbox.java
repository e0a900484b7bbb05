package io.mq.ctl.os.sandbox;

import io.mq.ctl.os.sandbox.SandboxConfig.Names;
import io.mq.ctl.os.sandbox.SandboxConfig.Port;
import io.mq.ctl.os.sandbox.net.Addresses;
import io.mq.ctl.os.sandbox.net.PacketSwitch;
import io.mq.ctl.os.sidecar.FaultTables;
import io.mq.ctl.os.sidecar.Hosts;
import io.mq.ctl.os.sidecar.Hosts.Starter;
import io.mq.ctl.os.sidecar.Network;
import io.mq.ctl.os.sidecar.SidecarConfig;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.id.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The machines of one cluster, in a sidecar that has a {@link UserNamespace}. Thread-safe. */
public final class Sandbox implements Hosts {

  /** A forwarded port, and the type of service that marks its packets. */
  private record Route(Port port, int mark) {}

  /** The kill follows at once. If mqctl has ended before it, the node must not stay cut off. */
  private static final long UNPLUGGED_SECONDS = 5;

  private final Path folder;
  private PacketSwitch network;
  private HostsFiles hostsFiles;
  private final Map<NodeId, Machine> machines = new ConcurrentHashMap<>();
  private final Map<Route, InetSocketAddress> forwarded = new HashMap<>();
  private final List<Names> containers = new CopyOnWriteArrayList<>();
  private final Map<NodeId, String> newHostNames = new HashMap<>();
  private final Probes probes = new Probes();

  /** The port forwarders and the name servers. */
  private final List<Closeable> servers = new ArrayList<>();

  /** Creates the sandbox of the cluster in a folder. {@link #open} starts it. */
  public Sandbox(Path folder) {
    this.folder = folder;
  }

  /** Creates the network and its machines, boots that of the clients, and publishes the ports. */
  public Network open(SidecarConfig config, FaultTables faults) throws IOException {
    network = new PacketSwitch(faults, probes::have);
    List<NodeId> ids = new ArrayList<>(List.of(NodeId.CLIENT));
    config.nodes().forEach(node -> ids.add(node.id()));
    for (NodeId id : ids) {
      machines.put(id, new Machine(folder.resolve(id.toString()), () -> network.plugIn(id)));
    }
    machines.get(NodeId.CLIENT).boot();
    List<Port> published = new ArrayList<>();
    SandboxConfig wanted = SandboxConfig.read(folder);
    for (Port port : wanted.ports()) {
      int outside = forward(new Route(port, PacketSwitch.PUBLISHED_TRAFFIC)).getPort();
      published.add(new Port(port.node(), port.inside(), outside));
    }
    for (Port port : wanted.onClients()) {
      forwardOnClients(port);
    }
    hostsFiles = hostsFiles(wanted.names());
    hostsFiles.reset();
    containers.addAll(wanted.names());
    serveNames(containers);
    new SandboxConfig(published, wanted.onClients(), wanted.names()).write(folder);
    return network;
  }

  private HostsFiles hostsFiles(List<Names> all) {
    List<Path> files = new ArrayList<>(List.of(folder.resolve(SandboxConfig.HOSTS)));
    all.forEach(each -> files.add(Path.of(each.stopped()).resolveSibling(SandboxConfig.HOSTS)));
    return new HostsFiles(files);
  }

  private synchronized void serveNames(List<Names> all) throws IOException {
    for (Names each : all) {
      network.name(each.node(), each.names().getFirst());
      if (each.hasServer()) {
        Zone zone = new Zone(all, wanted -> resolves(each.node(), wanted), network::addressOf);
        servers.add(new NameServer(machines.get(each.node()), zone));
      }
    }
  }

  private boolean resolves(NodeId asker, Names wanted) {
    // If its name failed at once, no attempt would meet the silence of a machine that reboots.
    boolean isUp =
        network.isDeaf(wanted.node())
            || machines.get(wanted.node()).isUp(Path.of(wanted.stopped()));
    if (!isUp) {
      network.noteRefusal(asker, wanted.node());
    }
    return isUp;
  }

  private synchronized InetSocketAddress forward(Route route) throws IOException {
    if (!forwarded.containsKey(route)) {
      Port port = route.port();
      PortForwarder forwarder =
          new PortForwarder(
              new ServerSocket(), port.outside(), target(port), () -> openSocket(route.mark()));
      servers.add(forwarder);
      forwarded.put(route, forwarder.address());
    }
    return forwarded.get(route);
  }

  private synchronized void forwardOnClients(Port port) throws IOException {
    ServerSocketChannel server =
        machines
            .get(NodeId.CLIENT)
            .inNetwork(() -> ServerSocketChannel.open(StandardProtocolFamily.INET));
    servers.add(
        new PortForwarder(server.socket(), port.outside(), target(port), this::openClientSocket));
  }

  private static InetSocketAddress target(Port port) {
    return new InetSocketAddress(Addresses.of(port.node()), port.inside());
  }

  @Override
  public Process start(NodeId node, ProcessBuilder command, Optional<Starter> supervisor)
      throws IOException {
    network.plugBack(node);
    followHostName(node);
    return machines.get(node).start(command, supervisor);
  }

  /** A service may announce its host name, so that of a recreated container must lead to it. */
  private synchronized void followHostName(NodeId node) throws IOException {
    for (Names old : containers) {
      Path file = Path.of(old.stopped()).resolveSibling(SandboxConfig.HOST_NAME);
      if (old.node().equals(node) && Files.exists(file)) {
        String name = Files.readString(file);
        String earlier = Objects.requireNonNullElse(newHostNames.put(node, name), name);
        List<String> names =
            Stream.concat(old.names().stream().filter(it -> !it.equals(earlier)), Stream.of(name))
                .toList();
        containers.set(
            containers.indexOf(old), new Names(node, names, old.stopped(), old.hasServer()));
        hostsFiles.rename(Addresses.of(node), earlier, name);
      }
    }
  }

  @Override
  public FaultEvidence standIn(NodeId node, int status, BooleanSupplier isWanted) {
    return network.standIn(node, status, isWanted);
  }

  @Override
  public void unplug(NodeId node, Set<NodeId> told, boolean closes) {
    Optional<Process> doomed = machines.get(node).running();
    if (doomed.isPresent()) {
      network.unplug(node, told, closes);
      var _ =
          CompletableFuture.runAsync(
              () -> doomed.filter(Process::isAlive).ifPresent(_ -> network.plugBack(node)),
              CompletableFuture.delayedExecutor(UNPLUGGED_SECONDS, TimeUnit.SECONDS));
    }
  }

  @Override
  public synchronized void move(NodeId node) throws IOException {
    machines
        .get(node)
        .inNetwork(() -> {
          network.move(node);
          return null;
        });
    hostsFiles.move(Addresses.of(node), network.addressOf(node));
  }

  @Override
  public int resetDeadConnections(NodeId node) throws IOException {
    return machines.get(node).inNetwork(() -> network.resetDeadConnections(node));
  }

  /** The process of a sidecar may have been started for an earlier cluster, and elsewhere. */
  @Override
  public Process startProbe(ProcessBuilder command) throws IOException {
    return probes.start(command.directory(folder.toFile())::start);
  }

  @Override
  public SocketChannel openSocket() throws IOException {
    return openSocket(PacketSwitch.OWN_TRAFFIC);
  }

  private SocketChannel openSocket(int mark) throws IOException {
    return openClientSocket().setOption(StandardSocketOptions.IP_TOS, mark);
  }

  private SocketChannel openClientSocket() throws IOException {
    return machines
        .get(NodeId.CLIENT)
        .inNetwork(() -> SocketChannel.open(StandardProtocolFamily.INET));
  }

  /** Ignores the host: whatever it is called, this machine can only reach it through its node. */
  @Override
  public InetSocketAddress route(NodeId node, String host, int port) throws IOException {
    return forward(new Route(new Port(node, port, 0), PacketSwitch.OWN_TRAFFIC));
  }

  @Override
  public synchronized void close() throws IOException {
    for (Closeable server : servers) {
      server.close();
    }
    for (Machine machine : machines.values()) {
      machine.close();
    }
  }
}
