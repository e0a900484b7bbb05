package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.Tls;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.Credentials;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.NodeAddress;
import io.mq.shared.config.NodeConfigReader;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A folder that {@link ServerFiles} has written, as the way to its nodes. */
public record ServerFolder(Path path, List<String> firstNodes, ClusterState cluster) {

  /**
   * Exists once the cluster has had a leader, or may have had one. It has the time at which that
   * was seen, and the id of the founding if the nodes knew it.
   */
  static final String FOUNDED = "founded";

  /**
   * Reads a folder.
   *
   * @throws ClusterException if it is no such folder, or lacks files
   */
  public static ServerFolder read(Path path) {
    ServerFiles.Saved saved =
        ServerFiles.readSaved(path)
            .orElseThrow(() ->
                ClusterException.usage(
                    path
                        + " has no secrets.json; name the folder that mqctl cluster configure"
                        + " has written."));
    Path any = path.resolve(saved.addresses().keySet().iterator().next());
    try {
      List<NodeAddress> addresses =
          NodeConfigReader.read(any.resolve("config.json"), 0).addresses();
      ClusterAccess access =
          Files.readString(any.resolve("mqnode.env")).contains("--tls-cert")
              ? new ClusterAccess(
                  Tls.REQUIRED,
                  Credentials.NONE.withCa(new TlsFolder(path.resolve("tls")).caFile()))
              : ClusterAccess.PLAIN;
      List<NodeRecord> nodes =
          addresses.stream()
              .map(at ->
                  new NodeRecord(
                      at.node(), at.ip(), at.port(), at.internalPort(), Optional.empty()))
              .toList();
      return new ServerFolder(
          path,
          saved.firstNodes(),
          ClusterState.attached(
              "servers",
              saved.clusterId(),
              saved.secrets().current().adminToken(),
              nodes,
              access.with(new Attachment(false, List.of()))));
    } catch (IOException | ConfigException e) {
      throw ClusterException.failed(
          "cannot read the files in %s: %s; run mqctl cluster configure again."
              .formatted(any, e.getMessage()));
    }
  }

  /** Returns true if a node founds the cluster, and false if it joins later. */
  public boolean isFirst(NodeId node) {
    return firstNodes.contains(node.toString());
  }

  /**
   * Checks that the nodes of this folder may found a cluster.
   *
   * @throws ClusterException if they have done so before, or a founder has left the cluster file
   */
  public void requireUnfounded() {
    if (Files.exists(path.resolve(FOUNDED)) || foundsByItself(path)) {
      throw ClusterException.failed(
          ("cluster %s is already founded, or has had files with which it founds itself. If its"
                  + " disks are lost, or it has never run, write the files of a new cluster into"
                  + " another folder with mqctl cluster configure; --from restores a backup.")
              .formatted(cluster.clusterId()));
    }
    List<String> present = cluster.nodeIds().stream().map(NodeId::toString).toList();
    for (String node : firstNodes) {
      if (!present.contains(node)) {
        throw ClusterException.failed(
            ("%s is a founder of cluster %s, but no longer in its file. If the cluster has never"
                 + " served, write its files into another folder, and empty the data directories.")
                .formatted(node, cluster.clusterId()));
      }
    }
  }

  /** Makes sure that this folder never founds a cluster again. */
  public void recordFounding(Optional<String> id) {
    recordFounding(path, id);
  }

  /** Adds the id to a record that lacks it, and never replaces one. */
  static void recordFounding(Path path, Optional<String> id) {
    if (!Files.exists(path.resolve(FOUNDED)) || (id.isPresent() && recordedId(path).isEmpty())) {
      ClusterFolder.writePrivately(
          path.resolve(FOUNDED), Instant.now() + id.map(known -> " " + known).orElse("") + "\n");
    }
  }

  /** Returns the id of the founding that this folder has seen. */
  public Optional<String> recordedId() {
    return recordedId(path);
  }

  private static Optional<String> recordedId(Path path) {
    return Stream.of(textOf(path.resolve(FOUNDED)).orElse("").strip().split(" "))
        .skip(1)
        .findFirst();
  }

  /**
   * Returns true if a folder has the files of a release whose nodes needed no order. Nothing has
   * recorded whether they have run, so they must be taken to have founded their cluster.
   */
  static boolean foundsByItself(Path path) {
    return ServerFiles.readSaved(path).stream()
        .flatMap(saved -> saved.addresses().keySet().stream())
        .flatMap(node -> textOf(path.resolve(node).resolve("mqnode.env")).stream())
        .anyMatch(variables -> !variables.contains("MQ_WAIT_FOR_INIT="));
  }

  private static Optional<String> textOf(Path file) {
    try {
      return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
    } catch (IOException e) {
      throw ClusterException.failed("cannot read %s: %s.".formatted(file, e.getMessage()));
    }
  }

  /** Returns the folder to which a file with an admin token belongs, if it is that of a cluster. */
  public static Optional<ServerFolder> around(Path tokenFile, String clusterId) {
    Path path = tokenFile.toAbsolutePath().getParent();
    try {
      return Optional.of(read(path)).filter(it -> it.cluster.clusterId().equals(clusterId));
    } catch (ClusterException notSuchAFolder) {
      return Optional.empty();
    }
  }
}
