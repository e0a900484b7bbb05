package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.AttachedMembers;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.change.Membership.Scaled;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterFile.NodeOverrides;
import io.mq.ctl.cluster.kube.Pods;
import io.mq.ctl.cluster.kube.ReleaseStatus.Pod;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.PodClient;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import io.mq.shared.wire.PodName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Changes the members of a cluster on Kubernetes until pods 0 to N-1 have one voter each, and there
 * are no other members or pods. It starts from what the leader and the pods say, so it also
 * completes an interrupted change, and repairs the effect of {@code kubectl scale}.
 *
 * <p>A volume is deleted only after a committed change has left its node out, and an empty one only
 * gets a name that no member has ever had. For one change; callers hold the cluster's lock.
 */
final class PodMembership implements MemberChanges {

  private static final long POLL_MILLIS = 200;

  /** What a pod says about its volume. */
  sealed interface Occupant {
    /** The volume has never had a node. */
    record Empty(String volume) implements Occupant {}

    /** A node runs on it. */
    record Node(String clusterId, NodeId id) implements Occupant {}

    /** The pod does not answer. */
    record Unknown(String reason) implements Occupant {}
  }

  private final Cluster cluster;
  private final Pods pods;
  private final PodClient client;
  private final MembershipChange change;
  private final long deadlineNanos;
  private final Progress progress;

  /** The pods whose members this change has removed, and which still have their volumes. */
  private final Set<Integer> vacated = new HashSet<>();

  /** The state of a leader whose members are committed. */
  private AdminState leader;

  PodMembership(Cluster cluster, long timeoutMillis, Progress progress) {
    this.cluster = cluster;
    this.pods = Pods.of(cluster.state().release().orElseThrow());
    this.client = cluster.admin().pods(Pods.INTERNAL_PORT);
    this.change = new MembershipChange(cluster, cluster.admin(), timeoutMillis, progress);
    this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    this.progress = progress;
    restorePods();
    readMembers();
  }

  /** Brings back the pods of members that {@code kubectl scale} has removed. */
  private void restorePods() {
    // A rollback of the release may have reset the recorded size.
    int size =
        cluster.state().nodes().stream()
            .map(node -> Pods.ordinal(node) + 1)
            .reduce(pods.refresh().size(), Math::max);
    int replicas = pods.set().replicas();
    if (replicas == 0) {
      throw ClusterException.unreachable("the cluster is down; run mqctl cluster up first.");
    }
    if (replicas < size) {
      progress.note("Starting the pods that were scaled away, because their nodes are members.");
      pods.scale(size);
      var _ = await(() -> "a leader", () -> cluster.pollHealth().leader());
    }
  }

  private void readMembers() {
    var _ = cluster.leader();
    leader =
        await(
            () -> "the leader to commit its members",
            () ->
                cluster
                    .pollHealth()
                    .leader()
                    .filter(now -> !now.state().orElseThrow().changingMembers())
                    .filter(cluster::servesReads)
                    .flatMap(NodeHealth::state));
    cluster.folder().save(cluster.state().withNodes(AttachedMembers.of(leader)));
  }

  private SortedMap<Integer, NodeId> members() {
    SortedMap<Integer, NodeId> members = new TreeMap<>();
    AttachedMembers.of(leader).forEach(node -> members.put(Pods.ordinal(node), node.id()));
    return members;
  }

  /** Returns the number of pods that the cluster is meant to have. */
  private int size() {
    return Math.max(pods.status().size(), members().lastKey() + 1);
  }

  @Override
  public List<NodeId> add(int count) {
    return scale(size() + count).added();
  }

  @Override
  public Scaled scale(int size) {
    return resize(size, List.of());
  }

  @Override
  public List<NodeId> resume() {
    return add(0);
  }

  /** Removes the nodes of the last pods. */
  @Override
  public void remove(List<NodeId> nodes) {
    int size = size() - nodes.size();
    if (size < 1 || !Set.copyOf(members().tailMap(size).values()).equals(Set.copyOf(nodes))) {
      throw ClusterException.usage(
          "a StatefulSet can only lose its last pods, and must keep one; use mqctl cluster scale,"
              + " or replace a node with mqctl node rejoin.");
    }
    var _ = resize(size, List.of());
  }

