package io.mq.ctl.cluster.kube;

import io.mq.ctl.cluster.kube.ReleaseStatus.Pod;
import io.mq.ctl.cluster.kube.ReleaseStatus.StatefulSet;
import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.wire.PodAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The pods and volumes of a release. Methods throw a {@link ClusterException} if kubectl fails, or
 * if the release has been replaced by another one of its name. Thread-safe.
 */
public final class Pods {

  /** The client port of each pod. */
  public static final int CLIENT_PORT = 8443;

  /** The port for peers and administration of each pod. */
  public static final int INTERNAL_PORT = 18443;

  /** Each look at the pods starts a process, and callers poll far more often than this. */
  private static final long STATUS_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long POLL_MILLIS = 200;
  private static final long CHANGE_MILLIS = 120_000;

  /** One for each release that this process uses, so that its callers share status and tunnels. */
  private static final Map<HelmRelease, Pods> OPEN = new ConcurrentHashMap<>();

  private record Port(int ordinal, int port) {}

  private final HelmRelease release;
  private final Kubectl kubectl;
  private final Map<Port, Tunnel> tunnels = new ConcurrentHashMap<>();
  private volatile ReleaseStatus status;
  private volatile long readNanos;
  private volatile long changesBeforeRead = -1;
  private ClusterException failure;

  private Pods(HelmRelease release) {
    this.release = release;
    this.kubectl = new Kubectl(release);
  }

  /** Returns the pods of a release. */
  public static Pods of(HelmRelease release) {
    return OPEN.computeIfAbsent(release, Pods::new);
  }

  /** Returns the ordinal of a node's pod. */
  public static int ordinal(NodeRecord node) {
    return PodAddress.parse(node.ip())
        .orElseThrow(() ->
            ClusterException.failed(
                node.id() + " has the address " + node.ip() + ", which is not that of a pod."))
        .ordinal();
  }

  /** Returns what Kubernetes has under the name of a release, whatever its uid. */
  public static ReleaseStatus look(HelmRelease release) {
    try {
      return ReleaseStatus.parse(
          release,
          new Kubectl(release)
              .get(
                  "configmaps,statefulsets,pods,persistentvolumeclaims",
                  "--selector=" + release.selector()));
    } catch (JsonException e) {
      throw ClusterException.failed(
          "%s in %s is not what mq's chart installs: %s."
              .formatted(release.objectName(), release.place(), e.getMessage()));
    }
  }

  /** Returns the status of at most a second ago, with all changes that this process has made. */
  public synchronized ReleaseStatus status() {
    if (!wasReadWithin(STATUS_NANOS)) {
      return refresh();
    }
    if (failure != null) {
      throw failure;
    }
    return status;
  }

  private boolean wasReadWithin(long nanos) {
    return changesBeforeRead == Kubectl.changes() && System.nanoTime() - readNanos < nanos;
  }

  /** Returns the current status. */
  public synchronized ReleaseStatus refresh() {
    long changes = Kubectl.changes();
    try {
      ReleaseStatus now = look(release);
      boolean isKnown =
          release.uid().isEmpty() ? now.isInstalledBy(release) : now.uid().equals(release.uid());
      if (!now.isGone() && !isKnown) {
        throw ClusterException.failed(
            ("release %s in %s is not the one that mqctl knows; run mqctl cluster detach %s, then"
                    + " mqctl cluster up --kube again.")
                .formatted(release.name(), release.place(), release.name()));
      }
      // A tunnel to a pod whose machine has died would never notice.
      tunnels.forEach((to, tunnel) -> {
        if (status != null && !uid(status, to.ordinal()).equals(uid(now, to.ordinal()))) {
          tunnel.close();
        }
      });
      status = now;
      failure = null;
      return now;
    } catch (ClusterException e) {
      // An interrupt of this thread is no answer for the others.
      failure = Thread.currentThread().isInterrupted() && status != null ? null : e;
      throw e;
    } finally {
      readNanos = System.nanoTime();
      changesBeforeRead = changes;
    }
  }

  private static Optional<String> uid(ReleaseStatus status, int ordinal) {
    return status.pod(ordinal).map(Pod::uid);
  }

  /** Returns the StatefulSet, which must exist. */
  public StatefulSet set() {
    return status()
        .set()
        .orElseThrow(() ->
            ClusterException.failed(
                "release %s is not installed in %s any more; mqctl cluster detach %s forgets it."
                    .formatted(release.name(), release.place(), release.name())));
  }

  /** Returns the address of the pod with an ordinal, whether or not that pod exists yet. */
  public PodAddress address(int ordinal) {
    return set().first().sibling(ordinal);
  }

  /** Returns the name of a pod. */
  public String name(int ordinal) {
    return release.objectName() + "-" + ordinal;
  }

