package io.mq.ctl.chaos.drive.launch;

import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.proxy.ClientTap;
import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.ContactLog;
import io.mq.ctl.os.sidecar.Sockets;
import io.mq.ctl.os.sidecar.Tcp;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The ports through which tests reach nodes that have no sandbox: one for each client and node. */
final class ClientTaps implements AutoCloseable {

  private static final long POLL_MILLIS = 20;

  private record Client(ContactLog log, Map<NodeId, Optional<ClientTap>> taps) {}

  private final Cluster cluster;
  private final Map<String, Client> clients = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("taps").factory());

  ClientTaps(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Returns true if the nodes are processes whose ports this machine shows. */
  static boolean fit(Cluster cluster) {
    return cluster.host().can(Host.Ability.PROCESSES)
        && cluster.host().scaling() == Host.Scaling.BY_MQCTL
        && !cluster.state().isSandboxed()
        && Sockets.areVisible();
  }

  /** Returns the port at which a client finds each node. */
  synchronized Map<NodeId, Integer> ports(String name) {
    if (clients.isEmpty()) {
      var _ = timer.scheduleWithFixedDelay(this::follow, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
    Client client =
        clients.computeIfAbsent(name, _ -> new Client(new ContactLog(), new ConcurrentHashMap<>()));
    Map<NodeId, Integer> ports = new HashMap<>();
    for (NodeRecord node : cluster.state().nodes()) {
      Optional<ClientTap> tap = client.taps().computeIfAbsent(node.id(), _ -> open(node, client));
      ports.put(node.id(), tap.map(ClientTap::port).orElse(node.port()));
    }
    follow();
    return ports;
  }

  /** A tap carries only TCP, so a port that also serves UDP, or nothing at all, gets none. */
  private Optional<ClientTap> open(NodeRecord node, Client client) {
    InetSocketAddress target = new InetSocketAddress(node.host(), node.port());
    boolean isUsual =
        clients.values().stream()
            .anyMatch(other -> other.taps().getOrDefault(node.id(), Optional.empty()).isPresent());
    boolean fits =
        isUsual
            || (Sockets.udp().stream().noneMatch(socket -> socket.localPort() == node.port())
                && Tcp.accepts(target));
    try {
      return fits ? Optional.of(new ClientTap(node.id(), target, client.log())) : Optional.empty();
    } catch (IOException e) {
      throw ClusterException.failed("cannot open a port for the tests: " + e.getMessage() + ".");
    }
  }

  private void follow() {
    for (NodeRecord node : cluster.state().nodes()) {
      boolean isRunning = cluster.host().isAlive(node);
      clients.values().stream()
          .flatMap(client -> client.taps().getOrDefault(node.id(), Optional.empty()).stream())
          .forEach(tap -> tap.follow(isRunning));
    }
  }

  Stream<ContactLog> logs() {
    return clients.values().stream().map(Client::log);
  }

  /** One of several nodes may send a client on to another, at its real address. */
  Traffic traffic(String name, long sinceMillis) {
    Client client = clients.get(name);
    if (client == null) {
      return Traffic.UNKNOWN;
    }
    ContactLog.Report report = client.log().since(sinceMillis);
    List<Contact> contacts = new ArrayList<>(report.contacts());
    boolean isExact = client.taps().size() == 1 && !contacts.isEmpty();
    client.taps().values().stream()
        .flatMap(Optional::stream)
        .forEach(tap -> contacts.addAll(tap.closures(sinceMillis)));
    Traffic.View view = isExact ? Traffic.View.EXACT : Traffic.View.PARTIAL;
    return new Traffic(
        contacts, report.isComplete() ? view : Traffic.View.CUT_OFF, report.usesOlder());
  }

  @Override
  public void close() {
    timer.shutdownNow();
    clients.values().stream()
        .flatMap(client -> client.taps().values().stream())
        .flatMap(Optional::stream)
        .forEach(ClientTap::close);
  }
}
