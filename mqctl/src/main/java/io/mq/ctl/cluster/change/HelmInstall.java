package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.cluster.config.Tls;
import io.mq.ctl.cluster.kube.HelmHistory;
import io.mq.ctl.cluster.kube.Kubectl;
import io.mq.ctl.cluster.kube.Pods;
import io.mq.ctl.cluster.kube.ReleaseStatus;
import io.mq.ctl.cluster.kube.ReleaseStatus.StatefulSet;
import io.mq.ctl.cluster.state.Attachment;
import io.mq.ctl.cluster.state.ClusterAccess;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.FileStamps;
import io.mq.ctl.support.Progress;
import io.mq.shared.client.Credentials;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.wire.PodAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Installs the Helm chart unless the release exists, starts its nodes, and attaches to them.
 *
 * <p>Before Helm runs, the cluster is saved with a random id, which Helm stores with the release
 * before it creates anything. So whatever an interruption leaves can be recognized, and be
 * completed or purged.
 */
public final class HelmInstall {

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
  private final Kubectl kubectl;
  private final Settings settings;
  private final boolean restores;
  private final Progress progress;
  private HelmRelease place;

  private HelmInstall(
      Cluster cluster, HelmRelease place, Settings settings, boolean restores, Progress progress) {
    this.cluster = cluster;
    this.place = place;
    this.kubectl = new Kubectl(place);
    this.settings = settings;
    this.restores = restores;
    this.progress = progress;
  }

  /**
   * Returns the cluster when it has a leader that has committed.
   *
   * @param backup the queues of a new cluster
   * @throws ClusterException if it has none in time; the release stays, and mqctl knows it
   */
  public static Cluster up(
      Clusters clusters,
      HelmRelease place,
      Settings settings,
      Optional<PodRestore.Source> backup,
      long timeoutMillis,
      Progress progress) {
    ClusterFolder folder = clusters.home().folder(place.name());
    Cluster cluster = clusters.open(folder);
    try (ClusterLock _ = ClusterLock.take(folder)) {
      HelmInstall install = new HelmInstall(cluster, place, settings, backup.isPresent(), progress);
      if (!folder.exists() && !folder.isEmpty()) {
        throw ClusterException.usage(
            folder.path() + " has files, but no cluster; remove it, or choose another --name.");
      }
      try {
        install.attach();
      } finally {
        if (!folder.exists()) {
          folder.delete(Progress.NONE);
        }
      }
      new PodStart(cluster, install.place, progress).run(backup, timeoutMillis);
    }
    return cluster;
  }

  private void attach() {
    Optional<ClusterState> known = cluster.folder().read();
    if (known.isPresent()) {
      place =
          known
              .flatMap(ClusterState::release)
              .filter(place::isAt)
              .orElseThrow(() ->
                  ClusterException.usage(
                      "cluster %s exists, but not in %s; choose another --name."
                          .formatted(place.name(), place.place())));
    }
    ReleaseStatus status = known.isPresent() ? Pods.of(place).refresh() : Pods.look(place);
    if (!place.uid().isEmpty() && status.isGone()) {
      throw ClusterException.failed(
          ("nothing is left of cluster %s in %s, not even its volume claims; to install an empty"
                  + " one, run mqctl cluster detach %s first.")
              .formatted(place.name(), place.place(), place.name()));
    }
    boolean isOurs =
        known.isPresent() ? !cluster.host().mayBeInProduction() : status.isGone() && !hasClaims();
    if (!status.uid().isEmpty()) {
      requireSize(status);
    }
    if (status.set().isEmpty()) {
      status = install(known, status, isOurs);
    } else {
      requireSameValues();
      if (Files.exists(optionsFile())) {
        finishInstallation();
      }
    }
    save(status, isOurs);
    var _ = optionsFile().toFile().delete();
  }

