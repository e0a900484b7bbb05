package io.mq.ctl.cli.cluster;

import io.mq.ctl.cluster.change.HelmInstall;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.ctl.support.ClusterException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code cluster up} for Kubernetes. */
final class KubeOptions {

  @Option(
      names = "--kube",
      paramLabel = "CONTEXT/NAMESPACE",
      description = "Install the Helm chart there, or attach to its release")
  String place;

  @Option(names = "--image", paramLabel = "IMAGE", description = "With --kube: image of mqnode")
  String image;

  @Option(
      names = "--values",
      paramLabel = "FILE",
      description = "With --kube: file with values of the chart")
  List<Path> values = new ArrayList<>();

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "With --kube: value of the chart, as for helm")
  List<String> assignments = new ArrayList<>();

  /** Returns the release that the options or the saved cluster name; empty for a local cluster. */
  Optional<HelmRelease> release(ClusterFolder cluster) {
    if (place != null) {
      return Optional.of(HelmRelease.parse(place, cluster.name()));
    }
    if (settings(Optional.empty()).hasValues()) {
      throw ClusterException.usage("--image, --values and --set need --kube CONTEXT/NAMESPACE.");
    }
    return cluster.read().flatMap(ClusterState::release);
  }

  HelmInstall.Settings settings(Optional<Integer> nodes) {
    return new HelmInstall.Settings(nodes, Optional.ofNullable(image), values, assignments);
  }
}
