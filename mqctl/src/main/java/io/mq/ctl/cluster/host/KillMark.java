package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.NodeRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Notes which process of a node mqctl has ended on purpose, so that it is not taken for a crash.
 */
public record KillMark(ClusterFolder folder, NodeRecord node) {

  private Path path() {
    return folder.nodeFolder(node.id()).resolve("killed");
  }

  private String pid() {
    return node.process().map(process -> Long.toString(process.pid())).orElse("");
  }

  /** Marks the node's current process. */
  public void set() {
    try {
      Files.writeString(path(), pid());
    } catch (IOException e) {
      // The node must stop on a full disk too, and the mark only saves a warning.
    }
  }

  /** Returns true if the node's latest process is the marked one. */
  public boolean isSet() {
    try {
      return Files.readString(path()).equals(pid());
    } catch (IOException e) {
      return false;
    }
  }
}