  /** Only the command that has installed a release may be repeated with values. */
  private void requireSameValues() {
    if (settings.hasValues() && !contentOf(digestFile()).equals(digestOfValues())) {
      throw ClusterException.usage(
          "release %s exists, so --image, --values and --set would have no effect; leave them out, and change its values with helm upgrade."
              .formatted(place.name()));
    }
  }

  private Path digestFile() {
    return cluster.folder().path().resolve("values.digest");
  }

  private String digestOfValues() {
    List<String> files = settings.values().stream().map(HelmInstall::contentOf).toList();
    String all = Json.write(List.of(settings.image().orElse(""), files, settings.assignments()));
    return FileStamps.digest(all);
  }

  /** Helm reports a file of values that it cannot read, and must be the one to read a pipe. */
  private static String contentOf(Path file) {
    try {
      return Files.isRegularFile(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    } catch (IOException e) {
      return "";
    }
  }

  /** Claims that were made by hand have no labels, but the StatefulSet would use them. */
  private boolean hasClaims() {
    return kubectl
        .run("get", "persistentvolumeclaims", "--output=name")
        .lines()
        .anyMatch(name -> name.matches(".*/data-" + place.objectName() + "-[0-9]+"));
  }

  private void requireSize(ReleaseStatus status) {
    if (settings.nodes().filter(nodes -> nodes != status.size()).isPresent()) {
      throw ClusterException.usage(
          ("cluster %s exists in %s with %s nodes, not %s: omit -n and change that with mqctl"
                  + " cluster scale, or choose another --name.")
              .formatted(place.name(), place.place(), status.size(), settings.nodes().get()));
    }
  }

  private ReleaseStatus install(Optional<ClusterState> known, ReleaseStatus kept, boolean isOurs) {
    if (restores && !kept.claims().isEmpty()) {
      throw ClusterException.usage(
          "%s has volume claims of cluster %s, but a backup can only start a new cluster; choose another --name."
              .formatted(place.place(), place.name()));
    }
    Path chart = Path.of(System.getProperty("mq.home", ""), "mqnode", "chart").toAbsolutePath();
    if (!Files.isDirectory(chart)) {
      throw ClusterException.failed("the Helm chart is missing: " + chart + " does not exist.");
    }
    List<String> options = options();
    if (known.isPresent() && isUnfinished()) {
      // Helm neither continues nor repeats an installation. This keeps all volumes and secrets.
      var _ = kubectl.helm(List.of("uninstall", place.name()));
    }
    saveIntent(known, kept, isOurs);
    if (settings.hasValues() || !Files.exists(optionsFile())) {
      ClusterFolder.writePrivately(digestFile(), digestOfValues());
    }
    ClusterFolder.writePrivately(optionsFile(), Json.write(Json.object("options", options)));
    // In a file, so that the user's own files and assignments override it.
    Path defaults = cluster.folder().path().resolve("values.yaml");
    ClusterFolder.writePrivately(defaults, "allowFaults: " + isOurs + "\n");
    List<String> arguments =
        new ArrayList<>(
            List.of("install", place.name(), chart.toString(), "--values=" + csv(defaults)));
    arguments.addAll(options);
    arguments.add("--set-literal=installId=" + place.installId());
    // mqctl finds the objects by the name of the cluster.
    arguments.add("--set-literal=clusterName=" + place.name());
    if (lacksNamespace()) {
      arguments.add("--create-namespace");
    }
    progress.note("Installing release " + place.name() + " in " + place.place() + ".");
    try {
      var _ = kubectl.helm(arguments);
    } catch (ClusterException e) {
      if (known.isEmpty() && hasLeftNothing()) {
        cluster.folder().delete(Progress.NONE);
      }
      throw e;
    }
    return Pods.look(place);
  }

  private boolean isUnfinished() {
    return new HelmHistory(place)
        .ownRevision()
        .filter(HelmHistory.Revision::isUnfinished)
        .isPresent();
  }

  private boolean hasLeftNothing() {
    try {
      return new HelmHistory(place).ownRevision().isEmpty();
    } catch (ClusterException e) {
      // Helm cannot have installed anything if it is missing.
      return e.getMessage().startsWith("cannot run helm");
    }
  }

  /** Returns the file with the options of an installation, which exists until that is complete. */
  private Path optionsFile() {
    return cluster.folder().path().resolve("install.json");
  }

  /** Returns the options for Helm; without new ones, those of the interrupted installation. */
  private List<String> options() {
    List<String> options = new ArrayList<>();
    if (!settings.hasValues() && Files.exists(optionsFile())) {
      try {
        options.addAll(Json.parse(Files.readString(optionsFile())).texts("options"));
      } catch (IOException e) {
        throw ClusterException.failed(
            "cannot read %s: %s; remove it, and give all options again."
                .formatted(optionsFile(), e.getMessage()));
      }
    }
    settings.values().forEach(file -> options.add("--values=" + csv(file)));
    settings.assignments().forEach(assignment -> options.add("--set=" + assignment));
    settings.nodes().ifPresent(nodes -> options.add("--set=initialNodes=" + nodes));
    settings.image().ifPresent(image -> options.add("--set-literal=image=" + image));
    if (restores) {
      options.add("--set=allowNewCluster=false");
    }
    return options;
  }

  /** Applies the first revision again, which leaves the pods running and lets Helm upgrade it. */
  private void finishInstallation() {
    if (isUnfinished()) {
      progress.note("Completing the installation of release " + place.name() + ".");
      var _ = kubectl.helm(List.of("rollback", place.name(), "1"));
    }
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

  /** Saves what is about to be installed. */
  private void saveIntent(Optional<ClusterState> known, ReleaseStatus kept, boolean isOurs) {
    if (known.isEmpty()) {
      place = place.withUid(kept.uid());
    }
    if (place.installId().isEmpty()) {
      place = place.withInstallId(UUID.randomUUID().toString());
    }
    PodAddress first = new PodAddress(place.objectName(), 0, place.namespace());
    save(
        known.map(ClusterState::adminToken).orElse(""),
        PodStart.firstNodes(first, settings.nodes().orElse(Clusters.DEFAULT_SIZE)),
        known.map(ClusterState::credentials).orElse(Credentials.NONE),
        isOurs);
  }

  /** Saves the release before its pods run, so that logs and down work if they never do. */
  private void save(ReleaseStatus status, boolean isOurs) {
    if (status.uid().isEmpty() || status.set().isEmpty()) {
      throw ClusterException.failed(
          "release %s in %s lacks its ConfigMap or StatefulSet; helm upgrade restores them."
              .formatted(place.name(), place.place()));
    }
    StatefulSet set = status.set().get();
    String certificate = secret(set.tlsSecret(), "ca.crt");
    // Nodes ignore the line break with which a file or echo ends a token.
    String token = secret(set.tokenSecret(), "admin-token").strip();
    Path ca = cluster.folder().path().resolve("ca.pem").toAbsolutePath();
    place = place.withUid(status.uid());
    // The state comes first, because a folder with other files but no state is not touched.
    save(
        token,
        PodStart.firstNodes(set.first(), status.size()),
        Credentials.NONE.withCa(ca),
        isOurs && set.allowsFaults());
    ClusterFolder.writePrivately(ca, certificate);
  }

  /** Saves the cluster with its known members, or else with the given ones. */
  private void save(
      String token, List<NodeRecord> firstNodes, Credentials credentials, boolean isForTesting) {
    Optional<ClusterState> seen = cluster.folder().read().filter(it -> !it.clusterId().isEmpty());
    Attachment how = new Attachment(isForTesting, List.of(), Optional.of(place));
    cluster
        .folder()
        .save(
            ClusterState.attached(
                place.name(),
                seen.map(ClusterState::clusterId).orElse(""),
                token,
                seen.map(ClusterState::nodes).orElse(firstNodes),
                new ClusterAccess(Tls.REQUIRED, credentials).with(how)));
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
}
