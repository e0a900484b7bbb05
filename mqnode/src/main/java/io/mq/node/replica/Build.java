package io.mq.node.replica;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Feature;
import io.mq.node.raft.Configuration;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Formats;
import java.util.SortedSet;

/** What a version of mq supports. Not final, so that tests can run nodes of other versions. */
public class Build {

  /** A node has met a command that its version does not support, and must stop. */
  public static final class TooOldException extends IllegalStateException {

    TooOldException(String message) {
      super(message);
    }
  }

  /** This version. */
  public static final Build CURRENT = new Build();

  /** Returns the newest format that it supports. */
  public int newestFormat() {
    return Formats.NEWEST;
  }

  /** Returns the newest feature that a command uses. */
  public Feature feature(Command command) {
    return command.feature();
  }

  /**
   * Returns true if a cluster may change to a newer format.
   *
   * @param supporting the members that support it
   */
  public boolean mayUpgrade(Configuration cluster, SortedSet<NodeId> supporting) {
    return supporting.containsAll(cluster.members());
  }
}