  /** Returns the name of a pod's volume claim. */
  public String claim(int ordinal) {
    return "data-" + name(ordinal);
  }

  /**
   * Returns the local end of a tunnel to a pod.
   *
   * @throws IOException if the host is no pod of this release, or the pod cannot be reached
   */
  public InetSocketAddress route(String host, int port) throws IOException {
    int ordinal =
        PodAddress.parse(host)
            .filter(address -> address.set().equals(release.objectName()))
            .orElseThrow(() -> new ConnectException(host + " is no pod of " + release.name()))
            .ordinal();
    // Only what is known already: a connection has no time to ask.
    ReleaseStatus known = wasReadWithin(2 * STATUS_NANOS) ? status : null;
    if (known != null) {
      Optional<Pod> pod = known.pod(ordinal);
      if (pod.filter(each -> each.hasStarted() && !each.isDown()).isEmpty()) {
        throw new ConnectException(whyDown(ordinal, pod));
      }
    }
    return tunnels
        .computeIfAbsent(new Port(ordinal, port), _ -> new Tunnel(kubectl, name(ordinal), port))
        .address();
  }

  private String whyDown(int ordinal, Optional<Pod> pod) {
    String why =
        pod.map(each ->
                each.problem()
                    .map(problem -> "cannot run: " + problem)
                    .orElse(each.isDown() ? "runs no node" : "is starting"))
            .orElse("does not exist");
    return "pod " + name(ordinal) + " " + why;
  }

  /** Ends the node of a pod with a signal, and keeps it down. Returns false if none ran. */
  public boolean end(int ordinal, String signal) {
    // Also if it is marked as stopped: SIGKILL follows a SIGTERM that had no effect.
    Optional<Pod> pod = status().pod(ordinal).filter(each -> each.container().isPresent());
    pod.ifPresent(each -> control(ordinal, each, ReleaseStatus.STOPPED, "end", signal));
    return pod.isPresent();
  }

  /** Pauses or resumes the node of a pod. Returns false if none runs. */
  public boolean pause(int ordinal, boolean isPaused) {
    Optional<Pod> pod =
        status().pod(ordinal).filter(each -> each.container().isPresent() && !each.isStopped());
    pod.ifPresent(each ->
        control(
            ordinal,
            each,
            isPaused ? ReleaseStatus.PAUSED + each.container().orElseThrow() : "",
            "signal",
            isPaused ? "STOP" : "CONT"));
    return pod.isPresent();
  }

  /**
   * Runs a command in a pod, and records its effect where every mqctl sees it. A mark is set before
   * the command and removed after it, so that starting or resuming the node repairs an
   * interruption.
   */
  private void control(int ordinal, Pod pod, String mark, String... arguments) {
    if (!mark.isEmpty()) {
      annotate(ordinal, mark);
    }
    try {
      var _ = exec(ordinal, arguments);
    } catch (ClusterException e) {
      Threads.finish(() -> annotate(ordinal, pod.mark()));
      throw e;
    }
    if (mark.isEmpty()) {
      annotate(ordinal, mark);
    }
  }

  private void annotate(int ordinal, String mark) {
    String change = ReleaseStatus.ANNOTATION + (mark.isEmpty() ? "-" : "=" + mark);
    var _ = kubectl.run("annotate", "--overwrite", "pod", name(ordinal), change);
  }

  private String exec(int ordinal, String... arguments) {
    String container = "--container=" + ReleaseStatus.CONTAINER;
    return kubectl.run(
        Stream.concat(
                Stream.of("exec", name(ordinal), container, "--", "/bin/mqnode-pod"),
                Stream.of(arguments))
            .toArray(String[]::new));
  }

  /** Returns true if the node that {@link #end} has signalled is gone. */
  public boolean hasEnded(int ordinal) {
    try {
      return exec(ordinal, "ended").strip().equals("yes");
    } catch (ClusterException e) {
      return refresh().pod(ordinal).flatMap(Pod::container).isEmpty();
    }
  }

  /** Lets the node of a pod start, if it is down. Creates the pods if they were scaled away. */
  public void start(int ordinal) {
    if (set().replicas() <= ordinal) {
      scale(Math.max(status().size(), ordinal + 1));
    }
    Optional<Pod> pod = status().pod(ordinal).filter(Pod::isDown);
    if (pod.flatMap(Pod::container).isPresent()) {
      control(ordinal, pod.get(), "", "release");
      return;
    }
    if (pod.isPresent()) {
      deletePod(ordinal); // The kubelet would wait for up to five minutes.
    }
    await(
        "pod " + name(ordinal) + " to be created",
        now -> uid(now, ordinal).isPresent() && !uid(now, ordinal).equals(pod.map(Pod::uid)));
  }

  /** Sets the number of pods. */
  public void scale(int replicas) {
    var _ = kubectl.run("scale", "statefulset", release.objectName(), "--replicas=" + replicas);
  }

