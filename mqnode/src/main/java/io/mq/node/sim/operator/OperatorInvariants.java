package io.mq.node.sim.operator;

import static io.mq.node.sim.engine.InvariantViolation.check;

import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The promises that hold whatever the operator does, for one cluster from its founding to its
 * shutdown. They rest on what clients are told and on the queues, not on what nodes believe about
 * their founding.
 */
final class OperatorInvariants {

  static final String NOTHING_LOST = "no acknowledged message is lost while most disks are whole";
  static final String ONE_CLUSTER = "two clusters never serve under one name";
  static final String AGREEMENT = "the replicas of a cluster agree";
  static final String SERVES = "with the right disks back the cluster serves";
  static final String ONE_STOPS = "of two clusters that serve and meet, the second stops";
  static final String IDENTITY = "an upgraded cluster gets one identity, and keeps it";
  static final String WHOLE_BACKUP = "an offline backup without doubts has every message";
  static final String OWN_SESSIONS = "a cluster refuses the sessions of another";
  static final String OWN_RECEIPTS = "a cluster refuses the receipts of another";

  /** By message id. */
  private final Map<Long, String> acknowledged = new TreeMap<>();

  /** By log index. */
  private final Map<Long, Long> stateHashes = new TreeMap<>();

  private long identity;

  /** Begins with the messages of the backup from which the cluster starts. */
  OperatorInvariants(List<String> restored) {
    restored.forEach(message -> acknowledged.put(acknowledged.size() + 1L, message));
  }

  /** Returns true if any node has applied an entry of this cluster. */
  boolean isFounded() {
    return !stateHashes.isEmpty();
  }

  /**
   * Checks the answer to a put.
   *
   * @param isOfOtherCluster the node runs on a disk of an earlier or a second founding
   */
  void acknowledged(NodeId node, boolean isOfOtherCluster, long id, String message) {
    check(!isOfOtherCluster, ONE_CLUSTER, () -> node + " acknowledges " + message);
    String before = acknowledged.put(id, message);
    check(
        before == null,
        NOTHING_LOST,
        () -> node + " puts " + message + " in the place of " + before);
  }

  void applied(NodeId node, long index, long stateHash) {
    Long before = stateHashes.putIfAbsent(index, stateHash);
    check(
        before == null || before == stateHash,
        AGREEMENT,
        () -> node + " has a different state at " + index);
  }

  void identified(NodeId node, long id) {
    identity = identity == 0 ? id : identity;
    check(id == 0 || id == identity, IDENTITY, () -> node + " has another");
  }

  /** Returns the id that the queues have, or 0. */
  long identity() {
    return identity;
  }

  /** Checks the messages of an offline backup, by their ids. */
  void backedUp(Map<Long, String> messages) {
    acknowledged.forEach((id, message) ->
        check(message.equals(messages.get(id)), WHOLE_BACKUP, () -> message + " is missing"));
  }

  /** Checks all that the queue held in the end, in its order. */
  void drained(List<String> messages) {
    acknowledged.forEach((id, message) ->
        check(
            id <= messages.size() && messages.get((int) (id - 1)).equals(message),
            NOTHING_LOST,
            () -> message + " is missing"));
  }
}
