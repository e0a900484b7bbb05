package io.mq.shared.wire;

import java.util.List;
import java.util.Optional;

/**
 * The state of a node, from {@code GET /admin/state}. Unknown values are null.
 *
 * @param startedAt ISO 8601, UTC
 * @param role FOLLOWER, PRE_CANDIDATE, CANDIDATE or LEADER
 * @param vote the node that got this node's vote in {@code term}
 * @param leader the leader known to this node
 * @param slowForceMillis how long an fsync takes if that is too slow for elections, else 0
 * @param stateHash of the queues at {@code appliedIndex}, 16 hexadecimal digits
 * @param messages in the queues at {@code appliedIndex}
 * @param messagesPut the messages ever put into the existing topics
 * @param queueBytes approximate memory of the queues
 * @param maxQueueBytes at which a leader rejects more messages; 0 if unknown
 * @param refuses the {@link ErrorCode} with which this node, as leader, rejects new messages while
 *     disk or memory is full; null if it accepts them
 * @param membership of this node according to its log: voter, learner, joining or removed
 * @param changingMembers true while a membership change is in progress
 * @param lastNumber the highest number of any node that has ever been a member; 0 if unknown
 * @param followers as seen by the leader; empty on other nodes
 * @param damage what the disk has lost; null once repaired. Until then the node does not vote
 * @param damagedFiles damage that the running node is repairing, while it still votes; at most ten
 *     files
 * @param repairedDamage the last damage that the node has repaired since its start
 * @param divergence why the node does not serve, if its queues differ from those of other nodes
 * @param tls empty if the node runs in plain text
 * @param users empty if the node has no file of users
 * @param openToAll true if the node's clients need no credentials, and other machines can reach it
 * @param founding empty if the node runs an earlier release
 */
public record AdminState(
    String node,
    String clusterId,
    String version,
    long pid,
    String startedAt,
    String role,
    long term,
    String vote,
    String leader,
    long firstIndex,
    long lastIndex,
    long lastTerm,
    long durableIndex,
    long slowForceMillis,
    long commitIndex,
    long appliedIndex,
    String stateHash,
    long logTimeMillis,
    int pendingRequests,
    long messages,
    long messagesPut,
    long queueBytes,
    long maxQueueBytes,
    String refuses,
    String membership,
    boolean changingMembers,
    int lastNumber,
    List<Member> members,
    List<Follower> followers,
    List<Link> links,
    int faults,
    String dataDirectory,
    String damage,
    List<String> damagedFiles,
    String repairedDamage,
    String divergence,
    Optional<Tls> tls,
    Optional<Users> users,
    boolean openToAll,
    Optional<Founding> founding) {

  /** Returns true if the node is a first member without data, which founds only on an order. */
  public boolean awaitsInit() {
    return lastTerm == 0
        && "voter".equals(membership)
        && founding.filter(own -> own.bootstrap().equals("ordered") && !own.joined()).isPresent();
  }

  /** Returns the role of a node in this node's configuration: voter, learner or none. */
  public String suffrage(String of) {
    return members.stream()
        .filter(member -> member.node().equals(of))
        .map(Member::suffrage)
        .findFirst()
        .orElse("none");
  }

  /**
   * One member of the cluster.
   *
   * @param suffrage voter, learner, or none if it is not in the configuration
   */
  public record Member(String node, String clientUrl, String peerUrl, String suffrage) {}

  /**
   * The replication state of a follower.
   *
   * @param repairing true if it has lost data and does not vote until it is repaired
   */
  public record Follower(
      String node, long matchIndex, long nextIndex, boolean active, boolean repairing) {}

  /**
   * The certificate that a node uses, and the authorities that it trusts.
   *
   * @param mode optional, required or mutual
   * @param serial of the certificate, in hexadecimal
   * @param expiresAt the end of the certificate or of an intermediate; ISO 8601, UTC
   * @param caExpiresAt the end of the CA that has signed it
   * @param problem why the files that are there now are not in use; null if they are
   */
  public record Tls(
      String mode,
      String serial,
      String issuer,
      String expiresAt,
      String caExpiresAt,
      List<String> authorities,
      String problem) {}

  /**
   * The users of a node.
   *
   * @param error why the node keeps those of an earlier version of the file, or null
   */
  public record Users(int count, String error) {}

  /**
   * What a node's data directory knows of the founding of its cluster.
   *
   * @param id the same on all members; null before the founding, or if an earlier release founded
   * @param bootstrap when an empty directory would found a cluster: ordered, all, majority or new
   * @param joined false while the directory is new, and does not count
   */
  public record Founding(String id, String bootstrap, boolean joined) {}

  /**
   * The state of the connections to and from another node.
   *
   * @param problem why the outgoing connection is down
   * @param refusal why this node has refused the peer
   */
  public record Link(
      String peer,
      boolean outgoing,
      boolean incoming,
      Optional<String> problem,
      Optional<String> refusal) {}
}
