package io.mq.node.raft;

import java.util.List;

/**
 * What a node's data directory says about its right to count; see {@code Standing}.
 *
 * @param storage with the current start
 * @param hasJoined false from the creation of the directory until it has taken part in the first
 *     election of a cluster, or a leader has given it the log
 */
public record Credentials(
    Storage storage, boolean hasJoined, Bootstrap bootstrap, Founding founding) {

  /** A member that has always had its directory. */
  public static final Credentials MEMBER =
      new Credentials(new Storage(0, List.of()), true, Bootstrap.NEW, Founding.UNKNOWN);
}