  /** Begins to replace the pods, one at a time. */
  public void restart() {
    // Unlike the time of kubectl rollout restart, this differs within one second.
    Map<String, Object> annotations = Map.of("mqctl-restart", UUID.randomUUID().toString());
    Object template = Map.of("metadata", Map.of("annotations", annotations));
    String patch = Json.write(Map.of("spec", Map.of("template", template)));
    var _ = kubectl.run("patch", "statefulset", release.objectName(), "--patch=" + patch);
  }

  /** Records the number of nodes, for pods with empty volumes and for upgrades of the release. */
  public void recordSize(int size) {
    record(release.objectName(), "nodes", Integer.toString(size));
  }

  /** Makes a rollback keep the recorded number of nodes, and the generated secrets. */
  public void alignRevisions() {
    new HelmHistory(release).align(refresh().size());
  }

  /** Records that a cluster has run in the pods, so that they never start an empty one. */
  public void recordCluster(String clusterId) {
    if (status()
        .installation()
        .filter(it -> !it.clusterId().equals(Optional.of(clusterId)))
        .isPresent()) {
      record(release.installationName(), "cluster-id", clusterId);
    }
  }

  private void record(String configMap, String key, String value) {
    String patch = Json.write(Map.of("data", Map.of(key, value)));
    var _ = kubectl.run("patch", "configmap", configMap, "--type=merge", "--patch=" + patch);
  }

  /** Deletes the volume claim of a pod, and the pod. Returns when the claim is gone. */
  public void deleteVolume(int ordinal, Progress progress) {
    String old = refresh().claims().get(ordinal);
    var _ = kubectl.run("delete", "pvc", claim(ordinal), "--ignore-not-found", "--wait=false");
    deletePod(ordinal);
    await(
        "the deletion of volume claim " + claim(ordinal),
        now -> old == null || !old.equals(now.claims().get(ordinal)));
    if (old != null) {
      progress.deleted("Deleted volume claim " + claim(ordinal) + ".");
    }
    // A pod that was created while the old claim still existed may wait for it for ever.
    Set<String> deleted = new HashSet<>();
    await(
        "a new volume claim " + claim(ordinal),
        now -> {
          if (now.claims().containsKey(ordinal)
              || now.set().filter(set -> ordinal < set.replicas()).isEmpty()) {
            return true;
          }
          if (uid(now, ordinal).filter(deleted::add).isPresent()) {
            deletePod(ordinal);
          }
          return false;
        });
  }

  private void deletePod(int ordinal) {
    var _ = kubectl.run("delete", "pod", name(ordinal), "--ignore-not-found", "--wait=false");
  }

  /** Removes all pods and keeps their volumes. */
  public void removeAll() {
    if (refresh().set().isPresent()) {
      scale(0);
    }
    await("the pods to end", now -> now.pods().isEmpty());
  }

  /**
   * Removes a release without pods, with its volume claims and generated secrets. Can be repeated
   * after an interruption, because what identifies the release is deleted last.
   */
  public void purge(Progress progress) {
    ReleaseStatus before = refresh();
    // A release without a record cannot be recognized once it is uninstalled.
    boolean hasRecord = before.installation().isPresent();
    requireTesting(before);
    // Any other release of this name may be of another chart.
    if (before.set().isPresent() || new HelmHistory(release).ownRevision().isPresent()) {
      var _ = kubectl.helm(List.of("uninstall", release.name()));
    }
    if (before.isGone() && !before.isInstalledBy(release)) {
      return;
    }
    Runnable check =
        () -> {
          ReleaseStatus now = refresh();
          if (hasRecord || now.installation().isPresent() || now.set().isPresent()) {
            requireTesting(now);
          }
        };
    for (int ordinal : refresh().claims().keySet()) {
      check.run();
      deleteVolume(ordinal, progress);
    }
    check.run();
    var _ = kubectl.run("delete", "secrets", "--selector=" + release.selector());
    var _ =
        kubectl.run(
            "delete",
            "--ignore-not-found",
            "configmap/" + release.objectName(),
            "configmap/" + release.installationName());
    progress.deleted("Uninstalled release " + release.name() + " from " + release.place() + ".");
  }

  private void requireTesting(ReleaseStatus now) {
    if (!now.isStillForTesting(release)) {
      throw ClusterException.failed(
          "release %s in %s is no longer the one that mqctl has installed for testing, so its volume claims stay."
              .formatted(release.name(), release.place()));
    }
  }

  private void await(String what, Predicate<ReleaseStatus> condition) {
    if (!Threads.await(POLL_MILLIS, CHANGE_MILLIS, () -> condition.test(refresh()))) {
      throw ClusterException.unknown(
          "timed out after %d s waiting for %s; kubectl describe says why."
              .formatted(CHANGE_MILLIS / 1000, what));
    }
  }
}
