package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.AttachedMembers;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.change.NodeFinder.Found;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.state.AddressMapping.Address;
import io.mq.ctl.cluster.state.ClusterAccess;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Makes a running cluster known to mqctl. It only reads from the nodes. */
public final class Attacher {

  private final Clusters clusters;
  private final ClusterFolder folder;
  private final String token;
  private final NodeFinder finder;
  private final Consumer<String> warnings;

  /**
   * Prepares to attach a cluster under a name.
   *
   * @param access with an attachment
   * @param warnings receives a sentence for each node that cannot be reached
   */
  public Attacher(
      Clusters clusters,
      String name,
      ClusterAccess access,
      String token,
      Consumer<String> warnings) {
    this.clusters = clusters;
    this.folder = clusters.home().folder(name);
    this.token = token;
    this.finder = new NodeFinder(access, token);
    this.warnings = warnings;
  }

  /**
   * Finds the members and saves them. Replaces an earlier attachment of the same cluster.
   *
   * @param urls of internal or client ports; one that answers is enough
   * @return the status of all members
   * @throws ClusterException if no node answers, or the name is taken; nothing is saved then
   */
  public ClusterHealth attach(List<String> urls) {
    List<Address> addresses = urls.stream().map(finder::address).distinct().toList();
    requireUsableName(Optional.empty());
    List<Found> found = find(addresses);
    AdminState newest =
        found.stream()
            .map(Found::state)
            .max(
                Comparator.comparingLong(AdminState::lastTerm)
                    .thenComparingLong(AdminState::lastIndex))
            .orElseThrow();
    Map<NodeId, NodeRecord> members = new TreeMap<>();
    AttachedMembers.of(newest).forEach(member -> members.put(member.id(), member));
    for (Found node : found) {
      if (!node.state().clusterId().equals(newest.clusterId())) {
        throw ClusterException.usage(
            "the URLs lead to two clusters, %s and %s; give those of one."
                .formatted(newest.clusterId(), node.state().clusterId()));
      }
      members.replace(node.record().id(), node.record());
    }
    if (members.isEmpty()) {
      throw ClusterException.failed(
          newest.node() + " has not joined its cluster yet; give the URL of a member.");
    }
    try (ClusterLock _ = ClusterLock.take(folder)) {
      requireUsableName(Optional.of(newest.clusterId()));
      folder.save(
          ClusterState.attached(
              folder.name(),
              newest.clusterId(),
              token,
              List.copyOf(members.values()),
              finder.access()));
    }
    ClusterHealth health = clusters.open(folder).health();
    health.nodes().forEach(this::warnIfUnreachable);
    return health;
  }

  /** Asks those again that have failed, because a later URL may be the tunnel that they need. */
  private List<Found> find(List<Address> addresses) {
    List<Found> found = new ArrayList<>();
    Map<Address, IOException> failed = new LinkedHashMap<>();
    ClusterAccess before = finder.access();
    addresses.forEach(address -> find(address, found, failed));
    if (!finder.access().equals(before)) {
      List.copyOf(failed.keySet()).forEach(address -> find(address, found, failed));
    }
    if (found.isEmpty()) {
      String reasons =
          failed.values().stream().map(IOException::getMessage).collect(Collectors.joining("; "));
      String message = "cannot attach " + folder.name() + ": " + reasons + ".";
      throw failed.values().stream().anyMatch(NodeFinder.RefusedTokenException.class::isInstance)
          ? ClusterException.failed(message)
          : ClusterException.unreachable(message);
    }
    failed.values().forEach(e -> warnings.accept(e.getMessage() + "."));
    return found;
  }

  private void find(Address address, List<Found> found, Map<Address, IOException> failed) {
    try {
      found.add(finder.find(address));
      failed.remove(address);
    } catch (IOException e) {
      failed.put(address, e);
    }
  }

  /** Detaching deletes the folder, so it must not hold the data of a cluster on this machine. */
  private void requireUsableName(Optional<String> clusterId) {
    Optional<ClusterState> existing = folder.read();
    boolean isUsable =
        existing.isPresent()
            ? Host.of(existing.get()).scaling() == Host.Scaling.BY_OPERATOR
                && clusterId.orElse(existing.get().clusterId()).equals(existing.get().clusterId())
            : folder.isEmpty();
    if (!isUsable) {
      throw ClusterException.usage(
          "the name %s belongs to another cluster, in %s; choose another name."
              .formatted(folder.name(), folder.path()));
    }
  }

  private void warnIfUnreachable(NodeHealth node) {
    NodeRecord record = node.node();
    Optional<String> trouble =
        node.state().isPresent()
            ? finder.clientTrouble(record)
            : Optional.of(
                "%s:%d does not answer: %s"
                    .formatted(record.ip(), record.internalPort(), node.trouble()));
    trouble.ifPresent(reason ->
        warnings.accept(
            "%s at %s; if it is behind a tunnel or a port mapping, attach again with --map."
                .formatted(node.id(), reason)));
  }
}
