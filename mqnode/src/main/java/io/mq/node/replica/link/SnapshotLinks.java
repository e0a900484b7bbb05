package io.mq.node.replica.link;

/**
 * Connections for snapshots, separate from those for Raft messages so that they do not delay them.
 *
 * @param pieces connections that this node opens to send snapshots
 * @param answers replies on the connections on which snapshots arrive
 */
public record SnapshotLinks(Links pieces, Links answers) {

  /** Returns snapshot links that share {@code links}. */
  public static SnapshotLinks over(Links links) {
    return new SnapshotLinks(links, links);
  }
}
