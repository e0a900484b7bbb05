package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.AttachedMembers;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.host.PodHost;
import io.mq.ctl.cluster.kube.Kubectl;
import io.mq.ctl.cluster.kube.Pods;
import io.mq.ctl.cluster.kube.ReleaseStatus;
import io.mq.ctl.cluster.kube.ReleaseStatus.Pod;
import io.mq.ctl.cluster.kube.ReleaseStatus.StatefulSet;
import io.mq.ctl.cluster.state.Attachment;
import io.mq.ctl.cluster.state.ClusterAccess;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.Credentials;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.JsonException;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Installs the Helm chart unless the release exists, starts its nodes, and attaches to them. */
public final class HelmInstall {

  private static final long POLL_MILLIS = 200;

  /** A cluster that serves is not held up for longer by a node that does not come. */
  private static final long STRAGGLER_MILLIS = 20_000;

  /**
   * The settings of a new release.
   *
   * @param values files with values of the chart
   * @param assignments as for Helm's {@code --set}
   */
  public record Settings(
      Optional<Integer> nodes,
      Optional<String> image,
      List<Path> values,
      List<String> assignments) {

    /** Returns true if anything but the number of nodes is set. */
    public boolean hasValues() {
      return image.isPresent() || !values.isEmpty() || !assignments.isEmpty();
    }
  }

  private final Cluster cluster;
  private final HelmRelease place;
  private final Kubectl kubectl;
  private final Progress progress;

  /** Why each pod did not answer. */
  private final SortedMap<Integer, String> troubles = new TreeMap<>();

  private HelmInstall(Cluster cluster, HelmRelease place, Progress progress) {
    this.cluster = cluster;
    this.place = place;
    this.kubectl = new Kubectl(place);
    this.progress = progress;
  }

  /**
   * Returns the cluster when it has a leader that has committed.
   *
   * @throws ClusterException if it has none in time; the release stays, and mqctl knows it
   */
  public static Cluster up(
      Clusters clusters,
      HelmRelease place,
      Settings settings,
      long timeoutMillis,
      Progress progress) {
    ClusterFolder folder = clusters.home().folder(place.name());
    Cluster cluster = clusters.open(folder);
    try (ClusterLock _ = ClusterLock.take(folder)) {
      HelmInstall install = new HelmInstall(cluster, place.withUid(""), progress);
      if (!folder.exists() && !folder.isEmpty()) {
        throw ClusterException.usage(
            folder.path() + " has files, but no cluster; remove it, or choose another --name.");
      }
      try {
        install.attach(settings);
      } finally {
        if (!folder.exists()) {
          folder.delete(Progress.NONE);
        }
      }
      install.start(timeoutMillis);
    }
    return cluster;
  }

  private void attach(Settings settings) {
    Optional<ClusterState> known = cluster.folder().read();
    Optional<HelmRelease> knownRelease =
        known.flatMap(ClusterState::attachment).flatMap(Attachment::release);
    if (known.isPresent() && knownRelease.filter(it -> it.withUid("").equals(place)).isEmpty()) {
      throw ClusterException.usage(
          "cluster %s exists, but not in %s; choose another --name."
              .formatted(place.name(), place.place()));
    }
    ReleaseStatus before =
        knownRelease.map(it -> Pods.of(it).refresh()).orElseGet(() -> Pods.look(place));
    if (known.isPresent() && before.isGone()) {
      throw ClusterException.failed(
          ("nothing is left of cluster %s in %s, not even its volume claims; to install an empty"
                  + " one, run mqctl cluster detach %s first.")
              .formatted(place.name(), place.place(), place.name()));
    }
    boolean isOurs =
        before.isGone()
            || known.flatMap(ClusterState::attachment).filter(Attachment::forTesting).isPresent();
    ReleaseStatus status = before.set().isPresent() ? before : install(settings, before, isOurs);
    if (before.set().isPresent()) {
      requireSize(settings, status);
      if (settings.hasValues()) {
        progress.deleted(
            "Release " + place.name() + " exists, so its values stay; helm upgrade changes them.");
      }
    }
    save(known, status, isOurs);
  }

  private void requireSize(Settings settings, ReleaseStatus status) {
    if (settings.nodes().filter(nodes -> nodes != status.size()).isPresent()) {
      throw ClusterException.usage(
          ("cluster %s exists in %s with %s nodes, not %s: omit -n and change that with mqctl"
                  + " cluster scale, or choose another --name.")
              .formatted(place.name(), place.place(), status.size(), settings.nodes().get()));
    }
  }

  private ReleaseStatus install(Settings settings, ReleaseStatus kept, boolean isOurs) {
    if (!kept.uid().isEmpty()) {
      requireSize(settings, kept);
    }
    Path chart = Path.of(System.getProperty("mq.home", ""), "mqnode", "chart").toAbsolutePath();
    if (!Files.isDirectory(chart)) {
      throw ClusterException.failed("the Helm chart is missing: " + chart + " does not exist.");
    }
    List<String> arguments = new ArrayList<>(List.of("install", place.name(), chart.toString()));
    if (lacksNamespace()) {
      arguments.add("--create-namespace");
    }
    // In a file, so that the user's own files and assignments override it.
    Path defaults = cluster.folder().path().resolve("values.yaml");
    ClusterFolder.writePrivately(defaults, "allowFaults: " + isOurs + "\n");
    arguments.add("--values=" + csv(defaults));
    settings.values().forEach(file -> arguments.add("--values=" + csv(file)));
    settings.assignments().forEach(assignment -> arguments.add("--set=" + assignment));
    settings.nodes().ifPresent(nodes -> arguments.add("--set=initialNodes=" + nodes));
    settings.image().ifPresent(image -> arguments.add("--set-literal=image=" + image));
    progress.note("Installing release " + place.name() + " in " + place.place() + ".");
    kubectl.helm(arguments);
    return Pods.look(place);
  }