  /** Replaces a node by a new one in the same pod, and returns that. */
  @Override
  public NodeId rejoin(NodeId node) {
    NodeRecord record = cluster.state().node(node);
    if (cluster.health().node(node).filter(NodeHealth::hasDiverged).isPresent()) {
      throw ClusterException.failed(
          ("%s has diverged and may hold the only copy of some messages; save its volume, delete"
                  + " the volume claim %s and the pod, and try again.")
              .formatted(node, pods.claim(Pods.ordinal(record))));
    }
    var _ = resize(size(), List.of(node));
    return cluster.state().nodes().stream()
        .filter(each -> each.ip().equals(record.ip()))
        .findFirst()
        .orElseThrow()
        .id();
  }

  /** Makes the cluster one of so many voters, without the replaced nodes. */
  private Scaled resize(int size, List<NodeId> replaced) {
    if (size > ClusterFile.MAX_NODES) {
      throw ClusterException.usage(
          "a cluster has at most %s nodes; this one would have %s."
              .formatted(ClusterFile.MAX_NODES, size));
    }
    List<NodeId> removed =
        new ArrayList<>(
            removeMembers((ordinal, node) ->
                replaced.contains(node)
                    || (!isVoter(node)
                        && (ordinal >= size || occupant(ordinal) instanceof Occupant.Empty))));
    // Vacant pods are filled first, so that there are never fewer voters than necessary.
    addPods(size);
    nameVolumes(awaitVacantPods(size));
    List<NodeRecord> joining =
        cluster.state().nodes().stream().filter(node -> !isVoter(node.id())).toList();
    List<NodeId> added = joining.isEmpty() ? List.of() : change.admit(joining);
    removed.addAll(removeMembers((ordinal, _) -> ordinal >= size));
    removePods(size);
    return new Scaled(added, removed);
  }

  private boolean isVoter(NodeId node) {
    return leader.suffrage(node.toString()).equals("voter");
  }

  /** Removes the members that a test of their pod and name selects, and returns them. */
  private List<NodeId> removeMembers(BiPredicate<Integer, NodeId> leaves) {
    SortedMap<Integer, NodeId> leaving = members();
    leaving.entrySet().removeIf(member -> !leaves.test(member.getKey(), member.getValue()));
    List<NodeId> nodes = List.copyOf(leaving.values());
    if (!nodes.isEmpty()) {
      change.removeMembers(nodes);
      readMembers();
      vacated.addAll(leaving.keySet());
    }
    return nodes;
  }

  private void addPods(int size) {
    // Pod 0 must know of all pods before any of them can have data.
    if (pods.refresh().size() < size) {
      pods.recordSize(size);
    }
    if (pods.set().replicas() < size) {
      pods.scale(size);
    }
    // Before the new pods have members that a rollback would stop.
    pods.alignRevisions();
  }

  private void removePods(int size) {
    List<Integer> surplus =
        pods.refresh().claims().keySet().stream().filter(ordinal -> ordinal >= size).toList();
    // Asked while the pods still exist.
    List<Integer> disposable =
        surplus.stream().filter(ordinal -> isDisposable(ordinal, occupant(ordinal))).toList();
    if (pods.status().size() > size) {
      pods.recordSize(size);
      pods.alignRevisions();
    }
    if (pods.set().replicas() > size) {
      pods.scale(size);
    }
    for (int ordinal : surplus) {
      if (disposable.contains(ordinal)) {
        pods.deleteVolume(ordinal, progress);
      } else {
        progress.deleted(
            "Kept volume claim %s, because it may hold data; kubectl delete pvc deletes it."
                .formatted(pods.claim(ordinal)));
      }
    }
  }

  private boolean isDisposable(int ordinal, Occupant occupant) {
    return isDisposable(occupant, vacated.contains(ordinal), leader.clusterId(), members());
  }

  /** Returns true if the volume of a pod without a member holds nothing that anyone needs. */
  static boolean isDisposable(
      Occupant occupant, boolean wasVacated, String clusterId, SortedMap<Integer, NodeId> members) {
    return switch (occupant) {
      case Occupant.Empty _ -> true;
      case Occupant.Node node ->
          node.clusterId().equals(clusterId) && !members.containsValue(node.id());
      case Occupant.Unknown _ -> wasVacated;
    };
  }

