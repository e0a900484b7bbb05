package io.mq.ctl.cluster.state;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * How far a node of another program is on its way out of its cluster and back in. It is saved in
 * the node's folder, so that any later command can continue a change that was interrupted.
 */
public enum MemberStatus {
  /** A member since the cluster was created. */
  FOUNDER,
  /** It has its data, and the command that removes it may or may not have taken effect. */
  LEAVING,
  /** It may have lost its data, while the others may still count on it. */
  WIPED,
  /** It is no member, and has no data. */
  REMOVED,
  /** It may run, but the command that adds it has not succeeded yet. */
  STARTING,
  /** It has been added, but has not answered since. */
  JOINING,
  /** A member again. */
  REJOINED;

  private static final String FILE = "member";

  /** Returns true if no change of the node is in progress. */
  public boolean isSettled() {
    return this == FOUNDER || this == REJOINED;
  }

  /** Returns false if the node would start on an empty disk without having been added. */
  public boolean mayRun() {
    return this != WIPED && this != REMOVED;
  }

  /** Returns the saved status of a node. */
  public static MemberStatus of(ClusterFolder folder, NodeId node) {
    Path file = folder.nodeFolder(node).resolve(FILE);
    try {
      return valueOf(Files.readString(file).strip());
    } catch (NoSuchFileException e) {
      return FOUNDER;
    } catch (IOException | IllegalArgumentException e) {
      throw ClusterException.failed(
          "cannot read %s; mqctl cluster down %s --purge removes the cluster."
              .formatted(file, folder.name()));
    }
  }

  /** Saves this as the status of a node. */
  public void save(ClusterFolder folder, NodeId node) {
    ClusterFolder.writePrivately(folder.nodeFolder(node).resolve(FILE), name() + "\n");
  }
}