  /** Helm reads the option as CSV, and takes some names for URLs. */
  private static String csv(Path file) {
    return '"' + file.toAbsolutePath().toString().replace("\"", "\"\"") + '"';
  }

  /** A user who may not even see namespaces may not create one. */
  private boolean lacksNamespace() {
    try {
      return kubectl
          .run("get", "namespace", place.namespace(), "--ignore-not-found", "--output=name")
          .isBlank();
    } catch (ClusterException e) {
      return false;
    }
  }

  /** Saves the release before its pods run, so that logs and down work if they never do. */
  private void save(Optional<ClusterState> known, ReleaseStatus status, boolean isOurs) {
    if (status.uid().isEmpty() || status.set().isEmpty()) {
      throw ClusterException.failed(
          "release %s in %s lacks its ConfigMap or StatefulSet; helm upgrade restores them."
              .formatted(place.name(), place.place()));
    }
    StatefulSet set = status.set().get();
    Path ca = cluster.folder().path().resolve("ca.pem").toAbsolutePath();
    ClusterFolder.writePrivately(ca, secret(set.tlsSecret(), "ca.crt"));
    Attachment how =
        new Attachment(
            isOurs && set.allowsFaults(), List.of(), Optional.of(place.withUid(status.uid())));
    ClusterState state =
        ClusterState.attached(
            place.name(),
            known.map(ClusterState::clusterId).orElse(""),
            secret(set.tokenSecret(), "admin-token"),
            known.map(ClusterState::nodes).orElseGet(() -> firstNodes(set, status.size())),
            new ClusterAccess(ClusterAccess.Tls.REQUIRED, Credentials.NONE.withCa(ca)).with(how));
    cluster.folder().save(state);
  }

  /** Returns the nodes of a new cluster, which stand in until a node tells the real ones. */
  private static List<NodeRecord> firstNodes(StatefulSet set, int size) {
    return IntStream.range(0, size)
        .mapToObj(
            ordinal ->
                new NodeRecord(
                        new NodeId(ordinal + 1),
                        set.first().sibling(ordinal).host(),
                        Pods.CLIENT_PORT,
                        Pods.INTERNAL_PORT,
                        Optional.empty())
                    .withSecure(true))
        .toList();
  }

  private String secret(String name, String key) {
    try {
      String encoded = kubectl.get("secret", name).object("data").text(key);
      return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    } catch (JsonException e) {
      throw ClusterException.failed(
          "Secret %s in %s has no key %s; add it.".formatted(name, place.place(), key));
    }
  }

  private void start(long timeoutMillis) {
    Pods pods = ((PodHost) cluster.host()).pods();
    List<NodeRecord> probes = firstNodes(pods.set(), pods.status().size());
    for (int ordinal = 0; ordinal < probes.size(); ordinal++) {
      if (pods.status().pod(ordinal).filter(pod -> !pod.isDown()).isEmpty()) {
        pods.start(ordinal);
      }
    }
    progress.note("Waiting for the pods to elect a leader.");
    if (!Threads.await(POLL_MILLIS, timeoutMillis, () -> discover(pods, probes))) {
      throw ClusterException.unreachable(
          "no leader has committed within %s ms.%s\nThe pods stay; mqctl cluster up waits again."
              .formatted(timeoutMillis, describeTroubles(pods)));
    }
    var _ =
        Threads.await(
            POLL_MILLIS,
            Math.min(timeoutMillis, STRAGGLER_MILLIS),
            () ->
                cluster.health().nodes().stream()
                    .noneMatch(node -> node.condition() == Condition.SILENT));
  }

  /** Saves the members as the nodes tell them. Returns true if a leader serves. */
  private boolean discover(Pods pods, List<NodeRecord> probes) {
    AdminClient admin = cluster.admin();
    for (NodeRecord probe : probes) {
      try {
        AdminState said = admin.state(probe);
        troubles.remove(PodHost.ordinal(probe));
        boolean leads = said.role().equals("LEADER") && admin.servesReads(probe);
        if (leads || cluster.state().clusterId().isEmpty()) {
          learn(said);
        }
        if (leads) {
          return true;
        }
      } catch (IOException e) {
        troubles.put(PodHost.ordinal(probe), e.getMessage());
      }
    }
    long failing = pods.status().pods().values().stream().filter(Pod::isFailing).count();
    if (2 * failing >= probes.size()) {
      throw ClusterException.failed(
          "too many pods fail to start.%s\nSee mqctl logs; correct the values with helm upgrade, then run mqctl cluster up again."
              .formatted(describeTroubles(pods)));
    }
    return false;
  }

  private void learn(AdminState said) {
    ClusterState saved = cluster.state();
    if (!saved.clusterId().isEmpty() && !saved.clusterId().equals(said.clusterId())) {
      throw ClusterException.failed(
          ("the pods have started a new, empty cluster, because the volumes of cluster %s were"
                  + " gone; to use the new one, run mqctl cluster detach %s, then mqctl cluster up"
                  + " --kube again.")
              .formatted(saved.clusterId(), place.name()));
    }
    List<NodeRecord> members = AttachedMembers.of(said);
    if (!members.isEmpty()) {
      cluster
          .folder()
          .save(
              ClusterState.attached(
                  saved.name(), said.clusterId(), saved.adminToken(), members, saved.access()));
    }
  }

  private String describeTroubles(Pods pods) {
    return troubles.entrySet().stream()
        .map(pod -> "\n  " + pods.name(pod.getKey()) + ": " + pod.getValue())
        .collect(Collectors.joining());
  }
}
