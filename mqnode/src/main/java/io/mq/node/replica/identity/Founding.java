package io.mq.node.replica.identity;

import io.mq.node.raft.Configuration;
import io.mq.shared.id.NodeId;
import java.util.Collection;
import java.util.Optional;

/**
 * The identity of a cluster's history. The cluster id cannot serve as one, because it comes from a
 * file that outlives the disks. Raft takes two entries with the same index and term for equal,
 * which holds only within one founding.
 *
 * <p>A field is 0 while it is unknown, as in a node that joins, until it follows a leader. A
 * cluster that an earlier release founded gets an id when all members are upgraded, and never
 * learns the other fields.
 *
 * @param id a random number in the first entry of the log, known once that entry is committed. The
 *     queues repeat it, so that snapshots have it too
 * @param data the digest of the backup with which the cluster starts, or {@link #NO_BACKUP}
 * @param voters the first voters; see {@link #bits}
 */
public record Founding(long id, long data, long voters) {

  /** The data of a cluster that starts empty. */
  public static final long NO_BACKUP = 1;

  /** The founding of a directory that knows nothing of it. */
  public static final Founding UNKNOWN = new Founding(0, 0, 0);

  /**
   * What a node says of its place in a founding.
   *
   * @param hasEntries whether its log has, or had, an entry from a leader
   * @param hasFirstMembers whether its members are still the first voters
   */
  public record Claim(Founding founding, boolean hasEntries, boolean hasFirstMembers) {

    /** Returns the claim of a node with these members. */
    public static Claim of(Founding founding, boolean hasEntries, Configuration members) {
      return new Claim(founding, hasEntries, bits(members.members()) == founding.voters());
    }
  }

  /** What two directories have recorded of each other. It decides where one has no id. */
  public enum Acquaintance {
    /** One has recorded the other, or one has not joined yet, so that records prove nothing. */
    KNOWN,
    /** Both have joined a cluster, and neither has a record of the other's node. */
    NONE,
    /** Both have joined a cluster, and one has recorded another directory for the other's node. */
    REPLACED
  }

  /** Returns the founding of a new directory. A node without first voters joins another's. */
  public static Founding of(Configuration initial, long data) {
    return initial.voters().isEmpty() ? UNKNOWN : new Founding(0, data, bits(initial.voters()));
  }

  /** Returns one bit for each node. Numbers that differ by 64 share one. */
  private static long bits(Collection<NodeId> nodes) {
    long bits = 0;
    for (NodeId node : nodes) {
      bits |= bit(node);
    }
    return bits;
  }

  private static long bit(NodeId node) {
    return 1L << (node.number() % Long.SIZE);
  }

  /** Returns this founding with what a leader knows of it. */
  Founding following(Founding leader) {
    return new Founding(
        id == 0 ? leader.id : id,
        data == 0 ? leader.data : data,
        leader.voters == 0 ? voters : leader.voters);
  }

  Founding withId(long committed) {
    return new Founding(committed, data, voters);
  }

  /** Returns true if both ids are known, and differ. */
  public boolean isOtherThan(Founding other) {
    return differ(id, other.id);
  }

  private static boolean differ(long one, long other) {
    return one != 0 && other != 0 && one != other;
  }

  /** Returns why two nodes must not count for each other. Both arrive at the same sentence. */
  public static Optional<String> conflict(
      NodeId a, Claim ofA, NodeId b, Claim ofB, Acquaintance acquaintance) {
    if (a.number() > b.number()) {
      return conflict(b, ofB, a, ofA, acquaintance);
    }
    if (differ(ofA.founding.data, ofB.founding.data)) {
      return Optional.of(
          (a + " starts from " + ofA.founding.describeData())
              + (" and " + b + " from " + ofB.founding.describeData())
              + "; give the node that is wrong an empty data directory and the same --restore as"
              + " the others");
    }
    if (ofA.founding.isOtherThan(ofB.founding)
        || (ofA.hasEntries && ofB.founding.excludes(ofA.founding, a, b, acquaintance))
        || (ofB.hasEntries && ofA.founding.excludes(ofB.founding, a, b, acquaintance))) {
      return Optional.of(
          (a + " and " + b + " belong to two clusters that were founded under one name, ")
              + (ofA.founding.describeId() + " and " + ofB.founding.describeId())
              + "; stop the nodes of the wrong one, save its messages with mqnode backup FILE"
              + " DIR.., and start them on the right disks or replace them with mqctl node rejoin");
    }
    return newcomerConflict(a, ofA, b, ofB).or(() -> newcomerConflict(b, ofB, a, ofA));
  }

  /**
   * Returns true if a directory of an earlier release, which knows no founding, cannot be of this
   * one. It might be a member that has not learned the id yet, but its peers would then know it:
   * the first voters meet when they found a cluster.
   */
  private boolean excludes(Founding other, NodeId a, NodeId b, Acquaintance acquaintance) {
    return id != 0
        && other.equals(UNKNOWN)
        && switch (acquaintance) {
          case KNOWN -> false;
          case NONE -> (voters & bit(a)) != 0 && (voters & bit(b)) != 0;
          case REPLACED -> true;
        };
  }

  /**
   * Returns the rank of a node's cluster, or 0 if the node knows no leader. Of two foundings that
   * both serve, the one with the lower rank stops.
   *
   * <p>Such a pair arises when a stale file founds a cluster again, with members that the first has
   * since outgrown or replaced. So more voters rank higher, and then later names. Equal voters rank
   * equally: two foundings cannot both have a majority of them, so one is about to lose its leader.
   */
  public static long rank(Optional<NodeId> leader, Configuration members) {
    long size = Math.min(members.voters().size(), 0xFF);
    long tieBreak = Long.remainderUnsigned(bits(members.voters()), 65_521);
    return leader.isEmpty() ? 0 : size << 48 | (long) members.lastNumber() << 16 | tieBreak;
  }

  /** The log replaces neither the first snapshot nor the first members of a node that has none. */
  private static Optional<String> newcomerConflict(
      NodeId node, Claim claim, NodeId peer, Claim ofPeer) {
    if (claim.hasEntries) {
      return Optional.empty();
    }
    Founding own = claim.founding;
    if (ofPeer.hasEntries && ofPeer.founding.data == 0 && own.isRestored()) {
      return Optional.of(
          (node + " starts from " + own.describeData() + ", and the cluster of " + peer)
              + (" has no record of its own start; give " + node)
              + " an empty data directory, and start it without --restore");
    }
    boolean isFounder = !ofPeer.hasEntries || (ofPeer.founding.voters & bit(node)) != 0;
    if (isFounder && ofPeer.hasFirstMembers && differ(own.voters, ofPeer.founding.voters)) {
      return Optional.of(
          (node + " and " + peer + " were first started with different lists of nodes;")
              + " correct the configuration file that is wrong, and give its node an empty data"
              + " directory");
    }
    return Optional.empty();
  }

  /** Returns true if the cluster is known to have started from a backup. */
  boolean isRestored() {
    return differ(data, NO_BACKUP);
  }

  /** Returns the id in hexadecimal. */
  public String describeId() {
    return id == 0 ? "one without an id" : Long.toHexString(id);
  }

  private String describeData() {
    return data == NO_BACKUP ? "empty queues" : "backup " + Long.toHexString(data);
  }
}
