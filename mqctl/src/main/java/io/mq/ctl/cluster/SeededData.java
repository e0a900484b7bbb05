package io.mq.ctl.cluster;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.host.FileCopy;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeKind;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Starts a new cluster of another program on copies of data folders, such as those that a finding
 * has kept: a folder that holds {@code n1}, {@code n2} and so on. The originals are only read.
 */
final class SeededData {

  private static final long MAX_BYTES = 2L << 30;

  private SeededData() {}

  /** Rejects a folder, or a cluster, for which the copies would not be all that the nodes have. */
  static void check(Path from, Optional<ClusterFile> file) {
    if (file.filter(it -> !NodeKind.of(it.program()).isMqnode()).isEmpty()) {
      throw ClusterException.usage(
          "--from "
              + from
              + " is a folder, which needs -f with the file of a program other than mqnode; for"
              + " mqnode, name a backup.");
    }
    ClusterState draft = NewCluster.draft("draft", file.orElseThrow());
    if (draft.nodeIds().stream()
        .noneMatch(node -> Files.isDirectory(from.resolve(node.toString())))) {
      throw ClusterException.usage(
          "--from "
              + from
              + " holds no folder of a node, such as n1; name the folder data of a run.");
    }
    if (draft.nodes().stream().anyMatch(node -> node.overrides().data().isPresent())) {
      throw ClusterException.usage(
          "--from "
              + from
              + " cannot fill folders that the cluster file names; remove the field data from a"
              + " copy of the file.");
    }
  }

  /** Fills the data folders, which hold only {@code config.json} so far. */
  static void fill(Path from, ClusterFolder folder, ClusterState state, Progress progress) {
    // Outside a sandbox, the files of the cluster file name the ports of the earlier cluster.
    Set<String> renewed = new HashSet<>(Set.of("config.json"));
    if (!state.isSandboxed()) {
      renewed.addAll(state.program().orElseThrow().program().filesInData().keySet());
    }
    for (NodeId node : state.nodeIds()) {
      Path source = from.resolve(node.toString());
      if (!Files.isDirectory(source)) {
        progress.note(from + " has no data of " + node + ", which starts without any.");
        continue;
      }
      try (Stream<Path> entries = Files.list(source)) {
        for (Path entry :
            entries.filter(it -> !renewed.contains(it.getFileName().toString())).toList()) {
          FileCopy.copy(entry, folder.dataFolder(node).resolve(entry.getFileName()), MAX_BYTES);
        }
      } catch (IOException e) {
        throw ClusterException.failed(
            "cannot copy %s: %s; run mqctl cluster down --purge --cluster %s before you try again."
                .formatted(source, e.getMessage(), state.name()));
      }
    }
    FileCommands.skipSetUp(folder);
  }
}