  /** Waits until each pod without a member is empty, or has a node that has never been one. */
  private SortedMap<Integer, Occupant> awaitVacantPods(int size) {
    SortedMap<Integer, Occupant> vacant = new TreeMap<>();
    for (int ordinal :
        IntStream.range(0, size).filter(each -> !members().containsKey(each)).toArray()) {
      var _ =
          await(
              () ->
                  vacant.get(ordinal) instanceof Occupant.Unknown(String reason)
                      ? pods.name(ordinal) + " (" + reason + ")"
                      : pods.name(ordinal),
              () -> {
                Occupant occupant = occupant(ordinal);
                vacant.put(ordinal, occupant);
                return Optional.of(occupant).filter(now -> prepare(ordinal, now));
              });
    }
    return vacant;
  }

  /** Returns true if a pod can join as it is. Otherwise takes a step towards that. */
  private boolean prepare(int ordinal, Occupant occupant) {
    boolean isDisposable = isDisposable(ordinal, occupant);
    if (occupant instanceof Occupant.Empty
        || (isDisposable
            && occupant instanceof Occupant.Node node
            && node.id().number() > leader.lastNumber())) {
      return true;
    }
    if (isDisposable) {
      pods.deleteVolume(ordinal, progress);
      vacated.remove(ordinal);
    } else if (occupant instanceof Occupant.Node node) {
      throw ClusterException.failed(
          ("pod %s has the data of %s of cluster %s, which does not belong there; save it, delete"
                  + " the volume claim %s and the pod, and try again.")
              .formatted(pods.name(ordinal), node.id(), node.clusterId(), pods.claim(ordinal)));
    } else if (pods.status().pod(ordinal).filter(Pod::isStopped).isPresent()) {
      pods.start(ordinal);
    }
    return false;
  }

  /** Saves the nodes of the vacant pods as joining, and gives the empty ones their names. */
  private void nameVolumes(SortedMap<Integer, Occupant> vacant) {
    int last = Math.max(leader.lastNumber(), cluster.state().lastNumber());
    for (Occupant occupant : vacant.values()) {
      last = occupant instanceof Occupant.Node node ? Math.max(last, node.id().number()) : last;
    }
    for (var pod : vacant.entrySet()) {
      NodeId id = pod.getValue() instanceof Occupant.Node node ? node.id() : new NodeId(++last);
      ClusterState state = cluster.state();
      // Saved first, so that the number is not used again if this is interrupted.
      cluster.folder().save(state.plus(List.of(record(id, pod.getKey()))));
      if (pod.getValue() instanceof Occupant.Empty(String volume)) {
        name(pod.getKey(), new PodName(volume, leader.clusterId(), id.toString(), List.of()));
      }
    }
  }

  private void name(int ordinal, PodName name) {
    var _ =
        await(
            () -> "pod " + pods.name(ordinal) + " to become " + name.node(),
            () -> {
              try {
                client.name(pods.address(ordinal), name);
                return Optional.of(name);
              } catch (IOException e) {
                // The pod closes its port when it has a name, perhaps before the response is sent.
                return Optional.of(name)
                    .filter(_ ->
                        occupant(ordinal) instanceof Occupant.Node node
                            && node.id().toString().equals(name.node()));
              }
            });
  }

  private Occupant occupant(int ordinal) {
    NodeRecord any = record(new NodeId(1), ordinal).withSecure(true);
    try {
      cluster.host().route().tunnel().open(any);
      Optional<String> volume = client.emptyVolume(pods.address(ordinal));
      if (volume.isPresent()) {
        return new Occupant.Empty(volume.get());
      }
      AdminState state = cluster.admin().state(any);
      return new Occupant.Node(state.clusterId(), NodeId.parse(state.node()).orElseThrow());
    } catch (IOException e) {
      return new Occupant.Unknown(e.getMessage());
    }
  }

  private NodeRecord record(NodeId id, int ordinal) {
    return NodeRecord.joining(
        id, pods.address(ordinal).host(), Pods.CLIENT_PORT, Pods.INTERNAL_PORT, NodeOverrides.NONE);
  }

  private <T> T await(Supplier<String> what, Supplier<Optional<T>> source) {
    long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    return Threads.poll(POLL_MILLIS, leftMillis, source)
        .orElseThrow(() ->
            ClusterException.unknown(
                "timed out waiting for %s; run the same command again to continue."
                    .formatted(what.get())));
  }
}
