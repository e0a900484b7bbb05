package io.mq.node.replica;

import io.mq.node.queue.command.ClusterIdentity;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Feature;
import io.mq.node.raft.RaftCore;
import io.mq.node.replica.identity.Standing;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Formats;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Changes the cluster to a newer format once all members support it. Until then, the leader rejects
 * commands that need it.
 *
 * <p>A member that has not connected yet may run any release, so it counts as supporting {@link
 * Formats#OF_ALL_RELEASES}. A new cluster therefore starts with that format, even if members are
 * missing. A cluster that has just been restored does not wait for them: the clients of its
 * predecessor may be retrying already, and only the newest format has the {@link ClusterIdentity}
 * that tells their sessions from new ones.
 */
final class FormatUpgrade {

  /** Minimum time between two attempts in one term. */
  private static final int RETRY_TICKS = 100;

  private final NodeId self;
  private final Build build;
  private final RaftCore core;
  private final Standing standing;

  /** The newest format of each node that has connected since this node started. */
  private final Map<NodeId, Integer> newest = new TreeMap<>();

  private long nextTick;
  private Term attemptedIn = Term.ZERO;

  FormatUpgrade(NodeId self, Build build, RaftCore core, Standing standing) {
    this.self = self;
    this.build = build;
    this.core = core;
    this.standing = standing;
    supports(self, build.newestFormat());
  }

  void supports(NodeId node, int newestFormat) {
    Integer before = newest.put(node, newestFormat);
    if (before == null || before != newestFormat) {
      nextTick = 0; // This may be the member that the change was waiting for.
    }
  }

  /**
   * Returns the command that changes the format, if it is due.
   *
   * @param current the format of the queues
   */
  Optional<Command> due(int current, long tick) {
    // The attempt of an earlier term may be lost, and the change must come before new commands.
    boolean isTooSoon = tick < nextTick && core.term().equals(attemptedIn);
    // A member being added or removed could miss the check.
    if (current >= build.newestFormat() || isTooSoon || !core.isConfigurationSettled()) {
      return Optional.empty();
    }
    nextTick = tick + RETRY_TICKS;
    attemptedIn = core.term();
    boolean isSuccessor = standing.isFreshlyRestored();
    int ofMissing = isSuccessor ? build.newestFormat() : Formats.OF_ALL_RELEASES;
    for (int format = build.newestFormat(); format > current; format--) {
      if (build.mayUpgrade(core.configuration(), supporting(format, ofMissing))) {
        ClusterIdentity identity =
            format >= Formats.IDENTITY
                ? new ClusterIdentity(standing.idToRecord(), isSuccessor)
                : ClusterIdentity.NONE;
        return Optional.of(new Command.ChangeFormat(format, identity));
      }
    }
    return Optional.empty();
  }

  private SortedSet<NodeId> supporting(int format, int ofMissing) {
    SortedSet<NodeId> supporting = core.configuration().members();
    supporting.removeIf(node -> newest.getOrDefault(node, ofMissing) < format);
    return supporting;
  }

  /** Returns the answer to a command that needs a newer format than the current one. */
  Optional<Answer> rejection(Command command, int current) {
    Feature feature = build.feature(command);
    if (feature.format() <= current) {
      return Optional.empty();
    }
    SortedSet<NodeId> lacking = core.configuration().members();
    lacking.removeAll(supporting(feature.format(), Formats.OF_ALL_RELEASES));
    // A member that has not connected may well run this version.
    String remedy =
        lacking.stream().anyMatch(newest::containsKey) ? "upgrade " : "start or upgrade ";
    return Optional.of(
        Answer.failed(
            ErrorCode.NOT_UPGRADED,
            feature.name()
                + " can be used when all nodes run the new version of mq; "
                + (lacking.isEmpty() ? "try again in a second" : remedy + names(lacking))));
  }

  private static String names(SortedSet<NodeId> nodes) {
    return nodes.stream().map(NodeId::toString).collect(Collectors.joining(" "));
  }

  /**
   * Stops a node that is too old for its cluster before it can apply a command in another way than
   * the others. Only a node that joins during an upgrade gets here.
   *
   * @throws Build.TooOldException if this version does not support the command
   */
  void requireSupport(Command command) {
    int format = build.feature(command).format();
    if (format > build.newestFormat()) {
      throw new Build.TooOldException(
          "the cluster uses format "
              + format
              + ", and this version of mq supports formats up to "
              + build.newestFormat()
              + "; start "
              + self
              + " with the version of the other nodes");
    }
  }
}
